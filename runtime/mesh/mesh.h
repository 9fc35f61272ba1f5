/* mesh: the interface of the compiled node of specs/mesh.

   It uses no threads, clock, files, sockets or random numbers. A driver tells a node which messages
   have arrived and what time it is, and receives what the node wants to send. The simulator is one
   such driver, and the real node (runtime/node) is another.

   Times are milliseconds since 1970, or since any other beginning that all nodes share. For one
   node they must never decrease. */
#ifndef MESH_H
#define MESH_H

#include <dol/dol.h>
#include <mesh/node.h> /* generated: Genesis, Picture, Message, Wish */

enum {
    /* The version of everything that nodes store and send to each other. The log, datagrams and
       streams contain it, and a node takes nothing of another version. Raise it whenever a stored
       or sent type changes, and whenever the rules change by which the books follow from their log:
       tests/node/format.c and tests/enr/rules.dol notice that. */
    MESH_FORMAT = 3,
    /* Bytes of a frame that fits into a datagram. Larger ones go by stream. */
    MESH_FRAME_MAX = 1400,
    MESH_PROOF = 96 /* bytes of a signature with the key that verifies it */
};

typedef struct mesh_Core mesh_Core; /* the data that the nodes of one thread share */
typedef struct mesh_Node mesh_Node;

/* The driver's functions through which a node acts. The bytes that they receive are valid only
   during the call, so copy them. These functions must not call the core. */
typedef struct mesh_Effects {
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
    void (*sign)(void *user, dol_String text, uint8_t proof[MESH_PROOF]);
    /* Whether the node `by` has signed an order, a report or a claim. The result must depend on
       the arguments only, so that all voters have the same books. NULL if everybody is trusted. */
    bool (*verify)(void *user, dol_String by, dol_String text, const uint8_t proof[MESH_PROOF]);
    /* Whether the next call on the node shall fail for lack of memory, or NULL. A simulator cannot
       refuse real allocations, because their number depends on addresses and on the compiler. */
    bool (*starves)(void *user);
} mesh_Effects;

/* Returns NULL when there is no memory. If `allocator` is NULL, malloc and free are used. */
mesh_Core *mesh_core_new(const mesh_Effects *effects, const dol_Allocator *allocator);
void mesh_core_free(mesh_Core *core); /* NULL is fine; free its nodes first */

/* Makes a node that starts at the time `now`. `user` is passed to its effects. If it fails, returns
   NULL: see mesh_error. */
mesh_Node *mesh_node_new(mesh_Core *core, const mesh_node_NodeOptions *genesis, uint64_t now,
                         void *user);
void mesh_node_free(mesh_Node *node); /* NULL is fine */

/* Each of the following functions tells a node of an event. If it returns false, the node has
   refused the input or trapped, and its state has not changed: see mesh_error. */

/* A frame has arrived. It may come from anyone, so its bytes are checked. */
bool mesh_frame(mesh_Node *node, uint64_t now, dol_String frame);
/* Verifies the signatures of an entry that the consensus group has committed, because its leader
   may be dishonest. If some are false, *entry becomes an entry without these orders, which is valid
   until the call after the next on the core. Returns false if the entry is not valid. */
bool mesh_verify(mesh_Node *node, dol_String *entry);
/* Whether the node knows that an entry cannot be true which the leader wants to write: see
   specs/mesh/validation.dol. `now` is the latest time that it may be, and
   `doubted` how long the node has objected to the entry, in ms. The node does not change. */
bool mesh_rejects_entry(mesh_Node *node, uint64_t now, uint64_t doubted, dol_String entry);
/* The consensus group has committed an entry, and mesh_verify has accepted it. Entries must be
   passed in the order of their indexes. An entry that one node refuses is refused by all nodes.
   First the node applies the entry to its books, then it answers. If it returns false, the books
   may contain the entry all the same. */
bool mesh_committed(mesh_Node *node, uint64_t now, uint64_t index, dol_String entry);
/* The group has a new leader, or none (an empty name), or other voters. */
bool mesh_leader(mesh_Node *node, uint64_t now, dol_String leader, uint64_t term,
                 const dol_String *voters, uint32_t count);
/* Must be called at the time that mesh_next_deadline has returned. */
bool mesh_time(mesh_Node *node, uint64_t now);

/* mesh_snapshot returns a snapshot of the node's books, which is valid until the next call on the
   core. It is empty if the node keeps no books. mesh_restore replaces the books of a node by such a
   snapshot, so that a node can catch up after missing entries. */
dol_String mesh_snapshot(mesh_Node *node);
bool mesh_restore(mesh_Node *node, uint64_t now, dol_String snapshot);

/* The time at which mesh_time must be called next, or UINT64_MAX for never. */
uint64_t mesh_next_deadline(const mesh_Node *node);

/* A summary of the node's state for display. It is valid until the call after the next on the
   core. */
bool mesh_status(mesh_Node *node, mesh_status_NodeStatus *node_status);
/* The node's state, read-only and valid until the next call on the node. Functions of the
   specifications can read it in any context of the same thread. */
const mesh_node_Node *mesh_state(const mesh_Node *node);
/* The standing of another node as this node sees it. */
bool mesh_member_state(mesh_Node *node, dol_String other, mesh_wire_MemberState *state);
/* Stores what work of another node, worth `amount` credits, costs this one now; none if it does not
   buy from that node. */
bool mesh_quote(mesh_Node *node, dol_String seller, uint64_t amount,
                dol_Option_enr_pricing_PriceQuote *quote);
/* Whether the node knows a node of this region. */
bool mesh_has_region(const mesh_Node *node, uint64_t region);
uint64_t mesh_hash(const mesh_Node *node);
/* A hash of all accounts in the node's books, without times and numbers of orders. It is the same
   in all networks that have made the same payments. 0 if the node keeps no books. */
uint64_t mesh_accounts(const mesh_Node *node);
/* The reason of the latest failure as JSON, valid until the next call on the core. */
dol_String mesh_error(mesh_Core *core);

/* Serialises a value: a mesh_wire_Frame for mesh_frame, or a mesh_wire_Batch for the log. The
   result is valid until the next call on the core. It is empty after an error: see mesh_error. */
dol_String mesh_pack(mesh_Core *core, const dol_Type *type, const void *value);

/* Whether the latest failure was a lack of memory, after which the same call may succeed. */
bool mesh_out_of_memory(const mesh_Core *core);

#endif
