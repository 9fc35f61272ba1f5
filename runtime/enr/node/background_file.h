/* A small file that a worker thread replaces, so that a slow disk does not block the event loop. */
#ifndef ENR_NODE_BACKGROUND_FILE_H
#define ENR_NODE_BACKGROUND_FILE_H

#include "enr/node/node.h"

/* A zeroed value is idle. It needs no freeing once the event loop has ended. */
typedef struct node_BackgroundFile {
    node_Node *node;
    uv_work_t work;
    char path[NODE_PATH];
    node_Bytes writing, next;
    bool is_writing, has_next;
    int error;
} node_BackgroundFile;

/* Replaces the file `name` in the data directory, like os_write_file. Contents that are still
   waiting for an earlier write are dropped. A failure is logged and not retried. */
void node_write_in_background(node_Node *node, node_BackgroundFile *file, const char *name,
                              const void *data, size_t len);

#endif
