/* The routes /v1/spirits of the node's API. */
#include "enr/base/common/span.h"
#include "enr/host/durable.h"
#include "enr/workloads/spirits/inner.h"
#include "util/utf8.h"

#include <spirits/storage.h>

enum { LISTED_RUNS = 5, MAX_QUEUED_BYTES = 64 << 20 /* for each Spirit */ };

/* ---- the list ---- */

static spirits_status_SpiritStatus describe(dol_Context *ctx, const Spirits *spirits,
                                            const Spirit *spirit)
{
    const spirits_subsystem_State *state = spirits_state(spirits);
    const spirits_protocol_SpiritId id = id_of(spirit);
    const dol_String none = dol_str("");
    spirits_status_SpiritStatus status = {
        .name = id.name,
        .owner = dol_str(node_name_of(spirits->host->peers, spirit->owner)),
        .package = dol_str(spirit->wanted.hex),
        .problem = dol_str(spirit->problem),
        .version = none,
        .author = none,
        .triggers = {.schedule = none, .filter = none},
        .next_run =
            spirits_subsystem_State_next_slot_of(ctx, state, &id, host_wall_ms(spirits->host)),
        .spent_today = spirits_budget_Spending_of(ctx, &state->spending, &id)};
    if (spirit->package) {
        status.version = spirit->package->statement.manifest.version;
        status.author = dol_str(spirit->package->author);
        status.triggers = spirit->package->statement.manifest.triggers;
        status.recent =
            spirits_storage_Storage_recent(ctx, dol_system_state(spirit->storage), LISTED_RUNS);
    }
    return status;
}

dol_List_spirits_status_SpiritStatus routes_list(dol_Context *ctx, const Spirits *spirits)
{
    size_t count = 1;
    for (const Spirit *spirit = spirits->list; spirit; spirit = spirit->next)
        count++;
    dol_List_spirits_status_SpiritStatus list = {.data = dol_alloc(ctx, count * sizeof *list.data)};
    for (const Spirit *spirit = spirits->list; spirit; spirit = spirit->next)
        if (registry_is_listed(spirits, spirit))
            list.data[list.len++] = describe(ctx, spirits, spirit);
    return list;
}

typedef struct Listing {
    const Spirits *spirits;
    spirits_status_SpiritList list;
} Listing;

static void make_list(dol_Context *ctx, void *data)
{
    Listing *listing = data;
    listing->list.spirits = routes_list(ctx, listing->spirits);
}

static void get_list(http_Request *http, void *spirits)
{
    Listing listing = {.spirits = spirits};
    if (dol_call(spirits_scratch(spirits), NULL, make_list, &listing))
        http_respond_json(http, 200, &spirits_status_SpiritList_type, &listing.list);
    else
        http_fail(http, 500, "internal_error", "out of memory");
}

/* Returns the Spirit of the parameter `name`, or NULL after responding with an error. */
static Spirit *find_named(const Spirits *spirits, http_Request *http)
{
    char error[ERROR_BYTES];
    const char *label = http_query(http, "name");
    Spirit *spirit = label ? registry_find(spirits, dol_str(label), true, error) : NULL;
    if (!label)
        http_fail(http, 400, "missing_parameter", "parameter name: expected NAME or NAME@NODE");
    else if (!spirit)
        http_fail(http, 404, "unknown_spirit", "%s", error);
    return spirit;
}

static bool check_ready(const Spirit *spirit, http_Request *http)
{
    if (!spirit->package)
        http_fail(http, 503, "spirit_unavailable", "%s: %s", spirit->name, spirit->problem);
    return spirit->package != NULL;
}

static void get_package(http_Request *http, void *spirits)
{
    const Spirit *spirit = find_named(spirits, http);
    if (!spirit || !check_ready(spirit, http))
        return;
    const spirits_status_PackageInfo info = sandbox_describe_package(spirit->package);
    http_respond_json(http, 200, &spirits_status_PackageInfo_type, &info);
}

static void get_runs(http_Request *http, void *spirits)
{
    const Spirit *spirit = find_named(spirits, http);
    if (!spirit || !check_ready(spirit, http))
        return;
    const spirits_storage_Storage *storage = dol_system_state(spirit->storage);
    http_respond_json(http, 200, &spirits_status_RunList_type,
                      &(spirits_status_RunList){storage->contents.runs});
}

/* ---- deployment ---- */

static void publish(Spirits *spirits, http_Request *http, dol_String name,
                    const sandbox_Package *package)
{
    char error[ERROR_BYTES];
    if (!registry_publish(spirits, name, package, error)) {
        http_fail(http, 507, "not_deployed", "%s", error);
        return;
    }
    host_log_event(spirits->host, LOG_LEVEL_INFO, "spirit.changed", "%s the Spirit %.*s.",
                   package ? "Deployed" : "Removed", (int)name.len, name.data);
    host_respond_when_durable(spirits->host, http);
    get_list(http, spirits);
}

static void deploy(Spirits *spirits, http_Request *http, const sandbox_Package *package)
{
    char ignored[ERROR_BYTES];
    const char *author = http_query(http, "author");
    dol_String name = package->statement.manifest.name;
    const Spirit *known = registry_find(spirits, name, true, ignored);
    bool is_own = known && registry_is_own(spirits, known);
    bool has_same_author =
        is_own && known->package && !strcmp(known->package->author, package->author);
    if (known && !is_own)
        http_fail(
            http, 409, "name_taken",
            "the node %s has deployed a Spirit named %s; deploy there, or choose another name",
            node_name_of(spirits->host->peers, known->owner), known->name);
    else if (author ? strcmp(author, package->author) != 0 : !has_same_author)
        http_fail(http, 403, "unknown_author",
                  "the package is signed by another author; if you trust that key, add --author %s",
                  package->author);
    else if (has_same_author && !strcmp(known->wanted.hex, package->name.hex) &&
             known->deployed_at <= host_wall_ms(spirits->host))
        get_list(http, spirits);
    else
        publish(spirits, http, name, package);
}

static void post_package(http_Request *http, void *spirits)
{
    char error[ERROR_BYTES];
    sandbox_Package *package = sandbox_open_package(http_body(http), error);
    if (package)
        deploy(spirits, http, package);
    else
        http_fail(http, 400, "invalid_package", "%s", error);
    sandbox_release_package(package);
}

static void post_removal(http_Request *http, void *user)
{
    Spirits *spirits = user;
    const Spirit *spirit = find_named(spirits, http);
    if (spirit && !registry_is_own(spirits, spirit))
        http_fail(http, 403, "not_owner",
                  "only the node %s can remove its Spirit %s; revoking that node also removes it",
                  node_name_of(spirits->host->peers, spirit->owner), spirit->name);
    else if (spirit)
        publish(spirits, http, dol_str(spirit->name), NULL);
}

/* ---- runs ---- */

/* A run that has begun goes on, because the senders of webhooks do not wait long. */
static void on_close(void *user, bool completed)
{
    Run *run = user;
    (void)completed;
    run->http = NULL;
    run->on_finished = NULL;
    if (!run->started_ms)
        run_cancel(run);
}

Run *routes_start_run(Spirits *spirits, Spirit *spirit, http_Request *http,
                      spirits_protocol_Order order,
                      void (*respond)(Run *, const spirits_status_RunRecord *))
{
    node_Bytes *body = http_body(http);
    char why[ERROR_BYTES];
    if (!check_ready(spirit, http))
        return NULL;
    if (!grants_suffice(spirits, spirit, why)) {
        http_fail(http, 503, "spirit_unavailable", "%s: %s", spirit->name, why);
        return NULL;
    }
    size_t queued = body->len;
    for (const Run *other = spirits->runs; other; other = other->next)
        queued += other->spirit == spirit ? other->input.len : 0;
    if (queued > MAX_QUEUED_BYTES) {
        http_fail(http, 503, "spirit_unavailable", "too much input is queued; retry later");
        return NULL;
    }
    if (!utf8_is_valid((char *)body->data, body->len)) {
        http_fail(http, 400, "invalid_input",
                  "the input of a Spirit must be UTF-8; encode binary data as Base64");
        return NULL;
    }
    Run *run = run_start(spirits, spirit, order, sandbox_string(body));
    node_bytes_free(body);
    run->on_finished = respond;
    run->user = http;
    http_on_close(http, on_close, run);
    return run;
}

static void respond(Run *run, const spirits_status_RunRecord *record)
{
    http_cancel_on_close(run->user);
    http_respond_json(run->user, 200, &spirits_status_RunRecord_type, record);
}

static void post_run(http_Request *http, void *user)
{
    Spirits *spirits = user;
    const char *node = http_query(http, "node"), *budget = http_query(http, "budget");
    node_Peer *other = NULL,
              *peer = node ? node_peer_find(spirits->host->peers, node, &other) : NULL;
    spirits_protocol_Order order = {.trigger = TRIGGER(Command),
                                    .node = {peer != NULL, {dol_str(peer ? peer->id : "")}},
                                    .budget.some = budget != NULL};
    Spirit *spirit = find_named(spirits, http);
    if (!spirit)
        return;
    if (node && (!peer || other || peer->revoked))
        http_fail(http, 404, "unknown_node",
                  "\"%s\" names no member, or several; see 'enr status members'", node);
    else if (budget && !span_number((Span){budget, strlen(budget)}, &order.budget.value))
        http_fail(http, 400, "invalid_parameter", "parameter budget: expected a number of credits");
    else
        routes_start_run(spirits, spirit, http, order, respond);
}

void routes_begin(Spirits *spirits)
{
    static const http_Route routes[] = {{"GET", "/v1/spirits", true, get_list},
                                        {"GET", "/v1/spirits/package", true, get_package},
                                        {"GET", "/v1/spirits/runs", true, get_runs},
                                        {"POST", "/v1/spirits/deploy", true, post_package},
                                        {"POST", "/v1/spirits/remove", true, post_removal},
                                        {"POST", "/v1/spirits/run", true, post_run}};
    http_Server *server = spirits->host->api;
    http_add_routes(server, routes, DOL_COUNT(routes), spirits);
    http_limit_bodies(server, routes, SANDBOX_MAX_DATA_BYTES);
}
