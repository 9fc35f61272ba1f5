#include "enr/platform/tlog/chain.h"

#include "enr/base/os/files.h"
#include "enr/platform/tlog/inner.h"

#include <errno.h>

enum { STATE_BYTES = 8 + TLOG_HASH_BYTES, KEY_DIGITS = 2 * TLOG_HASH_BYTES };

void tlog_chain_add(tlog_Chain *chain, const uint8_t *frame, size_t len)
{
    crypto_auth_hmacsha256_state state;
    crypto_auth_hmacsha256_init(&state, chain->key.bytes, TLOG_HASH_BYTES);
    crypto_auth_hmacsha256_update(&state, chain->value.bytes, TLOG_HASH_BYTES);
    crypto_auth_hmacsha256_update(&state, frame, len);
    crypto_auth_hmacsha256_final(&state, chain->value.bytes);
    chain->count++;
}

void tlog_chain_advance(tlog_Chain *chain)
{
    tlog_Chain next = {.step = chain->step + 1};
    crypto_hash_sha256(next.key.bytes, chain->key.bytes, TLOG_HASH_BYTES);
    *chain = next;
    sodium_memzero(&next, sizeof next);
}

bool tlog_chain_write(const tlog_Store *store, const tlog_Chain *chain)
{
    char path[TLOG_PATH_BYTES];
    uint8_t state[STATE_BYTES];
    node_store_le(state, chain->step, 8);
    memcpy(state + 8, &chain->key, TLOG_HASH_BYTES);
    bool ok = tlog_write(tlog_path(path, store->directory, "chain"), state, sizeof state, true);
    sodium_memzero(state, sizeof state);
    return ok;
}

bool tlog_chain_save(tlog_Store *store, const tlog_Chain *chain)
{
    if (!store->saves_later)
        return tlog_chain_write(store, chain) || tlog_fail_io(store, "write to", store->directory);
    store->chain = *chain;
    store->is_chain_unsaved = true;
    tlog_changed(store);
    return true;
}

static void erase(node_Bytes *secret)
{
    if (secret->len)
        sodium_memzero(secret->data, secret->len);
    node_bytes_free(secret);
}

static bool first_key(tlog_Store *store, const char *path, tlog_Hash *key)
{
    char text[KEY_DIGITS + 1];
    node_Bytes file;
    if (os_read_file(path, sizeof text, &file)) {
        bool ok = file.len >= KEY_DIGITS &&
                  node_from_hex((char *)file.data, KEY_DIGITS, key->bytes, TLOG_HASH_BYTES);
        erase(&file);
        return ok || tlog_fail(store, "%s is not a key; remove it to generate a new key", path);
    }
    if (errno != ENOENT)
        return tlog_fail_io(store, "read", path);
    randombytes_buf(key->bytes, TLOG_HASH_BYTES);
    sodium_bin2hex(text, sizeof text, key->bytes, TLOG_HASH_BYTES);
    text[KEY_DIGITS] = '\n';
    bool ok = tlog_write(path, text, sizeof text, true) || tlog_fail_io(store, "write", path);
    sodium_memzero(text, sizeof text);
    return ok;
}

bool tlog_chain_load(tlog_Store *store, const char *data_directory, tlog_Chain *chain)
{
    char path[TLOG_PATH_BYTES];
    node_Bytes file;
    *chain = (tlog_Chain){0};
    if (!os_read_file(tlog_path(path, store->directory, "chain"), STATE_BYTES, &file) &&
        errno != ENOENT && errno != EFBIG)
        return tlog_fail_io(store, "read", path);
    bool is_valid = file.len == STATE_BYTES;
    if (is_valid) {
        chain->step = node_load_le(file.data, 8);
        memcpy(&chain->key, file.data + 8, TLOG_HASH_BYTES);
    }
    erase(&file);
    if (is_valid)
        return true;
    if (!first_key(store, tlog_path(path, data_directory, "audit.key"), &chain->key))
        return false;
    tlog_chain_advance(chain);
    return tlog_chain_save(store, chain);
}
