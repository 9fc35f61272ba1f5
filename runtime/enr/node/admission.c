#include "enr/node/admission.h"

#include "enr/identity/actions.h"
#include "enr/identity/invitations.h"
#include "enr/node/audit.h"
#include "enr/node/links.h"
#include "enr/node/membership.h"
#include "enr/node/paths.h"

#include <assert.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum {
    WELCOME_TIMEOUT_MS = 60000,
    WELCOME_TARGET_BYTES = 16 << 20, /* only the logs that admit the new node may exceed it */
    WELCOME_MAX_BYTES = NODE_STREAM_MAX_BYTES - (1 << 20),
    /* Anybody can start a presentation, so its size and duration are limited. */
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

/* ---- selecting logs ---- */

typedef struct Author {
    const char *id;
    uint64_t bytes;
} Author;

static int compare_sizes(const void *a, const void *b)
{
    const Author *first = a, *second = b;
    return (first->bytes > second->bytes) - (first->bytes < second->bytes);
}

static bool has_id(dol_List_String ids, const char *id)
{
    for (uint32_t i = 0; i < ids.len; i++)
        if (dol_string_equal(*(const dol_String *)NODE_ITEM(ids, i), dol_str(id)))
            return true;
    return false;
}

/* Whether a peer is the local node or one of its direct or indirect inviters. */
static bool is_in_lineage(const node_Node *node, const node_Peer *peer)
{
    const node_Peer *me = node_self(&node->peers);
    return peer == me || (me->member && has_id(me->member->ancestors, peer->id));
}

static uint64_t lineage_bytes(const node_Node *node)
{
    uint64_t bytes = 0;
    for (size_t i = 0; i < node->peers.count; i++)
        if (is_in_lineage(node, node->peers.list[i]))
            bytes += tlog_export_bytes(node->logs, node->peers.list[i]->id);
    return bytes;
}

/* The groups of authors, in the order in which their logs are exported. */
typedef enum Group { LINEAGE, DECIDING, OTHERS } Group;

/* Appends the logs of a group while `logs` stays within `max_bytes`. The smallest logs come first,
   so that an author cannot displace others by filling its log. Returns false on a read error. */
static bool export_group(node_Node *node, Group group, uint64_t max_bytes, node_Bytes *logs)
{
    dol_List_String deciding;
    if (node_list_deciding_authors(&node->roster, &deciding))
        deciding = (dol_List_String){0};
    Author *authors = node_alloc(node->peers.count, sizeof *authors);
    size_t count = 0;
    for (size_t i = 0; i < node->peers.count; i++) {
        const node_Peer *peer = node->peers.list[i];
        Group own = is_in_lineage(node, peer)    ? LINEAGE
                    : has_id(deciding, peer->id) ? DECIDING
                                                 : OTHERS;
        if (own == group)
            authors[count++] = (Author){peer->id, tlog_export_bytes(node->logs, peer->id)};
    }
    qsort(authors, count, sizeof *authors, compare_sizes);
    bool ok = true;
    for (size_t i = 0; ok && i < count && logs->len + authors[i].bytes <= max_bytes; i++)
        ok = tlog_export(node->logs, authors[i].id, logs);
    free(authors);
    return ok;
}

/* ---- joining ---- */

/* Returns NULL, or why the node is not admitted. A refusal does not use up the invitation. */
static const char *admit(node_Node *node, const node_PublicKey *key, dol_String json)
{
    trust_actions_JoinRequest request;
    trust_actions_InvitationKind kind;
    trust_statements_Statement certificate;
    if (node_is_refused(node))
        return "the inviting node is no longer a member of the network";
    const char *error = node_parse_join(&node->roster, key, json, &request);
    if (!error)
        error = node_find_invitation(node->config.directory, request.secret, &kind);
    if (!error)
        error = node_draft_certificate(&node->roster, key, kind, &request, &certificate);
    if (error)
        return error;
    if (lineage_bytes(node) + FRAMING_BYTES > WELCOME_MAX_BYTES)
        return "the logs of the inviter and its own inviters are too large; use another inviter";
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
        if (!export_group(node, LINEAGE, WELCOME_MAX_BYTES, &welcome) ||
            !export_group(node, DECIDING, WELCOME_TARGET_BYTES, &welcome) ||
            !export_group(node, OTHERS, WELCOME_TARGET_BYTES, &welcome))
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

static size_t presentations_from(const node_Node *node, const node_Stream *stream)
{
    node_Source source = node_stream_source(stream);
    size_t count = 0;
    for (size_t i = 0; i < node->presentation_count; i++) {
        node_Source other = node_stream_source(node->presentations[i]);
        count += !memcmp(&source, &other, sizeof source);
    }
    return count;
}

/* Returns the presentation that must yield its slot to `stream`, or NULL. It belongs to a source
   with the most slots, so a stranger that reconnects displaces only itself. A presentation that is
   receiving data yields only to a source with at least two fewer slots. */
static node_Stream *choose_evicted(const node_Node *node, const node_Stream *stream)
{
    node_Stream *evicted = NULL;
    size_t own = presentations_from(node, stream), best_rank = 0;
    for (size_t i = 0; i < node->presentation_count; i++) {
        node_Stream *other = node->presentations[i];
        size_t slots = presentations_from(node, other);
        bool is_idle = !node_stream_is_receiving(other);
        size_t rank = 2 * slots + is_idle;
        if (slots >= own + (is_idle ? 0 : 2) && rank > best_rank) {
            evicted = other;
            best_rank = rank;
        }
    }
    return evicted;
}

static bool take_slot(node_Node *node, node_Stream *stream)
{
    if (node->presentation_count == NODE_MAX_PRESENTATIONS) {
        node_Stream *evicted = choose_evicted(node, stream);
        if (!evicted)
            return false;
        node_stream_fail(evicted, NODE_END_LIMIT, "too many presentations");
    }
    assert(node->presentation_count < NODE_MAX_PRESENTATIONS);
    node->presentations[node->presentation_count++] = stream;
    node_stream_set_user(stream, node->presentations);
    return true;
}

static bool allow_presentation(node_Node *node, node_Stream *stream)
{
    const node_Peer *peer = peer_of(node, stream);
    /* An expired key could backdate its entries, and a final cutoff or a fork excludes all new
     * ones. */
    if (peer && peer->member &&
        (peer->member->status == trust_roster_MemberStatus_Expired ||
         peer->member->final_cutoff.some || tlog_is_exposed(node->logs, peer->id))) {
        refuse(node, stream, "presentation", node_membership_of(peer));
        return false;
    }
    if (node_stream_user(stream) || !take_slot(node, stream))
        return false;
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

static void send_logs(node_Node *node, node_Stream *stream)
{
    node_Bytes logs = {0};
    if (export_group(node, LINEAGE, PRESENTATION_MAX_BYTES, &logs))
        export_group(node, DECIDING, PRESENTATION_MAX_BYTES, &logs);
    dol_context_reset(node->roster.scratch);
    node_stream_allow(stream, logs.len + logs.len / 8 + FRAMING_BYTES, PRESENTATION_TIMEOUT_MS);
    send_message(stream, NODE_LOG, logs.len ? logs.data : (const uint8_t *)"", logs.len);
    node_bytes_free(&logs);
}

static void on_refusal(node_Node *node, node_Peer *peer, const uint8_t *why, size_t len)
{
    peer->next_presentation_ms = node_now(node) + REFUSED_INTERVAL_MS;
    peer->refuses_us =
        !dol_string_equal((dol_String){(const char *)why, len}, dol_str("unknown key"));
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
    size_t kept = 0;
    for (size_t i = 0; i < node->presentation_count; i++)
        if (node->presentations[i] != stream)
            node->presentations[kept++] = node->presentations[i];
    node->presentation_count = kept;
}
