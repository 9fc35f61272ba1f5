/* Sockets and pipes. No child process inherits their descriptors. Unless stated otherwise, each
   function returns -1 or false on failure, and sets errno. */
#ifndef ENR_OS_SOCKETS_H
#define ENR_OS_SOCKETS_H

#include <stdbool.h>
#include <stddef.h>

int os_socket(int family, int type, int protocol);
int os_nonblocking_socket(int family, int type);
int os_accept(int listener); /* the connection is non-blocking */
bool os_socket_pair(int ends[2]);
bool os_pipe(int ends[2]);

/* Makes a TCP connection fail if sent data stays unacknowledged for this long. */
void os_set_tcp_timeout(int fd, unsigned timeout_ms);
/* Whether the other end has closed the connection. Only Linux notices that before all of its data
   has been read. */
bool os_has_peer_closed(int fd);
/* Writes a short path to a Unix socket in an open directory. The directory's own path may be too
   long for a socket address. Only Linux has a shorter one. */
bool os_short_socket_path(int directory, const char *name, char *path, size_t size);
/* Raises the limit on open descriptors towards `wanted`. Returns how many of those the process can
   now have, or 0 if that is unknown. */
unsigned os_raise_descriptor_limit(unsigned wanted);

#endif
