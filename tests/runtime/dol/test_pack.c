/* Tests the bytes of packed values. The expected bytes were computed by hand from the table in
   docs/dol/reference/c.md. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "dol/dol.h"

typedef struct Case {
    const dol_Type *type;
    const void *value;
    dol_String bytes;
} Case;

static void write_value(dol_Context *ctx, void *data)
{
    Case *c = data;
    c->bytes = dol_pack(ctx, c->type, c->value);
}

static void read_value(dol_Context *ctx, void *data)
{
    Case *c = data;
    uint64_t room[8];
    dol_unpack(ctx, c->type, c->bytes, room);
    assert_true(!c->value || dol_compare(c->type, room, c->value) == 0);
}

static void same(const dol_Type *type, const void *value, const char *bytes, size_t n)
{
    dol_Context *ctx = dol_context_new(NULL);
    Case c = {type, value, {NULL, 0}};
    assert_true(dol_call(ctx, NULL, write_value, &c));
    assert_int_equal(c.bytes.len, n);
    assert_memory_equal(c.bytes.data, bytes, n);
    assert_true(dol_call(ctx, NULL, read_value, &c));
    dol_context_free(ctx);
}

static void refused(const dol_Type *type, const char *bytes, size_t n, const char *why)
{
    dol_Context *ctx = dol_context_new(NULL);
    Case c = {type, NULL, {bytes, n}};
    assert_false(dol_call(ctx, NULL, read_value, &c));
    const dol_Error *e = dol_error(ctx);
    assert_int_equal(e->kind, DOL_TRAP_INPUT);
    assert_int_equal(e->message.len, strlen(why));
    assert_memory_equal(e->message.data, why, e->message.len);
    dol_context_free(ctx);
}

static void test_numbers(void **state)
{
    (void)state;
    same(&dol_UInt64_type, &(uint64_t){300}, "\xac\x02", 2);
    same(&dol_UInt64_type, &(uint64_t){UINT64_MAX}, "\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01", 10);
    same(&dol_Int8_type, &(int8_t){-128}, "\xff\x01", 2);
    same(&dol_Int64_type, &(int64_t){-1}, "\x01", 1);
    same(&dol_Int32_type, &(int32_t){1}, "\x02", 1);
    same(&dol_Bool_type, &(bool){true}, "\x01", 1);
    same(&dol_Float64_type, &(double){1}, "\0\0\0\0\0\0\xf0\x3f", 8);
    same(&dol_Float32_type, &(float){-2}, "\0\0\0\xc0", 4);
    same(&dol_Unit_type, &(dol_Unit){0}, "\0", 1);
}

static void test_texts(void **state)
{
    (void)state;
    dol_String both[] = {{"a", 1}, {"\xc3\xa9", 2}};
    dol_List_String list = {both, 2, 0};
    same(&dol_String_type, &both[1], "\x02\xc3\xa9", 3);
    same(&dol_List_String_type, &list,
         "\x02\x01"
         "a\x02\xc3\xa9",
         6);
}

static const dol_Type list_of_bytes = {
    .kind = DOL_KIND_LIST, .size = sizeof(dol_List), .flags = DOL_POINTS, .elem = &dol_UInt8_type};

/* Lists of UInt8 have code of their own. */
static void test_bytes(void **state)
{
    (void)state;
    enum { MANY = 5000 };
    uint8_t few[] = {0, 127, 128, 255}, many[MANY];
    char packed[2 + MANY] = "\x88\x27"; /* 5000 = 0x27 * 128 + 8 */
    for (int i = 0; i < MANY; i++)
        packed[2 + i] = (char)(many[i] = (uint8_t)(i % 128));
    same(&list_of_bytes, &(dol_List){few, 4, 0}, "\x04\x00\x7f\x80\x01\xff\x01", 7);
    same(&list_of_bytes, &(dol_List){many, MANY, 0}, packed, sizeof packed);
    same(&list_of_bytes, &(dol_List){NULL, 0, 0}, "\0", 1);
}

static void test_refused(void **state)
{
    (void)state;
    refused(&dol_UInt8_type, "\x80\x02", 2, "byte 2: a number out of range");
    refused(&dol_UInt64_type, "\x81\x00", 2, "byte 2: a number with needless bytes");
    refused(&dol_UInt64_type, "\xff\xff\xff\xff\xff\xff\xff\xff\xff\x02", 10,
            "byte 10: a number of more than 64 bits");
    refused(&dol_UInt64_type, "\x80", 1, "byte 1: the bytes end too early");
    refused(&dol_UInt64_type, "\x01\x01", 2, "byte 1: more bytes than the value has");
    refused(&dol_Bool_type, "\x02", 1, "byte 1: a number out of range");
    refused(&dol_String_type,
            "\x05"
            "abc",
            4, "byte 1: the bytes end too early");
    refused(&dol_String_type, "\x01\xff", 2, "byte 2: a text that is not UTF-8");
    refused(&dol_List_String_type, "\xff\xff\xff\xff\x0f\x00", 6, "byte 5: more items than bytes");
    refused(&list_of_bytes, "\x02\xff\x02", 3, "byte 3: a number out of range");
    refused(&list_of_bytes, "\x02\xff\x00", 3, "byte 3: a number with needless bytes");
    refused(&list_of_bytes, "\x02\xff\x01", 3, "byte 3: the bytes end too early");
    refused(&dol_Char_type, "\x80\xb0\x03", 3, "byte 3: half a character");
}

static bool is_even(dol_Context *ctx, const void *value)
{
    (void)ctx;
    return *(const uint64_t *)value % 2 == 0;
}

/* Of four records inside each other, each one in turn has a constraint. */
static void test_wrappers(void **state)
{
    enum { DEEP = 4 };
    const dol_Constraint even = {.name = "even", .holds = is_even};
    dol_Context *ctx = dol_context_new(NULL);
    (void)state;
    for (int strict = 0; strict < DEEP; strict++) {
        dol_Type types[DEEP];
        dol_Field fields[DEEP];
        for (int i = 0; i < DEEP; i++) {
            fields[i] = (dol_Field){.name = "value", .type = i ? &types[i - 1] : &dol_UInt64_type};
            types[i] = (dol_Type){.name = "Wrapper",
                                  .kind = DOL_KIND_RECORD,
                                  .size = 8,
                                  .count = 1,
                                  .flags = i >= strict ? DOL_VALIDATED : 0,
                                  .fields = &fields[i],
                                  .constraints = &even,
                                  .constraint_count = i == strict};
        }
        same(&types[DEEP - 1], &(uint64_t){2}, "\x02", 1);
        assert_false(dol_call(ctx, NULL, read_value, &(Case){&types[DEEP - 1], NULL, {"\x03", 1}}));
        assert_int_equal(dol_error(ctx)->violations.len, 1);
    }
    dol_context_free(ctx);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_numbers),  cmocka_unit_test(test_texts),
        cmocka_unit_test(test_bytes),    cmocka_unit_test(test_refused),
        cmocka_unit_test(test_wrappers),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
