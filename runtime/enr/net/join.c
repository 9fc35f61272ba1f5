#include "enr/net/join.h"

#include "enr/config/config.h"
#include "enr/identity/setup.h"
#include "enr/net/messages.h"
#include "enr/net/stream.h"
#include "util/out.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

typedef struct Joining {
    const char *directory;
    const node_Identity *me;
    uint8_t token[NODE_TOKEN_BYTES];
    uv_loop_t loop;
    node_Listener listener;
    bool founding, joined, reported;
    uint64_t region;
} Joining;

static bool on_ready(void *user, node_Stream *stream)
{
    const Joining *joining = user;
    char id[NODE_ID + 1];
    uint8_t message[1 + NODE_INVITATION + 8] = {NODE_JOIN}, inviting[NODE_ID / 2];
    node_id_of(node_stream_peer_key(stream), id);
    node_from_hex(id, NODE_ID, inviting, sizeof inviting);
    if (memcmp(inviting, joining->token + NODE_INVITATION, sizeof inviting) != 0) {
        fputs("enr: the token was not issued by the node at this address\n", stderr);
        ((Joining *)user)->reported = true;
        return false;
    }
    node_stream_allow(stream, NODE_STREAM_MAX_BYTES, NODE_STRANGER_TIMEOUT_MS);
    memcpy(message + 1, joining->token, NODE_INVITATION);
    node_store_le(message + 1 + NODE_INVITATION, joining->region, 8);
    return node_stream_send(stream, message, sizeof message - (joining->founding ? 0 : 8));
}

static bool write_admission(const Joining *joining, const node_Stream *stream, const uint8_t *data,
                            size_t len)
{
    uint8_t admission[NODE_KEY + NODE_SIGNATURE];
    char path[NODE_PATH];
    node_Network network;
    node_Bytes text = {0};
    unsigned line;
    if (len <= NODE_SIGNATURE)
        return false;
    node_bytes_append(&text, data + NODE_SIGNATURE, len - NODE_SIGNATURE);
    node_bytes_append(&text, "", 1);
    bool good = node_read_network((char *)text.data, &network, &line) &&
                node_write_founding(joining->directory, &network, joining->founding);
    memcpy(admission, node_stream_peer_key(stream)->ed25519, NODE_KEY);
    memcpy(admission + NODE_KEY, data, NODE_SIGNATURE);
    snprintf(path, sizeof path, "%s/admission", joining->directory);
    if (good && !node_write_file(path, admission, sizeof admission, 0600)) {
        fprintf(stderr, "enr: %s: %s\n", path, strerror(errno));
        good = false;
    }
    node_bytes_free(&text);
    free(network.founders);
    return good;
}

static void on_message(void *user, node_Stream *stream, const uint8_t *data, size_t len)
{
    Joining *joining = user;
    if (len && data[0] == NODE_REFUSED) {
        Out reason = {0};
        out_escaped(&reason, (const char *)data + 1, len - 1, OUT_ESCAPE_LINE);
        fprintf(stderr, "enr: %s\n", reason.data);
        out_free(&reason);
        joining->reported = true;
    }
    if (len && data[0] == NODE_WELCOME)
        joining->joined = write_admission(joining, stream, data + 1, len - 1);
    if (len && (data[0] == NODE_REFUSED || data[0] == NODE_WELCOME))
        node_stream_close(stream);
}

static void on_closed(void *user, node_Stream *stream)
{
    (void)user;
    (void)stream;
}

bool node_join(const char *directory, const node_Identity *me, const char *address,
               const char *token, bool founding, uint64_t region)
{
    Joining joining = {.directory = directory, .me = me, .founding = founding, .region = region};
    struct sockaddr_in6 where;
    if (!node_read_address(address, &where) ||
        !node_from_hex(token, strlen(token), joining.token, NODE_TOKEN_BYTES)) {
        fputs("enr: invalid address or token; copy both from the output of 'enr invite'\n", stderr);
        return false;
    }
    if (uv_loop_init(&joining.loop) < 0)
        return false;
    joining.listener = (node_Listener){.user = &joining,
                                       .loop = &joining.loop,
                                       .me = me,
                                       .ready = on_ready,
                                       .message = on_message,
                                       .closed = on_closed};
    node_stream_connect(&joining.listener, &(node_Route){.address = where}, NULL, true);
    uv_run(&joining.loop, UV_RUN_DEFAULT);
    uv_loop_close(&joining.loop);
    if (!joining.joined && !joining.reported)
        fprintf(stderr,
                "enr: no response from %s; check that a node of the same version runs there\n",
                address);
    return joining.joined;
}
