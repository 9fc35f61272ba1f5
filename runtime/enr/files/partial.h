/* A copy that is being assembled from chunks in any order. The functions block. Those that return
   bool set errno if they fail. */
#ifndef ENR_FILES_PARTIAL_H
#define ENR_FILES_PARTIAL_H

#include "enr/files/store.h"

typedef struct files_Partial {
    const char *directory;
    files_Content content;
    int file;            /* or -1 */
    node_Bytes manifest; /* empty until it is known */
    files_Hasher *hasher;
    uint32_t hashed; /* the number of leading chunks that `hasher` has got */
    node_Bytes buffer;
} files_Partial;

typedef enum files_Verdict { FILES_RIGHT, FILES_WRONG, FILES_IO_ERROR } files_Verdict;

/* Opens or creates the copy, allocates all of its space, and loads its manifest if there is one.
   `directory` and `content` must be set, `file` must be -1, and the rest zero. */
bool files_partial_open(files_Partial *partial);
void files_partial_close(files_Partial *partial); /* does not delete anything */

/* These functions store the data only if its hash is right. A chunk needs the manifest. */
files_Verdict files_partial_put_manifest(files_Partial *partial, const node_Bytes *manifest);
files_Verdict files_partial_put_chunk(files_Partial *partial, uint32_t index,
                                      const node_Bytes *chunk);
/* Finds out whether an earlier download has left this chunk. */
files_Verdict files_partial_check(files_Partial *partial, uint32_t index);

/* Hashes the chunk `hashed`, which must be present. */
bool files_partial_hash_next(files_Partial *partial);
/* Makes the copy complete, durably, if the hash of all chunks is right. */
files_Verdict files_partial_finish(files_Partial *partial);

#endif
