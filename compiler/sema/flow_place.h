/* Places: the variables, fields and elements that an expression can assign to
   (docs/dol/reference/language.md, places). */
#ifndef DOLC_SEMA_FLOW_PLACE_H
#define DOLC_SEMA_FLOW_PLACE_H

#include "sema/flow.h"

typedef enum PlaceRoot {
    PLACE_NONE, /* not a place but a value: a literal, the result of a call */
    PLACE_LOCAL,
    PLACE_THIS,
    PLACE_GLOBAL, /* a variable of a module */
    PLACE_CONST
} PlaceRoot;

/* Steps from the root to the place. */
enum {
    STEP_ELEMENT = 0, /* an element of a list or a value of a map */
    STEP_PAYLOAD = 1, /* the value inside an Option or a Result */
    STEP_FIELD = 2    /* + index of the field; payloads of variants count as fields */
};
enum { PLACE_STEPS = 14 };

typedef struct Place {
    PlaceRoot root;
    bool cut; /* the path is longer than PLACE_STEPS: only a prefix is kept */
    uint32_t len;
    Def *def;           /* PLACE_LOCAL, PLACE_GLOBAL, PLACE_CONST */
    const Def *through; /* the `mut` name that the expression uses, or NULL */
    uint32_t steps[PLACE_STEPS];
} Place;

/* Returns the place that `e` denotes; its root is PLACE_NONE if `e` is a value. Aliases are
   replaced by the places that they name. */
Place place_of(const Expr *e);
/* Whether `e` is a copy of a place or of something in it, so that changing the copy changes nothing
   there: xs.last()?, xs.filter(f)[0], o ?? d, `if c { a } else { b }`. False for places. */
bool copies_place(const Expr *e);
/* Whether a name that gets the value of `e` holds a copy of a place or of something in it. */
bool gives_copy(const Expr *e);
/* Whether `e` wraps a place in a new Option or Result, as m.get(k) and o.ok_or(e) do. The payload
   is the place, but the Option or Result itself is not. */
bool wraps_place(const Expr *e);
/* Returns the EX_NAME or EX_THIS at the root of an access chain such as a.b[0], or the value
   there. */
const Expr *place_base(const Expr *e);
/* If `e` is a part of the state of a system other than `this`, returns that system, else NULL. */
const Def *place_foreign_system(const Expr *e);
/* Returns the local at the root of an access chain, or NULL if the root is not a local. */
Def *place_base_local(const Expr *e);
/* The place that the name `target` stands for when `pat` binds it while matching `subject`. */
Place place_in_pattern(Place subject, const Pat *pat, const Def *target);
void place_step(Place *p, uint32_t step);

/* Whether both have the same root and the steps of `b` begin with those of `a`, or are the same. */
bool place_is_prefix(const Place *a, const Place *b);
bool place_overlaps(const Place *a, const Place *b);
/* Whether something between `outer` and the place inside it can go away while `outer` stays:
   an element or a payload. Requires place_is_prefix(outer, inner). */
bool place_hangs_on(const Place *outer, const Place *inner);

/* Whether assigning to a part of the place changes the original and not a copy. That is so for new
   variables, `mut` names and `this`. */
bool place_changeable(const Place *p);

/* Whether a built-in method changes its receiver, according to its signature in builtin.def. */
bool builtin_changes_receiver(uint16_t b);
bool builtin_gives_place(uint16_t b);
/* Whether a resolved call may change its receiver, or its argument with this index. */
bool call_changes_receiver(const Expr *call);
bool call_changes_argument(const Expr *call, uint32_t index);

#endif
