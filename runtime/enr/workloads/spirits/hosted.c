/* Executes runs for other members. This node lends only a worker: it relays the host calls to the
   coordinator, except those that ask about this node. */
#include "enr/workloads/spirits/inner.h"

#include <node/node.h>

enum {
    MAX_WAITING_PER_PEER = 8,
    WAIT_MS = 5000 /* for the package and a free slot, and beyond the timeout of the run */
};

typedef struct HostedRun {
    struct HostedRun *next;
    Spirits *spirits;
    const node_Peer *peer;
    node_Buffered remote;
    node_Bytes frame;
    sandbox_Frame request; /* valid while the run waits */
    enum { ARRIVING, WAITING, EXECUTING, LEAVING } stage;
    uint64_t deadline;
    sandbox_Package *package;
    sandbox_Worker *worker;
    bool awaits_reply;
    spirits_protocol_Receipt receipt;
} HostedRun;

bool hosted_runs_accept(void *user, node_ByteStream *stream, node_Peer *peer)
{
    Spirits *spirits = user;
    unsigned waiting = 0;
    for (const HostedRun *other = spirits->hosted_runs; other; other = other->next)
        waiting += other->peer == peer && other->stage != EXECUTING;
    if (!spirits_state(spirits)->settings.shares || !peer->rights || spirits->shutdown_ms ||
        waiting >= spirits->config->max_runs + MAX_WAITING_PER_PEER)
        return false;
    HostedRun *hosted = node_alloc(1, sizeof *hosted);
    *hosted = (HostedRun){.next = spirits->hosted_runs,
                          .spirits = spirits,
                          .peer = peer,
                          .remote.stream = stream,
                          .deadline = host_now(spirits->host) + NODE_BYTESTREAM_TIMEOUT_MS};
    spirits->hosted_runs = hosted;
    node_bytestream_set_handler(stream, spirits_on_stream, spirits);
    return true;
}

/* Sends the last frame, which may belong to the worker. */
static void leave(HostedRun *hosted, sandbox_Frame last)
{
    Spirits *spirits = hosted->spirits;
    spirits_protocol_Receipt *receipt = &hosted->receipt;
    sandbox_append_frame(&hosted->remote.output, &last);
    hosted->stage = LEAVING;
    hosted->deadline = host_now(spirits->host) + NODE_BYTESTREAM_TIMEOUT_MS;
    if (!hosted->worker)
        return;
    sandbox_release(hosted->worker);
    hosted->worker = NULL;
    receipt->outcome.ending = last.kind == SANDBOX_DONE     ? ENDING(Succeeded)
                              : last.kind == SANDBOX_FAILED ? ENDING(Failed)
                                                            : ENDING(Lost);
    receipt->cost = spirits_placement_fuel_cost(spirits->scratch, receipt->outcome.fuel,
                                                spirits->config->price_per_billion_fuel);
    runs_audit(spirits, hosted->package, receipt);
    spirits->executing_hosted--;
    spirits_report_machine(spirits);
    spirits_wake(spirits);
}

static void execute(HostedRun *hosted, const Spirit *spirit)
{
    Spirits *spirits = hosted->spirits;
    hosted->stage = EXECUTING;
    hosted->package = sandbox_retain_package(spirit->package);
    hosted->deadline =
        host_now(spirits->host) + hosted->package->statement.manifest.limits.timeout.ms + WAIT_MS;
    hosted->receipt =
        (spirits_protocol_Receipt){.run = (uint64_t)hosted->request.numbers[0],
                                   .spirit = id_of(spirit),
                                   .trigger = (spirits_protocol_Trigger)hosted->request.numbers[2],
                                   .coordinator = {dol_str(hosted->peer->id)},
                                   .executor = {dol_str(spirits->host->me->id)}};
    hosted->worker = sandbox_run(&spirits->pool, hosted->package, hosted->request.strings[3]);
    spirits->executing_hosted++;
    spirits_report_machine(spirits);
}

static bool has_free_slot(const Spirits *spirits)
{
    const node_node_Node *state = core_state(spirits->host->core);
    uint64_t slots = 0;
    spirits_subsystem_State_slots_for_others_try(spirits_scratch(spirits),
                                                 &state->subsystems.spirits, &state->mesh, &slots);
    return slots > 0;
}

static void admit(HostedRun *hosted)
{
    Spirits *spirits = hosted->spirits;
    const sandbox_Frame *request = &hosted->request;
    if (request->kind != SANDBOX_HOST_RUN ||
        (uint64_t)request->numbers[2] >= spirits_protocol_Trigger_case_count) {
        leave(hosted, sandbox_message(SANDBOX_REFUSED, "the request is invalid"));
        return;
    }
    const Spirit *spirit = registry_get(spirits, request->strings[0], request->strings[1]);
    bool has_package =
        spirit && spirit->package && !strcmp(spirit->package->name.hex, request->strings[2].data);
    if ((uint64_t)request->numbers[1] < spirits->config->price_per_billion_fuel)
        leave(hosted, sandbox_message(SANDBOX_REFUSED, "its price has risen"));
    else if (has_package && has_free_slot(spirits))
        execute(hosted, spirit);
    else if (host_now(spirits->host) >= hosted->deadline)
        leave(hosted,
              sandbox_message(SANDBOX_REFUSED,
                              has_package ? "it is busy" : "it does not have this package"));
}

/* Relays at most one frame in each direction. */
static void relay(HostedRun *hosted)
{
    sandbox_Frame frame, reply = {.kind = SANDBOX_REPLY};
    if (sandbox_take_frame(&hosted->remote.input, &hosted->frame, &frame)) {
        if (frame.kind != SANDBOX_REPLY || !hosted->awaits_reply) {
            leave(hosted, sandbox_message(SANDBOX_LOST, "the coordinator has broken the protocol"));
            return;
        }
        hosted->awaits_reply = false;
        sandbox_send(hosted->worker, &frame);
    }
    if (hosted->remote.output.len || !sandbox_receive(hosted->worker, &frame))
        return;
    spirits_wake(hosted->spirits);
    if (frame.fuel > hosted->receipt.outcome.fuel)
        hosted->receipt.outcome.fuel = frame.fuel;
    if (imports_sense(hosted->spirits, &frame, reply.numbers)) {
        sandbox_send(hosted->worker, &reply);
    } else if (frame.kind == SANDBOX_CALL || frame.kind == SANDBOX_PROGRESS) {
        hosted->awaits_reply = frame.kind == SANDBOX_CALL;
        sandbox_append_frame(&hosted->remote.output, &frame);
    } else if (frame.kind != SANDBOX_LOADED) {
        leave(hosted, frame);
    }
}

/* Returns false once the run is over. */
static bool advance(HostedRun *hosted)
{
    uint64_t now = host_now(hosted->spirits->host);
    if (!node_buffered_pump(&hosted->remote, SANDBOX_MAX_FRAME_BYTES) ||
        (now >= hosted->deadline && hosted->stage != WAITING)) {
        leave(hosted, sandbox_message(SANDBOX_LOST, ""));
        return false;
    }
    if (hosted->stage == ARRIVING &&
        sandbox_take_frame(&hosted->remote.input, &hosted->frame, &hosted->request)) {
        hosted->stage = WAITING;
        hosted->deadline = now + WAIT_MS;
    }
    if (hosted->stage == WAITING)
        admit(hosted);
    else if (hosted->stage == EXECUTING)
        relay(hosted);
    node_buffered_pump(&hosted->remote, 0);
    return hosted->stage != LEAVING || hosted->remote.output.len;
}

static void remove_hosted(HostedRun **at)
{
    HostedRun *hosted = *at;
    *at = hosted->next;
    sandbox_release(hosted->worker);
    sandbox_release_package(hosted->package);
    node_buffered_close(&hosted->remote);
    node_bytes_free(&hosted->frame);
    free(hosted);
}

void hosted_runs_work(Spirits *spirits)
{
    for (HostedRun **at = &spirits->hosted_runs; *at;)
        if (advance(*at))
            at = &(*at)->next;
        else
            remove_hosted(at);
}

void hosted_runs_end(Spirits *spirits)
{
    while (spirits->hosted_runs)
        remove_hosted(&spirits->hosted_runs);
}
