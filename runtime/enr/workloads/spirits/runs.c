/* Carries out the runs that this node coordinates. A worker and another member speak the same
   protocol, and neither is trusted. */
#include "enr/workloads/spirits/inner.h"
#include "util/utf8.h"

#include <stdarg.h>

enum { FRAMES_PER_PASS = 16 };

static Run *add_run(Spirits *spirits, Spirit *spirit, const spirits_protocol_Order *order)
{
    Run *run = node_alloc(1, sizeof *run);
    *run = (Run){.next = spirits->runs,
                 .spirits = spirits,
                 .id = order->run,
                 .spirit = spirit,
                 .package = sandbox_retain_package(spirit->package),
                 .trigger = order->trigger,
                 .status = 200,
                 .type = "text/plain; charset=utf-8",
                 .subrequest = {.wake = spirits_wake, .user = spirits}};
    if (run->package->statement.manifest.json)
        node_format(run->type, sizeof run->type, "application/json");
    return spirits->runs = run;
}

static Run *find_run(const Spirits *spirits, uint64_t id)
{
    Run *run = spirits->runs;
    while (run && run->id != id)
        run = run->next;
    return run;
}

static void disconnect(Run *run)
{
    sandbox_release(run->worker);
    run->worker = NULL;
    run->awaits_reply = false;
    node_buffered_close(&run->remote);
}

static void remove_run(Run *run)
{
    Run **at = &run->spirits->runs;
    while (*at != run)
        at = &(*at)->next;
    *at = run->next;
    gateway_end_subrequest(&run->subrequest);
    spirit_notes_stop(run);
    disconnect(run);
    sandbox_release_package(run->package);
    node_bytes_free(&run->input);
    node_bytes_free(&run->output);
    node_bytes_free(&run->log);
    node_bytes_free(&run->frame);
    free(run);
}

Run *run_start(Spirits *spirits, Spirit *spirit, spirits_protocol_Order order, dol_String input)
{
    assert(input.len <= SANDBOX_MAX_DATA_BYTES);
    randombytes_buf(&order.run, sizeof order.run);
    order.run = order.run % spirits_subsystem_MAX_ID + 1;
    order.spirit = id_of(spirit);
    Run *run = add_run(spirits, spirit, &order);
    node_bytes_append(&run->input, input.data, input.len);
    utf8_replace_invalid((char *)run->input.data, run->input.len);
    spirits_submit(
        spirits, &(spirits_subsystem_Call){.tag = spirits_subsystem_Call_Start, .as.Start = order});
    return run;
}

void run_cancel(Run *run)
{
    run->on_finished = NULL;
    run->is_cancelled = true;
    spirits_wake(run->spirits);
}

void run_end(Run *run, spirits_protocol_Ending ending, const char *format, ...)
{
    char raw[ERROR_BYTES], why[ERROR_BYTES];
    if (run->has_ended)
        return;
    va_list args;
    va_start(args, format);
    vsnprintf(raw, sizeof raw, format, args);
    va_end(args);
    node_format(why, sizeof why, "%s", raw);
    run->has_ended = true;
    outbound_stop(run);
    spirit_notes_stop(run);
    disconnect(run);
    spirits_submit(run->spirits, CALL(Ended, run->id, {ending, dol_str(why), run->fuel}));
}

/* ---- frames ---- */

static void send_frame(Run *run, const sandbox_Frame *frame)
{
    if (run->worker) {
        sandbox_send(run->worker, frame);
        return;
    }
    sandbox_append_frame(&run->remote.output, frame);
    node_buffered_pump(&run->remote, 0);
}

void run_reply(Run *run, int64_t number, dol_String string)
{
    node_Bytes text = {0};
    assert(run->awaits_reply);
    run->awaits_reply = false;
    run->call_fuel += (uint64_t)string.len * SANDBOX_FUEL_PER_BYTE;
    node_bytes_append(&text, string.data, string.len);
    utf8_replace_invalid((char *)text.data, text.len);
    send_frame(run, &(sandbox_Frame){.kind = SANDBOX_REPLY,
                                     .numbers = {number},
                                     .strings = {sandbox_string(&text)}});
    node_bytes_free(&text);
}

static bool receive(Run *run, sandbox_Frame *frame)
{
    if (!run->remote.stream)
        return run->worker && sandbox_receive(run->worker, frame);
    bool is_open = node_buffered_pump(&run->remote, SANDBOX_MAX_FRAME_BYTES);
    if (sandbox_take_frame(&run->remote.input, &run->frame, frame))
        return true;
    /* Before its first host call, a run has had no effect, so another node may execute it. */
    *frame = sandbox_message(run->fuel || run->call_fuel ? SANDBOX_LOST : SANDBOX_REFUSED,
                             "the connection to the executing node has ended");
    return !is_open;
}

static bool may_call(Run *run, const sandbox_Frame *call)
{
    uint64_t function = (uint64_t)call->numbers[0];
    if (function >= SANDBOX_HOST_CALLS || !(run->package->granted >> function & 1) ||
        run->remote.output.len)
        return false;
    run->call_fuel += sandbox_call_fuel(call);
    return run->call_fuel <= run->package->statement.manifest.limits.fuel;
}

static void on_frame(Run *run, const sandbox_Frame *frame)
{
    const char *text = frame->strings[0].data;
    bool has_turn = !run->awaits_reply;
    if (frame->kind != SANDBOX_REFUSED && frame->fuel > run->fuel)
        run->fuel = frame->fuel;
    if (frame->kind == SANDBOX_CALL && has_turn && may_call(run, frame)) {
        for (int i = 0; i < SANDBOX_STRINGS; i++)
            utf8_replace_invalid((char *)frame->strings[i].data, frame->strings[i].len);
        run->call = *frame;
        run->awaits_reply = true;
        imports_call(run);
    } else if (frame->kind == SANDBOX_DONE && has_turn &&
               frame->strings[0].len <= SANDBOX_MAX_DATA_BYTES) {
        node_bytes_append(&run->output, text, frame->strings[0].len);
        utf8_replace_invalid((char *)run->output.data, run->output.len);
        run_end(run, ENDING(Succeeded), "%s", "");
    } else if (frame->kind == SANDBOX_FAILED || frame->kind == SANDBOX_LOST) {
        run->has_bad_input = frame->numbers[0];
        run_end(run, frame->kind == SANDBOX_LOST ? ENDING(Lost) : ENDING(Failed), "%s", text);
    } else if (frame->kind == SANDBOX_REFUSED && !run->fuel && !run->call_fuel) {
        run_end(run, ENDING(Refused), "%s: %s", run->executor->name, text);
    } else if (!has_turn || (frame->kind != SANDBOX_PROGRESS && frame->kind != SANDBOX_LOADED)) {
        run_end(run, ENDING(Lost), "the executor has broken the protocol");
    }
}

static void advance(Run *run)
{
    sandbox_Frame frame;
    if (run->is_cancelled)
        run_end(run, ENDING(Failed), "its client has disconnected");
    else if (!run->spirit->package && !run->spirit->is_missing)
        run_end(run, ENDING(Failed), "%s", run->spirit->problem);
    if (run->subrequest.is_done)
        outbound_reply(run);
    for (int i = 0; i < FRAMES_PER_PASS; i++) {
        if (!receive(run, &frame))
            return;
        on_frame(run, &frame);
    }
    spirits_wake(run->spirits);
}

void runs_work(Spirits *spirits)
{
    for (Run *run = spirits->runs; run; run = run->next)
        advance(run);
}

/* ---- actions of the core ---- */

static void connect_to(Run *run, dol_String executor, uint64_t price)
{
    Spirits *spirits = run->spirits;
    Host *host = spirits->host;
    run->executor = node_peer_by_id(host->peers, executor.data, executor.len);
    run->started_ms = host_now(host);
    run->has_ended = false; /* another executor may have refused it */
    if (!run->executor || spirits->shutdown_ms) {
        run_end(run, ENDING(Refused), "the node is shutting down");
    } else if (run->executor == node_self(host->peers)) {
        run->worker = sandbox_run(&spirits->pool, run->package, sandbox_string(&run->input));
    } else {
        run->remote.stream = node_bytestream_open(host->bytestreams, run->executor, RUN_SERVICE,
                                                  spirits_on_stream, spirits);
        send_frame(run,
                   &(sandbox_Frame){
                       .kind = SANDBOX_HOST_RUN,
                       .numbers = {(int64_t)run->id, (int64_t)price, run->trigger},
                       .strings = {dol_str(run->spirit->owner), dol_str(run->spirit->name),
                                   dol_str(run->package->name.hex), sandbox_string(&run->input)}});
    }
}

/* The input of a scheduled run is its slot, which can serve as an idempotency key. */
static void execute(Spirits *spirits, const spirits_subsystem_Action *action)
{
    const spirits_protocol_Order *order = &action->as.Execute.order;
    Spirit *spirit = registry_get(spirits, order->spirit.owner.value, order->spirit.name);
    Run *run = find_run(spirits, order->run);
    if (!run && spirit->package) {
        run = add_run(spirits, spirit, order);
        node_appendf(&run->input, "%" PRIu64, action->as.Execute.slot);
    }
    if (run)
        connect_to(run, action->as.Execute.executor.value, action->as.Execute.price);
    else
        spirits_submit(spirits,
                       CALL(Ended, order->run, {ENDING(Refused), dol_str(spirit->problem), 0}));
}

void runs_audit(Spirits *spirits, const sandbox_Package *package,
                const spirits_protocol_Receipt *receipt)
{
    spirits_status_AuditedRun entry = {*receipt, dol_str(package->name.hex),
                                       spirits_placement_METER};
    entry.receipt.outcome.error =
        dol_str(""); /* it may quote the input, and witnesses read the log */
    host_audit_entry(spirits->host, "spirit.run", &spirits_status_AuditedRun_type, &entry);
}

static dol_String kept_part(const node_Bytes *text)
{
    dol_String part = sandbox_string(text);
    if (part.len > spirits_status_MAX_KEPT_BYTES)
        for (part.len = spirits_status_MAX_KEPT_BYTES;
             part.len && (part.data[part.len] & 0xC0) == 0x80;)
            part.len--;
    return part;
}

static void finish(Run *run, const spirits_protocol_Receipt *receipt)
{
    Spirits *spirits = run->spirits;
    Host *host = spirits->host;
    const spirits_protocol_Outcome *outcome = &receipt->outcome;
    const node_Peer *executor =
        node_peer_by_id(host->peers, receipt->executor.value.data, receipt->executor.value.len);
    spirits_status_RunRecord record = {
        .receipt = *receipt,
        .at = host_wall_ms(host),
        .duration_ms = run->started_ms ? host_now(host) - run->started_ms : 0,
        .version = run->package->statement.manifest.version,
        .node = dol_str(executor ? executor->name : ""),
        .log = kept_part(&run->log),
        /* The output of a filter is a prompt. */
        .output = run->trigger == TRIGGER(Filter) ? dol_str("") : kept_part(&run->output)};
    spirits->ended[outcome->ending]++;
    spirits->fuel += outcome->fuel;
    spirits->credits += receipt->cost;
    if (run->started_ms)
        runs_audit(spirits, run->package, receipt);
    if (run->trigger == TRIGGER(Schedule) && run->spirit->package &&
        outcome->ending != ENDING(Succeeded))
        host_log_event(host, LOG_LEVEL_WARN, "spirit.run_failed",
                       "A scheduled run of %s has failed: %.*s", run->spirit->name,
                       (int)outcome->error.len, outcome->error.data);
    if (!storage_finish(spirits, run->spirit, &record))
        record.receipt.outcome = (spirits_protocol_Outcome){
            ENDING(Lost), dol_str("its writes are not on disk yet; see the node's log"),
            outcome->fuel};
    record.output = sandbox_string(&run->output);
    if (run->on_finished)
        run->on_finished(run, &record);
    remove_run(run);
}

static void resume(Run *run, int64_t value)
{
    if (run->call.numbers[0] == HOST_chat || run->call.numbers[0] == HOST_embed)
        outbound_ask_model(run, (uint64_t)value);
    else
        run_reply(run, value, dol_str(""));
}

void runs_perform(Spirits *spirits, const spirits_subsystem_Action *action)
{
    Run *run;
    if (action->tag == spirits_subsystem_Action_Execute)
        execute(spirits, action);
    else if (action->tag == spirits_subsystem_Action_Stop &&
             (run = find_run(spirits, action->as.Stop.run)))
        run_end(run, action->as.Stop.ending, "%.*s", (int)action->as.Stop.why.len,
                action->as.Stop.why.data);
    else if (action->tag == spirits_subsystem_Action_Return &&
             (run = find_run(spirits, action->as.Return.run)) && run->awaits_reply)
        resume(run, action->as.Return.value);
    else if (action->tag == spirits_subsystem_Action_Finished &&
             (run = find_run(spirits, action->as.Finished.run)))
        finish(run, &action->as.Finished);
}

void runs_end(Spirits *spirits)
{
    while (spirits->runs) {
        if (spirits->runs->http)
            http_cancel_on_close(spirits->runs->http);
        remove_run(spirits->runs);
    }
}
