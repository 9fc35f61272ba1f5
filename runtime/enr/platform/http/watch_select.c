/* Without epoll, libmicrohttpd reports the events that it awaits as sets for select, and the loop
   watches each connection for them. A run then takes time in proportion to the connections. */
#include "enr/platform/http/server_internal.h"

#include <stdlib.h>
#include <sys/select.h>

struct http_Watcher {
    uv_poll_t poll;
    int fd, events;
};

const unsigned http_polling_flag = 0;

unsigned http_max_descriptors(void)
{
    return FD_SETSIZE;
}

static void on_ready(uv_poll_t *poll, int status, int events)
{
    (void)events;
    if (status < 0) /* libuv has stopped watching */
        ((http_Watcher *)poll)->events = 0;
    http_run(poll->data);
}

void http_watch(http_Server *server, http_Connection *connection)
{
    if (!connection)
        return;
    http_Watcher *watcher = connection->watcher = node_alloc(1, sizeof *watcher);
    watcher->fd = http_socket_of(connection->mhd);
    if (uv_poll_init(server->loop, &watcher->poll, watcher->fd) != 0)
        abort(); /* only out of memory, which is fatal as in node_alloc */
    watcher->poll.data = server;
}

static void on_closed(uv_handle_t *watcher)
{
    free(watcher);
}

/* libmicrohttpd closes the socket after this call. */
void http_unwatch(http_Server *server, http_Connection *connection)
{
    (void)server;
    if (connection)
        uv_close((uv_handle_t *)&connection->watcher->poll, on_closed);
}

static void update(const http_ConnectionList *list, const fd_set *reading, const fd_set *writing)
{
    for (const http_Connection *connection = list->first; connection;
         connection = connection->next) {
        http_Watcher *watcher = connection->watcher;
        int events = (FD_ISSET(watcher->fd, reading) ? UV_READABLE : 0) |
                     (FD_ISSET(watcher->fd, writing) ? UV_WRITABLE : 0);
        if (events != watcher->events)
            uv_poll_start(&watcher->poll, watcher->events = events, on_ready);
    }
}

/* An evicted connection is in neither list. It has been shut down, so the next run closes it. */
void http_update_watchers(http_Server *server)
{
    fd_set reading, writing, failing;
    FD_ZERO(&reading);
    FD_ZERO(&writing);
    FD_ZERO(&failing);
    MHD_get_fdset(server->daemon, &reading, &writing, &failing, NULL);
    update(&server->idle, &reading, &writing);
    update(&server->active, &reading, &writing);
}
