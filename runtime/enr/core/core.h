/* The core: the C interface of the node that dolc compiles from specs/node/node.dol.

   The core is a deterministic state machine. It uses no threads, clock, files, sockets or entropy.
   A driver passes in frames, local calls, Raft events and the time, and performs the resulting
   effects. The simulator (sim/) and the daemon (node/) are the two drivers.

   The parameter `now` is elapsed time in milliseconds, including time spent in suspend. Its origin
   is arbitrary, and it must never decrease while a node runs. The driver reports the wall clock
   separately, with the call SetClock. */
#ifndef ENR_CORE_CORE_H
#define ENR_CORE_CORE_H

#include "enr/core/channels.h"
#include "enr/core/format.h"

#include <economy/calls.h>
#include <mesh/clocks.h>
#include <node/options.h>

/* The headers that define these types include the headers of every subsystem. The types are
   incomplete here, so that a change to one subsystem does not recompile the other drivers. */
typedef struct node_node_Node node_node_Node;                 /* <node/node.h> */
typedef struct node_status_NodeStatus node_status_NodeStatus; /* <node/status.h> */
typedef struct dol_Option_enr_pricing_PriceQuote dol_Option_enr_pricing_PriceQuote;

enum {
    /* The maximum size of a frame in a datagram. Larger frames are sent on a stream. */
    CORE_FRAME_MAX_BYTES = 1100,
    CORE_PROOF_BYTES = 64 /* an Ed25519 signature */
};

/* The kinds of signed things. A signature is valid only for the purpose that it was made for. */
typedef enum core_Purpose {
    CORE_PURPOSE_REQUEST,
    CORE_PURPOSE_TRANSFER,
    CORE_PURPOSE_TRANSFER_ACK,
    CORE_PURPOSE_HANDOFF,
    CORE_PURPOSE_REPORT,
    CORE_PURPOSE_AGGREGATE,
    CORE_PURPOSE_VOTERS,
    CORE_PURPOSE_ANNOUNCEMENT,
    CORE_PURPOSE_ACCUSATION,
    CORE_PURPOSE_SNAPSHOT,
    CORE_PURPOSE_PULSE,
    CORE_PURPOSE_ALERT,
    CORE_PURPOSES
} core_Purpose;

/* Returns a static string that is different for each purpose, for domain separation. */
const char *core_purpose_name(core_Purpose purpose);

/* Which of a node's keys may have made a signature. */
typedef enum core_KeySet {
    CORE_CURRENT_KEY, /* the current key of a node that is not revoked */
    CORE_ANY_KEY      /* any key ever certified for the node, even if replaced or revoked since */
} core_KeySet;

typedef enum core_Verdict {
    CORE_SIGNED,
    CORE_FORGED,
    CORE_UNKNOWN_SIGNER /* the signer's certificate has not arrived yet, or does not exist */
} core_Verdict;

typedef struct core_Context core_Context; /* shared by all nodes of one thread */
typedef struct core_Node core_Node;

/* The driver's callbacks. `user` is the pointer that was passed to core_node_new. Arguments are
   valid only during the callback, and a callback must not call the core. */
typedef struct core_Effects {
    /* Sends a frame to the node with this id. The frame may be lost. */
    void (*send)(void *user, dol_String to, dol_String frame);
    /* Passes a request to the region's Raft group. `entry` is empty unless the request is Append.
     */
    void (*propose)(void *user, const mesh_messages_GroupRequest *request, dol_String entry);
    /* Delivers the result of a local call to the economy layer, such as a payment. */
    void (*ended)(void *user, uint64_t request, economy_calls_PaymentResult result);

    /* The remaining callbacks may be NULL. */

    /* Delivers the result of a LedgerCall::Read. */
    void (*read)(void *user, uint64_t request, const ledger_queries_ReadResult *result);
    /* Delivers a value of a subsystem's Action type. */
    void (*notify)(void *user, core_ChannelId channel, const void *action);
    /* Reports that a subsystem trapped while handling a timer or a membership event. The
       subsystem's state is rolled back, and the rest of the node is unaffected. Also
       reports, as the subsystem "ledger", that a request was refused because it trapped. `error` is
       JSON. */
    void (*subsystem_failed)(void *user, const char *subsystem, dol_String error);
    /* Reports a refused message. `message` names its type. `from` is empty if the frame was too
       malformed to name a sender. */
    void (*refused)(void *user, dol_String from, const char *message, mesh_channel_Refusal reason);
    /* Lets a test modify an outgoing message before it is signed, to make a node Byzantine.
       `message` is a shallow copy: the memory that it points to must not be modified. */
    void (*tamper)(void *user, core_ChannelId channel, void *message);
    /* Signs bytes with the node's key. If NULL, as in simulations and replays, signatures are all
       zeros. */
    void (*sign)(void *user, core_Purpose purpose, dol_String bytes,
                 uint8_t proof[CORE_PROOF_BYTES]);
    /* Checks that the node `by` signed these bytes. The verdict may change as the driver learns of
       keys, so it is never consulted when an entry is applied. If NULL, all signatures are
       accepted. */
    core_Verdict (*verify)(void *user, core_Purpose purpose, dol_String by, core_KeySet keys,
                           dol_String bytes, const uint8_t proof[CORE_PROOF_BYTES]);
    /* Returns true to make the next input fail as if memory had run out. The simulator uses this
       hook because failing real allocations is not reproducible: the number of allocations depends
       on addresses and on the C compiler. */
    bool (*starves)(void *user);
} core_Effects;

/* Returns NULL if out of memory. If `allocator` is NULL, malloc and free are used. */
core_Context *core_context_new(const core_Effects *effects, const dol_Allocator *allocator);
void core_context_free(core_Context *core); /* accepts NULL; free the context's nodes first */

/* Creates and starts a node. Returns NULL on failure; see core_error. */
core_Node *core_node_new(core_Context *core, const node_options_NodeOptions *options, uint64_t now,
                         void *user);
void core_node_free(core_Node *node); /* accepts NULL */

/* ---- Inputs. A result of false means that the input was malformed or the node trapped. The node's
   state is then unchanged, and core_error has the reason. ---- */

/* Handles a frame of untrusted bytes, whose field `from` the driver has authenticated. Returns true
   also if the frame is well-formed but refused; see authorization.h. */
bool core_frame(core_Node *node, uint64_t now, dol_String frame);
/* Handles a local call: a packed value of the channel's call_type. */
bool core_call(core_Node *node, uint64_t now, core_ChannelId channel, dol_String call);

typedef enum core_EntryVerdict {
    CORE_ENTRY_ACCEPTED,
    CORE_ENTRY_REJECTED, /* malformed, forged, or refused by specs/ledger/validation.dol */
    /* a signer is unknown or memory ran out, so the verdict must wait */
    CORE_ENTRY_UNDECIDED
} core_EntryVerdict;

/* Decides whether this voter may acknowledge an entry from its leader, who may be Byzantine.
   `doubted_ms` is how long the voter has been rejecting the entry. If the leader reports the entry
   as `committed`, only its signatures are checked. Does not modify the node. */
core_EntryVerdict core_check_entry(core_Node *node, uint64_t now, uint64_t doubted_ms,
                                   bool committed, dol_String entry);
/* Applies a committed entry without verifying its signatures, and sends the replies. Entries must
   be passed in index order.

   Unlike the other input functions, this one may change the node even if it returns false: it may
   have applied the entry and then failed to send the replies. */
bool core_committed(core_Node *node, uint64_t now, uint64_t index, dol_String entry);
/* Tells the core that the Raft leader, the term or the set of voters has changed. `leader` is empty
   if there is no leader. The first `incoming` voters remain once the current change of voters, if
   any, is complete; the others are being removed. */
bool core_leader(core_Node *node, uint64_t now, dol_String leader, uint64_t term,
                 const dol_String *voters, uint32_t count, uint32_t incoming);
/* Runs the timers that are due. Call it at the time that core_next_deadline returns. */
bool core_time(core_Node *node, uint64_t now);
/* Replaces the node's replica with a snapshot from core_snapshot. */
bool core_restore(core_Node *node, uint64_t now, dol_String snapshot);

/* Signs and sends a packed value of the channel's message_type, as if the node's own logic had sent
   it. Lets a test make a node Byzantine. Returns false if the bytes are not a valid message. */
bool core_send(core_Node *node, core_ChannelId channel, dol_String to, core_Packed message);

/* ---- Queries ---- */

/* Returns the time of the next timer, or UINT64_MAX if none is set. */
uint64_t core_next_deadline(const core_Node *node);
/* Returns the node's replica of the ledger in packed form, valid until the next call on the core.
   The result is empty if the node has no replica. */
dol_String core_snapshot(core_Node *node);
/* Computes the node's status. Its strings and lists stay valid until the next call on the core has
   returned. */
bool core_status(core_Node *node, node_status_NodeStatus *status);
/* Returns the node's state, read-only and valid until the next call on the node. Generated
   functions may read it from any context of the same thread. */
const node_node_Node *core_state(const core_Node *node);
/* Looks up the membership state of node `other`, as this node sees it. An unknown node is reported
   as dead. */
bool core_member_state(core_Node *node, dol_String other, mesh_messages_MemberState *state);
/* Computes what this node would pay `seller` for work with a base price of `amount` credits. The
   quote is None if this node would refuse the purchase. */
bool core_quote(core_Node *node, dol_String seller, uint64_t amount,
                dol_Option_enr_pricing_PriceQuote *quote);
/* Whether the node has ever learned of this member. */
bool core_knows_member(const core_Node *node, dol_String id);
/* Returns the incarnation under which the node knows a member, or 0. Effects may call it. */
uint64_t core_incarnation(const core_Node *node, dol_String id);
/* Returns the node's wall clock as Unix time in ms; see specs/mesh/wall_clock.dol. */
uint64_t core_wall_ms(const core_Node *node, uint64_t now);
/* Whether the node's clock is wrong; see specs/mesh/clocks.dol. */
bool core_clock_is_skewed(core_Node *node, const mesh_clocks_ClockReading *readings,
                          uint32_t count);
/* Whether the node knows a member of this region. */
bool core_has_region(const core_Node *node, uint64_t region);
/* Returns a hash of the node's whole state. */
uint64_t core_hash(const core_Node *node);
/* Returns a hash of the accounts in the node's ledger replica, or 0 if the node has no replica.
   Timestamps and request numbers are not hashed, so two networks that made the same payments have
   the same hash. */
uint64_t core_accounts(const core_Node *node);
/* Returns the latest failure as JSON, valid until the next call on the core. */
dol_String core_error(core_Context *core);
/* Whether the latest failure was an allocation failure, so that a retry may succeed. */
bool core_out_of_memory(const core_Context *core);
/* Whether the latest input failed only because it was a frame that could not be decoded, which is
   the sender's fault and not an error of this node. */
bool core_was_malformed(const core_Context *core);

/* ---- Packing. The result is valid until the next call on the core, and empty on failure. ---- */

/* Returns the result of core_encode. */
dol_String core_pack(core_Context *core, const dol_Type *type, const void *value);

/* Returns the limits on the size of a region that the ENR document specifies. */
static inline ledger_region_size_RegionSizes core_default_region_sizes(void)
{
    return (ledger_region_size_RegionSizes){ledger_region_size_DEFAULT_MIN_LEAVES,
                                            ledger_region_size_DEFAULT_MAX_LEAVES,
                                            {ledger_region_size_DEFAULT_MERGE_DELAY_MS}};
}

#endif
