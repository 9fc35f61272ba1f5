/* Fingerprints for the verdict cache. The program is a dependency graph of functions, types,
   constants and systems. The verdicts for a node depend only on the HIR of the nodes that are
   reachable from it, so the fingerprint is a hash of that HIR. */
#include "prove/inner.h"

#include "hir/order.h"
#include "hir/walk.h"

#include <assert.h>
#include <string.h>

typedef struct Item {
    bool known;
    Fingerprint own;    /* hash of the item's own HIR dump */
    VEC(uint32_t) uses; /* indexes of the items that it depends on */
    uint32_t seen;      /* number of the last search that visited the item */
} Item;

struct Contents {
    HProgram *program;
    Arena *arena;
    Item *items; /* all functions by id, then all types, constants and systems */
    uint32_t first_type, first_const, first_system;
    uint32_t searches;
    Item *reading;
    VEC(uint32_t) found; /* result of the last search */
    Out text;
};

Contents *contents_new(HProgram *p, Arena *a)
{
    Contents *c = ARENA_NEW(a, Contents);
    c->program = p;
    c->arena = a;
    c->first_type = p->funcs.len;
    c->first_const = c->first_type + p->types.len;
    c->first_system = c->first_const + p->consts.len;
    c->items = ARENA_ARRAY(a, Item, c->first_system + p->systems.len);
    c->text.arena = a;
    return c;
}

static void mix(Fingerprint *to, uint64_t word)
{
    to->a = (to->a ^ word) * UINT64_C(0x9e3779b97f4a7c15);
    to->a ^= to->a >> 32;
    to->b = (to->b + word) * UINT64_C(0xbf58476d1ce4e5b9);
    to->b ^= to->b >> 29;
}

void fingerprint_add(Fingerprint *to, const void *data, size_t n)
{
    const char *at = data;
    uint64_t word = n;
    mix(to, word);
    for (; n >= sizeof word; n -= sizeof word, at += sizeof word) {
        memcpy(&word, at, sizeof word);
        mix(to, word);
    }
    word = 0;
    if (n)
        memcpy(&word, at, n);
    mix(to, word);
}

/* ---- dependencies of one item ---------------------------------------------------------------- */

static void use(Contents *c, uint32_t item)
{
    vec_push(c->arena, &c->reading->uses, item);
}

static void use_type(Contents *c, const HType *t)
{
    if (t && t->kind > HT_STRING)
        use(c, c->first_type + t->id);
}

static void use_function(Contents *c, const HFunc *f)
{
    if (f)
        use(c, f->id);
}

static void use_expr(void *user, HExpr **slot)
{
    Contents *c = user;
    const HExpr *e = *slot;
    use_type(c, e->type);
    if (e->kind == HX_GLOBAL)
        use(c, c->first_const + e->global->id);
    else if (e->kind == HX_CALL)
        use_function(c, e->call.fn);
    else if (e->kind == HX_CLOSURE)
        use_function(c, e->closure.fn);
}

static void read_function(Contents *c, HFunc *f)
{
    use_type(c, f->result);
    use_type(c, f->owner);
    for (uint32_t i = 0; i < f->locals.len; i++)
        use_type(c, f->locals.data[i]->type);
    hir_block_exprs(&f->body, use_expr, c);
    hir_dump_function(&c->text, c->program, f);
    out_char(&c->text, is_subject(c->program, f) ? 's' : ' ');
}

static void read_constraint(Contents *c, const HConstraint *one)
{
    use_function(c, one->holds);
    for (uint32_t i = 0; i < one->conjuncts.len; i++)
        use_function(c, one->conjuncts.data[i].holds);
}

/* The state type of a system depends on the system, because the laws apply to every value of the
   type, even in functions that are not methods of the system. */
static void read_type(Contents *c, const HType *t)
{
    const HSystem *lawful = hir_lawful_state(c->program, t);
    if (lawful)
        use(c, c->first_system + lawful->id);
    use_type(c, t->elem);
    use_type(c, t->key);
    use_type(c, t->result);
    for (uint32_t i = 0; i < t->params.len; i++)
        use_type(c, t->params.data[i]);
    for (uint32_t i = 0; i < t->fields.len; i++)
        use_type(c, t->fields.data[i].type);
    for (uint32_t i = 0; i < t->cases.len; i++)
        for (uint32_t k = 0; k < t->cases.data[i].fields.len; k++)
            use_type(c, t->cases.data[i].fields.data[k].type);
    for (uint32_t i = 0; i < t->constraints.len; i++)
        read_constraint(c, &t->constraints.data[i]);
    hir_dump_type(&c->text, c->program, t);
}

static void read_constant(Contents *c, HConst *one)
{
    use_type(c, one->type);
    use_function(c, one->init);
    if (one->value)
        hir_expr_tree(&one->value, use_expr, c);
    hir_dump_constant(&c->text, c->program, one);
}

static void read_system(Contents *c, const HSystem *s)
{
    use_type(c, s->state);
    for (uint32_t i = 0; i < s->laws.len; i++)
        use_function(c, s->laws.data[i].holds);
    hir_dump_system(&c->text, s);
}

static Item *item_at(Contents *c, uint32_t i)
{
    const HProgram *p = c->program;
    Item *item = &c->items[i];
    if (item->known)
        return item;
    item->known = true;
    c->reading = item;
    c->text.len = 0;
    if (i < c->first_type)
        read_function(c, p->funcs.data[i]);
    else if (i < c->first_const)
        read_type(c, p->types.data[i - c->first_type]);
    else if (i < c->first_system)
        read_constant(c, p->consts.data[i - c->first_const]);
    else
        read_system(c, p->systems.data[i - c->first_system]);
    fingerprint_add(&item->own, c->text.data, c->text.len);
    return item;
}

/* ---- reachability ---------------------------------------------------------------------------- */

/* Collects the items reachable from `from` in c->found, in breadth-first order. */
static void search(Contents *c, uint32_t from)
{
    c->searches++;
    c->found.len = 0;
    vec_push(c->arena, &c->found, from);
    c->items[from].seen = c->searches;
    for (uint32_t i = 0; i < c->found.len; i++) {
        const Item *item = item_at(c, c->found.data[i]);
        for (uint32_t k = 0; k < item->uses.len; k++) {
            Item *next = &c->items[item->uses.data[k]];
            if (next->seen == c->searches)
                continue;
            next->seen = c->searches;
            vec_push(c->arena, &c->found, item->uses.data[k]);
        }
    }
}

static Fingerprint fingerprint_of(Contents *c, uint32_t item)
{
    Fingerprint all = {0, 0};
    search(c, item);
    for (uint32_t i = 0; i < c->found.len; i++)
        fingerprint_add(&all, &c->items[c->found.data[i]].own, sizeof(Fingerprint));
    return all;
}

/* ---- source spans ---------------------------------------------------------------------------- */

typedef struct SpanHasher {
    Fingerprint *fingerprint;
    uint32_t anchor;
} SpanHasher;

/* Hashes a span relative to the anchor, which is how the cache stores spans. */
static void add_span(const SpanHasher *p, Span at)
{
    const uint32_t distance[2] = {at.lo - p->anchor, at.hi - p->anchor};
    fingerprint_add(p->fingerprint, distance, sizeof distance);
}

static void add_expr_span(void *user, HExpr **slot)
{
    add_span(user, (*slot)->span);
}

static void add_block_spans(void *user, HBlock *b)
{
    for (uint32_t i = 0; i < b->stmts.len; i++) {
        add_span(user, b->stmts.data[i]->span);
        hir_stmt_blocks(b->stmts.data[i], add_block_spans, user);
    }
}

static void add_spans(Fingerprint *fingerprint, HFunc *f, uint32_t anchor)
{
    SpanHasher p = {fingerprint, anchor};
    add_span(&p, f->span);
    add_block_spans(&p, &f->body);
    hir_block_exprs(&f->body, add_expr_span, &p);
}

Fingerprint content_of_function(Contents *c, HFunc *f)
{
    assert(f->id < c->first_type);
    Fingerprint all = fingerprint_of(c, f->id);
    add_spans(&all, f, f->span.lo);
    return all;
}

Fingerprint content_of_type(Contents *c, HType *t)
{
    assert(t->id < c->first_const - c->first_type);
    Fingerprint all = fingerprint_of(c, c->first_type + t->id);
    SpanHasher p = {&all, t->span.lo};
    add_span(&p, t->span);
    for (uint32_t i = 0; i < t->constraints.len; i++) {
        const HConstraint *one = &t->constraints.data[i];
        add_spans(&all, one->holds, t->span.lo);
        for (uint32_t k = 0; k < one->conjuncts.len; k++)
            add_span(&p, one->conjuncts.data[k].span);
    }
    return all;
}

void content_add_constants(Contents *c, const HFunc *f, const HType *t, ValueGenerator *m)
{
    search(c, f ? f->id : c->first_type + t->id);
    for (uint32_t i = c->found.len; i-- > 0;)
        if (c->found.data[i] < c->first_type)
            generator_add_function(m, c->program->funcs.data[c->found.data[i]]);
}
