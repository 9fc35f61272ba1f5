/* mesh: the interface of the compiled node of specs/mesh.

   It uses no threads, clock, files, sockets or random numbers. A driver tells a node which messages
   have arrived and what time it is, and receives what the node wants to send. The simulator is one
   such driver, and the real node (runtime/enr/node) is another.

   Times are milliseconds since 1970, or since any other beginning that all nodes share. For one
   node they must never decrease. */
#ifndef ENR_CORE_CORE_H
#define ENR_CORE_CORE_H

#include <dol/dol.h>
#include <node/node.h> /* generated: Genesis, Picture, Message, Wish */

enum {
    /* The version of everything that nodes store and send to each other. The log, datagrams and
       streams contain it, and a node takes nothing of another version. Raise it whenever a stored
       or sent type changes, and whenever the rules change by which the books follow from their log:
       tests/runtime/enr/node/format.c and tests/specs/ledger/rules.dol notice that. */
    MESH_FORMAT = 3,
    /* Bytes of a frame that fits into a datagram. Larger ones go by stream. */
    CORE_FRAME_MAX_BYTES = 1400,
    CORE_PROOF_BYTES = 96 /* bytes of a signature with the key that verifies it */
};

typedef struct core_Context core_Context; /* the data that the nodes of one thread share */
typedef struct core_Node core_Node;

/* The driver's functions through which a node acts. The bytes that they receive are valid only
   during the call, so copy them. These functions must not call the core. */
typedef struct core_Effects {
    /* Sends a frame to the node of this name. It may be lost. */
    void (*send)(void *user, dol_String to, dol_String frame);
    /* Asks the consensus group of the node's region for something. If the wish is to write an
       entry, `entry` holds its bytes; otherwise it is empty. */
    void (*propose)(void *user, const mesh_wire_ConsensusRequest *proposal, dol_String entry);
    /* Reports the result of a purchase to the program on the node's machine that has requested
       it. */
    void (*ended)(void *user, uint64_t request, mesh_wire_PaymentResult end);
    /* Changes a message before it is sent, so that a simulator can make nodes lie. NULL if all
       nodes are honest. It must not change what the message points to. */
    void (*tamper)(void *user, mesh_wire_Message *message);
    /* Signs an order, a report or a claim in the name of the node. NULL if the nodes have no keys,
       as in simulations and replays: then all signatures are zeros. */
    void (*sign)(void *user, dol_String text, uint8_t proof[CORE_PROOF_BYTES]);
    /* Whether the node `by` has signed an order, a report or a claim. The result must depend on
       the arguments only, so that all voters have the same books. NULL if everybody is trusted. */
    bool (*verify)(void *user, dol_String by, dol_String text,
                   const uint8_t proof[CORE_PROOF_BYTES]);
    /* Whether the next call on the node shall fail for lack of memory, or NULL. A simulator cannot
       refuse real allocations, because their number depends on addresses and on the compiler. */
    bool (*starves)(void *user);
} core_Effects;

/* Returns NULL when there is no memory. If `allocator` is NULL, malloc and free are used. */
core_Context *core_context_new(const core_Effects *effects, const dol_Allocator *allocator);
void core_context_free(core_Context *core); /* NULL is fine; free its nodes first */

/* Makes a node that starts at the time `now`. `user` is passed to its effects. If it fails, returns
   NULL: see core_error. */
core_Node *core_node_new(core_Context *core, const node_node_NodeOptions *genesis, uint64_t now,
                         void *user);
void core_node_free(core_Node *node); /* NULL is fine */

/* Each of the following functions tells a node of an event. If it returns false, the node has
   refused the input or trapped, and its state has not changed: see core_error. */

/* A frame has arrived. It may come from anyone, so its bytes are checked. */
bool core_frame(core_Node *node, uint64_t now, dol_String frame);
/* Verifies the signatures of an entry that the consensus group has committed, because its leader
   may be dishonest. If some are false, *entry becomes an entry without these orders, which is valid
   until the call after the next on the core. Returns false if the entry is not valid. */
bool core_verify(core_Node *node, dol_String *entry);
/* Whether the node knows that an entry cannot be true which the leader wants to write: see
   specs/ledger/validation.dol. `now` is the latest time that it may be, and
   `doubted` how long the node has objected to the entry, in ms. The node does not change. */
bool core_rejects_entry(core_Node *node, uint64_t now, uint64_t doubted, dol_String entry);
/* The consensus group has committed an entry, and core_verify has accepted it. Entries must be
   passed in the order of their indexes. An entry that one node refuses is refused by all nodes.
   First the node applies the entry to its books, then it answers. If it returns false, the books
   may contain the entry all the same. */
bool core_committed(core_Node *node, uint64_t now, uint64_t index, dol_String entry);
/* The group has a new leader, or none (an empty name), or other voters. */
bool core_leader(core_Node *node, uint64_t now, dol_String leader, uint64_t term,
                 const dol_String *voters, uint32_t count);
/* Must be called at the time that core_next_deadline has returned. */
bool core_time(core_Node *node, uint64_t now);

/* core_snapshot returns a snapshot of the node's books, which is valid until the next call on the
   core. It is empty if the node keeps no books. core_restore replaces the books of a node by such a
   snapshot, so that a node can catch up after missing entries. */
dol_String core_snapshot(core_Node *node);
bool core_restore(core_Node *node, uint64_t now, dol_String snapshot);

/* The time at which core_time must be called next, or UINT64_MAX for never. */
uint64_t core_next_deadline(const core_Node *node);

/* A summary of the node's state for display. It is valid until the call after the next on the
   core. */
bool core_status(core_Node *node, node_status_NodeStatus *node_status);
/* The node's state, read-only and valid until the next call on the node. Functions of the
   specifications can read it in any context of the same thread. */
const node_node_Node *core_state(const core_Node *node);
/* The standing of another node as this node sees it. */
bool core_member_state(core_Node *node, dol_String other, mesh_wire_MemberState *state);
/* Stores what work of another node, worth `amount` credits, costs this one now; none if it does not
   buy from that node. */
bool core_quote(core_Node *node, dol_String seller, uint64_t amount,
                dol_Option_enr_pricing_PriceQuote *quote);
/* Whether the node knows a node of this region. */
bool core_has_region(const core_Node *node, uint64_t region);
uint64_t core_hash(const core_Node *node);
/* A hash of all accounts in the node's books, without times and numbers of orders. It is the same
   in all networks that have made the same payments. 0 if the node keeps no books. */
uint64_t core_accounts(const core_Node *node);
/* The reason of the latest failure as JSON, valid until the next call on the core. */
dol_String core_error(core_Context *core);

/* Serialises a value: a mesh_wire_Frame for core_frame, or a mesh_wire_Batch for the log. The
   result is valid until the next call on the core. It is empty after an error: see core_error. */
dol_String core_pack(core_Context *core, const dol_Type *type, const void *value);

/* Whether the latest failure was a lack of memory, after which the same call may succeed. */
bool core_out_of_memory(const core_Context *core);

#endif
