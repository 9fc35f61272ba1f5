/* The layout of files/ in the data directory, and its blocking I/O. The functions may be called
   from any thread. Those that return bool set errno if they fail. */
#ifndef ENR_FILES_STORE_H
#define ENR_FILES_STORE_H

#include "enr/platform/config/config.h"
#include "enr/files/hash.h"

/* Each file in the store is named by a hash and one of these suffixes. */
#define FILES_COMPLETE ""
#define FILES_PARTIAL ".part" /* has the full size; the manifest tells which chunks it has */
#define FILES_MANIFEST ".manifest"
#define FILES_TRASH ".trash" /* awaits deletion, which takes long for a large file */
/* The command line writes these two. Their hash is that of the source's name. */
#define FILES_INCOMING ".incoming"
#define FILES_VALIDATOR ".validator" /* the ETag with which a download may be resumed */

/* A file as the signed logs describe it. */
typedef struct files_Content {
    blobs_Name hash, manifest;
    uint64_t key; /* see file_key in specs/files/registry.dol */
    uint64_t size;
    uint32_t chunk_bytes, chunks;
} files_Content;

typedef struct files_Stored {
    blobs_Name hash;
    uint64_t size;
    bool is_complete;
} files_Stored;

typedef struct files_Listing {
    node_Bytes copies;                /* of files_Stored, at most one for each hash */
    uint64_t total_bytes, free_bytes; /* of the file system */
} files_Listing;

/* Returns `path`. Without a hash, that is the store's own path. */
const char *files_path(const char *directory, const blobs_Name *hash, const char *suffix,
                       char path[NODE_PATH]);
bool files_create_store(const char *directory); /* succeeds if it exists */
/* Lists the copies. Deletes the trash, and what was abandoned more than a day ago. */
bool files_list(const char *directory, files_Listing *listing);
/* Moves a copy, complete or not, to the trash. */
void files_discard(const char *directory, const blobs_Name *hash);

/* Fills in `key`, `chunk_bytes` and `chunks` from `hash` and `size`, which must be a valid size. */
void files_derive(files_Content *content);
uint32_t files_chunk_len(const files_Content *content, uint32_t index);
/* Reads a manifest into a new buffer. A damaged one fails with EBADMSG. */
bool files_load_manifest(const char *directory, const files_Content *content, node_Bytes *manifest);
bool files_matches(const node_Bytes *manifest, uint32_t index, const node_Bytes *chunk);

/* Replaces the contents of `chunk`. A file that is too short fails with EBADMSG. */
bool files_read_chunk(int file, const files_Content *content, uint32_t index, node_Bytes *chunk);
/* Also starts the write-back, so that no later fsync of the node has to wait for gigabytes. */
bool files_write_at(int file, const void *data, size_t len, uint64_t offset);

#endif
