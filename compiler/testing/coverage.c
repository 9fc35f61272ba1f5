#include "testing/coverage.h"

#include "syntax/walk.h"

#include <stdlib.h>

static uint64_t span_key(Span at)
{
    return (uint64_t)at.lo << 32 | at.hi;
}

void coverage_note(void *user, const HFunc *f, Span at)
{
    Tests *t = user;
    (void)f;
    if (at.lo && !map_get(t->ran_by, span_key(at)))
        map_put(t->session->arena, t->ran_by, span_key(at), t);
}

typedef struct Counter {
    const Tests *tests;
    Coverage *out;
    const uint64_t *spans; /* the span_key of each executed span, sorted */
    uint32_t n;
} Counter;

static int by_key(const void *a, const void *b)
{
    uint64_t x = *(const uint64_t *)a, y = *(const uint64_t *)b;
    return (x > y) - (x < y);
}

/* Whether any executed span lies within `in`. */
static bool has_run(const Counter *c, Span in)
{
    uint32_t lo = 0, hi = c->n;
    while (lo < hi) {
        uint32_t middle = lo + (hi - lo) / 2;
        if (c->spans[middle] >> 32 < in.lo)
            lo = middle + 1;
        else
            hi = middle;
    }
    for (; lo < c->n && c->spans[lo] >> 32 < in.hi; lo++)
        if ((uint32_t)c->spans[lo] <= in.hi)
            return true;
    return false;
}

static void count(Counter *c, CoveredKind kind, Span at, bool ran)
{
    Uncovered never = {kind, at};
    c->out->all[kind]++;
    c->out->run[kind] += ran;
    if (!ran)
        vec_push(c->tests->session->arena, &c->out->never, never);
}

/* Counts a branch for the coverage report. An empty branch is ignored, because it has nothing to
   execute. */
static void branch(Counter *c, const Expr *e)
{
    bool empty =
        (e->kind == EX_BLOCK && !e->block.stmts.len) || (e->kind == EX_TUPLE && !e->list.items.len);
    if (!empty)
        count(c, COVERED_BRANCH, e->span, has_run(c, e->span));
}

static void visit(void *user, Node n)
{
    Counter *c = user;
    if (n.kind == NODE_FUN && (n.fun->flags & FUN_TEST))
        return;
    if (n.kind == NODE_FUN && n.fun->body)
        count(c, COVERED_FUNCTION, n.fun->name.span,
              map_get(c->tests->ran_by, span_key(n.fun->name.span)) != NULL);
    if (n.kind == NODE_EXPR && n.expr->kind == EX_IF) {
        branch(c, n.expr->if_.then);
        if (n.expr->if_.else_ && n.expr->if_.else_->kind != EX_IF)
            branch(c, n.expr->if_.else_);
    }
    if (n.kind == NODE_ARM)
        branch(c, n.arm->body);
    if (n.kind == NODE_MEMBER && n.member->kind == MEM_CONSTRAINT && n.member->constraint->body)
        count(c, COVERED_CONSTRAINT, n.member->constraint->name.span,
              has_run(c, n.member->constraint->body->span));
    node_children(n, visit, c);
}

static int by_position(const void *a, const void *b)
{
    uint32_t x = ((const Uncovered *)a)->span.lo, y = ((const Uncovered *)b)->span.lo;
    return (x > y) - (x < y);
}

void coverage_of(const Tests *t, Coverage *out)
{
    const Map *ran = t->ran_by;
    uint64_t *spans = ARENA_ARRAY(t->session->arena, uint64_t, ran->len);
    for (uint32_t i = 0; i < ran->len; i++)
        spans[i] = ran->entries[i].key;
    if (ran->len)
        qsort(spans, ran->len, sizeof *spans, by_key);
    Counter c = {t, out, spans, ran->len};
    for (uint32_t i = 0; i < t->program->modules.len; i++) {
        const Module *m = t->program->modules.data[i];
        if (m->requested && m->unit)
            visit(&c, node_unit(m->unit));
    }
    if (out->never.len)
        qsort(out->never.data, out->never.len, sizeof *out->never.data, by_position);
}
