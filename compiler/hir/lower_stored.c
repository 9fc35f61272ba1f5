/* Inserts constraint checks for values that escape a function. A value that may be invalid is
   checked before it is stored outside the function's own variables, passed to the host, returned,
   or captured by a closure. */
#include "hir/lower_checks.h"

/* What is known about the validity of a value. */
typedef enum Trust {
    SOUND, /* valid: constructed or checked in this function, or built from such values */
    /* received from a caller, so it may be invalid if the caller is in the middle of mutating it */
    GIVEN,
    CHANGED /* partially mutated in this function, so it may be invalid */
} Trust;

typedef struct Stored {
    Checks *c;
    uint8_t *trust; /* Trust, indexed by local */
    uint32_t nlocals;
    bool grown;
    /* Set while a `return` value is examined. Mutations through `mut` parameters are then ignored,
       because they are checked on function exit anyway. */
    bool returning;
} Stored;

static Trust most(Trust a, Trust b)
{
    return a > b ? a : b;
}

/* ---- values that may be invalid -------------------------------------------------------------- */

/* Whether `place` is or contains a gene whose constraints a mutation in this function may
   violate. */
static bool is_changing(const Checks *c, const HExpr *place)
{
    HPath way, gene;
    hir_path(&way, place, c->alias_of);
    for (uint32_t i = 0; i < c->risks.len; i++) {
        hir_path(&gene, c->risks.data[i].gene, c->alias_of);
        if (gene.n >= way.n && hir_overlap(place, c->risks.data[i].gene, c->alias_of))
            return true;
    }
    return false;
}

static Trust trust_place(const Stored *st, const HExpr *place)
{
    const HLocal *root = hir_true_root(place, st->c->alias_of);
    if (root->kind == HL_VAR)
        return root->index >= st->nlocals ? SOUND : st->trust[root->index];
    return !st->returning && is_changing(st->c, place) ? CHANGED : GIVEN;
}

typedef struct Most {
    const Stored *st;
    Trust trust;
} Most;

static Trust trust_of(const Stored *st, HExpr *e);

static void trust_operand(void *user, HExpr **e)
{
    Most *m = user;
    m->trust = most(m->trust, trust_of(m->st, *e));
}

/* Returns the trust level of `e`. A compound value is only as trusted as its least trusted
   operand. */
static Trust trust_of(const Stored *st, HExpr *e)
{
    if (e->type->kind != HT_FUN && !has_checks(st->c->fn->lw, e->type))
        return SOUND;
    if (hir_is_place(e))
        return trust_place(st, e);
    if (e->kind == HX_CALL_HOST || (e->kind == HX_PRIM && e->prim.op == HP_STR_PARSE))
        return SOUND; /* these results have been checked */
    Most m = {st, e->kind == HX_CALL_VALUE ? GIVEN : SOUND};
    hir_operands(e, trust_operand, &m);
    return m.trust;
}

/* ---- variables ------------------------------------------------------------------------------- */

static void taint(Stored *st, const HExpr *place, Trust trust)
{
    const HLocal *root = hir_true_root(place, st->c->alias_of);
    if (!root || root->kind != HL_VAR || trust <= st->trust[root->index])
        return;
    st->trust[root->index] = (uint8_t)trust;
    st->grown = true;
}

static void taint_by_expr(void *user, HExpr **slot)
{
    Stored *st = user;
    HExpr *e = *slot;
    if (e->kind != HX_PRIM || !hir_prim(e->prim.op)->mutates)
        return;
    /* The primitive may store its arguments in the receiver, so the receiver inherits their trust
       level. That level is never worse than GIVEN, because a CHANGED argument is checked before it
       is stored. */
    for (uint32_t i = 1; i < e->prim.args.len; i++)
        taint(st, e->prim.args.data[0], trust_of(st, e->prim.args.data[i]) ? GIVEN : SOUND);
}

/* Whether `let x = …` at index i is followed by `check x`. */
static bool is_checked(const HBlock *b, uint32_t i)
{
    const HStmt *next = i + 1 < b->stmts.len ? b->stmts.data[i + 1] : NULL;
    return next && next->kind == HS_CHECK && next->check.value->kind == HX_LOCAL &&
           next->check.value->local == b->stmts.data[i]->let.local;
}

static void taint_block(void *user, HBlock *b)
{
    Stored *st = user;
    for (uint32_t i = 0; i < b->stmts.len; i++) {
        HStmt *s = b->stmts.data[i];
        if (s->kind == HS_SET)
            taint(st, s->set.place, trust_of(st, s->set.value));
        if (s->kind == HS_LET && s->let.init && !is_checked(b, i)) {
            HExpr name = {.kind = HX_LOCAL, .type = s->let.local->type, .local = s->let.local};
            taint(st, &name, trust_of(st, s->let.init));
        }
        hir_stmt_blocks(s, taint_block, st);
    }
    for (uint32_t i = 0; i < b->stmts.len; i++)
        hir_stmt_exprs(b->stmts.data[i], taint_by_expr, st);
}

/* ---- checks ---------------------------------------------------------------------------------- */

static void add_check(Stored *st, HBlock *out, HExpr *value, Span at)
{
    HStmt *s = hir_stmt(st->c->fn->hp, HS_CHECK, at);
    s->check.value = hx_clone(st->c->fn, value);
    hir_append(st->c->fn->hp, out, s);
}

/* Adds constraint checks for the value at *slot, which is about to be stored. A part of the value
   is checked only if its Trust is at least `least`, where higher values mean less trusted. */
static void store(Stored *st, HBlock *out, HExpr **slot, Trust least, Span at)
{
    HExpr *e = *slot;
    while (e->kind == HX_COPY)
        e = e->copy.operand;
    if (trust_of(st, e) < least || e->type->kind == HT_FUN)
        return;
    if (hir_is_place(e)) {
        add_check(st, out, e, at);
        return;
    }
    if (e->kind == HX_RECORD || e->kind == HX_VARIANT || e->kind == HX_LIST || e->kind == HX_MAP) {
        for (uint32_t i = 0; i < e->make.args.len; i++)
            store(st, out, &e->make.args.data[i], least, at);
        return;
    }
    Fn *fn = st->c->fn;
    HStmt *let = hir_stmt(fn->hp, HS_LET, at);
    let->let.local = fn_local(fn, HL_VAR, NULL, e->type, at);
    let->let.init = *slot;
    hir_append(fn->hp, out, let);
    *slot = hx_local(fn, let->let.local, at);
    add_check(st, out, *slot, at);
}

typedef struct Storing {
    Stored *st;
    HBlock *out;
    Span at;
} Storing;

static void store_in_expr(void *user, HExpr **slot)
{
    Storing *s = user;
    HExpr *e = *slot;
    if (e->kind == HX_PRIM && hir_prim(e->prim.op)->mutates) {
        const HLocal *root = hir_true_root(e->prim.args.data[0], s->st->c->alias_of);
        Trust least = !root || root->kind == HL_VAR ? CHANGED : GIVEN;
        for (uint32_t i = 1; i < e->prim.args.len; i++)
            store(s->st, s->out, &e->prim.args.data[i], least, s->at);
    }
    if (e->kind == HX_CALL_HOST)
        for (uint32_t i = 0; i < e->host.args.len; i++)
            store(s->st, s->out, &e->host.args.data[i], GIVEN, s->at);
    /* check captured values now, because they are inaccessible once they are in the closure */
    if (e->kind == HX_CLOSURE) {
        const Fn *fn = s->st->c->fn;
        Trust least = may_export_closure(fn->lw, fn->f) ? GIVEN : CHANGED;
        for (uint32_t i = 0; i < e->closure.captures.len; i++)
            store(s->st, s->out, &e->closure.captures.data[i], least, s->at);
    }
    hir_operands(e, store_in_expr, s);
}

static void store_in_block(void *user, HBlock *b)
{
    Stored *st = user;
    HBlock out = {0};
    for (uint32_t i = 0; i < b->stmts.len; i++) {
        HStmt *s = b->stmts.data[i];
        Storing storing = {st, &out, s->span};
        hir_stmt_exprs(s, store_in_expr, &storing);
        if (s->kind == HS_SET && hir_true_root(s->set.place, st->c->alias_of)->kind != HL_VAR)
            store(st, &out, &s->set.value, GIVEN, s->span);
        st->returning = true;
        if (s->kind == HS_RETURN && s->value)
            store(st, &out, &s->value, CHANGED, s->span);
        st->returning = false;
        hir_append(st->c->fn->hp, &out, s);
        hir_stmt_blocks(s, store_in_block, st);
    }
    *b = out;
}

void lower_stored_checks(Checks *c)
{
    Stored st = {.c = c, .nlocals = c->fn->f->locals.len};
    st.trust = ARENA_ARRAY(c->fn->a, uint8_t, st.nlocals + 1);
    for (uint32_t i = 0; i < st.nlocals; i++)
        st.trust[i] = c->broken[i] ? CHANGED : SOUND;
    do {
        st.grown = false;
        taint_block(&st, &c->fn->f->body);
    } while (st.grown);
    store_in_block(&st, &c->fn->f->body);
}
