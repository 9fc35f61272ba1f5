/* Translates the laws of systems into formulas. A law with parameters is universally quantified. To
   prove such a law, it is evaluated for one arbitrary value of each parameter (Skolemization). To
   assume it, it is instantiated: with every value if the parameter's type is small, and otherwise
   with the map keys in use. */
#include "prove/symex.h"

#include "hir/order.h"

enum { MAX_INSTANCES = 125 };

/* Returns the number of values of Bool or of an enumeration without payloads. Returns 0 for other
   types, whose parameters range only over the values that occur in the state. */
static uint32_t count_values(const HType *t)
{
    if (t->kind != HT_VARIANT)
        return t->kind == HT_BOOL ? 2 : 0;
    for (uint32_t i = 0; i < t->cases.len; i++)
        if (t->cases.data[i].fields.len)
            return 0;
    return t->cases.len;
}

static HType *param_type(const HLaw *l, uint32_t i)
{
    return l->holds->locals.data[i]->type;
}

static const SVal **new_arguments(SymExec *ex, const HLaw *l, const SVal *state)
{
    const SVal **args = ARENA_ARRAY(ex->syms.arena, const SVal *, l->holds->nparams);
    args[l->holds->nparams - 1] = state;
    return args;
}

/* Returns an arbitrary value for parameter `i` of the law. If the parameter's type has few values,
   every call returns the same symbol. The law can then be assumed and later checked for that same
   symbol, even if its parameters have too many combinations to enumerate. */
static const SVal *arbitrary_value(SymExec *ex, const HLaw *l, uint32_t i)
{
    HType *t = param_type(l, i);
    const char *name = arena_printf(ex->syms.arena, "law %s %u", l->holds->name, (unsigned)i);
    return count_values(t) ? sym_new(&ex->syms, t, name, NULL, 0, 0)
                           : sym_fresh(&ex->syms, t, name);
}

const Formula *symex_law_holds(SymExec *ex, const HSystem *s, const HLaw *l, const SVal *old,
                               const SVal *state)
{
    const SVal **args = new_arguments(ex, l, state);
    uint32_t n = hir_law_quantified(s, l);
    bool is_finite = true;
    for (uint32_t i = 0; i < n; i++) {
        args[i] = arbitrary_value(ex, l, i);
        is_finite = is_finite && count_values(param_type(l, i));
    }
    if (l->two_state)
        args[n] = old;
    Formulas *f = ex->syms.f;
    const Formula *holds = symex_holds(ex, l->holds, args);
    /* At run time, the law is checked only for values that occur in the state, and there may be
       none. Without this disjunct, the code after a check could assume that such a value exists. */
    return is_finite ? holds : f_or(f, f_fresh_bool(f, "absent"), holds);
}

/* ---- instances ------------------------------------------------------------------------------- */

/* A single-state law that holds in `state`. */
typedef struct LawFact {
    const HLaw *law;
    const SVal *state;
    uint32_t params;
    VEC(const SVal *) keys; /* the keys that it has been instantiated with */
    uint32_t instances_left;
} LawFact;

/* Returns a condition under which `key` is a key of one of the maps in `v`. */
static const Formula *is_key_in(SymExec *ex, const SVal *v, const SVal *key)
{
    Formulas *f = ex->syms.f;
    const Formula *found = f_bool(f, false);
    if (sym_is_map(v->type) && sym_key_type(v->type) == key->type)
        return sym_has(&ex->syms, v, key);
    for (uint32_t i = 0; v->type->kind == HT_RECORD && v->type->has_heap && i < v->n; i++)
        found = f_or(f, found, is_key_in(ex, sym_part(&ex->syms, v, i), key));
    return found;
}

/* Returns the conjunction of the law's instances over all values of parameter `param` and the
   parameters after it. If `needed` is not NULL, only instances that use the key `needed` are
   included, because the others were generated earlier. */
static const Formula *instances(SymExec *ex, LawFact *fact, const SVal **args, uint32_t param,
                                const SVal *needed)
{
    Formulas *f = ex->syms.f;
    const Formula *all = f_bool(f, true);
    if (param == fact->params) {
        if (needed || !fact->instances_left)
            return all;
        fact->instances_left--;
        const Suspended outer = symex_begin_predicate(ex);
        symex_fact(ex, symex_holds(ex, fact->law->holds, args));
        return symex_end_predicate(ex, &outer);
    }
    HType *t = param_type(fact->law, param);
    for (uint32_t i = 0; i < count_values(t); i++) {
        args[param] =
            t->kind == HT_BOOL ? sym_constant(&ex->syms, t, i) : sym_make(&ex->syms, t, i, NULL, 0);
        all = f_and(f, all, instances(ex, fact, args, param + 1, needed));
    }
    for (uint32_t i = 0; !count_values(t) && i < fact->keys.len; i++) {
        const SVal *key = args[param] = fact->keys.data[i];
        if (key->type != t)
            continue;
        const Formula *rest = instances(ex, fact, args, param + 1, key == needed ? NULL : needed);
        all = f_and(f, all, f_or(f, f_not(f, is_key_in(ex, fact->state, key)), rest));
    }
    return all;
}

static const Formula *instances_with_key(SymExec *ex, const Quantifier *q, const SVal *key)
{
    LawFact *fact = (LawFact *)(uintptr_t)q->data;
    vec_push(ex->syms.arena, &fact->keys, key);
    return instances(ex, fact, new_arguments(ex, fact->law, fact->state), 0, key);
}

static const Formula *law_given(SymExec *ex, const HSystem *s, const HLaw *l, const SVal *state)
{
    Formulas *f = ex->syms.f;
    LawFact *fact = ARENA_NEW(ex->syms.arena, LawFact);
    *fact = (LawFact){.law = l,
                      .state = state,
                      .params = hir_law_quantified(s, l),
                      .instances_left = MAX_INSTANCES};
    bool is_finite = true;
    for (uint32_t i = 0; i < fact->params; i++) {
        if (count_values(param_type(l, i)))
            continue;
        is_finite = false;
        symex_quantify(ex, &(Quantifier){.trigger = f_fresh_bool(f, "lawful"),
                                         .instance = instances_with_key,
                                         .data = fact,
                                         .key_type = param_type(l, i)});
    }
    const Formula *all = instances(ex, fact, new_arguments(ex, l, state), 0, NULL);
    return is_finite && !fact->instances_left
               ? f_and(f, all, symex_law_holds(ex, s, l, NULL, state))
               : all;
}

const Formula *symex_laws_given(SymExec *ex, const HSystem *s, const SVal *state)
{
    const Formula *all = f_bool(ex->syms.f, true);
    for (uint32_t i = 0; i < s->laws.len; i++) {
        const HLaw *l = &s->laws.data[i];
        if (hir_law_is_checked(l) && !l->two_state)
            all = f_and(ex->syms.f, all, law_given(ex, s, l, state));
    }
    return all;
}
