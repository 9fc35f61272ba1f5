/* The daemon's driver for specs/recovery/subsystem.dol: it stores the signed snapshots. */
#include "enr/node/node.h"
#include "enr/os/files.h"
#include "enr/recovery/snapshots.h"

#include <node/node.h>

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

typedef struct Driver {
    node_Node *node;
    char path[NODE_PATH];
    bool is_dirty; /* the core has snapshots that no write has picked up */
    bool is_writing, is_failing, is_stopped;
    /* A worker thread writes the file, so that a slow disk does not delay the event loop. */
    uv_work_t work;
    node_Bytes bytes;
    int error;
} Driver;

static void restore(node_Node *node, const char *path)
{
    dol_Context *ctx = node_new_context();
    recovery_subsystem_Call stored;
    uint32_t rejected;
    const char *why =
        recovery_read_snapshots(ctx, node->config.directory, &node->peers, &stored, &rejected);
    if (why || rejected)
        node_log_event(node, LOG_LEVEL_WARN, "snapshot.unreadable",
                       "Cannot use %s: %s. This node fetches the snapshots from its peers.", path,
                       why ? why : "a signature is invalid");
    node_submit(node, CORE_CHANNEL_recovery, &stored);
    dol_context_free(ctx);
}

static void *start(node_Node *node, const node_config_EnrConfig *settings)
{
    Driver *driver = node_alloc(1, sizeof *driver);
    (void)settings;
    driver->node = node;
    driver->work.data = driver;
    node_data_path(&node->config, RECOVERY_SNAPSHOTS_FILE, driver->path);
    restore(node, driver->path);
    return driver;
}

/* ---- writing the file ---- */

/* Copies the core's snapshots to driver->bytes. Returns false if there is nothing to write. */
static bool take_snapshots(Driver *driver)
{
    dol_String packed = driver->is_dirty ? core_save_snapshots(driver->node->mesh) : dol_str("");
    if (!packed.len)
        return false;
    driver->is_dirty = false;
    driver->bytes.len = 0;
    node_bytes_append(&driver->bytes, packed.data, packed.len);
    return true;
}

static void write_file(uv_work_t *work)
{
    Driver *driver = work->data;
    driver->error =
        os_write_file(driver->path, driver->bytes.data, driver->bytes.len, 0600) ? 0 : errno;
}

static void check_write(Driver *driver)
{
    if (driver->error && !driver->is_failing)
        node_log_event(driver->node, LOG_LEVEL_ERROR, "snapshot.write_failed",
                       "Cannot write %s: %s. Until a retry succeeds, 'enr recover' on this node "
                       "would use older balances.",
                       driver->path, strerror(driver->error));
    driver->is_failing = driver->error != 0;
    driver->is_dirty |= driver->is_failing;
}

static void finish(Driver *driver)
{
    if (take_snapshots(driver)) {
        write_file(&driver->work);
        check_write(driver);
    }
    node_bytes_free(&driver->bytes);
    free(driver);
}

static void on_written(uv_work_t *work, int status)
{
    Driver *driver = work->data;
    (void)status;
    driver->is_writing = false;
    check_write(driver);
    if (driver->is_stopped)
        finish(driver);
}

static void every_second(void *state)
{
    Driver *driver = state;
    if (!driver->is_writing && take_snapshots(driver))
        driver->is_writing =
            uv_queue_work(&driver->node->loop, &driver->work, write_file, on_written) == 0;
}

static void on_action(void *state, const void *action)
{
    (void)action;
    ((Driver *)state)->is_dirty = true;
}

/* The node completes a pending write before it frees the core. */
static void stop(void *state)
{
    Driver *driver = state;
    driver->is_stopped = true;
    if (!driver->is_writing)
        finish(driver);
}

/* ---- metrics ---- */

static void write_metrics(void *state, http_Metrics *metrics)
{
    const Driver *driver = state;
    const dol_Map_enr_types_RegionId_recovery_snapshot_SignedSnapshot *map =
        &core_state(driver->node->mesh)->subsystems.recovery.snapshots;
    http_metric_family(metrics, HTTP_GAUGE, "enr_snapshot_index",
                       "Log index of the latest signed snapshot of a region on this node.");
    for (uint32_t i = 0; i < map->len; i++) {
        const dol_Map_enr_types_RegionId_recovery_snapshot_SignedSnapshot_entry *entry =
            dol_get((dol_List){map->entries, map->len, map->cap}, i, sizeof *entry);
        char region[24];
        snprintf(region, sizeof region, "%" PRIu64, entry->key.value);
        http_metric_sample(metrics, "region", dol_str(region), (double)entry->value.snapshot.index);
    }
}

const node_Driver recovery_driver = {.start = start,
                                     .stop = stop,
                                     .on_action = on_action,
                                     .every_second = every_second,
                                     .write_metrics = write_metrics};
