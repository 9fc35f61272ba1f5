/* enr admin operator: its options, and the loop that lists, applies and watches. */
#include "enr/cli/cli.h"
#include "enr/cli/operator.h"
#include "enr/base/common/backoff.h"
#include "enr/base/os/process.h"
#include "util/fs.h"
#include "util/out.h"

#include <errno.h>
#include <signal.h>
#include <sodium.h>
#include <stdlib.h>
#include <unistd.h>

#define ACCOUNT_DIRECTORY "/var/run/secrets/kubernetes.io/serviceaccount/"

static const char usage[] =
    "usage: enr admin operator [OPTION]...\n"
    "\n"
    "Applies the Model, Key and Partner resources of one Kubernetes namespace to the network of\n"
    "the local node, which must be an admin, and reports their state in the condition Ready. It\n"
    "runs until it receives SIGTERM or SIGINT. The defaults are those of a pod's service account.\n"
    "\n"
    "options:\n"
    "      --server URL       the API server (default: from $KUBERNETES_SERVICE_HOST)\n"
    "      --ca-file FILE     the certificates with which to verify the API server\n"
    "      --token-file FILE  the bearer token; the file is read for each request\n"
    "      --namespace NAME   the namespace of the resources\n"
    "      --manager NAME     apply as NAME-models and so on (default: k8s-NAMESPACE)\n"
    "      --resync S         apply every S seconds even without a change (default: 60)\n"
    "      --log-format F     text (default) or json\n"
    "  -c, --config FILE      configuration (default: $ENR_CONFIG or ~/.enr/enr.toml)\n"
    "  -h, --help             show this help\n"
    "\n"
    "Exit status: 0 after a signal, 2 on a usage error. All other errors are logged and retried.\n";

enum {
    STATUS_INTERVAL_MS = 1000,
    /* bounds the load on the API server if watches keep ending at once */
    MIN_LIST_INTERVAL_MS = 1000,
    LIST_RETRY_MS = 5000,
    FIRST_APPLY_RETRY_MS = 2000,
    MAX_RESYNC_S = 86400
};

/* ---- the loop ---- */

/* Returns the items of a list that are not being deleted. */
static JsonValue *live_resources(Arena *arena, const JsonValue *items)
{
    JsonValue *live = ARENA_NEW(arena, JsonValue);
    *live = (JsonValue){.kind = JSON_ARRAY, .items = ARENA_ARRAY(arena, JsonValue, items->len + 1)};
    for (uint32_t i = 0; i < items->len; i++)
        if (!*client_string(client_member(&items->items[i], "metadata"), "deletionTimestamp"))
            live->items[live->len++] = items->items[i];
    return live;
}

static void list_and_watch(const Operator *op, Collection *collection)
{
    arena_free(collection->list_arena);
    Arena *arena = collection->list_arena = arena_new(0, NULL, NULL);
    kube_Response list = kube_get(&op->kube, arena, collection->path);
    const JsonValue *items = client_member(list.json, "items"),
                    *metadata = client_member(list.json, "metadata");
    const char *version = client_string(metadata, "resourceVersion");
    /* To apply anything but a complete list would delete entries. */
    if (!items || items->kind != JSON_ARRAY || !*version || *client_string(metadata, "continue")) {
        log_write(&op->logger, LOG_LEVEL_WARN, "operator.list_failed",
                  "Cannot list the %s, which stay as they are: %s", collection->name,
                  list.error ? list.error : "the response is not a complete list");
        collection->resources = NULL;
        collection->list_at_ms = client_now_ms() + LIST_RETRY_MS;
        return;
    }
    collection->resources = live_resources(arena, items);
    collection->list_at_ms = client_now_ms() + MIN_LIST_INTERVAL_MS;
    kube_start_watch(&op->kube, &collection->watch, collection->path, version);
}

/* Returns a string that changes with any spec, but not with a status. */
static const char *versions_of(Arena *arena, const JsonValue *resources)
{
    Out versions = {.arena = arena};
    out_str(&versions, "");
    for (uint32_t i = 0; i < resources->len; i++) {
        const JsonValue *metadata = client_member(&resources->items[i], "metadata");
        out_printf(&versions, "%s/%s ", client_string(metadata, "uid"),
                   client_string(metadata, "generation"));
    }
    return versions.data;
}

static void apply(const Operator *op, Collection *collection, int64_t resync_ms)
{
    int64_t *retry_ms = &collection->retry_delay_ms;
    arena_free(collection->apply_arena);
    Arena *arena = collection->apply_arena = arena_new(0, NULL, NULL);
    collection->versions = versions_of(arena, collection->resources);
    collection->outcome = operator_apply(op, collection, arena);
    const char *error = collection->outcome.error;
    if (error)
        log_write(&op->logger, LOG_LEVEL_WARN, "operator.apply_failed", "Cannot apply the %s: %s",
                  collection->name, error);
    *retry_ms = error ? (int64_t)node_backoff((uint64_t)*retry_ms, FIRST_APPLY_RETRY_MS,
                                              (uint64_t)resync_ms)
                      : 0;
    collection->apply_at_ms = client_now_ms() + (error ? *retry_ms : resync_ms);
}

/* Only a list that has just arrived is applied, because a watch can stall without an error. */
static void reconcile(const Operator *op, Collection *collection, int64_t resync_ms)
{
    int64_t now_ms = client_now_ms();
    bool is_due = now_ms >= collection->apply_at_ms;
    if (now_ms < collection->list_at_ms || (collection->watch.transfer && !is_due))
        return;
    list_and_watch(op, collection);
    if (!collection->resources)
        return;
    const char *versions = versions_of(collection->list_arena, collection->resources);
    if (is_due || strcmp(versions, collection->versions) != 0)
        apply(op, collection, resync_ms);
}

static void report(const Operator *op, const Collection *collections, size_t count)
{
    Arena *arena = arena_new(0, NULL, NULL);
    const JsonValue *fleet = operator_ask_node(op, arena, "/v1/fleet");
    for (size_t i = 0; i < count; i++)
        if (collections[i].resources)
            operator_write_statuses(op, &collections[i], fleet);
    arena_free(arena);
}

static void run(const Operator *op, Arena *arena, int signals, int64_t resync_ms)
{
    /* Models come last, because to apply one may take a download. */
    static const char *const names[] = {"keys", "partners", "models"};
    Collection collections[DOL_COUNT(names)];
    for (size_t i = 0; i < DOL_COUNT(names); i++)
        collections[i] = (Collection){
            .name = names[i],
            .path = arena_printf(arena, "/apis/" OPERATOR_API_VERSION "/namespaces/%s/%s",
                                 op->namespace_name, names[i]),
            .manager = arena_printf(arena, "%s-%s", op->manager, names[i]),
            .versions = ""};
    log_write(&op->logger, LOG_LEVEL_INFO, "operator.started", "Watching the namespace %s at %s.",
              op->namespace_name, op->kube.server);
    do {
        for (size_t i = 0; i < DOL_COUNT(names); i++)
            reconcile(op, &collections[i], resync_ms);
        report(op, collections, DOL_COUNT(names));
    } while (!kube_wait(&op->kube, signals, STATUS_INTERVAL_MS));
    for (size_t i = 0; i < DOL_COUNT(names); i++) {
        kube_end_watch(&op->kube, &collections[i].watch);
        arena_free(collections[i].list_arena);
        arena_free(collections[i].apply_arena);
    }
}

/* Signals are received between two rounds, so that none separates a key from its Secret. */
static int run_until_signal(Operator *op, Arena *arena, int64_t resync_ms)
{
    sigset_t stops;
    sigemptyset(&stops);
    sigaddset(&stops, SIGTERM);
    sigaddset(&stops, SIGINT);
    signal(SIGPIPE, SIG_IGN);
    int signals = os_signal_descriptor(&stops), code = ENR_EXIT_OK;
    if (signals < 0)
        return enr_error("cannot wait for signals: %s", strerror(errno));
    if (sodium_init() < 0 || curl_global_init(CURL_GLOBAL_DEFAULT) != CURLE_OK ||
        !(op->kube.watches = curl_multi_init())) {
        code = enr_error("cannot initialise libsodium or libcurl");
    } else {
        run(op, arena, signals, resync_ms);
        curl_multi_cleanup(op->kube.watches);
        curl_global_cleanup();
    }
    close(signals);
    return code;
}

/* ---- options ---- */

/* Fills in what a pod is told by its environment, and checks the result. */
static int complete_options(Operator *op, Arena *arena)
{
    const char *host = getenv("KUBERNETES_SERVICE_HOST"), *port = getenv("KUBERNETES_SERVICE_PORT");
    kube_Client *kube = &op->kube;
    char *text;
    size_t len;
    if (!kube->server && host && port)
        kube->server = arena_printf(arena, strchr(host, ':') ? "https://[%s]:%s" : "https://%s:%s",
                                    host, port);
    if (!op->namespace_name && !fs_read(arena, ACCOUNT_DIRECTORY "namespace", 0, &text, &len))
        op->namespace_name = enr_remove_white_space(text);
    if (!kube->server || !op->namespace_name)
        return enr_error("outside a pod, give --server, --namespace, --ca-file and --token-file");
    if (strncmp(kube->server, "https://", strlen("https://")) != 0)
        return enr_error("invalid --server '%s': expected https://HOST:PORT", kube->server);
    len = strlen(kube->server);
    kube->server = arena_strndup(arena, kube->server, len - (kube->server[len - 1] == '/'));
    if (!*op->namespace_name || !enr_is_node(op->namespace_name))
        return enr_error("invalid --namespace '%s': expected a DNS label", op->namespace_name);
    if (!op->manager)
        op->manager = arena_printf(arena, "k8s-%s", op->namespace_name);
    if (access(kube->ca_file, R_OK) != 0)
        return enr_error("%s: %s; see --ca-file", kube->ca_file, strerror(errno));
    if (access(kube->token_file, R_OK) != 0)
        return enr_error("%s: %s; see --token-file", kube->token_file, strerror(errno));
    return ENR_EXIT_OK;
}

/* Returns an exit status, or -1 after printing the help. */
static bool read_options(const enr_Args *args, Operator *op, uint64_t *resync_s)
{
    const char *format = enr_option(args, "log-format");
    op->kube.server = enr_option(args, "server");
    op->kube.ca_file = enr_option_or(args, "ca-file", ACCOUNT_DIRECTORY "ca.crt");
    op->kube.token_file = enr_option_or(args, "token-file", ACCOUNT_DIRECTORY "token");
    op->namespace_name = enr_option(args, "namespace");
    op->manager = enr_option(args, "manager");
    if (format && !log_parse_format(format, &op->logger.format))
        return !enr_error("invalid --log-format '%s': expected text or json", format);
    return enr_number_option(args, "resync", 1, MAX_RESYNC_S, resync_s);
}

int cmd_operator(int argc, char **argv)
{
    Operator op = {0};
    enr_Args args;
    uint64_t resync_s = 60;
    if (!enr_parse(argc, argv, usage, 0, 0, &args) || !read_options(&args, &op, &resync_s))
        return args.code;
    Arena *arena = arena_new(0, NULL, NULL);
    int code = complete_options(&op, arena) || !enr_read_config(&args, &op.config)
                   ? ENR_EXIT_ERROR
                   : run_until_signal(&op, arena, 1000 * (int64_t)resync_s);
    arena_free(arena);
    return code;
}
