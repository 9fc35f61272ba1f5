/* The chains that should exist, and what this node's settings allow it to run. */
#include "enr/workloads/inference/inner.h"

#include <gateway/health.h>
#include <node/node.h>

/* ---- chains ---- */

const inference_Chain *chain_find(const inference_Inference *inference, uint64_t id)
{
    for (size_t i = 0; i < inference->chain_count; i++)
        if (inference->chains[i].id == id)
            return &inference->chains[i];
    return NULL;
}

const inference_Shard *chain_worker(const inference_Chain *chain, const char *node)
{
    for (size_t i = 0; i < chain->shard_count && strcmp(node, chain->head); i++)
        if (chain->shards[i].layers && !strcmp(chain->shards[i].node, node))
            return &chain->shards[i];
    return NULL;
}

void inference_set_chains(inference_Inference *inference, const inference_Chain *chains,
                          size_t count)
{
    const char **models = node_alloc(count + 1, sizeof *models);
    free(inference->chains);
    inference->chains = node_alloc(count + 1, sizeof *chains);
    inference->chain_count = count;
    for (size_t i = 0; i < count; i++) {
        assert(chains[i].shard_count <= INFERENCE_MAX_SHARDS);
        inference->chains[i] = chains[i];
        models[i] = chains[i].model;
    }
    gateway_expect_models(inference->gateway, models, count);
    free(models);
    heads_update(inference);
    workers_update(inference);
}

/* What to do about a mere suspicion is up to the fleet's controller. */
bool peer_is_lost(inference_Inference *inference, const node_Peer *peer)
{
    gateway_health_Condition condition = gateway_health_Condition_Healthy;
    dol_context_reset(inference->scratch);
    gateway_health_condition_of_try(inference->scratch, &core_state(inference->host->core)->mesh,
                                    (enr_types_NodeId){dol_str(peer->id)}, node_is_connected(peer),
                                    &condition);
    return peer->revoked || condition == gateway_health_Condition_Lost;
}

/* ---- abilities ---- */

static dol_List_String help_command(dol_Context *ctx, const void *program)
{
    dol_String *words = dol_alloc(ctx, 2 * sizeof *words);
    words[0] = *(const dol_String *)program;
    words[1] = dol_str("--help");
    return (dol_List_String){words, 2, 0};
}

static void report_unusable(inference_Inference *inference, const char *setting, const char *why)
{
    host_log_event(inference->host, LOG_LEVEL_ERROR, "inference.unusable",
                   "The fleet cannot use inference.%s: %s.", setting, why);
}

static void start_trial(inference_Inference *inference, Program *trial, const char *setting,
                        const dol_String *program)
{
    char error[OS_ERROR_BYTES];
    if (program->len && !program_start(trial, inference, help_command, program, -1, error))
        report_unusable(inference, setting, error);
}

/* Returns true once, when the program has printed its help. */
static bool passes_trial(inference_Inference *inference, Program *trial, const char *setting)
{
    char how[INFERENCE_MESSAGE_BYTES];
    if (!program_has_exited(trial, how))
        return false;
    if (trial->status)
        report_unusable(inference, setting, how);
    return !trial->status;
}

inference_Abilities inference_abilities(const inference_Inference *inference)
{
    return inference->abilities;
}

void inference_every_second(inference_Inference *inference)
{
    inference_Abilities *abilities = &inference->abilities;
    abilities->can_serve |= passes_trial(inference, &inference->server_help, "server");
    abilities->can_work |= passes_trial(inference, &inference->worker_help, "worker");
    abilities->can_split = abilities->can_serve && inference->server_help.mentions_rpc;
    workers_every_second(inference);
    heads_every_second(inference);
}

/* ---- start and stop ---- */

static bool prepare_sandbox(inference_Inference *inference)
{
    const inference_config_InferenceConfig *config = inference->config;
    const os_SandboxOptions options = {.user = config->user,
                                       .isolate = config->isolate,
                                       .data_directory = inference->host->config->directory,
                                       .key_file = inference->host->config->key_file};
    char error[OS_ERROR_BYTES];
    if ((!config->server.len && !config->worker.len) ||
        os_sandbox_init(&inference->sandbox, &options, error))
        return true;
    host_log_event(inference->host, LOG_LEVEL_ERROR, "node.start_failed", "[inference]: %s.",
                   error);
    return false;
}

inference_Inference *inference_new(Host *host)
{
    const node_config_EnrConfig *settings = host->settings;
    inference_Inference *inference = node_alloc(1, sizeof *inference);
    inference->host = host;
    inference->gateway = host_state_of(host, &gateway_driver);
    inference->config = &settings->inference;
    inference->millicores = settings->budget.cpu_millicores;
    assert(inference->gateway);
    if (!prepare_sandbox(inference)) {
        free(inference);
        return NULL;
    }
    if (!(inference->scratch = dol_context_new(NULL)))
        abort(); /* out of memory is fatal, as in node_alloc */
    start_trial(inference, &inference->server_help, "server", &inference->config->server);
    start_trial(inference, &inference->worker_help, "worker", &inference->config->worker);
    workers_serve(inference);
    return inference;
}

void inference_free(inference_Inference *inference)
{
    if (!inference)
        return;
    inference_set_chains(inference, NULL, 0);
    program_stop(&inference->server_help);
    program_stop(&inference->worker_help);
    free(inference->chains);
    dol_context_free(inference->scratch);
    free(inference);
}
