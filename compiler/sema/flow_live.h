/* Liveness analysis, which walks a body backwards. It finds two kinds of mistake: a mutation whose
   result is never read, and a `mut` alias that is used after the element it refers to may have been
   removed. */
#ifndef DOLC_SEMA_FLOW_LIVE_H
#define DOLC_SEMA_FLOW_LIVE_H

#include "sema/flow_place.h"

typedef struct LostUpdate {
    Def *local;
    Span at;
} LostUpdate;

typedef struct LiveCheck {
    Program *program;
    Arena *scratch;
    /* the `count` locals to analyse: aliases, and copies in which a field or element is mutated */
    Def **tracked;
    uint32_t count;
    /* out: mutations that are never read, in no particular order; allocated in `scratch` */
    VEC(LostUpdate) lost;
} LiveCheck;

/* Reports stale and overlapping `mut` aliases. Lost updates are returned in `lost` for the caller
   to report. */
void live_check(LiveCheck *c, Expr *body);

#endif
