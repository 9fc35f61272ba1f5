#include "enr/node/admission.h"

#include "enr/platform/identity/actions.h"
#include "enr/platform/identity/invitations.h"
#include "enr/node/audit.h"
#include "enr/host/durable.h"
#include "enr/node/grants.h"
#include "enr/node/generation.h"
#include "enr/node/invite_code.h"
#include "enr/node/links.h"
#include "enr/node/membership.h"

#include <assert.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum {
    PART_TARGET_BYTES = 1 << 20,
    MAX_RECEIPT_BYTES = 64 << 10,
    WELCOME_TIMEOUT_MS = 60000, /* for each part */
    /* The limits for logs outside the lineage. The logs of the lineage are sent at any size. */
    WELCOME_EXTRA_BYTES = 16 << 20,
    PRESENTATION_EXTRA_BYTES = 8 << 20,
    /* Anybody can start a presentation, so its size and duration are limited. Both limits start
       again after each part that adds verified entries. */
    PRESENTATION_MAX_BYTES = 10 << 20,
    PRESENTATION_TIMEOUT_MS = 10000,
    PRESENTATION_INTERVAL_MS = 1000,
    REFUSED_INTERVAL_MS = 15000, /* replaces the interval after a peer has refused the logs */
    FRAMING_BYTES = 64 << 10     /* an allowance for message headers and TLS records */
};

static const char superseded[] = "superseded";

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
    uint32_t depth; /* the number of its direct and indirect inviters */
} Author;

/* An export that is sent in parts. It is the user pointer of the stream that sends it. */
typedef struct Transfer {
    node_Node *node;
    node_Stream *stream;
    host_Waiter waiter; /* of a join, until the certificate is durable */
    bool is_waiting;
    tlog_Cursor cursor; /* in the logs of authors[next] */
    size_t next, count;
    Author authors[];
} Transfer;

static int compare_depths(const void *a, const void *b)
{
    const Author *first = a, *second = b;
    return (first->depth > second->depth) - (first->depth < second->depth);
}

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

/* The groups of authors, in the order in which their logs are exported. */
typedef enum Group { LINEAGE, DECIDING, OTHERS } Group;

/* Adds the authors of a group whose logs fit into `max_bytes`, and returns the unused bytes. The
   smallest logs are chosen, so that an author cannot displace others by filling its log. Inviters
   precede their invitees, because a presentation is imported part by part. */
static uint64_t add_group(node_Node *node, Transfer *transfer, dol_List_String deciding,
                          Group group, uint64_t max_bytes)
{
    Author *authors = transfer->authors + transfer->count;
    size_t count = 0, chosen = 0;
    for (size_t i = 0; i < node->peers.count; i++) {
        const node_Peer *peer = node->peers.list[i];
        Group own = is_in_lineage(node, peer)    ? LINEAGE
                    : has_id(deciding, peer->id) ? DECIDING
                                                 : OTHERS;
        if (own == group)
            authors[count++] = (Author){peer->id, tlog_export_bytes(node->logs, peer->id),
                                        peer->member ? peer->member->ancestors.len : 0};
    }
    qsort(authors, count, sizeof *authors, compare_sizes);
    while (chosen < count && authors[chosen].bytes <= max_bytes)
        max_bytes -= authors[chosen++].bytes;
    qsort(authors, chosen, sizeof *authors, compare_depths);
    transfer->count += chosen;
    return max_bytes;
}

/* ---- sending logs ---- */

/* Returns the transfer that a stream sends, or NULL. */
static Transfer *transfer_of(const node_Node *node, const node_Stream *stream)
{
    void *user = node_stream_user(stream);
    return user == node->presentations ? NULL : user;
}

/* The initiator of a stream sends a presentation, and the other side responds to a join. */
static void begin_transfer(node_Node *node, node_Stream *stream)
{
    Transfer *transfer = node_alloc(1, sizeof *transfer + node->peers.count * sizeof(Author));
    transfer->node = node;
    transfer->stream = stream;
    /* All groups use the same list, because `authors` has room for each peer only once. */
    dol_List_String deciding;
    if (node_list_deciding_authors(&node->roster, &deciding))
        deciding = (dol_List_String){0};
    bool is_join = !node_stream_is_initiator(stream);
    add_group(node, transfer, deciding, LINEAGE, UINT64_MAX);
    uint64_t unused = add_group(node, transfer, deciding, DECIDING,
                                is_join ? WELCOME_EXTRA_BYTES : PRESENTATION_EXTRA_BYTES);
    if (is_join)
        add_group(node, transfer, deciding, OTHERS, unused);
    node_stream_set_user(stream, transfer);
    dol_context_reset(node->roster.scratch);
}

static bool export_part(node_Node *node, Transfer *transfer, const node_Bytes *receipt,
                        node_Bytes *part)
{
    while (transfer->next < transfer->count) {
        if (!tlog_export(node->logs, transfer->authors[transfer->next].id, &transfer->cursor,
                         receipt, PART_TARGET_BYTES, part))
            return false;
        if (!transfer->cursor.is_done)
            break;
        transfer->cursor = (tlog_Cursor){0};
        transfer->next++;
    }
    return true;
}

/* Sends the next part of the stream's transfer. Returns whether the stream stays open. */
static bool send_part(node_Node *node, node_Stream *stream, const uint8_t *receipt, size_t len)
{
    Transfer *transfer = transfer_of(node, stream);
    bool is_join = !node_stream_is_initiator(stream);
    const node_Peer *peer = peer_of(node, stream);
    /* A receiver that requests parts without reading them would otherwise fill the memory. */
    if (transfer->is_waiting || transfer->next == transfer->count || len > MAX_RECEIPT_BYTES ||
        node_stream_backlog(stream) > PART_TARGET_BYTES || (is_join && peer && peer->revoked))
        return false;
    node_Bytes part = {0}, body = {0};
    bool ok =
        export_part(node, transfer, &(node_Bytes){.data = (uint8_t *)receipt, .len = len}, &part);
    bool is_last = transfer->next == transfer->count;
    if (is_last && is_join) {
        node_write_network(&node->network, &body);
        node_bytes_append(&body, "", 1);
    }
    node_bytes_append(&body, part.len ? part.data : (const uint8_t *)"", part.len);
    node_stream_allow(stream, body.len + body.len / 8 + FRAMING_BYTES,
                      is_join ? WELCOME_TIMEOUT_MS : PRESENTATION_TIMEOUT_MS);
    if (ok)
        send_message(stream,
                     !is_last  ? NODE_PRESENT
                     : is_join ? NODE_WELCOME
                               : NODE_LOG,
                     body.len ? body.data : (const uint8_t *)"", body.len);
    else if (is_join)
        refuse(node, stream, "join", "the inviter cannot read its logs");
    node_bytes_free(&part);
    node_bytes_free(&body);
    return ok && !(is_last && is_join); /* a presentation may still be refused */
}

/* ---- joining ---- */

/* Returns NULL, or why the node is not admitted. A refusal does not use up the invitation. */
static const char *admit(node_Node *node, const node_PublicKey *key, dol_String json)
{
    trust_actions_JoinRequest request;
    node_Invitation invitation;
    char id[NODE_ID + 1];
    trust_statements_Statement certificate;
    if (node_is_refused(&node->peers))
        return "the inviting node is no longer a member of the network";
    const char *error = node_parse_join(&node->roster, key, json, &request);
    if (!error)
        error = node_find_invitation(node->config.directory, request.secret, &invitation);
    if (!error)
        error = node_draft_certificate(&node->roster, key, &invitation, &request, &certificate);
    if (error)
        return error;
    node_certified_id(&node->network, node->me.id, key, id);
    if (!node_use_invitation(node->config.directory, request.secret, node->logs) ||
        (invitation.credits && !node_add_grant(node, id, invitation.credits)))
        return "the inviter cannot write to its data directory";
    return node_append_statement(&node->roster, &certificate, key, request.possession.data);
}

static void on_certificate_saved(void *user, const char *error)
{
    Transfer *transfer = user;
    node_Stream *stream = transfer->stream;
    transfer->is_waiting = false;
    if (error)
        refuse(transfer->node, stream, "join", "the inviter cannot write to its data directory");
    if (error || !send_part(transfer->node, stream, NULL, 0))
        node_stream_finish(stream);
}

/* Returns whether the stream stays open. */
static bool handle_join(node_Node *node, node_Stream *stream, dol_String json)
{
    const node_Peer *peer = peer_of(node, stream);
    node_write_due_statements(node);
    /* A member is repeating a join whose response was lost. */
    const char *error =
        peer && !peer->revoked ? NULL : admit(node, node_stream_peer_key(stream), json);
    if (error) {
        refuse(node, stream, "join", error);
        dol_context_reset(node->roster.scratch);
        return false;
    }
    begin_transfer(node, stream);
    Transfer *transfer = transfer_of(node, stream);
    transfer->is_waiting = true;
    transfer->waiter = (host_Waiter){.on_done = on_certificate_saved, .user = transfer};
    node_stream_allow(stream, FRAMING_BYTES, WELCOME_TIMEOUT_MS);
    host_await_durable(&node->host, &transfer->waiter);
    return true;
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

/* Handles NODE_PRESENT. The first one requests a slot, and each further one has a part of the
   logs. Returns whether the stream stays open. */
static bool on_present(node_Node *node, node_Stream *stream, const uint8_t *data, size_t len)
{
    const node_Peer *peer = peer_of(node, stream);
    if (!node_stream_user(stream) && len == NODE_NETWORK) { /* see node_ask_for_generation */
        if (node->network.recoveries && memcmp(data, node->network.id, NODE_NETWORK) != 0)
            refuse(node, stream, "presentation", superseded);
        return false;
    }
    /* An expired key could backdate its entries, and a final cutoff or a fork excludes all new
     * ones. */
    if (peer && peer->member &&
        (peer->member->status == trust_roster_MemberStatus_Expired ||
         peer->member->final_cutoff.some || tlog_is_exposed(node->logs, peer->id))) {
        refuse(node, stream, "presentation", node_membership_of(peer));
        return false;
    }
    bool is_first = !node_stream_user(stream);
    if (is_first ? !take_slot(node, stream) : len < PART_TARGET_BYTES)
        return false;
    node_Bytes receipt = {0};
    if (is_first || tlog_import_part(node->logs, data, len, &receipt))
        node_stream_allow(stream, PRESENTATION_MAX_BYTES + PRESENTATION_MAX_BYTES / 8,
                          PRESENTATION_TIMEOUT_MS);
    send_message(stream, NODE_PROCEED, receipt.len ? receipt.data : (const uint8_t *)"",
                 receipt.len);
    node_bytes_free(&receipt);
    return true;
}

static void end_presentation(node_Node *node, node_Stream *stream, const uint8_t *data, size_t len)
{
    node_Bytes receipt = {0};
    tlog_import_part(node->logs, data, len, &receipt);
    node_bytes_free(&receipt);
    const node_Peer *peer = peer_of(node, stream);
    if (peer && peer->revoked)
        refuse(node, stream, "presentation", node_membership_of(peer));
    else if (!peer && node_is_replaced_key(&node->peers, node_stream_peer_key(stream)))
        refuse(node, stream, "presentation", "replaced key");
    else if (!peer)
        refuse(node, stream, "presentation", "unknown key");
}

/* ---- sending a presentation ---- */

static void on_refusal(node_Node *node, node_Peer *peer, const uint8_t *why, size_t len)
{
    peer->next_presentation_ms = node_now(node) + REFUSED_INTERVAL_MS;
    if (dol_string_equal((dol_String){(const char *)why, len}, dol_str(superseded))) {
        node_on_superseded(node, peer);
        return;
    }
    /* A guest must not make this node believe that it is no longer a member. */
    if (!(peer->rights & NODE_RIGHT_VOTE))
        return;
    peer->refuses_us =
        !dol_string_equal((dol_String){(const char *)why, len}, dol_str("unknown key"));
    if (peer->revoked || node->is_refusal_logged ||
        !strcmp(node_membership_of(node_self(&node->peers)), "left"))
        return;
    node->is_refusal_logged = true;
    node_log_event(
        node, LOG_LEVEL_ERROR, "node.refused",
        "Node %s does not accept this node as a member (%.*s). Run 'enr status members' there.",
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

void node_ask_for_generation(node_Node *node, node_Peer *peer, const node_Route *route)
{
    if (peer->is_in_later_generation || node_now(node) < peer->next_presentation_ms)
        return;
    node_present(node, peer, route);
    peer->next_presentation_ms = node_now(node) + REFUSED_INTERVAL_MS;
}

void node_present_to_former_members(node_Node *node)
{
    const node_Peer *me = node_self(&node->peers);
    for (size_t i = 0; me->revoked && i < node->peers.count; i++) {
        node_Peer *peer = node->peers.list[i];
        node_Route route = {.transport = node->transport.send ? &node->transport : NULL};
        if (peer != me && peer->revoked && peer->rights & NODE_RIGHT_VOTE && peer->member &&
            !peer->member->final_cutoff.some && node_now(node) >= peer->next_presentation_ms &&
            (route.transport ||
             node->host.router.address_of(node->host.router.user, peer, &route.address))) {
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
    send_message(stream, NODE_PRESENT, node->network.id,
                 peer->is_in_other_network ? NODE_NETWORK : 0);
    return true;
}

/* Returns whether the stream stays open. */
static bool handle_message(node_Node *node, node_Stream *stream, uint8_t type, const uint8_t *data,
                           size_t len)
{
    if (node_stream_is_initiator(stream)) {
        node_Peer *peer = peer_of(node, stream);
        if (type == NODE_PROCEED) {
            if (!node_stream_user(stream))
                begin_transfer(node, stream);
            return send_part(node, stream, data, len);
        }
        if (type == NODE_REFUSED && peer)
            on_refusal(node, peer, data, len);
    } else if (transfer_of(node, stream)) {
        return type == NODE_PROCEED && send_part(node, stream, NULL, 0);
    } else if (type == NODE_PRESENT) {
        return on_present(node, stream, data, len);
    } else if (type == NODE_LOG && node_stream_user(stream)) {
        end_presentation(node, stream, data, len);
    } else if (type == NODE_JOIN && !node_stream_user(stream)) {
        return handle_join(node, stream, (dol_String){(const char *)data, len});
    } else if (type == NODE_PAIR && !node_stream_user(stream)) {
        return node_on_pair(node, stream, data, len);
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
    Transfer *transfer = transfer_of(node, stream);
    if (transfer)
        host_cancel_waiter(&node->host, &transfer->waiter);
    free(transfer);
    node_stream_set_user(stream, NULL);
    for (size_t i = 0; i < node->presentation_count; i++)
        if (node->presentations[i] != stream)
            node->presentations[kept++] = node->presentations[i];
    node->presentation_count = kept;
}
