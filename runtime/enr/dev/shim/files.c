/* The machine's disk, which may be full or slow. See dev/kernel/disk.c for power cuts. */
#include "enr/dev/shim/shim.h"

#include <fcntl.h>
#include <stdio.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

enum { SYNC_US = 2000, BLOCK_BYTES = 4096, DISK_BLOCKS = 64 << 20 };

/* ---- space ---- */

static bool is_full(void)
{
    if (!shim_task || !shim_machine()->faults.is_disk_full)
        return false;
    shim_machine()->refused_writes++;
    errno = ENOSPC;
    return true;
}

/* Returns the offset at which a file needs a new block. */
static off_t allocated_end(int fd)
{
    struct stat info;
    return fstat(fd, &info) == 0 ? (info.st_size + BLOCK_BYTES - 1) / BLOCK_BYTES * BLOCK_BYTES : 0;
}

/* On a full disk, a write stops at the end of the file's last block. */
ssize_t shim_write_file(int fd, const void *data, size_t len, off_t offset)
{
    struct timespec times[2] = {{0, UTIME_OMIT}, {0, 0}};
    if (shim_machine()->faults.is_disk_full) {
        int whence = fcntl(fd, F_GETFL) & O_APPEND ? SEEK_END : SEEK_CUR;
        off_t room = allocated_end(fd) - (offset < 0 ? lseek(fd, 0, whence) : offset);
        if (room < (off_t)len && is_full() && room <= 0)
            return -1;
        len = room < (off_t)len ? (size_t)room : len;
    }
    ssize_t result = offset < 0 ? REAL(write)(fd, data, len) : REAL(pwrite)(fd, data, len, offset);
    if (result > 0 && clock_gettime(CLOCK_REALTIME, &times[1]) == 0)
        futimens(fd, times);
    return result;
}

REPLACE(ssize_t, pwrite, int fd, const void *data, size_t len, off_t offset)
{
    return shim_task ? shim_write_file(fd, data, len, offset) : REAL(pwrite)(fd, data, len, offset);
}
ALIAS(pwrite64, pwrite);

REPLACE(int, fallocate, int fd, int mode, off_t offset, off_t len)
{
    return offset + len > allocated_end(fd) && is_full() ? -1
                                                         : REAL(fallocate)(fd, mode, offset, len);
}
ALIAS(fallocate64, fallocate);

REPLACE(int, mkdir, const char *path, mode_t mode)
{
    return access(path, F_OK) != 0 && is_full() ? -1 : REAL(mkdir)(path, mode);
}

/* Callers then copy with read and write. */
REPLACE(ssize_t, copy_file_range, void)
{
    return shim_fail(ENOSYS);
}

REPLACE(int, statvfs, const char *path, struct statvfs *disk)
{
    int result = REAL(statvfs)(path, disk);
    if (result == 0 && shim_task) {
        disk->f_bsize = disk->f_frsize = BLOCK_BYTES;
        disk->f_blocks = DISK_BLOCKS;
        disk->f_bfree = disk->f_bavail = shim_machine()->faults.is_disk_full ? 0 : DISK_BLOCKS / 2;
    }
    return result;
}
ALIAS(statvfs64, statvfs);

/* The time of the last change cannot be set, and would be in real time. */
REPLACE(int, statx, int directory, const char *path, int flags, unsigned mask, struct statx *info)
{
    int result = REAL(statx)(directory, path, flags, mask, info);
    if (result == 0)
        info->stx_ctime = (struct statx_timestamp){.tv_sec = KERNEL_EPOCH_S};
    return result;
}

REPLACE(int, flock, int fd, int operation)
{
    int result;
    if (!shim_task || operation & LOCK_NB)
        return REAL(flock)(fd, operation);
    while ((result = REAL(flock)(fd, operation | LOCK_NB)) != 0 && errno == EWOULDBLOCK)
        shim_wait(KERNEL_SLEEP, shim_after_ms(10), NULL, NULL);
    return result;
}

/* ---- durability ---- */

/* Returns whether the disk works. */
static bool wait_for_disk(void)
{
    uint64_t mean_us = SYNC_US + shim_machine()->faults.sync_us;
    shim_machine()->syncs++;
    shim_machine()->blocking_syncs += shim_task->has_event_loop;
    shim_wait(KERNEL_SLEEP,
              shim_world->now + mean_us / 2 + sim_below(&shim_world->random, mean_us + 1), NULL,
              NULL);
    return !shim_machine()->faults.is_disk_broken;
}

REPLACE(int, fsync, int fd)
{
    char link[40];
    struct stat info;
    if (!shim_task || fstat(fd, &info) != 0)
        return REAL(fsync)(fd);
    if (!wait_for_disk())
        return shim_fail(EIO);
    snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
    ssize_t len = readlink(link, shim_world->path, sizeof shim_world->path - 1);
    if (S_ISREG(info.st_mode) && len > 0) {
        shim_world->path[len] = 0;
        shim_request(KERNEL_SYNC);
    }
    return 0;
}
ALIAS(fdatasync, fsync);

REPLACE(int, syncfs, int fd)
{
    if (!shim_task)
        return REAL(syncfs)(fd);
    if (!wait_for_disk())
        return shim_fail(EIO);
    *shim_world->path = 0;
    shim_request(KERNEL_SYNC);
    return 0;
}
