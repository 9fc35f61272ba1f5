#include "enr/node/background_file.h"

#include "enr/base/os/files.h"

#include <errno.h>

static void begin_write(node_BackgroundFile *file);

static void write_in_thread(uv_work_t *work)
{
    node_BackgroundFile *file = work->data;
    file->error =
        os_write_file(file->path, file->writing.data, file->writing.len, 0600) ? 0 : errno;
}

static void on_written(uv_work_t *work, int status)
{
    node_BackgroundFile *file = work->data;
    (void)status;
    if (file->error)
        node_log_event(file->node, LOG_LEVEL_ERROR, "storage.write_failed", "Cannot write %s: %s",
                       file->path, strerror(file->error));
    node_bytes_free(&file->writing);
    file->is_writing = false;
    begin_write(file);
}

static void begin_write(node_BackgroundFile *file)
{
    if (file->is_writing || !file->has_next)
        return;
    file->writing = file->next;
    file->next = (node_Bytes){0};
    file->is_writing = true;
    file->has_next = false;
    file->work.data = file;
    uv_queue_work(&file->node->loop, &file->work, write_in_thread, on_written);
}

void node_write_in_background(node_Node *node, node_BackgroundFile *file, const char *name,
                              const void *data, size_t len)
{
    if (!file->node)
        node_data_path(&node->config, name, file->path);
    file->node = node;
    file->next.len = 0;
    node_bytes_append(&file->next, data, len);
    file->has_next = true;
    begin_write(file);
}
