#include "hir/preconditions.h"

#include "hir/walk.h"

#include <string.h>

static bool is_rejection(const HStmt *s)
{
    return s->kind == HS_TRAP && s->trap.kind == HTRAP_REQUIRES;
}

bool hir_is_precondition(const HStmt *s)
{
    return s->kind == HS_IF && s->if_.then.stmts.len == 1 && !s->if_.else_.stmts.len &&
           is_rejection(s->if_.then.stmts.data[0]);
}

uint32_t hir_precondition_statements(const HFunc *f)
{
    HStmt *const *body = f->body.stmts.data;
    uint32_t n = f->body.stmts.len;
    while (n && !hir_is_precondition(body[n - 1]) && !is_rejection(body[n - 1]))
        n--;
    return n;
}

/* ---- guards ---- */

typedef struct Copier {
    HProgram *program;
    /* the function being built; its locals mirror those of the original, index for index */
    HFunc *guard;
} Copier;

static void *duplicate(const Copier *c, const void *data, size_t bytes)
{
    return bytes ? memcpy(arena_alloc(c->program->arena, bytes), data, bytes) : NULL;
}
#define DUPLICATE(c, slice) \
    ((slice).data = duplicate(c, (slice).data, (slice).len * sizeof *(slice).data))

static void copy_expr(void *user, HExpr **place)
{
    const Copier *c = user;
    HExpr *e = *place = duplicate(c, *place, sizeof **place);
    switch ((int)e->kind) {
    case HX_LOCAL: e->local = c->guard->locals.data[e->local->index]; break;
    case HX_CALL: DUPLICATE(c, e->call.args); break;
    case HX_CALL_VALUE: DUPLICATE(c, e->apply.args); break;
    case HX_CALL_HOST: DUPLICATE(c, e->host.args); break;
    case HX_PRIM: DUPLICATE(c, e->prim.args); break;
    case HX_CLOSURE: DUPLICATE(c, e->closure.captures); break;
    case HX_RECORD:
    case HX_VARIANT:
    case HX_LIST:
    case HX_MAP: DUPLICATE(c, e->make.args); break;
    default: break;
    }
    hir_operands(e, copy_expr, user);
}

static HStmt *return_bool(const Copier *c, bool value)
{
    HStmt *s = hir_stmt(c->program, HS_RETURN, c->guard->span);
    s->value = hir_expr(c->program, HX_CONST, c->guard->result, c->guard->span);
    s->value->bits = value;
    return s;
}

static void copy_block(void *user, HBlock *block)
{
    const Copier *c = user;
    const HBlock original = *block;
    *block = (HBlock){0};
    for (uint32_t i = 0; i < original.stmts.len; i++) {
        if (is_rejection(original.stmts.data[i])) {
            hir_append(c->program, block, return_bool(c, false));
            continue;
        }
        HStmt *s = duplicate(c, original.stmts.data[i], sizeof *s);
        if (s->kind == HS_LET || s->kind == HS_ALIAS)
            s->let.local = c->guard->locals.data[s->let.local->index];
        else if (s->kind == HS_RANGE)
            s->range.local = c->guard->locals.data[s->range.local->index];
        else if (s->kind == HS_SWITCH)
            DUPLICATE(c, s->switch_.cases);
        hir_stmt_exprs(s, copy_expr, user);
        hir_stmt_blocks(s, copy_block, user);
        hir_append(c->program, block, s);
    }
}

HFunc *hir_add_guard(HProgram *p, const HFunc *f)
{
    /* The generated name cannot clash with a user's function, because `requires` is a keyword. */
    HFunc *guard = hir_func(p, HF_FUN, arena_printf(p->arena, "%s.requires", f->name), f->module);
    Copier c = {p, guard};
    for (uint32_t i = 0; i < f->locals.len; i++) {
        HLocal *l = duplicate(&c, f->locals.data[i], sizeof *l);
        if (i < f->nparams) {
            l->kind = HL_PARAM;
            l->mutable_ = false;
        }
        vec_push(p->arena, &guard->locals, l);
    }
    guard->nparams = f->nparams;
    guard->result = hir_type(p, HT_BOOL);
    guard->effects = f->effects & ~(uint32_t)HEFF_WRITES;
    guard->is_pub = true;
    guard->next_label = f->next_label;
    guard->span = f->span;
    guard->body.stmts.data = f->body.stmts.data;
    guard->body.stmts.len = hir_precondition_statements(f);
    copy_block(&c, &guard->body);
    if (!hir_block_ends(&guard->body))
        hir_append(p, &guard->body, return_bool(&c, true));
    return guard;
}
