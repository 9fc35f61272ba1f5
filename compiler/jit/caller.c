#include "jit/caller.h"

#include "dol/dol_inner.h"
#include "jit/engine.h"

#include <stdlib.h>

enum {
    JIT_THRESHOLD_STEPS =
        2000000, /* compiling a small function takes about as long as evaluating this many steps */
    MAX_IR_BYTES = 1 << 20 /* LLVM compiles this much IR in about a second */
};

struct JitCaller {
    JitProgram *finished; /* callback that supplies the program; set to NULL after its first call */
    void *user;
    HProgram *program;     /* the result of `finished` */
    const HFunc *function; /* the most recently called function */
    JitEngine *engine;     /* the code for `function`, or NULL if it cannot be compiled */
};

JitCaller *jit_caller_new(JitProgram *finished, void *user)
{
    JitCaller *c = calloc(1, sizeof *c);
    if (c)
        *c = (JitCaller){.finished = finished, .user = user};
    return c;
}

void jit_caller_free(JitCaller *c)
{
    if (!c)
        return;
    jit_engine_free(c->engine);
    free(c);
}

/* Whether the arguments and the result can be passed as JSON, and `f` has no external effects. */
static bool is_suitable(const HFunc *f)
{
    if (f->effects & (HEFF_HOST | HEFF_EMITS) || f->result->has_fun)
        return false;
    for (uint32_t i = 0; i < f->nparams; i++)
        if (f->locals.data[i]->type->has_fun)
            return false;
    return true;
}

static void compile(JitCaller *c, const HFunc *f)
{
    EmitEntry entry = {.max_ir_bytes = MAX_IR_BYTES};
    if (f == c->function)
        return;
    jit_engine_free(c->engine);
    c->function = f;
    c->engine = NULL;
    if (c->finished)
        c->program = c->finished(c->user);
    c->finished = NULL;
    HProgram *p = c->program;
    HFunc *same = p ? eval_find(p, f->name) : NULL;
    if (!same || !is_suitable(same))
        return;
    vec_push(p->arena, &entry.called, same);
    c->engine = jit_engine_new(p, &entry);
}

typedef struct Job {
    const dol_Function *function;
    dol_String given;
    dol_String *results; /* JSON of the result, then of each updated `mut` argument */
    uint32_t n;
} Job;

static void run(dol_Context *ctx, void *data)
{
    Job *j = data;
    const dol_Function *f = j->function;
    void **args = dol_alloc(ctx, (f->count + 1u) * sizeof *args);
    void *result = dol_alloc(ctx, f->result->size);
    dol_json_read_args(ctx, f->params, f->count, j->given, args);
    f->invoke(ctx, args, result);
    j->results = dol_alloc(ctx, (f->count + 1u) * sizeof *j->results);
    j->results[j->n++] = dol_json_write(ctx, f->result, result);
    for (uint32_t i = 0; i < f->count; i++)
        if (f->params[i].is_mut)
            j->results[j->n++] = dol_json_write(ctx, f->params[i].type, args[i]);
}

static EvalOutcome call(void *user, const HFunc *f, const Out *args, Out *results)
{
    JitCaller *c = user;
    compile(c, f);
    if (!c->engine)
        return EVAL_CANNOT;
    Job j = {.function = jit_engine_code(c->engine)->functions, .given = {args->data, args->len}};
    if (!jit_engine_run(c->engine, run, &j)) {
        dol_TrapKind why = jit_engine_trap(c->engine);
        bool limit = why == DOL_TRAP_STEPS || why == DOL_TRAP_MEMORY || why == DOL_TRAP_INPUT;
        return limit ? EVAL_CANNOT : EVAL_TRAPPED;
    }
    out_char(results, '[');
    for (uint32_t i = 0; i < j.n; i++) {
        out_str(results, i ? "," : "");
        out_bytes(results, j.results[i].data, j.results[i].len);
    }
    out_char(results, ']');
    return EVAL_RETURNED;
}

EvalFast jit_fast(JitCaller *c)
{
    return (EvalFast){.user = c, .steps = JIT_THRESHOLD_STEPS, .call = call};
}
