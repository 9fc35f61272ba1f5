#include "jit/stepper.h"

#include "dol/dol_inner.h"
#include "jit/engine.h"

#include <assert.h>

enum { MAX_IR_BYTES = 1 << 20 }; /* LLVM compiles this much IR in about a second */

typedef struct Method {
    const dol_Function *body;
    const dol_Function *guard;
    void **args; /* space for the state and for each argument */
    void *result;
} Method;

struct JitStepper {
    Arena *arena;
    JitEngine *engine;
    int64_t max_steps;
    Method *methods;
    const dol_Type *type; /* of the state */
    Packed packed;        /* the state from which calls start */
    void *state;          /* its decoded form, valid if `is_decoded` is set */
    bool is_decoded;
};

/* ---- compiling ---- */

static Method method_at(Arena *a, const dol_Function *f)
{
    Method m = {f, f + 1, ARENA_ARRAY(a, void *, f->count), arena_alloc(a, f->result->size)};
    for (uint32_t i = 0; i < f->count; i++)
        m.args[i] = arena_alloc(a, f->params[i].type->size);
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

/* Sets the capacity of every collection in the value to 0, so that DOL code copies it before
   changing it. Every call can then start from a shallow copy of the value. */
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

typedef struct Job {
    const JitStepper *stepper;
    const Method *method;
    const Packed *args;
    bool is_enabled;
    Packed next;
} Job;

static void run(dol_Context *ctx, void *job)
{
    Job *j = job;
    const JitStepper *s = j->stepper;
    const Method *m = j->method;
    memcpy(m->args[0], s->state, s->type->size);
    for (uint32_t i = 1; i < m->body->count; i++) {
        dol_String bytes = {j->args[i - 1].data, j->args[i - 1].len};
        dol_unpack(ctx, m->body->params[i].type, bytes, m->args[i]);
    }
    m->guard->invoke(ctx, m->args, &j->is_enabled);
    if (!j->is_enabled)
        return;
    m->body->invoke(ctx, m->args, m->result);
    if (m->body->params[0].is_mut) {
        dol_String bytes = dol_pack(ctx, s->type, m->args[0]);
        j->next = (Packed){bytes.data, bytes.len};
    }
}

JitOutcome jit_step(JitStepper *s, uint32_t method, const Packed *args, Packed *next,
                    uint64_t *steps)
{
    Job j = {s, &s->methods[method], args, false, s->packed};
    assert(j.method->body);
    if (jit_engine_release(s->engine) || !s->is_decoded)
        s->is_decoded = jit_engine_continue(s->engine, s->max_steps, decode_state, s);
    if (!s->is_decoded)
        return JIT_TRAPPED;
    bool returned = jit_engine_continue(s->engine, s->max_steps, run, &j);
    *steps += (uint64_t)(s->max_steps - *jit_engine_code(s->engine)->left);
    *next = j.next;
    if (returned)
        return j.is_enabled ? JIT_RETURNED : JIT_REJECTED;
    return jit_engine_trap(s->engine) == DOL_TRAP_USER ? JIT_REJECTED : JIT_TRAPPED;
}
