/* Tests the signatures of the file `network`. */
#include "enr/platform/identity/network.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

/* Returns the defect of a second generation that names `founder` and is signed by `signer`. */
static const char *defect_of(const node_Identity *founder, const node_Identity *signer)
{
    node_Network *network = node_alloc(1, sizeof *network);
    node_Bytes text = {0};
    network->recoveries = 1;
    network->founder = founder->key;
    network->founder_name[0] = 'a';
    node_id_of(&founder->key, network->founder_id);
    node_sign_network(network, signer, signer);
    node_write_network(network, &text);
    node_bytes_append(&text, "", 1);
    const char *defect = node_read_network((const char *)text.data, network);
    node_bytes_free(&text);
    free(network);
    return defect;
}

static void a_generation_cannot_name_another_nodes_key_as_its_founder(void **state)
{
    node_Identity member, thief;
    (void)state;
    node_identity_begin(&member, (uint8_t[NODE_SEED]){1});
    node_identity_begin(&thief, (uint8_t[NODE_SEED]){2});
    assert_null(defect_of(&member, &member));
    const char *defect = defect_of(&member, &thief);
    assert_non_null(defect);
    assert_string_equal(defect, "the founder's signature is invalid");
    node_identity_end(&member);
    node_identity_end(&thief);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_generation_cannot_name_another_nodes_key_as_its_founder)};
    return sodium_init() < 0 || cmocka_run_group_tests(tests, NULL, NULL);
}
