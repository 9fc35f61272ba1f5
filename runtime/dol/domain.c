/* Computes the domain of a law parameter, that is, the values for which the law is checked: the
   values of the parameter's type that occur in the state, or all cases for Bool and for
   enumerations without payload.

   If the previous state is known to satisfy the law, only the values in which the two states differ
   are needed. The states share all nodes that the call did not change (tree.c), so finding those
   values costs time proportional to the change. */
#include "dol_law.h"

#include <assert.h>

static bool same_type(const dol_Type *a, const dol_Type *b)
{
    return a == b || (a->kind == b->kind && strcmp(a->name, b->name) == 0);
}

/* Whether a search for values of type `wanted` can skip type `t`, because `t` is a different scalar
   or string type. */
static inline bool is_other(const dol_Type *t, const dol_Type *wanted)
{
    return t->kind <= DOL_KIND_STRING && t->kind != wanted->kind;
}

static void add(Domain *d, const void *value)
{
    memcpy(dol_list_add(d->ctx, &d->values, d->type->size), value, d->type->size);
}

/* ---- all values ---- */

/* Whether the value is in the stored state, as opposed to the state that the call is modifying. */
static bool is_old(const dol_Context *ctx, const void *value)
{
    const dol_System *s = dol_running(ctx);
    return s && (uintptr_t)value - (uintptr_t)s->state < s->type->size;
}

static bool each_in_item(dol_Context *ctx, const dol_Type *wanted, const dol_Type *t,
                         const char *item, dol_Visit *visit, void *user)
{
    if (t->kind == DOL_KIND_MAP && !dol_each(ctx, wanted, t->key, item, visit, user))
        return false;
    const char *value = item + (t->kind == DOL_KIND_MAP ? t->offset : 0);
    return dol_each(ctx, wanted, t->elem, value, visit, user);
}

/* Like dol_each, for the items that the subtree `h` had at the start of the call. `t` is the type
   of the collection. */
static bool each_old(dol_Context *ctx, const dol_Type *wanted, const dol_Type *t, const Head *h,
                     dol_Visit *visit, void *user)
{
    bool good = true;
    uint32_t n = h->count;
    size_t step = dol_step(t);
    const char *items = h->height ? NULL : dol_items_before(ctx, h, step, &n);
    for (uint32_t i = 0; i < n && good; i++)
        good = items ? each_in_item(ctx, wanted, t, dol_at(items, i, step), visit, user)
                     : each_old(ctx, wanted, t, dol_children(h)[i], visit, user);
    return good;
}

bool dol_each(dol_Context *ctx, const dol_Type *wanted, const dol_Type *t, const char *value,
              dol_Visit *visit, void *user)
{
    if (is_other(t, wanted))
        return true;
    if (same_type(t, wanted) && !visit(user, value))
        return false;
    bool good = true;
    if (dol_has_items(t)) {
        dol_List l = dol_list_load(value);
        dol_Run run = {NULL, 0, 0};
        if (l.cap == DOL_TREE && is_old(ctx, value))
            return each_old(ctx, wanted, t, dol_head(l.data), visit, user);
        for (uint32_t i = 0; i < l.len && good; i++)
            good = each_in_item(ctx, wanted, t, dol_walk(&run, l, i, dol_step(t)), visit, user);
        return good;
    }
    dol_Parts p;
    const dol_Field *f = dol_parts(t, value, &p);
    for (uint32_t i = 0; i < p.count && good; i++)
        good = dol_each(ctx, wanted, f[i].type, value + f[i].offset, visit, user);
    return good;
}

static bool add_value(void *domain, const void *value)
{
    add(domain, value);
    return true;
}

static inline void gather(Domain *d, const dol_Type *t, const char *value)
{
    if (!is_other(t, d->type))
        dol_each(d->ctx, d->type, t, value, add_value, d);
}

static void gather_item(Domain *d, const dol_Type *t, const char *item)
{
    each_in_item(d->ctx, d->type, t, item, add_value, d);
}

/* ---- differences ---- */

/* A piece of a collection: either the whole array of a flat list, or one node of a tree. */
typedef struct Part {
    const void *items; /* the items or, if `height` is not 0, the child nodes */
    uint32_t count, height;
    const Head *node; /* NULL if the list is not a tree */
} Part;

static Part part_of_node(const Head *h)
{
    return (Part){h->height ? dol_children(h) : dol_items(h), h->count, h->height, h};
}

static Part part_of_list(dol_List l)
{
    return l.cap == DOL_TREE ? part_of_node(dol_head(l.data)) : (Part){l.data, l.len, 0, NULL};
}

/* Adds all values in `p` to the domain. If `old` is set, uses the items that `p` had at the start
   of the call instead of its current items. */
static void gather_part(Domain *d, const dol_Type *t, Part p, bool old)
{
    const Head *const *c = p.items;
    if (old && p.node && !p.height)
        p.items = dol_items_before(d->ctx, p.node, dol_step(t), &p.count);
    for (uint32_t i = 0; i < p.count; i++) {
        if (p.height)
            gather_part(d, t, part_of_node(c[i]), old);
        else
            gather_item(d, t, dol_at(p.items, i, dol_step(t)));
    }
}

static void differ(Domain *d, const dol_Type *t, const char *was, const char *is);

static void differ_in_item(Domain *d, const dol_Type *t, const char *was, const char *is)
{
    if (t->kind != DOL_KIND_MAP) {
        differ(d, t->elem, was, is);
    } else if (dol_same_bytes(was, is, t->key->size)) {
        /* A map value has changed, so the law must be rechecked for its key. */
        gather(d, t->key, is);
        differ(d, t->elem, was + t->offset, is + t->offset);
    } else {
        gather_item(d, t, was);
        gather_item(d, t, is);
    }
}

static void differ_in_items(Domain *d, const dol_Type *t, Part was, Part is)
{
    size_t step = dol_step(t);
    uint32_t from = 0, m = was.count, n = is.count;
    const char *a = was.items, *b = is.items;
    while (from < m && from < n && dol_same_bytes(a + from * step, b + from * step, step))
        from++;
    while (m > from && n > from && dol_same_bytes(a + (m - 1) * step, b + (n - 1) * step, step)) {
        m--;
        n--;
    }
    if (m == n) {
        for (uint32_t i = from; i < n; i++)
            differ_in_item(d, t, a + i * step, b + i * step);
        return;
    }
    for (uint32_t i = from; i < m; i++)
        gather_item(d, t, a + i * step);
    for (uint32_t i = from; i < n; i++)
        gather_item(d, t, b + i * step);
}

static void differ_in_parts(Domain *d, const dol_Type *t, Part was, Part is);

/* Whether the new node `is` corresponds to the old node `was`: it is the same node, a copy of
   `was`, or a copy of the same original. */
static bool is_related(const Head *was, const Head *is)
{
    return was == is || (is->origin && (is->origin == was || is->origin == was->origin));
}

/* Adds to the domain the values that differ between the `m` old nodes `a` and the `n` new nodes
   `b`. Each new node is compared with the old node from which it was copied. */
static void differ_in_nodes(Domain *d, const dol_Type *t, const Head *const *a, uint32_t m,
                            const Head *const *b, uint32_t n)
{
    uint64_t met = 0; /* bit k is set when a[k] has been compared */
    while (m && n && dol_is_same_node(d->ctx, *a, *b)) {
        a++, m--;
        b++, n--;
    }
    while (m && n && dol_is_same_node(d->ctx, a[m - 1], b[n - 1])) {
        m--;
        n--;
    }
    assert(m <= 64);
    for (uint32_t i = 0; i < n; i++) {
        const Head *is = b[i];
        uint32_t k = 0;
        while (k < m && ((met >> k & 1) || !is_related(a[k], is)))
            k++;
        if (k < m) {
            met |= UINT64_C(1) << k;
            differ_in_parts(d, t, part_of_node(a[k]), part_of_node(is));
        } else {
            gather_part(d, t, part_of_node(is), false);
        }
    }
    for (uint32_t k = 0; k < m; k++)
        if (!(met >> k & 1))
            gather_part(d, t, part_of_node(a[k]), true);
}

/* Compares the current items of a leaf that was edited in place with its items at the start of the
   call. */
static void differ_in_leaf(Domain *d, const dol_Type *t, const Head *leaf)
{
    Difference i = dol_leaf_difference(d->ctx, leaf, dol_step(t));
    differ_in_items(d, t, (Part){i.was, i.gone, 0, NULL}, (Part){i.is, i.come, 0, NULL});
}

/* Like differ_in_leaf, for a node of any height. */
static void differ_in_place(Domain *d, const dol_Type *t, const Head *h)
{
    if (!h->height)
        differ_in_leaf(d, t, h);
    for (uint32_t i = 0; h->height && (i = dol_next_change(h, i)) < h->count; i++)
        if (dol_is_edited(d->ctx, dol_children(h)[i]))
            differ_in_place(d, t, dol_children(h)[i]);
}

static void differ_in_parts(Domain *d, const dol_Type *t, Part was, Part is)
{
    if (is.node && is.node == was.node && dol_is_edited(d->ctx, is.node)) {
        differ_in_place(d, t, is.node);
    } else if (was.items == is.items && was.count == is.count) {
        return;
    } else if (!was.height && !is.height) {
        if (was.node)
            was.items = dol_items_before(d->ctx, was.node, dol_step(t), &was.count);
        differ_in_items(d, t, was, is);
    } else if (!was.node || !is.node) { /* only one of the two is a tree */
        gather_part(d, t, was, true);
        gather_part(d, t, is, false);
    } else { /* if the heights differ, compare the shorter tree with the taller one's children */
        bool higher = was.height >= is.height, lower = was.height <= is.height;
        differ_in_nodes(d, t, higher ? was.items : &was.node, higher ? was.count : 1,
                        lower ? is.items : &is.node, lower ? is.count : 1);
    }
}

static void differ_in_lists(Domain *d, const dol_Type *t, dol_List was, dol_List is)
{
    if (is.cap != DOL_TREE || is.data != was.data) {
        differ_in_parts(d, t, part_of_list(was), part_of_list(is));
        return;
    }
    /* Both lists have the same root, so any changed leaf was edited in place and is in the log. */
    const Head *root = dol_head(is.data);
    size_t from = dol_is_edited(d->ctx, root) ? d->ctx->inner->last_edit : SIZE_MAX;
    for (const ItemsChange *r; (r = dol_edited_leaf(d->ctx, root, from)); from = r->previous)
        differ_in_leaf(d, t, r->leaf);
}

static void differ(Domain *d, const dol_Type *t, const char *was, const char *is)
{
    /* Equal bytes do not prove that the values are equal: a list inside may have been edited in
     * place. */
    bool same = dol_same_bytes(was, is, t->size);
    if (same && !(t->flags & DOL_POINTS && d->ctx->inner->last_edit != SIZE_MAX))
        return;
    if (dol_has_items(t) && !same_type(t, d->type)) {
        differ_in_lists(d, t, dol_list_load(was), dol_list_load(is));
        return;
    }
    bool tagged = t->kind >= DOL_KIND_ENUM && t->kind <= DOL_KIND_RESULT;
    if (dol_has_items(t) || (tagged && dol_tag_of(t, was) != dol_tag_of(t, is))) {
        gather(d, t, was);
        gather(d, t, is);
        return;
    }
    if (!same && same_type(t, d->type)) {
        add(d, was);
        add(d, is);
    }
    dol_Parts p;
    const dol_Field *f = dol_parts(t, is, &p);
    for (uint32_t i = 0; i < p.count; i++)
        if (!is_other(f[i].type, d->type))
            differ(d, f[i].type, was + f[i].offset, is + f[i].offset);
}

/* ---- domains ---- */

static bool add_all_cases(Domain *d)
{
    if (d->type->kind != DOL_KIND_BOOL && d->type->kind != DOL_KIND_ENUM)
        return false;
    for (uint32_t i = 0; i < (d->type->kind == DOL_KIND_BOOL ? 2u : d->type->count); i++) {
        bool truth = i != 0;
        uint32_t tag = i;
        add(d, d->type->kind == DOL_KIND_BOOL ? (const void *)&truth : &tag);
    }
    return true;
}

void dol_sort_domain(Domain *d)
{
    dol_list_order(d->ctx, d->type, d->type->size, &d->values);
}

Domain dol_domain(dol_Context *ctx, const dol_Type *type, const dol_Type *state, const void *before,
                  const void *after)
{
    Domain d = {ctx, type, {NULL, 0, 0}};
    if (add_all_cases(&d))
        return d;
    gather(&d, state, after);
    if (before)
        gather(&d, state, before);
    dol_sort_domain(&d);
    return d;
}

Domain dol_difference(dol_Context *ctx, const dol_Type *type, const dol_Type *state,
                      const void *lawful, const void *before, const void *after)
{
    enum { FEW = 4 };
    Domain d = {ctx, type, {NULL, 0, 0}};
    if (add_all_cases(&d))
        return d;
    d.values = (dol_List){dol_block(ctx, FEW, type->size), 0, FEW};
    differ(&d, state, lawful, after);
    if (before && before != lawful)
        differ(&d, state, lawful, before);
    return d;
}
