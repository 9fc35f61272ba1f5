/* Liveness analysis. Finds mutations that are never read, and `mut` aliases that are used after
   their place may have been removed. Walks backwards over the bodies that contain such names. */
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
    /* the `count` locals to analyse: aliases of places, and copies that are partially mutated */
    Def **tracked;
    uint32_t count;
    /* out: mutations that are never read, in no particular order; allocated in `scratch` */
    VEC(LostUpdate) lost;
} LiveCheck;

/* Reports stale and overlapping `mut` aliases. Lost updates are returned in `lost` for the caller
   to report. */
void live_check(LiveCheck *c, Expr *body);

#endif
