/* Places (lvalues): the variables, fields and elements that can be assigned to
   (docs/dol/reference/language.md, places). */
#ifndef DOLC_SEMA_FLOW_PLACE_H
#define DOLC_SEMA_FLOW_PLACE_H

#include "sema/flow.h"

typedef enum PlaceRoot {
    PLACE_NONE, /* a temporary value, such as a literal or a call result */
    PLACE_LOCAL,
    PLACE_THIS,
    PLACE_GLOBAL, /* a module-level variable */
    PLACE_CONST
} PlaceRoot;

/* The kinds of steps in the path from a place's root variable to the place itself. */
enum {
    STEP_ELEMENT = 0, /* an element of a list or a value of a map */
    STEP_PAYLOAD = 1, /* the value inside an Option or a Result */
    /* field i is encoded as STEP_FIELD + i; also used for a variant's payload fields */
    STEP_FIELD = 2
};
enum { PLACE_STEPS = 14 };

typedef struct Place {
    PlaceRoot root;
    bool cut; /* the path is longer than PLACE_STEPS: only a prefix is kept */
    uint32_t len;
    Def *def;           /* PLACE_LOCAL, PLACE_GLOBAL, PLACE_CONST */
    const Def *through; /* the `mut` alias through which the place is accessed, or NULL */
    uint32_t steps[PLACE_STEPS];
} Place;

/* Returns the place that `e` denotes, with aliases resolved. The root is PLACE_NONE if `e` is a
   temporary value. */
Place place_of(const Expr *e);
/* Whether `e` evaluates to a copy of all or part of a place, so that mutating the result would not
   change the original. Examples are `xs.last()?`, `xs.filter(f)[0]`, `o ?? d` and `if c { a } else
   { b }`. Returns false if `e` is itself a place. */
bool copies_place(const Expr *e);
/* Whether `let x = e` would make `x` a copy of an existing variable, field or element. */
bool gives_copy(const Expr *e);
/* Whether `e` wraps a place in a new Option or Result, as `m.get(k)` and `o.ok_or(e)` do. The
   payload refers to existing storage, but the wrapper is a temporary value. */
bool wraps_place(const Expr *e);
/* Returns the root of an access chain such as a.b[0]: an EX_NAME, an EX_THIS or a temporary
   value. */
const Expr *place_base(const Expr *e);
/* If `e` accesses the state of a system other than `this`, returns that system's definition.
   Otherwise returns NULL. Accesses to any instance of the system `own` are exempt; `own` may be
   NULL. */
const Def *place_foreign_system(const Expr *e, const Def *own);
/* Returns the local at the root of an access chain, or NULL if the root is not a local. */
Def *place_base_local(const Expr *e);
/* Returns the place that `pat` binds to the name `target` when it matches `subject`. */
Place place_in_pattern(Place subject, const Pat *pat, const Def *target);
void place_step(Place *p, uint32_t step);

/* Whether `a` and `b` have the same root and the steps of `a` are a prefix of (or equal to) those
   of `b`. */
bool place_is_prefix(const Place *a, const Place *b);
bool place_overlaps(const Place *a, const Place *b);
/* Whether the path from `outer` to `inner` passes through an element or a payload, so that `inner`
   can cease to exist while `outer` remains. Requires place_is_prefix(outer, inner). */
bool place_hangs_on(const Place *outer, const Place *inner);

/* Whether assigning to a field or element of `p` mutates the original value rather than a copy.
   True for `mut` aliases, module-level variables, `this`, and locals that were initialised with a
   new value. */
bool place_changeable(const Place *p);

/* Whether a built-in method mutates its receiver, according to its signature in builtin.def. */
bool builtin_changes_receiver(uint16_t b);
bool builtin_gives_place(uint16_t b);
/* Whether a resolved call may mutate its receiver, or its argument at `index`. */
bool call_changes_receiver(const Expr *call);
bool call_changes_argument(const Expr *call, uint32_t index);

#endif
