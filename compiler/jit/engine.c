#include "jit/engine.h"

#include <stdlib.h>

/* The same heap limit as the evaluator's (EvalOptions.memory). */
enum { MAX_HEAP_BYTES = 1 << 30 };
/* Memory from earlier calls is released once it exceeds this size, so that the working set stays in
   the CPU cache. */
enum { RESET_THRESHOLD_BYTES = 128 << 10 };

struct JitEngine {
    JitModule *module;
    dol_Context *ctx;
    size_t used; /* bytes currently allocated by `ctx` */
    int64_t steps;
};

static void *allocate(void *user, size_t size)
{
    JitEngine *e = user;
    void *block = size <= MAX_HEAP_BYTES - e->used ? malloc(size) : NULL;
    e->used += block ? size : 0;
    return block;
}

static void release(void *user, void *block, size_t size)
{
    JitEngine *e = user;
    e->used -= size;
    free(block);
}

JitEngine *jit_engine_new(HProgram *p, const EmitEntry *entry)
{
    const Limits *limits = &p->session->limits;
    JitEngine *e = calloc(1, sizeof *e);
    if (!e)
        return NULL;
    dol_Allocator memory = {allocate, release, e};
    e->module = jit_load(p, entry);
    e->ctx = e->module ? dol_context_new(&memory) : NULL;
    if (!e->ctx) {
        jit_engine_free(e);
        return NULL;
    }
    e->steps = limits->eval_steps < INT64_MAX ? (int64_t)limits->eval_steps : INT64_MAX;
    dol_context_set_depth(e->ctx, limits->eval_depth);
    return e;
}

void jit_engine_free(JitEngine *e)
{
    if (!e)
        return;
    dol_context_free(e->ctx);
    jit_free(e->module);
    free(e);
}

const EmitCode *jit_engine_code(const JitEngine *e)
{
    return jit_code(e->module);
}

bool jit_engine_release(JitEngine *e)
{
    if (e->used <= RESET_THRESHOLD_BYTES)
        return false;
    dol_context_reset(e->ctx);
    return true;
}

bool jit_engine_continue(JitEngine *e, int64_t steps, void (*body)(dol_Context *, void *),
                         void *data)
{
    *jit_code(e->module)->left = steps;
    return dol_call(e->ctx, NULL, body, data);
}

bool jit_engine_run(JitEngine *e, void (*body)(dol_Context *, void *), void *data)
{
    jit_engine_release(e);
    return jit_engine_continue(e, e->steps, body, data);
}

dol_TrapKind jit_engine_trap(const JitEngine *e)
{
    return dol_error(e->ctx)->kind;
}
