/* Systems: a state that outlives calls (store.c), and its snapshots. */
#include "dol_inner.h"

static void take_state(dol_Context *ctx, void *given)
{
    memcpy(dol_state(ctx), given, ctx->inner->call->system->type->size);
}

/* Checks a new system's constraints and laws. The check runs as a separate call after the state has
   been stored, so that the law results are cached in stored nodes. Those caches outlive the call,
   and the first method call can reuse them. */
static void check_state(dol_Context *ctx, void *type)
{
    dol_check_input(ctx, type, dol_state(ctx));
}

/* Creates a system during a call, which may be a call on another system. If this traps, dol_unwind
   frees the new system. */
static void make_inside(dol_Context *ctx, dol_System *made, const void *state)
{
    Call *call = ctx->inner->call;
    dol_System *outer = call->system;
    void *copy = dol_alloc(ctx, made->type->size);
    memcpy(copy, state, made->type->size);
    call->outer_system = outer;
    call->made = call->system = ctx->inner->system = made;
    /* Advance the serial, so that dol_store copies all existing blocks instead of taking them for
       blocks of the new system. */
    ctx->serial += 2;
    dol_store(ctx, made, copy, ctx->serial);
    memcpy(made->state, copy, made->type->size);
    call->system = ctx->inner->system = outer;
    call->made = NULL;
}

/* Creates a system whose state is all zeros. The caller then commits the real initial state in the
   same way as the result of an ordinary call. */
static dol_System *empty(const dol_Allocator *m, const dol_Type *type)
{
    dol_System *s = dol_take(m, sizeof *s);
    if (!s)
        return NULL;
    memset(s, 0, sizeof *s);
    s->heap.memory = *m;
    s->type = type;
    s->calls = 4; /* so that dol_has_lent is false initially */
    uint32_t places = dol_find_places(type, 0, NULL);
    size_t size = (type->size + sizeof(Place) - 1) / sizeof(Place) * sizeof(Place);
    s->state = dol_heap_take(&s->heap, size + (places + 1) * sizeof(Place));
    if (!s->state) {
        dol_system_free(s);
        return NULL;
    }
    memset(s->state, 0, type->size);
    s->places = (Place *)(void *)((char *)s->state + size);
    s->places[dol_find_places(type, 0, s->places)] = (Place){NULL, 0, 1};
    return s;
}

dol_System *dol_system_new(dol_Context *ctx, const dol_Type *type, const void *state)
{
    /* Inside a call, validate before allocating: a trap would jump past this function and leak the
       new system. */
    if (ctx->inner->call)
        dol_check_input(ctx, type, state);
    dol_System *s = empty(&ctx->inner->memory, type);
    if (!s)
        return NULL;
    if (ctx->inner->call) {
        make_inside(ctx, s, state);
        return s;
    }
    if (dol_protect(ctx, s, take_state, (void *)(uintptr_t)state) &&
        dol_protect(ctx, s, check_state, (void *)(uintptr_t)type))
        return s;
    dol_system_free(s);
    return NULL;
}

DOL_OPTIONAL void dol_system_free(dol_System *system)
{
    if (!system)
        return;
    dol_Allocator m = system->heap.memory;
    dol_region_free(&m, &system->results.latest);
    dol_region_free(&m, &system->results.before);
    dol_heap_free(&system->heap);
    m.release(m.user, system, sizeof *system);
}

const void *dol_system_state(const dol_System *system)
{
    return system->working ? system->working : system->state;
}

uint64_t dol_system_hash(const dol_System *system)
{
    dol_show_before(system, true);
    uint64_t hash = dol_hash(system->type, system->state);
    dol_show_before(system, false);
    return hash;
}

typedef struct Snapshot {
    const dol_Type *type;
    const void *state;
    dol_String bytes;
    void *restored;
} Snapshot;

static void write_snapshot(dol_Context *ctx, void *data)
{
    Snapshot *s = data;
    s->bytes = dol_pack(ctx, s->type, s->state);
}

static void write_json(dol_Context *ctx, void *data)
{
    Snapshot *s = data;
    s->bytes = dol_json_write(ctx, s->type, s->state);
}

static DOL_FLAT dol_String write_state(dol_Context *ctx, const dol_System *system,
                                       void (*write)(dol_Context *, void *))
{
    Snapshot s = {system->type, system->state, {"", 0}, NULL};
    /* Temporarily undo the edits of any call that is running on the system, so that the committed
       state is written. This is unnecessary if `ctx` itself is running a call, because the dol_call
       below then traps immediately. */
    dol_show_before(system, !ctx->inner->call);
    dol_call(ctx, NULL, write, &s);
    dol_show_before(system, false);
    return s.bytes;
}

dol_String dol_system_json(dol_Context *ctx, const dol_System *system)
{
    return write_state(ctx, system, write_json);
}

dol_String dol_system_snapshot(dol_Context *ctx, const dol_System *system)
{
    return write_state(ctx, system, write_snapshot);
}

static void read_snapshot(dol_Context *ctx, void *data)
{
    Snapshot *s = data;
    s->restored = dol_alloc(ctx, s->type->size);
    dol_unpack(ctx, s->type, s->bytes, s->restored);
}

dol_System *dol_system_restore(dol_Context *ctx, const dol_Type *type, dol_String bytes)
{
    Snapshot s = {type, NULL, bytes, NULL};
    return dol_call(ctx, NULL, read_snapshot, &s) ? dol_system_new(ctx, type, s.restored) : NULL;
}
