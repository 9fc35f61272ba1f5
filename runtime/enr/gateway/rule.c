/* Runs a custom routing rule in a sandboxed worker. The rule decides one request at a time, so that
   each input reflects all earlier decisions. */
#include "enr/gateway/inner.h"

static void wake(void *gateway)
{
    gateway_soon(gateway);
}

bool rule_load(Gateway *gateway)
{
    char path[NODE_PATH], error[SANDBOX_ERROR_BYTES] = "its manifest needs json = true";
    Rule *rule = &gateway->rule;
    rule->pool = (sandbox_Pool){.loop = gateway->host->loop, .wake = wake, .user = gateway};
    if (!gateway->config->rule_file.len)
        return true;
    settings_path(gateway->settings, gateway->config->rule_file, path);
    if ((rule->package = sandbox_read_package(path, error))) {
        rule->package->granted = 0; /* a decision must depend on its input alone */
        if (rule->package->statement.manifest.json && sandbox_check(rule->package, error))
            return true;
    }
    fprintf(stderr, "enr: gateway.rule_file: %s: %s\n", path, error);
    return false;
}

void rule_ask(Request *request)
{
    request->awaits_rule = true;
    gateway_soon(request->gateway);
}

void rule_forget(Request *request)
{
    request->awaits_rule = false;
    if (request->gateway->rule.request == request)
        request->gateway->rule.request = NULL;
}

static void write_input(dol_Context *ctx, void *data)
{
    Rule *rule = data;
    gateway_balancer_RoutingInput input = route_input(ctx, rule->request);
    dol_String json = dol_json_write(ctx, &gateway_balancer_RoutingInput_type, &input);
    node_bytes_append(&rule->input, json.data, json.len);
}

static void start_next(Gateway *gateway)
{
    Rule *rule = &gateway->rule;
    rule->request = gateway->first;
    while (rule->request && !rule->request->awaits_rule)
        rule->request = rule->request->next;
    if (!rule->request)
        return;
    rule->request->awaits_rule = false;
    rule->input.len = rule->serials.len = 0;
    for (size_t i = 0; i < gateway->providers.count; i++)
        node_bytes_append(&rule->serials, &gateway->providers.list[i]->serial, sizeof(uint64_t));
    dol_context_reset(gateway->rules);
    dol_call(gateway->rules, NULL, write_input, rule);
    rule->deadline = host_now(gateway->host) + rule->package->statement.manifest.limits.timeout.ms;
    rule->worker = sandbox_run(&rule->pool, rule->package, sandbox_string(&rule->input));
}

/* Whether the indexes of the input still refer to the same providers. */
static bool is_current(const Gateway *gateway)
{
    const node_Bytes *serials = &gateway->rule.serials;
    bool is_same = serials->len == gateway->providers.count * sizeof(uint64_t);
    for (size_t i = 0; is_same && i < gateway->providers.count; i++)
        is_same = ((const uint64_t *)serials->data)[i] == gateway->providers.list[i]->serial;
    return is_same;
}

static void finish(Gateway *gateway, const sandbox_Frame *frame)
{
    Rule *rule = &gateway->rule;
    gateway_balancer_Record record = {0};
    dol_context_reset(gateway->rules);
    const char *error = frame->kind == SANDBOX_DONE ? NULL : frame->strings[0].data;
    if (!error && !(core_read_json(gateway->rules, &gateway_balancer_RoutingInput_type,
                                   sandbox_string(&rule->input), &record.input) &&
                    core_read_json(gateway->rules, &gateway_balancer_Decision_type,
                                   frame->strings[0], &record.decision)))
        error = "its result is not a Decision";
    if (rule->request && !is_current(gateway))
        rule_ask(rule->request);
    else if (rule->request)
        route_on_decision(rule->request, &record, error);
    sandbox_release(rule->worker);
    rule->worker = NULL;
}

void rule_work(Gateway *gateway)
{
    Rule *rule = &gateway->rule;
    sandbox_Frame frame;
    while (rule->worker && sandbox_receive(rule->worker, &frame))
        if (frame.kind != SANDBOX_LOADED && frame.kind != SANDBOX_PROGRESS)
            finish(gateway, &frame);
    frame = sandbox_message(SANDBOX_FAILED, "it has exceeded limits.timeout");
    if (rule->worker && host_now(gateway->host) >= rule->deadline)
        finish(gateway, &frame);
    if (rule->package && !rule->worker)
        start_next(gateway);
}

void rule_free(Rule *rule)
{
    sandbox_release(rule->worker);
    sandbox_clear(&rule->pool);
    sandbox_release_package(rule->package);
    node_bytes_free(&rule->input);
    node_bytes_free(&rule->serials);
}
