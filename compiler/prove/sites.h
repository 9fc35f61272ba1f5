/* A site is a point at which a function can trap. Sites are collected from the HIR before symbolic
   execution begins, and each becomes a proof obligation whose verdict starts as unknown. If the
   prover gives up on a function, its obligations are therefore reported as unknown rather than
   lost. */
#ifndef DOLC_PROVE_SITES_H
#define DOLC_PROVE_SITES_H

#include "eval/eval.h"

typedef enum SiteKind {
    SITE_FUNCTION,   /* any trap in the function that matches no other site */
    SITE_OPERATION,  /* checked arithmetic, an index, an assertion, a postcondition, and so on */
    SITE_REQUIRES,   /* one precondition of a callee, at one call */
    SITE_CALL,       /* any trap in a callee that the callee's own proof does not cover */
    SITE_CONSTRAINT, /* one constraint of the type of a checked value */
    SITE_PARTS,      /* the constraints of the fields and elements of a checked value */
    SITE_LAW         /* one law, checked when the function returns */
} SiteKind;

typedef struct Site {
    /* These four fields identify a site within its function. */
    SiteKind kind;
    Span span;
    HTrap trap;         /* only for SITE_OPERATION; otherwise 0 */
    const void *detail; /* the precondition's HStmt, the HConstraint, the HLaw, or NULL */

    HFunc *fn;
    uint32_t index;     /* position among the function's sites */
    const HType *owner; /* the type of the value whose constraints or laws are checked, or NULL */
    const char *source; /* the source text of a contract or an invariant, or NULL */
} Site;

typedef struct Sites {
    VEC(Site *) all; /* the first is the SITE_FUNCTION */
    Map by_key;
} Sites;

/* Lists the sites at which `f` can trap, allocating the result in `a`. Explicit `trap` statements
   are intentional, so they are not listed. */
Sites sites_of(Arena *a, const HProgram *p, HFunc *f);
/* Returns the site whose identifying fields equal those of `key`, or NULL. */
const Site *sites_find(const Sites *s, const Site *key);

/* Whether the site is a catch-all for traps that originate elsewhere, such as inside a callee. Most
   catch-all sites are trivially safe, so they are reported only if symbolic execution finds a
   possible trap or gives up. */
bool site_is_collective(const Site *s);
/* Returns the claim that the site does not trap, such as "the index is in range". */
const char *site_claim(Arena *a, const Site *s);
/* Returns the index in t->trace of the stack frame that was executing the site `s` when the trap
   occurred, or EVAL_TRACE if there is no such frame. */
uint32_t site_depth_in(const Site *s, const EvalTrap *t);

/* Ranks how closely the site `s` matches the trap. Among the sites on the trap's call stack, the
   innermost and most specific gets the lowest rank. Returns UINT32_MAX if `s` is not on that
   stack. */
uint32_t site_rank_in(const Site *s, const EvalTrap *t);

#endif
