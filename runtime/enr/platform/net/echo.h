/* Two byte stream services for measuring a link, modelled on RFC 862 and RFC 863. Any member may
   use them.

       echo   sends back what it receives
       sink   discards what it receives; at the end, it sends the number of bytes (8 bytes) */
#ifndef ENR_NET_ECHO_H
#define ENR_NET_ECHO_H

#include "enr/platform/net/bytestream.h"

void node_serve_echo_and_sink(node_ByteStreams *streams);

#endif
