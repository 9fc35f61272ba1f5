#include "emit/personal.h"

#include "hir/fields_read.h"

static HExpr *byte(HProgram *p, uint8_t value, Span at)
{
    HExpr *e = hir_expr(p, HX_CONST, hir_type(p, HT_U8), at);
    e->bits = value;
    return e;
}

HBlock *emit_body(HProgram *p, HFunc *f)
{
    if (!p->has_personal || !hir_handles_personal(f))
        return &f->body;
    HStmt *s = hir_stmt(p, HS_EXPR, f->span);
    s->expr = hir_expr(p, HX_PRIM, hir_type(p, HT_U8), f->span);
    s->expr->prim.op = HP_SWAP_FLAG;
    s->expr->prim.args.data = ARENA_ARRAY(p->arena, HExpr *, 2);
    s->expr->prim.args.data[0] = byte(p, HFLAG_PERSONAL, f->span);
    s->expr->prim.args.data[1] = byte(p, 1, f->span);
    s->expr->prim.args.len = 2;
    HBlock *body = ARENA_NEW(p->arena, HBlock);
    hir_append(p, body, s);
    for (uint32_t i = 0; i < f->body.stmts.len; i++)
        hir_append(p, body, f->body.stmts.data[i]);
    return body;
}

const char *emit_trap_function(const HStmt *trap)
{
    return trap->trap.message->kind == HX_STRING ? "dol_trap_text" : "dol_trap_computed";
}
