/* Signatures on membership updates. A node signs its own updates as it sends them, so its state
   contains none of its own signatures, and a replay without its key reaches the same state. */
#include "enr/core/inner.h"

enum { SIGNATURE_WORDS = CORE_PROOF_BYTES / 8 };

typedef struct Statement {
    dol_String author;
    core_Purpose purpose;
    dol_List_UInt64 *signature;
} Statement;

static Statement statement_of(mesh_messages_Update *update)
{
    if (update->tag == mesh_messages_Update_Announced)
        return (Statement){update->as.Announced.node.value, CORE_PURPOSE_ANNOUNCEMENT,
                           &update->as.Announced.signature};
    return (Statement){update->as.Accused.by.value, CORE_PURPOSE_ACCUSATION,
                       &update->as.Accused.signature};
}

/* Returns the bytes to sign: the packed update with an empty signature. */
static dol_String signed_bytes(dol_Context *ctx, mesh_messages_Update update)
{
    *statement_of(&update).signature = (dol_List_UInt64){0};
    return core_signed_bytes(ctx, &mesh_messages_Update_type, &update);
}

/* Replaces the message's updates by a modifiable copy. Returns that list, or NULL if the message
   has no updates. */
static dol_List_mesh_messages_Update *copy_updates(dol_Context *ctx, mesh_messages_MeshMessage *m)
{
    dol_List_mesh_messages_Update *list =
        m->tag == mesh_messages_MeshMessage_Ping     ? &m->as.Ping.updates
        : m->tag == mesh_messages_MeshMessage_Ack    ? &m->as.Ack.updates
        : m->tag == mesh_messages_MeshMessage_Gossip ? &m->as.Gossip.updates
                                                     : NULL;
    if (!list || !list->len)
        return NULL;
    mesh_messages_Update *copy = dol_alloc(ctx, list->len * sizeof *copy);
    for (uint32_t i = 0; i < list->len; i++)
        memcpy(&copy[i], dol_get((dol_List){list->data, list->len, list->cap}, i, sizeof *copy),
               sizeof *copy);
    *list = (dol_List_mesh_messages_Update){copy, list->len, 0};
    return list;
}

static void sign(dol_Context *ctx, const core_Node *node, mesh_messages_Update *update)
{
    const Statement statement = statement_of(update);
    uint8_t proof[CORE_PROOF_BYTES];
    uint64_t *words = memset(dol_alloc(ctx, sizeof proof), 0, sizeof proof);
    core_sign(node, statement.purpose, signed_bytes(ctx, *update), proof);
    for (unsigned i = 0; i < sizeof proof; i++)
        words[i / 8] |= (uint64_t)proof[i] << (i % 8 * 8);
    *statement.signature = (dol_List_UInt64){words, SIGNATURE_WORDS, 0};
}

void core_sign_updates(dol_Context *ctx, const core_Node *node, mesh_messages_MeshMessage *message)
{
    dol_List_mesh_messages_Update *updates = copy_updates(ctx, message);
    for (uint32_t i = 0; updates && i < updates->len; i++)
        if (dol_string_equal(statement_of(&updates->data[i]).author, node->name))
            sign(ctx, node, &updates->data[i]);
}

static bool is_signed(dol_Context *ctx, const core_Node *node, mesh_messages_Update *update)
{
    const Statement statement = statement_of(update);
    uint8_t bytes[CORE_PROOF_BYTES];
    dol_List_UInt8 proof = {bytes, statement.signature->len == SIGNATURE_WORDS ? sizeof bytes : 0,
                            0};
    for (unsigned i = 0; i < proof.len; i++)
        bytes[i] = (uint8_t)(statement.signature->data[i / 8] >> (i % 8 * 8));
    return core_verify(node, statement.purpose, statement.author, CORE_CURRENT_KEY,
                       signed_bytes(ctx, *update), proof) == CORE_SIGNED;
}

bool core_drop_forged_updates(dol_Context *ctx, const core_Node *node,
                              mesh_messages_MeshMessage *message)
{
    dol_List_mesh_messages_Update *updates = copy_updates(ctx, message);
    const mesh_membership_Membership *members = &core_state(node)->mesh.members;
    if (!updates)
        return true;
    uint32_t received = updates->len;
    updates->len = 0;
    for (uint32_t i = 0; i < received; i++) {
        mesh_messages_Update *update = &updates->data[i];
        if (!mesh_membership_Membership_may_win(ctx, members, update) ||
            is_signed(ctx, node, update))
            updates->data[updates->len++] = *update;
    }
    return updates->len == received;
}
