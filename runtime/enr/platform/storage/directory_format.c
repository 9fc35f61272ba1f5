#include "enr/platform/storage/directory_format.h"

#include "enr/base/common/bytes.h"
#include "enr/core/format.h"
#include "enr/base/os/files.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { PATH_BYTES = 4096, MAX_FILE_BYTES = 4096 };

typedef struct State {
    uint8_t format;
    bool is_migrating, is_stored;
} State;

static bool write_state(const char *directory, uint8_t format, bool is_migrating, char *error)
{
    char path[PATH_BYTES], text[32];
    int len = snprintf(text, sizeof text, "%d%s\n", format, is_migrating ? " migrating" : "");
    snprintf(path, sizeof path, "%s/" NODE_FORMAT_FILE, directory);
    if (os_write_file(path, text, (size_t)len, 0600))
        return true;
    snprintf(error, NODE_FORMAT_ERROR_BYTES, "Cannot write %s: %s", path, strerror(errno));
    return false;
}

static bool read_state(const char *directory, State *state, char *error)
{
    char path[PATH_BYTES], *rest;
    node_Bytes file;
    *state = (State){.format = MESH_FORMAT};
    snprintf(path, sizeof path, "%s/" NODE_FORMAT_FILE, directory);
    if (!os_read_file(path, MAX_FILE_BYTES, &file)) {
        bool is_missing = errno == ENOENT;
        snprintf(error, NODE_FORMAT_ERROR_BYTES, "Cannot read %s: %s", path, strerror(errno));
        return is_missing;
    }
    unsigned long format = strtoul((const char *)file.data, &rest, 10);
    *state = (State){(uint8_t)format, !strcmp(rest, " migrating\n"), true};
    bool is_valid = format && format <= UINT8_MAX && (state->is_migrating || !strcmp(rest, "\n"));
    node_bytes_free(&file);
    if (!is_valid)
        snprintf(error, NODE_FORMAT_ERROR_BYTES,
                 "%s is damaged. Remove it, and start the newest version of enr that has run in "
                 "this directory.",
                 path);
    return is_valid;
}

static bool check_state(const char *directory, uint8_t newest, State *state, char *error)
{
    if (!read_state(directory, state, error))
        return false;
    if (state->format < MESH_FORMAT)
        snprintf(error, NODE_FORMAT_ERROR_BYTES,
                 "%s has format %d, but the oldest supported format is %d. Nothing was changed. "
                 "Create the node again in a new directory.",
                 directory, state->format, MESH_FORMAT);
    else if (state->format > core_history().newest)
        snprintf(error, NODE_FORMAT_ERROR_BYTES,
                 "%s needs format %d, but this version of enr supports formats up to %d. Nothing "
                 "was changed. Run the newer version of enr again.",
                 directory, state->format, core_history().newest);
    else if (state->format > newest)
        snprintf(error, NODE_FORMAT_ERROR_BYTES,
                 "%s needs format %d, but node.max_format is %d. Nothing was changed. Remove the "
                 "setting.",
                 directory, state->format, newest);
    return state->format >= MESH_FORMAT && state->format <= newest;
}

uint8_t node_check_directory_format(const char *directory, uint8_t newest,
                                    char error[NODE_FORMAT_ERROR_BYTES])
{
    State state;
    return check_state(directory, newest, &state, error) ? state.format : 0;
}

/* The format is raised before the first change, so that no older version of enr ever reads a
   directory that is partly migrated. */
static bool migrate(const char *directory, const node_Migration *migration, char *error)
{
    if (!write_state(directory, migration->format, true, error))
        return false;
    if (migration->run(directory))
        return write_state(directory, migration->format, false, error);
    snprintf(error, NODE_FORMAT_ERROR_BYTES,
             "Cannot migrate %s to format %d: %s. The migration resumes at the next start.",
             directory, migration->format, strerror(errno));
    return false;
}

uint8_t node_migrate_directory(const char *directory, uint8_t newest,
                               char error[NODE_FORMAT_ERROR_BYTES])
{
    State state;
    if (!check_state(directory, newest, &state, error))
        return 0;
    for (const node_Migration *next = node_migrations(); next->run && next->format <= newest;
         next++) {
        if (next->format < state.format || (next->format == state.format && !state.is_migrating))
            continue;
        if (!migrate(directory, next, error))
            return 0;
        state = (State){.format = next->format, .is_stored = true};
    }
    /* A missing file means the same, so a full disk need not keep the node from starting. */
    if (!state.is_stored)
        write_state(directory, state.format, false, error);
    return state.format;
}

bool node_raise_directory_format(const char *directory, uint8_t format,
                                 char error[NODE_FORMAT_ERROR_BYTES])
{
    return write_state(directory, format, false, error);
}
