#include "enr/base/os/files.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { PATH_BYTES = 4096 };

/* ---- durability ---- */

bool os_sync_path(const char *path)
{
    int file = open(path, O_RDONLY | O_CLOEXEC);
    bool good = file >= 0 && os_sync(file);
    if (file >= 0)
        close(file);
    return good;
}

/* ---- whole files ---- */

bool os_read_file(const char *path, size_t max_bytes, node_Bytes *bytes)
{
    int file = open(path, O_RDONLY | O_CLOEXEC);
    *bytes = (node_Bytes){0};
    return file >= 0 && os_read_and_close(file, max_bytes, bytes);
}

bool os_read_and_close(int file, size_t max_bytes, node_Bytes *bytes)
{
    struct stat info;
    *bytes = (node_Bytes){0};
    bool good = fstat(file, &info) == 0;
    if (good && (info.st_size < 0 || (uint64_t)info.st_size > max_bytes)) {
        errno = EFBIG;
        good = false;
    }
    size_t size = good ? (size_t)info.st_size : 0;
    bytes->data = node_alloc(size + 1, 1); /* the trailing NUL makes it a C string */
    bytes->cap = size + 1;
    while (good && bytes->len < size) {
        ssize_t n = read(file, bytes->data + bytes->len, size - bytes->len);
        if (n == 0)
            break;
        if (n > 0)
            bytes->len += (size_t)n;
        else if (errno != EINTR)
            good = false;
    }
    int saved_errno = errno;
    close(file);
    if (!good)
        node_bytes_free(bytes);
    errno = saved_errno;
    return good;
}

bool os_sync_directory(const char *path)
{
    char directory[PATH_BYTES];
    const char *slash = strrchr(path, '/');
    snprintf(directory, sizeof directory, "%.*s", slash ? (int)(slash - path + 1) : 1,
             slash ? path : ".");
    return os_sync_path(directory);
}

bool os_finish_file(const char *temporary, const char *path, bool is_complete)
{
    if (is_complete && rename(temporary, path) == 0)
        return true;
    int saved_errno = errno;
    unlink(temporary);
    errno = saved_errno;
    return false;
}

static bool replace_file(const char *path, const void *data, size_t len, unsigned mode, bool syncs)
{
    char temporary[PATH_BYTES];
    const char *from = data;
    if ((size_t)snprintf(temporary, sizeof temporary, "%s.new", path) >= sizeof temporary) {
        errno = ENAMETOOLONG;
        return false;
    }
    unlink(temporary); /* a leftover file would keep its old mode, and could be a symbolic link */
    int file = open(temporary, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, (mode_t)mode);
    if (file < 0)
        return false;
    bool good = true;
    while (good && len) {
        ssize_t n = write(file, from, len);
        good = n >= 0 || errno == EINTR;
        from += n > 0 ? n : 0;
        len -= n > 0 ? (size_t)n : 0;
    }
    good = good && (!syncs || os_sync(file));
    int saved_errno = errno;
    close(file);
    errno = saved_errno;
    return os_finish_file(temporary, path, good);
}

bool os_replace_file(const char *path, const void *data, size_t len, unsigned mode)
{
    return replace_file(path, data, len, mode, false);
}

bool os_write_file(const char *path, const void *data, size_t len, unsigned mode)
{
    return replace_file(path, data, len, mode, true) && os_sync_directory(path);
}

/* ---- other ---- */

ssize_t os_read(int fd, void *buffer, size_t size)
{
    ssize_t len;
    do
        len = read(fd, buffer, size);
    while (len < 0 && errno == EINTR);
    return len;
}

const char *os_certificate_file(void)
{
    static const char *const usual[] = {"/etc/ssl/certs/ca-certificates.crt", /* Debian, Arch */
                                        "/etc/pki/tls/certs/ca-bundle.crt",   /* Fedora, Red Hat */
                                        "/etc/ssl/ca-bundle.pem",             /* SUSE */
                                        "/etc/ssl/cert.pem"};                 /* macOS, Alpine */
    const char *chosen = getenv("SSL_CERT_FILE");
    for (size_t i = 0; !(chosen && *chosen) && i < sizeof usual / sizeof *usual; i++)
        chosen = access(usual[i], R_OK) == 0 ? usual[i] : NULL;
    return chosen;
}

static void remove_at(int parent, const char *name, unsigned depth)
{
    enum { MAX_DEPTH = 100 };
    if (unlinkat(parent, name, 0) == 0 || errno == ENOENT || depth == MAX_DEPTH)
        return;
    int fd = openat(parent, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    DIR *listing = fd < 0 ? NULL : fdopendir(fd);
    if (listing)
        fchmod(fd, 0700);
    for (const struct dirent *entry; listing && (entry = readdir(listing));)
        if (strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0)
            remove_at(fd, entry->d_name, depth + 1);
    if (listing)
        closedir(listing);
    else if (fd >= 0)
        close(fd);
    unlinkat(parent, name, AT_REMOVEDIR);
}

void os_remove_tree(const char *path)
{
    remove_at(AT_FDCWD, path, 0);
}
