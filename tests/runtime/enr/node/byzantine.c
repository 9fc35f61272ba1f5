/* Runs three nodes, of which the current leader is Byzantine. In the first test, the leader adds
   three requests in a victim's name to its first entry: one signed with its own key, one tampered
   with, and one replayed. Only the victim's genuine requests may take effect. In the other tests,
   the leader's first entry is dated a month ahead, isolates a live node, or credits a transfer that
   no region sent; the followers must reject it. The program is linked with
   --wrap=consensus_propose. */
/* SIMULATED */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "enr/client/http.h"
#include "enr/node/node.h"
#include "enr/platform/identity/rekey.h"
#include "enr/platform/net/interfaces.h"
#include "enr/platform/net/join.h"
#include "port.h"

#include <signal.h>
#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

enum { NODES = 3, BALANCE = 1000, PRICE = 10, PAYMENTS = 5, TIMEOUT_S = 40 /* s */ };
enum { THIEF, VICTIM, PAYEE };
#define MONTH (UINT64_C(30) * 24 * 3600 * 1000) /* ms */

static enum { FORGE, HURRY, FREEZE, INVENT } habit;

typedef struct Member {
    char directory[60], config[80];
    node_Identity me;
    pid_t pid;
} Member;

static Member members[NODES];
static bool is_honest; /* set while the network is being built */

/* ---- Byzantine behaviour ---- */

ConsensusResult __real_consensus_propose(Consensus *member, const void *bytes, size_t size,
                                         ConsensusPlace *place);
ConsensusResult __wrap_consensus_propose(Consensus *member, const void *bytes, size_t size,
                                         ConsensusPlace *place);

typedef struct Lie {
    dol_String entry;
    node_Bytes genuine; /* a packed request of the victim */
} Lie;

static ledger_messages_LedgerRequest forged(dol_Context *ctx, uint64_t number,
                                            enr_accounts_Payment *payment,
                                            uint8_t proof[CORE_PROOF_BYTES])
{
    enr_types_NodeId victim = {dol_str(members[VICTIM].me.id)};
    ledger_messages_LedgerRequest order = {.by = victim,
                                           .number = number,
                                           .authority = {.tag = enr_commands_Authority_Owner},
                                           .command = {.tag = enr_commands_LedgerCommand_PayAll}};
    order.authority.as.Owner = victim;
    order.command.as.PayAll._0 = victim;
    order.command.as.PayAll._1 = (dol_List_enr_accounts_Payment){payment, 1, 0};
    dol_String bytes = dol_pack(ctx, &ledger_messages_LedgerRequest_type, &order);
    node_sign(&members[THIEF].me, core_purpose_name(CORE_PURPOSE_REQUEST),
              (const uint8_t *)bytes.data, bytes.len, proof);
    order.proof = (dol_List_UInt8){proof, CORE_PROOF_BYTES, 0};
    return order;
}

static void lie(dol_Context *ctx, void *data)
{
    Lie *lie = data;
    ledger_messages_Batch batch;
    ledger_messages_LedgerRequest orders[20], old;
    uint8_t proof[CORE_PROOF_BYTES];
    uint32_t count = 0;
    enr_accounts_Payment stolen = {.to = {dol_str(members[THIEF].me.id)}, .amount = {100}};
    dol_unpack(ctx, &ledger_messages_Batch_type, lie->entry, &batch);
    assert_true(batch.requests.len < 10);
    for (uint32_t i = 0; i < batch.requests.len; i++) {
        const ledger_messages_LedgerRequest *order = &batch.requests.data[i];
        orders[count++] = *order;
        if (!lie->genuine.len && order->command.tag == enr_commands_LedgerCommand_PayAll) {
            dol_String bytes = dol_pack(ctx, &ledger_messages_LedgerRequest_type, order);
            node_bytes_append(&lie->genuine, bytes.data, bytes.len);
        }
    }
    orders[count++] = forged(ctx, batch.at.ms * 1000, &stolen, proof);
    if (lie->genuine.len) {
        dol_unpack(ctx, &ledger_messages_LedgerRequest_type,
                   (dol_String){(char *)lie->genuine.data, lie->genuine.len}, &old);
        orders[count++] = old;
        old.number = batch.at.ms * 1000 + 1;
        orders[count++] = old;
    }
    batch.requests = (dol_List_ledger_messages_LedgerRequest){orders, count, 0};
    lie->entry = dol_pack(ctx, &ledger_messages_Batch_type, &batch);
}

static void abuse_leadership(dol_Context *ctx, void *data)
{
    Lie *lie = data;
    ledger_messages_Batch batch;
    ledger_messages_LedgerRequest abuse = {.by = {dol_str(members[THIEF].me.id)},
                                           .authority = {.tag = enr_commands_Authority_Septal},
                                           .command = {.tag = enr_commands_LedgerCommand_Isolate}};
    abuse.command.as.Isolate.value = dol_str(members[VICTIM].me.id);
    dol_unpack(ctx, &ledger_messages_Batch_type, lie->entry, &batch);
    if (habit == INVENT) { /* the leader attests the transfer itself */
        static uint8_t proof[CORE_PROOF_BYTES];
        static ledger_messages_Attestation attestation = {.proof = {proof, CORE_PROOF_BYTES, 0}};
        attestation.by = abuse.by;
        abuse.authority.tag = enr_commands_Authority_Writer;
        abuse.command = (enr_commands_LedgerCommand){.tag = enr_commands_LedgerCommand_Accept};
        abuse.command.as.Accept = (enr_accounts_RegionTransfer){
            .from = abuse.by, .from_region = {7}, .to = abuse.by, .amount = {500}};
        abuse.evidence = (dol_List_ledger_messages_Attestation){&attestation, 1, 0};
    }
    if (habit == HURRY)
        batch.at.ms += MONTH;
    else
        batch.requests = (dol_List_ledger_messages_LedgerRequest){&abuse, 1, 0};
    lie->entry = dol_pack(ctx, &ledger_messages_Batch_type, &batch);
}

ConsensusResult __wrap_consensus_propose(Consensus *member, const void *bytes, size_t size,
                                         ConsensusPlace *place)
{
    static dol_Context *ctx;
    static Lie told;
    static unsigned count;
    if (is_honest)
        return __real_consensus_propose(member, bytes, size, place);
    if (!ctx)
        ctx = dol_context_new(NULL);
    dol_context_reset(ctx);
    told.entry = (dol_String){bytes, size};
    if (!count++ && !dol_call(ctx, NULL, habit == FORGE ? lie : abuse_leadership, &told))
        abort();
    return __real_consensus_propose(member, told.entry.data, told.entry.len, place);
}

/* ---- the network ---- */

/* The first node founds the network, and the others join it while it is running. */
static void create(const char *directory, unsigned index)
{
    Member *one = &members[index];
    char address[40], founder[40], http[40], settings[NODE_ADDRESS_SETTINGS_BYTES];
    node_Config config;
    snprintf(one->directory, sizeof one->directory, "%s/%u", directory, index);
    snprintf(one->config, sizeof one->config, "%s/%u/enr.toml", directory, index);
    snprintf(founder, sizeof founder, "127.0.0.1:%u", first_port());
    snprintf(address, sizeof address, "127.0.0.1:%u", first_port() + 2 * index);
    snprintf(http, sizeof http, "127.0.0.1:%u", first_port() + 2 * index + 1);
    assert_null(node_address_settings(address, index ? founder : NULL, settings));
    const node_Setup setup = {
        .directory = one->directory, .address_settings = settings, .http = http};
    if (index) {
        char *token = node_issue_invitation(members[0].directory,
                                            (node_Invitation){.rights = NODE_DEFAULT_RIGHTS});
        assert_true(token && node_join(&setup, founder, token));
        free(token);
    } else { /* it pays the other nodes, with a tax of 2 % */
        assert_true(node_found_network(&setup, BALANCE + (NODES - 1) * BALANCE * 102 / 100, 0));
    }
    assert_true(node_read_config(one->config, &config) && node_own_key(&config, &one->me));
}

static void start(Member *member)
{
    member->pid = fork();
    if (member->pid)
        return;
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (!freopen("/dev/null", "w", stderr))
        _exit(2);
    _exit(node_run(member->config, NULL, NULL, NULL));
}

/* Sends an HTTP request to a node. Returns whether the response contains the expected string. */
static bool answers(const Member *member, const char *method, const char *path, const char *body,
                    const char *text)
{
    client_Response response = client_send(&(client_Request){.directory = member->directory,
                                                             .method = method,
                                                             .path = path,
                                                             .body = body,
                                                             .body_len = strlen(body),
                                                             .timeout_s = 60});
    bool found = response.body && strstr(response.body, text);
    client_response_free(&response);
    return found;
}

/* Retries the request until the response matches or the timeout expires. */
static bool will_answer(const Member *member, const char *method, const char *path,
                        const char *body, const char *text)
{
    for (int i = 0; i < TIMEOUT_S * 5; i++) {
        if (answers(member, method, path, body, text))
            return true;
        usleep(200000);
    }
    return false;
}

/* Repeats a batch of payments with one idempotency key until it is paid or the timeout expires. */
static bool will_pay(const Member *member, int number, const char *body)
{
    char key[16];
    bool paid = false;
    snprintf(key, sizeof key, "%d", number);
    for (int i = 0; !paid && i < TIMEOUT_S * 5; i++) {
        client_Response response = client_send(&(client_Request){.directory = member->directory,
                                                                 .method = "POST",
                                                                 .path = "/v1/payments",
                                                                 .key = key,
                                                                 .body = body,
                                                                 .body_len = strlen(body),
                                                                 .timeout_s = 60});
        paid = !strcmp(client_string(response.json, "status"), "paid");
        client_response_free(&response);
        usleep(paid ? 0 : 200000);
    }
    return paid;
}

static void expect_credits(const Member *owner, unsigned credits)
{
    char text[100];
    snprintf(text, sizeof text, "\"%s\":{\"amount\":%u}", owner->me.id, credits);
    for (int i = 0; i < NODES; i++)
        assert_true(will_answer(&members[i], "GET", "/v1/status", "", text));
}

static void stop_all(void)
{
    for (int i = 0; i < NODES; i++)
        kill(members[i].pid, SIGTERM);
    for (int i = 0; i < NODES; i++)
        waitpid(members[i].pid, NULL, 0);
}

/* Builds and funds the network with honest nodes, and restarts them as Byzantine nodes. */
static void begin(char *directory)
{
    char body[60];
    assert_non_null(mkdtemp(directory));
    is_honest = true;
    for (unsigned i = 0; i < NODES; i++) {
        create(directory, i);
        start(&members[i]);
        assert_true(will_answer(&members[i], "GET", "/v1/status", "", "\"nexus\":\""));
    }
    for (unsigned i = 0; i < NODES; i++)
        assert_true(will_answer(&members[i], "GET", "/v1/status", "", "\"is_voter\":true"));
    for (int i = 1; i < NODES; i++) {
        snprintf(body, sizeof body, "%s %d\n", members[i].me.id, BALANCE);
        assert_true(will_pay(&members[0], i, body));
    }
    for (int i = 0; i < NODES; i++)
        expect_credits(&members[i], BALANCE);
    stop_all();
    is_honest = false;
    for (int i = 0; i < NODES; i++)
        start(&members[i]);
    assert_true(will_answer(&members[VICTIM], "GET", "/v1/status", "", "\"nexus\":\""));
}

static void end(const char *directory)
{
    char command[60];
    stop_all();
    for (int i = 0; i < NODES; i++)
        node_identity_end(&members[i].me);
    snprintf(command, sizeof command, "rm -r %s", directory);
    assert_int_equal(system(command), 0);
}

static void test_forged_orders(void **state)
{
    char directory[] = "/tmp/enr-test-XXXXXX", body[60];
    (void)state;
    habit = FORGE;
    begin(directory);
    snprintf(body, sizeof body, "%s %d\n", members[PAYEE].me.id, PRICE);
    for (int i = 1; i <= PAYMENTS; i++) {
        assert_true(will_pay(&members[VICTIM], i, body));
    }
    /* The tax is 2 %. */
    expect_credits(&members[VICTIM], BALANCE - PAYMENTS * PRICE * 102 / 100);
    expect_credits(&members[PAYEE], BALANCE + PAYMENTS * PRICE);
    expect_credits(&members[THIEF], BALANCE);
    int noticed = 0;
    for (int i = 0; i < NODES; i++)
        noticed += answers(&members[i], "GET", "/v1/status", "", "invalid signature");
    assert_true(noticed >= NODES - 1);
    end(directory);
}

/* Counts the forged requests in a node's SQL export, and stores the total number of requests. */
static int count_lies(const Member *member, int *orders)
{
    char path[90], question[200];
    sqlite3 *snapshot;
    sqlite3_stmt *statement;
    snprintf(path, sizeof path, "%s/ledger.sqlite", member->directory);
    snprintf(question, sizeof question,
             "SELECT count(*) FILTER (WHERE command LIKE '%%Isolate%%' "
             "OR command LIKE '%%Accept%%' OR at > %lld), count(*) FROM requests",
             ((long long)time(NULL) + 3600) * 1000);
    assert_int_equal(sqlite3_open(path, &snapshot), SQLITE_OK);
    assert_int_equal(sqlite3_prepare_v2(snapshot, question, -1, &statement, NULL), SQLITE_OK);
    assert_int_equal(sqlite3_step(statement), SQLITE_ROW);
    int lies = sqlite3_column_int(statement, 0);
    *orders = sqlite3_column_int(statement, 1);
    sqlite3_finalize(statement);
    sqlite3_close(snapshot);
    return lies;
}

static void expect_objection(void)
{
    char directory[] = "/tmp/enr-test-XXXXXX", body[60];
    int orders = 0;
    bool noticed = false;
    begin(directory);
    snprintf(body, sizeof body, "%s %d\n", members[PAYEE].me.id, PRICE);
    assert_true(will_answer(&members[VICTIM], "POST", "/v1/payments", body, "\"paid\""));
    for (int i = 0; i < NODES; i++)
        noticed |= answers(&members[i], "GET", "/v1/status", "", "Rejected an invalid entry");
    assert_true(noticed);
    for (int i = 0; i < 50 && !orders; i++, usleep(200000)) /* the export lags by up to 1 s */
        assert_int_equal(count_lies(&members[VICTIM], &orders), 0);
    assert_true(orders > 0);
    end(directory);
}

static void test_wrong_time(void **state)
{
    (void)state;
    habit = HURRY;
    expect_objection();
}

static void test_needless_isolation(void **state)
{
    (void)state;
    habit = FREEZE;
    expect_objection();
}

static void test_invented_credits(void **state)
{
    (void)state;
    habit = INVENT;
    expect_objection();
}

int main(void)
{
    static const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_forged_orders), cmocka_unit_test(test_wrong_time),
        cmocka_unit_test(test_needless_isolation), cmocka_unit_test(test_invented_credits)};
    return sodium_init() < 0 ? 2 : cmocka_run_group_tests(tests, NULL, NULL);
}
