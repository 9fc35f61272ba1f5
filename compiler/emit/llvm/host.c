/* Host functions. Each gets a stub that calls through the table that the host registered with the
   context (see emit/c/host.c). */
#include "emit/llvm/llvm.h"

#include <string.h>

static uint32_t unit_of(const LGen *g, const HHost *h)
{
    return c_unit_of(&g->c, h->module);
}

static LVal key_of(LGen *g, const HHost *h)
{
    return arena_printf(g->arena, "@%s",
                        c_derived(&g->c, g->c.units[unit_of(g, h)].cname, "host_key"));
}

/* Returns the function's byte offset in the host's table, whose first member is a user pointer. */
static uint32_t member_of(const LGen *g, const HHost *h)
{
    uint32_t before = 1;
    for (uint32_t i = 0; g->hp->hosts.data[i] != h; i++)
        before += unit_of(g, g->hp->hosts.data[i]) == unit_of(g, h);
    return before * g->word;
}

static void pass(LCall *c, const HType *t, LVal v)
{
    if (ll_by_pointer(c->f->g, t))
        ll_arg(c, "ptr", v);
    else
        ll_arg_value(c, t, v);
}

/* Calls the host function through `table`. `values` has one operand per parameter. */
static LVal call_table(LFunc *f, const HHost *h, LVal table, const LVal *values, LVal to)
{
    LVal user = ll_emit(f, "load ptr, ptr %s", table);
    LVal callee = ll_emit(f, "load ptr, ptr %s", ll_offset(f, table, member_of(f->g, h)));
    LCall c = ll_call_plain(f, h->result, to);
    ll_arg(&c, "ptr", user);
    ll_arg(&c, "ptr", "%ctx");
    for (uint32_t i = 0; i < h->params.len; i++)
        pass(&c, h->params.data[i].type, values[i]);
    return ll_call_end(&c, callee);
}

static const LVal *take_params(LFunc *f, const HHost *h)
{
    LVal *values = ARENA_ARRAY(f->g->arena, LVal, h->params.len + 1);
    for (uint32_t i = 0; i < h->params.len; i++) {
        const HType *t = h->params.data[i].type;
        const char *name = arena_printf(f->g->arena, "p%u", i);
        values[i] = ll_by_pointer(f->g, t) ? ll_param(f, "ptr", name) : ll_param_value(f, t, name);
    }
    return values;
}

static void key_args(LCall *c, const HHost *h)
{
    LGen *g = c->f->g;
    ll_arg(c, "ptr", key_of(g, h));
    ll_arg(c, "ptr", ll_string(g, h->module, strlen(h->module)));
    ll_arg(c, "ptr", ll_location(g, h->span));
}

/* Validates and deep-copies the result of a host function. The host is not trusted, and the
   result's memory belongs to the host. */
static void take_result(LFunc *f, const HHost *h, LVal at)
{
    LGen *g = f->g;
    const HType *unit = hir_type(g->hp, HT_UNIT);
    if (h->result->validated) {
        LCall valid = ll_call(f, hir_type(g->hp, HT_BOOL), NULL);
        ll_arg(&valid, "ptr", ll_desc(g, h->result));
        ll_arg(&valid, "ptr", at);
        LVal v = ll_call_runtime(&valid, "dol_valid");
        uint32_t good = ll_branch_unlikely(f, ll_emit(f, "xor i1 %s, true", v));
        LCall trap = ll_call(f, unit, NULL);
        ll_arg(&trap, "ptr", ll_desc(g, h->result));
        ll_arg(&trap, "ptr", at);
        ll_arg(&trap, "ptr", ll_location(g, h->span));
        ll_call_trap(&trap, "dol_trap_invalid");
        ll_continue_at(f, good);
    }
    if (ll_layout(g, h->result)->points) {
        LCall copy = ll_call(f, unit, NULL);
        ll_arg(&copy, "ptr", ll_desc(g, h->result));
        ll_arg(&copy, "ptr", at);
        ll_arg(&copy, "ptr", at);
        ll_call_runtime(&copy, "dol_copy");
    }
}

static void define_call(LGen *g, const HHost *h, LVal name)
{
    HTypeKind k = ll_kind(g, h->result);
    LFunc f = ll_open(g, "", name, h->result);
    const LVal *values = take_params(&f, h);
    ll_begin(&f);
    LCall given = ll_call(&f, ll_address_type(g), NULL);
    key_args(&given, h);
    LVal table = ll_emit(&f, "inttoptr %s %s to ptr", g->size, ll_call_runtime(&given, "dol_host"));
    LVal v = call_table(&f, h, table, values, f.result);
    if (k <= HT_F64 && k != HT_UNIT) {
        LVal at = f.result ? f.result : ll_temp(&f, 8);
        ll_store_scalar(&f, k, at, v);
        take_result(&f, h, at);
    } else if (k != HT_UNIT) {
        take_result(&f, h, f.result);
    }
    ll_return(&f, v);
    ll_close(&f);
}

/* ---- effects, which are queued until the outermost call succeeds ---- */

static const uint32_t *argument_offsets(LGen *g, const HHost *h, uint32_t *size)
{
    uint32_t *offsets = ARENA_ARRAY(g->arena, uint32_t, h->params.len + 1);
    uint32_t end = 0, align = 1;
    for (uint32_t i = 0; i < h->params.len; i++)
        offsets[i] = layout_place(&g->layouts, h->params.data[i].type, &end, &align);
    *size = end ? end : 1;
    return offsets;
}

/* Defines send(ctx, table, args), which delivers a queued effect to the host. */
static LVal define_send(LGen *g, const HHost *h)
{
    uint32_t size;
    const uint32_t *offsets = argument_offsets(g, h, &size);
    LVal name = arena_printf(g->arena, "@%s", c_derived(&g->c, g->c.hosts[h->id].name, "send"));
    LVal *values = ARENA_ARRAY(g->arena, LVal, h->params.len + 1);
    LFunc f = ll_open(g, "internal", name, hir_type(g->hp, HT_UNIT));
    LVal table = ll_param(&f, "ptr", "table"), args = ll_param(&f, "ptr", "args");
    ll_begin(&f);
    for (uint32_t i = 0; i < h->params.len; i++) {
        const HType *t = h->params.data[i].type;
        LVal at = ll_offset(&f, args, offsets[i]);
        bool address = ll_by_pointer(g, t) || ll_in_memory(g, t);
        values[i] = address ? at : ll_load(&f, ll_kind(g, t), at);
    }
    call_table(&f, h, table, values, NULL);
    ll_return(&f, NULL);
    ll_close(&f);
    return name;
}

static void define_effect(LGen *g, const HHost *h, LVal name)
{
    uint32_t size;
    const uint32_t *offsets = argument_offsets(g, h, &size);
    LVal send = define_send(g, h);
    LFunc f = ll_open(g, "", name, h->result);
    const LVal *values = take_params(&f, h);
    ll_begin(&f);
    LVal args = ll_temp(&f, size);
    for (uint32_t i = 0; i < h->params.len; i++) {
        const HType *t = h->params.data[i].type;
        LVal at = ll_offset(&f, args, offsets[i]);
        if (ll_by_pointer(g, t) || ll_in_memory(g, t))
            ll_copy(&f, at, values[i], t);
        else
            ll_store_scalar(&f, ll_kind(g, t), at, values[i]);
    }
    LCall c = ll_call(&f, hir_type(g->hp, HT_UNIT), NULL);
    key_args(&c, h);
    ll_arg(&c, "ptr", send);
    ll_arg(&c, "ptr", args);
    ll_arg(&c, g->size, arena_printf(g->arena, "%u", size));
    ll_call_runtime(&c, "dol_effect");
    ll_return(&f, NULL);
    ll_close(&f);
}

LVal ll_host(LGen *g, const HHost *h)
{
    return arena_printf(g->arena, "@%s", g->c.hosts[h->id].name);
}

void ll_hosts(LGen *g)
{
    for (uint32_t i = 0; i < g->hp->hosts.len; i++) {
        const HHost *h = g->hp->hosts.data[i];
        const char *key = key_of(g, h), *text = g->c.units[unit_of(g, h)].cname;
        if (ll_is_new(g, key))
            out_printf(&g->globals, "%s = constant [%zu x i8] c\"%s\\00\"\n", key, strlen(text) + 1,
                       text);
        if (h->is_effect)
            define_effect(g, h, ll_host(g, h));
        else
            define_call(g, h, ll_host(g, h));
    }
}
