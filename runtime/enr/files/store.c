#include "enr/files/store.h"

#include "enr/core/json.h"
#include "enr/base/os/files.h"

#include <files/registry.h>

#include <assert.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <time.h>
#include <unistd.h>

enum { ABANDONED_S = 24 * 60 * 60 };

const char *files_path(const char *directory, const blobs_Name *hash, const char *suffix,
                       char path[NODE_PATH])
{
    if (snprintf(path, NODE_PATH, "%s/files%s%s%s", directory, hash ? "/" : "",
                 hash ? hash->hex : "", suffix) >= NODE_PATH)
        *path = 0; /* every use of it fails, whereas a truncated path could name another file */
    return path;
}

bool files_create_store(const char *directory)
{
    char path[NODE_PATH];
    return mkdir(files_path(directory, NULL, "", path), 0700) == 0 || errno == EEXIST;
}

/* ---- listing ---- */

static bool exists(const char *directory, const blobs_Name *hash, const char *suffix)
{
    char path[NODE_PATH];
    return access(files_path(directory, hash, suffix, path), F_OK) == 0;
}

static void list_entry(const char *directory, int store, const char *name, files_Listing *listing)
{
    files_Stored copy = {0};
    struct stat info;
    if (!blobs_parse_name(name, strnlen(name, BLOBS_NAME_DIGITS), &copy.hash) ||
        fstatat(store, name, &info, 0) != 0 || !S_ISREG(info.st_mode))
        return;
    const char *suffix = name + BLOBS_NAME_DIGITS;
    bool is_partial = !strcmp(suffix, FILES_PARTIAL);
    bool is_staged = !strcmp(suffix, FILES_INCOMING) || !strcmp(suffix, FILES_VALIDATOR);
    copy.is_complete = !strcmp(suffix, FILES_COMPLETE);
    copy.size = (uint64_t)info.st_size;
    if (!strcmp(suffix, FILES_TRASH) || (is_staged && time(NULL) - info.st_mtime > ABANDONED_S) ||
        (is_partial && exists(directory, &copy.hash, FILES_COMPLETE)))
        unlinkat(store, name, 0);
    else if (copy.is_complete || is_partial)
        node_bytes_append(&listing->copies, &copy, sizeof copy);
}

bool files_list(const char *directory, files_Listing *listing)
{
    char path[NODE_PATH];
    struct statvfs space;
    *listing = (files_Listing){0};
    DIR *store = opendir(files_path(directory, NULL, "", path));
    if (!store && errno != ENOENT)
        return false;
    for (const struct dirent *entry; store && (entry = readdir(store));)
        list_entry(directory, dirfd(store), entry->d_name, listing);
    if (statvfs(store ? path : directory, &space) == 0) {
        listing->total_bytes = (uint64_t)space.f_blocks * space.f_frsize;
        listing->free_bytes = (uint64_t)space.f_bavail * space.f_frsize;
    }
    if (store)
        closedir(store);
    return true;
}

void files_discard(const char *directory, const blobs_Name *hash)
{
    char path[NODE_PATH], trash[NODE_PATH];
    files_path(directory, hash, FILES_TRASH, trash);
    unlink(files_path(directory, hash, FILES_MANIFEST, path));
    rename(files_path(directory, hash, FILES_PARTIAL, path), trash);
    rename(files_path(directory, hash, FILES_COMPLETE, path), trash);
}

/* ---- chunks ---- */

void files_derive(files_Content *content)
{
    dol_Context *memory = core_new_memory();
    uint64_t chunk_bytes;
    if (!files_registry_file_key_try(memory, dol_str(content->hash.hex), &content->key) ||
        !files_registry_chunk_bytes_try(memory, content->size, &chunk_bytes))
        abort(); /* out of memory is fatal, as in node_alloc */
    content->chunk_bytes = (uint32_t)chunk_bytes;
    content->chunks = (uint32_t)((content->size + chunk_bytes - 1) / chunk_bytes);
    dol_context_free(memory);
}

uint32_t files_chunk_len(const files_Content *content, uint32_t index)
{
    assert(index < content->chunks);
    uint64_t rest = content->size - (uint64_t)index * content->chunk_bytes;
    return rest < content->chunk_bytes ? (uint32_t)rest : content->chunk_bytes;
}

bool files_load_manifest(const char *directory, const files_Content *content, node_Bytes *manifest)
{
    char path[NODE_PATH];
    size_t len = (size_t)content->chunks * FILES_HASH_BYTES;
    if (!os_read_file(files_path(directory, &content->hash, FILES_MANIFEST, path), len, manifest))
        return false;
    blobs_Name found = blobs_name_of(manifest);
    if (manifest->len == len && !strcmp(found.hex, content->manifest.hex))
        return true;
    node_bytes_free(manifest);
    errno = EBADMSG;
    return false;
}

bool files_matches(const node_Bytes *manifest, uint32_t index, const node_Bytes *chunk)
{
    uint8_t hash[FILES_HASH_BYTES];
    assert(index < manifest->len / sizeof hash);
    files_hash(chunk->data, chunk->len, hash);
    return !memcmp(hash, manifest->data + index * sizeof hash, sizeof hash);
}

bool files_read_chunk(int file, const files_Content *content, uint32_t index, node_Bytes *chunk)
{
    size_t len = files_chunk_len(content, index);
    uint64_t offset = (uint64_t)index * content->chunk_bytes;
    if (chunk->cap < len) {
        node_bytes_free(chunk);
        *chunk = (node_Bytes){.data = node_alloc(len, 1), .cap = len};
    }
    for (chunk->len = 0; chunk->len < len;) {
        ssize_t n =
            pread(file, chunk->data + chunk->len, len - chunk->len, (off_t)(offset + chunk->len));
        if (n == 0)
            errno = EBADMSG;
        if (n <= 0 && errno != EINTR)
            return false;
        chunk->len += n > 0 ? (size_t)n : 0;
    }
    return true;
}

bool files_write_at(int file, const void *data, size_t len, uint64_t offset)
{
    for (size_t done = 0; done < len;) {
        ssize_t n = pwrite(file, (const char *)data + done, len - done, (off_t)(offset + done));
        if (n < 0 && errno != EINTR)
            return false;
        done += n > 0 ? (size_t)n : 0;
    }
    os_start_writeback(file, offset, len);
    return true;
}
