/* Measures what this node offers to the fleet, and how the chains of which it is the head are. */
#include "enr/workloads/fleet/inner.h"

#include <node/node.h>
#include <paths/subsystem.h>

#include <inttypes.h>

enum { MEGABYTE_BITS = 20 };

static fleet_machine_Profile profile_of(const Hardware *hardware)
{
    fleet_machine_Profile profile = {.ram_bytes = os_usable_memory_bytes(),
                                     .processors = hardware->processors,
                                     .gpus = hardware->gpu_count};
    for (uint32_t i = 0; i < hardware->gpu_count; i++)
        if (hardware->gpus[i].vram_bytes > profile.vram_bytes)
            profile.vram_bytes = hardware->gpus[i].vram_bytes;
    return profile;
}

static uint64_t pressure_of(const Host *host)
{
    const enr_core_ResourceGradient *own = &core_state(host->core)->economy.gradients.own;
    double spare =
        own->cpu_available < own->memory_available ? own->cpu_available : own->memory_available;
    return (uint64_t)((1 - spare) * (double)fleet_machine_FULL_PRESSURE);
}

static dol_List_String complete_files(dol_Context *ctx, const Fleet *fleet)
{
    dol_List_fleet_model_DeclaredModel models = fleet_desired_Desired_models(ctx, &fleet->desired);
    dol_List_String files = {.data = dol_alloc(ctx, (models.len + 1) * sizeof *files.data)};
    for (uint32_t i = 0; i < models.len && files.len < fleet_chain_MAX_CHAINS; i++) {
        const fleet_model_DeclaredModel *model = NODE_ITEM(models, i);
        files_Info file;
        if (fleet_find_file(ctx, fleet, model->file, &file) && *file.path)
            files.data[files.len++] = model->file;
    }
    return files;
}

static fleet_machine_Machine describe_machine(dol_Context *ctx, const Fleet *fleet)
{
    const node_budget_BudgetConfig *budget = &fleet->host->settings->budget;
    inference_Abilities abilities = inference_abilities(fleet->inference);
    fleet_machine_Profile profile = profile_of(&fleet->hardware);
    return (fleet_machine_Machine){
        .profile = profile,
        .memory_mb =
            node_budget_BudgetConfig_memory_of(ctx, budget, profile.ram_bytes >> MEGABYTE_BITS),
        .vram_mb =
            node_budget_BudgetConfig_vram_of(ctx, budget, profile.vram_bytes >> MEGABYTE_BITS),
        .cpu_millicores = node_budget_BudgetConfig_millicores_of(ctx, budget, profile.processors),
        .reserved_for_embeddings = budget->reserved_for_embeddings,
        .can_serve = abilities.can_serve,
        .can_split = abilities.can_split,
        .can_work = abilities.can_work,
        .pressure = pressure_of(fleet->host),
        .files = complete_files(ctx, fleet)};
}

static dol_List_fleet_subsystem_RoundTrip round_trips(dol_Context *ctx, const Host *host)
{
    const node_Peers *peers = host->peers;
    dol_List_fleet_subsystem_RoundTrip trips = {
        .data = dol_alloc(ctx, peers->count * sizeof *trips.data)};
    for (size_t i = 0; i < peers->count; i++) {
        enr_types_NodeId id = {dol_str(peers->list[i]->id)};
        uint64_t us =
            paths_subsystem_State_round_trip_us(ctx, &core_state(host->core)->subsystems.paths, id);
        if (us)
            trips.data[trips.len++] = (fleet_subsystem_RoundTrip){id, (us + 999) / 1000};
    }
    return trips;
}

/* Replaces the message during a download. Progress is rounded, because each change is sent to all.
 */
static void describe_download(dol_Context *ctx, const Fleet *fleet, dol_String hash,
                              inference_Status *status)
{
    files_Info file;
    if (!fleet_find_file(ctx, fleet, hash, &file))
        snprintf(status->message, sizeof status->message,
                 "the network does not have the model's file; apply the model again");
    else if (!*file.path && *file.error)
        snprintf(status->message, sizeof status->message, "cannot fetch the model's file: %s",
                 file.error);
    else if (!*file.path && file.size)
        snprintf(status->message, sizeof status->message,
                 "fetching the model's file (%" PRIu64 "%%)",
                 file.received_bytes * 20 / file.size * 5);
}

/* The message may quote a program's output, which need not be UTF-8. */
static dol_String printable_copy(dol_Context *ctx, const char *text)
{
    size_t len = strlen(text);
    char *copy = dol_alloc(ctx, len + 1);
    for (size_t i = 0; i < len; i++)
        copy[i] = text[i] >= ' ' && text[i] <= '~' ? text[i] : '?';
    copy[len] = 0;
    return dol_str(copy);
}

static dol_List_fleet_subsystem_HeadState head_states(dol_Context *ctx, const Fleet *fleet)
{
    static const fleet_chain_Phase phases[] = {[INFERENCE_STARTING] = fleet_chain_Phase_Starting,
                                               [INFERENCE_READY] = fleet_chain_Phase_Ready,
                                               [INFERENCE_FAILED] = fleet_chain_Phase_Failed};
    dol_List_fleet_chain_Chain chains = fleet_state(fleet)->chains;
    dol_List_fleet_subsystem_HeadState heads = {
        .data = dol_alloc(ctx, (chains.len + 1) * sizeof *heads.data)};
    for (uint32_t i = 0; i < chains.len; i++) {
        const fleet_chain_Chain *chain = NODE_ITEM(chains, i);
        inference_Status status;
        if (!inference_status(fleet->inference, chain->id, &status))
            continue;
        if (status.state == INFERENCE_STARTING)
            describe_download(ctx, fleet, chain->file, &status);
        heads.data[heads.len++] = (fleet_subsystem_HeadState){
            chain->id,
            {phases[status.state], status.failures, printable_copy(ctx, status.message)}};
    }
    return heads;
}

static void submit(dol_Context *ctx, Fleet *fleet)
{
    const fleet_subsystem_Call call = {.tag = fleet_subsystem_Call_Observe,
                                       .as.Observe = {describe_machine(ctx, fleet),
                                                      round_trips(ctx, fleet->host),
                                                      head_states(ctx, fleet), fleet->seed}};
    host_submit(fleet->host, CORE_CHANNEL_fleet, &call);
}

static void on_hardware(void *user, const Hardware *hardware)
{
    Fleet *fleet = user;
    fleet->detection = NULL;
    fleet->hardware = *hardware;
}

void fleet_observe(dol_Context *ctx, Fleet *fleet)
{
    inference_Abilities abilities = inference_abilities(fleet->inference);
    if (fleet->hardware.processors)
        submit(ctx, fleet);
    else if (!fleet->detection && (abilities.can_serve || abilities.can_work))
        fleet->detection =
            hardware_detect(fleet->host->loop, fleet->host->config->directory, on_hardware, fleet);
}
