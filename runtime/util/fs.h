/* Reads, writes and finds files. Errors are returned as a negative errno. */
#ifndef UTIL_FS_H
#define UTIL_FS_H

#include "util/arena.h"

/* Reads the whole file `path` ("-" is stdin) into the arena and appends a NUL. Returns -EISDIR for
   a directory, and -EFBIG if the file is larger than `limit` bytes. A limit of 0 selects the
   maximum of 4 GiB - 16 bytes, because source offsets (Span) have 32 bits. */
int fs_read(Arena *a, const char *path, size_t limit, char **text, size_t *len);
/* Replaces the file atomically: writes a temporary file, syncs and renames it. A file that already
   has this content is left untouched (*changed = false). */
int fs_write_atomic(const char *path, const char *text, size_t len, bool *changed);
/* Like fs_write_atomic but without fsync, for files that can be regenerated. Readers still see
   either the old or the new contents, but a system crash may lose the new contents. */
int fs_write_output(const char *path, const char *text, size_t len);
int fs_mkdirs(const char *path);
/* Returns the user's cache directory for dolc (XDG Base Directory Specification), or NULL if there
   is none. The directory may not exist yet. */
const char *fs_cache(Arena *a);
const char *fs_name(const char *path); /* the part after the last slash */
/* Whether `path` is `dir` or is below it. Compares only the strings, so both must be normalised. */
bool fs_is_below(const char *path, const char *dir);
bool fs_is_link(const char *path); /* whether the last component is a symbolic link */
bool fs_is_dir(const char *path);
bool fs_exists(const char *path);
/* Finds all files below `dir` whose names end in `suffix`, in bytewise order. Hidden directories
   are skipped. */
int fs_find(Arena *a, const char *dir, const char *suffix, char ***paths, uint32_t *count);

#endif
