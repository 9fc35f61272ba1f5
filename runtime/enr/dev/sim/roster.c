/* The simulated roster, and the signatures of its members. Every node learns of an admission or a
   revocation at once; the replication of the shared logs is not simulated. */
#include "enr/dev/sim/inner.h"

#include <string.h>

/* ---- admission and revocation ---- */

static bool is_founder(const sim_World *world, const sim_Node *node)
{
    return node->index < world->count - world->plan.joiners;
}

static void admit(sim_World *world, sim_Node *node, const sim_Node *member)
{
    const enr_types_NodeRecord *record = &world->records[member->index];
    sim_call(world, node, CORE_CHANNEL_mesh,
             &(mesh_messages_MeshCall){.tag = mesh_messages_MeshCall_Admit,
                                       .as.Admit = {.id = record->id,
                                                    .region = record->region,
                                                    .may_vote = !record->non_voting,
                                                    .admitted_at = record->joined_at}});
}

static void revoke(sim_World *world, sim_Node *node, const sim_Node *member)
{
    sim_call(world, node, CORE_CHANNEL_mesh,
             &(mesh_messages_MeshCall){.tag = mesh_messages_MeshCall_Revoke,
                                       .as.Revoke.id = {dol_str(member->name)}});
}

void sim_load_roster(sim_World *world, sim_Node *node)
{
    for (const sim_Node *member = world->nodes; member < world->nodes + world->count; member++) {
        if (member->has_joined || member == node)
            admit(world, node, member);
        if (member->revoked)
            revoke(world, node, member);
    }
}

void sim_join(sim_World *world, sim_Node *joiner, bool may_vote)
{
    assert(!is_founder(world, joiner) && !joiner->has_joined);
    joiner->has_joined = true;
    world->records[joiner->index].non_voting = !may_vote;
    world->records[joiner->index].joined_at.ms = sim_clock(world, joiner);
    for (sim_Node *node = world->nodes; node < world->nodes + world->count; node++)
        if (node->mesh)
            admit(world, node, joiner);
    sim_start(world, joiner);
}

void sim_revoke(sim_World *world, sim_Node *member)
{
    member->revoked = true;
    sim_kill(world, member);
    for (sim_Node *node = world->nodes; node < world->nodes + world->count; node++)
        if (node->mesh)
            revoke(world, node, member);
}

bool sim_is_member(const sim_World *world, const sim_Node *node)
{
    return !node->revoked && (node->has_joined || is_founder(world, node));
}

/* ---- signatures ----

   A signature is a hash of the signer, the purpose and the bytes. Simulated nodes cannot forge one,
   because they can compute it only through sim_sign, which signs in their own name. */

static void signature_of(uint32_t signer, core_Purpose purpose, dol_String bytes,
                         uint8_t proof[CORE_PROOF_BYTES])
{
    sim_Random hash = {(uint64_t)signer << 32 | purpose};
    for (size_t i = 0; i < bytes.len; i++) /* FNV-1a */
        hash.state = (hash.state ^ (unsigned char)bytes.data[i]) * UINT64_C(0x100000001b3);
    for (int i = 0; i < CORE_PROOF_BYTES; i += 8) {
        uint64_t word = sim_draw(&hash);
        for (int k = 0; k < 8; k++)
            proof[i + k] = (uint8_t)(word >> 8 * k);
    }
}

void sim_sign(void *user, core_Purpose purpose, dol_String bytes, uint8_t proof[CORE_PROOF_BYTES])
{
    signature_of(((const sim_Node *)user)->index, purpose, bytes, proof);
}

core_Verdict sim_verify(void *user, core_Purpose purpose, dol_String by, core_KeySet keys,
                        dol_String bytes, const uint8_t proof[CORE_PROOF_BYTES])
{
    const sim_Node *signer = sim_find(((const sim_Node *)user)->world, by);
    uint8_t expected[CORE_PROOF_BYTES];
    if (!signer)
        return dol_string_equal(by, dol_str(SIM_INJECTOR)) ? CORE_SIGNED : CORE_UNKNOWN_SIGNER;
    if (signer->revoked && keys == CORE_CURRENT_KEY)
        return CORE_FORGED;
    signature_of(signer->index, purpose, bytes, expected);
    return memcmp(proof, expected, sizeof expected) ? CORE_FORGED : CORE_SIGNED;
}
