#include "enr/storage/recorder.h"

#include "enr/common/bytes.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum { HEAD = 1 + 8 + 8 + 4, MAX_NAMES = 64 };

static bool apply_leader(core_Node *mesh, const node_Input *input)
{
    dol_String names[MAX_NAMES] = {{0}};
    uint32_t count = 0;
    const char *at = input->bytes.data, *end = at + input->bytes.len;
    while (count < MAX_NAMES) {
        const char *stop = memchr(at, '\n', (size_t)(end - at));
        names[count++] = (dol_String){at, (size_t)((stop ? stop : end) - at)};
        if (!stop)
            break;
        at = stop + 1;
    }
    return core_leader(mesh, input->now, names[0], input->number, names + 1, count - 1);
}

/* A recording is untrusted, so it may name a channel that takes no calls. */
static bool apply_call(core_Node *mesh, const node_Input *input)
{
    const core_Channel *channel =
        input->number <= UINT8_MAX ? core_channel((unsigned)input->number) : NULL;
    return channel && channel->call_type && core_call(mesh, input->now, channel->id, input->bytes);
}

bool node_apply(core_Node *mesh, const node_Input *input)
{
    switch (input->kind) {
    case NODE_IN_FRAME: return core_frame(mesh, input->now, input->bytes);
    case NODE_IN_ENTRY: return core_committed(mesh, input->now, input->number, input->bytes);
    case NODE_IN_LEADER: return apply_leader(mesh, input);
    case NODE_IN_TIME: return core_time(mesh, input->now);
    case NODE_IN_SNAPSHOT: return core_restore(mesh, input->now, input->bytes);
    case NODE_IN_CALL: return apply_call(mesh, input);
    case NODE_IN_GENESIS:
    case NODE_IN_END: break;
    }
    return false;
}

void node_write_input(FILE *record, const node_Input *input)
{
    uint8_t head[HEAD];
    head[0] = (uint8_t)input->kind;
    node_store_le(head + 1, input->now, 8);
    node_store_le(head + 9, input->number, 8);
    node_store_le(head + 17, input->bytes.len, 4);
    fwrite(head, 1, HEAD, record);
    if (input->bytes.len)
        fwrite(input->bytes.data, 1, input->bytes.len, record);
}

/* ---- again ---- */

static void ignore_send(void *user, dol_String to, dol_String frame)
{
    (void)user, (void)to, (void)frame;
}
static void ignore_propose(void *user, const mesh_messages_GroupRequest *proposal, dol_String entry)
{
    (void)user, (void)proposal, (void)entry;
}
static void ignore_ended(void *user, uint64_t request, economy_calls_PaymentResult end)
{
    (void)user, (void)request, (void)end;
}

typedef struct Birth {
    core_Context *core;
    core_Node *mesh;
    node_Input input;
} Birth;

static void create_agent(dol_Context *ctx, void *data)
{
    Birth *birth = data;
    node_options_NodeOptions genesis;
    dol_unpack(ctx, &node_options_NodeOptions_type, birth->input.bytes, &genesis);
    birth->mesh = core_node_new(birth->core, &genesis, birth->input.now, NULL);
}

/* Returns the length of the input at the beginning of the bytes, or 0 if there is no valid one. */
static size_t read_input(const uint8_t *data, size_t len, node_Input *input)
{
    if (len < HEAD || node_load_le(data + 17, 4) > len - HEAD)
        return 0;
    *input = (node_Input){(node_InputKind)data[0],
                          node_load_le(data + 1, 8),
                          node_load_le(data + 9, 8),
                          {(const char *)data + HEAD, node_load_le(data + 17, 4)}};
    return HEAD + input->bytes.len;
}

static int tell_end(const Birth *birth, uint64_t inputs, uint64_t refused)
{
    uint64_t hash = core_hash(birth->mesh);
    bool ended = birth->input.kind == NODE_IN_END, same = hash == birth->input.number;
    printf("%" PRIu64 " inputs, of which %" PRIu64 " were refused; state %016" PRIx64 "%s\n",
           inputs, refused, hash,
           !ended ? "; the record has no end"
           : same ? ", as it was"
                  : ", BUT IT WAS ANOTHER");
    return ended && !same;
}

int node_replay(const char *path)
{
    static const core_Effects effects = {
        .send = ignore_send, .propose = ignore_propose, .ended = ignore_ended};
    node_Bytes file;
    Birth birth = {.core = core_context_new(&effects, NULL)};
    uint64_t inputs = 0, refused = 0;
    size_t len, at = 0;
    if (!node_read_file(path, SIZE_MAX >> 1, &file)) {
        fprintf(stderr, "enr: %s: %s\n", path, strerror(errno));
        return 2;
    }
    dol_Context *ctx = dol_context_new(NULL);
    while (birth.core && ctx && (len = read_input(file.data + at, file.len - at, &birth.input))) {
        at += len;
        if (birth.input.kind == NODE_IN_END)
            break;
        if (!birth.mesh && birth.input.kind == NODE_IN_GENESIS)
            dol_call(ctx, NULL, create_agent, &birth);
        else if (birth.mesh)
            refused += !node_apply(birth.mesh, &birth.input);
        inputs++;
    }
    int code = 2;
    if (birth.mesh)
        code = tell_end(&birth, inputs, refused);
    else
        fprintf(stderr, "enr: %s is no record of a node of this version\n", path);
    core_node_free(birth.mesh);
    core_context_free(birth.core);
    dol_context_free(ctx);
    node_bytes_free(&file);
    return code;
}
