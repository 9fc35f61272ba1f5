/* Macaroons against vectors of pymacaroons 0.13.0, and against mutations. The argument "all" tries
   ten million mutations. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "enr/gateway/keys/macaroon.h"

#include <sodium.h>
#include <string.h>

static const uint8_t root_key[MACAROON_KEY_BYTES] = {0,  1,  2,  3,  4,  5,  6,  7,  8,  9,  10,
                                                     11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21,
                                                     22, 23, 24, 25, 26, 27, 28, 29, 30, 31};
static const char identifier[] = "0123456789abcdef0123456789abcdef";
static const char plain[] = "AgEDZW5yAiAwMTIzNDU2Nzg5YWJjZGVmMDEyMzQ1Njc4OWFiY2RlZgAABiAhgP1REiqJjF"
                            "9ZUgnjk6LSnkTbBGcZ9fpJULDeCihDPA";
/* With the caveats "models = qwen*", and "spaces = " followed by 150 times "x". */
static const char narrowed[] =
    "AgEDZW5yAiAwMTIzNDU2Nzg5YWJjZGVmMDEyMzQ1Njc4OWFiY2RlZgACDm1vZGVscyA9IHF3ZW4qAAKfAXNwYWNlcyA9"
    "IHh4eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHh4"
    "eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHh4"
    "eHh4eHh4eHh4eHh4eAAABiDtF3ILagpC0wu60E8XFwjR9ZKoTDZ1lUN6YM_3xPDxgQ";
static const char third_party[] =
    "AgEDZW5yAgFpAAEFdGhlcmUCAWMESI4TsIOSC7TDdZA659f5qJkF2b1MyVn1MPzDh1x9VNCME8MFPftfC3R0xUqZG9TA"
    "wIosUFzQAbf2IK46Y55AOehhG-C2JOwHpwAABiAR_2tVYJhP6eaC4v31R3xrl19J1OHqkQDtYtZmqjOgyQ";

static void test_the_bytes_equal_those_of_pymacaroons(void **state)
{
    char text[MACAROON_TEXT_BYTES], caveat[160] = "spaces = ";
    Macaroon macaroon;
    (void)state;
    macaroon_mint(&macaroon, root_key, identifier);
    macaroon_write(&macaroon, text);
    assert_string_equal(text, plain);
    memset(caveat + strlen(caveat), 'x', 150);
    assert_true(macaroon_add_caveat(&macaroon, dol_str("models = qwen*")));
    assert_true(macaroon_add_caveat(&macaroon, dol_str(caveat)));
    macaroon_write(&macaroon, text);
    assert_string_equal(text, narrowed);
    assert_null(macaroon_read(&macaroon, narrowed));
    assert_true(macaroon_verify(&macaroon, root_key));
    assert_int_equal(macaroon.caveat_count, 2);
    assert_string_equal(macaroon_read(&macaroon, third_party),
                        "third-party caveats are not supported");
}

static void test_the_largest_macaroon_can_be_read(void **state)
{
    static const size_t lengths[] = {0, 127, 128, 1000};
    char text[MACAROON_TEXT_BYTES], caveat[1000];
    Macaroon macaroon, copy;
    (void)state;
    memset(caveat, 'x', sizeof caveat);
    for (size_t i = 0; i < DOL_COUNT(lengths); i++) {
        macaroon_mint(&macaroon, root_key, identifier);
        for (size_t len = lengths[i] + 1; len-- > 0;)
            while (macaroon_add_caveat(&macaroon, (dol_String){caveat, len}))
                continue;
        macaroon_write(&macaroon, text);
        assert_null(macaroon_read(&copy, text));
        assert_true(macaroon_verify(&copy, root_key));
        assert_int_equal(copy.caveat_count, macaroon.caveat_count);
    }
}

/* Changes a byte, inserts a byte, or cuts out a range. */
static size_t mutate(const Macaroon *from, const uint32_t random[3], uint8_t *to)
{
    size_t at = random[0] % from->len, kind = random[1] % 3, inserted = kind != 2;
    size_t removed = kind == 2 ? 1 + random[2] % (from->len - at) : kind;
    memcpy(to, from->bytes, at);
    to[at] = from->bytes[at] ^ (uint8_t)(1 + random[2] % 255);
    memcpy(to + at + inserted, from->bytes + at + removed, from->len - at - removed);
    return from->len + inserted - removed;
}

/* Only the location is not signed. */
static void test_no_mutation_changes_the_meaning(void **state)
{
    Macaroon original, mutant;
    uint8_t bytes[MACAROON_MAX_BYTES], seed[randombytes_SEEDBYTES] = {0};
    char text[MACAROON_TEXT_BYTES];
    assert_null(macaroon_read(&original, narrowed));
    for (uint32_t i = 0; i < *(const uint32_t *)*state; i++) {
        uint32_t random[3];
        randombytes_buf_deterministic(random, sizeof random, memcpy(seed, &i, sizeof i));
        sodium_bin2base64(text, sizeof text, bytes, mutate(&original, random, bytes),
                          sodium_base64_VARIANT_URLSAFE_NO_PADDING);
        if (macaroon_read(&mutant, text) || !macaroon_verify(&mutant, root_key))
            continue;
        assert_true(dol_string_equal(mutant.identifier, original.identifier));
        assert_int_equal(mutant.caveat_count, original.caveat_count);
        for (size_t k = 0; k < original.caveat_count; k++)
            assert_true(dol_string_equal(mutant.caveats[k], original.caveats[k]));
    }
}

int main(int argc, char **argv)
{
    uint32_t mutations = argc > 1 && !strcmp(argv[1], "all") ? 10000000 : 20000;
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_the_bytes_equal_those_of_pymacaroons),
        cmocka_unit_test(test_the_largest_macaroon_can_be_read),
        cmocka_unit_test_prestate(test_no_mutation_changes_the_meaning, &mutations)};
    return sodium_init() < 0 || cmocka_run_group_tests(tests, NULL, NULL);
}
