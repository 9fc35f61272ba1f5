/* A node_Disk whose files are in a directory of the real file system. */
#ifndef ENR_STORAGE_POSIX_DISK_H
#define ENR_STORAGE_POSIX_DISK_H

#include "enr/storage/disk.h"

typedef struct node_PosixDisk {
    node_Disk disk;
    const char *directory;
} node_PosixDisk;

/* Initializes `posix` and returns its interface. `directory` is borrowed. Nothing needs freeing. */
node_Disk *node_posix_disk(node_PosixDisk *posix, const char *directory);

#endif
