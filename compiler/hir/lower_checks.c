/* Inserts constraint checks for values that a function mutates field by field (see "Constraints" in
   language.md). This pass runs on fully lowered bodies.

   All values are valid on entry to a function, and a value is checked before it is stored
   (lower_stored.c). A mutation of `a.b` can therefore violate only the constraints that read `a.b`
   and belong to a gene that contains it. Those constraints are checked before the mutated value
   goes out of scope. */
#include "hir/lower_checks.h"

#include "hir/reads.h"
#include "hir/usage.h"

#include <stdlib.h>

/* A value whose constraints must be checked, and the region of the body in which it is in scope. */
typedef struct Watch {
    HExpr *place; /* the outermost value to check; paths in violation reports are relative to it */
    /* number of field or element accesses in `place`; deeper values are checked first */
    uint32_t depth;
    /* If `place` is reached through an alias, the block that declares the alias. Otherwise the
       function body. */
    HBlock *scope;
    HStmt *from; /* the statement that declares the alias, or NULL if `place` has no alias */
    /* The statement after which the check must run early, or NULL for the end of the scope. It is
       set to the last use of the alias if a later statement may remove the aliased value. */
    HStmt *until;
    VEC(HStmt *) by; /* the statements that mutate the value */
    VEC(Risk) fixed; /* constraints to check on values whose path is known statically */
    VEC(Risk) found; /* constraints to check on values whose path is known only at run time */
    /* A variable that collects the paths of the values in `found` at run time. It becomes the
       `parts` operand of CHECK (see hir.h). */
    HLocal *parts;
} Watch;

typedef struct Watches {
    Checks *c;
    Usage use;
    VEC(Watch) list;
} Watches;

static bool is_gene(const HType *t)
{
    return (t->kind == HT_RECORD && t->origin != HR_SYSTEM) ||
           (t->kind == HT_VARIANT && t->variant_origin == HV_ENUM);
}

/* ---- mutations ------------------------------------------------------------------------------- */

typedef struct Noting {
    Checks *c;
    HStmt *stmt;
    HExpr *by;
} Noting;

static void note_change(void *user, HExpr **place)
{
    Noting *n = user;
    Change change = {*place, n->by, n->stmt};
    if (hir_is_place(*place))
        vec_push(n->c->fn->a, &n->c->changes, change);
}

static void note_expr(void *user, HExpr **e)
{
    Noting *n = user;
    n->by = *e;
    hir_changed_operands(*e, note_change, n);
    hir_operands(*e, note_expr, n);
}

static void note_block(void *user, HBlock *b)
{
    for (uint32_t i = 0; i < b->stmts.len; i++) {
        HStmt *s = b->stmts.data[i];
        Noting n = {user, s, NULL};
        if (s->kind == HS_SET)
            note_change(&n, &s->set.place);
        hir_stmt_exprs(s, note_expr, &n);
        hir_stmt_blocks(s, note_block, user);
    }
}

/* Finds the constraints that a mutation may violate. Only the constraints of genes that contain the
 * mutated value are at risk. The new value itself is valid: it was checked when it was stored, or
 * by the callee that received it as a `mut` argument. */
static void find_risks(Checks *c, const Change *change)
{
    HPath way;
    hir_path(&way, change->place, c->alias_of);
    for (uint32_t i = 0; i < way.n; i++) {
        HExpr *gene = hir_base(way.steps[i]);
        for (uint32_t k = 0; k < gene->type->constraints.len; k++) {
            HFunc *holds = gene->type->constraints.data[k].holds;
            Risk risk = {gene, k, change->stmt};
            if (!hir_reads(c->fn->hp, holds, 0, way.steps, i + 1))
                continue;
            vec_push(c->fn->a, &c->risks, risk);
            if (way.root->kind == HL_VAR)
                c->broken[way.root->index] = true;
        }
    }
}

/* ---- elements -------------------------------------------------------------------------------- */

/* Returns the outermost list or map that contains the gene, or NULL if there is none. */
static HExpr *container_of(HExpr *gene)
{
    HExpr *found = NULL;
    for (HExpr *e = gene; e; e = hir_base(e))
        if (hir_is_element(e))
            found = hir_base(e);
    return found;
}

static bool moves(const Checks *c, const Change *change, const HExpr *container)
{
    return change->by && hir_overlap(change->place, container, c->alias_of) &&
           hir_moves_elements(c->fn->hp, change->by, container->type);
}

/* Whether the expression `gene` is certain to denote the same value at the end of the scope. For
   example, `a[i]` may not if `i` changes or the elements of `a` move. */
static bool is_fixed(const Checks *c, HExpr *gene)
{
    for (const HExpr *e = gene; e; e = hir_base(e)) {
        const HExpr *index = e->kind == HX_ELEM ? e->elem.index : NULL;
        if (e->kind == HX_SLOT || (index && index->kind != HX_CONST &&
                                   !(index->kind == HX_LOCAL && index->local->kind == HL_PARAM)))
            return false;
    }
    const HExpr *container = container_of(gene);
    for (uint32_t i = 0; container && i < c->changes.len; i++)
        if (moves(c, &c->changes.data[i], container))
            return false;
    return true;
}

/* ---- where constraints are checked ----------------------------------------------------------- */

/* Returns the lvalue to check at the end of the scope in order to cover `gene`. The result is
   `gene` itself, or an enclosing gene or container that is certain to still exist at that point.
   `gene` itself may be gone by then: an element can move, and a payload disappears when its variant
   changes case. */
static HExpr *outermost(HExpr *gene)
{
    HExpr *found = gene;
    for (HExpr *e = gene; e; e = hir_base(e)) {
        if (is_gene(e->type))
            found = e;
        if (hir_is_element(e) || e->kind == HX_PAYLOAD)
            found = hir_base(e);
    }
    return found;
}

/* Whether the lvalue `place` is nested inside `outer`, and is not `outer` itself. */
static bool is_inside(const Checks *c, const HExpr *place, const HExpr *outer)
{
    HPath way, shorter;
    hir_path(&way, place, c->alias_of);
    hir_path(&shorter, outer, c->alias_of);
    return shorter.n < way.n && hir_overlap(place, outer, c->alias_of);
}

typedef struct Search {
    HStmt *const *wanted;
    uint32_t n;
    bool found;
} Search;

static void find_stmt(void *user, HBlock *b)
{
    Search *f = user;
    for (uint32_t i = 0; i < b->stmts.len && !f->found; i++) {
        for (uint32_t k = 0; k < f->n; k++)
            f->found |= f->wanted[k] == b->stmts.data[i];
        hir_stmt_blocks(b->stmts.data[i], find_stmt, f);
    }
}

/* Whether `s` is or contains one of the `n` statements in `wanted`. */
static bool holds_stmt(HStmt *s, HStmt *const *wanted, uint32_t n)
{
    Search f = {wanted, n, false};
    HBlock one = {{&s, 1}};
    find_stmt(&f, &one);
    return f.found;
}

/* Sets the scope of a watch whose value is accessed through `alias`. The scope normally runs from
   the alias's declaration to the end of its block. If a later statement may remove the aliased
   element or replace the aliased payload, the scope ends at the alias's last use instead. */
static void watch_alias(Watches *w, Watch *watch, const HLocal *alias)
{
    const LocalUse *use = &w->use.local[alias->index];
    HStmt **stmts = use->home->stmts.data;
    HExpr name = {.kind = HX_LOCAL, .type = alias->type, .local = (HLocal *)alias};
    watch->scope = use->home;
    watch->from = stmts[use->at];
    for (uint32_t i = 0; i < w->c->changes.len && use->last < use->home->stmts.len; i++) {
        Change *change = &w->c->changes.data[i];
        if (!is_inside(w->c, &name, change->place))
            continue;
        for (uint32_t k = use->last + 1; k < use->home->stmts.len; k++)
            if (holds_stmt(stmts[k], &change->stmt, 1))
                watch->until = stmts[use->last];
    }
}

static Watch *watch_of(Watches *w, HExpr *place)
{
    for (uint32_t i = 0; i < w->list.len; i++)
        if (hir_same_place(w->list.data[i].place, place))
            return &w->list.data[i];
    Checks *c = w->c;
    HLocal *root = hir_place_root(place);
    HPath way;
    hir_path(&way, place, c->alias_of);
    Watch new = {.place = place, .depth = way.n, .scope = &c->fn->f->body};
    if (root->kind == HL_ALIAS)
        watch_alias(w, &new, root);
    vec_push(c->fn->a, &w->list, new);
    return &w->list.data[w->list.len - 1];
}

static void add_risk(Watches *w, const Risk *risk)
{
    Arena *a = w->c->fn->a;
    if (hir_place_root(risk->gene)->kind == HL_VAR)
        /* a local variable needs no watch: it is checked when its value escapes (lower_stored.c) */
        return;
    Watch *watch = watch_of(w, outermost(risk->gene));
    vec_push(a, &watch->by, risk->stmt);
    if (!is_fixed(w->c, risk->gene)) {
        vec_push(a, &watch->found, *risk);
        return;
    }
    for (uint32_t i = 0; i < watch->fixed.len; i++)
        if (watch->fixed.data[i].constraint == risk->constraint &&
            hir_same_place(watch->fixed.data[i].gene, risk->gene))
            return;
    vec_push(a, &watch->fixed, *risk);
}

static int by_depth(const void *a, const void *b)
{
    const Watch *x = a, *y = b;
    return x->depth == y->depth ? 0 : x->depth < y->depth ? 1 : -1;
}

/* ---- rows of `parts` ------------------------------------------------------------------------- */

static HExpr *step_number(Fn *fn, const HExpr *step, Span at)
{
    switch ((int)step->kind) {
    case HX_FIELD: return hx_u64(fn, step->field.index, at);
    case HX_PAYLOAD: return hx_u64(fn, HIR_PAYLOAD(step->payload.case_, step->payload.index), at);
    case HX_ELEM: return hx_clone(fn, step->elem.index);
    default: return hx_convert(fn, hir_type(fn->hp, HT_U64), hx_clone(fn, step->slot.index), at);
    }
}

static uint32_t steps_between(const HExpr *outer, const HExpr *inner)
{
    uint32_t n = 0;
    for (const HExpr *e = inner; !hir_same_place(e, outer); e = hir_base(e))
        n++;
    return n;
}

/* Builds one row of a CHECK's `parts` operand (hir.h): the path from `outer` to its part `inner`,
   followed by `last`, which is a constraint index or HIR_ALL. */
static HExpr *row_of(Fn *fn, const HExpr *outer, const HExpr *inner, uint64_t last, Span at)
{
    uint32_t n = steps_between(outer, inner);
    HExpr **row = ARENA_ARRAY(fn->a, HExpr *, n + 1);
    row[n] = hx_u64(fn, last, at);
    for (uint32_t i = n; i-- > 0; inner = hir_base(inner))
        row[i] = step_number(fn, inner, at);
    return hx_make(fn, hir_list(fn->hp, hir_type(fn->hp, HT_U64)), row, n + 1, at);
}

/* ---- recording mutated elements -------------------------------------------------------------- */

/* Describes code to insert just before the mutating statement `before`. The code appends `row` to
   the list in the variable `parts`. */
typedef struct Note {
    HStmt *before;
    HLocal *parts;
    HExpr *row;
    /* Whether the statement may move elements, which invalidates the indexes in the rows recorded
       so far. If set, `row` is appended only when `parts` is not empty. */
    bool moved;
} Note;

typedef struct Notes {
    Fn *fn;
    VEC(Note) list;
} Notes;

/* Emits code that appends the note's row to `parts` unless it equals the last row. This avoids
   duplicates when a loop mutates the same element many times. */
static void add_row(Fn *fn, HBlock *out, const Note *n)
{
    Span at = n->before->span;
    HType *u64 = hir_type(fn->hp, HT_U64);
    HLocal *row = fn_local(fn, HL_VAR, NULL, n->row->type, at);
    HStmt *let = hir_stmt(fn->hp, HS_LET, at);
    let->let.local = row;
    let->let.init = n->row;
    hir_append(fn->hp, out, let);
    HExpr *len = hx_prim1(fn, HP_LIST_LEN, u64, hx_local(fn, n->parts, at), at);
    HExpr *none = hx_binary(fn, n->moved ? HB_NE : HB_EQ, len, hx_u64(fn, 0, at), at);
    HExpr *end = hx_binary(fn, HB_SUB, hx_clone(fn, len), hx_u64(fn, 1, at), at);
    HExpr *last = hx_elem(fn, hx_local(fn, n->parts, at), end, true, at);
    HExpr *is_new = hx_binary(fn, HB_NE, last, hx_local(fn, row, at), at);
    HStmt *s = hir_stmt(fn->hp, HS_IF, at);
    s->if_.cond = hx_logic(fn, n->moved ? HX_AND : HX_OR, none, is_new, at);
    hir_append(fn->hp, out, s);
    HStmt *push = hir_stmt(fn->hp, HS_EXPR, at);
    push->expr = hx_prim2(fn, HP_LIST_PUSH, hir_type(fn->hp, HT_UNIT), hx_local(fn, n->parts, at),
                          hx_local(fn, row, at), at);
    hir_append(fn->hp, &s->if_.then, push);
}

static void insert_notes(void *user, HBlock *b)
{
    Notes *n = user;
    HBlock out = {0};
    for (uint32_t i = 0; i < b->stmts.len; i++) {
        HStmt *s = b->stmts.data[i];
        for (uint32_t k = 0; k < n->list.len; k++)
            if (n->list.data[k].before == s)
                add_row(n->fn, &out, &n->list.data[k]);
        hir_append(n->fn->hp, &out, s);
        hir_stmt_blocks(s, insert_notes, n);
    }
    *b = out;
}

static void declare_parts(Checks *c, Watch *w)
{
    Fn *fn = c->fn;
    Span at = w->place->span;
    HType *rows = hir_list(fn->hp, hir_list(fn->hp, hir_type(fn->hp, HT_U64)));
    w->parts = fn_local(fn, HL_VAR, "changed", rows, at);
    HStmt *let = hir_stmt(fn->hp, HS_LET, at);
    let->let.local = w->parts;
    let->let.init = hx_make(fn, rows, NULL, 0, at);
    HBlock out = {0};
    if (!w->from)
        hir_append(fn->hp, &out, let);
    for (uint32_t i = 0; i < w->scope->stmts.len; i++) {
        hir_append(fn->hp, &out, w->scope->stmts.data[i]);
        if (w->scope->stmts.data[i] == w->from)
            hir_append(fn->hp, &out, let);
    }
    *w->scope = out;
}

/* Whether the watched value is in scope at the statement `s`. */
static bool is_in_sight(const Watch *w, HStmt *s)
{
    bool seen = !w->from;
    for (uint32_t i = 0; i < w->scope->stmts.len; i++) {
        if (seen && holds_stmt(w->scope->stmts.data[i], &s, 1))
            return true;
        seen |= w->scope->stmts.data[i] == w->from;
    }
    return false;
}

/* Adds a Note for each mutation of an element whose path is known only at run time, and for each
   operation that may move such elements within their container. */
static void note_elements(Checks *c, Watch *w, Notes *notes)
{
    Fn *fn = c->fn;
    for (uint32_t i = 0; i < w->found.len; i++) {
        const Risk *r = &w->found.data[i];
        Note n = {r->stmt, w->parts, row_of(fn, w->place, r->gene, r->constraint, r->stmt->span),
                  false};
        vec_push(fn->a, &notes->list, n);
    }
    for (uint32_t i = 0; i < w->found.len; i++) {
        HExpr *container = container_of(w->found.data[i].gene);
        for (uint32_t k = 0; k < c->changes.len; k++) {
            HStmt *s = c->changes.data[k].stmt;
            if (!moves(c, &c->changes.data[k], container) || !is_in_sight(w, s))
                continue;
            Note n = {s, w->parts, row_of(fn, w->place, container, HIR_ALL, s->span), true};
            vec_push(fn->a, &notes->list, n);
        }
    }
}

/* ---- the checks ------------------------------------------------------------------------------ */

/* Whether the path to a gene consists only of fields and list elements. */
static bool is_direct(const HExpr *place)
{
    for (; place; place = hir_base(place))
        if (place->kind != HX_FIELD && place->kind != HX_LOCAL && place->kind != HX_ELEM)
            return false;
    return true;
}

/* Builds an expression that is true if the constraint `r` holds. The expression is also true if the
   gene to check no longer exists because the list that contained it has shrunk. */
static HExpr *test_of(Fn *fn, const Risk *r, Span at)
{
    HExpr *value = hx_clone(fn, r->gene), *gone = NULL;
    for (HExpr *e = value; e; e = hir_base(e)) {
        if (e->kind != HX_ELEM)
            continue;
        HExpr *len =
            hx_prim1(fn, HP_LIST_LEN, hir_type(fn->hp, HT_U64), hx_clone(fn, e->elem.base), at);
        HExpr *outside = hx_binary(fn, HB_GE, hx_clone(fn, e->elem.index), len, at);
        gone = gone ? hx_logic(fn, HX_OR, outside, gone, at) : outside;
        e->elem.unchecked = true;
    }
    HExpr *holds = hx_call(fn, r->gene->type->constraints.data[r->constraint].holds, &value, 1, at);
    return gone ? hx_logic(fn, HX_OR, gone, holds, at) : holds;
}

static HStmt *check_of(Fn *fn, HExpr *place, HExpr *parts, Span at)
{
    HStmt *s = hir_stmt(fn->hp, HS_CHECK, at);
    s->check.value = hx_clone(fn, place);
    s->check.parts = parts;
    return s;
}

/* Whether the watch includes every constraint that applies to the value, so that a plain CHECK
   without `parts` is equivalent. */
static bool is_all(Checks *c, const Watch *w)
{
    const HType *t = w->place->type;
    if (w->found.len || w->fixed.len != t->constraints.len || t->kind != HT_RECORD)
        return false;
    for (uint32_t i = 0; i < w->fixed.len; i++)
        if (!hir_same_place(w->fixed.data[i].gene, w->place))
            return false;
    for (uint32_t i = 0; i < t->fields.len; i++)
        if (has_checks(c->fn->lw, t->fields.data[i].type))
            return false;
    return true;
}

static HExpr *rows_of(Fn *fn, const Watch *w, Span at)
{
    HType *rows = hir_list(fn->hp, hir_list(fn->hp, hir_type(fn->hp, HT_U64)));
    HExpr **items = ARENA_ARRAY(fn->a, HExpr *, w->fixed.len);
    for (uint32_t i = 0; i < w->fixed.len; i++)
        items[i] = row_of(fn, w->place, w->fixed.data[i].gene, w->fixed.data[i].constraint, at);
    HExpr *all = hx_make(fn, rows, items, w->fixed.len, at);
    if (w->parts && w->fixed.len)
        all = hx_prim2(fn, HP_LIST_CONCAT, rows, hx_local(fn, w->parts, at), all, at);
    else if (w->parts)
        all = hx_local(fn, w->parts, at);
    if (w->parts || w->fixed.len > 1)
        all = hx_prim1(fn, HP_LIST_SORT, rows, all, at);
    return w->parts ? hx_prim1(fn, HP_LIST_DEDUP, rows, all, at) : all;
}

/* Builds the statement that checks a watched value. If all paths are known statically, the
   statement calls the constraint functions directly, which is faster than a CHECK. It then runs the
   CHECK only if a constraint fails, to report the violations. */
static HStmt *check_watch(Checks *c, const Watch *w, Span at)
{
    Fn *fn = c->fn;
    if (is_all(c, w))
        return check_of(fn, w->place, NULL, at);
    HStmt *check = check_of(fn, w->place, rows_of(fn, w, at), at);
    HExpr *good = NULL;
    for (uint32_t i = 0; i < w->fixed.len; i++) {
        const Risk *r = &w->fixed.data[i];
        if (w->parts || !is_direct(r->gene))
            return check;
        good = hx_and(fn, good, test_of(fn, r, at));
    }
    if (!good)
        return check;
    HStmt *s = hir_stmt(fn->hp, HS_IF, at);
    s->if_.cond = hx_not(fn, good, at);
    hir_append(fn->hp, &s->if_.then, check);
    return s;
}

/* ---- scope exits ----------------------------------------------------------------------------- */

/* The state of the walk over the scope of one watch. */
typedef struct Exits {
    Checks *c;
    Watch *w;
    bool active;         /* a mutation may have happened */
    bool over;           /* whether the walk has left the scope of the watched value */
    VEC(uint32_t) inner; /* labels inside the scope */
} Exits;

static bool changes_in(HStmt *s, const Watch *w)
{
    return holds_stmt(s, w->by.data, w->by.len);
}

static bool is_inner(const Exits *x, uint32_t label)
{
    for (uint32_t i = 0; i < x->inner.len; i++)
        if (x->inner.data[i] == label)
            return true;
    return false;
}

static bool leaves_scope(const Exits *x, const HStmt *s)
{
    if (s->kind == HS_RETURN)
        return true;
    return (s->kind == HS_BREAK || s->kind == HS_CONTINUE) && x->w->from &&
           !is_inner(x, s->jump.label);
}

static void exits_in(Exits *x, HBlock *b, HStmt *from);

static void exits_block(void *user, HBlock *b)
{
    exits_in(user, b, NULL);
}

/* Stores the return value in a variable, so that it is computed before the check. */
static void split_return(Exits *x, HBlock *out, HStmt *s)
{
    if (s->kind != HS_RETURN || !s->value || hx_is_simple(s->value))
        return;
    Fn *fn = x->c->fn;
    HStmt *let = hir_stmt(fn->hp, HS_LET, s->span);
    let->let.local = fn_local(fn, HL_VAR, NULL, s->value->type, s->span);
    let->let.init = s->value;
    s->value = hx_local(fn, let->let.local, s->span);
    hir_append(fn->hp, out, let);
}

static void exits_in(Exits *x, HBlock *b, HStmt *from)
{
    Checks *c = x->c;
    HBlock out = {0};
    bool seen = !from;
    for (uint32_t i = 0; i < b->stmts.len; i++) {
        HStmt *s = b->stmts.data[i];
        bool loops = s->kind == HS_LOOP || s->kind == HS_RANGE;
        bool changes = seen && changes_in(s, x->w);
        if (seen && !x->over && leaves_scope(x, s) && (x->active || changes)) {
            split_return(x, &out, s);
            hir_append(c->fn->hp, &out, check_watch(c, x->w, s->span));
        }
        hir_append(c->fn->hp, &out, s);
        seen |= s == from;
        if (!seen || s == from)
            continue;
        x->active |= loops && changes;
        if (loops || s->kind == HS_BLOCK)
            vec_push(c->fn->a, &x->inner, s->kind == HS_RANGE ? s->range.label : s->loop.label);
        hir_stmt_blocks(s, exits_block, x);
        x->active |= changes;
        if (s == x->w->until) {
            hir_append(c->fn->hp, &out, check_watch(c, x->w, s->span));
            x->over = true;
        }
    }
    *b = out;
}

static void insert_exits(Checks *c, Watch *w)
{
    Exits x = {.c = c, .w = w};
    exits_in(&x, w->scope, w->from);
    if (!x.over && !hir_block_ends(w->scope))
        hir_append(c->fn->hp, w->scope, check_watch(c, w, w->place->span));
}

/* ---------------------------------------------------------------------------------------------- */

static void insert_watches(Checks *c)
{
    if (!c->risks.len)
        return;
    Watches w = {.c = c, .use = hir_usage(c->fn->hp, c->fn->f)};
    Notes notes = {.fn = c->fn};
    for (uint32_t i = 0; i < c->risks.len; i++)
        add_risk(&w, &c->risks.data[i]);
    if (!w.list.len)
        return;
    qsort(w.list.data, w.list.len, sizeof *w.list.data, by_depth);
    for (uint32_t i = 0; i < w.list.len; i++) {
        Watch *watch = &w.list.data[i];
        if (!watch->found.len)
            continue;
        declare_parts(c, watch);
        note_elements(c, watch, &notes);
    }
    if (notes.list.len)
        insert_notes(&notes, &c->fn->f->body);
    for (uint32_t i = 0; i < w.list.len; i++)
        insert_exits(c, &w.list.data[i]);
}

void lower_change_checks(Lower *lw, HFunc *f)
{
    if (f->kind == HF_CONSTRAINT || f->kind == HF_LAW || !f->body.stmts.len)
        return; /* these functions mutate nothing */
    Fn fn;
    fn_open(&fn, lw, f, NULL, (Subst){0});
    Checks c = {.fn = &fn, .alias_of = hir_aliases(lw->hp, f)};
    c.broken = ARENA_ARRAY(lw->a, bool, f->locals.len + 1);
    note_block(&c, &f->body);
    for (uint32_t i = 0; i < c.changes.len; i++)
        find_risks(&c, &c.changes.data[i]);
    lower_stored_checks(&c);
    insert_watches(&c);
    hir_note_shape(f);
    if (!hir_is_one_return(f))
        hir_mark_mutable(f);
}
