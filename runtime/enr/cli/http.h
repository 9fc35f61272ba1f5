/* HTTP requests to the node of this machine. */
#ifndef ENR_CLI_HTTP_H
#define ENR_CLI_HTTP_H

#include "enr/identity/peers.h"

/* Sends a request and waits for the answer for at most `seconds`. `token` is NULL if none is
   needed, and `content` is a short text, which may be empty. Returns the status of the answer and
   its body as text. If there is none, it returns 0 if nothing was sent, and errno contains the
   reason; or -1 if the node may have carried out the request. */
int enr_http(const struct sockaddr_in6 *address, const char *method, const char *path,
             const char *token, const char *content, unsigned seconds, node_Bytes *body);

#endif
