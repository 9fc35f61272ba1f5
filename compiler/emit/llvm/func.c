/* Functions: parameters, basic blocks, stack slots, prologue and epilogue. */
#include "emit/llvm/llvm.h"
#include "emit/personal.h"

#include "hir/order.h"
#include "hir/walk.h"

#include <stdio.h>

/* ---- instructions ---- */

static void open_block(LFunc *f)
{
    if (f->closed) /* code after a terminator is unreachable, but still needs a block */
        ll_begin_block(f, ll_label(f));
}

static void end_line(LFunc *f)
{
    if (f->location)
        out_printf(&f->body, ", !dbg !%u", f->location);
    out_char(&f->body, '\n');
}

static void add_text(LFunc *f, const char *fmt, va_list ap)
{
    char small[512];
    va_list again;
    va_copy(again, ap);
    int n = vsnprintf(small, sizeof small, fmt, ap);
    if (n >= 0 && (size_t)n < sizeof small)
        out_bytes(&f->body, small, (size_t)n);
    else
        out_str(&f->body, arena_vprintf(f->g->arena, fmt, again));
    va_end(again);
}

LVal ll_emit(LFunc *f, const char *fmt, ...)
{
    va_list ap;
    open_block(f);
    LVal v = arena_printf(f->g->arena, "%%%u", f->next++);
    out_printf(&f->body, "  %s = ", v);
    va_start(ap, fmt);
    add_text(f, fmt, ap);
    va_end(ap);
    end_line(f);
    return v;
}

void ll_emit_void(LFunc *f, const char *fmt, ...)
{
    va_list ap;
    open_block(f);
    out_str(&f->body, "  ");
    va_start(ap, fmt);
    add_text(f, fmt, ap);
    va_end(ap);
    end_line(f);
}

uint32_t ll_label(LFunc *f)
{
    return ++f->blocks;
}

void ll_begin_block(LFunc *f, uint32_t label)
{
    if (!f->closed)
        ll_jump(f, label);
    out_printf(&f->body, "b%u:\n", label);
    f->block = label;
    f->closed = false;
}

void ll_jump(LFunc *f, uint32_t label)
{
    if (f->closed)
        return;
    ll_emit_void(f, "br label %%b%u", label);
    f->closed = true;
}

void ll_branch(LFunc *f, LVal cond, uint32_t yes, uint32_t no)
{
    ll_emit_void(f, "br i1 %s, label %%b%u, label %%b%u", cond, yes, no);
    f->closed = true;
}

void ll_unreachable(LFunc *f)
{
    ll_emit_void(f, "unreachable");
    f->closed = true;
}

LVal ll_current_block(LFunc *f)
{
    open_block(f);
    return f->block ? arena_printf(f->g->arena, "%%b%u", f->block) : "%entry";
}

uint32_t ll_branch_unlikely(LFunc *f, LVal cond)
{
    uint32_t bad = ll_label(f), good = ll_label(f);
    ll_branch(f, cond, bad, good);
    ll_begin_block(f, bad);
    return good;
}

void ll_continue_at(LFunc *f, uint32_t label)
{
    if (!f->closed)
        ll_unreachable(f);
    ll_begin_block(f, label);
}

/* ---- stack slots ---- */

LVal ll_alloca(LFunc *f, uint32_t size, uint32_t align)
{
    LVal v = arena_printf(f->g->arena, "%%v%u", ++f->blocks);
    f->g->frames += size;
    out_printf(&f->slots, "  %s = alloca [%u x i8], align %u\n", v, size, align);
    return v;
}

LVal ll_temp(LFunc *f, uint32_t size)
{
    uint32_t i = 0;
    size = (size + 7u) & ~7u;
    while (i < f->temps.len && (f->temps.data[i].busy || f->temps.data[i].size != size))
        i++;
    if (i == f->temps.len) {
        LSlot slot = {ll_alloca(f, size, 8), size, false};
        vec_push(f->g->arena, &f->temps, slot);
    }
    f->temps.data[i].busy = true;
    vec_push(f->g->arena, &f->busy, i);
    return f->temps.data[i].at;
}

void ll_temps_end(LFunc *f, uint32_t before)
{
    while (f->busy.len > before)
        f->temps.data[f->busy.data[--f->busy.len]].busy = false;
}

/* ---- functions with the C calling convention ---- */

static LVal add_param(LFunc *f, const char *type, const char *name)
{
    out_printf(&f->head, "%s%s %%%s", f->first ? "" : ", ", type, name);
    f->first = false;
    return arena_printf(f->g->arena, "%%%s", name);
}

LVal ll_param(LFunc *f, const char *type, const char *name)
{
    f->regs.integers--;
    return add_param(f, type, name);
}

/* Adds a parameter that arrives in registers, spills it to a stack slot, and returns the slot. */
static LVal gather(LFunc *f, const HType *t, const LPass *p, const char *name)
{
    const Layout *l = ll_layout(f->g, t);
    LVal at = ll_alloca(f, l->size, l->align), all = NULL;
    const char *array = arena_printf(f->g->arena, "[%u x %s]", p->n, ll_part_type(&p->parts[0]));
    if (p->how == L_ARRAY)
        all = add_param(f, array, name);
    for (uint32_t i = 0; i < p->n; i++) {
        const char *part = arena_printf(f->g->arena, "%s.%u", name, i);
        LVal v = all ? ll_emit(f, "extractvalue %s %s, %u", array, all, i)
                     : add_param(f, ll_part_type(&p->parts[i]), part);
        ll_store_part(f, at, &p->parts[i], v);
    }
    return at;
}

LVal ll_param_value(LFunc *f, const HType *t, const char *name)
{
    LGen *g = f->g;
    LPass p = ll_pass(g, t, &f->regs);
    HTypeKind k = ll_kind(g, t);
    if (p.how == L_SCALAR) {
        const char *type = k == HT_UNIT ? "i8" : ll_scalar_type(k);
        return add_param(f, arena_printf(g->arena, "%s %s", type, ll_extension(g, t)), name);
    }
    if (k <= HT_F64)
        return ll_from_register(f, k, &p.parts[0], add_param(f, ll_part_type(&p.parts[0]), name));
    if (p.how == L_COPY)
        return add_param(f, ll_copy_type(g, ll_layout(g, t)->size), name);
    return p.how == L_POINTER ? add_param(f, "ptr", name) : gather(f, t, &p, name);
}

LFunc ll_open(LGen *g, const char *linkage, const char *name, const HType *result)
{
    LFunc f = {.g = g, .first = true, .regs = ll_registers(g), .type = result};
    f.pass = ll_result(g, result);
    f.head.arena = g->arena;
    ll_is_new(g, name);
    out_printf(&f.head, "define %s %s %s %s(", g->options->entry ? "internal" : linkage,
               f.pass.how == L_SCALAR ? ll_extension(g, result) : "",
               ll_result_type(g, &f.pass, result), name);
    if (f.pass.how == L_POINTER) {
        f.result = add_param(&f,
                             arena_printf(g->arena, "ptr noalias sret([%u x i8]) align %u",
                                          ll_layout(g, result)->size, ll_layout(g, result)->align),
                             "result");
        f.regs.integers -= g->arch != L_AARCH64;
    } else if (f.pass.how == L_PARTS) {
        f.result = ll_alloca(&f, ll_layout(g, result)->size, ll_layout(g, result)->align);
    }
    ll_param(&f, "ptr", "ctx");
    return f;
}

void ll_begin(LFunc *f)
{
    out_str(&f->head, ")");
}

void ll_return(LFunc *f, LVal number)
{
    const LPass *p = &f->pass;
    if (p->how == L_NOTHING || p->how == L_POINTER) {
        ll_emit_void(f, "ret void");
    } else if (p->how == L_SCALAR) {
        ll_emit_void(f, "ret %s %s", ll_scalar_type(ll_kind(f->g, f->type)), number);
    } else {
        const char *type = ll_result_type(f->g, p, f->type);
        LVal all = p->n > 1 ? "undef" : ll_load_part(f, f->result, &p->parts[0]);
        for (uint32_t i = 0; p->n > 1 && i < p->n; i++) {
            LVal v = ll_load_part(f, f->result, &p->parts[i]);
            all = ll_emit(f, "insertvalue %s %s, %s %s, %u", type, all, ll_part_type(&p->parts[i]),
                          v, i);
        }
        ll_emit_void(f, "ret %s %s", type, all);
    }
    f->closed = true;
}

/* LLVM's optimisation time is quadratic in the number of blocks. A function above these limits is
 * therefore not optimised, and the whole module then uses unoptimised code generation. For
 * comparison, the largest function in specs/enr has about 100 blocks. */
enum { MANY_INSTRUCTIONS = 50000, MANY_BLOCKS = 5000 };

void ll_close(LFunc *f)
{
    Out *o = &f->g->code;
    bool large = f->next > MANY_INSTRUCTIONS || f->blocks > MANY_BLOCKS;
    f->g->large |= large;
    if (!f->closed)
        ll_unreachable(f);
    out_bytes(o, f->head.data, f->head.len);
    out_str(o, large ? " #2" : " #0");
    if (f->scope)
        out_printf(o, " !dbg !%u", f->scope);
    out_str(o, " {\nentry:\n");
    out_bytes(o, f->slots.data ? f->slots.data : "", f->slots.len);
    out_bytes(o, f->body.data, f->body.len);
    out_str(o, "}\n\n");
    out_free(&f->slots);
    out_free(&f->body);
}

/* ---- DOL functions ---- */

bool ll_by_pointer(const LGen *g, const HType *t)
{
    return c_info(&g->c, t)->by_pointer;
}

LVal ll_func(LGen *g, HFunc *fn)
{
    if (!g->requested[fn->id]) {
        g->requested[fn->id] = true;
        vec_push(g->arena, &g->todo, fn);
    }
    return arena_printf(g->arena, "@%s", g->c.funcs[fn->id].name);
}

static uint32_t first_param(const HFunc *fn)
{
    return fn->kind == HF_CLOSURE ? fn->ncaptures : 0;
}

/* Adds a closure's environment parameter, and binds the captured variables to its fields. */
static void take_captures(LFunc *f)
{
    uint32_t size;
    HFunc *fn = f->fn;
    LVal env = ll_param(f, "ptr", "env");
    const uint32_t *at = layout_locals(&f->g->layouts, fn->locals.data, fn->ncaptures, &size);
    for (uint32_t i = 0; i < fn->ncaptures; i++) {
        HTypeKind k = ll_kind(f->g, fn->locals.data[i]->type);
        LVal from = ll_offset(f, env, at[i]);
        f->homes[i] =
            k > HT_F64 ? (LHome){HOME_POINTER, from} : (LHome){HOME_VALUE, ll_load(f, k, from)};
    }
}

static void take_params(LFunc *f)
{
    HFunc *fn = f->fn;
    if (fn->kind == HF_CLOSURE)
        take_captures(f);
    for (uint32_t i = first_param(fn); i < fn->nparams; i++) {
        const HLocal *l = fn->locals.data[i];
        const char *name = arena_printf(f->g->arena, "p%u", i);
        LHome *h = &f->homes[i];
        if (l->kind == HL_REF || ll_by_pointer(f->g, l->type))
            *h = (LHome){HOME_POINTER, ll_param(f, "ptr", name)};
        else if (ll_in_memory(f->g, l->type))
            *h = (LHome){HOME_FRAME, ll_param_value(f, l->type, name)};
        else
            *h = (LHome){HOME_VALUE, ll_param_value(f, l->type, name)};
    }
}

/* Adds the parameters of a function that libdol calls through untyped pointers (a constraint or an
   aggregate). The first is a pointer to the value. If the result is not a Bool, a pointer to the
   result follows. */
static void take_untyped(LFunc *f)
{
    HTypeKind k = ll_kind(f->g, f->fn->locals.data[0]->type);
    LVal at = ll_param(f, "ptr", "value");
    if (c_gives_by_pointer(f->fn))
        f->result = ll_param(f, "ptr", "result");
    f->homes[0] = k > HT_F64 ? (LHome){HOME_POINTER, at} : (LHome){HOME_VALUE, ll_load(f, k, at)};
}

/* ---- prologue and epilogue: call depth, rollback, laws ---- */

/* Sizes of dol_Mark and dol_LawFrame in bytes. On i386 these sizes are only upper bounds. */
enum { MARK_SIZE = 32, LAW_FRAME_SIZE = 32 };

typedef struct Prologue {
    const HSystem *lawful;
    LVal laws, mark;
    LVal *before; /* for rollback: the value on entry of each by-reference parameter */
    bool recursive;
} Prologue;

static const char *runtime(LGen *g, const char *name, const char *params)
{
    ll_declare(g, arena_printf(g->arena, "declare void @%s(%s)", name, params));
    return name;
}

static void open_atomic(LFunc *f, Prologue *a)
{
    LGen *g = f->g;
    a->mark = ll_alloca(f, MARK_SIZE, 8);
    a->before = ARENA_ARRAY(g->arena, LVal, f->fn->nparams + 1);
    const char *params = "ptr sret([32 x i8]) align 8, ptr";
    ll_emit_void(f, "call void @%s(ptr sret([32 x i8]) align 8 %s, ptr %%ctx)",
                 runtime(g, "dol_mark", params), a->mark);
    for (uint32_t i = 0; i < f->fn->nparams; i++) {
        const HLocal *l = f->fn->locals.data[i];
        if (l->kind != HL_REF)
            continue;
        a->before[i] = ll_alloca(f, ll_layout(g, l->type)->size, 8);
        ll_copy(f, a->before[i], f->homes[i].at, l->type);
    }
}

/* Emits a call to `name`, which is dol_keep or dol_rollback. Both take the savepoint (dol_Mark) by
   value. */
static void end_mark(LFunc *f, const Prologue *a, const char *name)
{
    bool copy = f->g->arch == L_X86_64 || f->g->arch == L_I386;
    const char *type = copy ? ll_copy_type(f->g, MARK_SIZE) : "ptr";
    runtime(f->g, name, arena_printf(f->g->arena, "ptr, %s", type));
    ll_emit_void(f, "call void @%s(ptr %%ctx, %s %s)", name, type, a->mark);
}

static void close_atomic(LFunc *f, const Prologue *a)
{
    const HType *t = f->fn->result;
    uint32_t keep = ll_label(f), undo = ll_label(f), done = ll_label(f);
    if (t->kind == HT_VARIANT && t->variant_origin == HV_RESULT) {
        ll_branch(f, ll_load(f, HT_BOOL, f->result), keep, undo);
        ll_begin_block(f, undo);
        end_mark(f, a, "dol_rollback");
        for (uint32_t i = 0; i < f->fn->nparams; i++)
            if (a->before[i])
                ll_copy(f, f->homes[i].at, a->before[i], f->fn->locals.data[i]->type);
        ll_jump(f, done);
    }
    ll_begin_block(f, keep);
    end_mark(f, a, "dol_keep");
    ll_begin_block(f, done);
}

static void emit_prologue(LFunc *f, Prologue *a)
{
    LGen *g = f->g;
    *a = (Prologue){.lawful = hir_lawful(g->hp, f->fn),
                    .recursive = g->c.funcs[f->fn->id].recursive};
    if (a->lawful && f->fn->kind == HF_SYSTEM) {
        a->laws = ll_alloca(f, LAW_FRAME_SIZE, 8);
        ll_emit_void(f, "call void @%s(ptr %%ctx, ptr %s, ptr %s, ptr %s)",
                     runtime(g, "dol_laws_begin", "ptr, ptr, ptr, ptr"), a->laws,
                     ll_laws(g, a->lawful), f->homes[0].at);
    }
    if (f->fn->is_atomic)
        open_atomic(f, a);
    g->recursive |= a->recursive;
    if (a->recursive)
        ll_emit_void(f, "call void %s(ptr %%ctx, ptr %s)", ll_helper(g, "enter"),
                     ll_location(g, f->fn->span));
    if (!a->lawful && !f->fn->is_atomic && !a->recursive)
        return;
    f->end = ll_label(f);
    if (!f->result && f->type->kind != HT_UNIT)
        f->result = ll_alloca(f, ll_layout(g, f->type)->size, 8);
}

static void emit_epilogue(LFunc *f, const Prologue *a)
{
    LGen *g = f->g;
    ll_begin_block(f, f->end);
    if (a->recursive)
        ll_emit_void(f, "call void %s(ptr %%ctx)", ll_helper(g, "leave"));
    if (f->fn->is_atomic)
        close_atomic(f, a);
    if (a->laws)
        ll_emit_void(f, "call void @%s(ptr %%ctx, ptr %s, ptr %s)",
                     runtime(g, "dol_laws_end", "ptr, ptr, ptr"), a->laws, f->homes[0].at);
    else if (a->lawful)
        ll_emit_void(f, "call void @%s(ptr %%ctx, ptr %s, ptr %s)",
                     runtime(g, "dol_laws_made", "ptr, ptr, ptr"), ll_laws(g, a->lawful),
                     f->result);
    LVal number = f->pass.how == L_SCALAR ? ll_load(f, ll_kind(g, f->type), f->result) : NULL;
    ll_return(f, number);
}

static void trap_at_end(LFunc *f)
{
    LCall c = ll_call(f, hir_type(f->g->hp, HT_UNIT), NULL);
    ll_arg(&c, "i32", arena_printf(f->g->arena, "%u", HTRAP_UNREACHABLE));
    ll_arg(&c, "ptr", ll_location(f->g, f->fn->span));
    ll_call_trap(&c, "dol_trap");
}

void ll_function(LGen *g, HFunc *fn)
{
    const CFunc *c = &g->c.funcs[fn->id];
    HType *unit = hir_type(g->hp, HT_UNIT);
    LFunc f = ll_open(g, c->is_private ? "internal" : "", ll_func(g, fn),
                      c_gives_by_pointer(fn) ? unit : fn->result);
    Prologue prologue;
    f.fn = fn;
    f.homes = ARENA_ARRAY(g->arena, LHome, fn->locals.len + 1); /* one spare entry */
    f.alias_of = hir_aliases(g->hp, fn);
    hir_mark_mutable(fn);
    hir_follow_aliases(g->hp, fn);
    ll_source(&f, fn->span);
    if (c->untyped)
        take_untyped(&f);
    else
        take_params(&f);
    ll_begin(&f);
    for (uint32_t i = 0; i < fn->nparams; i++)
        ll_variable(&f, fn->locals.data[i], i + 1);
    ll_count(&f, fn->span);
    emit_prologue(&f, &prologue);
    ll_block(&f, emit_body(g->hp, fn));
    if (!f.closed && fn->result->kind == HT_UNIT)
        f.end ? ll_jump(&f, f.end) : ll_return(&f, NULL);
    else if (!f.closed)
        trap_at_end(&f);
    if (f.end)
        emit_epilogue(&f, &prologue);
    ll_close(&f);
}
