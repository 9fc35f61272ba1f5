/* Commands that convert DOL values between JSON and their wire encoding. */
#include "peer.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { MAX_DEPTH = 12 /* ends the search in recursive types */ };

static const dol_Type *find_in(const dol_Type *type, const char *name, int depth);

static const dol_Type *find_in_fields(const dol_Field *fields, uint32_t count, const char *name,
                                      int depth)
{
    const dol_Type *found = NULL;
    for (uint32_t i = 0; fields && i < count && !found; i++)
        found = find_in(fields[i].type, name, depth);
    return found;
}

/* Searches a type and the types of its members. */
static const dol_Type *find_in(const dol_Type *type, const char *name, int depth)
{
    if (!type || depth++ > MAX_DEPTH)
        return NULL;
    if (!strcmp(type->name, name))
        return type;
    const dol_Type *found = find_in(type->elem, name, depth);
    if (!found)
        found = find_in_fields(type->fields, type->count, name, depth);
    for (uint32_t i = 0; type->cases && i < type->count && !found; i++)
        found = find_in_fields(type->cases[i].fields, type->cases[i].count, name, depth);
    return found;
}

/* Finds a type that occurs in a frame, a message or a local call. */
static const dol_Type *find_type(const char *name)
{
    const dol_Type *found = find_in(&mesh_channel_Frame_type, name, 0);
    for (size_t i = 0; i < CORE_CHANNELS && !found; i++) {
        found = find_in(core_channels[i].message_type, name, 0);
        if (!found)
            found = find_in(core_channels[i].call_type, name, 0);
    }
    return found;
}

typedef struct Conversion {
    const dol_Type *type;
    bool packs;
    void *value;
    dol_String input, output;
} Conversion;

static void convert_value(dol_Context *ctx, void *data)
{
    Conversion *c = data;
    (c->packs ? dol_json_read : core_decode)(ctx, c->type, c->input, c->value);
    c->output = (c->packs ? core_encode : dol_json_write)(ctx, c->type, c->value);
}

static bool convert(peer_State *state, const peer_Request *request, node_Bytes *response,
                    bool packs)
{
    Conversion c = {.type = find_type(request->first),
                    .packs = packs,
                    .input = {(const char *)request->body.data, request->body.len}};
    if (!c.type)
        return false;
    c.value = node_alloc(1, c.type->size);
    bool ok = dol_call(state->values, NULL, convert_value, &c);
    if (!ok)
        c.output = dol_error_json(state->values);
    node_bytes_append(response, c.output.data, c.output.len);
    dol_context_reset(state->values);
    free(c.value);
    return ok;
}

/* pack TYPE: encodes the JSON in the body. TYPE is a qualified name, such as enr.core.Credits. */
static bool pack(peer_State *state, const peer_Request *request, node_Bytes *response)
{
    return convert(state, request, response, true);
}

/* unpack TYPE: decodes the body to JSON. */
static bool unpack(peer_State *state, const peer_Request *request, node_Bytes *response)
{
    return convert(state, request, response, false);
}

typedef struct Classification {
    const core_Channel *channel;
    dol_String message;
    uint8_t priority;
} Classification;

static void classify(dol_Context *ctx, void *data)
{
    Classification *c = data;
    void *message = dol_alloc(ctx, c->channel->message_type->size);
    core_decode(ctx, c->channel->message_type, c->message, message);
    c->priority = (uint8_t)c->channel->priority(ctx, message);
}

/* priority CHANNEL: returns the priority byte that a frame with the packed message must have. */
static bool priority(peer_State *state, const peer_Request *request, node_Bytes *response)
{
    Classification c = {.channel = core_channel((unsigned)atoi(request->first)),
                        .message = {(const char *)request->body.data, request->body.len}};
    bool ok = c.channel && dol_call(state->values, NULL, classify, &c);
    node_bytes_append(response, &c.priority, 1);
    dol_context_reset(state->values);
    return ok;
}

/* channels: returns the line "NAME NUMBER FORMAT MESSAGE_TYPE" for each channel. */
static bool channels(peer_State *state, const peer_Request *request, node_Bytes *response)
{
    (void)state, (void)request;
    for (size_t i = 0; i < CORE_CHANNELS; i++) {
        const core_Channel *channel = &core_channels[i];
        char line[PEER_WORD_BYTES];
        snprintf(line, sizeof line, "%s %d %d %s\n", channel->name, (int)channel->id, MESH_FORMAT,
                 channel->message_type->name);
        node_bytes_append(response, line, strlen(line));
    }
    return true;
}

const peer_Command peer_value_commands[] = {{"pack", pack},
                                            {"unpack", unpack},
                                            {"priority", priority},
                                            {"channels", channels},
                                            {NULL, NULL}};
