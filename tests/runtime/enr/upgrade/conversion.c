/* Tests core/format.h with an invented history of the real types. Its definition of core_history
 * keeps the linker from using that of the library. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "enr/core/authorization.h"
#include "enr/dev/sim/arbitrary.h"

#include <node/config.h>
#include <scheduler/subsystem.h>

#define BYTES(literal) ((dol_String){literal, sizeof literal - 1})
#define PAYLOAD(bytes)           \
    {                            \
        (uint8_t[]){bytes}, 1, 0 \
    }

core_History core_history(void)
{
    static const core_Change changes[] = {
        {11, &mesh_channel_Frame_type, "channel", false, NULL},
        {12, &mesh_channel_Frame_type, "payload", true, NULL},
        {13, &mesh_channel_Priority_type, "Background", true, "Market"},
        {12, &mesh_messages_MemberState_type, "Dead", false, NULL},
        {11, &enr_types_RegionId_type, "value", false, NULL},
        {12, &mesh_messages_MeshMessage_type, "Ping.updates", false, NULL},
        {11, &mesh_messages_Announcement_type, "term", false, NULL},
        {13, &ledger_messages_LedgerRequest_type, "buyer", false, NULL},
        {11, &node_config_NodeConfig_type, "history_mb", false, NULL},
        {12, &scheduler_subsystem_Message_type, NULL, false, NULL},
        {0}};
    return (core_History){13, changes};
}

typedef struct Test {
    void (*body)(dol_Context *ctx);
} Test;

static void call_body(dol_Context *ctx, void *data)
{
    ((const Test *)data)->body(ctx);
}

static void run(void **state)
{
    dol_Context *ctx = dol_context_new(NULL);
    assert_true(dol_call(ctx, NULL, call_body, *state));
    dol_context_free(ctx);
}

static void assert_bytes(dol_String actual, dol_String expected)
{
    assert_int_equal(actual.len, expected.len);
    assert_memory_equal(actual.data, expected.data, actual.len);
}

static const dol_Type *const frame_type = &mesh_channel_Frame_type;
static const mesh_channel_Frame plain = {.from = {{"a", 1}}, .to = {{"b", 1}}, .format = 5};

static void values_take_the_oldest_format(dol_Context *ctx)
{
    mesh_channel_Frame frame = plain, read;
    assert_bytes(core_encode(ctx, frame_type, &frame), BYTES("\1a\1b\5\0"));
    frame.channel = 4;
    assert_bytes(core_encode(ctx, frame_type, &frame), BYTES("\x80\0\13\1a\1b\4\5\0"));
    frame.payload = (dol_List_UInt8)PAYLOAD(3);
    assert_bytes(core_encode(ctx, frame_type, &frame), BYTES("\x80\0\14\1a\1b\4\5\0\1\3"));
    core_decode(ctx, frame_type, BYTES("\1a\1b\5\0"), &read);
    assert_true(dol_equal(frame_type, &read, &plain));
}

static void old_readers_get_no_optional_additions(dol_Context *ctx)
{
    mesh_channel_Frame frame = plain;
    frame.payload = (dol_List_UInt8)PAYLOAD(3);
    frame.priority = mesh_channel_Priority_Background;
    assert_bytes(core_encode_for(ctx, frame_type, &frame, 10), BYTES("\1a\1b\5\1"));
    assert_bytes(core_encode_for(ctx, frame_type, &frame, 12), BYTES("\x80\0\14\1a\1b\0\5\1\1\3"));
    assert_bytes(core_encode_for(ctx, frame_type, &frame, 13), BYTES("\x80\0\15\1a\1b\0\5\2\1\3"));
    frame.channel = 4;
    assert_int_equal(core_pack_for(ctx, frame_type, &frame, 10).format, 11);
}

static void signatures_cover_everything_but_optional_fields(dol_Context *ctx)
{
    mesh_channel_Frame frame = plain;
    frame.payload = (dol_List_UInt8)PAYLOAD(3);
    assert_bytes(core_signed_bytes(ctx, frame_type, &frame), BYTES("\1a\1b\5\0"));
    frame.priority = mesh_channel_Priority_Background;
    assert_int_equal(core_format_of(core_signed_bytes(ctx, frame_type, &frame)), 13);
}

static void a_record_without_old_fields_is_one_byte(dol_Context *ctx)
{
    enr_types_RegionId region = {0};
    assert_bytes(core_encode(ctx, &enr_types_RegionId_type, &region), BYTES("\0"));
    region.value = 1;
    core_decode(ctx, &enr_types_RegionId_type, BYTES("\0"), &region);
    assert_int_equal(region.value, 0);
}

static void a_missing_field_has_its_declared_default(dol_Context *ctx)
{
    const dol_Type *type = &node_config_NodeConfig_type;
    const dol_Field *field = type->fields;
    while (!core_find_change(type, NULL, field))
        field++;
    assert_bytes(core_default_of(ctx, field), BYTES("\xf4\3")); /* 500 */
}

typedef struct Reading {
    const dol_Type *type;
    core_Packed packed;
    bool survives; /* the value is the same after it has been encoded and decoded */
    uint8_t format;
} Reading;

static void read_value(dol_Context *ctx, void *data)
{
    Reading *r = data;
    void *value = dol_alloc(ctx, r->type->size), *again = dol_alloc(ctx, r->type->size);
    core_unpack(ctx, r->type, r->packed, SIZE_MAX, value);
    r->survives = false;
    dol_String encoded = core_encode(ctx, r->type, value);
    core_decode(ctx, r->type, encoded, again);
    r->format = core_format_of(encoded);
    r->survives = dol_string_equal(dol_pack(ctx, r->type, value), dol_pack(ctx, r->type, again));
}

/* Returns the format in which the value is written again, or 0 if the bytes are refused. */
static uint8_t read_bytes(const dol_Type *type, dol_String bytes, uint8_t format)
{
    Reading reading = {type, {bytes, format}, true, 0};
    dol_Context *ctx = dol_context_new(NULL);
    dol_call(ctx, NULL, read_value, &reading);
    dol_context_free(ctx);
    assert_true(reading.survives);
    return reading.format;
}

static void invalid_bytes_are_refused(void **state)
{
    (void)state;
    assert_int_equal(read_bytes(&mesh_messages_MemberState_type, BYTES("\2"), 12), 12);
    assert_int_equal(read_bytes(&mesh_messages_MemberState_type, BYTES("\2"), 11), 0);
    assert_int_equal(read_bytes(&mesh_messages_MemberState_type, BYTES("\3"), 12), 0);
    assert_int_equal(read_bytes(&mesh_messages_MemberState_type, BYTES("\0"), MESH_FORMAT - 1), 0);
    assert_int_equal(read_bytes(&mesh_messages_MemberState_type, BYTES("\0"), 14), 0);
    assert_int_equal(read_bytes(&enr_types_RegionId_type, BYTES("\1"), 10), 0);
    assert_int_equal(read_bytes(frame_type, BYTES("\1a\1b\5\0\0"), 10), 0);
    assert_int_equal(read_bytes(frame_type, BYTES("\177a"), 10), 0);
    assert_int_equal(read_bytes(frame_type, (dol_String){NULL, 0}, 10), 0);
}

/* Each message is also read as if it had an older format, and cut short, which makes it garbage. */
static void arbitrary_messages_survive(void **state)
{
    sim_Random random = {1};
    const enr_types_NodeRecord member = {.id = {dol_str("ada")}};
    sim_Generator generator = {
        .random = &random, .members = &member, .member_count = 1, .sender = member.id.value};
    unsigned by_format[14] = {0};
    (void)state;
    for (unsigned i = 0; i < 3000; i++) {
        const core_Channel *channel = &core_channels[i % CORE_CHANNELS];
        const dol_Type *type = channel->message_type;
        uint32_t tag = (uint32_t)sim_below(&random, core_message_types(channel));
        dol_String bytes = sim_arbitrary_message(&generator, channel, tag);
        uint8_t format = read_bytes(type, bytes, 13);
        by_format[format]++;
        if (format && channel->id == CORE_CHANNEL_scheduler)
            assert_true(format >= 12);
        read_bytes(type, bytes, (uint8_t)(10 + i % 3));
        read_bytes(type, (dol_String){bytes.data, bytes.len / 2}, 11);
    }
    for (unsigned format = 10; format <= 13; format++)
        assert_true(by_format[format] > 0);
}

#define IN_CONTEXT(body)                \
    {                                   \
#body, run, NULL, NULL, &(Test) \
        {                               \
            body                        \
        }                               \
    }

int main(void)
{
    const struct CMUnitTest tests[] = {IN_CONTEXT(values_take_the_oldest_format),
                                       IN_CONTEXT(old_readers_get_no_optional_additions),
                                       IN_CONTEXT(signatures_cover_everything_but_optional_fields),
                                       IN_CONTEXT(a_record_without_old_fields_is_one_byte),
                                       IN_CONTEXT(a_missing_field_has_its_declared_default),
                                       cmocka_unit_test(invalid_bytes_are_refused),
                                       cmocka_unit_test(arbitrary_messages_survive)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
