/* Durable writes, and the other file operations that differ between systems. Unless stated
   otherwise, each function returns -1 or false on failure, and sets errno. */
#ifndef ENR_OS_FILES_H
#define ENR_OS_FILES_H

#include "enr/base/common/bytes.h"

#include <sys/stat.h>
#include <sys/types.h>

/* ---- durability: when these functions return true, the data survives a power cut ---- */

bool os_sync(int fd);
bool os_sync_data(int fd);           /* without metadata that reading the data does not need */
bool os_sync_path(const char *path); /* of a file or a directory */
bool os_sync_file_system(int fd);    /* every file on the file system that contains `fd` */

/* ---- whole files ---- */

/* Reads a whole file of at most `max_bytes` into a new buffer, and appends a NUL that `len` does
   not count. On failure, returns false and sets errno (EFBIG if the file is too large). */
bool os_read_file(const char *path, size_t max_bytes, node_Bytes *bytes);
bool os_read_and_close(int file, size_t max_bytes, node_Bytes *bytes); /* the same */
/* Replaces a file atomically and durably: after a crash it has either its old or its new contents.
   On failure, returns false and sets errno. */
bool os_write_file(const char *path, const void *data, size_t len, unsigned mode);
/* Like os_write_file, but does not wait for the disk. After a power cut the file may be empty. */
bool os_replace_file(const char *path, const void *data, size_t len, unsigned mode);
/* Renames a complete temporary file to `path`, and returns true. If the file is incomplete or the
   rename fails, removes the file and returns false; errno still describes the original failure. */
bool os_finish_file(const char *temporary, const char *path, bool is_complete);
/* Syncs the directory that contains `path`, so that a creation, rename or removal of the
   file survives a crash. */
bool os_sync_directory(const char *path);

/* ---- large files ---- */

/* Reserves disk space for `size` bytes. Also succeeds if the file system cannot reserve space. */
bool os_preallocate(int fd, uint64_t size);
/* Starts writing a range to the disk, so that a later os_sync has less to do. */
void os_start_writeback(int fd, uint64_t offset, size_t len);
/* Copies up to `len` bytes at `offset` inside the kernel, which may share their blocks. Returns the
   number of bytes copied. It is 0 if the caller must copy them itself. */
size_t os_copy_range(int from, int to, uint64_t offset, size_t len);

/* ---- other ---- */

/* No copy of a file has the same inode number and creation time. The device number is left out,
   because it can change at a reboot. */
typedef struct os_FileStamp {
    uint64_t identity;   /* a hash of the inode number and the creation time */
    uint64_t changed_ms; /* the time of the last change (ctime), by the file system's clock */
} os_FileStamp;

bool os_stamp_of_path(const char *path, os_FileStamp *stamp);
bool os_stamp_of_file(int fd, os_FileStamp *stamp);
/* Whether two results of stat have the same modification time, to the nanosecond. */
bool os_has_same_mtime(const struct stat *one, const struct stat *other);
/* Like read, but continues after an interruption by a signal. */
ssize_t os_read(int fd, void *buffer, size_t size);
/* Opens a new file that has no path, and that no child process inherits. */
int os_anonymous_file(void);
/* Returns the file with the trusted certificate authorities: $SSL_CERT_FILE, or else the system's,
   or NULL. A released program cannot know at build time where that is. */
const char *os_certificate_file(void);

/* Removes a file, or a directory with all that it contains, as far as possible. It follows no
   symbolic link below `path`, even if another user changes the tree meanwhile. */
void os_remove_tree(const char *path);

#endif
