/* Serves the requests that other members send through tunnel.c. Each becomes an ordinary Request
   that is pinned to one shared provider, so it can never reach the cloud or a third node. The
   request of a partner network is routed like that of a foreign client instead. */
#include "enr/gateway/inner.h"

enum {
    CHUNK_BYTES = 32 << 10,
    MAX_MEMBER_BYTES = MAX_TOTAL_BODY_BYTES / 4, /* all partners together count as one member */
    STALL_TIMEOUT_MS = 60000 /* while the member neither sends its request nor reads the response */
};

typedef struct Visit {
    struct Visit *next;
    Gateway *gateway;
    node_Peer *peer;
    bool is_partner;
    node_ByteStream *stream;
    node_Bytes input, output;
    size_t received, sent; /* in total, and of `output` */
    uint64_t active_ms;
    Request *request; /* NULL until the input is complete */
    enum { OPEN, COMPLETE, ABORTED } ending;
    bool is_over; /* visits_sweep frees the visit */
} Visit;

static void finish(Visit *visit)
{
    visit->is_over = true;
    gateway_soon(visit->gateway);
}

/* ---- the response ---- */

static size_t flush(Visit *visit)
{
    node_Bytes *output = &visit->output;
    size_t len = output->len ? node_bytestream_write(visit->stream, output->data + visit->sent,
                                                     output->len - visit->sent)
                             : 0;
    visit->sent += len;
    if (len)
        visit->active_ms = host_now(visit->gateway->host);
    if (len && visit->sent >= output->len / 2) {
        node_bytes_consume(output, visit->sent);
        visit->sent = 0;
    }
    if (!output->len && visit->ending == COMPLETE)
        node_bytestream_shutdown(visit->stream);
    if (!output->len && visit->ending != OPEN)
        finish(visit);
    return output->len - visit->sent;
}

static void begin(Request *request)
{
    Visit *visit = request->connection;
    node_Bytes *output = &visit->output;
    const Head *head = &request->head;
    visit->active_ms = host_now(visit->gateway->host);
    node_appendf(output, "{\"status\":%u,\"retry_after\":%" PRIu64 ",\"type\":", head->status,
                 head->retry_after_s);
    node_append_json_string(output, head->type);
    node_appendf(output, ",\"fields\":[");
    for (size_t at = 0; at < head->fields.len; at += strlen((char *)head->fields.data + at) + 1) {
        node_appendf(output, "%s", at ? "," : "");
        node_append_json_string(output, (char *)head->fields.data + at);
    }
    node_appendf(output, "]}\n");
}

static size_t write_body(Request *request, const node_Bytes *data)
{
    Visit *visit = request->connection;
    if (!visit->output.len)
        visit->active_ms = host_now(visit->gateway->host);
    if (data->len)
        node_bytes_append(&visit->output, data->data, data->len);
    return flush(visit);
}

static void end(Request *request, bool is_complete)
{
    Visit *visit = request->connection;
    visit->ending = is_complete ? COMPLETE : ABORTED;
    flush(visit);
}

static void respond(Request *request)
{
    begin(request);
    write_body(request, &request->response);
    end(request, true);
}

static const Responder responder = {respond, begin, write_body, end};

/* ---- the request ---- */

static void refuse(Visit *visit)
{
    host_audit_refusal(visit->gateway->host, "gateway_request", visit->peer->id);
    finish(visit);
}

static bool is_underpaid(const Provider *provider, Api api, uint64_t price)
{
    const Gateway *gateway = provider->gateway;
    return api_runs_model(api) &&
           price < gateway_billing_lowest_price(gateway->rules, provider->base_price,
                                                gateway->config->dynamic_pricing);
}

static void begin_for_member(Visit *visit, const char *server, uint64_t price)
{
    Request *request = visit->request;
    const Provider *provider = publish_find(visit->gateway, server);
    request->visitor = visit->peer;
    request->pinned = provider ? provider->serial : 0;
    if (provider && is_underpaid(provider, request->endpoint->api, price))
        request_fail(request, 429, "rate_limit_error", "the price of %s has risen; retry shortly",
                     provider->name);
    else
        request_begin(request);
}

static void begin_for_partner(Visit *visit, const char *share)
{
    const gateway_Partners *partners = &visit->gateway->partners;
    char why[KEYS_ERROR_BYTES];
    keys_Credential *credential = partners->authorize(partners->user, visit->peer, share, why);
    if (!credential) {
        request_fail(visit->request, 403, "permission_error", "%s", why);
        return;
    }
    visit->request->client = partner_client(credential);
    request_begin(visit->request);
}

static void start_request(Visit *visit)
{
    char path[64], server[LABEL_BYTES], beta[sizeof visit->request->beta];
    uint64_t price;
    size_t size;
    Span line = tunnel_first_line(&visit->input, &size);
    if (!span_decode(span_get(line, "path"), path, sizeof path) || !endpoint_find(path) ||
        !span_decode(span_get(line, "server"), server, sizeof server) ||
        !span_decode(span_get(line, "beta"), beta, sizeof beta) || !node_is_printable(beta) ||
        !span_number(span_get(line, "price"), &price)) {
        refuse(visit);
        return;
    }
    node_bytes_consume(&visit->input, size);
    visit->request =
        request_new(visit->gateway, &responder, visit, endpoint_find(path), &visit->input);
    visit->request->forwarded = true;
    snprintf(visit->request->beta, sizeof visit->request->beta, "%s", beta);
    if (visit->is_partner)
        begin_for_partner(visit, server);
    else
        begin_for_member(visit, server, price);
}

static bool is_within_limits(const Visit *visit)
{
    size_t of_member = 0, total = 0;
    for (const Visit *other = visit->gateway->visits; other; other = other->next) {
        if (other->peer == visit->peer || (other->is_partner && visit->is_partner))
            of_member += other->received;
        total += other->received;
    }
    return visit->received <= MAX_BODY_BYTES + MAX_PREFILL_BYTES + MAX_LINE_BYTES &&
           of_member <= MAX_MEMBER_BYTES && total <= MAX_TOTAL_BODY_BYTES;
}

static void receive_request(Visit *visit)
{
    char chunk[CHUNK_BYTES];
    for (size_t len; (len = node_bytestream_read(visit->stream, chunk, sizeof chunk));) {
        node_bytes_append(&visit->input, chunk, len);
        visit->received += len;
        visit->active_ms = host_now(visit->gateway->host);
    }
    if (!is_within_limits(visit))
        refuse(visit);
    else if (node_bytestream_at_end(visit->stream))
        start_request(visit);
}

static void on_stream(void *user, node_ByteStream *stream)
{
    Visit *visit = user;
    if (visit->is_over || node_bytestream_error(stream))
        finish(visit);
    else if (!visit->request)
        receive_request(visit);
    else
        request_on_sent(visit->request, flush(visit));
}

static void add_visit(Gateway *gateway, node_ByteStream *stream, node_Peer *peer, bool is_partner)
{
    Visit *visit = node_alloc(1, sizeof *visit);
    *visit = (Visit){.next = gateway->visits,
                     .gateway = gateway,
                     .peer = peer,
                     .is_partner = is_partner,
                     .stream = stream,
                     .active_ms = host_now(gateway->host)};
    gateway->visits = visit;
    node_bytestream_set_handler(stream, on_stream, visit);
}

bool visits_accept(void *user, node_ByteStream *stream, node_Peer *peer)
{
    Gateway *gateway = user;
    if (!gateway->config->share || gateway->shutdown_ms || peer->revoked)
        return false;
    add_visit(gateway, stream, peer, false);
    return true;
}

bool visits_accept_partner(void *user, node_ByteStream *stream, node_Peer *peer)
{
    Gateway *gateway = user;
    node_Bytes ids = {0};
    for (const Visit *visit = gateway->visits; visit; visit = visit->next)
        if (visit->is_partner)
            node_bytes_append(&ids, &(dol_String){visit->peer->id, NODE_ID}, sizeof(dol_String));
    const dol_List_String open = {(void *)ids.data, (uint32_t)(ids.len / sizeof(dol_String)), 0};
    bool ok = !gateway->shutdown_ms && gateway->partners.admits(gateway->partners.user, peer, open);
    if (ok)
        add_visit(gateway, stream, peer, true);
    node_bytes_free(&ids);
    return ok;
}

void visits_sweep(Gateway *gateway)
{
    uint64_t now = host_now(gateway->host);
    for (Visit **at = &gateway->visits, *visit; (visit = *at);) {
        bool awaits_member = !visit->request || visit->output.len;
        if (!visit->is_over && !(awaits_member && now > visit->active_ms + STALL_TIMEOUT_MS)) {
            at = &visit->next;
            continue;
        }
        *at = visit->next;
        if (visit->request)
            request_free(visit->request);
        node_bytestream_close(visit->stream);
        node_bytes_free(&visit->input);
        node_bytes_free(&visit->output);
        free(visit);
    }
}

void visits_end(Gateway *gateway)
{
    for (Visit *visit = gateway->visits; visit; visit = visit->next)
        visit->is_over = true;
    visits_sweep(gateway);
}
