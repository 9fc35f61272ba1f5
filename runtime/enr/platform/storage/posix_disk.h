/* A node_Disk whose files are in a directory of the real file system. */
#ifndef ENR_STORAGE_POSIX_DISK_H
#define ENR_STORAGE_POSIX_DISK_H

#include "enr/platform/storage/disk.h"

typedef struct node_PosixDisk {
    node_Disk disk;
    const char *directory;
} node_PosixDisk;

/* Initializes `posix` and returns its interface. `directory` is borrowed. Nothing needs freeing. */
node_Disk *node_posix_disk(node_PosixDisk *posix, const char *directory);

enum { NODE_MAX_LOGS = 64 };
/* Stores the regions for which the directory may have a write-ahead log, and returns their count,
   which is at least 1. `home` is the region in the node's settings. A node has logs of other
   regions after a split. */
size_t node_log_regions(const char *directory, uint64_t home, uint64_t regions[NODE_MAX_LOGS]);

#endif
