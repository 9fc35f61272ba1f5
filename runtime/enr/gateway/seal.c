#include "enr/gateway/seal.h"

#include "enr/core/format.h"

static const char purpose[] = "decision";

/* Returns the bytes to sign: the packed record without its seal. */
static dol_String sealed_part(dol_Context *ctx, const gateway_balancer_Record *record)
{
    gateway_balancer_Record bare = *record;
    bare.seal.some = false;
    return core_signed_bytes(ctx, &gateway_balancer_Record_type, &bare);
}

void gateway_seal(dol_Context *ctx, const node_Identity *identity, gateway_Digits *digits,
                  gateway_balancer_Record *record)
{
    uint8_t signature[NODE_SIGNATURE];
    dol_String part = sealed_part(ctx, record);
    node_sign(identity, purpose, (const uint8_t *)part.data, part.len, signature);
    sodium_bin2hex(digits->key, sizeof digits->key, identity->key.ed25519, NODE_KEY);
    sodium_bin2hex(digits->signature, sizeof digits->signature, signature, NODE_SIGNATURE);
    record->seal.some = true;
    record->seal.value = (gateway_balancer_Seal){dol_str(digits->key), dol_str(digits->signature)};
}

gateway_Sealed gateway_sealed(dol_Context *ctx, const gateway_balancer_Record *record)
{
    uint8_t key[NODE_KEY], signature[NODE_SIGNATURE];
    const gateway_balancer_Seal *seal = &record->seal.value;
    if (!record->seal.some)
        return SEAL_MISSING;
    dol_String part = sealed_part(ctx, record);
    if (!node_from_hex(seal->key.data, seal->key.len, key, NODE_KEY) ||
        !node_from_hex(seal->signature.data, seal->signature.len, signature, NODE_SIGNATURE) ||
        !node_signed(key, purpose, (const uint8_t *)part.data, part.len, signature))
        return SEAL_WRONG;
    return SEAL_GOOD;
}

void gateway_hash_line(const char *line, size_t len, char hex[GATEWAY_LINE_HASH_BYTES])
{
    uint8_t hash[crypto_hash_sha256_BYTES];
    crypto_hash_sha256(hash, (const uint8_t *)line, len - (len && line[len - 1] == '\n'));
    sodium_bin2hex(hex, GATEWAY_LINE_HASH_BYTES, hash, sizeof hash);
}
