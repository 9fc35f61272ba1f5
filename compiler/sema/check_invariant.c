/* Checks the `invariant` clauses of loops. flow_purity.c checks that they have no effects. */
#include "sema/check.h"
#include "sema/flow.h"

/* The state of a search for the first use of any local declared within the source range
   `declared`. */
typedef struct UseSearch {
    Span declared;
    const Expr *found;
} UseSearch;

static void find_use(void *user, Expr *e)
{
    UseSearch *s = user;
    const Def *d = e->kind == EX_NAME ? e->name.def : NULL;
    if (s->found)
        return;
    if (d && d->kind == DEF_LOCAL && d->span.lo >= s->declared.lo && d->span.hi <= s->declared.hi)
        s->found = e;
    else
        flow_children(e, find_use, s);
}

static const Expr *first_use(Expr *e, Span declared)
{
    UseSearch s = {.declared = declared};
    find_use(&s, e);
    return s.found;
}

/* Reports an error if the invariant uses the loop variable, unless the loop is over a half-open
   range. Invariants are checked once more after the last iteration, and only a half-open range
   gives the variable a value at that point. */
static void check_loop_variable(Sema *sm, const Expr *loop, Expr *invariant)
{
    const Expr *seq = loop->for_.seq;
    if (seq->kind == EX_RANGE && !seq->range.inclusive)
        return;
    const Expr *use = first_use(invariant, loop->for_.pat->span);
    if (!use)
        return;
    Diag *d = diag_add(sm->d, DIAG_INVARIANT_VARIABLE, use->span, use->name.def->name->text);
    diag_peer(sm->d, d, use->name.def->span,
              "it has no value after the last iteration, where the invariant must also hold");
    if (seq->kind == EX_RANGE)
        diag_note(sm->d, d, "loop over a half-open range: `a..b + 1` instead of `a..=b`");
    else
        diag_note(sm->d, d, "loop over the indices, `for i in 0..%s.len()`, and mention `i`",
                  seq->kind == EX_NAME || seq->kind == EX_FIELD ? flow_source_text(sm->p, seq->span)
                                                                : "xs");
}

void check_invariants(Sema *sm, Expr *loop)
{
    Invariants list = loop_invariants(loop);
    Body *b = sm->work.body;
    const Frame *outer = b->invariant_frame;
    uint32_t loops = b->frame->loops;
    b->invariant_frame = b->frame;
    b->frame->loops = 0; /* `break` and `continue` cannot leave an invariant */
    for (uint32_t i = 0; i < list.len; i++) {
        check_want(sm, list.data[i], type_basic(sm->tt, TY_BOOL), (Span){0, 0}, NULL);
        if (loop->kind == EX_FOR)
            check_loop_variable(sm, loop, list.data[i]);
    }
    b->frame->loops = loops;
    b->invariant_frame = outer;
}

Type *check_invariant_old(Sema *sm, Expr *e)
{
    Body *b = sm->work.body;
    set_type(sm, e, check_any(sm, e->old.operand, NULL));
    const Expr *body = b->fun->decl->body;
    if (b->invariant_frame->closure || !body || e->span.lo < body->span.lo) {
        diag_note(sm->d, diag_add(sm->d, DIAG_OLD_PLACE, e->span),
                  "this loop is not directly in the body of a function: store the value in a "
                  "variable before the loop");
        return e->type;
    }
    const Expr *use = first_use(e->old.operand, (Span){body->span.lo, e->span.lo});
    if (use) {
        Diag *d = diag_add(sm->d, DIAG_OLD_VARIABLE, use->span, use->name.def->name->text);
        diag_peer(sm->d, d, use->name.def->span, "it is declared here");
        diag_note(sm->d, d,
                  "apply `old` only to parameters and `this`, as in `old(xs)[i]`, or store the "
                  "value in a variable before the loop");
    }
    b->fun->invariant_has_old = true;
    return e->type;
}
