/* Keeps a spirits.storage.Storage for each Spirit, and saves it in the local store. */
#include "enr/spirits/inner.h"

#include <spirits/storage.h>

enum { KEY_BYTES = NODE_ID + 1 + NAME_BYTES };

typedef struct Access {
    const Spirit *spirit;
    uint64_t run, wall_ms;
    dol_String key, value;
    const void *argument;
    bool result;
} Access;

static const char *key_of(const Spirit *spirit, char key[KEY_BYTES])
{
    gateway_format(key, KEY_BYTES, "%s/%s", spirit->owner, spirit->name);
    return key;
}

static const spirits_storage_Storage *state_of(const Spirit *spirit)
{
    return dol_system_state(spirit->storage);
}

/* The storage is gone if the Spirit was removed during a run. */
static bool call(Spirits *spirits, void (*body)(dol_Context *, void *), Access *access)
{
    return access->spirit->storage &&
           dol_call(spirits->memory, access->spirit->storage, body, access);
}

bool storage_open(Spirits *spirits, Spirit *spirit)
{
    char key[KEY_BYTES];
    spirits_storage_Storage state = {0};
    if (spirit->storage && state_of(spirit)->contents.generation != spirit->generation)
        storage_erase(spirits, spirit);
    if (!spirit->storage && spirits_load(spirits, key_of(spirit, key),
                                         &spirits_storage_Contents_type, &state.contents)) {
        bool is_outdated = state.contents.generation != spirit->generation;
        if (is_outdated)
            state.contents = (spirits_storage_Contents){.generation = spirit->generation};
        spirit->storage = dol_system_new(spirits->memory, &spirits_storage_Storage_type, &state);
        spirit->is_unsaved = is_outdated && spirit->storage;
        spirit->change = ++spirits->changes;
    }
    return spirit->storage != NULL;
}

void storage_erase(Spirits *spirits, Spirit *spirit)
{
    char key[KEY_BYTES];
    dol_system_free(spirit->storage);
    spirit->storage = NULL;
    spirit->is_unsaved = false;
    spirits_save(spirits, key_of(spirit, key), NULL, NULL);
}

bool storage_save(Spirits *spirits, Spirit *spirit)
{
    char key[KEY_BYTES];
    if (spirit->is_unsaved)
        spirit->is_unsaved =
            !spirits_save(spirits, key_of(spirit, key), &spirits_storage_Contents_type,
                          &state_of(spirit)->contents);
    return !spirit->is_unsaved;
}

static void get(dol_Context *ctx, void *data)
{
    Access *access = data;
    access->value =
        spirits_storage_Storage_get(ctx, state_of(access->spirit), access->run, access->key);
}

dol_String storage_get(Spirits *spirits, const Spirit *spirit, uint64_t run, dol_String key)
{
    Access access = {.spirit = spirit, .run = run, .key = key};
    return spirit->storage && spirits_evaluate(spirits, get, &access) ? access.value : dol_str("");
}

static void set(dol_Context *ctx, void *data)
{
    Access *access = data;
    access->result =
        spirits_storage_Storage_set(ctx, dol_state(ctx), access->run, access->key, access->value);
}

bool storage_set(Spirits *spirits, const Spirit *spirit, uint64_t run, dol_String key,
                 dol_String value)
{
    Access access = {.spirit = spirit, .run = run, .key = key, .value = value};
    return call(spirits, set, &access) && access.result;
}

static void finish(dol_Context *ctx, void *data)
{
    Access *access = data;
    access->result = spirits_storage_Storage_finish(ctx, dol_state(ctx), access->argument);
}

bool storage_finish(Spirits *spirits, Spirit *spirit, const spirits_status_RunRecord *record)
{
    Access access = {.spirit = spirit, .argument = record};
    spirit->is_unsaved |= call(spirits, finish, &access);
    if (!access.result)
        return true;
    spirit->change = ++spirits->changes;
    replication_offer(spirits);
    return storage_save(spirits, spirit);
}

static void write_shared(dol_Context *ctx, void *data)
{
    Access *access = data;
    spirits_storage_Contents shared = spirits_storage_Storage_shared(ctx, state_of(access->spirit));
    if (shared.entries.len || shared.runs.len)
        access->value = dol_json_write(ctx, &spirits_storage_Contents_type, &shared);
}

void storage_export(Spirits *spirits, const Spirit *spirit, node_Bytes *json)
{
    Access access = {.spirit = spirit};
    if (spirits_evaluate(spirits, write_shared, &access))
        node_bytes_append(json, access.value.data, access.value.len);
}

static void merge(dol_Context *ctx, void *data)
{
    Access *access = data;
    spirits_storage_Contents other;
    dol_json_read(ctx, &spirits_storage_Contents_type, access->value, &other);
    access->result = other.generation == state_of(access->spirit)->contents.generation;
    if (access->result)
        spirits_storage_Storage_merge(ctx, dol_state(ctx), &other, access->wall_ms);
}

bool storage_merge(Spirits *spirits, Spirit *spirit, dol_String json)
{
    Access access = {.spirit = spirit, .value = json, .wall_ms = node_wall_ms(spirits->node)};
    bool ok = call(spirits, merge, &access) && access.result;
    spirit->is_unsaved |= ok;
    return ok;
}
