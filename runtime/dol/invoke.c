/* Calls functions by name, with values or JSON. */
#include "dol_inner.h"

const dol_Function *dol_find(const dol_Module *const *modules, uint32_t count, const char *name)
{
    for (uint32_t m = 0; m < count; m++)
        for (uint32_t i = 0; i < modules[m]->count; i++)
            if (strcmp(modules[m]->functions[i].name, name) == 0)
                return &modules[m]->functions[i];
    return NULL;
}

const dol_Type *dol_find_type(const dol_Module *const *modules, uint32_t count, const char *name)
{
    for (uint32_t m = 0; m < count; m++)
        for (uint32_t i = 0; i < modules[m]->type_count; i++)
            if (strcmp(modules[m]->types[i]->name, name) == 0)
                return modules[m]->types[i];
    return NULL;
}

typedef struct Invocation {
    dol_System *system;
    const dol_Function *function;
    void *const *given;
    dol_String text;
    void *result;
    dol_String *written; /* receives the result as JSON, or NULL */
} Invocation;

static DOL_OPTIONAL void *copy_argument(dol_Context *ctx, const dol_Type *type, const void *value)
{
    void *copy = dol_alloc(ctx, type->size);
    dol_copy(ctx, type, value, copy);
    return copy;
}

/* Fills `args` with pointers to the state, if any, and to the arguments. A method's arguments are
   deep-copied if they contain pointers, because they may point into the result of an earlier call.
   That memory could be freed while the result of this call still refers to it. */
static DOL_FLAT void take_args(dol_Context *ctx, const Invocation *v, bool json, void **args)
{
    uint32_t state = v->system != NULL;
    const dol_Param *params = state ? v->function->params + state : v->function->params;
    uint32_t count = v->function->count - state;
    if (state)
        args[0] = dol_state(ctx);
    if (json) {
        dol_json_read_args(ctx, params, count, v->text, args + state);
        return;
    }
    for (uint32_t i = 0; i < count; i++) {
        args[state + i] = v->given[i];
        if (!state || params[i].is_mut || !(params[i].type->flags & DOL_POINTS))
            continue;
        args[state + i] = copy_argument(ctx, params[i].type, v->given[i]);
    }
}

DOL_OPTIONAL void dol_check_args(dol_Context *ctx, const dol_Function *f, void *const *args)
{
    for (uint32_t i = dol_running(ctx) != NULL; i < f->count; i++) /* skip the state */
        if (f->params[i].type->flags & (DOL_VALIDATED | DOL_HAS_LAWS))
            dol_check_input(ctx, f->params[i].type, args[i]);
}

static DOL_FLAT void invoke(dol_Context *ctx, const Invocation *v, bool json)
{
    const dol_Function *f = v->function;
    void **args = dol_alloc(ctx, (f->count + 1u) * sizeof *args);
    take_args(ctx, v, json, args);
    dol_check_args(ctx, f, args);
    void *result = v->result ? v->result : dol_alloc(ctx, f->result->size);
    f->invoke(ctx, args, result);
    if (json && v->written)
        *v->written = dol_json_write(ctx, f->result, result);
}

/* There are two bodies so that a WebAssembly module that uses only this one has no JSON reader. */
static DOL_FLAT void invoke_values(dol_Context *ctx, void *data)
{
    invoke(ctx, data, false);
}

static DOL_FLAT void invoke_json(dol_Context *ctx, void *data)
{
    invoke(ctx, data, true);
}

static bool fits(const dol_System *system, const dol_Function *f)
{
    return system ? f->system == system->type : true;
}

bool dol_invoke(dol_Context *ctx, dol_System *system, const dol_Function *function,
                void *const *args, void *result)
{
    Invocation v = {system, function, args, {"", 0}, result, NULL};
    return fits(system, function) && dol_call(ctx, system, invoke_values, &v);
}

bool dol_invoke_json(dol_Context *ctx, dol_System *system, const dol_Function *function,
                     dol_String args, dol_String *result)
{
    Invocation v = {system, function, NULL, args, NULL, result};
    return fits(system, function) && dol_call(ctx, system, invoke_json, &v);
}

/* A trap frees the memory of the call, so the function works on copies of its `mut` arguments. Its
   outputs are copied again, because they can share strings with the arguments. The host's values
   are written last, when nothing can trap any more. */
static void invoke_unchecked(dol_Context *ctx, void *data)
{
    const Invocation *v = data;
    const dol_Function *f = v->function;
    void **args = dol_alloc(ctx, (f->count + 1u) * sizeof *args);
    void *result = dol_alloc(ctx, f->result->size);
    for (uint32_t i = 0; i < f->count; i++)
        args[i] =
            f->params[i].is_mut ? copy_argument(ctx, f->params[i].type, v->given[i]) : v->given[i];
    f->invoke(ctx, args, result);
    dol_copy(ctx, f->result, result, result);
    for (uint32_t i = 0; i < f->count; i++)
        if (f->params[i].is_mut)
            dol_copy(ctx, f->params[i].type, args[i], args[i]);
    for (uint32_t i = 0; i < f->count; i++)
        if (f->params[i].is_mut)
            memcpy(v->given[i], args[i], f->params[i].type->size);
    if (v->result)
        memcpy(v->result, result, f->result->size);
}

bool dol_try(dol_Context *ctx, const dol_Function *function, const void *const *args, void *result)
{
    Invocation v = {NULL, function, (void *const *)(uintptr_t)args, {"", 0}, result, NULL};
    return dol_call(ctx, NULL, invoke_unchecked, &v);
}

typedef struct Cloning {
    const dol_Type *type;
    const void *from;
    void *to;
} Cloning;

static void clone_value(dol_Context *ctx, void *data)
{
    const Cloning *c = data;
    memcpy(c->to, copy_argument(ctx, c->type, c->from), c->type->size);
}

bool dol_clone(dol_Context *ctx, const dol_Type *type, const void *from, void *to)
{
    Cloning cloning = {type, from, to};
    return dol_call(ctx, NULL, clone_value, &cloning);
}
