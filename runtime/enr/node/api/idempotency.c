#include "enr/node/api/idempotency.h"

#include "util/num.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define ISSUED_PREFIX "enr-"
enum { RANDOM_BYTES = 16, HASH_BYTES = 16 };

/* Reads the stamp and the region of a key that a node has issued. Leaves `id` unchanged if the key
   has another form. */
static void read_issued(const char *text, enr_idempotency_IdempotencyKey *id)
{
    uint64_t stamp, region = 0;
    if (strncmp(text, ISSUED_PREFIX, strlen(ISSUED_PREFIX)) != 0)
        return;
    text += strlen(ISSUED_PREFIX);
    size_t digits = strspn(text, "0123456789");
    if (text[digits] != '-' || !num_u64(text, digits, &stamp) ||
        strspn(text + digits + 1, "0123456789abcdef") != 2 * RANDOM_BYTES)
        return;
    text += digits + 1 + 2 * RANDOM_BYTES;
    if (*text && (*text != '-' || !num_u64(text + 1, strlen(text + 1), &region)))
        return;
    id->stamp = stamp;
    id->region.some = *text != 0;
    id->region.value.value = region;
}

bool api_parse_key(http_Request *request, const char *place, const char *text, api_Key *key)
{
    uint8_t hash[HASH_BYTES];
    if (!client_is_key(text)) {
        http_fail(request, 400, "invalid_key", "%s: %s", place, CLIENT_KEY_SYNTAX);
        return false;
    }
    *key = (api_Key){0};
    snprintf(key->text, sizeof key->text, "%s", text);
    crypto_generichash(hash, sizeof hash, (const uint8_t *)text, strlen(text), NULL, 0);
    key->value.id.high = node_load_le(hash, 8);
    key->value.id.low = node_load_le(hash + 8, 8);
    read_issued(text, &key->value.id);
    return true;
}

bool api_issue_key(node_Api *api, http_Request *request, uint64_t purchase, api_Key *key)
{
    uint8_t random[RANDOM_BYTES];
    char hex[2 * RANDOM_BYTES + 1], text[CLIENT_KEY_BYTES];
    const node_node_Node *state = core_state(api->node->mesh);
    const dol_Option_enr_core_Credits amount = {purchase > 0, {purchase}};
    enr_idempotency_IdempotencyKey id;
    bool ok =
        economy_economy_Economy_new_key_try(api->ctx, &state->economy, amount, &state->mesh, &id);
    dol_context_reset(api->ctx);
    if (!ok) {
        http_fail(request, 500, "internal_error", "cannot create an idempotency key");
        return false;
    }
    randombytes_buf(random, sizeof random);
    sodium_bin2hex(hex, sizeof hex, random, sizeof random);
    size_t len = (size_t)snprintf(text, sizeof text, ISSUED_PREFIX "%" PRIu64 "-%s", id.stamp, hex);
    if (id.region.some)
        snprintf(text + len, sizeof text - len, "-%" PRIu64, id.region.value.value);
    return api_parse_key(request, "key", text, key);
}

bool api_read_key(node_Api *api, http_Request *request, uint64_t purchase, api_Key *key)
{
    const char *text = http_header(request, API_KEY_HEADER);
    /* A client that passes its key in the wrong place must not lose the protection silently. */
    if (http_query(request, "id") || http_query(request, "key")) {
        http_fail(request, 400, "invalid_parameter",
                  "pass the idempotency key in the header " API_KEY_HEADER ", not as a parameter");
        return false;
    }
    if (text ? !api_parse_key(request, "header " API_KEY_HEADER, text, key)
             : !api_issue_key(api, request, purchase, key))
        return false;
    key->value.is_fresh = !text;
    api_digest(key, http_path(request), 0);
    return true;
}

void api_digest(api_Key *key, const char *string, uint64_t integer)
{
    uint8_t chain[crypto_shorthash_KEYBYTES], hash[crypto_shorthash_BYTES];
    node_store_le(chain, key->value.digest, 8);
    node_store_le(chain + 8, integer, 8);
    crypto_shorthash(hash, (const uint8_t *)string, strlen(string), chain);
    key->value.digest = node_load_le(hash, 8);
}
