#include "enr/dev/sim/disk.h"

#include "enr/dev/sim/inner.h"

#include <assert.h>
#include <errno.h>
#include <stdlib.h>

enum { SECTOR_BYTES = 512, MAX_OVERWRITE_BYTES = 160 };

/* The slot is free if the file has neither name and is not open. */
typedef struct sim_File {
    char name[NODE_FILE_NAME_BYTES];        /* empty once the file has been removed */
    char synced_name[NODE_FILE_NAME_BYTES]; /* the name at the last sync of the directory */
    bool is_open;
    uint64_t inode;
    uint8_t *data;
    size_t len, cap, synced_len;
    /* The synced bytes that the last unsynced write has overwritten. Only the durable index is
       overwritten in place, one slot at a time, so one small range is enough. */
    size_t undo_at, undo_len;
    uint8_t undo[MAX_OVERWRITE_BYTES];
} sim_File;

static sim_File *find(node_Disk *base, const char *name)
{
    sim_Disk *disk = (sim_Disk *)base;
    for (uint32_t i = 0; i < disk->file_count; i++)
        if (!strcmp(disk->files[i].name, name))
            return &disk->files[i];
    errno = ENOENT;
    return NULL;
}

static sim_File *file_at(node_Disk *base, int file)
{
    sim_Disk *disk = (sim_Disk *)base;
    assert(file >= 0 && (uint32_t)file < disk->file_count && disk->files[file].is_open);
    return &disk->files[file];
}

static bool has_power(node_Disk *base)
{
    sim_Disk *disk = (sim_Disk *)base;
    if (!disk->operations_left) {
        errno = EIO;
        return false;
    }
    disk->operations_left--;
    return true;
}

static bool is_unused(const sim_File *file)
{
    return !*file->name && !*file->synced_name && !file->is_open;
}

static void free_if_unused(sim_File *file)
{
    if (!is_unused(file))
        return;
    free(file->data);
    *file = (sim_File){0};
}

/* ---- the operations of node_Disk ---- */

static bool read_file(node_Disk *disk, const char *name, size_t max_bytes, node_Bytes *bytes)
{
    const sim_File *file = find(disk, name);
    *bytes = (node_Bytes){0};
    if (!file)
        return false;
    assert(file->len <= max_bytes);
    node_bytes_append(bytes, file->data, file->len);
    return true;
}

static int open_file(node_Disk *base, const char *name)
{
    sim_Disk *disk = (sim_Disk *)base;
    sim_File *file = find(base, name);
    if (!has_power(base))
        return -1;
    if (!file) {
        uint32_t i = 0;
        while (i < disk->file_count && !is_unused(&disk->files[i]))
            i++;
        if (i == disk->file_count)
            disk->files = sim_resize(disk->files, ++disk->file_count * sizeof *file);
        file = &disk->files[i];
        *file = (sim_File){.inode = ++disk->last_inode};
        snprintf(file->name, sizeof file->name, "%s", name);
    }
    assert(!file->is_open);
    file->is_open = true;
    return (int)(file - disk->files);
}

static bool write_file(node_Disk *disk, int number, const void *data, size_t len, uint64_t offset)
{
    sim_File *file = file_at(disk, number);
    size_t at = (size_t)offset, end = at + len;
    if (((sim_Disk *)disk)->is_full) {
        errno = ENOSPC;
        return false;
    }
    if (!has_power(disk))
        return false;
    if (at < file->synced_len && !file->undo_len && len <= MAX_OVERWRITE_BYTES) {
        file->undo_at = at;
        file->undo_len = (end < file->synced_len ? end : file->synced_len) - at;
        memcpy(file->undo, file->data + at, file->undo_len);
    }
    if (end > file->cap) {
        file->cap = end + end / 8;
        file->data = sim_resize(file->data, file->cap);
    }
    if (at > file->len)
        memset(file->data + file->len, 0, at - file->len);
    if (len)
        memcpy(file->data + at, data, len);
    if (end > file->len)
        file->len = end;
    return true;
}

static bool truncate_file(node_Disk *disk, int number, uint64_t size)
{
    sim_File *file = file_at(disk, number);
    assert(size <= file->len && !file->undo_len);
    if (!has_power(disk))
        return false;
    file->len = (size_t)size;
    if (file->synced_len > file->len)
        file->synced_len = file->len;
    return true;
}

static bool sync_file(node_Disk *disk, int number)
{
    sim_File *file = file_at(disk, number);
    if (!has_power(disk))
        return false;
    file->synced_len = file->len;
    file->undo_len = 0;
    return true;
}

static void close_file(node_Disk *disk, int number)
{
    sim_File *file = file_at(disk, number);
    file->is_open = false;
    free_if_unused(file);
}

static bool remove_file(node_Disk *disk, const char *name)
{
    sim_File *file = find(disk, name);
    if (!file || !has_power(disk))
        return false;
    *file->name = 0;
    free_if_unused(file);
    return true;
}

static bool rename_file(node_Disk *disk, const char *from, const char *to)
{
    sim_File *replaced = find(disk, to), *file = find(disk, from);
    if (!file || !has_power(disk))
        return false;
    if (replaced) {
        *replaced->name = 0;
        free_if_unused(replaced);
    }
    snprintf(file->name, sizeof file->name, "%s", to);
    return true;
}

static bool sync_directory(node_Disk *base)
{
    sim_Disk *disk = (sim_Disk *)base;
    if (!has_power(base))
        return false;
    for (uint32_t i = 0; i < disk->file_count; i++) {
        memcpy(disk->files[i].synced_name, disk->files[i].name, NODE_FILE_NAME_BYTES);
        free_if_unused(&disk->files[i]);
    }
    return true;
}

static bool stamp_file(node_Disk *disk, const char *name, os_FileStamp *stamp)
{
    const sim_File *file = find(disk, name);
    if (file)
        *stamp = (os_FileStamp){.identity = file->inode};
    return file != NULL;
}

static bool touch_file(node_Disk *disk, int number, os_FileStamp *stamp)
{
    *stamp = (os_FileStamp){.identity = file_at(disk, number)->inode};
    return true;
}

static void checksum(const void *head, size_t head_len, const void *data, size_t len,
                     uint8_t check[NODE_CHECK])
{
    uint64_t hash = sim_digest(head, head_len) * UINT64_C(0x9e3779b97f4a7c15);
    if (len)
        hash ^= sim_digest(data, len);
    memset(check, 0, NODE_CHECK);
    memcpy(check, &hash, sizeof hash);
}

/* ---- lifecycle and faults ---- */

void sim_disk_init(sim_Disk *disk)
{
    *disk = (sim_Disk){.disk = {.read = read_file,
                                .open = open_file,
                                .write = write_file,
                                .truncate = truncate_file,
                                .sync = sync_file,
                                .close = close_file,
                                .rename = rename_file,
                                .remove = remove_file,
                                .sync_directory = sync_directory,
                                .stamp = stamp_file,
                                .touch = touch_file,
                                .checksum = checksum},
                       .operations_left = UINT64_MAX};
}

void sim_disk_free(sim_Disk *disk)
{
    for (uint32_t i = 0; i < disk->file_count; i++)
        free(disk->files[i].data);
    free(disk->files);
    disk->files = NULL;
    disk->file_count = 0;
}

/* Returns how many of `len` unsynced bytes reach the disk: none, all, or some. */
static size_t surviving(sim_Random *random, size_t len)
{
    uint64_t choice = sim_below(random, 3);
    return choice == 0 ? 0 : choice == 1 ? len : (size_t)sim_below(random, len + 1);
}

static void tear(sim_File *file, sim_Random *random)
{
    if (file->undo_len) {
        size_t kept = surviving(random, file->undo_len);
        memcpy(file->data + file->undo_at + kept, file->undo + kept, file->undo_len - kept);
    }
    if (file->len > file->synced_len) {
        size_t kept = surviving(random, file->len - file->synced_len);
        file->len = file->synced_len + kept;
        if (kept && !sim_below(random, 4)) { /* sectors may reach the disk out of order */
            size_t at = (size_t)sim_below(random, kept);
            memset(file->data + file->synced_len + at, 0,
                   kept - at < SECTOR_BYTES ? kept - at : SECTOR_BYTES);
        }
    }
    file->synced_len = file->len;
    file->undo_len = 0;
}

void sim_disk_crash(sim_Disk *disk, sim_Random *random)
{
    bool keeps_names = disk->file_count && sim_below(random, 2);
    for (uint32_t i = 0; i < disk->file_count; i++) {
        sim_File *file = &disk->files[i];
        tear(file, random);
        if (!keeps_names)
            memcpy(file->name, file->synced_name, NODE_FILE_NAME_BYTES);
        file->is_open = false;
    }
    disk->operations_left = UINT64_MAX;
    sync_directory(&disk->disk);
}

bool sim_disk_flip_bit(sim_Disk *disk, const char *name, sim_Random *random)
{
    sim_File *file = find(&disk->disk, name);
    if (!file || !file->len)
        return false;
    uint64_t bit = sim_below(random, file->len * 8);
    file->data[bit / 8] ^= (uint8_t)(1u << bit % 8);
    return true;
}

void sim_disk_copy(sim_Disk *to, const sim_Disk *from, bool is_image)
{
    sim_disk_free(to);
    if (to->last_inode < from->last_inode)
        to->last_inode = from->last_inode;
    to->files = sim_alloc(from->file_count, sizeof *to->files);
    for (uint32_t i = 0; i < from->file_count; i++) {
        const sim_File *old = &from->files[i];
        if (!*old->name)
            continue;
        sim_File *file = &to->files[to->file_count++];
        *file = (sim_File){.inode = is_image ? old->inode : ++to->last_inode,
                           .data = sim_alloc(old->len, 1),
                           .len = old->len,
                           .cap = old->len,
                           .synced_len = old->len};
        if (old->len)
            memcpy(file->data, old->data, old->len);
        memcpy(file->name, old->name, NODE_FILE_NAME_BYTES);
        memcpy(file->synced_name, old->name, NODE_FILE_NAME_BYTES);
    }
}
