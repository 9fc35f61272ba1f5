/* Symbolic maps and sets. A modified map is a chain of stores that ends in the original map, and a
   lookup checks the newest store first. This is the `select` and `store` of the SMT theory of
   arrays, expanded eagerly into formulas so that the solver does not need that theory. */
#include "prove/sym.h"

enum { MAX_STORES = 16 };

bool sym_is_map(const HType *t)
{
    return t->kind == HT_MAP || t->kind == HT_SET;
}

HType *sym_key_type(const HType *map)
{
    return map->kind == HT_MAP ? map->key : map->elem;
}

static bool is_same_key(SVals *s, const SVal *a, const SVal *b)
{
    return a == b || f_is_true(sym_equal(s, a, b));
}

static bool is_empty(const SVal *map)
{
    return !map->key && !map->cond && map->length && f_is_constant(map->length) &&
           map->length->constant == 0;
}

/* Returns the arguments of an uninterpreted lookup: the map's identity and the flattened key. */
static FormulaVec numbers_of(SVals *s, const SVal *map, const SVal *key)
{
    FormulaVec args = {0};
    vec_push(s->arena, &args, map->value);
    sym_flatten(s, key, &args);
    return args;
}

SKeys *sym_keys(const SVals *s, const SVal *map)
{
    for (uint32_t i = 0; i < s->maps.len; i++)
        if (s->maps.data[i]->map->value == map->value)
            return s->maps.data[i];
    return NULL;
}

static void record_key(SVals *s, const SVal *map, const SVal *key)
{
    SKeys *known = sym_keys(s, map);
    if (!known) {
        known = ARENA_NEW(s->arena, SKeys);
        known->map = map;
        vec_push(s->arena, &s->maps, known);
    }
    vec_push(s->arena, &known->keys, key);
}

const Formula *sym_has(SVals *s, const SVal *map, const SVal *key)
{
    if (is_empty(map) || sym_binding(s, map, NULL, key))
        return f_bool(s->f, !is_empty(map));
    if (map->cond)
        return f_or(s->f, f_and(s->f, map->cond, sym_has(s, map->first, key)),
                    f_and(s->f, f_not(s->f, map->cond), sym_has(s, map->second, key)));
    if (map->key) {
        const Formula *same = sym_equal(s, map->key, key);
        if (f_is_true(same))
            return map->present;
        const Formula *before = sym_has(s, map->second, key);
        return f_or(s->f, f_and(s->f, same, map->present), f_and(s->f, f_not(s->f, same), before));
    }
    const FormulaVec args = numbers_of(s, map, key);
    const char *name = arena_printf(s->arena, "has %s", map->type->name);
    const Formula *has = f_bool_var(s->f, name, args.data, args.len), *one = f_number(s->f, 1);
    if (map_get(&s->lookups, has->id))
        return has;
    SLookup *lookup = ARENA_NEW(s->arena, SLookup);
    *lookup = (SLookup){map, key};
    map_put(s->arena, &s->lookups, has->id, lookup);
    record_key(s, map, key);
    f_add_lemma(s->f, has, f_or(s->f, f_not(s->f, has), f_le(s->f, one, sym_length(s, map))));
    return has;
}

static const SVal *unmarked_entry(SVals *s, const SVal *map, const SVal *key)
{
    if (map->cond)
        return sym_ite(s, map->cond, sym_entry(s, map->first, key), sym_entry(s, map->second, key));
    if (map->key) {
        const Formula *same = sym_equal(s, map->key, key);
        return f_is_true(same) ? map->first
                               : sym_ite(s, same, map->first, sym_entry(s, map->second, key));
    }
    const FormulaVec args = numbers_of(s, map, key);
    return sym_new(s, map->type->elem, arena_printf(s->arena, "entry %s", map->type->name),
                   args.data, args.len, map->known);
}

const SVal *sym_entry(SVals *s, const SVal *map, const SVal *key)
{
    const SBinding *binding = sym_binding(s, map, NULL, key);
    if (binding && binding->item)
        return binding->item;
    return sym_marked(s, unmarked_entry(s, map, key), map->known);
}

const SVal *sym_key_at(SVals *s, const SVal *map, const Formula *index)
{
    const SBinding *binding = sym_binding(s, map, index, NULL);
    if (binding)
        return binding->key;
    const Formula **args = ARENA_ARRAY(s->arena, const Formula *, 2);
    args[0] = map->value;
    args[1] = index;
    return sym_new(s, sym_key_type(map->type), arena_printf(s->arena, "key of %s", map->type->name),
                   args, 2, map->known);
}

/* ---- stores ---------------------------------------------------------------------------------- */

static uint32_t count_stores(const SVal *map)
{
    uint32_t n = 0;
    for (; map->key; map = map->second)
        n++;
    return n;
}

/* Returns the map with one more store, or an unconstrained map if the chain is too long. The caller
   sets the length. */
static SVal *store(SVals *s, const SVal *map, const SVal *key, const Formula *present,
                   const SVal *value)
{
    SVal *v = ARENA_NEW(s->arena, SVal);
    *v = *sym_fresh(s, map->type, "changed");
    v->known = map->known & key->known & (value ? value->known : KNOWN_ALL);
    if (count_stores(map) >= MAX_STORES)
        return v;
    v->key = key;
    v->present = present;
    v->first = value;
    v->second = map;
    return v;
}

/* Returns the map without its stores to `key`, which a new store is about to overwrite. */
static const SVal *without(SVals *s, const SVal *map, const SVal *key)
{
    if (!map->key)
        return map;
    if (is_same_key(s, map->key, key))
        return without(s, map->second, key);
    const SVal *rest = without(s, map->second, key);
    return rest == map->second ? map : store(s, rest, map->key, map->present, map->first);
}

static const SVal *with_length(SVals *s, const SVal *map, const SVal *key, const Formula *present,
                               const SVal *value, const Formula *length)
{
    SVal *v = store(s, without(s, map, key), key, present, value);
    v->known |= map->known & key->known & (value ? value->known : KNOWN_ALL);
    v->length = length;
    return v;
}

const SVal *sym_with_key(SVals *s, const SVal *map, const SVal *key, const Formula *present,
                         const SVal *value)
{
    const Formula *one = f_number(s->f, 1), *zero = f_number(s->f, 0);
    const Formula *less = f_ite(s->f, sym_has(s, map, key), one, zero);
    const Formula *length =
        f_add(s->f, f_sub(s->f, sym_length(s, map), less), f_ite(s->f, present, one, zero));
    return with_length(s, map, key, present, value, length);
}

const SVal *sym_with_entry(SVals *s, const SVal *map, const SVal *key, const SVal *value)
{
    return with_length(s, map, key, f_bool(s->f, true), value, sym_length(s, map));
}

/* ---- merging --------------------------------------------------------------------------------- */

typedef struct Join {
    SVals *s;
    const Formula *cond;
    const SVal *a, *b;
    const SVal *merged;
} Join;

/* Adds a merged store for each key that was written in `map` since `base`, oldest first. */
static void join_keys(Join *j, const SVal *map, const Formula *base)
{
    SVals *s = j->s;
    if (map->value == base)
        return;
    join_keys(j, map->second, base);
    for (const SVal *m = j->merged; m->key && m->value != base; m = m->second)
        if (is_same_key(s, m->key, map->key))
            return;
    const Formula *present = f_or(s->f, f_and(s->f, j->cond, sym_has(s, j->a, map->key)),
                                  f_and(s->f, f_not(s->f, j->cond), sym_has(s, j->b, map->key)));
    const SVal *value =
        map->type->kind == HT_SET
            ? NULL
            : sym_ite(s, j->cond, sym_entry(s, j->a, map->key), sym_entry(s, j->b, map->key));
    j->merged = store(s, j->merged, map->key, present, value);
}

const SVal *sym_ite_maps(SVals *s, const Formula *cond, const SVal *a, const SVal *b)
{
    const SVal *x = a, *y = b;
    for (x = a;; x = x->second) {
        for (y = b; y->key && y->value != x->value; y = y->second)
            ;
        if (y->value == x->value || !x->key)
            break;
    }
    if (y->value != x->value || count_stores(a) + count_stores(b) > MAX_STORES)
        return NULL;
    Join j = {s, cond, a, b, x->known == KNOWN_ALL ? y : x};
    join_keys(&j, a, x->value);
    join_keys(&j, b, x->value);
    SVal *v = ARENA_NEW(s->arena, SVal);
    *v = *j.merged;
    v->value = f_ite(s->f, cond, a->value, b->value);
    v->length = f_ite(s->f, cond, sym_length(s, a), sym_length(s, b));
    v->known = a->known & b->known;
    return v;
}
