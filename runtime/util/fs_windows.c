/* The parts of fs.h that depend on the system, for Windows. The program's manifest makes UTF-8 the
   code page of the functions whose names end in A. */
#include "util/fs.h"

#include "util/fs_system.h"

#include <direct.h>
#include <errno.h>
#include <io.h>
#include <stdlib.h>
#include <string.h>
#include <windows.h>

bool fs_system_finish(int fd, const struct stat *old, bool sync)
{
    (void)old; /* a file inherits its permissions from its directory */
    return !sync || _commit(fd) == 0;
}

/* A virus scanner or an indexer may have the old file open for a moment. */
bool fs_system_replace(const char *from, const char *to)
{
    enum { ATTEMPTS = 10, PAUSE_MS = 50 };
    for (int i = 0; i < ATTEMPTS; i++, Sleep(PAUSE_MS))
        if (MoveFileExA(from, to, MOVEFILE_REPLACE_EXISTING))
            return true;
    errno = EACCES;
    return false;
}

bool fs_system_mkdir(const char *path)
{
    return _mkdir(path) == 0;
}

/* A junction counts as a link. Other reparse points, such as the files of OneDrive, do not. */
bool fs_is_link(const char *path)
{
    WIN32_FIND_DATAA file;
    HANDLE search = FindFirstFileA(path, &file);
    if (search == INVALID_HANDLE_VALUE)
        return false;
    FindClose(search);
    return file.dwFileAttributes & FILE_ATTRIBUTE_REPARSE_POINT &&
           IsReparseTagNameSurrogate(file.dwReserved0);
}

const char *fs_cache(Arena *a)
{
    const char *cache = getenv("XDG_CACHE_HOME");
    cache = cache && fs_root_len(fs_adopt(a, cache)) ? cache : getenv("LOCALAPPDATA");
    return cache && *cache ? arena_printf(a, "%s/dolc", fs_adopt(a, cache)) : NULL;
}

/* ---- patterns ---- */

/* Whether `c` is in a set such as "[a-z]" or "[!0-9]". *end is set to what follows the set. */
static bool is_in_set(const char *set, char c, const char **end)
{
    bool is_negated = set[1] == '!', is_found = false;
    const char *first = set + 1 + is_negated, *at = first;
    for (; *at && (*at != ']' || at == first); at++) {
        bool is_range = at[1] == '-' && at[2] && at[2] != ']';
        is_found |= is_range ? *at <= c && c <= at[2] : *at == c;
        at += is_range ? 2 : 0;
    }
    *end = *at ? at + 1 : set + 1;
    return *at ? is_found != is_negated : c == '[';
}

bool fs_system_matches(const char *pattern, const char *name)
{
    const char *after_star = NULL, *retry = NULL;
    while (*name) {
        const char *next = pattern + 1;
        if (*pattern == '*') {
            after_star = pattern = next;
            retry = name;
        } else if (*pattern == '[' ? is_in_set(pattern, *name, &next)
                                   : *pattern == '?' || *pattern == *name) {
            pattern = next;
            name++;
        } else if (after_star) {
            pattern = after_star;
            name = ++retry;
        } else {
            return false;
        }
    }
    return !pattern[strspn(pattern, "*")];
}

/* ---- other ---- */

uint64_t fs_version(const char *path)
{
    WIN32_FILE_ATTRIBUTE_DATA file;
    if (!GetFileAttributesExA(path, GetFileExInfoStandard, &file))
        return 0;
    return ((uint64_t)file.ftLastWriteTime.dwHighDateTime << 32 |
            file.ftLastWriteTime.dwLowDateTime) +
           file.nFileSizeLow;
}

static char *adopt_in_place(char *path)
{
    for (char *c = path; *c; c++)
        *c = *c == '\\' ? '/' : *c;
    if (!strncmp(path, "//?/UNC/", 8)) /* the prefixes of long paths */
        memmove(path + 2, path + 8, strlen(path + 8) + 1);
    else if (!strncmp(path, "//?/", 4))
        memmove(path, path + 4, strlen(path + 4) + 1);
    if (*path >= 'a' && *path <= 'z' && path[1] == ':')
        *path = (char)(*path - 'a' + 'A');
    return path;
}

const char *fs_adopt(Arena *a, const char *path)
{
    return adopt_in_place(arena_strndup(a, path, strlen(path)));
}

size_t fs_root_len(const char *path)
{
    if (*path >= 'A' && *path <= 'Z' && path[1] == ':')
        return path[2] == '/' ? 3 : 0;
    return *path != '/' ? 0 : path[1] == '/' ? 2 : 1;
}

bool fs_real(const char *path, char real[FS_PATH_BYTES])
{
    HANDLE file = CreateFileA(path, 0, FILE_SHARE_READ | FILE_SHARE_WRITE | FILE_SHARE_DELETE, NULL,
                              OPEN_EXISTING, FILE_FLAG_BACKUP_SEMANTICS, NULL);
    if (file == INVALID_HANDLE_VALUE)
        return false;
    DWORD len = GetFinalPathNameByHandleA(file, real, FS_PATH_BYTES, FILE_NAME_NORMALIZED);
    CloseHandle(file);
    if (!len) /* some RAM disks do not support it */
        len = GetFullPathNameA(path, FS_PATH_BYTES, real, NULL);
    return len && len < FS_PATH_BYTES && adopt_in_place(real);
}

bool fs_own_program(char path[FS_PATH_BYTES])
{
    char started_as[FS_PATH_BYTES];
    DWORD len = GetModuleFileNameA(NULL, started_as, sizeof started_as);
    return len && len < sizeof started_as && fs_real(started_as, path);
}
