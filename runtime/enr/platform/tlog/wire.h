/* Encodes and decodes the fields of replication messages. Integers are little-endian. */
#ifndef ENR_TLOG_WIRE_H
#define ENR_TLOG_WIRE_H

#include "enr/platform/tlog/checkpoint.h"

/* Untrusted input. After a read has failed, all further reads fail and yield zeros. */
typedef struct tlog_Reader {
    const uint8_t *data;
    size_t len;
    bool has_failed;
} tlog_Reader;

/* A log, a size and the root at that size. */
typedef struct tlog_Position {
    tlog_Name name;
    uint64_t size;
    tlog_Hash root;
} tlog_Position;

void tlog_put_number(node_Bytes *bytes, uint64_t number, unsigned size);
void tlog_put_block(node_Bytes *bytes, const void *data, size_t len); /* with a 4-byte length */
void tlog_put_proof(node_Bytes *bytes, const tlog_Proof *proof);
void tlog_put_position(node_Bytes *bytes, const tlog_Position *position);

void tlog_get_bytes(tlog_Reader *reader, void *to, size_t len);
uint64_t tlog_get_number(tlog_Reader *reader, unsigned size);
tlog_Reader tlog_get_block(tlog_Reader *reader);
void tlog_get_proof(tlog_Reader *reader, tlog_Proof *proof);
tlog_Position tlog_get_position(tlog_Reader *reader);
/* Whether all reads have succeeded and no input is left. */
bool tlog_is_complete(const tlog_Reader *reader);

#endif
