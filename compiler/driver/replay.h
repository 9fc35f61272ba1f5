/* Replays counterexamples in compiled C to confirm them. */
#ifndef DOLC_DRIVER_REPLAY_H
#define DOLC_DRIVER_REPLAY_H

#include "driver/pipeline.h"

typedef struct Replay {
    Build *build;
    bool missing; /* set if no C compiler or no libdol was found */
} Replay;

/* A ProveConfirm callback; `user` is a Replay. Runs each unconfirmed counterexample of `proof` as
   compiled C. If the outcome differs from the evaluator's, changes the property's verdict to
   unknown. */
void replay_confirm(void *user, Proof *proof);

#endif
