/* The node's links to its peers: sending frames, dispatching stream messages, exchanging peer
   records and revocations, and admitting invited nodes. */
#ifndef ENR_NODE_LINKS_H
#define ENR_NODE_LINKS_H

#include "enr/node/node.h"

/* Opens a stream to a peer, unless one is open or was attempted within the last second. */
void node_connect_peer(node_Node *node, node_Peer *peer);
/* Writes the known peer records to the data directory. */
void node_save_peers(node_Node *node);

/* Implements core_Effects.send: sends a frame to the node named `to`. `user` is the node_Node. */
void node_send_frame(void *user, dol_String to, dol_String frame);

/* The callbacks of the node_Listener. `user` is the node. */
bool node_on_stream_ready(void *user, node_Stream *stream);
void node_on_stream_message(void *user, node_Stream *stream, const uint8_t *data, size_t len);
void node_on_stream_closed(void *user, node_Stream *stream);
/* The callback of the listening TCP socket, whose `data` is the node. */
void node_on_connection(uv_stream_t *server, int status);

#endif
