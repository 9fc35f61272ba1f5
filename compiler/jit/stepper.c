#include "jit/stepper.h"

#include "dol/dol_inner.h"
#include "jit/engine.h"

#include <assert.h>

enum { MAX_IR_BYTES = 1 << 20 }; /* LLVM compiles this much IR in about a second */

enum { CACHE_BITS = 7 }; /* a parameter caches up to 2^CACHE_BITS decoded arguments */

typedef struct CachedArgument {
    const char *packed; /* the address of the encoding */
    uint64_t epoch;     /* the entry is valid if this equals JitStepper.epoch */
    void *value;
} CachedArgument;

typedef struct Method {
    const dol_Function *body, *guard;
    CachedArgument *cache; /* a direct-mapped cache for each parameter but `this` */
    void **args;           /* the state and the arguments of the current call */
    void *result;
} Method;

struct JitStepper {
    Arena *arena;
    JitEngine *engine;
    int64_t max_steps;
    Method *methods;
    const dol_Type *type; /* of the state */
    Packed packed;        /* the state from which calls start */
    void *state;          /* `packed` after decoding; valid if `is_decoded` is set */
    bool is_decoded;
    void *next_state; /* a shallow copy of `state`, which a call modifies */
    uint64_t epoch;   /* incremented whenever decoded arguments may have been freed */
};

/* ---- compiling ---- */

static Method method_at(Arena *a, const dol_Function *f)
{
    uint32_t entries = (f->count - 1u) << CACHE_BITS;
    Method m = {f, f + 1, ARENA_ARRAY(a, CachedArgument, entries + 1),
                ARENA_ARRAY(a, void *, f->count), arena_alloc(a, f->result->size)};
    for (uint32_t i = 0; i < entries; i++)
        m.cache[i].value = arena_alloc(a, f->params[1 + (i >> CACHE_BITS)].type->size);
    return m;
}

JitStepper *jit_stepper_new(HProgram *p, const JitMethod *methods, uint32_t n, int64_t max_steps)
{
    EmitEntry entry = {.max_ir_bytes = MAX_IR_BYTES};
    for (uint32_t i = 0; i < n; i++) {
        if (!methods[i].body)
            continue;
        vec_push(p->arena, &entry.called, methods[i].body);
        vec_push(p->arena, &entry.called, methods[i].guard);
    }
    JitEngine *engine = entry.called.len ? jit_engine_new(p, &entry) : NULL;
    if (!engine)
        return NULL;
    Arena *a = arena_new(0, NULL, NULL);
    JitStepper *s = ARENA_NEW(a, JitStepper);
    const dol_Function *f = jit_engine_code(engine)->functions;
    *s = (JitStepper){.arena = a, .engine = engine, .max_steps = max_steps, .type = f->system};
    s->state = arena_alloc(a, s->type->size);
    s->next_state = arena_alloc(a, s->type->size);
    s->methods = ARENA_ARRAY(a, Method, n);
    for (uint32_t i = 0, compiled = 0; i < n; i++)
        if (methods[i].body)
            s->methods[i] = method_at(a, f + 2 * compiled++);
    return s;
}

void jit_stepper_free(JitStepper *s)
{
    if (!s)
        return;
    jit_engine_free(s->engine);
    arena_free(s->arena);
}

/* ---- the state ---- */

/* Sets the capacity of every collection in the value to 0, which forces DOL code to copy a
   collection before modifying it. A shallow copy of the value is then enough for each call. */
static void freeze(dol_Context *ctx, const dol_Type *type, char *value)
{
    dol_Parts parts;
    if (!(type->flags & DOL_POINTS))
        return;
    if (!dol_has_items(type)) {
        const dol_Field *f = dol_parts(type, value, &parts);
        for (uint32_t i = 0; i < parts.count; i++)
            freeze(ctx, f[i].type, value + f[i].offset);
        return;
    }
    dol_List list = dol_list_load(value);
    size_t size = dol_step(type);
    list = (dol_List){dol_at(dol_flat(ctx, list, size), 0, size), list.len, 0};
    dol_list_store(value, list);
    const dol_Field *f = dol_item_parts(type, &parts);
    for (uint32_t k = 0; k < list.len && dol_items_point(type); k++)
        for (uint32_t i = 0; i < parts.count; i++)
            freeze(ctx, f[i].type, dol_at(list.data, k, size) + f[i].offset);
}

static void decode_state(dol_Context *ctx, void *stepper)
{
    JitStepper *s = stepper;
    dol_unpack(ctx, s->type, (dol_String){s->packed.data, s->packed.len}, s->state);
    freeze(ctx, s->type, s->state);
}

void jit_stepper_load(JitStepper *s, Packed state)
{
    s->packed = state;
    s->is_decoded = false;
}

/* ---- calls ---- */

/* Decodes the state if necessary, runs `body`, and adds the steps that it took to *steps. Returns
   false if `body` traps. */
static bool run(JitStepper *s, void (*body)(dol_Context *, void *), void *job, uint64_t *steps)
{
    if (jit_engine_release(s->engine)) {
        s->is_decoded = false;
        s->epoch++;
    }
    if (!s->is_decoded)
        s->is_decoded = jit_engine_continue(s->engine, s->max_steps, decode_state, s);
    bool returned = s->is_decoded && jit_engine_continue(s->engine, s->max_steps, body, job);
    *steps += (uint64_t)(s->max_steps - *jit_engine_code(s->engine)->left);
    /* A trap frees the memory that the call allocated, so invalidate the cached arguments. */
    s->epoch += !returned;
    return returned;
}

static void *decode_argument(dol_Context *ctx, const JitStepper *s, const Method *m,
                             uint32_t parameter, Packed packed)
{
    uint64_t hash = (uintptr_t)packed.data * UINT64_C(0x9E3779B97F4A7C15) >> (64 - CACHE_BITS);
    CachedArgument *c = &m->cache[((uint64_t)(parameter - 1) << CACHE_BITS) + hash];
    if (c->packed != packed.data || c->epoch != s->epoch) {
        const dol_Type *type = m->body->params[parameter].type;
        dol_unpack(ctx, type, (dol_String){packed.data, packed.len}, c->value);
        freeze(ctx, type, c->value);
        *c = (CachedArgument){packed.data, s->epoch, c->value};
    }
    return c->value;
}

/* Decodes the arguments into m->args, and returns whether they satisfy the method's
   preconditions. */
static bool is_enabled(dol_Context *ctx, const JitStepper *s, const Method *m, const Packed *args)
{
    bool result;
    m->args[0] = s->state;
    for (uint32_t i = 1; i < m->body->count; i++)
        m->args[i] = decode_argument(ctx, s, m, i, args[i - 1]);
    m->guard->invoke(ctx, m->args, &result);
    return result;
}

typedef struct Scan {
    const JitStepper *stepper;
    const Method *method;
    JitChoices *choices;
} Scan;

static void skip_rejected(dol_Context *ctx, void *scan)
{
    const Scan *s = scan;
    JitChoices *c = s->choices;
    while (c->next < c->end && !is_enabled(ctx, s->stepper, s->method, c->select(c->user, c->next)))
        c->next++;
}

void jit_skip_rejected(JitStepper *s, uint32_t method, JitChoices *choices, uint64_t *steps)
{
    assert(s->methods[method].body);
    run(s, skip_rejected, &(Scan){s, &s->methods[method], choices}, steps);
}

typedef struct Job {
    const JitStepper *stepper;
    const Method *method;
    const Packed *args;
    bool is_enabled;
    Packed next;
} Job;

static void call_method(dol_Context *ctx, void *job)
{
    Job *j = job;
    const JitStepper *s = j->stepper;
    const Method *m = j->method;
    j->is_enabled = is_enabled(ctx, s, m, j->args);
    if (!j->is_enabled)
        return;
    m->args[0] = memcpy(s->next_state, s->state, s->type->size);
    m->body->invoke(ctx, m->args, m->result);
    if (m->body->params[0].is_mut) {
        dol_String bytes = dol_pack(ctx, s->type, s->next_state);
        j->next = (Packed){bytes.data, bytes.len};
    }
}

JitOutcome jit_step(JitStepper *s, uint32_t method, const Packed *args, Packed *next,
                    uint64_t *steps)
{
    Job j = {s, &s->methods[method], args, false, s->packed};
    assert(j.method->body);
    bool returned = run(s, call_method, &j, steps);
    *next = j.next;
    if (returned)
        return j.is_enabled ? JIT_RETURNED : JIT_REJECTED;
    return JIT_TRAPPED;
}
