/* What survives a power cut. Guests use real files, and the kernel keeps a copy of what each file
   contained when it was last synced. Changes to directories are never undone. */
#include "enr/base/os/files.h"
#include "enr/dev/kernel/inner.h"

#include <dirent.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { SECTOR_BYTES = 512 };

typedef struct kernel_File {
    struct kernel_File *next;
    ino_t inode;
    int fd; /* keeps the inode's number from being reused */
    node_Bytes durable;
} File;

typedef struct Walk {
    kernel_Disk *disk;
    sim_Random *random; /* NULL to sync the files, and otherwise to tear them */
} Walk;

static void remove_file(File **link)
{
    File *file = *link;
    *link = file->next;
    close(file->fd);
    node_bytes_free(&file->durable);
    free(file);
}

static void forget_deleted_files(kernel_Disk *disk)
{
    struct stat info;
    for (File **link = &disk->files; *link;)
        if (fstat((*link)->fd, &info) == 0 && info.st_nlink)
            link = &(*link)->next;
        else
            remove_file(link);
}

static File *find_file(kernel_Disk *disk, const char *path, ino_t inode)
{
    File *file = disk->files;
    while (file && file->inode != inode)
        file = file->next;
    if (file)
        return file;
    forget_deleted_files(disk);
    file = node_alloc(1, sizeof *file);
    *file = (File){.next = disk->files, .inode = inode, .fd = open(path, O_PATH | O_CLOEXEC)};
    return disk->files = file;
}

/* The file gets its old or its new size. Of the sectors that were written, all, none or some are
   lost, and a lost sector beyond the old size reads as zeros. */
static node_Bytes mix(const node_Bytes *old, const node_Bytes *new, sim_Random *random)
{
    node_Bytes mixed = {0};
    size_t len = sim_below(random, 2) ? old->len : new->len;
    uint64_t lost_halves = sim_below(random, 3);
    for (size_t at = 0; at < len; at += SECTOR_BYTES) {
        const node_Bytes *from = sim_below(random, 2) < lost_halves ? old : new;
        char sector[SECTOR_BYTES] = {0};
        from = at >= new->len ? old : from;
        if (at < from->len)
            memcpy(sector, from->data + at,
                   from->len - at < SECTOR_BYTES ? from->len - at : SECTOR_BYTES);
        node_bytes_append(&mixed, sector, len - at < SECTOR_BYTES ? len - at : SECTOR_BYTES);
    }
    return mixed;
}

static bool is_same(const node_Bytes *a, const node_Bytes *b)
{
    return a->len == b->len && (!a->len || !memcmp(a->data, b->data, a->len));
}

/* The file may be read-only, and must keep its inode. */
static void overwrite(const char *path, mode_t mode, const node_Bytes *contents)
{
    chmod(path, mode | S_IWUSR);
    int fd = open(path, O_WRONLY | O_TRUNC | O_CLOEXEC);
    if (fd < 0 || write(fd, contents->data, contents->len) != (ssize_t)contents->len)
        abort(); /* the real disk is full */
    fchmod(fd, mode);
    close(fd);
}

static void visit_file(Walk *walk, const char *path, const struct stat *info)
{
    File *file = find_file(walk->disk, path, info->st_ino);
    node_Bytes contents;
    if (!os_read_file(path, SIZE_MAX / 2, &contents))
        return;
    if (walk->random && !is_same(&file->durable, &contents)) {
        /* A file draws one number, so that the length of a log with a pid in it changes nothing. */
        sim_Random random = {sim_draw(walk->random)};
        node_Bytes mixed = mix(&file->durable, &contents, &random);
        overwrite(path, info->st_mode & ALLPERMS, &mixed);
        node_bytes_free(&contents);
        contents = mixed;
    }
    node_bytes_free(&file->durable);
    file->durable = contents;
}

/* The order of a directory differs between file systems, so it is sorted. */
static void visit(Walk *walk, const char *path)
{
    struct stat info;
    struct dirent **entries;
    if (lstat(path, &info) != 0)
        return;
    if (S_ISREG(info.st_mode))
        visit_file(walk, path, &info);
    int count = S_ISDIR(info.st_mode) ? scandir(path, &entries, NULL, alphasort) : -1;
    for (int i = 0; i < count; free(entries[i++])) {
        const char *name = entries[i]->d_name;
        char child[PATH_MAX];
        /* A node's journal is spared, because it explains a failure. */
        if (strcmp(name, ".") && strcmp(name, "..") && strcmp(name, "journal") &&
            snprintf(child, sizeof child, "%s/%s", path, name) < (int)sizeof child)
            visit(walk, child);
    }
    if (count >= 0)
        free(entries);
}

void kernel_disk_sync(kernel_Disk *disk, const char *path)
{
    visit(&(Walk){.disk = disk}, path);
}

void kernel_disk_tear(kernel_Disk *disk, const char *directory, sim_Random *random)
{
    visit(&(Walk){.disk = disk, .random = random}, directory);
}

void kernel_disk_free(kernel_Disk *disk)
{
    while (disk->files)
        remove_file(&disk->files);
}
