/* Tests the search for keys in trees of several levels. Each kind of key is made in an order that
   follows from how it is made. The tree gets every second key, so the place of each is known. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "dol/dol_tree.h"

enum { LONGEST = 17, KEYS = (2 << LONGEST) - 1, CASES = 300 };

typedef struct Kind {
    const dol_Type *type;
    void (*make)(dol_Context *ctx, uint32_t i, void *key); /* key i comes before key i + 1 */
} Kind;

/* Searches short arrays, which have ways of their own. `some` has every second of the keys. */
static void search_short(const dol_Type *type, const char *keys, dol_List some)
{
    size_t step = type->size;
    for (uint32_t from = 0, n = 1; from + n < some.len; from += 997, n = n % 9 + 1) {
        dol_List part = {dol_at(some.data, from, step), n, 0};
        for (uint32_t i = 0; i <= 2 * n; i++) {
            const void *item = NULL;
            int64_t at = i / 2;
            assert_int_equal(dol_search_for(type, keys + (2 * from + i) * step, part, step, &item),
                             i % 2 ? at : -1 - at);
            assert_true(i % 2 == 0 || item == dol_at(part.data, (uint64_t)at, step));
        }
    }
}

static void search_all(dol_Context *ctx, void *data)
{
    const Kind *kind = data;
    size_t step = kind->type->size;
    char *keys = dol_alloc(ctx, KEYS * step);
    dol_List some = {NULL, 0, 0}, tree;
    for (uint32_t i = 0; i < KEYS; i++) {
        kind->make(ctx, i, keys + i * step);
        if (i % 2)
            memcpy(dol_list_add(ctx, &some, step), keys + i * step, step);
    }
    search_short(kind->type, keys, some);
    dol_tree_build(ctx, false, BY_KEY, some, step, &tree);
    assert_true(dol_head(tree.data)->height > 1);
    for (uint64_t n = 0; n < 2 * KEYS; n++) { /* first in order, then all over the tree */
        uint64_t i = n < KEYS ? n : n * 7919 % KEYS;
        const void *item = NULL;
        Sought sought;
        dol_seek(kind->type, keys + i * step, &sought);
        int64_t at = (int64_t)i / 2, found = dol_search(&sought, tree, step, &item);
        assert_int_equal(found, i % 2 ? at : -1 - at);
        assert_true(i % 2 == 0 || item == dol_get(tree, (uint64_t)at, step));
    }
}

static void try_kind(const dol_Type *type, void (*make)(dol_Context *, uint32_t, void *))
{
    dol_Context *ctx = dol_context_new(NULL);
    assert_true(dol_call(ctx, NULL, search_all, &(Kind){type, make}));
    dol_context_free(ctx);
}

/* ---- numbers, on both sides of the highest bit ---- */

static void make_u64(dol_Context *ctx, uint32_t i, void *key)
{
    (void)ctx;
    *(uint64_t *)key = i * (UINT64_MAX / KEYS);
}

static void make_i64(dol_Context *ctx, uint32_t i, void *key)
{
    (void)ctx;
    *(int64_t *)key = ((int64_t)i - KEYS / 2) * (INT64_MAX / KEYS);
}

static void make_u32(dol_Context *ctx, uint32_t i, void *key)
{
    (void)ctx;
    *(uint32_t *)key = i * (UINT32_MAX / KEYS);
}

static void make_i32(dol_Context *ctx, uint32_t i, void *key)
{
    (void)ctx;
    *(int32_t *)key = (int32_t)i - KEYS / 2;
}

static void make_f64(dol_Context *ctx, uint32_t i, void *key)
{
    (void)ctx;
    *(double *)key = (double)i - 1000.5;
}

static void test_numbers(void **state)
{
    (void)state;
    try_kind(&dol_UInt64_type, make_u64);
    try_kind(&dol_Int64_type, make_i64);
    try_kind(&dol_UInt32_type, make_u32);
    try_kind(&dol_Int32_type, make_i32);
    try_kind(&dol_Float64_type, make_f64);
}

/* ---- texts ---- */

/* Makes all texts of up to LONGEST bytes 0 and 0xc3. A text comes before those that begin with it,
   and of these the ones that go on with 0 come first. */
static void make_text(dol_Context *ctx, uint32_t i, void *key)
{
    char *text = dol_alloc(ctx, LONGEST);
    size_t len = 0;
    for (uint32_t half = KEYS / 2; i > 0; half /= 2) {
        text[len++] = i > half ? '\xc3' : 0;
        i -= i > half ? half + 1 : 1;
    }
    *(dol_String *)key = (dol_String){text, len};
}

static void test_texts(void **state)
{
    (void)state;
    try_kind(&dol_String_type, make_text);
}

/* ---- keys with parts ---- */

typedef struct Pair {
    dol_String text;
    uint64_t number;
} Pair;

static void make_pair(dol_Context *ctx, uint32_t i, void *key)
{
    enum { SAME_TEXT = 500 }; /* more than a leaf holds */
    Pair *pair = key;
    make_text(ctx, i / SAME_TEXT * SAME_TEXT, &pair->text);
    pair->number = i % SAME_TEXT;
}

static void test_pairs(void **state)
{
    const dol_Field fields[] = {{.type = &dol_String_type},
                                {.type = &dol_UInt64_type, .offset = offsetof(Pair, number)}};
    (void)state;
    try_kind(
        &(dol_Type){.kind = DOL_KIND_TUPLE, .size = sizeof(Pair), .count = 2, .fields = fields},
        make_pair);
}

static void make_numbers(dol_Context *ctx, uint32_t i, void *key)
{
    (void)ctx;
    memcpy(key, (uint64_t[]){i / 7, i % 7}, 2 * sizeof(uint64_t));
}

static void test_pairs_of_numbers(void **state)
{
    const dol_Field fields[] = {{.type = &dol_UInt64_type},
                                {.type = &dol_UInt64_type, .offset = sizeof(uint64_t)}};
    (void)state;
    try_kind(
        &(dol_Type){
            .kind = DOL_KIND_TUPLE, .size = 2 * sizeof(uint64_t), .count = 2, .fields = fields},
        make_numbers);
}

/* Cases with an even number have a text, and the others a number. */
typedef struct Variant {
    uint32_t tag;
    union {
        dol_String text;
        uint64_t number;
    } as;
} Variant;

static void make_variant(dol_Context *ctx, uint32_t i, void *key)
{
    enum { EACH = KEYS / CASES + 1 };
    Variant *v = key;
    *v = (Variant){.tag = i / EACH};
    (v->tag % 2 ? make_u64 : make_text)(ctx, i % EACH * (CASES - 1), &v->as);
}

static void test_cases(void **state)
{
    const dol_Field fields[] = {{.type = &dol_String_type, .offset = offsetof(Variant, as)},
                                {.type = &dol_UInt64_type, .offset = offsetof(Variant, as)}};
    dol_Case cases[CASES];
    (void)state;
    for (int i = 0; i < CASES; i++)
        cases[i] = (dol_Case){.fields = &fields[i % 2], .count = 1};
    try_kind(
        &(dol_Type){
            .kind = DOL_KIND_VARIANT, .size = sizeof(Variant), .count = CASES, .cases = cases},
        make_variant);
}

int main(void)
{
    static const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_numbers), cmocka_unit_test(test_texts), cmocka_unit_test(test_pairs),
        cmocka_unit_test(test_pairs_of_numbers), cmocka_unit_test(test_cases)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
