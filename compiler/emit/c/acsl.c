/* Generates ACSL contracts (https://frama-c.com/acsl.html). A contract specifies the result of a
   Boolean function in terms of unbounded integer arithmetic, and Frama-C can prove that the
   generated C code satisfies it. */
#include "emit/c/c.h"

#include <string.h>

/* A call that is being expanded in the contract. ACSL cannot call C functions, so each call is
   replaced by the expression that the callee returns. */
typedef struct Inlined {
    const HExpr *call; /* NULL for the outermost function, whose contract is being written */
    const struct Inlined *outer;
    uint32_t depth;
} Inlined;

typedef struct Contract {
    Cg *g;
    const HFunc *f;
    const char *const *locals; /* C names by HLocal.index */
    Out *out;
} Contract;

enum { MAX_CALLS = 8 };

/* `truth` writes `e` as an ACSL predicate, and `term` writes it as an ACSL term. Both return false
   if ACSL cannot express `e`. */
static bool truth(const Contract *c, const Inlined *in, const HExpr *e);
static bool term(const Contract *c, const Inlined *in, const HExpr *e);

static bool is_float(const HType *t)
{
    return t->kind == HT_F32 || t->kind == HT_F64;
}

static bool is_whole(const HType *t)
{
    return t->kind >= HT_I8 && t->kind <= HT_U64;
}

static bool local(const Contract *c, const Inlined *in, const HLocal *l)
{
    if (in->call)
        return l->index < in->call->call.args.len &&
               term(c, in->outer, in->call->call.args.data[l->index]);
    if (l->index >= c->f->nparams)
        return false;
    if (c->g->funcs[c->f->id].untyped)
        out_printf(c->out, "(*(const %s *)value_)", c_info(c->g, l->type)->name);
    else
        out_printf(c->out, c_info(c->g, l->type)->by_pointer ? "(*%s)" : "%s", c->locals[l->index]);
    return true;
}

static void constant(Out *o, const HExpr *e)
{
    double real;
    memcpy(&real, &e->bits, sizeof real);
    if (is_float(e->type)) {
        out_str(o, e->type->kind == HT_F32 ? "(float)" : "(double)");
        out_f64(o, real);
    } else if (e->type->kind >= HT_U8 && e->type->kind <= HT_U64) {
        out_u64(o, e->bits);
    } else {
        out_i64(o, (int64_t)e->bits);
    }
}

static bool pair(const Contract *c, const Inlined *in, const HExpr *e, const char *before,
                 const char *between)
{
    out_str(c->out, before);
    bool good = term(c, in, e->binary.left);
    out_str(c->out, between);
    good = good && term(c, in, e->binary.right);
    out_char(c->out, ')');
    return good;
}

/* Writes integer arithmetic. Returns false for floats, whose rounding has no concise form in
   ACSL. */
static bool arithmetic(const Contract *c, const Inlined *in, const HExpr *e)
{
    static const char *const signs[] = {
        [HB_ADD] = " + ", [HB_SUB] = " - ", [HB_MUL] = " * ", [HB_DIV] = " / ", [HB_REM] = " % "};
    return is_whole(e->type) && e->binary.op <= HB_REM && pair(c, in, e, "(", signs[e->binary.op]);
}

static bool term(const Contract *c, const Inlined *in, const HExpr *e)
{
    switch ((int)e->kind) {
    case HX_CONST: constant(c->out, e); return e->type->kind != HT_BOOL;
    case HX_LOCAL: return local(c, in, e->local);
    case HX_COPY: return term(c, in, e->copy.operand);
    case HX_FIELD:
        if (!term(c, in, e->field.base))
            return false;
        out_printf(c->out, ".%s",
                   c_word(c->g, e->field.base->type->fields.data[e->field.index].name));
        return true;
    case HX_GLOBAL: return e->global->value && term(c, in, e->global->value);
    case HX_BINARY: return arithmetic(c, in, e);
    case HX_CONVERT:
        return is_whole(e->type) && is_whole(e->convert.operand->type) &&
               term(c, in, e->convert.operand);
    case HX_PRIM:
        if ((e->prim.op != HP_STR_LEN && e->prim.op != HP_LIST_LEN && e->prim.op != HP_MAP_LEN &&
             e->prim.op != HP_SET_LEN) ||
            !term(c, in, e->prim.args.data[0]))
            return false;
        out_str(c->out, ".len");
        return true;
    default: return false;
    }
}

static bool comparison(const Contract *c, const Inlined *in, const HExpr *e)
{
    static const char *const words[] = {[HB_EQ] = "eq", [HB_NE] = "ne", [HB_LT] = "lt",
                                        [HB_LE] = "le", [HB_GT] = "gt", [HB_GE] = "ge"};
    static const char *const signs[] = {[HB_EQ] = " == ", [HB_NE] = " != ", [HB_LT] = " < ",
                                        [HB_LE] = " <= ", [HB_GT] = " > ",  [HB_GE] = " >= "};
    const HType *t = e->binary.left->type;
    if (e->binary.op < HB_EQ)
        return false;
    if (is_float(t))
        return pair(c, in, e,
                    arena_printf(c->g->arena, "\\%s_%s(", words[e->binary.op],
                                 t->kind == HT_F32 ? "float" : "double"),
                    ", ");
    return is_whole(t) && pair(c, in, e, "(", signs[e->binary.op]);
}

static bool is_case(const Contract *c, const Inlined *in, const HExpr *e)
{
    const HType *t = e->is.operand->type;
    bool option = t->variant_origin == HV_OPTION;
    if (!option && !c_info(c->g, t)->is_enum)
        return false;
    out_char(c->out, '(');
    if (!term(c, in, e->is.operand))
        return false;
    if (option)
        out_str(c->out, e->is.case_ ? ".some != 0)" : ".some == 0)");
    else
        out_printf(c->out, " == %s)", c_case(c->g, t, e->is.case_));
    return true;
}

static bool both(const Contract *c, const Inlined *in, const HExpr *e)
{
    out_char(c->out, '(');
    bool good = truth(c, in, e->logic.left);
    out_str(c->out, e->kind == HX_AND ? " && " : " || ");
    good = good && truth(c, in, e->logic.right);
    out_char(c->out, ')');
    return good;
}

/* Writes the value that a block returns as an ACSL expression. An `if` becomes `c ? a : b`. */
static bool returned(const Contract *c, const Inlined *in, const HBlock *b)
{
    const HStmt *s = b->stmts.len ? b->stmts.data[0] : NULL;
    if (s && s->kind == HS_RETURN)
        return s->value && truth(c, in, s->value);
    if (!s || s->kind != HS_IF)
        return false;
    const HBlock rest = {.stmts = {b->stmts.data + 1, b->stmts.len - 1}};
    out_char(c->out, '(');
    bool good = truth(c, in, s->if_.cond);
    out_str(c->out, " ? ");
    good = good && returned(c, in, &s->if_.then);
    out_str(c->out, " : ");
    good = good && returned(c, in, s->if_.else_.stmts.len ? &s->if_.else_ : &rest);
    out_char(c->out, ')');
    return good;
}

static bool truth(const Contract *c, const Inlined *in, const HExpr *e)
{
    const Inlined inner = {e, in, in->depth + 1};
    switch ((int)e->kind) {
    case HX_CONST: out_str(c->out, e->bits ? "\\true" : "\\false"); return true;
    case HX_AND:
    case HX_OR: return both(c, in, e);
    case HX_UNARY: out_char(c->out, '!'); return truth(c, in, e->unary.operand);
    case HX_BINARY: return comparison(c, in, e);
    case HX_IS_CASE: return is_case(c, in, e);
    case HX_CALL: return in->depth < MAX_CALLS && returned(c, &inner, &e->call.fn->body);
    case HX_PRIM:
        out_str(c->out, "\\is_finite(");
        if (e->prim.op != HP_IS_FINITE || !term(c, in, e->prim.args.data[0]))
            return false;
        out_char(c->out, ')');
        return true;
    case HX_LOCAL:
    case HX_FIELD:
    case HX_COPY:
        out_char(c->out, '(');
        if (!term(c, in, e))
            return false;
        out_str(c->out, " != 0)");
        return true;
    default: return false;
    }
}

void c_contract(Cg *g, CText *o, const HFunc *f, const char *const *locals)
{
    Out text = {0}, lines = {0};
    const Contract c = {g, f, locals, &text};
    const Inlined outermost = {0};
    bool untyped = g->funcs[f->id].untyped;
    if (f->result->kind == HT_BOOL && !(f->effects & HEFF_TRAPS) &&
        returned(&c, &outermost, &f->body)) {
        const char *begin = "/*@ ";
        for (uint32_t i = 0; i < f->nparams; i++) {
            const CType *t = c_info(g, f->locals.data[i]->type);
            if (untyped)
                out_printf(&lines, "%srequires \\valid_read((const %s *)value_);\n", begin,
                           t->name);
            else if (t->by_pointer)
                out_printf(&lines, "%srequires \\valid_read(%s);\n", begin, locals[i]);
            begin = lines.len ? "    " : begin;
        }
        out_printf(&lines, "%sassigns \\nothing;\n    ensures \\result != 0 <==> %s; */\n", begin,
                   text.data);
        c_add_lines(o, lines.data);
    }
    out_free(&text);
    out_free(&lines);
}
