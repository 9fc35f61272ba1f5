/* Symbolic execution of loops. Unless a loop is unrolled, one arbitrary iteration represents all
   iterations: the variables that the body modifies are havocked, then constrained by loop
   invariants. The invariants are inferred by proposing candidates from templates and dropping those
   that are not inductive (Flanagan and Leino, "Houdini, an Annotation Assistant for ESC/Java",
   2001). */
#include "prove/symex.h"

#include "hir/walk.h"
#include "solver/solve.h"

#include <assert.h>

static Formulas *formulas(SymExec *ex)
{
    return ex->syms.f;
}

/* ---- havoc ----------------------------------------------------------------------------------- */

typedef struct Havoc {
    SymExec *symex;
    HExpr **alias_of;
    VEC(Place) places;
} Havoc;

/* Havocs a modified place. For a place inside a collection, the whole collection is havocked. */
static void havoc_place(void *user, HExpr **at)
{
    Havoc *f = user;
    SymExec *ex = f->symex;
    HPath path;
    hir_path(&path, *at, f->alias_of);
    if (!path.root)
        return;
    const Slot *slot = &ex->state.data[ex->frame->first + path.root->index];
    Place p = {.slot = ex->frame->first + path.root->index};
    if (slot->place) {
        p.slot = slot->place->slot;
        for (uint32_t i = 0; i < slot->place->steps.len; i++)
            vec_push(ex->syms.arena, &p.steps, slot->place->steps.data[i]);
    } else if (!slot->value) {
        return; /* the variable is local to the loop body */
    }
    for (uint32_t i = path.n; !path.cut && i > 0 && path.steps[i - 1]->kind == HX_FIELD; i--)
        vec_push(ex->syms.arena, &p.steps,
                 ((StepTo){.kind = TO_PART, .index = path.steps[i - 1]->field.index}));
    place_write(ex, &p, sym_fresh(&ex->syms, place_read(ex, &p)->type, "after a loop"));
    vec_push(ex->syms.arena, &f->places, p);
}

/* ---- invariant inference --------------------------------------------------------------------- */

enum {
    MAX_TRACKED = 12,
    MAX_CANDIDATES = 200,
    MAX_ATTEMPTS = 6,
    MAX_NESTED = 2,
    SOLVER_STEPS = 10000,
    MAX_STATEMENTS = 2000,
    MAX_THRESHOLDS = 6,
    MAX_VISITED = 400
};

/* A place that the loop modifies, and its value before the loop. */
typedef struct Tracked {
    Place at;
    const SVal *start;
    bool valid; /* candidate invariant: the value satisfies its constraints */
} Tracked;

typedef struct Loop {
    SymExec *symex;
    HStmt *stmt;
    HBlock *body;
    SymState before, havocked; /* the state on entry to the loop, before and after the havoc */
    VEC(Tracked) tracked;
    /* Candidate bounds on a value or on its growth per iteration. */
    Wide thresholds[MAX_THRESHOLDS];
    uint32_t nthresholds;
    bool dropped[MAX_CANDIDATES];
    const Formula *index, *within; /* range loops: the loop variable, and that it is in range */
    const Formula *done; /* range loops: the number of completed iterations; otherwise NULL */
    Accumulators accumulators;
} Loop;

static void propose_integer(Loop *l, const Formula *x, const Formula *start,
                            const Formula *iterations, FormulaVec *out)
{
    SymExec *ex = l->symex;
    Formulas *f = formulas(ex);
    vec_push(ex->syms.arena, out, f_le(f, start, x));
    vec_push(ex->syms.arena, out, f_le(f, x, start));
    for (uint32_t i = 0; i < l->nthresholds; i++)
        vec_push(ex->syms.arena, out, f_le(f, x, f_number(f, l->thresholds[i])));
    if (!iterations)
        return;
    vec_push(ex->syms.arena, out, f_equal(f, x, f_add(f, start, iterations)));
    vec_push(ex->syms.arena, out, f_le(f, f_sub(f, start, iterations), x));
    for (uint32_t i = 0; i < l->nthresholds; i++)
        vec_push(ex->syms.arena, out,
                 f_le(f, x, f_add(f, start, f_scale(f, iterations, l->thresholds[i]))));
}

static void propose_float(Loop *l, const Formula *x, const Formula *start, FormulaVec *out)
{
    SymExec *ex = l->symex;
    const Formula *zero = f_number(formulas(ex), 0);
    const Formula *one = f_number(formulas(ex), sym_float(UINT64_C(0x3ff) << 52));
    vec_push(ex->syms.arena, out, float_less(&ex->syms, zero, x, true));
    vec_push(ex->syms.arena, out, float_less(&ex->syms, x, one, true));
    vec_push(ex->syms.arena, out, float_less(&ex->syms, start, x, true));
    vec_push(ex->syms.arena, out, float_less(&ex->syms, x, start, true));
}

static bool is_plain(const HExpr *e)
{
    if (e->kind == HX_PRIM)
        return e->prim.op == HP_LIST_LEN && is_plain(e->prim.args.data[0]);
    return e->kind == HX_CONST || e->kind == HX_LOCAL ||
           (e->kind == HX_FIELD && is_plain(e->field.base));
}

/* Proposes a <= b and b <= a for a loop guard such as `a < b`, since such a loop often ends with a
   == b. For a non-strict guard, the bounds are relaxed by 1. */
static void propose_guard(Loop *l, FormulaVec *out)
{
    SymExec *ex = l->symex;
    Formulas *f = formulas(ex);
    const HStmt *first = l->body->stmts.len && !l->done ? l->body->stmts.data[0] : NULL;
    HExpr *e = first && first->kind == HS_IF ? first->if_.cond : NULL;
    while (e && e->kind == HX_UNARY && e->unary.op == HU_NOT)
        e = e->unary.operand;
    if (!e || e->kind != HX_BINARY || e->binary.op < HB_NE ||
        !type_is_integer(e->binary.left->type) || !is_plain(e->binary.left) ||
        !is_plain(e->binary.right))
        return;
    const Formula *a = symex_expr(ex, e->binary.left)->value;
    const Formula *b = symex_expr(ex, e->binary.right)->value;
    Wide more = e->binary.op == HB_LE || e->binary.op == HB_GE;
    vec_push(ex->syms.arena, out, f_le(f, a, f_add(f, b, f_number(f, more))));
    vec_push(ex->syms.arena, out, f_le(f, b, f_add(f, a, f_number(f, more))));
}

/* Proposes an order between pairs of integer variables, since one often counts a subset of what
   another counts. */
static void propose_order(Loop *l, FormulaVec *out)
{
    enum { MAX_NUMBERS = 3 };
    SymExec *ex = l->symex;
    const Formula *numbers[MAX_NUMBERS];
    uint32_t n = 0;
    for (uint32_t i = 0; i < l->tracked.len && n < MAX_NUMBERS; i++) {
        const SVal *v = place_read(ex, &l->tracked.data[i].at);
        if (!type_is_integer(v->type))
            continue;
        for (uint32_t k = 0; k < n; k++) {
            vec_push(ex->syms.arena, out, f_le(formulas(ex), numbers[k], v->value));
            vec_push(ex->syms.arena, out, f_le(formulas(ex), v->value, numbers[k]));
        }
        numbers[n++] = v->value;
    }
}

/* Instantiates the candidate invariants in the current state. Their order is always the same, so
   that Loop.dropped can refer to them by index. */
static FormulaVec list_candidates(Loop *l, const Formula *iterations)
{
    SymExec *ex = l->symex;
    Formulas *f = formulas(ex);
    FormulaVec out = {0};
    for (uint32_t i = 0; i < l->tracked.len; i++) {
        const Tracked *t = &l->tracked.data[i];
        const SVal *v = place_read(ex, &t->at);
        HTypeKind kind = v->type->kind;
        if (kind == HT_F32 || kind == HT_F64) {
            propose_float(l, v->value, t->start->value, &out);
        } else if (kind == HT_BOOL) {
            vec_push(ex->syms.arena, &out, f_or(f, f_not(f, v->value), t->start->value));
            vec_push(ex->syms.arena, &out, f_or(f, v->value, f_not(f, t->start->value)));
        } else if (kind == HT_LIST || sym_is_map(v->type)) {
            propose_integer(l, sym_length(&ex->syms, v), sym_length(&ex->syms, t->start),
                            iterations, &out);
        } else if (type_is_integer(v->type)) {
            propose_integer(l, v->value, t->start->value, iterations, &out);
        }
        if (iterations && (kind == HT_BOOL || type_is_integer(v->type)))
            vec_push(
                ex->syms.arena, &out,
                f_or(f, f_less(f, f_number(f, 0), iterations), sym_equal(&ex->syms, v, t->start)));
    }
    propose_guard(l, &out);
    propose_order(l, &out);
    out.len = out.len < MAX_CANDIDATES ? out.len : MAX_CANDIDATES;
    return out;
}

static const Formula *conjunction(Loop *l, const FormulaVec *candidates)
{
    const Formula *all = f_bool(formulas(l->symex), true);
    for (uint32_t i = 0; i < candidates->len; i++)
        if (!l->dropped[i])
            all = f_and(formulas(l->symex), all, candidates->data[i]);
    return all;
}

/* Drops the candidates that may be false in the current state. Returns whether any was dropped. */
static bool drop_false(Loop *l, const FormulaVec *candidates)
{
    SymExec *ex = l->symex;
    Formulas *f = formulas(ex);
    bool any = false;
    const Formula *bad = f_and(f, ex->state.path_cond, f_not(f, conjunction(l, candidates)));
    Model m = {.arena = ex->syms.arena};
    SatResult a = solve(f, bad, SOLVER_STEPS, &m);
    for (uint32_t i = 0; i < candidates->len && a == RESULT_SAT; i++) {
        Wide holds = 1;
        if (!l->dropped[i] && model_value(&m, candidates->data[i], &holds) && !holds)
            any = l->dropped[i] = true;
    }
    if (any || a == RESULT_UNSAT)
        return any;
    /* Check each candidate alone, with a larger budget in the function under verification than in
       callees or nested loops. */
    uint64_t steps = ex->frame->outer || ex->inference_depth > 1 ? SOLVER_STEPS : 5 * SOLVER_STEPS;
    for (uint32_t i = 0; i < candidates->len; i++) {
        const Formula *one = f_and(f, ex->state.path_cond, f_not(f, candidates->data[i]));
        if (!l->dropped[i] && solve(f, one, steps, &m) != RESULT_UNSAT)
            any = l->dropped[i] = true;
    }
    return any;
}

static void add_threshold(Loop *l, Wide threshold)
{
    bool known = threshold <= 1 || threshold >= (Wide)1 << 62 || l->nthresholds == MAX_THRESHOLDS;
    for (uint32_t i = 0; i < l->nthresholds; i++)
        known = known || l->thresholds[i] == threshold;
    if (!known)
        l->thresholds[l->nthresholds++] = threshold;
}

/* Adds two thresholds: a variable's maximum growth in one iteration, and its upper bound. */
static void find_growth(Loop *l, const Formula *before, const Formula *after)
{
    if (after->kind == F_ITE) {
        find_growth(l, before, after->operands[1]);
        find_growth(l, before, after->operands[2]);
        return;
    }
    add_threshold(l, f_sub(formulas(l->symex), after, before)->high);
    add_threshold(l, after->high);
}

/* Adds a threshold c for each comparison "x <= c" in the formula. */
static void find_thresholds(Loop *l, const Formula *a, Map *seen, uint32_t *left)
{
    if (!*left || f_is_number(a) || map_get(seen, a->id + 1))
        return;
    --*left;
    map_put(l->symex->syms.arena, seen, a->id + 1, l);
    const Formula *sum = a->kind == F_LE_ZERO ? a->operands[0] : NULL;
    if (sum && sum->kind == F_SUM && sum->n == 1 && sum->coeffs[0] == 1 && sum->constant < 0)
        add_threshold(l, -sum->constant);
    for (uint32_t i = a->n; i-- > 0;)
        find_thresholds(l, a->operands[i], seen, left);
}

/* Starts an arbitrary iteration: takes the havocked state and assumes the remaining candidates. */
static void enter_iteration(Loop *l)
{
    SymExec *ex = l->symex;
    ex->state = state_copy(ex, &l->havocked);
    for (uint32_t i = 0; i < l->tracked.len; i++) {
        const Tracked *t = &l->tracked.data[i];
        if (t->valid)
            place_write(ex, &t->at, sym_marked_valid(&ex->syms, place_read(ex, &t->at)));
    }
    if (l->done)
        symex_assume(ex, l->within);
    FormulaVec candidates = list_candidates(l, l->done);
    symex_assume(ex, conjunction(l, &candidates));
    if (l->done)
        symex_assume_partial_sums(ex, &l->accumulators, l->index);
    if (l->done)
        symex_set_local(ex, l->stmt->range.local,
                        sym_scalar(&ex->syms, l->stmt->range.local->type, l->index));
}

/* Executes one iteration. If `first`, only collects thresholds; otherwise drops the candidates that
   the iteration does not preserve. Returns false when a fixed point is reached. */
static bool try_iteration(Loop *l, bool first)
{
    SymExec *ex = l->symex;
    Activation *fr = ex->frame;
    uint32_t jumps = ex->jumps.len, returns = fr->returns.len;
    bool any = false;
    enter_iteration(l);
    const SymState start = state_copy(ex, &ex->state);
    symex_block(ex, l->body);
    symex_merge_jumps(ex, l->stmt->kind == HS_RANGE ? l->stmt->range.label : l->stmt->loop.label,
                      true);
    if (first) {
        Map seen = {0};
        uint32_t left = MAX_VISITED;
        for (uint32_t i = 0; i < l->tracked.len && symex_is_reachable(ex); i++) {
            const Place *p = &l->tracked.data[i].at;
            const SymState end = ex->state;
            const SVal *after = place_read(ex, p);
            ex->state = start;
            if (type_is_integer(after->type))
                find_growth(l, place_read(ex, p)->value, after->value);
            ex->state = end;
        }
        find_thresholds(l, ex->state.path_cond, &seen, &left);
        any = true;
    } else if (symex_is_reachable(ex)) {
        const Formula *one = f_number(formulas(ex), 1);
        FormulaVec candidates =
            list_candidates(l, l->done ? f_add(formulas(ex), l->done, one) : NULL);
        while (drop_false(l, &candidates))
            any = true;
        for (uint32_t i = 0; i < l->tracked.len; i++) {
            Tracked *t = &l->tracked.data[i];
            bool invalidated = t->valid && !place_read(ex, &t->at)->valid;
            t->valid = t->valid && !invalidated;
            any = any || invalidated;
        }
    }
    ex->jumps.len = jumps;
    fr->returns.len = fr->results.len = returns;
    return any;
}

static void drop_all(Loop *l)
{
    for (uint32_t i = 0; i < MAX_CANDIDATES; i++)
        l->dropped[i] = true;
    for (uint32_t i = 0; i < l->tracked.len; i++)
        l->tracked.data[i].valid = false;
}

/* Infers the loop invariants, with a small statement budget of its own. If the budget runs out, all
   candidates are dropped. */
static void infer_invariants(Loop *l)
{
    SymExec *ex = l->symex;
    uint64_t steps = ex->stmts_left;
    if ((ex->silent && !ex->inference_depth) || ex->inference_depth == MAX_NESTED ||
        ex->exhausted) {
        drop_all(l);
        return;
    }
    ex->stmts_left = MAX_STATEMENTS;
    ex->inference_depth++;
    ex->silent++;
    l->thresholds[l->nthresholds++] = 1;
    try_iteration(l, true);
    ex->state = state_copy(ex, &l->before);
    FormulaVec candidates = list_candidates(l, l->done ? f_number(formulas(ex), 0) : NULL);
    while (drop_false(l, &candidates))
        ;
    bool open = true;
    for (uint32_t i = 0; i < MAX_ATTEMPTS && open && !ex->exhausted; i++)
        open = try_iteration(l, false);
    if (open || ex->exhausted)
        drop_all(l);
    uint64_t used = MAX_STATEMENTS - ex->stmts_left;
    ex->silent--;
    ex->inference_depth--;
    ex->exhausted = false;
    ex->stmts_left = !ex->inference_depth ? steps : steps > used ? steps - used : 0;
}

/* Computes l->havocked, and chooses the modified places for which to propose invariants. */
static void havoc_loop(Loop *l)
{
    SymExec *ex = l->symex;
    Havoc f = {.symex = ex, .alias_of = hir_aliases(ex->program, ex->frame->fn)};
    l->before = state_copy(ex, &ex->state);
    hir_block_changes(l->body, havoc_place, &f);
    l->havocked = state_copy(ex, &ex->state);
    ex->state = state_copy(ex, &l->before);
    for (uint32_t i = 0; i < f.places.len && l->tracked.len < MAX_TRACKED; i++) {
        const SVal *start = place_read(ex, &f.places.data[i]);
        const Tracked t = {f.places.data[i], start, start->valid && start->type->validated};
        vec_push(ex->syms.arena, &l->tracked, t);
    }
}

/* ---- executing loops ------------------------------------------------------------------------- */

/* Abandons the summary of a function, because one of its loops is not a reduction. */
static void give_up(SymExec *ex)
{
    ex->summary_failed = true;
    symex_stop(ex);
}

void symex_loop(SymExec *ex, HStmt *s)
{
    uint32_t label = s->loop.label;
    if (ex->summarizing) {
        give_up(ex);
        return;
    }
    if (ex->unroll == 0) {
        Loop l = {.symex = ex, .stmt = s, .body = &s->loop.body};
        havoc_loop(&l);
        infer_invariants(&l);
        enter_iteration(&l);
        symex_block(ex, &s->loop.body);
        symex_merge_jumps(ex, label, true);
        symex_stop(ex);
    }
    for (uint32_t i = 0; ex->unroll && symex_is_reachable(ex); i++) {
        if (i == ex->unroll) {
            ex->truncated = true;
            symex_stop(ex);
            break;
        }
        symex_block(ex, &s->loop.body);
        symex_merge_jumps(ex, label, true);
    }
    symex_merge_jumps(ex, label, false);
}

/* Executes one arbitrary iteration of a range loop, then sets up the state after the loop. */
static void arbitrary_iteration(SymExec *ex, HStmt *s, const Formula *lo, const Formula *last)
{
    Formulas *f = formulas(ex);
    Wide low, high;
    type_bounds(s->range.local->type, &low, &high);
    const Formula *i = f_fresh_int(f, s->range.local->name, low, high), *one = f_number(f, 1);
    Loop l = {.symex = ex,
              .stmt = s,
              .body = &s->range.body,
              .index = i,
              .done = f_sub(f, i, lo),
              .within = f_and(f, f_le(f, lo, i), f_le(f, i, last))};
    uint32_t mark = f_fresh_count(f);
    havoc_loop(&l);
    symex_find_sums(ex, s, &l.havocked, mark, &l.accumulators);
    infer_invariants(&l);
    const Formula *in_loop = f_fresh_bool(f, "in a loop");
    enter_iteration(&l);
    symex_assume(ex, in_loop);
    symex_block(ex, &s->range.body);
    symex_merge_jumps(ex, s->range.label, true);
    const Formula *all =
        f_ite(f, f_le(f, lo, last), f_add(f, f_sub(f, last, lo), one), f_number(f, 0));
    ex->state = l.havocked;
    for (uint32_t k = 0; k < l.tracked.len; k++)
        if (l.tracked.data[k].valid)
            place_write(ex, &l.tracked.data[k].at,
                        sym_marked_valid(&ex->syms, place_read(ex, &l.tracked.data[k].at)));
    FormulaVec candidates = list_candidates(&l, all);
    symex_assume(ex, conjunction(&l, &candidates));
    symex_assume_final_sums(ex, &l.accumulators);
    symex_assume(ex, f_not(f, in_loop));
}

void symex_range(SymExec *ex, HStmt *s)
{
    Formulas *f = formulas(ex);
    HType *t = s->range.local->type;
    if (ex->summarizing) {
        if (!symex_summarize_loop(ex, s))
            give_up(ex);
        return;
    }
    const Formula *lo = symex_expr(ex, s->range.lo)->value,
                  *hi = symex_expr(ex, s->range.hi)->value;
    const Formula *last = s->range.inclusive ? hi : f_sub(f, hi, f_number(f, 1));
    if (ex->unroll == 0)
        arbitrary_iteration(ex, s, lo, last);
    SymState end = {.path_cond = f_bool(f, false)};
    for (uint32_t k = 0; ex->unroll && symex_is_reachable(ex); k++) {
        const Formula *i = f_add(f, lo, f_number(f, k));
        SymState out = state_copy(ex, &ex->state);
        out.path_cond = f_and(f, ex->state.path_cond, f_less(f, last, i));
        end = state_merge(ex, &end, &out);
        symex_assume(ex, f_le(f, i, last));
        if (k == ex->unroll && symex_is_reachable(ex)) {
            ex->truncated = true;
            symex_stop(ex);
        }
        if (!symex_is_reachable(ex))
            break;
        symex_set_local(ex, s->range.local, sym_scalar(&ex->syms, t, i));
        symex_block(ex, &s->range.body);
        symex_merge_jumps(ex, s->range.label, true);
    }
    if (ex->unroll)
        ex->state = end;
    symex_merge_jumps(ex, s->range.label, false);
}
