/* Executes runs for other members. This node lends only a worker: it relays the host calls to the
   coordinator, except those that ask about this node. */
#include "enr/spirits/inner.h"

#include <node/node.h>

enum {
    MAX_WAITING_PER_PEER = 8,
    WAIT_MS = 5000 /* for the package and a free slot, and beyond the timeout of the run */
};

typedef struct SpiritVisit {
    struct SpiritVisit *next;
    Spirits *spirits;
    const node_Peer *peer;
    node_Buffered remote;
    node_Bytes frame;
    sandbox_Frame request; /* valid while the visit waits */
    enum { ARRIVING, WAITING, EXECUTING, LEAVING } stage;
    uint64_t deadline;
    sandbox_Package *package;
    sandbox_Worker *worker;
    bool awaits_reply;
    spirits_protocol_Receipt receipt;
} Visit;

bool spirit_visits_accept(void *user, node_ByteStream *stream, node_Peer *peer)
{
    Spirits *spirits = user;
    unsigned waiting = 0;
    for (const Visit *other = spirits->visits; other; other = other->next)
        waiting += other->peer == peer && other->stage != EXECUTING;
    if (!spirits->config->share || spirits->shutdown_ms ||
        waiting >= spirits->config->max_runs + MAX_WAITING_PER_PEER)
        return false;
    Visit *visit = node_alloc(1, sizeof *visit);
    *visit = (Visit){.next = spirits->visits,
                     .spirits = spirits,
                     .peer = peer,
                     .remote.stream = stream,
                     .deadline = host_now(spirits->host) + NODE_BYTESTREAM_TIMEOUT_MS};
    spirits->visits = visit;
    node_bytestream_set_handler(stream, spirits_on_stream, spirits);
    return true;
}

/* Sends the last frame, which may belong to the worker. */
static void leave(Visit *visit, sandbox_Frame last)
{
    Spirits *spirits = visit->spirits;
    spirits_protocol_Receipt *receipt = &visit->receipt;
    sandbox_append_frame(&visit->remote.output, &last);
    visit->stage = LEAVING;
    visit->deadline = host_now(spirits->host) + NODE_BYTESTREAM_TIMEOUT_MS;
    if (!visit->worker)
        return;
    sandbox_release(visit->worker);
    visit->worker = NULL;
    receipt->outcome.ending = last.kind == SANDBOX_DONE     ? ENDING(Succeeded)
                              : last.kind == SANDBOX_FAILED ? ENDING(Failed)
                                                            : ENDING(Lost);
    receipt->cost = spirits_placement_fuel_cost(spirits->scratch, receipt->outcome.fuel,
                                                spirits->config->price_per_billion_fuel);
    runs_audit(spirits, visit->package, receipt);
    spirits->executing_visits--;
    spirits_report_machine(spirits);
    spirits_wake(spirits);
}

static void execute(Visit *visit, const Spirit *spirit)
{
    Spirits *spirits = visit->spirits;
    visit->stage = EXECUTING;
    visit->package = sandbox_retain_package(spirit->package);
    visit->deadline =
        host_now(spirits->host) + visit->package->statement.manifest.limits.timeout.ms + WAIT_MS;
    visit->receipt =
        (spirits_protocol_Receipt){.run = (uint64_t)visit->request.numbers[0],
                                   .spirit = id_of(spirit),
                                   .trigger = (spirits_protocol_Trigger)visit->request.numbers[2],
                                   .coordinator = {dol_str(visit->peer->id)},
                                   .executor = {dol_str(spirits->host->me->id)}};
    visit->worker = sandbox_run(&spirits->pool, visit->package, visit->request.strings[3]);
    spirits->executing_visits++;
    spirits_report_machine(spirits);
}

static bool has_free_slot(const Spirits *spirits)
{
    const node_node_Node *state = core_state(spirits->host->core);
    uint64_t slots = 0;
    spirits_subsystem_State_slots_for_visits_try(spirits_scratch(spirits),
                                                 &state->subsystems.spirits, &state->mesh, &slots);
    return slots > 0;
}

static void admit(Visit *visit)
{
    Spirits *spirits = visit->spirits;
    const sandbox_Frame *request = &visit->request;
    if (request->kind != SANDBOX_VISIT ||
        (uint64_t)request->numbers[2] >= spirits_protocol_Trigger_case_count) {
        leave(visit, sandbox_message(SANDBOX_REFUSED, "the request is invalid"));
        return;
    }
    const Spirit *spirit = registry_get(spirits, request->strings[0], request->strings[1]);
    bool has_package =
        spirit && spirit->package && !strcmp(spirit->package->name.hex, request->strings[2].data);
    if ((uint64_t)request->numbers[1] < spirits->config->price_per_billion_fuel)
        leave(visit, sandbox_message(SANDBOX_REFUSED, "its price has risen"));
    else if (has_package && has_free_slot(spirits) &&
             (visit->peer->rights ||
              !spirits->executing_visits)) /* a guest gets only the first slot */
        execute(visit, spirit);
    else if (host_now(spirits->host) >= visit->deadline)
        leave(visit, sandbox_message(SANDBOX_REFUSED,
                                     has_package ? "it is busy" : "it does not have this package"));
}

/* Relays at most one frame in each direction. */
static void relay(Visit *visit)
{
    sandbox_Frame frame, reply = {.kind = SANDBOX_REPLY};
    if (sandbox_take_frame(&visit->remote.input, &visit->frame, &frame)) {
        if (frame.kind != SANDBOX_REPLY || !visit->awaits_reply) {
            leave(visit, sandbox_message(SANDBOX_LOST, "the coordinator has broken the protocol"));
            return;
        }
        visit->awaits_reply = false;
        sandbox_send(visit->worker, &frame);
    }
    if (visit->remote.output.len || !sandbox_receive(visit->worker, &frame))
        return;
    spirits_wake(visit->spirits);
    if (frame.fuel > visit->receipt.outcome.fuel)
        visit->receipt.outcome.fuel = frame.fuel;
    if (imports_sense(visit->spirits, &frame, reply.numbers)) {
        sandbox_send(visit->worker, &reply);
    } else if (frame.kind == SANDBOX_CALL || frame.kind == SANDBOX_PROGRESS) {
        visit->awaits_reply = frame.kind == SANDBOX_CALL;
        sandbox_append_frame(&visit->remote.output, &frame);
    } else if (frame.kind != SANDBOX_LOADED) {
        leave(visit, frame);
    }
}

/* Returns false once the visit is over. */
static bool advance(Visit *visit)
{
    uint64_t now = host_now(visit->spirits->host);
    if (!node_buffered_pump(&visit->remote, SANDBOX_MAX_FRAME_BYTES) ||
        (now >= visit->deadline && visit->stage != WAITING)) {
        leave(visit, sandbox_message(SANDBOX_LOST, ""));
        return false;
    }
    if (visit->stage == ARRIVING &&
        sandbox_take_frame(&visit->remote.input, &visit->frame, &visit->request)) {
        visit->stage = WAITING;
        visit->deadline = now + WAIT_MS;
    }
    if (visit->stage == WAITING)
        admit(visit);
    else if (visit->stage == EXECUTING)
        relay(visit);
    node_buffered_pump(&visit->remote, 0);
    return visit->stage != LEAVING || visit->remote.output.len;
}

static void remove_visit(Visit **at)
{
    Visit *visit = *at;
    *at = visit->next;
    sandbox_release(visit->worker);
    sandbox_release_package(visit->package);
    node_buffered_close(&visit->remote);
    node_bytes_free(&visit->frame);
    free(visit);
}

void spirit_visits_work(Spirits *spirits)
{
    for (Visit **at = &spirits->visits; *at;)
        if (advance(*at))
            at = &(*at)->next;
        else
            remove_visit(at);
}

void spirit_visits_end(Spirits *spirits)
{
    while (spirits->visits)
        remove_visit(&spirits->visits);
}
