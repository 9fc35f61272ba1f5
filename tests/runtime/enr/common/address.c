/* The syntax of endpoints, and the settings that `enr init` and `enr join` derive from them. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "enr/platform/net/interfaces.h"

#include <string.h>

static struct sockaddr_in6 parse(const char *text)
{
    struct sockaddr_in6 address;
    assert_true(node_read_address(text, &address));
    return address;
}

static void test_endpoints(void **state)
{
    static const char *const invalid[] = {"",        ":7946",  "host:",     "host:0",  "host:65536",
                                          "host:+1", "10.0.1", "1.2.3.256", "fd00::1", "[fd00::1",
                                          "[host]",  "a b",    "a\"b",      "a,b"};
    char host[NODE_ENDPOINT_BYTES], long_name[400] = "";
    uint16_t port;
    (void)state;
    assert_true(node_split_endpoint("pi-one.local", host, &port));
    assert_string_equal(host, "pi-one.local");
    assert_int_equal(port, NODE_DEFAULT_PORT);
    assert_true(node_split_endpoint("[fd00::1]:65535", host, &port));
    assert_string_equal(host, "fd00::1");
    assert_int_equal(port, 65535);
    for (size_t i = 0; i < sizeof invalid / sizeof *invalid; i++)
        if (node_is_endpoint(invalid[i]))
            fail_msg("\"%s\" was accepted", invalid[i]);
    assert_false(node_is_endpoint(memset(long_name, 'a', sizeof long_name - 1)));
}

static void test_ipv4_needs_no_ipv6_socket(void **state)
{
    struct sockaddr_in6 address = parse("10.0.0.1:7946");
    struct sockaddr_storage storage;
    (void)state;
    assert_int_equal(node_socket_address(&address, &storage), sizeof(struct sockaddr_in));
    assert_int_equal(storage.ss_family, AF_INET);
    struct sockaddr_in6 back = node_address_of((struct sockaddr *)&storage);
    assert_true(node_is_same_address(&address, &back));
}

static void test_unicast(void **state)
{
    static const char *const others[] = {"0.0.0.0:1",   "[::]:1",      "224.0.0.1:1",
                                         "[fe80::1]:1", "[ff02::1]:1", "255.255.255.255:1",
                                         "10.0.0.1:0"};
    struct sockaddr_in6 address = parse("[fd00::1]:1");
    (void)state;
    assert_true(node_is_unicast(&address));
    for (size_t i = 0; i < sizeof others / sizeof *others; i++) {
        address = parse(others[i]);
        assert_false(node_is_unicast(&address));
    }
}

static void test_resolve_list(void **state)
{
    node_Addresses addresses;
    struct sockaddr_in6 second = parse("[fd00::1]:9");
    (void)state;
    assert_null(node_resolve("10.0.0.1,[fd00::1]:9,10.0.0.1:7946", &addresses));
    assert_int_equal(addresses.count, 2);
    assert_true(node_is_same_address(&addresses.list[1], &second));
    assert_non_null(node_resolve("10.0.0.1,", &addresses));
}

static void test_settings(void **state)
{
    char toml[NODE_ADDRESS_SETTINGS_BYTES];
    (void)state;
    assert_null(node_address_settings(NULL, "a,10.0.0.1:9", toml));
    assert_non_null(strstr(toml, "listen_address = \"0.0.0.0:7946\"\n"));
    assert_non_null(strstr(toml, "seed_addresses = [\"a\", \"10.0.0.1:9\"]\n"));
    assert_null(node_address_settings("127.0.0.1:9", NULL, toml));
    assert_non_null(strstr(toml, "listen_address = \"127.0.0.1:9\"\n"));
    assert_null(strstr(toml, "advertise"));
    assert_null(node_address_settings("203.0.113.9:9", NULL, toml));
    assert_non_null(strstr(toml, "listen_address = \"0.0.0.0:9\"\n"));
    assert_non_null(strstr(toml, "advertise_addresses = [\"203.0.113.9:9\"]\n"));
    assert_non_null(node_address_settings("a\"\n", NULL, toml));
    assert_non_null(node_address_settings(NULL, "0.0.0.0:7946", toml));
}

static void test_loopback_is_announced_only_on_purpose(void **state)
{
    static node_Config config;
    node_Addresses local = {.list = {parse("10.0.0.1:7946")}, .count = 1};
    node_Endpoints endpoints;
    (void)state;
    config.address = parse("0.0.0.0:7946");
    node_own_endpoints(&config, &local, &endpoints);
    assert_int_equal(endpoints.count, 1);
    memcpy(config.seeds[config.seed_count++], "localhost:8000", sizeof "localhost:8000");
    node_own_endpoints(&config, &local, &endpoints);
    assert_int_equal(endpoints.count, 2);
    assert_string_equal(endpoints.list[1], "127.0.0.1:7946");
}

static void test_public(void **state)
{
    static const char *const local[] = {
        "0.0.0.0:1",         "10.9.8.7:1",          "100.127.0.1:1",      "127.8.0.1:1",
        "169.254.169.254:1", "172.31.0.1:1",        "192.168.1.1:1",      "255.255.255.255:1",
        "[::1]:1",           "[::ffff:10.0.0.1]:1", "[64:ff9b::a00:1]:1", "[2002:a00:1::]:1",
        "[fd00::1]:1",       "[fe80::1]:1"};
    static const char *const global[] = {"9.9.9.9:1", "100.128.0.1:1", "172.32.0.1:1",
                                         "[2620:fe::fe]:1"};
    (void)state;
    for (size_t i = 0; i < sizeof local / sizeof *local; i++)
        assert_false(node_is_public((struct sockaddr *)(struct sockaddr_in6[]){parse(local[i])}));
    for (size_t i = 0; i < sizeof global / sizeof *global; i++)
        assert_true(node_is_public((struct sockaddr *)(struct sockaddr_in6[]){parse(global[i])}));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_endpoints),
        cmocka_unit_test(test_ipv4_needs_no_ipv6_socket),
        cmocka_unit_test(test_unicast),
        cmocka_unit_test(test_public),
        cmocka_unit_test(test_resolve_list),
        cmocka_unit_test(test_settings),
        cmocka_unit_test(test_loopback_is_announced_only_on_purpose)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
