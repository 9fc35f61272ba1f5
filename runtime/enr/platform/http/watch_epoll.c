/* On Linux, libmicrohttpd keeps its connections in an epoll set, and the loop watches that set. */
#include "enr/platform/http/server_internal.h"

#include <limits.h>
#include <stdlib.h>

struct http_Watcher {
    uv_poll_t poll;
};

const unsigned http_polling_flag = MHD_USE_EPOLL;

unsigned http_max_descriptors(void)
{
    return INT_MAX;
}

static void on_readable(uv_poll_t *poll, int status, int events)
{
    (void)status, (void)events;
    http_run(poll->data);
}

void http_watch(http_Server *server, http_Connection *connection)
{
    if (connection)
        return;
    server->watcher = node_alloc(1, sizeof *server->watcher);
    uv_poll_init(server->loop, &server->watcher->poll,
                 MHD_get_daemon_info(server->daemon, MHD_DAEMON_INFO_EPOLL_FD)->epoll_fd);
    server->watcher->poll.data = server;
    uv_poll_start(&server->watcher->poll, UV_READABLE, on_readable);
}

static void on_closed(uv_handle_t *watcher)
{
    free(watcher);
}

void http_unwatch(http_Server *server, http_Connection *connection)
{
    if (!connection)
        uv_close((uv_handle_t *)&server->watcher->poll, on_closed);
}

void http_update_watchers(http_Server *server)
{
    (void)server;
}
