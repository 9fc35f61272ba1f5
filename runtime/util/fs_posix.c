/* The parts of fs.h that depend on the system, for all but Windows. */
#include "util/fs.h"

#include "util/fs_system.h"

#include <fnmatch.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#ifdef __APPLE__
#include <mach-o/dyld.h>
#define st_mtim st_mtimespec
#endif

_Static_assert(FS_PATH_BYTES >= PATH_MAX, "realpath needs this much room");

bool fs_system_finish(int fd, const struct stat *old, bool sync)
{
    mode_t mask = umask(0);
    umask(mask);
    return fchmod(fd, (mode_t)(old ? old->st_mode & 07777 : 0666 & ~mask)) == 0 &&
           (!sync || fsync(fd) == 0);
}

bool fs_system_replace(const char *from, const char *to)
{
    return rename(from, to) == 0;
}

bool fs_system_mkdir(const char *path)
{
    return mkdir(path, 0777) == 0;
}

bool fs_is_link(const char *path)
{
    struct stat st;
    return lstat(path, &st) == 0 && S_ISLNK(st.st_mode);
}

const char *fs_cache(Arena *a)
{
    const char *cache = getenv("XDG_CACHE_HOME"), *home = getenv("HOME");
    if (cache && *cache == '/')
        return arena_printf(a, "%s/dolc", cache);
    return home && *home == '/' ? arena_printf(a, "%s/.cache/dolc", home) : NULL;
}

bool fs_system_matches(const char *pattern, const char *name)
{
    return fnmatch(pattern, name, 0) == 0;
}

uint64_t fs_version(const char *path)
{
    struct stat st;
    return stat(path, &st) ? 0
                           : (uint64_t)st.st_mtim.tv_sec * 1000000000u +
                                 (uint64_t)st.st_mtim.tv_nsec + (uint64_t)st.st_size;
}

const char *fs_adopt(Arena *a, const char *path)
{
    (void)a;
    return path;
}

size_t fs_root_len(const char *path)
{
    return *path == '/';
}

bool fs_real(const char *path, char real[FS_PATH_BYTES])
{
    return realpath(path, real);
}

bool fs_own_program(char path[FS_PATH_BYTES])
{
#ifdef __APPLE__
    char started_as[FS_PATH_BYTES];
    return _NSGetExecutablePath(started_as, &(uint32_t){sizeof started_as}) == 0 &&
           fs_real(started_as, path);
#else
    return fs_real("/proc/self/exe", path);
#endif
}
