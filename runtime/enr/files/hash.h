/* SHA-256 for large files. The functions may be called from any thread. */
#ifndef ENR_FILES_HASH_H
#define ENR_FILES_HASH_H

#include "enr/platform/blobs/store.h"

enum { FILES_HASH_BYTES = 32 };

typedef struct CryptoSha256 files_Hasher;

void files_hash(const void *data, size_t len, uint8_t hash[FILES_HASH_BYTES]);

files_Hasher *files_hasher_new(void);
void files_hasher_add(files_Hasher *hasher, const void *data, size_t len);
blobs_Name files_hasher_finish(files_Hasher *hasher); /* also frees the hasher */

#endif
