#include "enr/files/partial.h"

#include "enr/base/os/files.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static const char *path_of(const files_Partial *partial, const char *suffix, char path[NODE_PATH])
{
    return files_path(partial->directory, &partial->content.hash, suffix, path);
}

bool files_partial_open(files_Partial *partial)
{
    char path[NODE_PATH];
    off_t size = (off_t)partial->content.size;
    if (!files_create_store(partial->directory))
        return false;
    /* A damaged copy was read-only, and may belong to root. Then it has to be fetched anew. */
    if (chmod(path_of(partial, FILES_PARTIAL, path), 0644) != 0 && errno == EPERM)
        unlink(path);
    partial->file = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0644);
    if (partial->file < 0 || !os_preallocate(partial->file, partial->content.size) ||
        ftruncate(partial->file, size) != 0)
        return false;
    files_load_manifest(partial->directory, &partial->content, &partial->manifest);
    partial->hasher = files_hasher_new();
    return true;
}

void files_partial_close(files_Partial *partial)
{
    if (partial->file >= 0)
        close(partial->file);
    if (partial->hasher)
        files_hasher_finish(partial->hasher);
    node_bytes_free(&partial->manifest);
    node_bytes_free(&partial->buffer);
}

files_Verdict files_partial_put_manifest(files_Partial *partial, const node_Bytes *manifest)
{
    char path[NODE_PATH];
    blobs_Name found = blobs_name_of(manifest);
    assert(!partial->manifest.len);
    if (strcmp(found.hex, partial->content.manifest.hex) != 0)
        return FILES_WRONG;
    if (!os_write_file(path_of(partial, FILES_MANIFEST, path), manifest->data, manifest->len, 0600))
        return FILES_IO_ERROR;
    node_bytes_append(&partial->manifest, manifest->data, manifest->len);
    return FILES_RIGHT;
}

/* Saves reading a chunk again if it is the next in order. */
static void hash_if_next(files_Partial *partial, uint32_t index, const node_Bytes *chunk)
{
    if (index != partial->hashed)
        return;
    files_hasher_add(partial->hasher, chunk->data, chunk->len);
    partial->hashed++;
}

files_Verdict files_partial_put_chunk(files_Partial *partial, uint32_t index,
                                      const node_Bytes *chunk)
{
    if (!files_matches(&partial->manifest, index, chunk))
        return FILES_WRONG;
    if (!files_write_at(partial->file, chunk->data, chunk->len,
                        (uint64_t)index * partial->content.chunk_bytes))
        return FILES_IO_ERROR;
    hash_if_next(partial, index, chunk);
    return FILES_RIGHT;
}

files_Verdict files_partial_check(files_Partial *partial, uint32_t index)
{
    off_t offset = (off_t)index * (off_t)partial->content.chunk_bytes;
    off_t data = lseek(partial->file, offset, SEEK_DATA);
    /* Space that was allocated but never written is a hole, and not worth hashing. */
    if (data > offset || (data < 0 && errno == ENXIO) ||
        !files_read_chunk(partial->file, &partial->content, index, &partial->buffer) ||
        !files_matches(&partial->manifest, index, &partial->buffer))
        return FILES_WRONG;
    hash_if_next(partial, index, &partial->buffer);
    return FILES_RIGHT;
}

bool files_partial_hash_next(files_Partial *partial)
{
    if (!files_read_chunk(partial->file, &partial->content, partial->hashed, &partial->buffer))
        return false;
    hash_if_next(partial, partial->hashed, &partial->buffer);
    return true;
}

files_Verdict files_partial_finish(files_Partial *partial)
{
    char from[NODE_PATH], to[NODE_PATH];
    assert(partial->hashed == partial->content.chunks);
    blobs_Name found = files_hasher_finish(partial->hasher);
    partial->hasher = NULL;
    if (strcmp(found.hex, partial->content.hash.hex) != 0)
        return FILES_WRONG;
    bool ok =
        fchmod(partial->file, 0444) == 0 && os_sync(partial->file) &&
        rename(path_of(partial, FILES_PARTIAL, from), path_of(partial, FILES_COMPLETE, to)) == 0 &&
        os_sync_directory(to) && os_sync_path(partial->directory); /* the store may be new */
    return ok ? FILES_RIGHT : FILES_IO_ERROR;
}
