/* Extracts the loaded models and the free memory from an exo cluster's response to GET /state.
   exo omits machines that have left the cluster. */
#include "enr/gateway/inner.h"

#include <stdlib.h>
#include <string.h>

/* Returns whether `text` occurs as a string value or a member name anywhere in `v`. */
static bool mentions(const JsonValue *v, const char *text)
{
    if (v->kind == JSON_STRING)
        return !strcmp(v->text, text);
    uint32_t count = v->kind == JSON_OBJECT ? 2 * v->len : v->kind == JSON_ARRAY ? v->len : 0;
    for (uint32_t i = 0; i < count; i++)
        if (mentions(&v->items[i], text))
            return true;
    return false;
}

/* Returns whether all runners of a model instance are ready. exo shards a model across machines,
   with one runner per shard. `runners` is an object such as {"7f3a": {"RunnerReady": {}}}. */
static bool is_ready(const JsonValue *instance, const JsonValue *runners)
{
    for (uint32_t i = 0; runners && runners->kind == JSON_OBJECT && i < runners->len; i++) {
        const JsonValue *name = &runners->items[2 * i], *status = name + 1;
        if (!json_get(status, "RunnerReady") && !json_get(status, "RunnerRunning") &&
            mentions(instance, name->text))
            return false;
    }
    return true;
}

bool exo_has_loaded(const JsonValue *state, const char *model)
{
    const JsonValue *instances = json_get(state, "instances");
    for (uint32_t i = 0; instances && instances->kind == JSON_OBJECT && i < instances->len; i++) {
        const JsonValue *instance = &instances->items[2 * i + 1];
        if (mentions(instance, model) && is_ready(instance, json_get(state, "runners")))
            return true;
    }
    return false;
}

dol_Option_UInt64 exo_free_memory(const JsonValue *state)
{
    const JsonValue *machines = json_get(state, "nodeMemory");
    dol_Option_UInt64 memory = {0};
    for (uint32_t i = 0; machines && machines->kind == JSON_OBJECT && i < machines->len; i++) {
        const JsonValue *left = json_get(&machines->items[2 * i + 1], "ramAvailable");
        const JsonValue *bytes = left ? json_get(left, "inBytes") : NULL;
        memory.some = true;
        memory.value +=
            bytes && bytes->kind == JSON_NUMBER ? strtoull(bytes->text, NULL, 10) >> 20 : 0;
    }
    return memory;
}
