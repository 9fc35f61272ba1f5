/* Generates arbitrary messages from the descriptor of their type, with plausible node ids and
   extreme numbers. */
#ifndef ENR_SIM_ARBITRARY_H
#define ENR_SIM_ARBITRARY_H

#include "enr/dev/sim/sim.h"

enum { SIM_ARBITRARY_MAX_BYTES = 4096 };

typedef struct sim_Generator {
    sim_Random *random;
    const enr_types_NodeRecord *members; /* the source of plausible ids; at least one */
    uint32_t member_count;
    dol_String sender; /* the id that is chosen most often */
    uint64_t now_ms;
    /* private */
    char bytes[SIM_ARBITRARY_MAX_BYTES];
    size_t len;
} sim_Generator;

/* Returns a packed message of the channel with the given tag (see core_message_types), valid until
   the next call. The message may violate a constraint of its type, or be cut off at
   SIM_ARBITRARY_MAX_BYTES; core_send then rejects it. */
dol_String sim_arbitrary_message(sim_Generator *generator, const core_Channel *channel,
                                 uint32_t tag);

#endif
