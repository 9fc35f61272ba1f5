/* Liveness analysis. It finds changes that are never read, and `mut` names that are used after
   their place may have been removed. It walks backwards over bodies that contain such names. */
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
    Def **tracked; /* aliases that name a place, and copies of which a part is changed */
    uint32_t count;
    VEC(LostUpdate) lost; /* out: unordered, in scratch memory */
} LiveCheck;

/* Reports stale and overlapping `mut` names; lost updates are left to the caller. */
void live_check(LiveCheck *c, Expr *body);

#endif
