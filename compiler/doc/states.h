/* Finds state machines in the code. The states are the variants of an enumeration without payload,
   and a transition is code that replaces one variant with another. */
#ifndef DOLC_DOC_STATES_H
#define DOLC_DOC_STATES_H

#include "doc/site.h"

enum { MAX_STATES = 64 };
typedef uint64_t States; /* a set of variants: bit i is variant i */

typedef struct Step {
    uint32_t from, to;      /* variant indexes; `from` is UINT32_MAX if `to` is an initial state */
    VEC(const Def *) where; /* functions that contain the transition, without duplicates */
} Step;

typedef struct Machine {
    const EnumInfo *states;
    VEC(Step) steps; /* sorted by (from, to), with initial states first */
} Machine;

/* Fills *m with the state transitions of the enumeration `e` that appear in the code. A transition
   is omitted if its source state cannot be determined. */
void machine_read(Site *s, const EnumInfo *e, Machine *m);

#endif
