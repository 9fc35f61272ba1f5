/* The rate limiter and the backoff, against figures from arithmetic. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "enr/base/common/backoff.h"
#include "enr/base/common/rate_limit.h"

/* Three tokens per second are no whole number of milliseconds each, so rounding would show. */
static void a_greedy_client_gets_the_burst_and_then_exactly_the_rate(void **state)
{
    const node_Rate rate = {.tokens = 3, .period_ms = 1000, .burst = 5};
    node_Bucket bucket = {0};
    uint64_t taken = 0;
    (void)state;
    for (uint64_t now = 0; now <= 1000000; now++) {
        while (node_bucket_take(&bucket, rate, now))
            taken++;
        assert_int_equal(taken, 5 + 3 * now / 1000);
    }
    assert_int_equal(node_bucket_tokens(&bucket, rate, UINT64_MAX / 2), 5);
}

static void a_debt_is_repaid_first(void **state)
{
    const node_Rate rate = {.tokens = 10000000000, .period_ms = 1000, .burst = 10000000000};
    const uint64_t now = 1800000000000;
    node_Bucket bucket = {0};
    (void)state;
    node_bucket_spend(&bucket, rate, now, 15000000001);
    assert_int_equal(node_bucket_tokens(&bucket, rate, now + 500), 0);
    assert_int_equal(node_bucket_tokens(&bucket, rate, now + 501), 9999999);
}

static void keys_are_independent_and_forgotten_when_full(void **state)
{
    const node_Rate rate = {.tokens = 4000, .period_ms = 1000, .burst = 2};
    node_Buckets buckets = {0};
    (void)state;
    for (uint64_t now = 0; now < 100; now++)
        for (int round = 0; round < 3; round++)
            for (uint64_t key = 1000 * now; key < 1000 * now + 100; key++)
                assert_int_equal(node_buckets_take(&buckets, key, rate, now), round < 2);
    assert_true(buckets.capacity <= 512);
    node_buckets_free(&buckets);
}

static void a_backoff_doubles_within_its_bounds(void **state)
{
    const uint64_t expected[] = {100, 200, 400, 800, 1001, 1001};
    uint64_t delay_ms = 0;
    (void)state;
    for (size_t i = 0; i < sizeof expected / sizeof *expected; i++)
        assert_int_equal(delay_ms = node_backoff(delay_ms, 100, 1001), expected[i]);
    assert_int_equal(node_backoff(UINT64_MAX, 1, UINT64_MAX), UINT64_MAX);
    assert_int_equal(node_backoff(0, 100, 50), 50);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_greedy_client_gets_the_burst_and_then_exactly_the_rate),
        cmocka_unit_test(a_debt_is_repaid_first),
        cmocka_unit_test(keys_are_independent_and_forgotten_when_full),
        cmocka_unit_test(a_backoff_doubles_within_its_bounds)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
