/* The authorization table: for each type of message, who may send it, how large it may be, and how
   often it may come. The rows are declared in DOL, by `rules()` in each channel's module and in
   specs/node/streams.dol. core_frame applies the table to frames, and the daemon calls
   core_authorize for all other messages. */
#ifndef ENR_CORE_AUTHORIZATION_H
#define ENR_CORE_AUTHORIZATION_H

#include "enr/core/core.h"

typedef struct core_Rule {
    const core_Channel *channel; /* NULL for a row of specs/node/streams.dol */
    char *message;
    mesh_channel_Sender sender;
    uint64_t max_bytes, per_second;
} core_Rule;

/* Returns the row for a type of message, or NULL if there is none. `channel` is NULL for the rows
   of specs/node/streams.dol. */
const core_Rule *core_find_rule(const core_Context *core, const core_Channel *channel,
                                const char *message);

/* Returns the number of message types on a channel. */
uint32_t core_message_types(const core_Channel *channel);
/* Returns the name of a message type; `tag` must be below core_message_types. */
const char *core_message_name(const core_Channel *channel, uint32_t tag);

/* Whether the authenticated node `from` may send a message of `len` bytes now. If not, or if `rule`
   is NULL, the refusal is counted and reported to the driver. Does not change the node's DOL state,
   so the call need not be recorded. */
bool core_authorize(core_Node *node, uint64_t now, const core_Rule *rule, dol_String from,
                    size_t len);

/* Returns how many messages the node has refused for this reason. */
uint64_t core_refusals(const core_Node *node, mesh_channel_Refusal reason);
/* Returns the reason as a static string, such as "too_large". */
const char *core_refusal_name(mesh_channel_Refusal reason);

#endif
