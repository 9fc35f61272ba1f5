#include "testing/mutations.h"

#include "hir/walk.h"

#include <string.h>

typedef struct Finder {
    Session *session;
    Arena *arena;
    Mutations *mutations;
    HFunc *fn;
    Map initialized; /* the variables that were declared with a value */
} Finder;

static void add(Finder *f, Mutation mutation)
{
    mutation.fn = f->fn;
    if (mutation.span.lo)
        vec_push(f->arena, f->mutations, mutation);
}

static void look_for_case(void *found, HExpr **e)
{
    *(bool *)found |=
        (*e)->kind == HX_IS_CASE || ((*e)->kind == HX_PRIM && (*e)->prim.op == HP_MAP_FIND);
}

/* Whether what follows may rely on the condition: the payload of a variant is only there if it has
   this case. */
static bool is_relied_on(HExpr *e)
{
    bool found = false;
    hir_expr_tree(&e, look_for_case, &found);
    return found;
}

/* Whether the source has an operator between two operands. What lowering adds has the place of the
   expression that it is made for. */
static bool is_written(const HExpr *e, const HExpr *left, const HExpr *right)
{
    return left->span.lo >= e->span.lo && left->span.hi < right->span.lo &&
           right->span.hi <= e->span.hi;
}

static void visit_expr(void *user, HExpr **e)
{
    Finder *f = user;
    Mutation mutation = {.expr = e, .span = (*e)->span};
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

/* Goes through whole trees, which hir_stmt_exprs does not. */
static void visit_tree(void *user, HExpr **e)
{
    hir_expr_tree(e, visit_expr, user);
}

static bool traps_with(const HStmt *s, HTrap kind)
{
    return s->kind == HS_IF && s->if_.then.stmts.len == 1 &&
           s->if_.then.stmts.data[0]->kind == HS_TRAP &&
           s->if_.then.stmts.data[0]->trap.kind == kind;
}

/* Whether it adds to a list that lowering makes for a chain of methods. */
static bool fills_list(const HExpr *e)
{
    const HExpr *first = e->kind == HX_PRIM && e->prim.args.len ? e->prim.args.data[0] : NULL;
    return first && first->kind == HX_LOCAL && first->local->made;
}

/* Whether only blanks stand between the beginning of a line, a block or an arm and this place. */
static bool begins_statement(const Finder *f, Span at)
{
    const SourceFile *file = sources_find(&f->session->sources, at.lo);
    const char *p = file ? file->text + (at.lo - file->base) : NULL;
    while (p && p > file->text && (p[-1] == ' ' || p[-1] == '\t'))
        p--;
    return p && (p == file->text || strchr("\n{;>", p[-1]));
}

/* Whether the statement is written as one, and the program can go on without it: the variable
   that it sets has a value already. */
static bool can_skip(Finder *f, const HStmt *s)
{
    const HExpr *place = s->kind == HS_SET ? s->set.place : NULL;
    if (!begins_statement(f, s->span))
        return false;
    if (s->kind == HS_EXPR && (fills_list(s->expr) || s->expr->kind == HX_CALL_HOST))
        return false; /* tests do not see what leaves the program */
    if (!place || place->kind != HX_LOCAL || place->local->kind != HL_VAR)
        return place || s->kind == HS_EXPR;
    return map_get(&f->initialized, map_key(place->local)) && !place->local->made;
}

/* The word `if` stands before its condition. Other conditions were added by lowering. */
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
        if (traps_with(s, HTRAP_ENSURES))
            continue;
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

static void visit_constraints(Finder *f, HType *t)
{
    for (uint32_t i = 0; i < t->constraints.len; i++) {
        f->fn = t->constraints.data[i].holds;
        visit_block(f, &f->fn->body);
    }
}

void mutations_find(HProgram *p, Arena *a, Mutations *out)
{
    Finder f = {.session = p->session, .arena = a, .mutations = out};
    for (uint32_t i = 0; i < p->types.len; i++)
        if (p->types.data[i]->module && hir_is_requested(p, p->types.data[i]->module))
            visit_constraints(&f, p->types.data[i]);
    for (uint32_t i = 0; i < p->funcs.len; i++) {
        f.fn = p->funcs.data[i];
        if (is_mutable_code(f.fn) && f.fn->module[0] && hir_is_requested(p, f.fn->module))
            visit_block(&f, &f.fn->body);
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

void mutation_apply(HProgram *p, const Mutation *s)
{
    HExpr *e = s->expr ? *s->expr : NULL;
    switch (s->kind) {
    case MUTATION_KEEP_LEFT: *s->expr = e->logic.left; break;
    case MUTATION_KEEP_RIGHT: *s->expr = e->logic.right; break;
    case MUTATION_BOUNDARY: e->binary.op = other_bound(e->binary.op); break;
    case MUTATION_FALSE: *s->expr = hir_expr(p, HX_CONST, e->type, e->span); break;
    case MUTATION_DELETE: s->block->stmts.data[s->at] = hir_stmt(p, HS_BLOCK, s->span); break;
    }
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
    case MUTATION_KEEP_LEFT: return "the right side of this condition is left out";
    case MUTATION_KEEP_RIGHT: return "the left side of this condition is left out";
    case MUTATION_BOUNDARY: return bound_text((*s->expr)->binary.op);
    case MUTATION_FALSE: return "this condition is never true";
    case MUTATION_DELETE: break;
    }
    return "this statement is left out";
}
