#include "enr/common/bytes.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { PATH_BYTES = 4096 };

void *node_alloc(size_t count, size_t size)
{
    void *block = calloc(count ? count : 1, size);
    if (!block) {
        fputs("enr: out of memory\n", stderr);
        exit(2);
    }
    return block;
}

void node_bytes_append(node_Bytes *bytes, const void *data, size_t len)
{
    if (bytes->cap - bytes->len < len) {
        bytes->cap = bytes->cap * 2 + len;
        uint8_t *new = node_alloc(bytes->cap, 1);
        if (bytes->len)
            memcpy(new, bytes->data, bytes->len);
        free(bytes->data);
        bytes->data = new;
    }
    if (len)
        memcpy(bytes->data + bytes->len, data, len);
    bytes->len += len;
}

void node_bytes_free(node_Bytes *bytes)
{
    free(bytes->data);
    *bytes = (node_Bytes){0};
}

void node_bytes_consume(node_Bytes *bytes, size_t len)
{
    assert(len <= bytes->len);
    bytes->len -= len;
    if (bytes->len)
        memmove(bytes->data, bytes->data + len, bytes->len);
}

void node_store_le(uint8_t *to, uint64_t number, unsigned size)
{
    assert(size <= sizeof number);
    for (unsigned i = 0; i < size; i++)
        to[i] = (uint8_t)(number >> (8 * i));
}

uint64_t node_load_le(const uint8_t *from, unsigned size)
{
    assert(size <= sizeof(uint64_t));
    uint64_t number = 0;
    for (unsigned i = 0; i < size; i++)
        number |= (uint64_t)from[i] << (8 * i);
    return number;
}

bool node_read_file(const char *path, size_t max_bytes, node_Bytes *bytes)
{
    struct stat info;
    *bytes = (node_Bytes){0};
    int file = open(path, O_RDONLY | O_CLOEXEC);
    if (file < 0)
        return false;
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

bool node_sync_directory(const char *path)
{
    char directory[PATH_BYTES];
    const char *slash = strrchr(path, '/');
    snprintf(directory, sizeof directory, "%.*s", slash ? (int)(slash - path + 1) : 1,
             slash ? path : ".");
    int file = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    bool good = file >= 0 && fsync(file) == 0;
    if (file >= 0)
        close(file);
    return good;
}

bool node_finish_file(const char *temporary, const char *path, bool is_complete)
{
    if (is_complete && rename(temporary, path) == 0)
        return true;
    int saved_errno = errno;
    unlink(temporary);
    errno = saved_errno;
    return false;
}

bool node_write_file(const char *path, const void *data, size_t len, unsigned mode)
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
    good = good && fsync(file) == 0;
    int saved_errno = errno;
    close(file);
    errno = saved_errno;
    return node_finish_file(temporary, path, good) && node_sync_directory(path);
}
