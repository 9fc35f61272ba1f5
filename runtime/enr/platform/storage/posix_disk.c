#include "enr/platform/storage/posix_disk.h"

#include "enr/base/os/files.h"
#include "enr/platform/storage/wal.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { PATH_BYTES = 4096 + NODE_FILE_NAME_BYTES, PREALLOCATE_BYTES = 1 << 20 };

static const char *path_of(const node_Disk *disk, const char *name, char path[PATH_BYTES])
{
    snprintf(path, PATH_BYTES, "%s/%s", ((const node_PosixDisk *)disk)->directory, name);
    return path;
}

static bool read_file(node_Disk *disk, const char *name, size_t max_bytes, node_Bytes *bytes)
{
    char path[PATH_BYTES];
    return os_read_file(path_of(disk, name, path), max_bytes, bytes);
}

static int open_file(node_Disk *disk, const char *name)
{
    char path[PATH_BYTES];
    return open(path_of(disk, name, path), O_RDWR | O_CREAT | O_CLOEXEC, 0600);
}

static bool write_file(node_Disk *disk, int file, const void *data, size_t len, uint64_t offset)
{
    const char *from = data;
    (void)disk;
    while (len) {
        ssize_t n = pwrite(file, from, len, (off_t)offset);
        if (n < 0 && errno != EINTR)
            return false;
        size_t done = n > 0 ? (size_t)n : 0;
        from += done;
        offset += done;
        len -= done;
    }
    return true;
}

static bool truncate_file(node_Disk *disk, int file, uint64_t size)
{
    (void)disk;
    return ftruncate(file, (off_t)size) == 0;
}

static bool sync_file(node_Disk *disk, int file)
{
    (void)disk;
    return os_sync_data(file);
}

static void close_file(node_Disk *disk, int file)
{
    int saved_errno = errno;
    (void)disk;
    close(file);
    errno = saved_errno;
}

static bool rename_file(node_Disk *disk, const char *from, const char *to)
{
    char old[PATH_BYTES], new[PATH_BYTES];
    return rename(path_of(disk, from, old), path_of(disk, to, new)) == 0;
}

static bool remove_file(node_Disk *disk, const char *name)
{
    char path[PATH_BYTES];
    return unlink(path_of(disk, name, path)) == 0;
}

static bool sync_directory(node_Disk *disk)
{
    char path[PATH_BYTES];
    return os_sync_directory(path_of(disk, "", path));
}

static bool stamp_file(node_Disk *disk, const char *name, os_FileStamp *stamp)
{
    char path[PATH_BYTES];
    return os_stamp_of_path(path_of(disk, name, path), stamp);
}

static bool touch_file(node_Disk *disk, int file, os_FileStamp *stamp)
{
    (void)disk;
    return futimens(file, NULL) == 0 && os_stamp_of_file(file, stamp);
}

static void checksum(const void *head, size_t head_len, const void *data, size_t len,
                     uint8_t check[NODE_CHECK])
{
    crypto_generichash_state state;
    crypto_generichash_init(&state, NULL, 0, NODE_CHECK);
    crypto_generichash_update(&state, head, head_len);
    crypto_generichash_update(&state, data, len);
    crypto_generichash_final(&state, check, NODE_CHECK);
}

node_Disk *node_posix_disk(node_PosixDisk *posix, const char *directory)
{
    *posix = (node_PosixDisk){.disk = {.read = read_file,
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
                                       .checksum = checksum,
                                       .preallocate_bytes = PREALLOCATE_BYTES},
                              .directory = directory};
    return &posix->disk;
}

size_t node_log_regions(const char *directory, uint64_t home, uint64_t regions[NODE_MAX_LOGS])
{
    static const char prefix[] = "ledger-";
    node_PosixDisk posix;
    size_t count = 1;
    regions[0] = home;
    node_log_first_region(node_posix_disk(&posix, directory), &regions[0]);
    DIR *list = opendir(directory);
    for (struct dirent *entry; list && count < NODE_MAX_LOGS && (entry = readdir(list));) {
        char *end;
        if (strncmp(entry->d_name, prefix, sizeof prefix - 1) != 0)
            continue;
        regions[count] = strtoull(entry->d_name + sizeof prefix - 1, &end, 10);
        count += !strcmp(end, ".wal") && regions[count] != regions[0];
    }
    if (list)
        closedir(list);
    return count;
}
