/* Which user is at the other end of a TCP connection within this machine. Both functions return
   false if that end is elsewhere or is closed, and if Linux lacks sock_diag(7). On macOS
   only root can find the sockets of another user. */
#ifndef ENR_OS_SOCKET_OWNER_H
#define ENR_OS_SOCKET_OWNER_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

/* `fd` is a connection that this process has accepted. */
bool os_client_user(int fd, uid_t *user);
/* For a connection that this process has made. The addresses are numeric. */
bool os_server_user(const char *own_ip, uint16_t own_port, const char *server_ip,
                    uint16_t server_port, uid_t *user);

#endif
