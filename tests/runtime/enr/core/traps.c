/* A request that traps must not take the other requests of its log entry with it. No command is
   known to trap, so the test plants a defect in the replica of the only voter, a. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "enr/core/core.h"

#include <node/node.h>

enum { NOW = 1000, BALANCE = 1000 };

static void on_failure(void *user, const char *subsystem, dol_String error)
{
    (void)error;
    assert_string_equal(subsystem, "ledger");
    ++*(unsigned *)user;
}

static void on_send(void *user, dol_String to, dol_String frame)
{
    (void)user, (void)to, (void)frame;
}

static ledger_messages_LedgerRequest isolation(const char *node)
{
    return (ledger_messages_LedgerRequest){
        .by = {dol_str("a")},
        .authority.tag = enr_commands_Authority_Septal,
        .command = {.tag = enr_commands_LedgerCommand_Isolate, .as.Isolate = {dol_str(node)}}};
}

static void test_other_requests_are_applied(void **state)
{
    static const core_Effects effects = {.send = on_send, .subsystem_failed = on_failure};
    enr_types_NodeRecord record = {.id = {dol_str("a")}, .health_passing = true};
    const node_options_NodeOptions options = {
        .record = record, .known = {&record, 1, 0}, .balance = {BALANCE}, .seed = 1};
    unsigned failures = 0;
    (void)state;
    core_Context *core = core_context_new(&effects, NULL);
    core_Node *node = core_node_new(core, &options, NOW, &failures);
    assert_non_null(node);
    /* The sequence number overflows with the third command that succeeds. */
    node_node_Node *defective = (node_node_Node *)(uintptr_t)core_state(node);
    defective->ledger.replica.value.machine.ledger.next_sequence = UINT64_MAX - 2;

    ledger_messages_LedgerRequest requests[] = {isolation("x"), isolation("y"), isolation("z")};
    ledger_messages_Batch batch = {.requests = {requests, DOL_COUNT(requests), 0}};
    for (uint64_t index = 1; index <= 2; index++) {
        assert_true(
            core_committed(node, NOW, index, core_pack(core, &ledger_messages_Batch_type, &batch)));
        const ledger_replica_LedgerReplica *replica = &core_state(node)->ledger.replica.value;
        assert_int_equal(replica->applied, index);
        assert_int_equal(replica->machine.ledger.isolated.len, 2);
        assert_int_equal(failures, index);
    }
    core_node_free(node);
    core_context_free(core);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_other_requests_are_applied)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
