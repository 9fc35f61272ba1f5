/* Declarations that the files of the core share. */
#ifndef ENR_CORE_INNER_H
#define ENR_CORE_INNER_H

#include "enr/base/common/rate_limit.h"
#include "enr/core/authorization.h"
#include "enr/core/entry_cache.h"

#include <node/node.h>

enum { CORE_MAX_MESSAGE_TYPES = 32 /* per channel */ };

/* The sender of a message, and the row of the authorization table for its type (NULL if the type is
   unknown). */
typedef struct core_Origin {
    dol_String from;
    const core_Rule *rule;
} core_Origin;

/* A membership event that waits for delivery to the subsystems, in packed form. */
typedef struct core_Event {
    struct core_Event *next;
    size_t len;
    char bytes[];
} core_Event;

struct core_Context {
    dol_Context *ctx;
    core_Entries *entries;
    core_Effects effects;
    struct core_Hosts *hosts;
    core_Node *current; /* the node whose call is running, or NULL */
    core_Event *events, **events_end;
    core_Rule *rules;
    uint32_t rule_count;
    const core_Rule *rule_of[CORE_CHANNELS][CORE_MAX_MESSAGE_TYPES]; /* by channel index and tag */
    core_Origin origin; /* of the frame that is being handled */
    bool malformed;     /* see core_was_malformed */
};

struct core_Node {
    core_Context *core;
    dol_System *system;
    void *user;
    dol_String name;
    /* The time of the next timer in ms, or UINT64_MAX if none is set. `deadline` covers all three
       built-in layers; each subsystem has its own entry. */
    uint64_t deadline, subsystem_deadlines[CORE_SUBSYSTEMS];
    uint64_t backoff_ms;    /* the delay after the latest failed timer, or 0 */
    uint64_t resume;        /* when that delay ends */
    uint8_t missing_format; /* see core_missing_format */
    uint64_t refusals[mesh_channel_Refusal_case_count];
    /* The rate limits of frames and of the daemon's other messages. They are separate because only
       frames are recorded, and a replay must refuse the same frames. */
    node_Buckets rates[2];
};

/* Returns a packed value as the field `payload` of a frame or a record. */
static inline dol_List_UInt8 core_payload_of(core_Packed packed)
{
    return (dol_List_UInt8){(uint8_t *)(uintptr_t)packed.bytes.data, (uint32_t)packed.bytes.len, 0};
}

/* ---- authorization.c ---- */

/* Copies the table from the DOL modules into the context. Returns false if out of memory. */
bool core_load_rules(core_Context *core);
void core_free_rules(core_Context *core);
/* Returns the row for a frame's payload, or NULL if its channel, format or type is unknown. */
const core_Rule *core_rule_of_frame(const core_Context *core, const mesh_channel_Frame *frame);
/* Like core_authorize, for use inside a call of `ctx`. */
bool core_check(dol_Context *ctx, core_Node *node, uint64_t now, const core_Origin *origin,
                size_t len);
/* Counts a refusal, and reports it to the driver. */
void core_refuse(core_Node *node, const core_Origin *origin, mesh_channel_Refusal reason);

/* ---- effects.c ---- */

/* Gives core->ctx the host functions through which the DOL code performs its effects. Returns false
   if there is no memory. The caller frees core->hosts in either case. */
bool core_bind_effects(core_Context *core);
/* Packs a message into a frame, for a node whose newest format is `reader`. Must run inside a call
   of `ctx`, which owns the result. */
dol_String core_make_frame(dol_Context *ctx, const core_Channel *channel, dol_String from,
                           dol_String to, const void *message, uint8_t reader);

/* Signs and sends a message of the current node. `message` is the caller's shallow copy, which this
   function may modify. */
void core_send_message(core_Context *core, dol_Context *ctx, core_ChannelId id, enr_types_NodeId to,
                       void *message);

/* ---- upgrade.c: these functions must run inside a call of `ctx` ---- */

/* Both functions trap if the bytes are invalid, or need a format that the node lacks. */
const ledger_messages_Batch *core_read_entry(dol_Context *ctx, core_Node *node, dol_String entry);
void core_read_snapshot(dol_Context *ctx, core_Node *node, dol_String snapshot,
                        ledger_replica_LedgerReplica *replica);
/* Encodes a batch in a format that the ledger has activated. Requests that need a later format are
   omitted; their senders retry them. The result is empty if the rest of the batch needs one. */
dol_String core_encode_entry(dol_Context *ctx, const core_Node *node,
                             const ledger_messages_Batch *batch);

/* ---- gossip.c: both functions must run inside a call of `ctx`, and replace the message's list of
   updates by a copy that `ctx` owns ---- */

/* Signs the updates whose author is `node`. */
void core_sign_updates(dol_Context *ctx, const core_Node *node, mesh_messages_MeshMessage *message);
/* Removes the updates that would change the node's membership but lack a valid signature. Returns
   true if there were none. */
bool core_drop_forged_updates(dol_Context *ctx, const core_Node *node,
                              mesh_messages_MeshMessage *message);

/* ---- signatures.c: all functions must run inside a call of `ctx` ---- */

/* Call the driver's `sign` and `verify`, or do what core_Effects specifies if they are NULL. */
void core_sign(const core_Node *node, core_Purpose purpose, dol_String bytes,
               uint8_t proof[CORE_PROOF_BYTES]);
core_Verdict core_verify(const core_Node *node, core_Purpose purpose, dol_String by,
                         core_KeySet keys, dol_String bytes, dol_List_UInt8 proof);
/* Signs `message` if its kind requires a signature. The signature is written to the buffer `proof`,
   and the message's signature field is set to point to that buffer. */
void core_sign_message(dol_Context *ctx, const core_Node *node, core_ChannelId channel,
                       void *message, uint8_t proof[CORE_PROOF_BYTES]);
/* Whether all signatures in a message are valid. */
bool core_is_message_signed(dol_Context *ctx, const core_Node *node, core_ChannelId channel,
                            dol_String from, const void *message);
/* Verifies the requests and the change of voters in a log entry. System commands are unsigned. */
core_Verdict core_verify_batch(dol_Context *ctx, const core_Node *node,
                               const ledger_messages_Batch *batch);
/* Removes the attestations with invalid signatures from a request, in place. */
void core_drop_forged_evidence(dol_Context *ctx, const core_Node *node,
                               ledger_messages_LedgerRequest *request);

#endif
