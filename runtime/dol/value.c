/* Comparison, copying and hashing of values of any type, driven by the type descriptors. */
#include "dol_tree.h"
#include "json.h"

#define READ(T, p) (*(const T *)(p))

/* ---- order and equality ---- */

static int compare_u64(uint64_t a, uint64_t b)
{
    return (a > b) - (a < b);
}

static int compare_i64(int64_t a, int64_t b)
{
    return (a > b) - (a < b);
}

static int compare_f64(double a, double b)
{
    if (a != a || b != b)
        return (a != a) - (b != b);
    return (a > b) - (a < b);
}

int dol_string_compare(dol_String a, dol_String b)
{
    size_t n = a.len < b.len ? a.len : b.len;
    int order = n ? memcmp(a.data, b.data, n) : 0;
    return order ? (order > 0) - (order < 0) : compare_u64(a.len, b.len);
}

/* Compares two values lexicographically by the `count` fields in `f`. If `equal` is set, it only
   tests for equality: the result is 0 or nonzero, and NaN is unequal to everything. */
static int order_of(const dol_Field *f, uint32_t count, const char *a, const char *b, bool equal);

static bool has_integers(const dol_Type *list)
{
    return list->kind != DOL_KIND_MAP && dol_key_is_integer(list->elem);
}

static DOL_APART int order_of_lists(const dol_Type *t, const void *a, const void *b, bool equal)
{
    dol_List x = dol_list_load(a), y = dol_list_load(b);
    if (equal && x.len != y.len)
        return 1;
    size_t step = dol_step(t);
    if (equal && x.len && x.cap != DOL_TREE && y.cap != DOL_TREE && has_integers(t))
        return memcmp(x.data, y.data, x.len * step) != 0;
    dol_Parts p;
    const dol_Field *f = dol_item_parts(t, &p);
    dol_Run in_x = {NULL, 0, 0}, in_y = {NULL, 0, 0};
    for (uint32_t i = 0; i < x.len && i < y.len; i++) {
        const char *one = dol_walk(&in_x, x, i, step), *other = dol_walk(&in_y, y, i, step);
        int order = one == other && !equal ? 0 : order_of(f, p.count, one, other, equal);
        if (order)
            return order;
    }
    return compare_u64(x.len, y.len);
}

static inline int order_of_part(const dol_Type *t, const void *a, const void *b, bool equal)
{
    switch (t->kind) {
    case DOL_KIND_UNIT: return 0;
    case DOL_KIND_BOOL: return compare_u64(READ(bool, a), READ(bool, b));
    case DOL_KIND_I8: return compare_i64(READ(int8_t, a), READ(int8_t, b));
    case DOL_KIND_I16: return compare_i64(READ(int16_t, a), READ(int16_t, b));
    case DOL_KIND_I32: return compare_i64(READ(int32_t, a), READ(int32_t, b));
    case DOL_KIND_I64: return compare_i64(READ(int64_t, a), READ(int64_t, b));
    case DOL_KIND_U8: return compare_u64(READ(uint8_t, a), READ(uint8_t, b));
    case DOL_KIND_U16: return compare_u64(READ(uint16_t, a), READ(uint16_t, b));
    case DOL_KIND_CHAR:
    case DOL_KIND_U32: return compare_u64(READ(uint32_t, a), READ(uint32_t, b));
    case DOL_KIND_U64: return compare_u64(READ(uint64_t, a), READ(uint64_t, b));
    case DOL_KIND_F32: {
        float x = READ(float, a), y = READ(float, b);
        return equal ? !(x == y) : compare_f64((double)x, (double)y);
    }
    case DOL_KIND_F64: {
        double x = READ(double, a), y = READ(double, b);
        return equal ? !(x == y) : compare_f64(x, y);
    }
    case DOL_KIND_STRING: {
        dol_String x = READ(dol_String, a), y = READ(dol_String, b);
        return equal ? x.len != y.len || !dol_same_bytes(x.data, y.data, x.len)
                     : dol_string_compare(x, y);
    }
    case DOL_KIND_LIST:
    case DOL_KIND_SET:
    case DOL_KIND_MAP: return order_of_lists(t, a, b, equal);
    case DOL_KIND_FUN: return READ(dol_Fun, a).code != READ(dol_Fun, b).code;
    case DOL_KIND_ENUM:
    case DOL_KIND_VARIANT:
    case DOL_KIND_OPTION:
    case DOL_KIND_RESULT:
        if (dol_tag_of(t, a) != dol_tag_of(t, b))
            return compare_u64(dol_tag_of(t, a), dol_tag_of(t, b));
        break;
    case DOL_KIND_RECORD:
    case DOL_KIND_NAMED:
    case DOL_KIND_TUPLE: break;
    }
    dol_Parts p;
    const dol_Field *f = dol_parts(t, a, &p);
    return p.count ? order_of(f, p.count, a, b, equal) : 0;
}

static int order_of(const dol_Field *f, uint32_t count, const char *a, const char *b, bool equal)
{
    int order = 0;
    for (; count && !order; count--, f++)
        order = order_of_part(dol_unwrap(f->type), a + f->offset, b + f->offset, equal);
    return order;
}

static inline int order_of_values(const dol_Type *type, const void *a, const void *b, bool equal)
{
    dol_Parts p;
    const dol_Field *f = dol_is_record(type) ? dol_parts(type, a, &p) : dol_whole(type, &p);
    return order_of(f, p.count, a, b, equal);
}

int dol_compare(const dol_Type *type, const void *a, const void *b)
{
    return order_of_values(type, a, b, false);
}

bool dol_equal(const dol_Type *type, const void *a, const void *b)
{
    return order_of_values(type, a, b, true) == 0;
}

/* ---- copies ---- */

/* Turns a shallow copy into a deep copy: replaces each reference in the `count` fields `f` of
   `value` with a reference to a copy of its target. */
static void own(dol_Context *ctx, const dol_Field *f, uint32_t count, char *value);

void dol_own_item(dol_Context *ctx, const dol_Type *t, void *item)
{
    dol_Parts p;
    const dol_Field *f = dol_item_parts(t, &p);
    own(ctx, f, p.count, item);
}

/* Whether a copy can share the list's blocks. It can if they are unedited blocks of the running
   system's stored state, which are copied on write once they are shared. */
static bool may_be_shared(const dol_Context *ctx, const dol_List *l)
{
    return l->cap && dol_serial(l->data) == 0 && dol_running(ctx) &&
           dol_head(l->data)->system == dol_running(ctx) && !dol_is_edited(ctx, dol_head(l->data));
}

/* Whether a later in-place edit could modify the stored list `l`. If so, a copy that shares `l`
   must be recorded in system->lent.

   Only trees are edited in place, but such an edit can also affect a flat list in two ways. The
   list's items may contain a tree. Or the list's block may double as a leaf of a tree, in which
   case its reference count is above 1. (When a tree shrinks to a single leaf, dol_tree_close sets
   `lent` itself.) */
static bool may_be_edited(const dol_System *system, const dol_Type *t, const dol_List *l)
{
    const dol_Type *item = dol_unwrap(t->elem);
    bool plain =
        t->kind != DOL_KIND_MAP && (item->kind == DOL_KIND_STRING || !(item->flags & DOL_POINTS));
    return !plain || l->cap == DOL_TREE || dol_head(l->data)->refs > 1 || dol_has_lent(system);
}

static DOL_APART void own_list(dol_Context *ctx, const dol_Type *t, void *value)
{
    dol_List from = dol_list_load(value), to;
    size_t step = dol_step(t);
    if (may_be_shared(ctx, &from)) {
        if (may_be_edited(dol_running(ctx), t, &from))
            dol_running(ctx)->lent = dol_running(ctx)->calls;
        return;
    }
    if (from.cap == DOL_TREE) {
        dol_tree_copy(ctx, t, step, value);
        return;
    }
    dol_list_of(ctx, &to, from.data, from.len, step);
    dol_list_store(value, to);
    for (uint32_t i = 0; i < to.len && dol_items_point(t); i++)
        dol_own_item(ctx, t, dol_at(to.data, i, step));
}

static DOL_APART void own_fun(dol_Context *ctx, void *value)
{
    dol_Fun f = READ(dol_Fun, value);
    if (!f.code || !f.code->env)
        return;
    void *env = dol_alloc(ctx, f.code->env->size);
    dol_copy(ctx, f.code->env, f.env, env);
    f.env = env;
    memcpy(value, &f, sizeof f);
}

static void own(dol_Context *ctx, const dol_Field *f, uint32_t count, char *value)
{
    for (; count; count--, f++) {
        if (!(f->type->flags & DOL_POINTS))
            continue;
        const dol_Type *t = dol_unwrap(f->type);
        char *part = value + f->offset;
        if (t->kind == DOL_KIND_STRING) {
            dol_String *s = (dol_String *)(void *)part;
            if (s->len)
                s->data = dol_copy_bytes(dol_alloc(ctx, s->len), s->data, s->len);
        } else if (dol_has_items(t)) {
            if (dol_list_load(part).len)
                own_list(ctx, t, part);
            else
                dol_list_store(part, (dol_List){NULL, 0, 0});
        } else if (t->kind == DOL_KIND_FUN) {
            own_fun(ctx, part);
        } else {
            dol_Parts p;
            const dol_Field *parts = dol_parts(t, part, &p);
            if (p.count)
                own(ctx, parts, p.count, part);
        }
    }
}

void dol_copy(dol_Context *ctx, const dol_Type *type, const void *from, void *to)
{
    dol_Parts p;
    memmove(to, from, type->size);
    const dol_Field *f = dol_is_record(type) ? dol_parts(type, to, &p) : dol_whole(type, &p);
    own(ctx, f, p.count, to);
}

/* ---- hash: FNV-1a over the canonical bytes ---- */

static uint64_t hash_bytes(uint64_t h, const void *bytes, size_t n)
{
    const unsigned char *p = bytes;
    for (size_t i = 0; i < n; i++)
        h = (h ^ p[i]) * UINT64_C(0x100000001b3);
    return h;
}

static uint64_t hash_u64(uint64_t h, uint64_t v)
{
    for (int i = 0; i < 8; i++)
        h = (h ^ (v >> (8 * i) & 0xffu)) * UINT64_C(0x100000001b3);
    return h;
}

static uint64_t hash_f64(uint64_t h, double v)
{
    uint64_t bits;
    memcpy(&bits, &v, sizeof bits);
    return hash_u64(h, v != v ? UINT64_C(0x7ff8000000000000) : bits);
}

static uint64_t hash_value(uint64_t h, const dol_Type *t, const void *v);

static uint64_t hash_list(uint64_t h, const dol_Type *t, const void *v)
{
    dol_List l = dol_list_load(v);
    bool map = t->kind == DOL_KIND_MAP;
    dol_Run run = {NULL, 0, 0};
    h = hash_u64(h, l.len);
    for (uint32_t i = 0; i < l.len; i++) {
        const char *item = dol_walk(&run, l, i, dol_step(t));
        if (map)
            h = hash_value(h, t->key, item);
        h = hash_value(h, t->elem, item + (map ? t->offset : 0));
    }
    return h;
}

static uint64_t hash_value(uint64_t h, const dol_Type *t, const void *v)
{
    switch (t->kind) {
    case DOL_KIND_UNIT: return h;
    case DOL_KIND_BOOL: return hash_u64(h, READ(bool, v));
    case DOL_KIND_I8: return hash_u64(h, (uint64_t)READ(int8_t, v));
    case DOL_KIND_I16: return hash_u64(h, (uint64_t)READ(int16_t, v));
    case DOL_KIND_I32: return hash_u64(h, (uint64_t)READ(int32_t, v));
    case DOL_KIND_I64: return hash_u64(h, (uint64_t)READ(int64_t, v));
    case DOL_KIND_U8: return hash_u64(h, READ(uint8_t, v));
    case DOL_KIND_U16: return hash_u64(h, READ(uint16_t, v));
    case DOL_KIND_CHAR:
    case DOL_KIND_U32: return hash_u64(h, READ(uint32_t, v));
    case DOL_KIND_U64: return hash_u64(h, READ(uint64_t, v));
    case DOL_KIND_F32: return hash_f64(h, (double)READ(float, v));
    case DOL_KIND_F64: return hash_f64(h, READ(double, v));
    case DOL_KIND_STRING: {
        dol_String s = READ(dol_String, v);
        return hash_bytes(hash_u64(h, s.len), s.data, s.len);
    }
    case DOL_KIND_LIST:
    case DOL_KIND_SET:
    case DOL_KIND_MAP: return hash_list(h, t, v);
    case DOL_KIND_FUN: {
        dol_String name = dol_str(READ(dol_Fun, v).code->name);
        return hash_bytes(hash_u64(h, name.len), name.data, name.len);
    }
    case DOL_KIND_ENUM:
    case DOL_KIND_VARIANT:
    case DOL_KIND_OPTION:
    case DOL_KIND_RESULT: h = hash_u64(h, dol_tag_of(t, v)); break;
    case DOL_KIND_RECORD:
    case DOL_KIND_NAMED:
    case DOL_KIND_TUPLE: break;
    }
    dol_Parts p;
    const dol_Field *f = dol_parts(t, v, &p);
    for (uint32_t i = 0; i < p.count; i++)
        h = hash_value(h, f[i].type, (const char *)v + f[i].offset);
    return h;
}

uint64_t dol_hash(const dol_Type *type, const void *value)
{
    return hash_value(UINT64_C(0xcbf29ce484222325), type, value);
}
