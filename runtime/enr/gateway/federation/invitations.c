/* The borrower's admin sends a Redemption to the node that has issued the invitation, and gets a
   Welcome. Each is one message on a stranger stream. The borrower checks the lender's key against
   the invitation before it reveals the secret. */
#include "enr/gateway/federation/inner.h"

#include "enr/platform/net/interfaces.h"
#include "enr/host/durable.h"

enum { BASE64 = sodium_base64_VARIANT_URLSAFE_NO_PADDING };

static const char prefix[] = "enr-share-";

/* ---- the text of an invitation ---- */

dol_String invitation_write(dol_Context *ctx, const Federation *federation, const char *secret)
{
    const Host *host = federation->host;
    char key[NODE_ID + 1], list[NODE_INVITE_BYTES];
    dol_String endpoints[NODE_MAX_ADDRESSES];
    uint32_t count = 0;
    node_id_of(&host->me->key, key);
    node_invite_endpoints(host->config, list);
    for (char *rest = list; rest && count < NODE_MAX_ADDRESSES;)
        endpoints[count++] = dol_str(strsep(&rest, ","));
    const federation_protocol_Invitation invitation = {
        .name = dol_str(node_self(host->peers)->name),
        .network = federation_network_id(ctx, federation),
        .key = dol_str(key),
        .endpoints = {endpoints, count, 0},
        .secret = dol_str(secret)};
    dol_String json = dol_json_write(ctx, &federation_protocol_Invitation_type, &invitation);
    size_t size = sodium_base64_encoded_len(json.len, BASE64);
    char *text = dol_alloc(ctx, strlen(prefix) + size);
    sodium_bin2base64(stpcpy(text, prefix), size, (const uint8_t *)json.data, json.len, BASE64);
    return dol_str(text);
}

static bool read_invitation(dol_Context *memory, dol_String text,
                            federation_protocol_Invitation *invitation)
{
    char json[2 * NODE_INVITE_BYTES];
    size_t skip = strlen(prefix), len;
    return text.len > skip && !memcmp(text.data, prefix, skip) &&
           !sodium_base642bin((uint8_t *)json, sizeof json, text.data + skip, text.len - skip, NULL,
                              &len, NULL, BASE64) &&
           core_read_json(memory, &federation_protocol_Invitation_type, (dol_String){json, len},
                          invitation);
}

static void send_json(dol_Context *ctx, node_Stream *stream, const dol_Type *type,
                      const void *value)
{
    dol_String json = dol_json_write(ctx, type, value);
    node_stream_send(stream, json.data, json.len);
}

/* A message of the exchange. */
typedef struct Step {
    Federation *federation;
    node_Stream *stream;
    dol_String json;
} Step;

/* ---- the lender ---- */

static const char cannot_write[] = "the lender cannot write its log";

static void decline(dol_Context *ctx, const Step *step, const char *from, dol_String why)
{
    char text[KEYS_ERROR_BYTES];
    keys_copy_message(text, why);
    keys_log_refusal(step->federation->keys, "partner_invitation", from, text);
    send_json(ctx, step->stream, &federation_protocol_Welcome_type,
              &(federation_protocol_Welcome){.tag = federation_protocol_Welcome_Declined,
                                             .as.Declined = why});
}

/* The response to a redemption, which waits until the partnership is durable. */
typedef struct Welcome {
    host_Waiter waiter;
    node_Stream *stream;
    node_Bytes accepted, declined; /* JSON */
} Welcome;

static void send_welcome(void *user, const char *error)
{
    const Welcome *waiting = user;
    const node_Bytes *json = error ? &waiting->declined : &waiting->accepted;
    node_stream_send(waiting->stream, json->data, json->len);
    node_stream_finish(waiting->stream);
}

static void accept_when_durable(dol_Context *ctx, const Step *step,
                                const federation_protocol_Welcome *accepted)
{
    const federation_protocol_Welcome declined = {.tag = federation_protocol_Welcome_Declined,
                                                  .as.Declined = dol_str(cannot_write)};
    dol_String yes = dol_json_write(ctx, &federation_protocol_Welcome_type, accepted),
               no = dol_json_write(ctx, &federation_protocol_Welcome_type, &declined);
    Welcome *waiting = node_alloc(1, sizeof *waiting);
    *waiting = (Welcome){{.on_done = send_welcome, .user = waiting}, .stream = step->stream};
    node_bytes_append(&waiting->accepted, yes.data, yes.len);
    node_bytes_append(&waiting->declined, no.data, no.len);
    node_stream_set_user(step->stream, waiting);
    host_await_durable(step->federation->host, &waiting->waiter);
}

static void free_welcome(Federation *federation, Welcome *waiting)
{
    host_cancel_waiter(federation->host, &waiting->waiter);
    node_bytes_free(&waiting->accepted);
    node_bytes_free(&waiting->declined);
    free(waiting);
}

static void welcome(dol_Context *ctx, void *data)
{
    const Step *step = data;
    Federation *federation = step->federation;
    Host *host = federation->host;
    federation_protocol_Redemption redemption;
    char from[NODE_ID + 1], hash[NODE_ID + 1];
    node_id_of(node_stream_peer_key(step->stream), from);
    dol_json_read(ctx, &federation_protocol_Redemption_type, step->json, &redemption);
    if (dol_violations(ctx, &federation_protocol_Redemption_type, &redemption).len)
        return;
    keys_id_of(redemption.secret, hash);
    const federation_registry_Own own = {
        dol_str(host->me->id), federation_network_id(ctx, federation), host_wall_ms(host)};
    dol_Result_federation_registry_Partnership_String found = federation_registry_Registry_redeem(
        ctx, federation_registry(federation), dol_str(hash), dol_str(from), &redemption, &own);
    if (!found.ok) {
        decline(ctx, step, from, found.as.error);
        return;
    }
    const federation_registry_Agreement *share = &found.as.value.agreement;
    const federation_registry_Statement statement = {.tag = federation_registry_Statement_Nodes,
                                                     .as.Nodes = {share->id, redemption.directory}};
    if (!found.as.value.directory.some) {
        if (!host_registry_append(&federation->entries, &statement, NULL)) {
            decline(ctx, step, from, dol_str(cannot_write));
            return;
        }
        host_log_event(host, LOG_LEVEL_INFO, "partner.joined",
                       "The partner %.*s has accepted its invitation, as the network %.*s.",
                       (int)share->name.len, share->name.data, NODE_ID,
                       redemption.directory.network.data);
    }
    const federation_protocol_Welcome response = {
        .tag = federation_protocol_Welcome_Accepted,
        .as.Accepted = {share->id,
                        federation_directory_lender_directory(
                            ctx, own.network, federation_members(ctx, federation), own.node)}};
    accept_when_durable(ctx, step, &response);
}

/* ---- the borrower ---- */

typedef struct Attempt {
    Federation *federation;
    http_Request *http;  /* NULL once it has been answered or its client has disconnected */
    dol_Context *memory; /* owns the next three fields */
    federation_status_Acceptance acceptance;
    federation_protocol_Invitation invitation;
    dol_String name;
    unsigned references; /* the lookups and the streams */
    bool is_sent;
    char failure[KEYS_ERROR_BYTES]; /* of the latest stream */
} Attempt;

static void on_http_closed(void *attempt, bool completed)
{
    (void)completed;
    ((Attempt *)attempt)->http = NULL;
}

/* Returns the request for the one response that it gets, or NULL. */
static http_Request *take_request(Attempt *attempt)
{
    http_Request *http = attempt->http;
    if (http)
        http_cancel_on_close(http);
    attempt->http = NULL;
    return http;
}

static void fail(Attempt *attempt, unsigned status, const char *code, const char *context,
                 dol_String why)
{
    http_Request *http = take_request(attempt);
    if (http)
        http_fail(http, status, code, "%s%.*s", context, (int)why.len, why.data);
}

static void release(Attempt *attempt)
{
    if (--attempt->references)
        return;
    fail(attempt, 502, "partner_unreachable",
         "cannot reach the node that has issued the invitation. It must run, and its TCP port must "
         "be reachable from this machine: ",
         dol_str(attempt->failure));
    dol_context_free(attempt->memory);
    free(attempt);
}

/* Returns the partner's tier. If there can be no such partner, fails the attempt. */
static dol_Option_String check_name(dol_Context *ctx, Attempt *attempt)
{
    const federation_registry_Registry *registry = federation_registry(attempt->federation);
    dol_String tier = federation_registry_Registry_tier_for(ctx, registry, attempt->name,
                                                            &attempt->acceptance.tier);
    dol_Option_String objection =
        federation_registry_Registry_objection(ctx, registry, attempt->name, tier, false);
    if (objection.some)
        fail(attempt, 400, "invalid_partner", "", objection.value);
    return (dol_Option_String){!objection.some, tier};
}

static void redeem(dol_Context *ctx, void *data)
{
    const Step *step = data;
    const Attempt *attempt = node_stream_user(step->stream);
    const federation_protocol_Redemption redemption = {
        attempt->invitation.secret,
        federation_directory_borrower_directory(ctx, federation_network_id(ctx, step->federation),
                                                federation_members(ctx, step->federation))};
    send_json(ctx, step->stream, &federation_protocol_Redemption_type, &redemption);
}

static void begin_borrowing(dol_Context *ctx, void *data)
{
    const Step *step = data;
    Attempt *attempt = node_stream_user(step->stream);
    federation_protocol_Welcome response;
    char id[NODE_ID + 1];
    dol_json_read(ctx, &federation_protocol_Welcome_type, step->json, &response);
    if (dol_violations(ctx, &federation_protocol_Welcome_type, &response).len)
        return;
    keys_random_id(id);
    dol_Result_federation_registry_Terms_String terms = federation_registry_Registry_borrowed_terms(
        ctx, federation_registry(step->federation), &attempt->invitation, &response,
        attempt->acceptance.accepts_blocks);
    if (!terms.ok) {
        fail(attempt, 403, "invitation_refused", "", terms.as.error);
        return;
    }
    dol_Option_String tier = check_name(ctx, attempt);
    const federation_registry_Agreement agreement = {dol_str(id), attempt->name, terms.as.value};
    http_Request *http = take_request(attempt);
    if (tier.some &&
        federation_begin_partnership(ctx, step->federation, &agreement, tier.value, http) && http)
        http_respond_json(http, 200, &federation_status_Federated_type,
                          &(federation_status_Federated){attempt->name});
}

static void dial(void *user, const node_Addresses *addresses)
{
    Attempt *attempt = user;
    for (size_t i = 0; i < addresses->count; i++) {
        node_Stream *stream =
            node_stream_connect(node_links_listener(attempt->federation->links),
                                &(node_Route){.address = addresses->list[i]}, NULL, true);
        node_stream_set_user(stream, attempt);
        attempt->references++;
    }
    release(attempt);
}

/* Fills in the fields that `memory` owns. */
static bool read_acceptance(Attempt *attempt, const federation_status_Acceptance *acceptance)
{
    dol_Context *memory = attempt->memory;
    if (!dol_clone(memory, &federation_status_Acceptance_type, acceptance, &attempt->acceptance) ||
        !read_invitation(memory, acceptance->invitation, &attempt->invitation))
        return false;
    attempt->name = attempt->acceptance.name.value;
    return acceptance->name.some || federation_protocol_Invitation_suggested_name_try(
                                        memory, &attempt->invitation, &attempt->name);
}

void invitation_accept(void *state, const host_Request *request)
{
    Federation *federation = state;
    Attempt *attempt = node_alloc(1, sizeof *attempt);
    *attempt = (Attempt){.federation = federation,
                         .http = request->http,
                         .memory = core_new_memory(),
                         .references = 1,
                         .failure = "its host name does not resolve"};
    http_on_close(request->http, on_http_closed, attempt);
    if (!read_acceptance(attempt, request->body))
        fail(attempt, 400, "invalid_invitation", "",
             dol_str("the invitation is damaged; copy all of it from the output of 'enr partner "
                     "share'"));
    else
        check_name(request->ctx, attempt);
    for (uint32_t i = 0; attempt->http && i < attempt->invitation.endpoints.len; i++) {
        attempt->references++;
        resolve_endpoint(federation,
                         *(const dol_String *)NODE_ITEM(attempt->invitation.endpoints, i), dial,
                         attempt);
    }
    release(attempt);
}

/* ---- the streams. An outbound stream has an Attempt, and an inbound one may have a Welcome. ----
 */

bool invitation_on_ready(void *federation, node_Stream *stream)
{
    Attempt *attempt = node_stream_user(stream);
    char key[NODE_ID + 1];
    if (!attempt)
        return true;
    node_id_of(node_stream_peer_key(stream), key);
    if (attempt->is_sent || !dol_string_equal(dol_str(key), attempt->invitation.key))
        return false;
    attempt->is_sent = true;
    return host_call(((Federation *)federation)->host, redeem, &(Step){federation, stream, {0}});
}

void invitation_on_message(void *user, node_Stream *stream, const uint8_t *data, size_t len)
{
    Federation *federation = user;
    Step step = {federation, stream, {(const char *)data, len}};
    if (node_stream_is_initiator(stream)) {
        host_call(federation->host, begin_borrowing, &step);
        fail(node_stream_user(stream), 502, "partner_unreachable", "",
             dol_str("the lender's response is malformed"));
        borrower_update(federation);
    } else if (!node_stream_user(stream)) {
        host_call(federation->host, welcome, &step);
    }
    if (node_stream_is_initiator(stream) || !node_stream_user(stream))
        node_stream_finish(stream);
}

void invitation_on_closed(void *federation, node_Stream *stream)
{
    Attempt *attempt = node_stream_user(stream);
    char address[NODE_ADDRESS_BYTES];
    const char *why;
    if (!node_stream_is_initiator(stream) && node_stream_user(stream))
        free_welcome(federation, node_stream_user(stream));
    if (!node_stream_is_initiator(stream) || !attempt)
        return;
    node_stream_end(stream, &why);
    node_show_address(&node_stream_route(stream)->address, address, sizeof address);
    node_format(attempt->failure, sizeof attempt->failure, "%s: %s", address, why);
    release(attempt);
}
