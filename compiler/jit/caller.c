#include "jit/caller.h"

#include "dol/dol_inner.h"
#include "jit/machine.h"

#include <stdlib.h>

enum {
    PAYS = 2000000,     /* steps; making the code of a small function takes about as long */
    MOST_CODE = 1 << 20 /* bytes of LLVM's text, for which it needs about a second */
};

struct JitCaller {
    JitProgram *finished; /* NULL after it has been called */
    void *user;
    HProgram *program;     /* what it returned */
    const HFunc *function; /* the one that was called last */
    JitMachine *machine;   /* its code, or NULL if there can be none */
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
    jit_machine_free(c->machine);
    free(c);
}

/* Whether the arguments and the result can be written as JSON, and nothing leaves the program. */
static bool is_suitable(const HFunc *f)
{
    if (f->effects & (HEFF_HOST | HEFF_EMITS) || f->result->has_fun)
        return false;
    for (uint32_t i = 0; i < f->nparams; i++)
        if (f->locals.data[i]->type->has_fun)
            return false;
    return true;
}

static void choose(JitCaller *c, const HFunc *f)
{
    EmitEntry entry = {.most = MOST_CODE};
    if (f == c->function)
        return;
    jit_machine_free(c->machine);
    c->function = f;
    c->machine = NULL;
    if (c->finished)
        c->program = c->finished(c->user);
    c->finished = NULL;
    HProgram *p = c->program;
    HFunc *same = p ? eval_find(p, f->name) : NULL;
    if (!same || !is_suitable(same))
        return;
    vec_push(p->arena, &entry.called, same);
    c->machine = jit_machine_new(p, &entry);
}

typedef struct Job {
    const dol_Function *function;
    dol_String given;
    dol_String *results; /* the result and the new values of `mut` arguments */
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
    choose(c, f);
    if (!c->machine)
        return EVAL_CANNOT;
    Job j = {.function = jit_machine_code(c->machine)->functions, .given = {args->data, args->len}};
    if (!jit_machine_run(c->machine, run, &j)) {
        dol_TrapKind why = jit_machine_trap(c->machine);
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
    return (EvalFast){.user = c, .steps = PAYS, .call = call};
}
