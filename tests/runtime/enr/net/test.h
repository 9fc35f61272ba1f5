/* The cmocka fixture of the tests that use hosts.h. */
#ifndef ENR_TESTS_NET_TEST_H
#define ENR_TESTS_NET_TEST_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "hosts.h"

#include <stdlib.h>
#include <string.h>

static inline int set_up(void **state)
{
    *state = world_new();
    return 0;
}

static inline int tear_down(void **state)
{
    world_free(*state);
    return 0;
}

#define WORLD_TEST(function) cmocka_unit_test_setup_teardown(function, set_up, tear_down)

static inline void assert_bytes(const node_Bytes *bytes, const char *text)
{
    assert_int_equal(bytes->len, strlen(text));
    if (bytes->len)
        assert_memory_equal(bytes->data, text, bytes->len);
}

static inline void send_text(Host *from, const Host *to, const char *text)
{
    assert_true(node_link_send(from->links, host_peer(from, to), 1, text, strlen(text)));
}

#endif
