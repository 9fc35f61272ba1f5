/* A borrower sends one Request of specs/federation/protocol.dol on a byte stream, and the lender
   sends one Response. In each direction, the end of the stream ends the JSON. */
#include "enr/federation/inner.h"

enum { MAX_REQUEST_BYTES = 256 << 10, MAX_RESPONSE_BYTES = 8 << 20, INBOUND_TIMEOUT_MS = 60000 };

/* The rate limit for each node of a partner. */
static const node_Rate call_rate = {.tokens = 50, .period_ms = 1000, .burst = 200};

static const char service[] = "federation";

static Call *call_new(Remote *remote, uint64_t timeout_ms)
{
    Federation *federation = remote->federation;
    Call *call = node_alloc(1, sizeof *call);
    *call = (Call){.next = federation->calls,
                   .remote = remote,
                   .deadline_ms = host_now(federation->host) + timeout_ms};
    return federation->calls = call;
}

void call_free(Call *call)
{
    Call **at = &call->remote->federation->calls;
    while (*at != call)
        at = &(*at)->next;
    *at = call->next;
    if (call->job)
        call->remote->federation->spaces.cancel(call->job);
    node_buffered_close(&call->io);
    free(call);
}

static void write_json(Call *call, const dol_Type *type, const void *value)
{
    dol_Context *memory = core_new_memory();
    core_append_json(memory, type, value, &call->io.output);
    dol_context_free(memory);
}

static dol_String input_of(const Call *call)
{
    return (dol_String){call->io.input.len ? (const char *)call->io.input.data : "",
                        call->io.input.len};
}

/* ---- outbound ---- */

static void complete(Call *call, const char *error)
{
    federation_protocol_Response response;
    dol_Context *memory = core_new_memory();
    if (!error &&
        !core_read_json(memory, &federation_protocol_Response_type, input_of(call), &response))
        error = "its response is malformed";
    call->handler(call->user, error ? NULL : &response, &memory, error);
    if (memory)
        dol_context_free(memory);
    call_free(call);
}

static void on_outbound(void *user, node_ByteStream *stream)
{
    Call *call = user;
    bool is_open = node_buffered_pump(&call->io, MAX_RESPONSE_BYTES);
    if (!call->io.output.len)
        node_bytestream_shutdown(stream);
    if (call->io.input.len == MAX_RESPONSE_BYTES)
        complete(call, "its response is too large");
    else if (!is_open)
        complete(call, node_bytestream_at_end(stream) ? NULL : node_bytestream_error(stream));
}

Call *call_start(Remote *remote, const federation_protocol_Request *request, uint64_t timeout_ms,
                 CallHandler *handler, void *user)
{
    Call *call = call_new(remote, timeout_ms);
    call->handler = handler;
    call->user = user;
    write_json(call, &federation_protocol_Request_type, request);
    call->io.stream = node_bytestream_open(remote->federation->streams, &remote->peer, service,
                                           on_outbound, call);
    return call;
}

/* ---- inbound ---- */

static void on_inbound(void *user, node_ByteStream *stream)
{
    Call *call = user;
    node_buffered_pump(&call->io, MAX_REQUEST_BYTES);
    if (node_bytestream_error(stream) || call->io.input.len == MAX_REQUEST_BYTES) {
        call_free(call);
    } else if (call->is_answered && !call->io.output.len) {
        node_bytestream_shutdown(stream);
        call_free(call);
    } else if (!call->is_received && node_bytestream_at_end(stream)) {
        call->is_received = true;
        lender_serve(call, input_of(call));
    }
}

void call_send_response(Call *call, const federation_protocol_Response *response)
{
    assert(call->is_received && !call->is_answered);
    call->is_answered = true;
    write_json(call, &federation_protocol_Response_type, response);
    on_inbound(call, call->io.stream);
}

static bool has_room(Federation *federation, const node_Peer *peer)
{
    node_Bytes ids = {0};
    for (const Call *call = federation->calls; call; call = call->next)
        if (!call->handler)
            node_bytes_append(&ids, &(dol_String){call->remote->peer.id, NODE_ID},
                              sizeof(dol_String));
    const dol_List_String open = {(void *)ids.data, (uint32_t)(ids.len / sizeof(dol_String)), 0};
    bool ok = lender_has_room(federation, peer, open, false);
    node_bytes_free(&ids);
    return ok;
}

static bool accept_call(void *user, node_ByteStream *stream, node_Peer *peer)
{
    Federation *federation = user;
    Remote *remote = (Remote *)peer;
    uint64_t now = host_now(federation->host);
    if (!node_bucket_tokens(&remote->calls, call_rate, now) || !has_room(federation, peer))
        return false;
    node_bucket_spend(&remote->calls, call_rate, now, 1);
    Call *call = call_new(remote, INBOUND_TIMEOUT_MS);
    call->io.stream = stream;
    node_bytestream_set_handler(stream, on_inbound, call);
    return true;
}

void calls_begin(Federation *federation)
{
    node_bytestreams_serve(federation->streams, service, accept_call, federation);
}

/* A handler may free other calls, so the search starts again after each one. */
void calls_expire(Federation *federation, uint64_t now_ms)
{
    for (Call *call = federation->calls; call;) {
        if (call->deadline_ms > now_ms) {
            call = call->next;
            continue;
        }
        if (call->handler)
            complete(call, "it has not responded in time");
        else
            call_free(call);
        call = federation->calls;
    }
}
