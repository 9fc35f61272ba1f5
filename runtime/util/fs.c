#include "util/fs.h"

#include "util/fs_system.h"
#include "util/vec.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static const size_t span_reach = 0xFFFFFFFFu - 15;

/* Calls read(2) until it has `n` bytes or reaches end of file. Returns the number of bytes read or
   a negative errno. */
static ssize_t read_full(int fd, char *to, size_t n)
{
    size_t got = 0;
    while (got < n) {
        ssize_t r = read(fd, to + got, n - got > INT_MAX ? INT_MAX : (unsigned)(n - got));
        if (r < 0 && errno == EINTR)
            continue;
        if (r < 0)
            return -errno;
        if (r == 0)
            break;
        got += (size_t)r;
    }
    return (ssize_t)got;
}

/* Reads a file whose size is not known in advance, such as a pipe, a device or a growing file. */
static int read_stream(Arena *a, int fd, size_t limit, char **text, size_t *len)
{
    size_t cap = 64 * 1024, used = 0;
    char *buf = malloc(cap);
    int err = buf ? 0 : -ENOMEM;
    while (!err) {
        ssize_t r = read_full(fd, buf + used, cap - used);
        if (r < 0) {
            err = (int)r;
            break;
        }
        used += (size_t)r;
        if (used > limit)
            err = -EFBIG;
        if (used < cap || err)
            break;
        char *more = realloc(buf, cap * 2);
        if (!more)
            err = -ENOMEM;
        else
            buf = more;
        cap *= 2;
    }
    if (!err) {
        *text = arena_strndup(a, buf, used);
        *len = used;
    }
    free(buf);
    return err;
}

static int read_fd(Arena *a, int fd, size_t limit, char **text, size_t *len)
{
    struct stat st;
    if (fstat(fd, &st) != 0)
        return -errno;
    if (S_ISDIR(st.st_mode))
        return -EISDIR;
    if (!S_ISREG(st.st_mode) || st.st_size == 0) /* files in /proc report a size of 0 */
        return read_stream(a, fd, limit, text, len);
    if ((uint64_t)st.st_size > limit)
        return -EFBIG;
    size_t size = (size_t)st.st_size;
    char *buf = arena_alloc(a, size + 1);
    ssize_t r = read_full(fd, buf, size);
    if (r < 0)
        return (int)r;
    *text = buf;
    *len = (size_t)r;
    return 0;
}

int fs_read(Arena *a, const char *path, size_t limit, char **text, size_t *len)
{
    if (limit == 0 || limit > span_reach)
        limit = span_reach;
    if (strcmp(path, "-") == 0)
        return read_fd(a, STDIN_FILENO, limit, text, len);
    int fd = open(path, O_RDONLY | FS_OPEN_FLAGS);
    int err = fd < 0 ? -errno : 0;
    if (err)
        return err == -EACCES && fs_is_dir(path) ? -EISDIR : err; /* Windows opens no directory */
    err = read_fd(a, fd, limit, text, len);
    close(fd);
    return err;
}

/* Whether the file's contents equal `text`. Reads in chunks and stops at the first difference. */
static bool same_content(const char *path, const char *text, size_t len)
{
    char piece[32 * 1024];
    int fd = open(path, O_RDONLY | FS_OPEN_FLAGS);
    bool same = fd >= 0, more = same;
    while (more) {
        ssize_t n = read_full(fd, piece, sizeof piece);
        same = n >= 0 && (size_t)n <= len && memcmp(piece, text, (size_t)n) == 0;
        more = same && n == sizeof piece;
        if (same) {
            text += n;
            len -= (size_t)n;
        }
    }
    if (fd >= 0)
        close(fd);
    return same && len == 0;
}

static int write_all(int fd, const char *text, size_t len)
{
    while (len) {
        ssize_t w = write(fd, text, len > INT_MAX ? INT_MAX : (unsigned)len);
        if (w < 0 && errno == EINTR)
            continue;
        if (w < 0)
            return -errno;
        text += w;
        len -= (size_t)w;
    }
    return 0;
}

static int write_beside(const char *path, const struct stat *old, const char *text, size_t len,
                        bool sync)
{
    size_t n = strlen(path);
    char *temp = malloc(n + 8);
    if (!temp)
        return -ENOMEM;
    memcpy(temp, path, n);
    memcpy(temp + n, ".XXXXXX", 8);
    int fd = mkstemp(temp);
    if (fd < 0) {
        int err = -errno;
        free(temp);
        return err;
    }
    int err = write_all(fd, text, len);
    if (!err && !fs_system_finish(fd, old, sync))
        err = -errno;
    if (close(fd) != 0 && !err)
        err = -errno;
    if (!err && !fs_system_replace(temp, path))
        err = -errno;
    if (err)
        unlink(temp);
    free(temp);
    return err;
}

/* Writes to a device or pipe, which cannot be replaced by renaming. */
static int write_into(const char *path, const char *text, size_t len)
{
    int fd = open(path, O_WRONLY | FS_OPEN_FLAGS);
    if (fd < 0)
        return -errno;
    int err = write_all(fd, text, len);
    if (close(fd) != 0 && !err)
        err = -errno;
    return err;
}

static int replace(const char *path, const char *text, size_t len, bool sync, bool *changed)
{
    struct stat st;
    bool there = stat(path, &st) == 0;
    *changed = false;
    if (there && S_ISREG(st.st_mode) && (uint64_t)st.st_size == len &&
        same_content(path, text, len))
        return 0;
    *changed = true;
    if (there && !S_ISREG(st.st_mode))
        return write_into(path, text, len);
    /* If the path is a symbolic link, the file that it points to is replaced, not the link. */
    char real[FS_PATH_BYTES];
    return write_beside(fs_real(path, real) ? real : path, there ? &st : NULL, text, len, sync);
}

int fs_write_atomic(const char *path, const char *text, size_t len, bool *changed)
{
    bool wrote;
    int err = replace(path, text, len, true, &wrote);
    if (changed)
        *changed = wrote && !err;
    return err;
}

int fs_write_output(const char *path, const char *text, size_t len)
{
    bool wrote;
    return replace(path, text, len, false, &wrote);
}

int fs_mkdirs(const char *path)
{
    char *copy = strdup(path);
    if (!copy)
        return -ENOMEM;
    int err = 0;
    for (char *p = copy + fs_root_len(copy); !err; p++) {
        if (*p && *p != '/')
            continue;
        char was = *p;
        *p = '\0';
        if (*copy && !fs_system_mkdir(copy) && errno != EEXIST && !fs_is_dir(copy))
            err = -errno;
        *p = was;
        if (!was)
            break;
    }
    if (!err && *copy && !fs_is_dir(copy))
        err = -ENOTDIR;
    free(copy);
    return err;
}

const char *fs_name(const char *path)
{
    const char *slash = strrchr(path, '/');
    return slash ? slash + 1 : path;
}

bool fs_is_below(const char *path, const char *dir)
{
    size_t n = strlen(dir);
    if (n && n == fs_root_len(dir))
        return strncmp(path, dir, n) == 0;
    return strncmp(path, dir, n) == 0 && (path[n] == '/' || path[n] == '\0');
}

bool fs_is_dir(const char *path)
{
    struct stat st;
    return stat(path, &st) == 0 && S_ISDIR(st.st_mode);
}

bool fs_exists(const char *path)
{
    struct stat st;
    return stat(path, &st) == 0;
}

typedef VEC(char *) Paths;

/* Lists the entries of `dir` that match `pattern`. `dir` is empty or ends with a slash. */
static int list_matches(Arena *a, const char *dir, const char *pattern, Paths *found)
{
    DIR *d = opendir(*dir ? dir : ".");
    if (!d)
        return errno == ENOENT || errno == ENOTDIR ? 0 : -errno;
    for (const struct dirent *e; errno = 0, e = readdir(d);) {
        const char *name = e->d_name;
        bool is_visible =
            *name != '.' || (*pattern == '.' && strcmp(name, ".") && strcmp(name, ".."));
        if (is_visible && (fs_system_matches(pattern, name) || !strcmp(pattern, name)))
            vec_push(a, found, arena_printf(a, "%s%s", dir, name));
    }
    int err = -errno;
    closedir(d);
    return err;
}

static int expand(Arena *a, const char *dir, const char *pattern, Paths *found);

/* Expands `pattern` in `dir` and in all directories below it. If it is NULL, finds all files.
   Symbolic links to directories are not followed, because they can form cycles. */
static int expand_below(Arena *a, const char *dir, const char *pattern, Paths *found)
{
    Paths entries = {0};
    int err = list_matches(a, dir, "*", &entries);
    for (uint32_t i = 0; !err && i < entries.len; i++) {
        char *path = entries.data[i];
        struct stat st;
        bool is_link = fs_is_link(path);
        if (!is_link && stat(path, &st) != 0)
            err = errno == ENOENT ? 0 : -errno;
        else if (!is_link && S_ISDIR(st.st_mode))
            err = expand_below(a, arena_printf(a, "%s/", path), pattern, found);
        else if (!pattern && !(is_link && fs_is_dir(path)))
            vec_push(a, found, path);
    }
    return err || !pattern ? err : expand(a, dir, pattern, found);
}

static int expand(Arena *a, const char *dir, const char *pattern, Paths *found)
{
    size_t len = strcspn(pattern, "/");
    const char *first = arena_strndup(a, pattern, len);
    const char *rest = pattern[len] ? pattern + len + 1 : NULL;
    Paths paths = {0};
    int err = 0;
    if (strstr(first, "**"))
        return len == 2 ? expand_below(a, dir, rest, found) : -EINVAL;
    if (strpbrk(first, "*?[\\"))
        err = list_matches(a, dir, first, &paths);
    else
        vec_push(a, &paths, arena_printf(a, "%s%s", dir, first));
    for (uint32_t i = 0; !err && i < paths.len; i++)
        if (rest)
            err = expand(a, arena_printf(a, "%s/", paths.data[i]), rest, found);
        else if (fs_is_link(paths.data[i]) || fs_exists(paths.data[i]) || errno == EACCES)
            vec_push(a, found, paths.data[i]);
    return err;
}

static int by_bytes(const void *x, const void *y)
{
    return strcmp(*(char *const *)x, *(char *const *)y);
}

static bool ends_in(const char *name, const char *suffix)
{
    size_t n = strlen(name), m = strlen(suffix);
    return n >= m && strcmp(name + n - m, suffix) == 0;
}

/* Stores the distinct paths that end in `suffix`, in order. */
static void store_sorted(Paths found, const char *suffix, char ***paths, uint32_t *count)
{
    uint32_t kept = 0;
    if (found.len)
        qsort(found.data, found.len, sizeof *found.data, by_bytes);
    for (uint32_t i = 0; i < found.len; i++)
        if (ends_in(found.data[i], suffix) &&
            (!kept || strcmp(found.data[kept - 1], found.data[i])))
            found.data[kept++] = found.data[i];
    *paths = found.data;
    *count = kept;
}

int fs_find(Arena *a, const char *dir, const char *suffix, char ***paths, uint32_t *count)
{
    Paths found = {0};
    if (!fs_is_dir(dir))
        return fs_exists(dir) ? -ENOTDIR : -errno;
    int err = expand_below(a, ends_in(dir, "/") ? dir : arena_printf(a, "%s/", dir), NULL, &found);
    if (!err)
        store_sorted(found, suffix, paths, count);
    return err;
}

int fs_glob(Arena *a, const char *pattern, char ***paths, uint32_t *count)
{
    Paths found = {0};
    int err = expand(a, "", pattern, &found);
    if (!err)
        store_sorted(found, "", paths, count);
    return err;
}

void fs_write_uri(Out *out, const char *path, const char *unescaped)
{
    size_t root = fs_root_len(path);
    if (root) /* "/", "//host" or "C:/" */
        out_printf(out, "file:%s%.*s", root == 1 ? "//" : root == 2 ? "" : "///", (int)root, path);
    for (path += root; *path; path++) {
        char c = *path;
        if ((c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
            strchr("/-._~", c) || strchr(unescaped, c))
            out_char(out, c);
        else
            out_printf(out, "%%%02X", (unsigned)(unsigned char)c);
    }
}
