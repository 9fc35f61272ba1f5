#include "testing/mutations.h"

#include "hir/walk.h"
#include "regex/language.h"

#include <string.h>

typedef struct Finder {
    Session *session;
    Arena *arena;
    Mutations *mutations;
    HFunc *fn;
    Map initialized;  /* set of the variables that were declared with an initial value */
    VEC(Span) checks; /* the postconditions and loop invariants of `fn` */
} Finder;

static void add(Finder *f, Mutation mutation)
{
    for (uint32_t i = 0; i < f->checks.len; i++)
        if (f->checks.data[i].lo <= mutation.span.lo && mutation.span.hi <= f->checks.data[i].hi)
            return;
    mutation.fn = f->fn;
    if (mutation.span.lo)
        vec_push(f->arena, f->mutations, mutation);
}

static void look_for_case(void *found, HExpr **e)
{
    *(bool *)found |=
        (*e)->kind == HX_IS_CASE || ((*e)->kind == HX_PRIM && (*e)->prim.op == HP_MAP_FIND);
}

/* Whether the condition `e` tests which variant a value is, or looks up a key. The guarded code may
   then access the payload or entry without a further check, so mutating the condition would be
   unsafe. */
static bool is_relied_on(HExpr *e)
{
    bool found = false;
    hir_expr_tree(&e, look_for_case, &found);
    return found;
}

/* Whether the user wrote the binary operator `e`, as opposed to lowering having generated it. In a
   written operator, the spans of the operands lie inside the span of `e` with a gap between them.
   Generated operators reuse the span of the original expression, so they fail this test. */
static bool is_written(const HExpr *e, const HExpr *left, const HExpr *right)
{
    return left->span.lo >= e->span.lo && left->span.hi < right->span.lo &&
           right->span.hi <= e->span.hi;
}

/* Adds the mutation that removes one anchor of a pattern, unless it accepts the same strings. A
   forgotten anchor is the most common mistake in a pattern. */
static void remove_anchor(Finder *f, HExpr **pattern, MutationKind kind)
{
    const HExpr *old = *pattern;
    bool start = kind == MUTATION_NO_START;
    if (!old->str.len || old->str.text[start ? 0 : old->str.len - 1] != (start ? '^' : '$'))
        return;
    HExpr *by = ARENA_NEW(f->arena, HExpr);
    RegexError error;
    *by = *old;
    by->str.text = arena_strndup(f->arena, old->str.text + start, --by->str.len);
    by->str.regex = regex_compile(f->arena, by->str.text, by->str.len, &error);
    if (by->str.regex &&
        !regex_excludes((RegexTest){by->str.regex, false}, (RegexTest){old->str.regex, true}))
        add(f, (Mutation){.kind = kind, .expr = pattern, .pattern = by, .span = old->span});
}

static void visit_expr(void *user, HExpr **e)
{
    Finder *f = user;
    Mutation mutation = {.expr = e, .span = (*e)->span};
    if ((*e)->kind == HX_PRIM && (*e)->prim.op == HP_MATCHES) {
        remove_anchor(f, &(*e)->prim.args.data[1], MUTATION_NO_START);
        remove_anchor(f, &(*e)->prim.args.data[1], MUTATION_NO_END);
    }
    if ((*e)->kind == HX_BINARY ? !is_written(*e, (*e)->binary.left, (*e)->binary.right)
                                : ((*e)->kind == HX_AND || (*e)->kind == HX_OR) &&
                                      !is_written(*e, (*e)->logic.left, (*e)->logic.right))
        return;
    if ((*e)->kind == HX_AND || (*e)->kind == HX_OR) {
        mutation.kind = MUTATION_KEEP_LEFT;
        add(f, mutation);
        mutation.kind = MUTATION_KEEP_RIGHT;
        if (!is_relied_on((*e)->logic.left))
            add(f, mutation);
    } else if ((*e)->kind == HX_BINARY && (*e)->binary.op >= HB_LT) {
        mutation.kind = MUTATION_BOUNDARY;
        add(f, mutation);
    }
}

/* Visits every subexpression; hir_stmt_exprs visits only the roots. */
static void visit_tree(void *user, HExpr **e)
{
    hir_expr_tree(e, visit_expr, user);
}

static void collect_checks(void *user, HBlock *b)
{
    Finder *f = user;
    for (uint32_t i = 0; i < b->stmts.len; i++) {
        HStmt *s = b->stmts.data[i];
        if (s->kind == HS_TRAP &&
            (s->trap.kind == HTRAP_ENSURES || s->trap.kind == HTRAP_INVARIANT))
            vec_push(f->arena, &f->checks, s->span);
        hir_stmt_blocks(s, collect_checks, f);
    }
}

/* Whether the expression updates a temporary list that lowering created for a method chain. */
static bool fills_list(const HExpr *e)
{
    const HExpr *first = e->kind == HX_PRIM && e->prim.args.len ? e->prim.args.data[0] : NULL;
    return first && first->kind == HX_LOCAL && first->local->made;
}

/* Whether a statement starts at `at` in the source text. This is the case if `at`, ignoring spaces
   and tabs, is at the start of a line or follows `{`, `;` or the `>` of `=>`. */
static bool begins_statement(const Finder *f, Span at)
{
    const SourceFile *file = sources_find(&f->session->sources, at.lo);
    const char *p = file ? file->text + (at.lo - file->base) : NULL;
    while (p && p > file->text && (p[-1] == ' ' || p[-1] == '\t'))
        p--;
    return p && (p == file->text || strchr("\n{;>", p[-1]));
}

/* Whether the statement can be deleted: it must appear in the source as a statement, and must not
   be the first assignment to a variable. */
static bool can_skip(Finder *f, const HStmt *s)
{
    const HExpr *place = s->kind == HS_SET ? s->set.place : NULL;
    if (!begins_statement(f, s->span))
        return false;
    if (s->kind == HS_EXPR && (fills_list(s->expr) || s->expr->kind == HX_CALL_HOST))
        return false; /* tests cannot observe host calls */
    if (!place || place->kind != HX_LOCAL || place->local->kind != HL_VAR)
        return place || s->kind == HS_EXPR;
    return map_get(&f->initialized, map_key(place->local)) && !place->local->made;
}

/* Whether `s` is an `if` that the user wrote, as opposed to one that lowering generated. The span
   of a written `if` extends beyond its condition on both sides. */
static bool is_written_if(const HStmt *s)
{
    return s->kind == HS_IF && s->span.lo < s->if_.cond->span.lo &&
           s->if_.cond->span.hi < s->span.hi;
}

static void visit_block(void *user, HBlock *b)
{
    Finder *f = user;
    for (uint32_t i = 0; i < b->stmts.len; i++) {
        HStmt *s = b->stmts.data[i];
        if (s->kind == HS_LET && s->let.init)
            map_put(f->arena, &f->initialized, map_key(s->let.local), f);
        if (can_skip(f, s))
            add(f, (Mutation){.kind = MUTATION_DELETE, .block = b, .at = i, .span = s->span});
        if (is_written_if(s) && !is_relied_on(s->if_.cond))
            add(f, (Mutation){
                       .kind = MUTATION_FALSE, .expr = &s->if_.cond, .span = s->if_.cond->span});
        hir_stmt_exprs(s, visit_tree, f);
        hir_stmt_blocks(s, visit_block, f);
    }
}

static bool is_mutable_code(const HFunc *f)
{
    return f->kind == HF_FUN || f->kind == HF_METHOD || f->kind == HF_SYSTEM ||
           f->kind == HF_CLOSURE;
}

static void visit_function(Finder *f, HFunc *fn)
{
    f->fn = fn;
    f->checks.len = 0;
    collect_checks(f, &fn->body);
    visit_block(f, &fn->body);
}

static void visit_constraints(Finder *f, HType *t)
{
    if (sources_is_derived(&f->session->sources, t->span))
        return;
    for (uint32_t i = 0; i < t->constraints.len; i++)
        visit_function(f, t->constraints.data[i].holds);
}

void mutations_find(HProgram *p, Arena *a, Mutations *out)
{
    Finder f = {.session = p->session, .arena = a, .mutations = out};
    for (uint32_t i = 0; i < p->types.len; i++)
        if (p->types.data[i]->module && hir_is_requested(p, p->types.data[i]->module))
            visit_constraints(&f, p->types.data[i]);
    for (uint32_t i = 0; i < p->funcs.len; i++) {
        HFunc *fn = p->funcs.data[i];
        if (is_mutable_code(fn) && fn->module[0] && hir_is_requested(p, fn->module) &&
            !sources_is_derived(&p->session->sources, fn->span))
            visit_function(&f, fn);
    }
}

static HBinary other_bound(HBinary op)
{
    switch (op) {
    case HB_LT: return HB_LE;
    case HB_LE: return HB_LT;
    case HB_GT: return HB_GE;
    case HB_GE: return HB_GT;
    default: return op;
    }
}

Original mutation_apply(HProgram *p, const Mutation *s)
{
    HExpr *e = s->expr ? *s->expr : NULL;
    Original original = {.expr = e, .statement = e ? NULL : s->block->stmts.data[s->at]};
    if (s->kind == MUTATION_BOUNDARY)
        original.op = e->binary.op;
    switch (s->kind) {
    case MUTATION_KEEP_LEFT: *s->expr = e->logic.left; break;
    case MUTATION_KEEP_RIGHT: *s->expr = e->logic.right; break;
    case MUTATION_BOUNDARY: e->binary.op = other_bound(e->binary.op); break;
    case MUTATION_FALSE: *s->expr = hir_expr(p, HX_CONST, e->type, e->span); break;
    case MUTATION_NO_START:
    case MUTATION_NO_END: *s->expr = s->pattern; break;
    case MUTATION_DELETE: s->block->stmts.data[s->at] = hir_stmt(p, HS_BLOCK, s->span); break;
    }
    return original;
}

void mutation_undo(const Mutation *s, Original original)
{
    if (s->kind == MUTATION_DELETE)
        s->block->stmts.data[s->at] = original.statement;
    else if (s->kind == MUTATION_BOUNDARY)
        original.expr->binary.op = original.op;
    else
        *s->expr = original.expr;
}

static const char *bound_text(HBinary op)
{
    switch (op) {
    case HB_LT: return "`<` is replaced by `<=`";
    case HB_LE: return "`<=` is replaced by `<`";
    case HB_GT: return "`>` is replaced by `>=`";
    default: return "`>=` is replaced by `>`";
    }
}

const char *mutation_text(const Mutation *s)
{
    switch (s->kind) {
    case MUTATION_KEEP_LEFT: return "the right operand of this condition is removed";
    case MUTATION_KEEP_RIGHT: return "the left operand of this condition is removed";
    case MUTATION_BOUNDARY: return bound_text((*s->expr)->binary.op);
    case MUTATION_FALSE: return "this condition is replaced by `false`";
    case MUTATION_NO_START: return "the `^` of this pattern is removed";
    case MUTATION_NO_END: return "the `$` of this pattern is removed";
    case MUTATION_DELETE: break;
    }
    return "this statement is removed";
}
