/* The interface of a node for programs and people on the same machine: JSON over HTTP, and a web
   page.

   Requests that change something need the token in the file api.token. Requests with another Host
   or Origin are refused, so that no other web page can use the node through somebody's browser. */
#include "enr/node/node.h"

#include "node/page.h" /* generated */

#include <errno.h>
#include <inttypes.h>
#include <microhttpd.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum {
    TOKEN = 32, /* characters */
    SLOW = 30,  /* seconds that a client may take */
    ROUNDS = 10,
    MAX_PAYMENTS = 1000, /* in one request */
    MAX_BODY = 1 << 16   /* in bytes; enough for that many lines */
};

struct node_Api {
    node_Node *node;
    struct MHD_Daemon *daemon;
    uv_poll_t poll;
    uv_timer_t soon; /* runs after a payment has ended, because its connection can continue */
    dol_Context *ctx;
    char token[TOKEN + 1], host[80];
};

typedef struct Answer {
    unsigned status;
    const char *type;
    node_Bytes text;
} Answer;

/* An HTTP request that is being read or answered. */
typedef struct Request {
    struct MHD_Connection *connection;
    bool waits, ended;
    Answer answer; /* once the request has ended */
    node_Bytes body;
} Request;

__attribute__((format(printf, 2, 3))) static void add(node_Bytes *text, const char *format, ...)
{
    char room[1000];
    va_list args;
    va_start(args, format);
    int len = vsnprintf(room, sizeof room, format, args);
    va_end(args);
    node_bytes_append(text, room, len < (int)sizeof room ? (size_t)len : sizeof room - 1);
}

static Answer refusal(unsigned status, const char *why)
{
    Answer answer = {status, "application/json", {0}};
    add(&answer.text, "{\"error\": \"%s\"}\n", why);
    return answer;
}

static Answer served(const char *type, const uint8_t *data, size_t len)
{
    Answer answer = {200, type, {0}};
    node_bytes_append(&answer.text, data, len);
    return answer;
}

/* ---- the status of a node ---- */

typedef struct Showing {
    node_Node *node;
    node_Bytes *text;
    node_status_NodeStatus node_status;
} Showing;

static void add_value(dol_Context *ctx, node_Bytes *text, const dol_Type *type, const void *value)
{
    dol_String json = dol_json_write(ctx, type, value);
    node_bytes_append(text, json.data, json.len);
}

static void add_peers(dol_Context *ctx, const Showing *show)
{
    static const dol_Type *const type = &mesh_wire_MemberState_type;
    const node_Node *node = show->node;
    for (size_t i = 0; i < node->peers.count; i++) {
        const node_Peer *peer = node->peers.list[i];
        char address[80];
        node_show_address(&peer->address, address, sizeof address);
        add(show->text,
            "%s\n  {\"name\": \"%s\", \"address\": \"%s\", \"revoked\": %s, "
            "\"connected\": %s, \"standing\": ",
            i ? "," : "", peer->name, address, peer->revoked ? "true" : "false",
            peer->stream || !memcmp(peer->key, node->me.key, NODE_KEY) ? "true" : "false");
        add_value(ctx, show->text, type, &node->told[i].state);
        dol_Option_enr_types_RegionId region = node_node_Node_region_of(
            ctx, core_state(node->mesh), (enr_types_NodeId){dol_str(peer->name)});
        if (region.some)
            add(show->text, ", \"region\": %" PRIu64, region.value.value);
        add(show->text, "}");
    }
}

static void add_events(dol_Context *ctx, const Showing *show)
{
    const node_Node *node = show->node;
    uint64_t first = node->event_count > NODE_EVENTS ? node->event_count - NODE_EVENTS : 0;
    for (uint64_t i = first; i < node->event_count; i++) {
        const node_Event *event = &node->events[i % NODE_EVENTS];
        dol_String sentence = dol_str(event->text);
        add(show->text,
            "%s\n  {\"number\": %" PRIu64 ", \"at\": %" PRIu64 ", \"text\": ", i > first ? "," : "",
            i + 1, event->at);
        add_value(ctx, show->text, &dol_String_type, &sentence);
        add(show->text, "}");
    }
}

/* The bytes are shown as hexadecimal digits, because they need not be text. */
static void add_broadcasts(const Showing *show)
{
    const node_Node *node = show->node;
    char text[2 * NODE_BROADCAST_MAX_BYTES + 1];
    uint64_t first = node->broadcast_count > NODE_BROADCAST_HISTORY
                         ? node->broadcast_count - NODE_BROADCAST_HISTORY
                         : 0;
    for (uint64_t i = first; i < node->broadcast_count; i++) {
        const node_Broadcast *item = &node->broadcasts[i % NODE_BROADCAST_HISTORY];
        add(show->text, "%s\n  {\"number\": %" PRIu64 ", \"from\": \"%s\", \"data\": \"",
            i > first ? "," : "", i + 1, item->from);
        sodium_bin2hex(text, sizeof text, item->data, item->len);
        node_bytes_append(show->text, text, 2 * item->len);
        add(show->text, "\"}");
    }
}

static void show_status(dol_Context *ctx, void *data)
{
    Showing *show = data;
    const node_Node *node = show->node;
    node_RaftStatus raft;
    uint64_t now = node_now(node);
    node_raft_status(node, &raft);
    add(show->text,
        "{\"name\": \"%s\", \"now\": %" PRIu64 ", \"up_ms\": %" PRIu64
        ", \"leads\": %s, \"votes\": %s,\n\"log\": {\"records\": %" PRIu64 ", \"bytes\": %" PRIu64
        ", \"committed\": %" PRIu64 ", \"applied\": %" PRIu64 "},\n",
        node->me.name, now, now - node->base, raft.leads ? "true" : "false",
        raft.votes ? "true" : "false", raft.records, raft.log_bytes, raft.committed, raft.applied);
    if (core_accounts(node->mesh))
        add(show->text, "\"accounts\": \"%016" PRIx64 "\",\n", core_accounts(node->mesh));
    add(show->text, "\"payments\": {\"paid\": %" PRIu64 ", \"unpaid\": %" PRIu64 "},\n\"peers\": [",
        node->counts.paid, node->counts.unpaid);
    add_peers(ctx, show);
    add(show->text, "],\n");
    if (node->companion && node->companion->show) {
        add(show->text, "\"gateway\": ");
        node->companion->show(node->companion->user, show->text);
        add(show->text, ",\n");
    }
    add(show->text, "\"picture\": ");
    add_value(ctx, show->text, &node_status_NodeStatus_type, &show->node_status);
    add(show->text, ",\n\"events\": [");
    add_events(ctx, show);
    add(show->text, "],\n\"news\": [");
    add_broadcasts(show);
    add(show->text, "]}\n");
}

static Answer status(node_Api *api)
{
    Answer answer = {200, "application/json", {0}};
    Showing show = {.node = api->node, .text = &answer.text};
    dol_context_reset(api->ctx);
    if (core_status(api->node->mesh, &show.node_status) &&
        dol_call(api->ctx, NULL, show_status, &show))
        return answer;
    node_bytes_free(&answer.text);
    return refusal(500, "the node cannot show itself now");
}

static uint64_t count_alive(const node_Node *node)
{
    uint64_t alive = 0;
    for (size_t i = 0; i < node->peers.count; i++)
        alive +=
            node->told[i].state == mesh_wire_MemberState_Alive && !node->peers.list[i]->revoked;
    return alive;
}

static Answer metrics(const node_Api *api)
{
    const node_Counts *c = &api->node->counts;
    node_RaftStatus raft;
    Answer answer = {200, "text/plain; version=0.0.4", {0}};
    node_raft_status(api->node, &raft);
    const uint64_t *verdicts = c->verdicts;
    const struct {
        const char *name, *type, *help;
        uint64_t value;
    } rows[] = {
        {"frames_received_total", "counter", "Frames that were taken.", c->frames_in},
        {"frames_sent_total", "counter", "Frames that were sent.", c->frames_out},
        {"bytes_received_total", "counter", "Bytes of the frames that were taken.", c->bytes_in},
        {"bytes_sent_total", "counter", "Bytes of the frames that were sent.", c->bytes_out},
        {"foreign_total", "counter", "Datagrams of other versions.",
         verdicts[NODE_VERSION_MISMATCH]},
        {"strangers_total", "counter", "Datagrams of strangers.", verdicts[NODE_UNKNOWN_PEER]},
        {"forged_total", "counter", "What had a wrong signature.", verdicts[NODE_BAD_SIGNATURE]},
        {"replayed_total", "counter", "Datagrams that had come before.", verdicts[NODE_REPLAYED]},
        {"malformed_total", "counter", "What no honest node sends.", verdicts[NODE_MALFORMED]},
        {"stale_total", "counter", "Datagrams that waited too long.", api->node->inbox.stale},
        {"overflow_total", "counter", "Datagrams for which there was no room.",
         api->node->inbox.full},
        {"refused_total", "counter", "Frames that the node did not understand.", c->refused},
        {"faults_total", "counter", "Calls of the node that failed.", c->faults},
        {"payments_total", "counter", "Payments of this node that were confirmed.", c->paid},
        {"payments_failed_total", "counter", "Payments that did not happen.", c->unpaid},
        {"log_writes_total", "counter", "Synced writes of the log.", c->written},
        {"log_bytes", "gauge", "Size of the log.", raft.log_bytes},
        {"leads", "gauge", "1 when this node leads its region.", raft.leads},
        {"votes", "gauge", "1 when this node keeps the books.", raft.votes},
        {"term", "gauge", "Term of the region's leader.", raft.term},
        {"entries_applied", "gauge", "Index of the last entry in the books.", raft.applied},
        {"nodes_alive", "gauge", "Nodes that answer, with this one.", count_alive(api->node)}};
    for (size_t i = 0; i < DOL_COUNT(rows); i++)
        add(&answer.text, "# HELP enr_%s %s\n# TYPE enr_%s %s\nenr_%s %" PRIu64 "\n", rows[i].name,
            rows[i].help, rows[i].name, rows[i].type, rows[i].name, rows[i].value);
    return answer;
}

/* ---- payments ---- */

static bool read_whole(const char *text, uint64_t *number)
{
    char *end;
    errno = 0;
    *number = text && *text >= '0' && *text <= '9' ? strtoull(text, &end, 10) : 0;
    return *number && !*end && !errno;
}

static const char *argument(const Request *request, const char *name)
{
    return MHD_lookup_connection_value(request->connection, MHD_GET_ARGUMENT_KIND, name);
}

/* Finds a node by its whole name, or by the beginning of a name if it is unique. */
static node_Peer *find_node(const node_Node *node, const char *text)
{
    node_Peer *found = NULL;
    size_t len = text ? strlen(text) : 0;
    for (size_t i = 0; len >= 4 && i < node->peers.count; i++)
        if (!node->peers.list[i]->revoked && !strncmp(node->peers.list[i]->name, text, len)) {
            if (found)
                return NULL;
            found = node->peers.list[i];
        }
    return found;
}

static void on_soon(uv_timer_t *timer);

/* Lets a connection continue that has waited. */
static void wake(node_Node *node, Request *request)
{
    request->ended = true;
    MHD_resume_connection(request->connection);
    if (!node->ending)
        uv_timer_start(&node->api->soon, on_soon, 0, 0);
}

static void add_fills(node_Bytes *text, const mesh_wire_PaymentResult *end)
{
    const enr_accounts_TradeReceipt *receipt = &end->as.Traded.receipt;
    const dol_List_enr_accounts_Fill *fills = &receipt->fills;
    add(text,
        ", \"order\": \"%" PRIu64 "\", \"waiting\": %" PRIu64 ", \"further_units\": %" PRIu64
        ", \"further_price\": %" PRIu64 ", \"trades\": [",
        end->as.Traded.order.value, receipt->waiting, receipt->further,
        receipt->further_price.amount);
    for (uint32_t i = 0; i < fills->len; i++) {
        const enr_accounts_Fill *fill = &fills->data[i];
        add(text,
            "%s{\"with\": \"%.*s\", \"units\": %" PRIu64 ", \"price\": %" PRIu64
            ", \"fee\": %" PRIu64 ", \"tax\": %" PRIu64 "}",
            i ? ", " : "", (int)fill->with.value.len, fill->with.value.data, fill->quantity,
            fill->price.amount, fill->fee.amount, fill->tax.amount);
    }
    add(text, "]");
}

/* Why the books have refused an order for the market. */
static void add_refusal(node_Bytes *text, const enr_accounts_LedgerError *why)
{
    add(text, ", \"why\": \"");
    if (why->tag == enr_accounts_LedgerError_InsufficientCredits) {
        uint64_t available = why->as.InsufficientCredits.available.amount;
        add(text, "it needs %" PRIu64 " credits, and %" PRIu64 " are free",
            why->as.InsufficientCredits.needed.amount, available);
    } else if (why->tag == enr_accounts_LedgerError_TooManyOffers)
        add(text, "the node has 16 orders in the market");
    else if (why->tag == enr_accounts_LedgerError_UnknownReservation)
        add(text, "the order was filled or withdrawn, or its time is over");
    else if (why->tag == enr_accounts_LedgerError_Isolated)
        add(text, "the node is isolated");
    else
        add(text, "the books do not permit it");
    add(text, "\"");
}

void node_api_paid(node_Node *node, void *user, mesh_wire_PaymentResult end)
{
    static const char *const words[] = {"paid", "refused", "unavailable", "lapsed",
                                        "held", "traded",  "refused"};
    Request *request = user;
    node_Bytes *text = &request->answer.text;
    request->answer.status = 200;
    request->answer.type = "application/json";
    uint64_t price = end.tag == mesh_wire_PaymentResult_Paid   ? end.as.Paid.amount
                     : end.tag == mesh_wire_PaymentResult_Held ? end.as.Held.price.amount
                                                               : 0;
    add(text, "{\"end\": \"%s\", \"price\": %" PRIu64, words[end.tag], price);
    if (end.tag == mesh_wire_PaymentResult_Held)
        /* JavaScript cannot read such large numbers, so this is a text. */
        add(text, ", \"reservation\": \"%" PRIu64 "\"", end.as.Held.reservation.value);
    if (end.tag == mesh_wire_PaymentResult_Traded)
        add_fills(text, &end);
    if (end.tag == mesh_wire_PaymentResult_Declined)
        add_refusal(text, &end.as.Declined);
    add(text, "}\n");
    wake(node, request);
}

static Answer priced(bool buys, uint64_t surcharge, uint64_t tax)
{
    Answer answer = {200, "application/json", {0}};
    if (buys)
        add(&answer.text,
            "{\"end\": \"priced\", \"surcharge\": %" PRIu64 ", \"tax\": %" PRIu64 "}\n", surcharge,
            tax);
    else
        add(&answer.text, "{\"end\": \"refused\"}\n");
    return answer;
}

void node_api_priced(node_Node *node, void *user, bool buys, uint64_t surcharge, uint64_t tax)
{
    Request *request = user;
    request->answer = priced(buys, surcharge, tax);
    wake(node, request);
}

static void suspend(Request *request)
{
    request->waits = true;
    MHD_suspend_connection(request->connection);
}

static const char no_amount[] = "'amount' is a whole number of credits above 0";

/* Starts a payment without answering yet. node_api_paid wakes the connection later. */
static Answer pay(const node_Api *api, Request *request, bool hold)
{
    uint64_t amount, reservation;
    if (!hold && argument(request, "reservation")) {
        if (!read_whole(argument(request, "reservation"), &reservation))
            return refusal(400, "'reservation' is a number that /v1/reserve has given");
        suspend(request);
        node_spend(api->node, reservation, request);
        return (Answer){0};
    }
    const node_Peer *payee = find_node(api->node, argument(request, "to"));
    if (!payee)
        return refusal(404, "'to' names no node, or several");
    if (!memcmp(payee->key, api->node->me.key, NODE_KEY))
        return refusal(400, "a node cannot pay itself");
    if (!read_whole(argument(request, "amount"), &amount))
        return refusal(400, no_amount);
    suspend(request);
    node_pay(api->node, dol_str(payee->name), amount, hold, request);
    return (Answer){0};
}

/* Reads the name of a resource. */
static bool read_resource(const char *text, enr_types_ResourceType *resource)
{
    static const char *const names[] = {"cpu", "memory", "gpu", "storage", "bandwidth"};
    for (int i = 0; text && i <= enr_types_ResourceType_Bandwidth; i++)
        if (!strcmp(text, names[i])) {
            *resource = (enr_types_ResourceType)i;
            return true;
        }
    return false;
}

/* Gives an order to the market of the region. */
static Answer trade(const node_Api *api, Request *request, bool buys)
{
    enum { DAY = 24 * 60 * 60 };
    enr_accounts_MarketOrder offer = {.buys = buys};
    const char *seconds = argument(request, "seconds");
    uint64_t ttl = 60 * 60;
    if (!read_resource(argument(request, "resource"), &offer.resource))
        return refusal(400, "'resource' is cpu, memory, gpu, storage or bandwidth");
    if (!read_whole(argument(request, "units"), &offer.quantity) ||
        !read_whole(argument(request, "price"), &offer.price.amount))
        return refusal(400, "'units' and 'price' are whole numbers above 0");
    if (seconds && (!read_whole(seconds, &ttl) || ttl > DAY))
        return refusal(400, "'seconds' is a whole number from 1 to 86400");
    offer.ttl.ms = ttl * 1000;
    suspend(request);
    node_trade(api->node, &offer, request);
    return (Answer){0};
}

static Answer cancel(const node_Api *api, Request *request)
{
    uint64_t order;
    if (!read_whole(argument(request, "order"), &order) || order > INT64_MAX)
        return refusal(400, "'order' is a number that /v1/bid or /v1/ask has given");
    suspend(request);
    node_cancel_order(api->node, order, request);
    return (Answer){0};
}

/* What one node pays another for work. Each node knows only its own prices. */
static Answer price(const node_Api *api, Request *request)
{
    node_Node *node = api->node;
    node_Peer *buyer = find_node(node, argument(request, "from"));
    const node_Peer *seller = find_node(node, argument(request, "to"));
    dol_Option_enr_pricing_PriceQuote quote;
    uint64_t amount;
    if (!buyer || !seller)
        return refusal(404, "'from' and 'to' are names of nodes, or their beginnings");
    if (!read_whole(argument(request, "amount"), &amount))
        return refusal(400, no_amount);
    if (!memcmp(buyer->key, node->me.key, NODE_KEY)) {
        if (!core_quote(node->mesh, dol_str(seller->name), amount, &quote))
            return refusal(400, "this amount is too large");
        return priced(quote.some, quote.value.surcharge.amount, quote.value.tax.amount);
    }
    if (!buyer->stream)
        return refusal(503, "the buyer is not connected");
    suspend(request);
    node_quote(node, buyer, seller, amount, request);
    return (Answer){0};
}

static Answer drain(const node_Api *api, const Request *request)
{
    const char *on = argument(request, "on");
    api->node->drained = !on || strcmp(on, "false") != 0;
    node_update_drain(api->node);
    return served("application/json", (const uint8_t *)"{}\n", 3);
}

static Answer renew(const node_Api *api, Request *request)
{
    const char *text = argument(request, "credits"), *why;
    uint64_t credits;
    if (!read_whole(text, &credits) && (!text || strcmp(text, "0") != 0))
        return refusal(400, "'credits' is a whole number; 0 if they were paid already");
    if (api->node->peers.count < 2)
        return refusal(409, "this node is alone, and nobody else could confirm its new key");
    suspend(request);
    why = node_rotate_key(api->node, credits, request);
    if (why) {
        request->answer = refusal(409, why);
        wake(api->node, request);
    }
    return (Answer){0};
}

static Answer exclude(const node_Api *api, const Request *request)
{
    const node_Peer *peer = find_node(api->node, argument(request, "node"));
    if (!peer)
        return refusal(404, "'node' names no node, or several");
    if (!node_revoke(api->node, peer, NULL))
        return refusal(403, "only a node itself, or the one that admitted it, can revoke its key");
    return served("application/json", (const uint8_t *)"{}\n", 3);
}

/* Reads the payments, one on each line: a name and an amount. Returns their number, or 0 with the
   reason in *why. */
static uint32_t read_payments(const node_Api *api, char *text, enr_accounts_Payment *payments,
                              const char **why)
{
    uint32_t count = 0;
    char *rest = NULL;
    *why = "the body has a line for each payment: NODE AMOUNT";
    for (char *line = strtok_r(text, "\n", &rest); line; line = strtok_r(NULL, "\n", &rest)) {
        char *amount = strchr(line, ' ');
        if (count == MAX_PAYMENTS) {
            *why = "there are more than 1000 payments";
            return 0;
        }
        if (!amount || !read_whole(amount + 1, &payments[count].amount.amount))
            return 0;
        *amount = 0;
        const node_Peer *payee = find_node(api->node, line);
        if (!payee) {
            *why = "a line names no node, or several";
            return 0;
        }
        payments[count++].to.value = dol_str(payee->name);
    }
    return count;
}

static Answer pay_out(node_Api *api, Request *request)
{
    const char *why, *number = argument(request, "id");
    uint64_t id = 0;
    node_status_NodeStatus node_status;
    if (number && (!read_whole(number, &id) || id > INT64_MAX))
        return refusal(400, "'id' is a whole number from 1 to 9223372036854775807");
    if (!core_status(api->node->mesh, &node_status) || !node_status.nexus.some)
        return refusal(503, "nobody leads the region now, so nothing was paid");
    enr_accounts_Payment *payments = node_alloc(MAX_PAYMENTS, sizeof *payments);
    node_bytes_append(&request->body, "", 1);
    uint32_t count = read_payments(api, (char *)request->body.data, payments, &why);
    if (count) {
        suspend(request);
        node_pay_out(api->node, id, payments, count, request);
    }
    free(payments);
    return count ? (Answer){0} : refusal(400, why);
}

/* ---- requests ---- */

static bool is_own_host(const node_Api *api, const char *host)
{
    const char *port = strrchr(api->host, ':');
    char local[80];
    snprintf(local, sizeof local, "localhost%s", port);
    return host && (!strcmp(host, api->host) || !strcmp(host, local));
}

static const char *header(const Request *request, const char *name)
{
    return MHD_lookup_connection_value(request->connection, MHD_HEADER_KIND, name);
}

static bool has_token(const node_Api *api, const Request *request)
{
    static const char scheme[] = "Bearer ";
    const char *given = header(request, "Authorization");
    return given && !strncmp(given, scheme, strlen(scheme)) &&
           strlen(given) == strlen(scheme) + TOKEN &&
           sodium_memcmp(given + strlen(scheme), api->token, TOKEN) == 0;
}

static const char nothing[] = "there is no such thing here";

/* Signatures of programs. Their purpose differs from all others, so that no program can sign
   something in the name of the node itself. */
static const char program[] = "enr: program";

static Answer sign(const node_Api *api, const Request *request)
{
    uint8_t signature[NODE_SIGNATURE];
    char text[2 * NODE_SIGNATURE + 1];
    Answer answer = {200, "application/json", {0}};
    node_sign(&api->node->me, program, request->body.data, request->body.len, signature);
    sodium_bin2hex(text, sizeof text, signature, sizeof signature);
    add(&answer.text, "{\"signature\": \"%s\"}\n", text);
    return answer;
}

static Answer verify(const node_Api *api, const Request *request)
{
    uint8_t signature[NODE_SIGNATURE];
    const char *text = argument(request, "signature");
    const node_Peer *peer = find_node(api->node, argument(request, "node"));
    Answer answer = {200, "application/json", {0}};
    if (!peer)
        return refusal(404, "'node' names no node, or several");
    bool valid = text && node_from_hex(text, strlen(text), signature, sizeof signature) &&
                 node_signed(peer->key, program, request->body.data, request->body.len, signature);
    add(&answer.text, "{\"valid\": %s}\n", valid ? "true" : "false");
    return answer;
}

static Answer tell(const node_Api *api, const Request *request)
{
    if (!node_broadcast(api->node, request->body.data, request->body.len))
        return refusal(400, "the body has 1 to 1000 bytes");
    return served("application/json", (const uint8_t *)"{}\n", 3);
}

/* Answers requests that change something. */
static Answer change(node_Api *api, Request *request, const char *url)
{
    if (!has_token(api, request))
        return refusal(401, "this needs the token in api.token");
    if (!strcmp(url, "/v1/pay"))
        return pay(api, request, false);
    if (!strcmp(url, "/v1/reserve"))
        return pay(api, request, true);
    if (!strcmp(url, "/v1/bid") || !strcmp(url, "/v1/ask"))
        return trade(api, request, !strcmp(url, "/v1/bid"));
    if (!strcmp(url, "/v1/recall"))
        return cancel(api, request);
    if (!strcmp(url, "/v1/payments"))
        return pay_out(api, request);
    if (!strcmp(url, "/v1/sign"))
        return sign(api, request);
    if (!strcmp(url, "/v1/tell"))
        return tell(api, request);
    if (!strcmp(url, "/v1/drain"))
        return drain(api, request);
    if (!strcmp(url, "/v1/rekey"))
        return renew(api, request);
    if (!strcmp(url, "/v1/revoke"))
        return exclude(api, request);
    return refusal(404, nothing);
}

static Answer respond(node_Api *api, Request *request, const char *method, const char *url)
{
    const char *origin = header(request, "Origin");
    bool get = !strcmp(method, "GET");
    if (request->ended) {
        Answer answer = request->answer;
        request->answer = (Answer){0}; /* sending it releases it */
        return answer;
    }
    if (!is_own_host(api, header(request, "Host")) ||
        (origin && (strncmp(origin, "http://", 7) != 0 || !is_own_host(api, origin + 7))))
        return refusal(403, "this Host or Origin is not the node's own");
    if (get && !strcmp(url, "/"))
        return served("text/html; charset=utf-8", node_page, sizeof node_page);
    if (get && !strcmp(url, "/v1/openapi.json"))
        return served("application/json", node_openapi, sizeof node_openapi);
    if (get && !strcmp(url, "/v1/status"))
        return status(api);
    if (get && !strcmp(url, "/metrics"))
        return metrics(api);
    if (get && !strcmp(url, "/v1/price"))
        return price(api, request);
    if (strcmp(method, "POST") != 0)
        return refusal(404, nothing);
    return !strcmp(url, "/v1/verify") ? verify(api, request) : change(api, request, url);
}

static enum MHD_Result send_answer(const Request *request, Answer *answer)
{
    struct MHD_Response *response =
        MHD_create_response_from_buffer(answer->text.len, answer->text.data, MHD_RESPMEM_MUST_FREE);
    if (!response) {
        node_bytes_free(&answer->text);
        return MHD_NO;
    }
    MHD_add_response_header(response, "Content-Type", answer->type);
    MHD_add_response_header(response, "Cache-Control", "no-store");
    MHD_add_response_header(response, "X-Content-Type-Options", "nosniff");
    MHD_add_response_header(response, "Content-Security-Policy",
                            "default-src 'none'; connect-src 'self'; img-src data:; "
                            "style-src 'unsafe-inline'; script-src 'unsafe-inline'; "
                            "frame-ancestors 'none'");
    enum MHD_Result result = MHD_queue_response(request->connection, answer->status, response);
    MHD_destroy_response(response);
    return result;
}

static enum MHD_Result on_request(void *user, struct MHD_Connection *connection, const char *url,
                                  const char *method, const char *version, const char *upload,
                                  size_t *upload_size, void **own)
{
    (void)version;
    if (!*own) {
        Request *request = node_alloc(1, sizeof *request);
        request->connection = connection;
        *own = request;
        return MHD_YES;
    }
    Request *request = *own;
    if (*upload_size) {
        if (request->body.len + *upload_size > MAX_BODY)
            return MHD_NO;
        node_bytes_append(&request->body, upload, *upload_size);
        *upload_size = 0;
        return MHD_YES;
    }
    if (request->waits && !request->ended)
        return MHD_YES;
    Answer answer = respond(user, request, method, url);
    return answer.status ? send_answer(request, &answer) : MHD_YES;
}

static void on_done(void *user, struct MHD_Connection *connection, void **own,
                    enum MHD_RequestTerminationCode why)
{
    node_Api *api = user;
    Request *request = *own;
    (void)connection;
    (void)why;
    for (node_Payment *payment = api->node->payments; payment; payment = payment->next)
        if (payment->user == request)
            payment->user = NULL;
    node_bytes_free(&request->body);
    node_bytes_free(&request->answer.text);
    free(request);
}

/* ---- beginning and end ---- */

/* Runs the HTTP server. One run may create work for the next, so this is repeated. */
static void run_daemon(const node_Api *api)
{
    MHD_UNSIGNED_LONG_LONG wait;
    int rounds = 0;
    do
        MHD_run(api->daemon);
    while (++rounds < ROUNDS && MHD_get_timeout(api->daemon, &wait) == MHD_YES && wait == 0);
}

static void on_ready(uv_poll_t *poll, int status, int events)
{
    (void)status;
    (void)events;
    run_daemon(poll->data);
}

static void on_soon(uv_timer_t *timer)
{
    run_daemon(timer->data);
}

/* Runs the server once a second, because it would not notice slow clients otherwise. */
void node_api_second(node_Node *node)
{
    run_daemon(node->api);
}

static bool make_token(node_Api *api)
{
    char path[NODE_PATH];
    node_Bytes text;
    uint8_t drawn[TOKEN / 2];
    node_data_path(&api->node->config, "api.token", path);
    if (node_read_file(path, 100, &text)) {
        snprintf(api->token, sizeof api->token, "%s", (char *)text.data);
        node_bytes_free(&text);
        if (strlen(api->token) == TOKEN)
            return true;
    }
    randombytes_buf(drawn, sizeof drawn);
    sodium_bin2hex(api->token, sizeof api->token, drawn, sizeof drawn);
    return node_write_file(path, api->token, TOKEN, 0600);
}

bool node_api_begin(node_Node *node)
{
    const struct sockaddr_in6 *address = &node->config.http;
    node_Api *api = node->api = node_alloc(1, sizeof *api);
    api->node = node;
    api->ctx = dol_context_new(NULL);
    node_show_address(address, api->host, sizeof api->host);
    if (!api->ctx || !make_token(api)) {
        fprintf(stderr, "enr: api.token cannot be written: %s\n", strerror(errno));
        return false;
    }
    api->daemon = MHD_start_daemon(
        MHD_USE_EPOLL | MHD_ALLOW_SUSPEND_RESUME | MHD_USE_IPv6 | MHD_USE_DUAL_STACK, 0, NULL, NULL,
        on_request, api, MHD_OPTION_SOCK_ADDR, address, MHD_OPTION_NOTIFY_COMPLETED, on_done, api,
        MHD_OPTION_CONNECTION_TIMEOUT, (unsigned)SLOW, MHD_OPTION_LISTENING_ADDRESS_REUSE, 1u,
        MHD_OPTION_END);
    const union MHD_DaemonInfo *info =
        api->daemon ? MHD_get_daemon_info(api->daemon, MHD_DAEMON_INFO_EPOLL_FD) : NULL;
    if (!info) {
        fprintf(stderr, "enr: cannot listen at %s: %s\n", api->host, strerror(errno));
        return false;
    }
    uv_poll_init(&node->loop, &api->poll, info->epoll_fd);
    uv_timer_init(&node->loop, &api->soon);
    api->poll.data = api->soon.data = api;
    uv_poll_start(&api->poll, UV_READABLE, on_ready);
    return true;
}

void node_api_end(node_Node *node)
{
    node_Api *api = node->api;
    if (!api)
        return;
    if (api->daemon) {
        uv_poll_stop(&api->poll);
        for (node_Payment *payment = node->payments; payment; payment = payment->next)
            if (payment->user)
                node_api_paid(
                    node, payment->user,
                    (mesh_wire_PaymentResult){.tag = mesh_wire_PaymentResult_Unavailable});
        MHD_run(api->daemon);
        MHD_stop_daemon(api->daemon);
    }
    dol_context_free(api->ctx);
}
