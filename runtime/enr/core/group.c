#include "enr/core/group.h"

#include "enr/core/inner.h"

#include <mesh/authorization.h>

#include <assert.h>

typedef struct Query {
    core_Node *node;
    dol_String bytes;
    dol_List_enr_types_NodeId voters;
    ledger_replica_LedgerReplica *replica;
    core_GroupAccess access;
    bool result;
} Query;

/* A query that traps keeps its zeroed result, which denies access. */
static Query run(void (*body)(dol_Context *, void *), Query query)
{
    core_Context *core = query.node->core;
    assert(!core->current && "effects must not call the core");
    dol_context_reset(core->ctx);
    dol_call(core->ctx, NULL, body, &query);
    return query;
}

static void query_access(dol_Context *ctx, void *data)
{
    Query *query = data;
    const mesh_mesh_Mesh *mesh = &core_state(query->node)->mesh;
    const enr_types_NodeId id = {query->bytes};
    if (mesh_authorization_may_join_group(ctx, mesh, id))
        query->access = mesh_mesh_Mesh_is_certified_in_group(ctx, mesh, id)
                            ? CORE_GROUP_CERTIFIED
                            : CORE_GROUP_UNCERTIFIED;
}

core_GroupAccess core_group_access(core_Node *node, dol_String id)
{
    return run(query_access, (Query){.node = node, .bytes = id}).access;
}

static void query_voters(dol_Context *ctx, void *data)
{
    Query *query = data;
    query->result =
        mesh_authorization_are_certified_voters(ctx, &core_state(query->node)->mesh, query->voters);
}

bool core_are_certified_voters(core_Node *node, const dol_String *voters, uint32_t count)
{
    /* A NodeId has the layout of a dol_String. */
    dol_List_enr_types_NodeId list = {(enr_types_NodeId *)(uintptr_t)voters, count, 0};
    return run(query_voters, (Query){.node = node, .voters = list}).result;
}

static void list_voters(dol_Context *ctx, void *data)
{
    Query *query = data;
    query->voters = mesh_authorization_certified_voters(ctx, &core_state(query->node)->mesh);
}

dol_List_enr_types_NodeId core_certified_voters(core_Node *node)
{
    return run(list_voters, (Query){.node = node}).voters;
}

static void unpack_snapshot(dol_Context *ctx, void *data)
{
    Query *query = data;
    core_read_snapshot(ctx, query->node, query->bytes, query->replica);
    query->result = true;
}

bool core_is_valid_snapshot(core_Node *node, dol_String snapshot, uint64_t index)
{
    ledger_replica_LedgerReplica replica;
    /* A replica that is ahead of the log would ignore the entries that follow. */
    if (!run(unpack_snapshot, (Query){.node = node, .bytes = snapshot, .replica = &replica})
             .result ||
        replica.applied > index)
        return false;
    /* Unlike decoding, dol_system_new checks the laws of the ledger. */
    dol_System *system =
        dol_system_new(node->core->ctx, &ledger_replica_LedgerReplica_type, &replica);
    bool valid = system != NULL;
    dol_system_free(system);
    return valid;
}

void core_refuse_raft_message(core_Node *node, dol_String from, mesh_channel_Refusal reason)
{
    core_refuse(node, &(core_Origin){from, core_find_rule(node->core, NULL, "RAFT")}, reason);
}

uint64_t core_voters_revision(const core_Node *node)
{
    return core_state(node)->mesh.directory.revision;
}

dol_String core_save_voters(core_Node *node)
{
    const mesh_messages_MeshCall call = {.tag = mesh_messages_MeshCall_RestoreVoters,
                                         .as.RestoreVoters.regions =
                                             core_state(node)->mesh.directory.regions};
    return core_pack(node->core, &mesh_messages_MeshCall_type, &call);
}
