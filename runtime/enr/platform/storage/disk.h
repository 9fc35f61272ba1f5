/* The file operations that the write-ahead log needs. posix_disk.h implements them with a data
   directory, and sim/disk.h in memory, so that simulations run the daemon's storage code.

   File names are relative to the data directory. On failure, an operation returns false or -1 and
   sets errno. A crash may undo any change that has not been synced. */
#ifndef ENR_STORAGE_DISK_H
#define ENR_STORAGE_DISK_H

#include "enr/base/common/bytes.h"
#include "enr/base/os/files.h"

enum { NODE_CHECK = 32 /* bytes of a checksum */, NODE_FILE_NAME_BYTES = 80 };

typedef struct node_Disk node_Disk;
struct node_Disk {
    /* Reads a whole file into a new buffer, like os_read_file. */
    bool (*read)(node_Disk *disk, const char *name, size_t max_bytes, node_Bytes *bytes);
    /* Opens a file for writing, creating it if necessary, and returns its descriptor. */
    int (*open)(node_Disk *disk, const char *name);
    bool (*write)(node_Disk *disk, int file, const void *data, size_t len, uint64_t offset);
    bool (*truncate)(node_Disk *disk, int file, uint64_t size);
    bool (*sync)(node_Disk *disk, int file);
    void (*close)(node_Disk *disk, int file);
    bool (*rename)(node_Disk *disk, const char *from, const char *to);
    bool (*remove)(node_Disk *disk, const char *name);
    /* Makes all creations, renames and removals durable. */
    bool (*sync_directory)(node_Disk *disk);
    bool (*stamp)(node_Disk *disk, const char *name, os_FileStamp *stamp);
    /* Sets an open file's change time to the current time, and returns its new stamp. */
    bool (*touch)(node_Disk *disk, int file, os_FileStamp *stamp);
    /* Hashes `head` followed by `data`. The daemon uses BLAKE2b, and the simulator a faster hash
       that is not cryptographic. */
    void (*checksum)(const void *head, size_t head_len, const void *data, size_t len,
                     uint8_t check[NODE_CHECK]);
    size_t preallocate_bytes; /* by how much a log is extended with zeros; may be 0 */
};

#endif
