/* Runs the chains of which this node is the head: leases the workers, starts llama-server with a
   tunnel to each, and offers it to the gateway. specs/inference/head.dol decides when. */
#include "enr/workloads/inference/inner.h"

#include "enr/base/os/sockets.h"

#include <inference/commands.h>
#include <inference/head.h>

#include <fcntl.h>
#include <stdarg.h>
#include <sys/socket.h>

/* The head's end of one worker. */
typedef struct Remote {
    Head *head;
    node_Peer *peer;
    uint32_t layers;
    node_ByteStream *lease; /* NULL between attempts */
    size_t id_sent;
    bool is_ready, has_failed;
    char failure[LINE_BYTES]; /* in the words of its node */
    size_t failure_len;
    Watch *listener; /* only while the model is loading */
    uint16_t port;
    Relays relays;
} Remote;

struct Head {
    Head *next;
    inference_Inference *inference;
    inference_Chain chain;
    inference_Status status;
    inference_head_Head policy;
    bool has_progress;
    Remote remotes[INFERENCE_MAX_SHARDS];
    size_t remote_count;
    Program program;
    uint16_t port;
    uint64_t provider;  /* or 0 */
    uint64_t output_ms; /* see gateway_ServerState */
};

#define EACH_REMOTE(remote, head)                                                           \
    for (Remote *remote = (head)->remotes; remote < (head)->remotes + (head)->remote_count; \
         remote++)

/* ---- stopping ---- */

static void stop(Head *head)
{
    if (head->provider)
        gateway_remove_server(head->inference->gateway, head->provider);
    program_stop(&head->program);
    EACH_REMOTE (remote, head) {
        watch_free(remote->listener);
        relays_close(&remote->relays);
        if (remote->lease)
            node_bytestream_close(remote->lease);
    }
    head->provider = head->remote_count = 0;
}

__attribute__((format(printf, 2, 3))) static void fail(Head *head, const char *format, ...)
{
    inference_Status *status = &head->status;
    char why[2 * INFERENCE_MESSAGE_BYTES];
    va_list args;
    va_start(args, format);
    vsnprintf(why, sizeof why, format, args);
    va_end(args);
    stop(head);
    status->state = INFERENCE_FAILED;
    node_format(status->message, sizeof status->message, "%s", why);
    inference_head_Head_fail_try(head->inference->scratch, &head->policy);
    status->failures = head->policy.failures;
    host_log_event(head->inference->host, LOG_LEVEL_WARN, "inference.failed",
                   "Model %s has failed: %s.", head->chain.model, status->message);
}

/* The cause of a failure stays visible until the chain is ready again. */
static void report_wait(Head *head, const char *what, const char *name)
{
    if (head->status.state == INFERENCE_STARTING)
        node_format(head->status.message, sizeof head->status.message, "%s%s", what, name);
}

/* ---- llama-server ---- */

static void on_connection(void *user)
{
    Remote *remote = user;
    Host *host = remote->head->inference->host;
    int fd = os_accept(remote->listener->fd);
    if (fd >= 0)
        relay_start(&remote->relays, host->loop, fd,
                    node_bytestream_open(host->bytestreams, remote->peer, RPC_SERVICE, NULL, NULL),
                    &remote->head->chain.id);
    else if (errno == EMFILE || errno == ENFILE)
        fail(remote->head, "cannot accept a connection: %s", strerror(errno));
}

static bool open_ports(Head *head)
{
    EACH_REMOTE (remote, head) {
        int fd = loopback_listen(&remote->port);
        if (fd < 0)
            return false;
        remote->listener = watch_new(head->inference->host->loop, fd, on_connection, remote);
    }
    return (head->port = loopback_free_port()) != 0;
}

/* The process cannot enter the data directory, so it gets the model as its standard input. */
static dol_List_String command_of(dol_Context *ctx, const void *user)
{
    const Head *head = user;
    const inference_Chain *chain = &head->chain;
    inference_commands_Tunnel tunnels[INFERENCE_MAX_SHARDS];
    inference_commands_HeadLaunch launch = {.model = dol_str(chain->model),
                                            .path = dol_str("/dev/stdin"),
                                            .port = head->port,
                                            .context = chain->context,
                                            .embeddings = chain->embeddings,
                                            .tunnels = {tunnels, (uint32_t)head->remote_count, 0}};
    for (size_t i = 0; i < head->remote_count; i++)
        tunnels[i] = (inference_commands_Tunnel){head->remotes[i].port, head->remotes[i].layers};
    for (size_t i = 0; i < chain->shard_count; i++)
        if (chain->shards[i].uses_gpu && !strcmp(chain->shards[i].node, chain->head))
            launch.gpu_layers = chain->shards[i].layers;
    return inference_commands_head_command(ctx, head->inference->config,
                                           head->inference->millicores, &launch);
}

static void load(Head *head)
{
    inference_Inference *inference = head->inference;
    char error[OS_ERROR_BYTES];
    if (!open_ports(head)) {
        fail(head, "cannot listen on the loopback interface: %s", strerror(errno));
        return;
    }
    int model = open(head->chain.path, O_RDONLY | O_CLOEXEC);
    if (model < 0) {
        fail(head, "cannot open %s: %s", head->chain.path, strerror(errno));
        return;
    }
    bool is_started = program_start(&head->program, inference, command_of, head, model, error);
    close(model);
    if (!is_started) {
        fail(head, "%s", error);
        return;
    }
    head->provider = gateway_add_server(inference->gateway, head->port);
    gateway_set_standby(inference->gateway, head->provider, head->chain.standby);
    report_wait(head, "loading the model", "");
    host_log_event(inference->host, LOG_LEVEL_INFO, "inference.head_started",
                   "Started llama-server (pid %d) for %s, with %zu %s.", (int)head->program.pid,
                   head->chain.model, head->remote_count,
                   NODE_PLURAL(head->remote_count, "worker"));
}

/* llama-server keeps its connections, so no other local process need ever reach a worker. */
static void become_ready(Head *head)
{
    EACH_REMOTE (remote, head) {
        watch_free(remote->listener);
        remote->listener = NULL;
    }
    head->status = (inference_Status){.state = INFERENCE_READY};
    host_log_event(head->inference->host, LOG_LEVEL_INFO, "inference.ready", "Model %s is ready.",
                   head->chain.model);
}

/* ---- leases ---- */

static void read_notices(Remote *remote)
{
    char chunk[LINE_BYTES];
    for (size_t len; (len = node_bytestream_read(remote->lease, chunk, sizeof chunk)) > 0;)
        for (size_t i = 0; i < len; i++)
            if (remote->has_failed && remote->failure_len < LINE_BYTES - 1) {
                remote->failure[remote->failure_len++] = chunk[i];
            } else if (!remote->has_failed) {
                remote->has_failed = chunk[i] == NOTICE_FAILED;
                remote->is_ready |= chunk[i] == NOTICE_READY;
                remote->head->has_progress |= chunk[i] == NOTICE_PROGRESS;
            }
}

static dol_List_inference_head_WorkerView view_workers(Head *head, inference_head_WorkerView *views)
{
    EACH_REMOTE (remote, head)
        views[remote - head->remotes] =
            (inference_head_WorkerView){.is_ready = remote->is_ready,
                                        .is_lost = peer_is_lost(head->inference, remote->peer),
                                        .is_connected = remote->relays.first != NULL,
                                        .was_disconnected = remote->relays.is_broken};
    return (dol_List_inference_head_WorkerView){views, (uint32_t)head->remote_count, 0};
}

static void load_if_ready(Head *head)
{
    inference_head_WorkerView views[INFERENCE_MAX_SHARDS];
    inference_head_Command command;
    if (inference_head_Head_on_worker_ready_try(head->inference->scratch, &head->policy,
                                                view_workers(head, views), &command) &&
        command.tag == inference_head_Command_Load)
        load(head);
}

/* A node refuses the lease until it has learned of the placement, so a refusal is retried. */
static void on_lease(void *user, node_ByteStream *stream)
{
    Remote *remote = user;
    Head *head = remote->head;
    uint8_t id[CHAIN_ID_BYTES];
    node_store_le(id, head->chain.id, sizeof id);
    remote->id_sent +=
        node_bytestream_write(stream, id + remote->id_sent, sizeof id - remote->id_sent);
    read_notices(remote);
    if (!node_bytestream_at_end(stream) && !node_bytestream_error(stream)) {
        load_if_ready(head);
    } else if (remote->has_failed) {
        fail(head, "the worker on node %s: %s", remote->peer->name, remote->failure);
    } else if (head->policy.phase != inference_head_Phase_Leasing) {
        fail(head, "node %s has stopped its worker, or has lost its link", remote->peer->name);
    } else {
        node_bytestream_close(stream);
        *remote = (Remote){.head = head, .peer = remote->peer, .layers = remote->layers};
    }
}

static void lease_workers(Head *head)
{
    EACH_REMOTE (remote, head)
        if (!remote->lease) {
            remote->lease = node_bytestream_open(head->inference->host->bytestreams, remote->peer,
                                                 LEASE_SERVICE, on_lease, remote);
            on_lease(remote, remote->lease);
        }
}

static void prepare(Head *head)
{
    const inference_Chain *chain = &head->chain;
    inference_Inference *inference = head->inference;
    if (!inference->config->server.len) {
        fail(head, "this node may not run llama-server; set inference.server in its enr.toml");
        return;
    }
    if (!inference_commands_is_plain_name(inference->scratch, dol_str(chain->model))) {
        fail(head, "the name of a model must not start with '-' or contain ','");
        return;
    }
    for (const inference_Shard *at = chain->shards; at < chain->shards + chain->shard_count; at++) {
        if (chain_worker(chain, at->node) != at)
            continue;
        node_Peer *peer = node_peer_by_id(inference->host->peers, at->node, strlen(at->node));
        if (!peer) {
            fail(head, "node %s is not a member", at->node);
            return;
        }
        head->remotes[head->remote_count++] =
            (Remote){.head = head, .peer = peer, .layers = at->layers};
    }
    load_if_ready(head);
    lease_workers(head);
}

/* ---- supervision ---- */

static bool take_progress(Head *head, uint64_t output_ms)
{
    bool has_progress =
        program_is_busy(&head->program) || head->has_progress || output_ms != head->output_ms;
    EACH_REMOTE (remote, head) {
        has_progress |= remote->relays.has_traffic;
        remote->relays.has_traffic = false;
    }
    head->has_progress = false;
    head->output_ms = output_ms;
    return has_progress;
}

/* `how` describes the exit of llama-server. */
static void obey(Head *head, const inference_head_Command *command, const char *how)
{
#define WORKER(tag) head->remotes[command->as.tag].peer->name
    switch (command->tag) {
    case inference_head_Command_Wait: break;
    case inference_head_Command_AwaitFile:
        report_wait(head, "waiting for the model's file", "");
        break;
    case inference_head_Command_Prepare: prepare(head); break;
    case inference_head_Command_Lease:
        report_wait(head, "waiting for the worker on node ", WORKER(Lease));
        lease_workers(head);
        break;
    case inference_head_Command_Load: load(head); break;
    case inference_head_Command_Serve: become_ready(head); break;
    case inference_head_Command_WorkerNotStarted:
        fail(head, "node %s has not started its worker; see its log", WORKER(WorkerNotStarted));
        break;
    case inference_head_Command_WorkerLost:
        fail(head, "the worker on node %s is down with its node", WORKER(WorkerLost));
        break;
    case inference_head_Command_WorkerDisconnected:
        fail(head, "the worker on node %s is no longer connected", WORKER(WorkerDisconnected));
        break;
    case inference_head_Command_WorkerUnused:
        fail(head,
             "llama-server does not use the worker on node %s; install the same version of "
             "llama.cpp on both",
             WORKER(WorkerUnused));
        break;
    case inference_head_Command_Exited: fail(head, "llama-server %s", how); break;
    case inference_head_Command_Stalled:
        fail(head,
             "its processes have made no progress for %" PRIu64 " s; see inference.stall_timeout",
             head->policy.quiet_s);
        break;
    }
#undef WORKER
}

static void supervise(Head *head)
{
    inference_Inference *inference = head->inference;
    inference_head_WorkerView views[INFERENCE_MAX_SHARDS];
    inference_head_Command command;
    char how[INFERENCE_MESSAGE_BYTES];
    gateway_ServerState server = {0};
    if (head->provider)
        server = gateway_server_state(inference->gateway, head->provider);
    const inference_head_Observation seen = {
        .has_file = *head->chain.path,
        .has_dying_processes = host_has_dying_processes(inference->host),
        .workers = view_workers(head, views),
        .has_exited = program_has_exited(&head->program, how),
        .is_up = server.is_up,
        .is_awaited = server.is_awaited,
        .has_progress = head->provider && take_progress(head, server.output_ms)};
    dol_context_reset(inference->scratch);
    if (inference_head_Head_every_second_try(inference->scratch, &head->policy, &seen,
                                             &inference->config->stall_timeout, &command))
        obey(head, &command, how);
    else
        fail(head, "an internal error: %s", dol_error(inference->scratch)->name);
}

void heads_every_second(inference_Inference *inference)
{
    for (Head *head = inference->heads; head; head = head->next)
        supervise(head);
}

/* ---- the placement ---- */

static bool needs_restart(const inference_Chain *a, const inference_Chain *b)
{
    if (strcmp(a->model, b->model) || strcmp(a->path, b->path) || strcmp(a->head, b->head) ||
        a->context != b->context || a->embeddings != b->embeddings ||
        a->shard_count != b->shard_count)
        return true;
    for (size_t i = 0; i < a->shard_count; i++)
        if (strcmp(a->shards[i].node, b->shards[i].node) ||
            a->shards[i].layers != b->shards[i].layers ||
            a->shards[i].uses_gpu != b->shards[i].uses_gpu)
            return true;
    return false;
}

static Head *find_head(const inference_Inference *inference, uint64_t id)
{
    Head *head = inference->heads;
    while (head && head->chain.id != id)
        head = head->next;
    return head;
}

void heads_update(inference_Inference *inference)
{
    for (Head **link = &inference->heads, *head; (head = *link);) {
        const inference_Chain *chain = chain_find(inference, head->chain.id);
        if (chain && !needs_restart(chain, &head->chain)) {
            head->chain.standby = chain->standby;
            if (head->provider)
                gateway_set_standby(inference->gateway, head->provider, chain->standby);
            link = &head->next;
        } else {
            *link = head->next;
            stop(head);
            free(head);
        }
    }
    for (size_t i = 0; i < inference->chain_count; i++) {
        const inference_Chain *chain = &inference->chains[i];
        if (strcmp(chain->head, inference->host->me->id) || find_head(inference, chain->id))
            continue;
        Head *head = node_alloc(1, sizeof *head);
        head->next = inference->heads;
        head->inference = inference;
        head->chain = *chain;
        report_wait(head, *chain->path ? "starting" : "waiting for the model's file", "");
        inference->heads = head;
    }
}

bool inference_status(const inference_Inference *inference, uint64_t id, inference_Status *status)
{
    const Head *head = find_head(inference, id);
    if (head)
        *status = head->status;
    return head != NULL;
}
