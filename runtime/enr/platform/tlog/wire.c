#include "enr/platform/tlog/wire.h"

#include <assert.h>
#include <string.h>

void tlog_put_number(node_Bytes *bytes, uint64_t number, unsigned size)
{
    uint8_t encoded[8];
    node_store_le(encoded, number, size);
    node_bytes_append(bytes, encoded, size);
}

void tlog_put_block(node_Bytes *bytes, const void *data, size_t len)
{
    assert(len <= UINT32_MAX);
    tlog_put_number(bytes, len, 4);
    node_bytes_append(bytes, data, len);
}

void tlog_put_proof(node_Bytes *bytes, const tlog_Proof *proof)
{
    tlog_put_number(bytes, proof->count, 1);
    node_bytes_append(bytes, proof->hashes, proof->count * sizeof(tlog_Hash));
}

void tlog_put_position(node_Bytes *bytes, const tlog_Position *position)
{
    uint8_t author[NODE_ID / 2] = {0};
    node_from_hex(position->name.author, NODE_ID, author, sizeof author);
    node_bytes_append(bytes, author, sizeof author);
    tlog_put_number(bytes, position->name.life, 8);
    tlog_put_number(bytes, position->name.type, 1);
    tlog_put_number(bytes, position->size, 8);
    node_bytes_append(bytes, &position->root, sizeof position->root);
}

static tlog_Reader take(tlog_Reader *reader, size_t len)
{
    reader->has_failed |= len > reader->len;
    if (reader->has_failed)
        return (tlog_Reader){reader->data, 0, true};
    tlog_Reader taken = {reader->data, len, false};
    reader->data += len;
    reader->len -= len;
    return taken;
}

void tlog_get_bytes(tlog_Reader *reader, void *to, size_t len)
{
    tlog_Reader taken = take(reader, len);
    if (taken.has_failed)
        memset(to, 0, len);
    else
        memcpy(to, taken.data, len);
}

uint64_t tlog_get_number(tlog_Reader *reader, unsigned size)
{
    uint8_t encoded[8];
    assert(size <= sizeof encoded);
    tlog_get_bytes(reader, encoded, size);
    return node_load_le(encoded, size);
}

tlog_Reader tlog_get_block(tlog_Reader *reader)
{
    return take(reader, (size_t)tlog_get_number(reader, 4));
}

void tlog_get_proof(tlog_Reader *reader, tlog_Proof *proof)
{
    size_t count = (size_t)tlog_get_number(reader, 1);
    reader->has_failed |= count > TLOG_MAX_PROOF_HASHES;
    proof->count = reader->has_failed ? 0 : count;
    tlog_get_bytes(reader, proof->hashes, proof->count * sizeof(tlog_Hash));
}

tlog_Position tlog_get_position(tlog_Reader *reader)
{
    tlog_Position position = {0};
    uint8_t author[NODE_ID / 2];
    tlog_get_bytes(reader, author, sizeof author);
    sodium_bin2hex(position.name.author, sizeof position.name.author, author, sizeof author);
    position.name.life = tlog_get_number(reader, 8);
    uint64_t type = tlog_get_number(reader, 1);
    reader->has_failed |= type >= TLOG_TYPES;
    position.name.type = type == TLOG_AUDIT ? TLOG_AUDIT : TLOG_SHARED;
    position.size = tlog_get_number(reader, 8);
    tlog_get_bytes(reader, &position.root, sizeof position.root);
    return position;
}

bool tlog_is_complete(const tlog_Reader *reader)
{
    return !reader->has_failed && !reader->len;
}
