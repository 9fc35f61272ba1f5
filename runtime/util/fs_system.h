/* What fs.c needs from fs_posix.c or fs_windows.c. The functions set errno if they return false. */
#ifndef UTIL_FS_SYSTEM_H
#define UTIL_FS_SYSTEM_H

#include <fcntl.h>
#include <stdbool.h>
#include <sys/stat.h>

#ifdef _WIN32
#define FS_OPEN_FLAGS (O_NOINHERIT | O_BINARY)
#else
#define FS_OPEN_FLAGS (O_CLOEXEC | O_NOCTTY)
#endif

/* Gives a new file the permissions of `old`, or the default ones if that is NULL. */
bool fs_system_finish(int fd, const struct stat *old, bool sync);
bool fs_system_replace(const char *from, const char *to); /* atomically */
bool fs_system_mkdir(const char *path);
/* Whether one component of a path matches a pattern with `*`, `?` and `[...]`. */
bool fs_system_matches(const char *pattern, const char *name);

#endif
