/* Executes the body of a range loop on a single, possibly hypothetical, element. These single
   iterations are used to summarise search loops and summing loops. */
#include "prove/loops.h"

#include "hir/walk.h"

#include <string.h>

HExpr *loop_collection(const HStmt *s)
{
    const HExpr *hi = s->range.hi, *lo = s->range.lo;
    bool whole =
        !s->range.inclusive && lo->kind == HX_CONST && !lo->bits && hi->kind == HX_PRIM &&
        (hi->prim.op == HP_LIST_LEN || hi->prim.op == HP_MAP_LEN || hi->prim.op == HP_SET_LEN);
    return whole && hir_is_place(hi->prim.args.data[0]) ? hi->prim.args.data[0] : NULL;
}

LoopBody *loop_body_new(SymExec *ex, HStmt *s, const SymState *state, const SVal *collection)
{
    LoopBody *b = ARENA_NEW(ex->syms.arena, LoopBody);
    *b = (LoopBody){s,         ex->frame, state_copy(ex, state), ex->syms.binding, ex->placeholders,
                    collection};
    return b;
}

Element loop_generic_element(SymExec *ex, const LoopBody *b)
{
    SVals *s = &ex->syms;
    const SVal *of = b->collection;
    HType *t = of ? of->type : b->loop->range.local->type;
    const char *name =
        arena_printf(s->arena, "%seach%u %s", s->version, (unsigned)b->placeholders, t->name);
    Element e = {.is_generic = true};
    if (!of)
        e.index = sym_new(s, t, name, NULL, 0, 0)->value;
    if (of && sym_is_map(t))
        e.key =
            sym_new(s, sym_key_type(t), arena_printf(s->arena, "%s key", name), NULL, 0, of->known);
    if (of && t->kind != HT_SET)
        e.item = sym_new(s, t->elem, name, NULL, 0, of->known);
    return e;
}

/* Binds the loop's index to the element `e`. The key is copied to give it a unique address. The
   binding then matches only this iteration's key, and not an equal key that the body obtains
   elsewhere. */
static const SBinding *bind(SymExec *ex, const LoopBody *b, const Element *e)
{
    if (!b->collection)
        return b->binding;
    SBinding *binding = ARENA_NEW(ex->syms.arena, SBinding);
    SVal *key = e->key ? ARENA_NEW(ex->syms.arena, SVal) : NULL;
    if (key)
        *key = *e->key;
    *binding = (SBinding){b->collection->value, e->index, key, e->item, b->binding};
    return binding;
}

void loop_execute_body(SymExec *ex, const LoopBody *b, Element e)
{
    HStmt *s = b->loop;
    const SBinding *binding = ex->syms.binding;
    uint32_t placeholders = ex->placeholders;
    /* An element given only by its key or item has no known index, so use a fresh variable. */
    if (!e.index)
        e.index = f_fresh_int(ex->syms.f, "position", 0, MAX_LENGTH);
    if (!ex->predicates && b->collection)
        symex_fact(ex, f_less(ex->syms.f, e.index, sym_length(&ex->syms, b->collection)));
    ex->syms.binding = bind(ex, b, &e);
    ex->placeholders = b->placeholders + e.is_generic;
    symex_set_local(ex, s->range.local, sym_scalar(&ex->syms, s->range.local->type, e.index));
    symex_block(ex, &s->range.body);
    symex_merge_jumps(ex, s->range.label, true);
    ex->syms.binding = binding;
    ex->placeholders = placeholders;
}

Iteration loop_try_iteration(SymExec *ex, const LoopBody *b, Element e)
{
    const Suspended outer = symex_begin_predicate(ex);
    bool inexact = ex->inexact;
    ex->frame = ARENA_NEW(ex->syms.arena, Activation);
    *ex->frame = *b->frame;
    memset(&ex->frame->returns, 0, sizeof ex->frame->returns);
    memset(&ex->frame->results, 0, sizeof ex->frame->results);
    ex->state = state_copy(ex, &b->state);
    ex->state.path_cond = f_bool(ex->syms.f, true);
    ex->inexact = false;
    ex->exact++;
    loop_execute_body(ex, b, e);
    ex->exact--;
    Iteration it = {.next = ex->state,
                    .exits = ex->jumps.len > outer.jumps || ex->frame->returns.len,
                    .is_exact = !ex->inexact && !ex->exhausted};
    ex->inexact = inexact;
    it.facts = symex_end_predicate(ex, &outer);
    return it;
}
