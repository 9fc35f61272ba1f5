/* Reads, writes and finds files. Errors are returned as a negative errno. The separator in a path
   is
   '/' on every system; see fs_adopt. */
#ifndef UTIL_FS_H
#define UTIL_FS_H

#include "util/arena.h"
#include "util/out.h"

enum { FS_PATH_BYTES = 4096 };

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
/* Returns the user's cache directory for dolc (XDG Base Directory Specification, or
 * %LOCALAPPDATA%), or NULL if there is none. The directory may not exist yet. */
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
/* Finds the paths that match a pattern with `*`, `?` and `[...]`, in bytewise order. As with the
   option globstar of Bash, the component `**` matches any number of directories, and follows no
   symbolic link. At the end of a pattern, it matches all files. No wildcard matches a leading dot.
   Fails if a directory cannot be read, and with -EINVAL if `**` is only a part of a component. */
int fs_glob(Arena *a, const char *pattern, char ***paths, uint32_t *count);
/* Returns a number that changes whenever the file is written, or 0 if it does not exist. */
uint64_t fs_version(const char *path);

/* ---- paths ---- */

/* Converts a path from the user or the environment. On Windows it gets slashes for backslashes, and
   an upper-case drive letter. */
const char *fs_adopt(Arena *a, const char *path);
/* Returns 0 for a relative path. Otherwise returns the length of "/", or on Windows also of "C:/"
   or of the "//" before a host's name. */
size_t fs_root_len(const char *path);
/* Stores the absolute path of an existing file, without links, "." and "..". */
bool fs_real(const char *path, char real[FS_PATH_BYTES]);
bool fs_own_program(char path[FS_PATH_BYTES]); /* as fs_real would store it */
/* Appends a file: URI (RFC 8089) for an absolute path, and otherwise a relative reference. Only the
   unreserved characters and those in `unescaped` are not percent-encoded. */
void fs_write_uri(Out *out, const char *path, const char *unescaped);

#endif
