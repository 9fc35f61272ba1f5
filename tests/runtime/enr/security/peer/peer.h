/* The hostile test peer: a program that lets a script speak the protocol of the nodes.

   usage: peer [CONFIG]

   With CONFIG, the program runs an ordinary node, and the script can make that node send anything.
   Without it, the script can open TLS connections with any key. peer.py is the script's side.

   The script sends one command at a time on stdin, and waits for the record `ok` or `error` on
   stdout. Each command or record is a line of words followed by a body. The first word is the size
   of the body in bytes. */
#ifndef TESTS_SECURITY_PEER_H
#define TESTS_SECURITY_PEER_H

#include "enr/node/node.h"

enum { PEER_WORD_BYTES = 200 };

typedef struct peer_State {
    node_Node *node; /* NULL without CONFIG */
    dol_Context *values;

    /* member.c */
    node_LinkHandler handler; /* the node's own handler */
    uv_poll_t input;
    bool is_listening;
    bool is_muted[UINT8_MAX + 1]; /* by channel */
    node_Bytes *sealed;           /* if not NULL, receives a datagram in place of the socket */

    /* tls.c */
    node_Identity key;
    CryptoTls *tls;
} peer_State;

typedef struct peer_Request {
    char first[PEER_WORD_BYTES], second[PEER_WORD_BYTES]; /* the arguments, or "" */
    node_Bytes body;
} peer_Request;

typedef struct peer_Command {
    const char *name;
    /* Appends its result to `response`. On failure, returns false, and may append the reason. */
    bool (*run)(peer_State *state, const peer_Request *request, node_Bytes *response);
} peer_Command;

/* Each table ends with a command whose name is NULL. */
extern const peer_Command peer_member_commands[], peer_tls_commands[], peer_value_commands[];

/* The program's only state. It is global because the functions that --wrap inserts into the node
   have no user pointer. */
extern peer_State peer_state;

/* Reads and runs one command. Returns false at the end of stdin. */
bool peer_serve(peer_State *state);
void peer_write_record(const char *words, const void *body, size_t len);

#endif
