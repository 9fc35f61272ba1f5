/* Passes the chains of the plan to the supervisor of llama.cpp, and fetches their files. */
#include "enr/workloads/fleet/inner.h"

#include <assert.h>

bool fleet_find_file(dol_Context *ctx, const Fleet *fleet, dol_String hash, files_Info *info)
{
    char reference[sizeof "sha256:" + BLOBS_NAME_DIGITS];
    snprintf(reference, sizeof reference, "sha256:%.*s", FLEET_STRING(hash));
    return files_find(ctx, fleet->files, reference, info);
}

static void convert(const fleet_chain_Chain *from, inference_Chain *to)
{
    assert(from->shards.len && from->shards.len <= INFERENCE_MAX_SHARDS);
    to->id = from->id;
    snprintf(to->model, sizeof to->model, "%.*s", FLEET_STRING(from->model));
    to->context = from->context;
    to->embeddings = from->embeddings;
    to->standby = from->standby;
    to->shard_count = from->shards.len;
    for (uint32_t i = 0; i < from->shards.len; i++) {
        const fleet_chain_Shard *shard = NODE_ITEM(from->shards, i);
        snprintf(to->shards[i].node, sizeof to->shards[i].node, "%.*s", FLEET_STRING(shard->node));
        to->shards[i].layers = (uint32_t)shard->layers;
        to->shards[i].uses_gpu = shard->uses_gpu;
    }
    memcpy(to->head, to->shards[0].node, sizeof to->head);
}

void fleet_run_chains(dol_Context *ctx, Fleet *fleet)
{
    dol_List_fleet_chain_Chain admitted = fleet_state(fleet)->chains;
    inference_Chain *chains = node_alloc(admitted.len + 1, sizeof *chains);
    blobs_Name *pins = node_alloc(admitted.len + 1, sizeof *pins);
    size_t pin_count = 0;
    for (uint32_t i = 0; i < admitted.len; i++) {
        const fleet_chain_Chain *chain = NODE_ITEM(admitted, i);
        files_Info file;
        convert(chain, &chains[i]);
        if (strcmp(chains[i].head, fleet->host->me->id) != 0)
            continue;
        pin_count += blobs_parse_name(chain->file.data, chain->file.len, &pins[pin_count]);
        if (fleet_find_file(ctx, fleet, chain->file, &file))
            memcpy(chains[i].path, file.path, sizeof file.path);
    }
    files_set_pins(fleet->files, pins, pin_count);
    inference_set_chains(fleet->inference, chains, admitted.len);
    free(pins);
    free(chains);
}
