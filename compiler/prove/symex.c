/* The core of symbolic execution: states, places, obligations and calls. */
#include "prove/symex.h"

#include "hir/walk.h"

#include <assert.h>
#include <string.h>

enum { MAX_CALL_DEPTH = 40, MAX_STATEMENTS = 200000 };
/* Budgets in units of f_work; 10 million take about a second. Execution with unrolled loops gets
   less, because it is only the fallback after an unbounded proof has failed. */
enum { MAX_WORK = 16000000, MAX_WORK_UNROLLED = 2000000 };

SymExec *symex_new(HProgram *p, Arena *a, uint32_t unroll)
{
    SymExec *ex = ARENA_NEW(a, SymExec);
    ex->syms = (SVals){.version = "", .f = formulas_new(a), .arena = a, .program = p};
    ex->program = p;
    ex->session = p->session;
    ex->unroll = unroll;
    ex->stmts_left = MAX_STATEMENTS;
    ex->max_work = unroll ? MAX_WORK_UNROLLED : MAX_WORK;
    ex->state.path_cond = f_bool(ex->syms.f, true);
    return ex;
}

void symex_assume(SymExec *ex, const Formula *condition)
{
    ex->state.path_cond = f_and(ex->syms.f, ex->state.path_cond, condition);
}

bool symex_is_reachable(const SymExec *ex)
{
    return !f_is_false(ex->state.path_cond);
}

/* ---- states ---------------------------------------------------------------------------------- */

static void state_resize(SymExec *ex, uint32_t len)
{
    while (ex->state.len < len)
        vec_push(ex->syms.arena, &ex->state, ((Slot){NULL, NULL}));
    ex->state.len = len;
}

SymState state_copy(SymExec *ex, const SymState *s)
{
    SymState c = {.path_cond = s->path_cond, .len = s->len, .cap = s->len};
    c.data = ARENA_ARRAY(ex->syms.arena, Slot, s->len);
    if (s->len)
        memcpy(c.data, s->data, s->len * sizeof *c.data);
    return c;
}

SymState state_merge(SymExec *ex, const SymState *a, const SymState *b)
{
    if (f_is_false(a->path_cond) || f_is_false(b->path_cond))
        return f_is_false(a->path_cond) ? *b : *a;
    const Formula *cond = f_without_prefix(ex->syms.f, a->path_cond, b->path_cond);
    SymState out = state_copy(ex, a->len < b->len ? a : b);
    out.path_cond = f_or(ex->syms.f, a->path_cond, b->path_cond);
    for (uint32_t i = 0; i < out.len; i++) {
        const SVal *x = a->data[i].value, *y = b->data[i].value;
        out.data[i].value = x && y ? sym_ite(&ex->syms, cond, x, y) : x ? x : y;
        out.data[i].place = a->data[i].place ? a->data[i].place : b->data[i].place;
    }
    return out;
}

const Place *symex_slot(SymExec *ex, const SVal *value)
{
    Place *p = ARENA_NEW(ex->syms.arena, Place);
    p->slot = ex->state.len;
    vec_push(ex->syms.arena, &ex->state, ((Slot){value, NULL}));
    return p;
}

/* ---- places -------------------------------------------------------------------------------- */

static const SVal *step_read(SymExec *ex, const SVal *v, const StepTo *s)
{
    if (s->kind == TO_PART)
        return sym_part(&ex->syms, v, s->index);
    return s->kind == TO_ENTRY ? sym_entry(&ex->syms, v, s->key) : sym_element(&ex->syms, v, s->at);
}

const SVal *place_read(SymExec *ex, const Place *p)
{
    const SVal *v = ex->state.data[p->slot].value;
    assert(v);
    for (uint32_t i = 0; i < p->steps.len; i++)
        v = step_read(ex, v, &p->steps.data[i]);
    return v;
}

static const SVal *step_write(SymExec *ex, const SVal *v, const Place *p, uint32_t i,
                              const SVal *new)
{
    if (i == p->steps.len)
        return new;
    const StepTo *s = &p->steps.data[i];
    const SVal *part = step_write(ex, step_read(ex, v, s), p, i + 1, new);
    return s->kind == TO_PART    ? sym_with_part(&ex->syms, v, s->index, part)
           : s->kind == TO_ENTRY ? sym_with_entry(&ex->syms, v, s->key, part)
                                 : sym_with_element(&ex->syms, v, s->at, part);
}

void place_write(SymExec *ex, const Place *p, const SVal *v)
{
    Slot *slot = &ex->state.data[p->slot];
    const SVal *new = p->steps.len ? step_write(ex, slot->value, p, 0, v) : v;
    ex->state.data[p->slot].value = new;
}

static void add_step(SymExec *ex, Place *p, StepTo s)
{
    vec_push(ex->syms.arena, &p->steps, s);
}

const SVal *symex_key(SymExec *ex, const SVal *map, const SVal *position)
{
    const SVal *key = position->key;
    if (!key && position->type->kind == HT_I64) {
        key = sym_fresh(&ex->syms, sym_key_type(map->type), "found");
        key = map->valid ? sym_marked_valid(&ex->syms, key) : key;
    }
    key = key ? key : sym_key_at(&ex->syms, map, position->value);
    symex_assume(ex, sym_has(&ex->syms, map, key));
    return key;
}

Place symex_place(SymExec *ex, HExpr *e)
{
    Place p = {0};
    switch (e->kind) {
    case HX_LOCAL: {
        uint32_t slot = ex->frame->first + e->local->index;
        const Place *named = ex->state.data[slot].place;
        if (!named) {
            p.slot = slot;
            return p;
        }
        p.slot = named->slot;
        for (uint32_t i = 0; i < named->steps.len; i++)
            add_step(ex, &p, named->steps.data[i]);
        return p;
    }
    case HX_FIELD:
        p = symex_place(ex, e->field.base);
        add_step(ex, &p, (StepTo){.kind = TO_PART, .index = e->field.index});
        return p;
    case HX_PAYLOAD:
        p = symex_place(ex, e->payload.base);
        add_step(ex, &p,
                 (StepTo){.kind = TO_PART,
                          .index = payload_index(e->payload.base->type, e->payload.case_,
                                                 e->payload.index)});
        return p;
    case HX_ELEM: {
        p = symex_place(ex, e->elem.base);
        const SVal *list = place_read(ex, &p);
        const Formula *at = symex_expr(ex, e->elem.index)->value;
        if (!e->elem.unchecked)
            symex_trap(ex, HTRAP_INDEX, e->span, f_le(ex->syms.f, sym_length(&ex->syms, list), at));
        add_step(ex, &p, (StepTo){.kind = TO_ELEMENT, .at = at});
        return p;
    }
    case HX_SLOT: {
        p = symex_place(ex, e->slot.base);
        const SVal *map = place_read(ex, &p), *position = symex_expr(ex, e->slot.index);
        add_step(ex, &p, (StepTo){.kind = TO_ENTRY, .key = symex_key(ex, map, position)});
        return p;
    }
    default: break;
    }
    /* Any other expression, such as a call, is evaluated into a temporary slot. */
    return *symex_slot(ex, symex_expr(ex, e));
}

/* ---- traps --------------------------------------------------------------------------------- */

/* Whether a trap in this frame is reported when the callee is verified, and so need not be reported
   at the call site. That requires valid arguments: a value that is being modified field by field
   can be temporarily invalid, and cause traps that the callee's proof does not cover. */
static bool is_reported_in_callee(const SymExec *ex, const Activation *fr)
{
    return fr->assumptions_met && is_subject(ex->program, fr->fn);
}

static void add_obligation(SymExec *ex, Obligation g, const Formula *bad)
{
    const Formula *path_cond = f_and(ex->syms.f, ex->state.path_cond, bad);
    for (uint32_t i = 0; i < ex->obligations.len; i++) {
        Obligation *old = &ex->obligations.data[i];
        if (old->trap != g.trap || old->span.lo != g.span.lo || old->span.hi != g.span.hi ||
            old->constraint != g.constraint || old->law != g.law)
            continue;
        old->path_cond = f_or(ex->syms.f, old->path_cond, path_cond);
        return;
    }
    g.path_cond = path_cond;
    vec_push(ex->syms.arena, &ex->obligations, g);
}

void symex_trap_with(SymExec *ex, Obligation g, const Formula *bad)
{
    const Activation *owner = ex->frame;
    if (f_is_false(ex->state.path_cond))
        return;
    /* The caller is responsible for a precondition. The outermost function's is assumed. */
    if (owner && g.trap == HTRAP_REQUIRES) {
        g.span = owner->called_at;
        owner = owner->outer;
    }
    while (owner && owner->outer && !is_reported_in_callee(ex, owner)) {
        g.span = owner->called_at;
        owner = owner->outer;
    }
    bool is_first = !ex->frame || (owner && !owner->outer);
    if (is_first && !ex->silent)
        add_obligation(ex, g, bad);
    symex_assume(ex, f_not(ex->syms.f, bad));
}

void symex_trap(SymExec *ex, HTrap trap, Span at, const Formula *bad)
{
    symex_trap_with(ex, (Obligation){.trap = trap, .span = at}, bad);
}

/* ---- calls --------------------------------------------------------------------------------- */

static void look_for_loop(void *user, HBlock *b)
{
    bool *found = user;
    for (uint32_t i = 0; i < b->stmts.len && !*found; i++) {
        HStmt *s = b->stmts.data[i];
        *found = s->kind == HS_LOOP || s->kind == HS_RANGE;
        if (!*found)
            hir_stmt_blocks(s, look_for_loop, found);
    }
}

static bool has_loop(SymExec *ex, HFunc *f)
{
    static const char yes = 1, no = 0;
    const char *known = map_get(&ex->loops, map_key(f));
    if (!known) {
        bool found = false;
        look_for_loop(&found, &f->body);
        known = found ? &yes : &no;
        map_put(ex->syms.arena, &ex->loops, map_key(f), (void *)(uintptr_t)known);
    }
    return known == &yes;
}

static bool takes_places(const HFunc *f)
{
    for (uint32_t i = 0; i < f->nparams; i++)
        if (f->locals.data[i]->kind == HL_REF)
            return true;
    return false;
}

static uint32_t running(const SymExec *ex, const HFunc *f, uint32_t *depth)
{
    uint32_t n = 0;
    for (const Activation *at = ex->frame; at; at = at->outer) {
        n += at->fn == f;
        ++*depth;
    }
    return n;
}

/* Collects the parameters, or the fields of parameters, that a function reads. They become the
   arguments of the uninterpreted function that abstracts the call. */
typedef struct Reads {
    SymExec *symex;
    HFunc *fn;
    const Arg *args;
    FormulaVec *out;
} Reads;

static void add_read(void *user, HExpr **at)
{
    Reads *r = user;
    HExpr *e = *at, *root = e;
    while (root->kind == HX_FIELD)
        root = root->field.base;
    if (root->kind != HX_LOCAL || root->local->index >= r->fn->nparams) {
        hir_operands(e, add_read, r);
        return;
    }
    uint32_t path[HIR_PATH], n = 0;
    for (HExpr *x = e; x->kind == HX_FIELD && n < HIR_PATH; x = x->field.base)
        path[n++] = x->field.index;
    const SVal *v = r->args[root->local->index].value;
    while (n > 0)
        v = sym_part(&r->symex->syms, v, path[--n]);
    sym_flatten(&r->symex->syms, v, r->out);
}

static void add_reads(void *user, HBlock *b)
{
    for (uint32_t i = 0; i < b->stmts.len; i++) {
        hir_stmt_exprs(b->stmts.data[i], add_read, user);
        hir_stmt_blocks(b->stmts.data[i], add_reads, user);
    }
}

static const SVal *arg_value(SymExec *ex, const HFunc *f, const Arg *args, uint32_t i)
{
    return f->locals.data[i]->kind == HL_REF ? place_read(ex, args[i].place) : args[i].value;
}

static bool args_are_valid(SymExec *ex, const HFunc *f, const Arg *args)
{
    for (uint32_t i = 0; i < f->nparams; i++)
        if (!arg_value(ex, f, args, i)->valid)
            return false;
    return true;
}

/* Whether the arguments satisfy the assumptions under which `f` was verified. */
static bool meets_assumptions(SymExec *ex, const HFunc *f, const Arg *args)
{
    bool good = args_are_valid(ex, f, args);
    for (uint32_t i = 0; good && is_subject(ex->program, f) && i < f->nparams; i++)
        good = symex_is_lawful(ex, arg_value(ex, f, args, i));
    return good;
}

/* Pushes the frame `fr` and binds the parameters. */
static void enter(SymExec *ex, Activation *fr, const Arg *args)
{
    HFunc *f = fr->fn;
    fr->outer = ex->frame;
    fr->first = ex->state.len;
    fr->assumptions_met = meets_assumptions(ex, f, args);
    state_resize(ex, fr->first + f->locals.len);
    for (uint32_t i = 0; i < f->locals.len; i++)
        ex->state.data[fr->first + i] = (Slot){NULL, NULL};
    for (uint32_t i = 0; i < f->nparams; i++) {
        bool ref = f->locals.data[i]->kind == HL_REF;
        ex->state.data[fr->first + i] =
            (Slot){ref ? NULL : args[i].value, ref ? args[i].place : NULL};
    }
    ex->frame = fr;
    fr->before = ARENA_ARRAY(ex->syms.arena, const SVal *, f->nparams);
    for (uint32_t i = 0; i < f->nparams && f->is_atomic; i++)
        if (f->locals.data[i]->kind == HL_REF)
            fr->before[i] = place_read(ex, args[i].place);
}

/* Assumes the postconditions of a call that is not inlined. They are taken from the checks before
   the body's final `return`, with the returned local bound to `result`. Any other local that they
   mention is unconstrained. */
static void assume_postconditions(SymExec *ex, HFunc *f, const Arg *args, Span at,
                                  const SVal *result)
{
    uint32_t n = f->body.stmts.len;
    const HStmt *last = n ? f->body.stmts.data[n - 1] : NULL;
    uint32_t depth = 0;
    if (!last || last->kind != HS_RETURN || !last->value || last->value->kind != HX_LOCAL ||
        running(ex, f, &depth) > 1) /* a postcondition may call its own function */
        return;
    Activation fr = {.fn = f, .called_at = at};
    SymState before = state_copy(ex, &ex->state);
    const Formula *all = f_bool(ex->syms.f, true);
    enter(ex, &fr, args);
    symex_set_local(ex, last->value->local, result);
    ex->silent++;
    for (uint32_t i = n - 1; i-- > 0 && f->body.stmts.data[i]->kind == HS_IF;) {
        const HStmt *s = f->body.stmts.data[i];
        const HStmt *first = s->if_.then.stmts.len ? s->if_.then.stmts.data[0] : NULL;
        if (!first || first->kind != HS_TRAP || first->trap.kind != HTRAP_ENSURES)
            break;
        ex->state.path_cond = f_bool(ex->syms.f, true);
        const Formula *bad = symex_bool(ex, s->if_.cond);
        all =
            f_and(ex->syms.f, all, f_and(ex->syms.f, ex->state.path_cond, f_not(ex->syms.f, bad)));
    }
    ex->silent--;
    ex->frame = fr.outer;
    ex->state = before;
    symex_assume(ex, all);
}

/* Abstracts a call that is not inlined. The result of a pure function is an uninterpreted function
   of what it reads. Any other call returns a fresh value and havocs its REF arguments. */
static const SVal *abstract_call(SymExec *ex, HFunc *f, const Arg *args, Span at)
{
    Formulas *fs = ex->syms.f;
    bool pure = !(f->effects & HEFF_HOST) && !takes_places(f), valid = args_are_valid(ex, f, args);
    FormulaVec parts = {0};
    Reads reads = {ex, f, args, &parts};
    if (pure)
        add_reads(&reads, &f->body);
    if ((f->effects & HEFF_TRAPS) &&
        !(is_subject(ex->program, f) && meets_assumptions(ex, f, args))) {
        const char *name = arena_printf(ex->syms.arena, "%s%s traps", ex->syms.version, f->name);
        symex_trap(ex, HTRAP_DEPTH, at,
                   pure ? f_bool_var(fs, name, parts.data, parts.len) : f_fresh_bool(fs, name));
    }
    if (pure) {
        const char *name = arena_printf(ex->syms.arena, "%s%s", ex->syms.version, f->name);
        const SVal *result = sym_new(&ex->syms, f->result, name, parts.data, parts.len, valid);
        assume_postconditions(ex, f, args, at, result);
        return result;
    }
    for (uint32_t i = 0; i < f->nparams; i++) {
        if (f->locals.data[i]->kind != HL_REF)
            continue;
        const SVal *after = sym_fresh(&ex->syms, f->locals.data[i]->type, f->name);
        place_write(ex, args[i].place, valid ? sym_marked_valid(&ex->syms, after) : after);
    }
    const SVal *any = sym_fresh(&ex->syms, f->result, f->name);
    return valid ? sym_marked_valid(&ex->syms, any) : any;
}

static void look_for_requires(void *user, HBlock *b)
{
    bool *found = user;
    for (uint32_t i = 0; i < b->stmts.len && !*found; i++) {
        const HStmt *s = b->stmts.data[i];
        *found = s->kind == HS_TRAP && s->trap.kind == HTRAP_REQUIRES;
        if (!*found)
            hir_stmt_blocks(b->stmts.data[i], look_for_requires, found);
    }
}

/* Returns the number of leading statements in the body that check preconditions. */
static uint32_t preconditions(HFunc *f)
{
    uint32_t n = 0;
    for (uint32_t i = 0; i < f->body.stmts.len; i++) {
        bool found = false;
        HBlock one = {{&f->body.stmts.data[i], 1}};
        look_for_requires(&found, &one);
        n = found ? i + 1 : n;
    }
    return n;
}

static void check_preconditions(SymExec *ex, HFunc *f, const Arg *args, Span at)
{
    HBlock first = {{f->body.stmts.data, preconditions(f)}};
    if (!first.stmts.len)
        return;
    Activation fr = {.fn = f, .called_at = at};
    enter(ex, &fr, args);
    symex_block(ex, &first);
    ex->frame = fr.outer;
    ex->state.len = fr.first;
}

static const SVal *merge_returns(SymExec *ex, Activation *fr)
{
    const SVal *result = NULL;
    SymState all = {.path_cond = f_bool(ex->syms.f, false)};
    for (uint32_t i = 0; i < fr->returns.len; i++) {
        const SymState *one = &fr->returns.data[i];
        const SVal *value = fr->results.data[i];
        if (result)
            value = sym_ite(&ex->syms, f_without_prefix(ex->syms.f, all.path_cond, one->path_cond),
                            result, value);
        all = result ? state_merge(ex, &all, one) : *one;
        result = value;
    }
    if (result)
        ex->state = state_copy(ex, &all);
    return result;
}

/* Whether to execute the callee's body at the call site. Unless loops are unrolled, a callee with a
   loop is inlined only if it has REF parameters, or has traps that must be reported here. */
static bool should_inline(SymExec *ex, HFunc *f, const Arg *args)
{
    uint32_t depth = 0, again = running(ex, f, &depth);
    if (!ex->frame && !ex->silent)
        return true;
    if (depth >= MAX_CALL_DEPTH || again > ex->unroll)
        return false;
    if (ex->unroll > 0 || takes_places(f) || !has_loop(ex, f))
        return true;
    bool reported = is_subject(ex->program, f) && meets_assumptions(ex, f, args);
    return (f->effects & HEFF_TRAPS) && !reported && !ex->silent;
}

/* Marks the result and the REF arguments of a call as valid. A function with valid arguments checks
   everything that it modifies or returns, but a havoc can lose that information. */
static const SVal *leave_valid(SymExec *ex, const HFunc *f, const Arg *args, const SVal *result)
{
    for (uint32_t i = 0; i < f->nparams; i++) {
        const SVal *v = f->locals.data[i]->kind == HL_REF ? place_read(ex, args[i].place) : NULL;
        if (v && !v->valid)
            place_write(ex, args[i].place, sym_marked_valid(&ex->syms, v));
    }
    return sym_marked_valid(&ex->syms, result);
}

static const SVal *inline_call(SymExec *ex, HFunc *f, const Arg *args, Span at)
{
    Activation fr = {.fn = f, .called_at = at};
    bool valid = ex->frame && is_subject(ex->program, f) && args_are_valid(ex, f, args);
    enter(ex, &fr, args);
    symex_block(ex, &f->body);
    if (symex_is_reachable(ex)) { /* a function without a result may end without `return` */
        vec_push(ex->syms.arena, &fr.returns, state_copy(ex, &ex->state));
        vec_push(ex->syms.arena, &fr.results, sym_fresh(&ex->syms, f->result, "nothing"));
    }
    const SVal *result = merge_returns(ex, &fr);
    ex->frame = fr.outer;
    ex->state.len = fr.first;
    return result && valid ? leave_valid(ex, f, args, result) : result;
}

/* Executes a function with its loops summarised as reductions. Returns NULL, and leaves the state
   unchanged, if that is not possible. */
static const SVal *summarize_call(SymExec *ex, HFunc *f, const Arg *args, Span at)
{
    uint32_t depth = 0;
    if (ex->unroll || takes_places(f) || running(ex, f, &depth) || depth >= MAX_CALL_DEPTH ||
        map_get(&ex->not_summarizable, map_key(f)))
        return NULL;
    const SymState before = state_copy(ex, &ex->state);
    uint32_t jumps = ex->jumps.len;
    Activation *frame = ex->frame;
    bool failed = ex->summary_failed;
    ex->summary_failed = false;
    ex->summarizing++;
    ex->silent++;
    const SVal *v = inline_call(ex, f, args, at);
    ex->silent--;
    ex->summarizing--;
    if (ex->summary_failed || !v) {
        map_put(ex->syms.arena, &ex->not_summarizable, map_key(f), f);
        ex->state = before;
        ex->frame = frame;
        ex->jumps.len = jumps;
        v = NULL;
    }
    ex->summary_failed = failed;
    return v;
}

const SVal *symex_call(SymExec *ex, HFunc *f, const Arg *args, Span at)
{
    if (should_inline(ex, f, args))
        return inline_call(ex, f, args, at);
    check_preconditions(ex, f, args, at);
    const SVal *v = symex_is_reachable(ex) ? summarize_call(ex, f, args, at) : NULL;
    ex->truncated = ex->truncated || ex->unroll > 0;
    return v ? v : abstract_call(ex, f, args, at);
}
