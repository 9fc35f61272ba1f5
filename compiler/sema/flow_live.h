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
    Def **tracked; /* aliases of places, and copies that are partially mutated */
    uint32_t count;
    VEC(LostUpdate) lost; /* out: unordered, in scratch memory */
} LiveCheck;

/* Reports stale and overlapping `mut` aliases. Lost updates are returned in `lost` for the caller
   to report. */
void live_check(LiveCheck *c, Expr *body);

#endif
