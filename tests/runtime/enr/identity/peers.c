/* Tests the slots of the table of peers. */
#include "enr/platform/identity/peers.h"
#include "enr/core/core.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>

#include <cmocka.h>

enum { ROUNDS = 6, BATCH = NODE_MAX_PEERS - 1 };

/* Links a roster of the local node and one batch of other members, as roster.c does. */
static void link_batch(node_Peers *peers, unsigned round, trust_roster_Member *members,
                       char (*ids)[NODE_ID + 1])
{
    for (unsigned i = 0; i <= BATCH; i++) {
        snprintf(ids[i], NODE_ID + 1, "%08x%024x", i ? round * BATCH + i : 0, 0u);
        members[i] = (trust_roster_Member){.id = dol_str(ids[i]),
                                           .status = trust_roster_MemberStatus_Active};
    }
    node_peers_link(peers, members, BATCH + 1);
    for (size_t i = 0; i < peers->count; i++)
        peers->list[i]->revoked = !peers->list[i]->member;
    for (unsigned i = 0; i <= BATCH; i++) {
        const node_Peer *peer = node_peer_by_id(peers, ids[i], NODE_ID);
        assert_true(peer && peer->member == &members[i]);
    }
}

static void test_members_take_the_slots_of_former_members(void **state)
{
    static trust_roster_Member members[BATCH + 1];
    static char ids[BATCH + 1][NODE_ID + 1];
    static node_Identity me = {.id = "00000000000000000000000000000000"};
    node_Peers peers;
    (void)state;
    node_peers_begin(&peers, NULL, &me);
    link_batch(&peers, 0, members, ids);
    const node_Peer *first = peers.list[1];
    for (unsigned round = 1; round < ROUNDS; round++)
        link_batch(&peers, round, members, ids);
    assert_null(node_peer_by_id(&peers, first->id, NODE_ID));
    link_batch(&peers, 0, members, ids);
    assert_ptr_equal(node_peer_by_id(&peers, ids[1], NODE_ID), first);
    node_peers_end(&peers);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_members_take_the_slots_of_former_members)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
