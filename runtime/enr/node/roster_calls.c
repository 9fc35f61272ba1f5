#include "enr/node/roster_calls.h"

#include <assert.h>

static void submit(node_Node *node, const mesh_messages_MeshCall *call)
{
    assert(node->mesh);
    dol_String bytes = core_pack(node->core, &mesh_messages_MeshCall_type, call);
    node_input(node, NODE_IN_CALL, CORE_CHANNEL_mesh, bytes);
}

void node_admit_member(node_Node *node, const char *id, uint64_t region, bool may_vote,
                       uint64_t admitted_at_ms)
{
    submit(node, &(mesh_messages_MeshCall){.tag = mesh_messages_MeshCall_Admit,
                                           .as.Admit = {.id = {dol_str(id)},
                                                        .region = {region},
                                                        .may_vote = may_vote,
                                                        .admitted_at = {admitted_at_ms}}});
}

void node_revoke_member(node_Node *node, const char *id)
{
    submit(node, &(mesh_messages_MeshCall){.tag = mesh_messages_MeshCall_Revoke,
                                           .as.Revoke.id = {dol_str(id)}});
}
