#include "enr/tlog/files.h"

#include <assert.h>
#include <dirent.h>
#include <errno.h>
#include <ftw.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

char *tlog_path(char path[TLOG_PATH_BYTES], const char *directory, const char *name)
{
    int len = snprintf(path, TLOG_PATH_BYTES, "%s/%s", directory, name);
    assert(len > 0 && len < TLOG_PATH_BYTES); /* tlog_open limits the length of the directory */
    (void)len;
    return path;
}

static bool make_parents(const char *path, bool is_durable)
{
    char parent[TLOG_PATH_BYTES];
    const char *slash = strrchr(path, '/');
    if (!slash || slash == path)
        return true;
    snprintf(parent, sizeof parent, "%.*s", (int)(slash - path), path);
    if (mkdir(parent, 0700) != 0) {
        if (errno != ENOENT)
            return errno == EEXIST;
        if (!make_parents(parent, is_durable) || mkdir(parent, 0700) != 0)
            return false;
    }
    return !is_durable || node_sync_directory(parent);
}

bool tlog_write(const char *path, const void *data, size_t len, bool is_durable)
{
    char temporary[TLOG_PATH_BYTES + 4];
    if (!make_parents(path, is_durable))
        return false;
    if (is_durable)
        return node_write_file(path, data, len, 0600);
    snprintf(temporary, sizeof temporary, "%s.new", path);
    FILE *file = fopen(temporary, "wbe");
    if (!file)
        return false;
    bool ok = fwrite(data, 1, len, file) == len;
    return fclose(file) == 0 && ok && rename(temporary, path) == 0;
}

static int is_listed(const struct dirent *entry)
{
    const char *suffix = strrchr(entry->d_name, '.');
    return entry->d_name[0] != '.' && !(suffix && !strcmp(suffix, ".new"));
}

bool tlog_list(const char *directory, node_Bytes *names)
{
    struct dirent **entries;
    *names = (node_Bytes){0};
    int count = scandir(directory, &entries, is_listed, alphasort);
    if (count < 0)
        return errno == ENOENT;
    for (int i = 0; i < count; i++) {
        node_bytes_append(names, entries[i]->d_name, strlen(entries[i]->d_name) + 1);
        free(entries[i]);
    }
    free(entries);
    return true;
}

static int remove_one(const char *path, const struct stat *info, int type, struct FTW *position)
{
    (void)info, (void)type, (void)position;
    remove(path);
    return 0;
}

void tlog_remove_tree(const char *path)
{
    enum { MAX_OPEN_DIRECTORIES = 8 };
    nftw(path, remove_one, MAX_OPEN_DIRECTORIES, FTW_DEPTH | FTW_PHYS);
}
