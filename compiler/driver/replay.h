/* Replays counterexamples in compiled C to confirm them. */
#ifndef DOLC_DRIVER_REPLAY_H
#define DOLC_DRIVER_REPLAY_H

#include "driver/pipeline.h"

typedef struct Replay {
    Build *build;
    bool missing; /* there is no C compiler, or no libdol */
} Replay;

/* A ProveConfirm callback whose `user` is a Replay. Runs the unconfirmed counterexamples of `proof`
   as compiled C, and changes the verdict to unknown if one has a different outcome there. */
void replay_confirm(void *user, Proof *proof);

#endif
