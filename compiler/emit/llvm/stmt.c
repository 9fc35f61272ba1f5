/* Statements. The stack slots of a statement's temporaries are released when it ends. */
#include "emit/llvm/llvm.h"
#include "emit/personal.h"

#include "hir/walk.h"

static void let_stmt(LFunc *f, HStmt *s)
{
    LGen *g = f->g;
    const HLocal *l = s->let.local;
    LHome *h = &f->homes[l->index];
    HTypeKind k = ll_kind(g, l->type);
    if (s->kind == HS_ALIAS) {
        *h = (LHome){HOME_POINTER, ll_address(f, s->let.init, l->mutable_)};
        return;
    }
    if (k <= HT_F64 && s->let.init && !l->mutable_) {
        *h = (LHome){HOME_VALUE, ll_value(f, s->let.init)};
        return;
    }
    const Layout *lay = ll_layout(g, l->type);
    *h = (LHome){HOME_FRAME, ll_alloca(f, lay->size, lay->align)};
    if (s->let.init)
        ll_store(f, h->at, s->let.init);
    else if (l->cleared)
        ll_emit_void(f, "store [%u x i8] zeroinitializer, ptr %s", lay->size, h->at);
}

static void set_stmt(LFunc *f, HStmt *s)
{
    HExpr *place = s->set.place, *value = s->set.value;
    HTypeKind k = ll_kind(f->g, value->type);
    if (k <= HT_F64) {
        LVal v = ll_value(f, value);
        ll_store_scalar(f, k, ll_address(f, place, true), v);
        return;
    }
    LVal saved = ll_copied(f, value);
    ll_copy(f, ll_address(f, place, true), saved, value->type);
}

static void expr_stmt(LFunc *f, HExpr *e)
{
    if (ll_in_memory(f->g, e->type))
        ll_address(f, e, false);
    else
        ll_value(f, e);
}

static void if_stmt(LFunc *f, HStmt *s)
{
    uint32_t yes = ll_label(f), no = ll_label(f), done = ll_label(f);
    ll_branch(f, ll_value(f, s->if_.cond), yes, no);
    ll_begin_block(f, yes);
    ll_block(f, &s->if_.then);
    ll_jump(f, done);
    ll_begin_block(f, no);
    ll_block(f, &s->if_.else_);
    ll_begin_block(f, done);
}

/* ---- loops ---- */

enum { LIVE_WORDS = 2, LOOP_WORDS = 6 }; /* sizes of dol_Live and dol_Loop, in words */

/* Initialises the dol_Loop that lets a loop reclaim memory between iterations. Returns its address,
   or NULL if the loop does not need one. */
static LVal open_reuse(LFunc *f, const HStmt *s)
{
    if (!s->reuse)
        return NULL;
    uint32_t n = s->reuse->live.len, word = f->g->word;
    LVal live = n ? ll_alloca(f, n * LIVE_WORDS * word, word) : "null";
    LVal loop = ll_alloca(f, LOOP_WORDS * word, word);
    for (uint32_t i = 0; i < n; i++) {
        HExpr *e = s->reuse->live.data[i];
        LVal row = ll_offset(f, live, i * LIVE_WORDS * word), at = ll_address(f, e, true);
        ll_emit_void(f, "store ptr %s, ptr %s", at, row);
        ll_emit_void(f, "store ptr %s, ptr %s", ll_desc(f->g, e->type), ll_offset(f, row, word));
    }
    ll_emit_void(f, "call void %s(ptr %%ctx, ptr %s, ptr %s, %s %u)", ll_helper(f->g, "loop"), loop,
                 live, f->g->size, n);
    return loop;
}

static void reuse(LFunc *f, LVal loop)
{
    if (loop)
        ll_emit_void(f, "call void %s(ptr %%ctx, ptr %s)", ll_helper(f->g, "again"), loop);
}

static void loop_stmt(LFunc *f, HStmt *s)
{
    uint32_t again = ll_label(f), out = ll_label(f);
    LJump jump = {.outer = f->jumps, .label = s->loop.label, .break_ = out, .continue_ = again};
    LVal loop = open_reuse(f, s);
    f->jumps = &jump;
    ll_begin_block(f, again);
    reuse(f, loop);
    ll_count(f, s->span);
    ll_block(f, &s->loop.body);
    ll_jump(f, again);
    ll_begin_block(f, out);
    f->jumps = jump.outer;
}

static void block_stmt(LFunc *f, HStmt *s)
{
    uint32_t out = ll_label(f);
    LJump jump = {.outer = f->jumps, .label = s->loop.label, .break_ = out};
    f->jumps = &jump;
    ll_block(f, &s->loop.body);
    ll_begin_block(f, out);
    f->jumps = jump.outer;
}

/* Emits the body of a range loop, with `i` as the counter's value. Afterwards the current block is
   the target of `continue`. */
static void range_body(LFunc *f, HStmt *s, LVal i, LVal loop)
{
    const HLocal *l = s->range.local;
    HTypeKind k = ll_kind(f->g, l->type);
    ll_count(f, s->span);
    f->homes[l->index] = (LHome){HOME_VALUE, i};
    if (l->mutable_) {
        f->homes[l->index] = (LHome){HOME_FRAME, ll_alloca(f, 8, 8)};
        ll_store_scalar(f, k, f->homes[l->index].at, i);
    }
    ll_variable(f, l, 0);
    ll_block(f, &s->range.body);
    ll_begin_block(f, f->jumps->continue_);
    reuse(f, loop);
}

/* Emits a loop over a range that excludes `hi`. */
static void open_range(LFunc *f, HStmt *s, LVal hi, LVal counter, LVal loop)
{
    HTypeKind k = ll_kind(f->g, s->range.local->type);
    const char *t = ll_scalar_type(k);
    uint32_t next = ll_label(f), body = ll_label(f);
    ll_begin_block(f, next);
    LVal i = ll_emit(f, "load %s, ptr %s", t, counter);
    ll_branch(f, ll_compare(f, HB_LT, k, i, hi), body, f->jumps->break_);
    ll_begin_block(f, body);
    range_body(f, s, i, loop);
    ll_emit_void(f, "store %s %s, ptr %s", t, ll_emit(f, "add %s %s, 1", t, i), counter);
    ll_jump(f, next);
}

/* Emits a loop over a range that includes `hi`. The counter is never incremented past `hi`, which
   may be the maximum of its type. */
static void closed_range(LFunc *f, HStmt *s, LVal lo, LVal hi, LVal counter, LVal loop)
{
    HTypeKind k = ll_kind(f->g, s->range.local->type);
    const char *t = ll_scalar_type(k);
    uint32_t body = ll_label(f), step = ll_label(f);
    ll_branch(f, ll_compare(f, HB_GT, k, lo, hi), f->jumps->break_, body);
    ll_begin_block(f, body);
    LVal i = ll_emit(f, "load %s, ptr %s", t, counter);
    range_body(f, s, i, loop);
    ll_branch(f, ll_compare(f, HB_EQ, k, i, hi), f->jumps->break_, step);
    ll_begin_block(f, step);
    ll_emit_void(f, "store %s %s, ptr %s", t, ll_emit(f, "add %s %s, 1", t, i), counter);
    ll_jump(f, body);
}

/* Emits a loop over lists as two nested loops: the outer loop finds the next contiguous run of
   items, and the inner loop indexes the run like an array. */
static void run_range(LFunc *f, HStmt *s, LVal hi, LVal counter, LVal loop)
{
    uint32_t outer = ll_label(f), more = ll_label(f), inner = ll_label(f), body = ll_label(f);
    LVal stop = ll_alloca(f, 8, 8);
    ll_begin_block(f, outer);
    LVal from = ll_emit(f, "load i64, ptr %s", counter);
    ll_branch(f, ll_emit(f, "icmp ult i64 %s, %s", from, hi), more, f->jumps->break_);
    ll_begin_block(f, more);
    ll_emit_void(f, "store i64 %s, ptr %s", hi, stop);
    ll_open_runs(f, f->jumps, from, stop);
    LVal end = ll_emit(f, "load i64, ptr %s", stop);
    ll_begin_block(f, inner);
    LVal i = ll_emit(f, "load i64, ptr %s", counter);
    ll_branch(f, ll_emit(f, "icmp ult i64 %s, %s", i, end), body, outer);
    ll_begin_block(f, body);
    range_body(f, s, i, loop);
    ll_emit_void(f, "store i64 %s, ptr %s", ll_emit(f, "add i64 %s, 1", i), counter);
    ll_jump(f, inner);
}

static void range_stmt(LFunc *f, HStmt *s)
{
    const HLocal *l = s->range.local;
    uint32_t next = ll_label(f), out = ll_label(f);
    LVal counter = ll_alloca(f, 8, 8), lo = ll_value(f, s->range.lo), hi = ll_value(f, s->range.hi);
    LJump jump = {
        .outer = f->jumps, .label = s->range.label, .break_ = out, .continue_ = next, .counter = l};
    ll_emit_void(f, "store %s %s, ptr %s", ll_scalar_type(ll_kind(f->g, l->type)), lo, counter);
    if (!l->mutable_)
        jump.runs = hir_runs(f->g->hp, f->fn, s);
    LVal loop = open_reuse(f, s);
    f->jumps = &jump;
    if (jump.runs.len)
        run_range(f, s, hi, counter, loop);
    else if (s->range.inclusive)
        closed_range(f, s, lo, hi, counter, loop);
    else
        open_range(f, s, hi, counter, loop);
    ll_begin_block(f, out);
    f->jumps = jump.outer;
}

static void jump_stmt(LFunc *f, HStmt *s)
{
    const LJump *j = f->jumps;
    while (j && j->label != s->jump.label)
        j = j->outer;
    if (j)
        ll_jump(f, s->kind == HS_BREAK ? j->break_ : j->continue_);
}

/* ---- switch ---- */

static void trap(LFunc *f, HTrap kind, Span at)
{
    LCall c = ll_call(f, hir_type(f->g->hp, HT_UNIT), NULL);
    ll_arg(&c, "i32", arena_printf(f->g->arena, "%d", (int)kind));
    ll_arg(&c, "ptr", ll_location(f->g, at));
    ll_call_trap(&c, "dol_trap");
}

static void switch_stmt(LFunc *f, HStmt *s)
{
    HExpr *subject = s->switch_.subject;
    bool variant = subject->type->kind == HT_VARIANT;
    LVal v = variant ? ll_tag(f, subject) : ll_value(f, subject);
    const char *t = variant ? "i32" : ll_scalar_type(ll_kind(f->g, subject->type));
    uint32_t other = ll_label(f), done = ll_label(f);
    uint32_t first = f->blocks + 1;
    Out rows = {0};
    for (uint32_t i = 0; i < s->switch_.cases.len; i++) {
        const HSwitchCase *c = &s->switch_.cases.data[i];
        uint32_t label = ll_label(f);
        for (uint32_t j = 0; j < c->values.len; j++)
            out_printf(&rows, " %s %lld, label %%b%u", t, (long long)c->values.data[j], label);
    }
    ll_emit_void(f, "switch %s %s, label %%b%u [%s ]", t, v, other, rows.data ? rows.data : "");
    out_free(&rows);
    f->closed = true;
    for (uint32_t i = 0; i < s->switch_.cases.len; i++) {
        ll_begin_block(f, first + i);
        ll_block(f, &s->switch_.cases.data[i].body);
        ll_jump(f, done);
    }
    ll_begin_block(f, other);
    if (s->switch_.has_default)
        ll_block(f, &s->switch_.default_);
    else
        trap(f, HTRAP_UNREACHABLE, s->span);
    ll_begin_block(f, done);
}

/* ---- returns, traps and checks ---- */

static void return_stmt(LFunc *f, HExpr *value)
{
    LVal v = NULL;
    if (value && ll_in_memory(f->g, value->type)) {
        ll_store(f, f->result, value);
    } else if (value) {
        v = ll_value(f, value);
        if (f->result)
            ll_store_scalar(f, ll_kind(f->g, value->type), f->result, v);
    }
    if (f->end)
        ll_jump(f, f->end);
    else
        ll_return(f, v);
}

static void trap_stmt(LFunc *f, HStmt *s)
{
    if (!s->trap.message) {
        trap(f, s->trap.kind, s->span);
        return;
    }
    LVal text = ll_address(f, s->trap.message, false);
    LCall c = ll_call(f, hir_type(f->g->hp, HT_UNIT), NULL);
    ll_arg(&c, "i32", arena_printf(f->g->arena, "%d", (int)s->trap.kind));
    ll_arg(&c, "ptr", ll_location(f->g, s->span));
    ll_arg_value(&c, s->trap.message->type, text);
    ll_call_trap(&c, emit_trap_function(s));
}

static void check_stmt(LFunc *f, HStmt *s)
{
    enum { SMALL = 64 }; /* bytes */
    LGen *g = f->g;
    HType *t = s->check.value->type;
    if (!t->validated) {
        expr_stmt(f, s->check.value);
        return;
    }
    LVal at = ll_address(f, s->check.value, false);
    if (s->check.parts) {
        LVal parts = ll_address(f, s->check.parts, false);
        LCall c = ll_call(f, hir_type(g->hp, HT_UNIT), NULL);
        ll_arg(&c, "ptr", ll_desc(g, t));
        ll_arg(&c, "ptr", at);
        ll_arg(&c, "ptr", parts);
        ll_arg(&c, "ptr", ll_location(g, s->span));
        ll_call_runtime(&c, "dol_check_parts");
        return;
    }
    uint32_t good = ll_branch_unlikely(f, ll_emit(f, "xor i1 %s, true", ll_valid(f, t, at)));
    /* If the value is a small variable, pass a copy of it to the trap function. Taking the address
       of the variable itself would prevent LLVM from keeping it in registers. */
    if (s->check.value->kind == HX_LOCAL && ll_layout(g, t)->size <= SMALL)
        at = ll_copied(f, s->check.value);
    LCall c = ll_call(f, hir_type(g->hp, HT_UNIT), NULL);
    ll_arg(&c, "ptr", ll_desc(g, t));
    ll_arg(&c, "ptr", at);
    ll_arg(&c, "ptr", ll_location(g, s->span));
    ll_call_trap(&c, "dol_trap_invalid");
    ll_continue_at(f, good);
}

static void stmt(LFunc *f, HStmt *s)
{
    switch (s->kind) {
    case HS_LET:
    case HS_ALIAS:
        let_stmt(f, s);
        ll_variable(f, s->let.local, 0);
        return;
    case HS_SET: set_stmt(f, s); return;
    case HS_EXPR: expr_stmt(f, s->expr); return;
    case HS_IF: if_stmt(f, s); return;
    case HS_SWITCH: switch_stmt(f, s); return;
    case HS_LOOP: loop_stmt(f, s); return;
    case HS_RANGE: range_stmt(f, s); return;
    case HS_BLOCK: block_stmt(f, s); return;
    case HS_BREAK:
    case HS_CONTINUE: jump_stmt(f, s); return;
    case HS_RETURN: return_stmt(f, s->value); return;
    case HS_TRAP: trap_stmt(f, s); return;
    case HS_CHECK: check_stmt(f, s); return;
    case HS_COUNT: return;
    }
}

void ll_block(LFunc *f, const HBlock *b)
{
    for (uint32_t i = 0; i < b->stmts.len && !f->closed; i++) {
        HStmt *s = b->stmts.data[i];
        uint32_t temps = ll_temps(f);
        ll_source(f, s->span);
        stmt(f, s);
        /* An alias may point to one of its statement's temporaries, so do not release those. */
        if (s->kind != HS_ALIAS)
            ll_temps_end(f, temps);
    }
}
