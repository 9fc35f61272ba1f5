#include "enr/node/admission.h"

#include "enr/identity/actions.h"
#include "enr/identity/invitations.h"
#include "enr/node/audit.h"
#include "enr/node/links.h"
#include "enr/node/membership.h"
#include "enr/node/paths.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

enum {
    WELCOME_TIMEOUT_MS = 60000,
    /* Anybody can start a presentation, so their number, size and duration are limited. */
    MAX_PRESENTATIONS = 4,
    PRESENTATION_MAX_BYTES = 10 << 20,
    PRESENTATION_TIMEOUT_MS = 10000,
    PRESENTATION_INTERVAL_MS = 1000,
    REFUSED_INTERVAL_MS = 15000, /* replaces the interval after a peer has refused the logs */
    FRAMING_BYTES = 64 << 10     /* an allowance for message headers and TLS records */
};

static void send_message(node_Stream *stream, node_StreamMessageType type, const void *data,
                         size_t len)
{
    node_Bytes message = {0};
    node_bytes_append(&message, &(uint8_t){(uint8_t)type}, 1);
    node_bytes_append(&message, data, len);
    node_stream_send(stream, message.data, message.len);
    node_bytes_free(&message);
}

static void refuse(node_Node *node, node_Stream *stream, const char *reason, const char *why)
{
    char key[NODE_ID + 1];
    node_id_of(node_stream_peer_key(stream), key);
    node_audit_refusal(node, reason, key);
    send_message(stream, NODE_REFUSED, why, strlen(why));
}

/* Returns the member or former member at the other end of a stream, or NULL. */
static node_Peer *peer_of(const node_Node *node, const node_Stream *stream)
{
    const node_PublicKey *key = node_stream_peer_key(stream);
    node_Peer *peer = node_peer_by_mldsa(&node->peers, key->mldsa);
    return peer && !memcmp(&peer->key, key, sizeof *key) ? peer : NULL;
}

/* ---- joining ---- */

/* Returns NULL, or why the node is not admitted. A refusal does not use up the invitation. */
static const char *admit(node_Node *node, const node_PublicKey *key, dol_String json)
{
    trust_actions_JoinRequest request;
    trust_actions_InvitationKind kind;
    trust_statements_Statement certificate;
    const char *error = node_parse_join(&node->roster, key, json, &request);
    if (!error)
        error = node_find_invitation(node->config.directory, request.secret, &kind);
    if (!error)
        error = node_draft_certificate(&node->roster, key, kind, &request, &certificate);
    if (error)
        return error;
    if (!node_use_invitation(node->config.directory, request.secret))
        return "the inviter cannot write to its data directory";
    return node_append_statement(&node->roster, &certificate, key, request.possession.data);
}

static void handle_join(node_Node *node, node_Stream *stream, dol_String json)
{
    const node_Peer *peer = peer_of(node, stream);
    node_Bytes welcome = {0};
    node_write_due_statements(node);
    /* A member is repeating a join whose response was lost. */
    const char *error =
        peer && !peer->revoked ? NULL : admit(node, node_stream_peer_key(stream), json);
    if (!error) {
        node_write_network(&node->network, &welcome);
        node_bytes_append(&welcome, "", 1);
        if (!tlog_export(node->logs, NULL, &welcome))
            error = "the inviter cannot read its logs";
    }
    if (error) {
        refuse(node, stream, "join", error);
    } else {
        node_stream_allow(stream, welcome.len + welcome.len / 8 + FRAMING_BYTES,
                          WELCOME_TIMEOUT_MS);
        send_message(stream, NODE_WELCOME, welcome.data, welcome.len);
    }
    node_bytes_free(&welcome);
    dol_context_reset(node->roster.scratch);
}

/* ---- receiving a presentation ---- */

static bool allow_presentation(node_Node *node, node_Stream *stream)
{
    const node_Peer *peer = peer_of(node, stream);
    /* An expired key could backdate its entries, and a final cutoff excludes all new ones. */
    if (peer && peer->member &&
        (peer->member->status == trust_roster_MemberStatus_Expired ||
         peer->member->final_cutoff.some)) {
        refuse(node, stream, "presentation", node_membership_of(peer));
        return false;
    }
    if (node_stream_user(stream) || node->presentations == MAX_PRESENTATIONS)
        return false;
    node->presentations++;
    node_stream_set_user(stream, &node->presentations);
    node_stream_allow(stream, PRESENTATION_MAX_BYTES + PRESENTATION_MAX_BYTES / 8,
                      PRESENTATION_TIMEOUT_MS);
    send_message(stream, NODE_PROCEED, "", 0);
    return true;
}

static void import_logs(node_Node *node, node_Stream *stream, const uint8_t *data, size_t len)
{
    tlog_import(node->logs, data, len);
    const node_Peer *peer = peer_of(node, stream);
    if (!peer || peer->revoked)
        refuse(node, stream, "presentation", peer ? node_membership_of(peer) : "unknown key");
}

/* ---- sending a presentation ---- */

/* Appends the logs of `author`, unless they would exceed the size limit. */
static void export_logs(node_Node *node, dol_String author, node_Bytes *logs)
{
    const node_Peer *peer = node_peer_by_id(&node->peers, author.data, author.len);
    size_t len = logs->len;
    if (peer && (!tlog_export(node->logs, peer->id, logs) || logs->len > PRESENTATION_MAX_BYTES))
        logs->len = len;
}

static void send_logs(node_Node *node, node_Stream *stream)
{
    node_Bytes logs = {0};
    dol_List_String authors;
    if (!node_list_deciding_authors(&node->roster, &authors))
        for (uint32_t i = 0; i < authors.len; i++)
            export_logs(node, *(const dol_String *)NODE_ITEM(authors, i), &logs);
    dol_context_reset(node->roster.scratch);
    node_stream_allow(stream, logs.len + logs.len / 8 + FRAMING_BYTES, PRESENTATION_TIMEOUT_MS);
    send_message(stream, NODE_LOG, logs.len ? logs.data : (const uint8_t *)"", logs.len);
    node_bytes_free(&logs);
}

static void on_refusal(node_Node *node, node_Peer *peer, const uint8_t *why, size_t len)
{
    peer->next_presentation_ms = node_now(node) + REFUSED_INTERVAL_MS;
    if (peer->revoked || node->is_refusal_logged)
        return;
    node->is_refusal_logged = true;
    node_log_event(node, LOG_LEVEL_ERROR, "node.refused",
                   "Node %s does not accept this node as a member (%.*s). Run 'enr members' there.",
                   peer->name, len < 20 ? (int)len : 20, (const char *)why);
}

void node_present(node_Node *node, node_Peer *peer, const node_Route *route)
{
    uint64_t *next_ms = &(peer ? peer : node_self(&node->peers))->next_presentation_ms;
    if (node_now(node) < *next_ms)
        return;
    *next_ms = node_now(node) + PRESENTATION_INTERVAL_MS;
    node_stream_connect(node_links_listener(node->links), route, peer ? peer->id : NULL, true);
}

void node_present_to_former_members(node_Node *node)
{
    const node_Peer *me = node_self(&node->peers);
    for (size_t i = 0; me->revoked && i < node->peers.count; i++) {
        node_Peer *peer = node->peers.list[i];
        node_Route route = {.transport = node->transport.send ? &node->transport : NULL};
        if (peer != me && peer->revoked && peer->rights & NODE_RIGHT_VOTE && peer->member &&
            !peer->member->final_cutoff.some && node_now(node) >= peer->next_presentation_ms &&
            (route.transport || node_peer_address(node, peer, &route.address))) {
            node_present(node, peer, &route);
            peer->next_presentation_ms = node_now(node) + REFUSED_INTERVAL_MS;
        }
    }
}

/* ---- the streams ---- */

bool node_on_stranger_ready(void *user, node_Stream *stream)
{
    const node_Node *node = user;
    if (!node_stream_is_initiator(stream))
        return true;
    /* The logs are private. A former member gets them only to resolve this node's revocation. */
    const node_Peer *peer = peer_of(node, stream);
    if (!peer || (peer->revoked && !node_self(&node->peers)->revoked))
        return false;
    send_message(stream, NODE_PRESENT, "", 0);
    return true;
}

/* Returns whether the stream stays open. */
static bool handle_message(node_Node *node, node_Stream *stream, uint8_t type, const uint8_t *data,
                           size_t len)
{
    if (node_stream_is_initiator(stream)) {
        node_Peer *peer = peer_of(node, stream);
        if (type == NODE_PROCEED && !node_stream_user(stream)) {
            node_stream_set_user(stream, node); /* so that the logs are sent only once */
            send_logs(node, stream);
            return true;
        }
        if (type == NODE_REFUSED && peer)
            on_refusal(node, peer, data, len);
    } else if (type == NODE_PRESENT) {
        return allow_presentation(node, stream);
    } else if (type == NODE_LOG && node_stream_user(stream)) {
        import_logs(node, stream, data, len);
    } else if (type == NODE_JOIN && !node_stream_user(stream)) {
        handle_join(node, stream, (dol_String){(const char *)data, len});
    }
    return false;
}

void node_on_stranger_message(void *user, node_Stream *stream, const uint8_t *data, size_t len)
{
    node_Node *node = user;
    if (!len || !handle_message(node, stream, data[0], data + 1, len - 1))
        node_stream_finish(stream);
    node_process_pending(node);
}

void node_on_stranger_closed(void *user, node_Stream *stream)
{
    node_Node *node = user;
    if (node_stream_user(stream) == &node->presentations)
        node->presentations--;
}
