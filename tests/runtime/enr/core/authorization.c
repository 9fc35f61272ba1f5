/* Tries every type of message, on every channel and on the streams, from every kind of sender. With
   the argument "print", prints the table for docs/enr/reference/authorization.md instead. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "enr/core/authorization.h"
#include "enr/core/inner.h"
#include "enr/node/authorize.h"
#include "enr/dev/sim/arbitrary.h"

#include <scheduler/subsystem.h>

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static const core_Rule *rule_at(const core_Context *core, uint32_t index)
{
    return index < core->rule_count ? &core->rules[index] : NULL;
}

/* The receiver is in region 0. */
static const struct {
    const char *id;
    uint64_t region;
    bool admitted, revoked, may_vote;
} senders[] = {{"stranger", 0, false, false, true},  {"revoked", 0, true, true, true},
               {"far guest", 1, true, false, false}, {"guest", 0, true, false, false},
               {"far voter", 1, true, false, true},  {"voter", 0, true, false, true}};

/* For each value of Sender, its description, and which of `senders` it allows. */
static const struct {
    const char *description, *allowed;
} classes[mesh_channel_Sender_case_count] = {
    [mesh_channel_Sender_AnyMember] = {"any member", "--yyyy"},
    [mesh_channel_Sender_SameRegion] = {"same region", "---y-y"},
    [mesh_channel_Sender_WithVote] = {"has `vote`", "----yy"},
    [mesh_channel_Sender_SameRegionWithVote] = {"same region, has `vote`", "-----y"}};

#define NOW_MS SIM_EPOCH_MS
enum { ACCEPTED = -1 };

typedef struct Receiver {
    core_Context *core;
    core_Node *node;
    enr_types_NodeRecord record;
    sim_Random random;
    int refusal; /* why the table refused the latest message, or ACCEPTED */
    char packed[256];
} Receiver;

static void on_send(void *user, dol_String to, dol_String frame)
{
    (void)user, (void)to, (void)frame;
}

static void on_propose(void *user, const mesh_messages_GroupRequest *request, dol_String entry)
{
    (void)user, (void)request, (void)entry;
}

static void on_refused(void *user, dol_String from, const char *message,
                       mesh_channel_Refusal reason)
{
    (void)from, (void)message;
    /* These two reasons come after the table, from the content of an arbitrary message. */
    if (reason != mesh_channel_Refusal_Invalid && reason != mesh_channel_Refusal_BadSignature)
        ((Receiver *)user)->refusal = (int)reason;
}

static void call(Receiver *r, mesh_messages_MeshCall value)
{
    assert_true(core_call(r->node, NOW_MS, CORE_CHANNEL_mesh,
                          core_pack(r->core, &mesh_messages_MeshCall_type, &value)));
}

/* Replaces the receiving node by a new one. */
static void restart(Receiver *r)
{
    const node_options_NodeOptions options = {.record = r->record, .known = {&r->record, 1, 0}};
    core_node_free(r->node);
    r->node = core_node_new(r->core, &options, NOW_MS, r);
    assert_non_null(r->node);
    for (size_t i = 0; i < DOL_COUNT(senders); i++) {
        const enr_types_NodeId id = {dol_str(senders[i].id)};
        if (senders[i].admitted)
            call(r, (mesh_messages_MeshCall){.tag = mesh_messages_MeshCall_Admit,
                                             .as.Admit = {.id = id,
                                                          .region = {senders[i].region},
                                                          .may_vote = senders[i].may_vote}});
        if (senders[i].revoked)
            call(r, (mesh_messages_MeshCall){.tag = mesh_messages_MeshCall_Revoke,
                                             .as.Revoke.id = id});
    }
}

static int begin(void **state)
{
    Receiver *r = *state = calloc(1, sizeof *r);
    r->core = core_context_new(
        &(core_Effects){.send = on_send, .propose = on_propose, .refused = on_refused}, NULL);
    r->record = (enr_types_NodeRecord){.id = {dol_str("me")}, .health_passing = true};
    return !r->core;
}

static int end(void **state)
{
    Receiver *r = *state;
    core_node_free(r->node);
    core_context_free(r->core);
    free(r);
    return 0;
}

static int receive(Receiver *r, uint64_t now, const char *from, const core_Channel *channel,
                   dol_String payload)
{
    const mesh_channel_Frame frame = {
        .from = {dol_str(from)},
        .to = r->record.id,
        .channel = (uint8_t)channel->id,
        .format = core_history().newest,
        .payload = {(uint8_t *)(uintptr_t)payload.data, (uint32_t)payload.len, 0}};
    r->refusal = ACCEPTED;
    core_frame(r->node, now, core_pack(r->core, &mesh_channel_Frame_type, &frame));
    return r->refusal;
}

/* Returns a mesh message with a record. The result is valid until the next call. */
static dol_String record_message(Receiver *r, core_ChannelId channel, const void *message,
                                 uint64_t number)
{
    dol_String packed = core_pack(r->core, core_channel(channel)->message_type, message);
    memcpy(r->packed, packed.data, packed.len);
    const mesh_messages_MeshMessage record = {
        .tag = mesh_messages_MeshMessage_Record,
        .as.Record = {.channel = (uint8_t)channel,
                      .number = number,
                      .format = MESH_FORMAT,
                      .payload = {(uint8_t *)r->packed, (uint32_t)packed.len, 0}}};
    packed = core_pack(r->core, &mesh_messages_MeshMessage_type, &record);
    return (dol_String){memcpy(r->packed, packed.data, packed.len), packed.len};
}

/* Returns a well-formed message that is small enough for its rule. */
static dol_String valid_message(Receiver *r, sim_Generator *generator, const core_Rule *rule,
                                uint32_t tag)
{
    if (rule->channel->id == CORE_CHANNEL_mesh && tag == mesh_messages_MeshMessage_Record)
        return record_message(r, CORE_CHANNEL_federation, &(federation_subsystem_Message){0}, 1);
    *generator = (sim_Generator){.random = &r->random,
                                 .members = &r->record,
                                 .member_count = 1,
                                 .sender = dol_str("voter"),
                                 .now_ms = NOW_MS};
    for (int i = 0; i < 10000; i++) {
        dol_String message = sim_arbitrary_message(generator, rule->channel, tag);
        if (message.len <= rule->max_bytes &&
            core_send(r->node, rule->channel->id, dol_str("voter"),
                      (core_Packed){message, core_history().newest}))
            return message;
    }
    fail_msg("cannot generate a %s", rule->message);
    return dol_str("");
}

static void expect(const core_Rule *rule, const char *what, int refusal, int expected)
{
    if (refusal != expected)
        fail_msg("%s, %s: refusal %d instead of %d", rule->message, what, refusal, expected);
}

static int verdict_for(const core_Rule *rule, size_t sender)
{
    return classes[rule->sender].allowed[sender] == 'y' ? ACCEPTED
                                                        : mesh_channel_Refusal_Unauthorized;
}

static void try_frames(Receiver *r, const core_Rule *rule, uint32_t tag)
{
    sim_Generator generator;
    restart(r);
    dol_String message = valid_message(r, &generator, rule, tag);
    for (size_t i = 0; i < DOL_COUNT(senders); i++) {
        uint64_t before = core_hash(r->node);
        expect(rule, senders[i].id, receive(r, NOW_MS, senders[i].id, rule->channel, message),
               verdict_for(rule, i));
        assert_true(r->refusal == ACCEPTED || core_hash(r->node) == before);
    }
    restart(r);
    char *large = calloc(1, rule->max_bytes + 1);
    large[0] = (char)tag;
    expect(rule, "too large",
           receive(r, NOW_MS, "voter", rule->channel, (dol_String){large, rule->max_bytes + 1}),
           mesh_channel_Refusal_TooLarge);
    free(large);
    if (rule->per_second > 1000)
        return; /* test_rates covers these rows, without the cost of handling the messages */
    for (uint64_t i = 0; i < 2 * rule->per_second; i++)
        expect(rule, "burst", receive(r, NOW_MS, "voter", rule->channel, message), ACCEPTED);
    expect(rule, "flood", receive(r, NOW_MS, "voter", rule->channel, message),
           mesh_channel_Refusal_TooFrequent);
}

static void test_channels(void **state)
{
    Receiver *r = *state;
    for (const core_Channel *channel = core_channels; channel < core_channels + CORE_CHANNELS;
         channel++)
        for (uint32_t tag = 0; tag < core_message_types(channel); tag++) {
            const char *name = core_message_name(channel, tag);
            const core_Rule *rule = core_find_rule(r->core, channel, name);
            if (rule)
                try_frames(r, rule, tag);
            else
                fail_msg("%s has no row in rules() of the channel %s", name, channel->name);
        }
}

static int receive_record(Receiver *r, const char *from, core_ChannelId channel,
                          const void *message, uint64_t number)
{
    return receive(r, NOW_MS, from, core_channel(CORE_CHANNEL_mesh),
                   record_message(r, channel, message, number));
}

static void test_a_record_is_subject_to_the_row_of_its_type(void **state)
{
    Receiver *r = *state;
    const fleet_subsystem_Message report = {.report.machine.can_work = true};
    const mesh_messages_MeshMessage ping = {.tag = mesh_messages_MeshMessage_Ping};
    restart(r);
    const uint64_t before = core_hash(r->node);
    assert_int_equal(receive_record(r, "guest", CORE_CHANNEL_fleet, &report, 1),
                     mesh_channel_Refusal_Unauthorized);
    assert_int_equal(receive_record(r, "voter", CORE_CHANNEL_mesh, &ping, 1),
                     mesh_channel_Refusal_UnknownType);
    assert_int_equal(core_hash(r->node), before);
    uint64_t number = 1;
    while (receive_record(r, "voter", CORE_CHANNEL_fleet, &report, number) == ACCEPTED)
        number++;
    assert_int_equal(r->refusal, mesh_channel_Refusal_TooFrequent);
    assert_int_equal(number, 9); /* a burst of two seconds, at four records per second */
    assert_int_equal(core_state(r->node)->subsystems.fleet.peers.len, 1);
}

static int authorize(Receiver *r, uint64_t now, const char *from, const core_Rule *rule,
                     uint64_t len)
{
    r->refusal = ACCEPTED;
    bool allowed = core_authorize(r->node, now, rule, dol_str(from), (size_t)len);
    assert_int_equal(allowed, r->refusal == ACCEPTED);
    return r->refusal;
}

static void test_streams(void **state)
{
    Receiver *r = *state;
    restart(r);
    for (unsigned type = 0; type <= UINT8_MAX; type++) {
        const char *name = node_message_name(type);
        const core_Rule *rule = name ? core_find_rule(r->core, NULL, name) : NULL;
        if (name && !rule)
            fail_msg("%s has no row in specs/node/streams.dol", name);
        if (!rule) {
            assert_int_equal(authorize(r, NOW_MS, "voter", NULL, 0),
                             mesh_channel_Refusal_UnknownType);
            continue;
        }
        for (size_t i = 0; i < DOL_COUNT(senders); i++)
            expect(rule, senders[i].id, authorize(r, NOW_MS, senders[i].id, rule, rule->max_bytes),
                   verdict_for(rule, i));
        expect(rule, "too large", authorize(r, NOW_MS, "voter", rule, rule->max_bytes + 1),
               mesh_channel_Refusal_TooLarge);
    }
}

static bool has_type(const core_Rule *rule)
{
    for (uint32_t i = 0; i < (rule->channel ? core_message_types(rule->channel) : 256); i++) {
        const char *name =
            rule->channel ? core_message_name(rule->channel, i) : node_message_name(i);
        if (name && !strcmp(name, rule->message))
            return true;
    }
    return false;
}

static void test_no_row_is_left_over(void **state)
{
    const Receiver *r = *state;
    const core_Rule *rule;
    for (uint32_t i = 0; (rule = rule_at(r->core, i)); i++)
        if (!has_type(rule) || core_find_rule(r->core, rule->channel, rule->message) != rule)
            fail_msg("the row %s is a duplicate or names no type", rule->message);
}

/* A flood exhausts the limit of its own row only, and the limit recovers. */
static void test_rates(void **state)
{
    Receiver *r = *state;
    const core_Rule *rule;
    restart(r);
    for (uint32_t i = 0; (rule = rule_at(r->core, i)); i++) {
        uint64_t accepted = 0;
        while (accepted <= 3 * rule->per_second &&
               authorize(r, NOW_MS, "voter", rule, 0) == ACCEPTED)
            accepted++;
        assert_in_range(accepted, 2 * rule->per_second, 2 * rule->per_second * 21 / 20);
        if (rule->sender == mesh_channel_Sender_AnyMember)
            expect(rule, "another sender", authorize(r, NOW_MS, "guest", rule, 0), ACCEPTED);
    }
    for (uint32_t i = 0; (rule = rule_at(r->core, i)); i++)
        expect(rule, "a second later", authorize(r, NOW_MS + 1000, "voter", rule, 0), ACCEPTED);
}

typedef struct Unpacking {
    dol_String bytes;
    size_t budget;
} Unpacking;

static void unpack_inventory(dol_Context *ctx, void *data)
{
    const Unpacking *unpacking = data;
    scheduler_inventory_Inventory inventory;
    dol_unpack_within(ctx, &scheduler_inventory_Inventory_type, unpacking->bytes, unpacking->budget,
                      &inventory);
}

/* An instance with an empty name takes 5 bytes in a message, and 40 in memory. */
static void test_memory_budget(void **state)
{
    enum { INSTANCES = 100 };
    Receiver *r = *state;
    scheduler_inventory_Instance instances[INSTANCES] = {{.token = 1}}; /* the newest format */
    const scheduler_inventory_Inventory inventory = {.instances = {instances, INSTANCES, 0}};
    dol_String bytes = core_pack(r->core, &scheduler_inventory_Inventory_type, &inventory);
    dol_Context *ctx = dol_context_new(NULL);
    Unpacking unpacking = {core_packed_of(bytes).bytes, sizeof instances};
    assert_true(dol_call(ctx, NULL, unpack_inventory, &unpacking));
    unpacking.budget--;
    assert_false(dol_call(ctx, NULL, unpack_inventory, &unpacking));
    assert_int_equal(dol_error(ctx)->kind, DOL_TRAP_INPUT);
    dol_context_free(ctx);
}

static int print_table(void)
{
    core_Context *core = core_context_new(&(core_Effects){0}, NULL);
    const core_Rule *rule;
    if (!core)
        return 2;
    for (uint32_t i = 0; (rule = rule_at(core, i)); i++)
        printf("| %s | `%s` | %s | %" PRIu64 " | %" PRIu64 " |\n",
               rule->channel ? rule->channel->name : "link", rule->message,
               classes[rule->sender].description, rule->max_bytes, rule->per_second);
    core_context_free(core);
    return 0;
}

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_channels),
        cmocka_unit_test(test_a_record_is_subject_to_the_row_of_its_type),
        cmocka_unit_test(test_streams),
        cmocka_unit_test(test_no_row_is_left_over),
        cmocka_unit_test(test_rates),
        cmocka_unit_test(test_memory_budget)};
    if (argc > 1 && !strcmp(argv[1], "print"))
        return print_table();
    return cmocka_run_group_tests(tests, begin, end);
}
