/* The file `format` of a data directory, which names the oldest format that a node needs in order
   to use the directory. It contains "N\n", or "N migrating\n" while the migration to N is
   incomplete. A directory without the file has the format MESH_FORMAT. */
#ifndef ENR_STORAGE_DIRECTORY_FORMAT_H
#define ENR_STORAGE_DIRECTORY_FORMAT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define NODE_FORMAT_FILE "format"

enum { NODE_FORMAT_ERROR_BYTES = 4096 + 512 };

/* A change to the files of a data directory that older versions of enr cannot read. */
typedef struct node_Migration {
    uint8_t format; /* at most one migration per format */
    /* Must be idempotent, because it runs again after a crash, and on a directory that `enr init`
       has just created. Its changes must be durable when it returns true. On failure, returns false
       and sets errno. */
    bool (*run)(const char *directory);
} node_Migration;

/* Returns the migrations, oldest first. The array ends with an element whose `run` is NULL. */
const node_Migration *node_migrations(void);

/* These functions write a message for the operator to `error` if they return 0 or false. */

/* Returns the format of a directory, or 0 if a node whose newest format is `newest` must not use
   the directory. Changes nothing. */
uint8_t node_check_directory_format(const char *directory, uint8_t newest,
                                    char error[NODE_FORMAT_ERROR_BYTES]);
/* Like node_check_directory_format, but also runs the due migrations up to `newest`. The caller
   must hold the directory's lock. */
uint8_t node_migrate_directory(const char *directory, uint8_t newest,
                               char error[NODE_FORMAT_ERROR_BYTES]);
/* Records a later format. node_migrate_directory must have run for that format or a later one. */
bool node_raise_directory_format(const char *directory, uint8_t format,
                                 char error[NODE_FORMAT_ERROR_BYTES]);

#endif
