#include "enr/platform/net/join.h"

#include "enr/base/common/log.h"
#include "enr/platform/identity/invitations.h"
#include "enr/platform/net/messages.h"
#include "enr/platform/net/stream.h"
#include "util/out.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum {
    RESPONSE_TIMEOUT_MS = 60000, /* for each part */
    MAX_LOGS_BYTES = 1 << 30
};

typedef struct Joining {
    node_Token token;
    node_Bytes request, response;
    node_Bytes logs; /* the parts of the export that have arrived */
    uv_loop_t loop;
    node_Listener listener;
    node_Stream *chosen; /* the stream that carries the request */
    bool is_sent, met_other_node;
    char failure[200]; /* why the last stream failed */
} Joining;

static bool fail(const char *why)
{
    fprintf(stderr, "enr: %s\n", why);
    return false;
}

/* ---- the exchange ---- */

static bool on_ready(void *user, node_Stream *stream)
{
    Joining *joining = user;
    char fingerprint[NODE_ID + 1];
    uint8_t key[NODE_ID / 2];
    node_id_of(node_stream_peer_key(stream), fingerprint);
    node_from_hex(fingerprint, NODE_ID, key, sizeof key);
    bool is_inviter = !memcmp(key, joining->token.inviter_key, sizeof key);
    joining->met_other_node |= !is_inviter;
    if (!is_inviter || joining->is_sent)
        return false;
    joining->is_sent = true;
    joining->chosen = stream;
    node_stream_allow(stream, NODE_STREAM_MAX_BYTES, RESPONSE_TIMEOUT_MS);
    return node_stream_send(stream, joining->request.data, joining->request.len);
}

static void on_message(void *user, node_Stream *stream, const uint8_t *data, size_t len)
{
    Joining *joining = user;
    if (!len || data[0] != NODE_PRESENT) {
        node_bytes_append(&joining->response, data, len);
        node_stream_close(stream);
    } else if (len == 1 || joining->logs.len + len > MAX_LOGS_BYTES) {
        node_stream_fail(stream, NODE_END_LIMIT, "its logs are malformed or exceed 1 GiB");
    } else {
        node_bytes_append(&joining->logs, data + 1, len - 1);
        node_stream_allow(stream, NODE_STREAM_MAX_BYTES, RESPONSE_TIMEOUT_MS);
        node_stream_send(stream, &(uint8_t){NODE_PROCEED}, 1);
    }
}

static void on_closed(void *user, node_Stream *stream)
{
    Joining *joining = user;
    const char *why;
    if (node_stream_end(stream, &why) != NODE_END_LOCAL)
        snprintf(joining->failure, sizeof joining->failure, "%s", why);
    if (stream == joining->chosen)
        uv_stop(&joining->loop);
}

/* Dials all addresses at once. The first stream that reaches the inviter carries the request. */
static bool exchange(Joining *joining, const node_Identity *me, const node_Addresses *addresses)
{
    if (uv_loop_init(&joining->loop) < 0)
        return fail("cannot create an event loop");
    joining->listener = (node_Listener){.user = joining,
                                        .loop = &joining->loop,
                                        .me = me,
                                        .ready = on_ready,
                                        .message = on_message,
                                        .closed = on_closed};
    for (size_t i = 0; i < addresses->count; i++)
        node_stream_connect(&joining->listener, &(node_Route){.address = addresses->list[i]}, NULL,
                            true);
    uv_run(&joining->loop, UV_RUN_DEFAULT);
    joining->chosen = NULL;
    node_stream_close_all(&joining->listener);
    uv_run(&joining->loop, UV_RUN_DEFAULT);
    uv_loop_close(&joining->loop);
    return true;
}

/* Builds NODE_JOIN with the JSON of a JoinRequest. None of its strings needs escaping. */
static void build_request(Joining *joining, const node_Setup *setup, const node_Identity *me,
                          const char *name)
{
    char head[400];
    char *secret = node_to_hex(joining->token.secret, sizeof joining->token.secret);
    char *inviter = node_to_hex(joining->token.inviter_id, sizeof joining->token.inviter_id);
    char *proof = node_prove_possession(me, joining->token.network, inviter);
    int len = snprintf(head, sizeof head,
                       "%c{\"secret\":\"%s\",\"name\":\"%s\",\"is_name_required\":%s,\"region\":"
                       "%" PRIu64 ",\"founds_region\":%s,\"follows\":%s,\"possession\":\"",
                       NODE_JOIN, secret, name, setup->name && !setup->old_key ? "true" : "false",
                       setup->region, setup->founds_region ? "true" : "false",
                       setup->old_key ? "true" : "false");
    node_bytes_append(&joining->request, head, (size_t)len);
    node_bytes_append(&joining->request, proof, strlen(proof));
    node_bytes_append(&joining->request, "\"}", 2);
    free(secret);
    free(inviter);
    free(proof);
}

/* ---- the response ---- */

/* Stores the network's logs, and completes the data directory if they admit this node. */
static bool install(const node_Setup *requested, const node_Identity *me,
                    const node_Network *network, const uint8_t *logs, size_t len)
{
    char error[TLOG_ERROR_BYTES];
    node_Peers peers;
    node_Roster roster;
    node_peers_begin(&peers, network, me);
    bool good =
        (node_roster_open(&roster, requested->directory, &peers, true, error) || fail(error)) &&
        (tlog_import(roster.logs, logs, len) || fail(tlog_error(roster.logs)));
    /* The certificate determines the id. It may stem from an earlier attempt with another inviter
       or other options. */
    const node_Peer *self = good ? node_peer_by_mldsa(&peers, me->key.mldsa) : NULL;
    good = good && ((self && !self->revoked) ||
                    fail("the inviter's logs do not admit this node; use another inviter"));
    char id[NODE_ID + 1];
    node_Setup setup = *requested;
    if (good) {
        memcpy(id, self->id, sizeof id);
        setup.region = self->region;
        setup.founds_region = self->member->founds_region;
    }
    node_roster_close(&roster);
    node_peers_end(&peers);
    return good && node_finish_setup(&setup, network, id, &me->key);
}

static bool accept_response(Joining *joining, const node_Setup *setup, const node_Identity *me)
{
    const uint8_t *body = joining->response.data + 1;
    size_t len = joining->response.len - 1;
    if (joining->response.data[0] == NODE_REFUSED) {
        Arena *arena = arena_new(0, NULL, NULL);
        Out text = {.arena = arena};
        out_escaped(&text, (const char *)body, len < 500 ? len : 500, OUT_ESCAPE_LINE);
        fprintf(stderr, "enr: %.*s\n", (int)text.len, text.len ? text.data : "");
        arena_free(arena);
        return false;
    }
    node_Network network;
    const uint8_t *end = memchr(body, 0, len);
    if (joining->response.data[0] != NODE_WELCOME || !end ||
        node_read_network((const char *)body, &network))
        return fail("the inviter's response is malformed");
    if (memcmp(network.id, joining->token.network, NODE_NETWORK) != 0)
        return fail("the inviter belongs to another network than the token");
    node_bytes_append(&joining->logs, end + 1, len - (size_t)(end + 1 - body));
    return install(setup, me, &network, joining->logs.data, joining->logs.len);
}

static bool join_with_key(Joining *joining, const node_Setup *setup, const node_Identity *me,
                          const node_Addresses *resolved, const char *addresses)
{
    if (!exchange(joining, me, resolved))
        return false;
    if (joining->response.len)
        return accept_response(joining, setup, me);
    if (joining->met_other_node && !joining->is_sent)
        return fail("the token was not issued by the node at this address, or that node has a new "
                    "key");
    fprintf(stderr,
            "enr: no response from %s (%s); check that a node of the same version runs there, and "
            "repeat the command\n",
            addresses, joining->failure);
    return false;
}

bool node_join(const node_Setup *setup, const char *addresses, const char *token)
{
    char name[NODE_NAME_MAX + 1];
    node_Token parsed;
    node_Addresses resolved = {0};
    if (strlen(token) != 2 * sizeof parsed) {
        fprintf(stderr,
                "enr: invalid token: it has %zu characters instead of %zu; copy it from the "
                "output of 'enr invite'\n",
                strlen(token), 2 * sizeof parsed);
        return false;
    }
    if (!node_from_hex(token, strlen(token), (uint8_t *)&parsed, sizeof parsed))
        return fail("invalid token; copy it from the output of 'enr invite'");
    if (setup->old_network && !memcmp(parsed.network, setup->old_network->id, NODE_NETWORK))
        return fail("this node already belongs to the generation that issued the token");
    if (!node_choose_name(setup, name))
        return false;
    const char *why = node_resolve(addresses, &resolved);
    if (why) {
        fprintf(stderr, "enr: cannot use the address '%s': %s\n", addresses, why);
        return false;
    }
    node_Identity me;
    Joining *joining = node_alloc(1, sizeof *joining);
    joining->token = parsed;
    bool good = node_begin_setup(setup, &me);
    if (good) {
        build_request(joining, setup, &me, name);
        good = join_with_key(joining, setup, &me, &resolved, addresses);
    }
    node_bytes_free(&joining->request);
    node_bytes_free(&joining->response);
    node_bytes_free(&joining->logs);
    free(joining);
    node_identity_end(&me);
    return good;
}
