/* The channels of a node: three built-in layers, and one channel for each row of subsystems.def.
   A channel ties a number on the wire to a DOL message type and to the functions that handle it. */
#ifndef ENR_CORE_CHANNELS_H
#define ENR_CORE_CHANNELS_H

#include <mesh/membership.h>

#include <dol/dol.h>

typedef enum core_ChannelId {
    CORE_CHANNEL_mesh = 0,
    CORE_CHANNEL_ledger = 1,
    CORE_CHANNEL_economy = 2,
#define SUBSYSTEM(name, channel) CORE_CHANNEL_##name = channel,
#include "enr/core/subsystems.def"
#undef SUBSYSTEM
} core_ChannelId;

/* The row numbers of subsystems.def. */
enum {
#define SUBSYSTEM(name, channel) CORE_SUBSYSTEM_##name,
#include "enr/core/subsystems.def"
#undef SUBSYSTEM
    CORE_SUBSYSTEMS
};

enum { CORE_LAYERS = 3, CORE_CHANNELS = CORE_LAYERS + CORE_SUBSYSTEMS };

/* The message types and handlers of one layer or subsystem. The handlers may trap, and must run
   inside a DOL call on the node's system. */
typedef struct core_Channel {
    const char *name;
    core_ChannelId id;
    const dol_Type *message_type;
    const dol_Type *call_type; /* NULL if the channel has no local calls */
    dol_List_mesh_channel_Rule (*rules)(dol_Context *ctx); /* its rows of the authorization table */
    mesh_channel_Priority (*priority)(dol_Context *ctx, const void *message);
    void (*on_message)(dol_Context *ctx, uint64_t now, enr_types_NodeId from, const void *message);
    void (*on_call)(dol_Context *ctx, uint64_t now, const void *call);

    /* The remaining handlers are NULL for the built-in layers, because the DOL module node.node
       dispatches their events and timers directly. */
    void (*on_member_event)(dol_Context *ctx, uint64_t now,
                            const mesh_membership_MemberEvent *event);
    void (*on_time)(dol_Context *ctx, uint64_t now);
    dol_Option_UInt64 (*next_deadline)(dol_Context *ctx);
    /* Gives the subsystem's current record to the mesh. */
    void (*publish)(dol_Context *ctx, uint64_t now);
} core_Channel;

/* The layers, followed by the subsystems in the order of subsystems.def. */
extern const core_Channel core_channels[CORE_CHANNELS];

/* Returns the channel with this number, or NULL if this build has none. */
const core_Channel *core_channel(unsigned number);

#endif
