/* The checks that flow_collect.c runs during its single walk over all bodies. Private to
   flow_*.c. */
#ifndef DOLC_SEMA_FLOW_TOPICS_H
#define DOLC_SEMA_FLOW_TOPICS_H

#include "sema/flow.h"

/* ---- flow_exhaustive.c: exhaustiveness and unreachable arms -------------------------------- */

typedef struct Exhaust {
    Program *program;
    DiagBag *diags;
    Arena *scratch;
    uint64_t fuel; /* remaining work budget for all matches, in pattern matrix rows visited */
} Exhaust;

void exhaust_begin(Exhaust *x, Program *p);
void exhaust_end(Exhaust *x);
void exhaust_match(Exhaust *x, Expr *match);
/* Reports an error if `pat`, a pattern outside a match, can fail to match. `where` is inserted into
   the message: "here", "of this loop", … */
void exhaust_pattern(Exhaust *x, const Pat *pat, const char *where);

/* ---- flow_paths.c: missing results ----------------------------------------------------------- */

/* Reports an error if the end of the body can be reached without a value of the declared type. */
void paths_result(Program *p, const FlowRoot *root);

/* ---- flow_lint.c ------------------------------------------------------------------------ */

typedef struct Lint {
    Program *program;
    DiagBag *diags;
    const FlowRoot *root;
    Def **visible; /* indexed by Sym.id: the visible local of that name */
    uint32_t name_count;
    /* the locals in scope, innermost last; hidden[i] is the local that scope[i] shadows, or NULL */
    VEC(Def *) scope;
    VEC(Def *) hidden;
    Arena *scratch;
} Lint;

void lint_begin(Lint *l, Program *p, Arena *scratch);
void lint_root(Lint *l, const FlowRoot *root); /* call before a body: declares the parameters */
void lint_locals(Lint *l);                     /* call after a body: reports unused locals */
static inline uint32_t lint_mark(const Lint *l)
{
    return l->scope.len;
}
void lint_leave(Lint *l, uint32_t mark);
void lint_local(Lint *l, Def *local);
void lint_let(Lint *l, Expr *let);
/* Declares the names that `pat` binds. `subject` is the matched expression, or NULL. There is no
   shadowing warning if a name shadows the matched variable, as in `if let Some(x) = x`. */
void lint_pattern(Lint *l, Pat *pat, const Expr *subject);
void lint_comparison(Lint *l, const Expr *e);
/* Whether the statement might have no effect. If so, lint_statement must examine it later, when the
   effects of the functions that it calls are known. */
bool lint_may_be_idle(const Expr *statement);
void lint_statement(Lint *l, const FunInfo *fun, const Expr *statement);
void lint_private(Lint *l, const Module *m);

/* ---- after the effects are known ------------------------------------------------------------- */

typedef struct Places Places; /* flow_places.c */
Places *places_begin(Program *p, Arena *a);
void places_root(Places *p, const FlowRoot *root);
void places_end(Places *p);

void purity_root(Program *p, const FlowRoot *root);
void purity_decls(Program *p); /* checks the effects of externs and the uses of `atomic` */

#endif
