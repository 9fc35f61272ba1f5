#include "prove/sites.h"

#include "hir/order.h"
#include "hir/walk.h"

#include <string.h>

/* ---- lookup ---------------------------------------------------------------------------------- */

static bool is_same_span(Span a, Span b)
{
    return a.lo == b.lo && a.hi == b.hi;
}

static bool is_same_site(const Site *a, const Site *b)
{
    return a->kind == b->kind && is_same_span(a->span, b->span) && a->trap == b->trap &&
           a->detail == b->detail;
}

/* Returns the hash table key under which the site is stored, or would be stored. Collisions are
   resolved by linear probing. */
static uint64_t key_of(const Sites *s, const Site *site)
{
    uint64_t key = ((uint64_t)site->span.lo << 32 | site->span.hi) * UINT64_C(0x9e3779b97f4a7c15) +
                   map_key(site->detail) + ((uint64_t)site->kind << 56) +
                   ((uint64_t)site->trap << 48);
    for (const Site *other; (other = map_get(&s->by_key, key)) && !is_same_site(other, site);)
        key++;
    return key;
}

const Site *sites_find(const Sites *s, const Site *key)
{
    return map_get(&s->by_key, key_of(s, key));
}

/* ---- listing --------------------------------------------------------------------------------- */

typedef struct Lister {
    Arena *arena;
    HFunc *fn;
    Sites sites;
    Span call; /* the call whose preconditions are being listed */
} Lister;

/* Adds a site unless it is listed already: lowering can emit one source expression several
   times. */
static void add(Lister *l, Site site)
{
    if (sites_find(&l->sites, &site))
        return;
    Site *new = ARENA_NEW(l->arena, Site);
    *new = site;
    new->fn = l->fn;
    new->index = l->sites.all.len;
    vec_push(l->arena, &l->sites.all, new);
    map_put(l->arena, &l->sites.by_key, key_of(&l->sites, new), new);
}

static void add_operation(Lister *l, HTrap trap, Span at)
{
    add(l, (Site){.kind = SITE_OPERATION, .span = at, .trap = trap});
}

static const char *message_of(const HStmt *trap)
{
    const HExpr *message = trap->trap.message;
    return message && message->kind == HX_STRING ? message->str.text : NULL;
}

static void add_preconditions(void *user, HBlock *b)
{
    Lister *l = user;
    for (uint32_t i = 0; i < b->stmts.len; i++) {
        HStmt *s = b->stmts.data[i];
        if (s->kind == HS_TRAP && s->trap.kind == HTRAP_REQUIRES)
            add(l,
                (Site){
                    .kind = SITE_REQUIRES, .span = l->call, .detail = s, .source = message_of(s)});
        hir_stmt_blocks(s, add_preconditions, l);
    }
}

static bool is_float(const HType *t)
{
    return t->kind == HT_F32 || t->kind == HT_F64;
}

static void add_prim(Lister *l, const HExpr *e)
{
    if (!hir_prim(e->prim.op)->traps || is_float(e->type))
        return;
    switch (e->prim.op) {
    case HP_MUL_DIV:
    case HP_MUL_DIV_CEIL:
    case HP_MUL_DIV_ROUND:
        add_operation(l, HTRAP_DIV_ZERO, e->span);
        add_operation(l, HTRAP_OVERFLOW, e->span);
        return;
    case HP_SHL:
    case HP_SHR: add_operation(l, HTRAP_SHIFT, e->span); return;
    case HP_STR_SLICE:
        add_operation(l, HTRAP_INDEX, e->span);
        add_operation(l, HTRAP_UTF8, e->span);
        return;
    case HP_LIST_INSERT:
    case HP_LIST_REMOVE: add_operation(l, HTRAP_INDEX, e->span); return;
    case HP_CHECK_LAWS:
        add(l, (Site){.kind = SITE_OPERATION,
                      .span = e->span,
                      .trap = HTRAP_LAW,
                      .owner = e->prim.args.data[0]->type});
        return;
    case HP_ABS:
    case HP_ABS_DIFF: add_operation(l, HTRAP_OVERFLOW, e->span); return;
    /* Any other primitive has no site of its own; its traps are attributed to SITE_FUNCTION. */
    default: return;
    }
}

static void add_arithmetic(Lister *l, const HExpr *e)
{
    HBinary op = e->binary.op;
    if (op >= HB_EQ || is_float(e->type))
        return;
    if (op == HB_DIV || op == HB_REM)
        add_operation(l, HTRAP_DIV_ZERO, e->span);
    if (op != HB_REM)
        add_operation(l, HTRAP_OVERFLOW, e->span);
}

/* Visits operands first, so that sites are listed in order of evaluation. */
static void add_expr(void *user, HExpr **slot)
{
    Lister *l = user;
    HExpr *e = *slot;
    hir_operands(e, add_expr, l);
    if (e->kind == HX_BINARY)
        add_arithmetic(l, e);
    else if (e->kind == HX_PRIM)
        add_prim(l, e);
    else if (e->kind == HX_UNARY && e->unary.op == HU_NEG && !is_float(e->type))
        add_operation(l, HTRAP_OVERFLOW, e->span);
    else if (e->kind == HX_CONVERT && !is_float(e->type))
        add_operation(l, HTRAP_CAST, e->span);
    else if (e->kind == HX_ELEM && !e->elem.unchecked)
        add_operation(l, HTRAP_INDEX, e->span);
    else if (e->kind == HX_MAP && e->make.args.len > 2)
        add_operation(l, HTRAP_DUPLICATE_KEY, e->span);
    l->call = e->span;
    if (e->kind == HX_CALL)
        add_preconditions(l, &e->call.fn->body);
    if (e->kind == HX_CALL || e->kind == HX_CALL_VALUE || e->kind == HX_CLOSURE ||
        (e->kind == HX_PRIM && e->prim.op == HP_VALIDATE))
        add(l, (Site){.kind = SITE_CALL, .span = e->span});
}

static void add_check(Lister *l, const HStmt *s)
{
    const HType *t = s->check.value->type;
    add(l, (Site){.kind = SITE_PARTS, .span = s->span, .owner = t});
    for (uint32_t i = 0; i < t->constraints.len; i++)
        add(l, (Site){.kind = SITE_CONSTRAINT,
                      .span = s->span,
                      .detail = &t->constraints.data[i],
                      .owner = t});
}

static void add_block(void *user, HBlock *b)
{
    Lister *l = user;
    for (uint32_t i = 0; i < b->stmts.len; i++) {
        HStmt *s = b->stmts.data[i];
        hir_stmt_exprs(s, add_expr, l);
        if (s->kind == HS_CHECK)
            add_check(l, s);
        if (s->kind == HS_TRAP && s->trap.kind != HTRAP_USER && s->trap.kind != HTRAP_REQUIRES)
            add(l, (Site){.kind = SITE_OPERATION,
                          .span = s->span,
                          .trap = s->trap.kind,
                          .source = message_of(s)});
        hir_stmt_blocks(s, add_block, l);
    }
}

Sites sites_of(Arena *a, const HProgram *p, HFunc *f)
{
    Lister l = {.arena = a, .fn = f};
    const HSystem *system = hir_lawful(p, f);
    add(&l, (Site){.kind = SITE_FUNCTION, .span = f->span});
    add_block(&l, &f->body);
    for (uint32_t i = 0; system && i < system->laws.len; i++) {
        const HLaw *law = &system->laws.data[i];
        if (hir_law_is_checked(law) && (f->kind == HF_SYSTEM || !law->two_state))
            add(&l, (Site){.kind = SITE_LAW, .span = f->span, .detail = law});
    }
    return l.sites;
}

/* ---- descriptions ---------------------------------------------------------------------------- */

bool site_is_collective(const Site *s)
{
    return s->kind == SITE_FUNCTION || s->kind == SITE_CALL || s->kind == SITE_PARTS;
}

static const char *operation_claim(Arena *a, const Site *s)
{
    switch (s->trap) {
    case HTRAP_OVERFLOW: return "the result fits its type";
    case HTRAP_DIV_ZERO: return "the divisor is not zero";
    case HTRAP_SHIFT: return "the shift count is in range";
    case HTRAP_CAST: return "the value fits the target type";
    case HTRAP_INDEX: return "the index is in range";
    case HTRAP_UNWRAP:
    case HTRAP_EXPECT: return "the value is present";
    case HTRAP_ENSURES: return arena_printf(a, "the postcondition `%s` holds", s->source);
    case HTRAP_INVARIANT: return arena_printf(a, "the invariant `%s` holds", s->source);
    case HTRAP_LAW:
        return s->owner ? arena_printf(a, "the systems in this %s satisfy their laws",
                                       hir_type_spelled(a, s->owner))
                        : arena_printf(a, "the law `%s` is preserved", s->source);
    case HTRAP_ASSERT: return "the assertion holds";
    case HTRAP_DUPLICATE_KEY: return "the keys of the map are distinct";
    case HTRAP_UTF8: return "the offset is on a character boundary";
    case HTRAP_UNREACHABLE: return "this is never reached";
    default: return "this does not trap";
    }
}

const char *site_claim(Arena *a, const Site *s)
{
    const HConstraint *constraint = s->detail;
    const HLaw *law = s->detail;
    switch (s->kind) {
    case SITE_FUNCTION: return "the function does not trap";
    case SITE_OPERATION: return operation_claim(a, s);
    case SITE_REQUIRES: return arena_printf(a, "the precondition `%s` holds", s->source);
    case SITE_CALL: return "the call does not trap";
    case SITE_CONSTRAINT:
        return arena_printf(a, "the constraint `%s` of %s holds", constraint->name,
                            hir_type_spelled(a, s->owner));
    case SITE_PARTS:
        return arena_printf(a, "the constraints of %s hold", hir_type_spelled(a, s->owner));
    case SITE_LAW: return arena_printf(a, "the law `%s` is preserved", law->name);
    }
    return NULL;
}

/* ---- matching concrete traps ----------------------------------------------------------------- */

static bool is_violated(const HConstraint *c, const EvalTrap *t)
{
    Out o = {0};
    out_str(&o, "\"constraint\":");
    out_json_string(&o, c->name, strlen(c->name));
    bool found = false;
    for (uint32_t i = 0; i < t->violations.len; i++)
        found = found || strstr(t->violations.data[i], o.data);
    out_free(&o);
    return found;
}

/* Whether the site `s` was executing in stack frame t->trace[depth] when the trap occurred. */
static bool passes_through(const Site *s, const EvalTrap *t, uint32_t depth)
{
    const HFunc *callee = depth ? t->trace[depth - 1].fn : NULL;
    const HStmt *precondition = s->detail;
    const HLaw *law = s->detail;
    bool here = is_same_span(t->trace[depth].at, s->span);
    switch (s->kind) {
    case SITE_FUNCTION: return true;
    /* Law checks are matched by kind instead of by span, because the trap points at the law's
       declaration rather than at the check. */
    case SITE_OPERATION:
        if (s->trap == HTRAP_LAW && s->owner)
            return callee ? callee->kind == HF_LAW : t->kind == HTRAP_LAW;
        return here && !callee && t->kind == s->trap;
    case SITE_REQUIRES:
        return here && depth == 1 && t->kind == HTRAP_REQUIRES &&
               is_same_span(t->span, precondition->span);
    case SITE_CALL: return here && callee;
    /* A trap inside any constraint also matches: validation continues after a violation, and a
       later constraint may then trap. */
    case SITE_CONSTRAINT:
        return here && (callee ? callee->kind == HF_CONSTRAINT : is_violated(s->detail, t));
    case SITE_PARTS:
        return here && (callee ? callee->kind == HF_CONSTRAINT : t->kind == HTRAP_VIOLATION);
    case SITE_LAW:
        return callee ? callee == law->holds
                      : t->kind == HTRAP_LAW && is_same_span(t->span, law->span);
    }
    return false;
}

uint32_t site_depth_in(const Site *s, const EvalTrap *t)
{
    for (uint32_t i = 0; i < t->calls && i < EVAL_TRACE; i++)
        if (t->trace[i].fn == s->fn && passes_through(s, t, i))
            return i;
    return EVAL_TRACE;
}

uint32_t site_rank_in(const Site *s, const EvalTrap *t)
{
    uint32_t depth = site_depth_in(s, t);
    return depth == EVAL_TRACE ? UINT32_MAX
                               : 3 * depth + site_is_collective(s) + (s->kind == SITE_FUNCTION);
}
