#include "enr/cli/http.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

static bool send_all(int socket, const char *data, size_t len)
{
    while (len) {
        ssize_t n = send(socket, data, len, MSG_NOSIGNAL);
        if (n < 0 && errno != EINTR)
            return false;
        data += n > 0 ? n : 0;
        len -= n > 0 ? (size_t)n : 0;
    }
    return true;
}

static bool receive_all(int socket, node_Bytes *answer)
{
    char room[16384];
    ssize_t n;
    /* Ctrl-Z interrupts a recv that has a time limit. */
    while ((n = recv(socket, room, sizeof room, 0)) > 0 || (n < 0 && errno == EINTR))
        if (n > 0)
            node_bytes_append(answer, room, (size_t)n);
    return n == 0;
}

int enr_http(const struct sockaddr_in6 *address, const char *method, const char *path,
             const char *token, const char *content, unsigned seconds, node_Bytes *body)
{
    char host[80], request[1000];
    struct timeval wait = {.tv_sec = seconds};
    node_Bytes answer = {0};
    int status = 0;
    *body = (node_Bytes){0};
    node_show_address(address, host, sizeof host);
    int len = snprintf(request, sizeof request,
                       "%s %s HTTP/1.1\r\nHost: %s\r\nConnection: close\r\nContent-Length: %zu\r\n"
                       "%s%s%s\r\n%s",
                       method, path, host, strlen(content), token ? "Authorization: Bearer " : "",
                       token ? token : "", token ? "\r\n" : "", content);
    int fd = socket(AF_INET6, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (fd < 0 || len < 0 || (size_t)len >= sizeof request)
        return 0;
    setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &wait, sizeof wait);
    if (connect(fd, (const struct sockaddr *)address, sizeof *address) == 0 &&
        send_all(fd, request, (size_t)len)) {
        status = -1;
        if (!receive_all(fd, &answer))
            answer.len = 0;
        node_bytes_append(&answer, "", 1);
        const char *text = (const char *)answer.data, *start = strstr(text, "\r\n\r\n");
        if (start && sscanf(text, "HTTP/1.%*d %d", &status) == 1)
            node_bytes_append(body, start + 4, answer.len - (size_t)(start + 4 - text));
    }
    int why = errno;
    close(fd);
    node_bytes_free(&answer);
    errno = why;
    return status;
}
