#include "breaking/meaning.h"

#include "sema/flow.h"
#include "sema/flow_place.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

enum { MAX_NODES = 20000 }; /* node budget for one condition, including inlined calls */

Reader reader_new(Program *p, Terms *terms, Values *values, const Map *renames, ReadMode mode)
{
    return (Reader){.program = p,
                    .terms = terms,
                    .values = values,
                    .renames = renames,
                    .arena = p->session->arena,
                    .mode = mode,
                    .path = term_bool(terms, true),
                    .left = mode == READ_THROUGH ? MAX_NODES : UINT32_MAX};
}

const Term *mean_may_trap(Reader *r, const Term *operation)
{
    const Term *parts[2] = {r->path, term_with(r->terms, "traps", operation)};
    vec_push(r->arena, &r->traps, term_and(r->terms, parts, 2));
    return operation;
}

/* Adds "`cond` has the value `value`" to the path condition. Returns the previous path condition,
   which the caller restores. */
static const Term *assume(Reader *r, const Term *cond, bool value)
{
    const Term *parts[2] = {r->path, value ? cond : term_not(r->terms, cond, false)};
    r->path = term_and(r->terms, parts, 2);
    return parts[0];
}

/* Translates `e`, which is evaluated only if `cond` has the value `value`. */
static const Term *mean_guarded(Reader *r, Expr *e, const Term *cond, bool value)
{
    const Term *outer = assume(r, cond, value), *t = mean_expr(r, e);
    r->path = outer;
    return t;
}

static const Term *make(Reader *r, const char *text, const Term *const *parts, uint32_t n)
{
    return term_make(r->terms, TERM_OTHER, text, parts, n);
}

static const Term *mean_all(Reader *r, TermKind kind, const char *text, Expr *const *es, uint32_t n)
{
    const Term **parts = ARENA_ARRAY(r->arena, const Term *, n);
    for (uint32_t i = 0; i < n; i++)
        parts[i] = mean_expr(r, es[i]);
    return term_make(r->terms, kind, text, parts, n);
}

static const Term *mean_or(Reader *r, Expr *e, const char *absent)
{
    return e ? mean_expr(r, e) : term_name(r->terms, absent);
}

/* ---- whether variables change -------------------------------------------------------------- */

static bool target_changes(const CallTarget *t)
{
    if (!t)
        return false;
    if (t->kind == CALL_BUILTIN)
        return builtin_changes_receiver(t->builtin);
    if (t->kind == CALL_VALUE || !t->def || t->def->kind != DEF_FUN)
        return false;
    return t->def->fun->self == SELF_MUT || (t->def->fun->type && t->def->fun->type->mut_mask);
}

static void look_for_changes(void *found, Expr *e)
{
    bool *changes = found;
    if (*changes)
        return;
    *changes = (e->kind == EX_ASSIGN && !e->assign.declares) || e->kind == EX_WHILE ||
               e->kind == EX_LOOP || e->kind == EX_FOR ||
               (e->kind == EX_CALL && target_changes(e->call.target)) ||
               (e->kind == EX_CALL && e->call.callee && e->call.callee->type &&
                e->call.callee->type->kind == TY_FUN && e->call.callee->type->mut_mask);
    if (!*changes)
        flow_children(e, look_for_changes, found);
}

static bool has_changes(Expr *e)
{
    bool changes = false;
    look_for_changes(&changes, e);
    return changes;
}

/* ---- literals and names -------------------------------------------------------------------- */

static const Term *mean_real(Reader *r, const Expr *e)
{
    const Real *real = literal_real(e);
    return term_float(r->terms, e->type && e->type->kind == TY_F32 ? (double)real->f32 : real->f64);
}

static const Term *mean_integer(Reader *r, const Expr *e)
{
    uint64_t v = e->integer.value;
    if (e->type && type_is_float(e->type))
        return mean_real(r, e);
    if (v <= INT64_MAX)
        return term_int(r->terms, (int64_t)v);
    char text[24];
    snprintf(text, sizeof text, "%" PRIu64, v);
    return term_name(r->terms, text);
}

static const Term *mean_part(Reader *r, const Term *whole, const char *name, uint32_t index)
{
    if (strcmp(whole->text, "record") == 0 && index < whole->parts.len)
        return whole->parts.data[index];
    return term_with(r->terms, arena_printf(r->arena, ".%s", name), whole);
}

static const Term *mean_self(Reader *r)
{
    return r->self ? r->self : term_name(r->terms, "this");
}

static const Term *mean_name(Reader *r, Expr *e)
{
    Def *d = e->name.def;
    if (!d)
        return r->result ? r->result : term_name(r->terms, "result");
    if (d->kind == DEF_LOCAL) {
        const Term *known = map_get(&r->locals, map_key(d));
        return known ? known : term_name(r->terms, d->name->text);
    }
    if (d->kind == DEF_FIELD)
        return mean_part(r, mean_self(r), mean_member_name(r, d), d->field->index);
    return mean_def(r, d, e);
}

static const Term *mean_field(Reader *r, Expr *e)
{
    if (e->field.def && e->field.def->kind != DEF_FIELD)
        return mean_def(r, e->field.def, e);
    const TypeInfo *info =
        e->field.base->type ? sema_info(type_resolve(e->field.base->type)) : NULL;
    const FieldInfo *f = info ? find_field_info(info, e->field.name.sym) : NULL;
    return mean_part(r, mean_expr(r, e->field.base),
                     f ? mean_member_name(r, f->def) : e->field.name.sym->text, e->field.index);
}

/* ---- operators ----------------------------------------------------------------------------- */

static const Term *mean_in(Reader *r, const Expr *e)
{
    const Term *x = mean_expr(r, e->binary.left);
    const Expr *range = e->binary.right;
    if (range->kind != EX_RANGE || !range->range.lo || !range->range.hi)
        return term_make(r->terms, TERM_IN, "", (const Term *[]){x, mean_expr(r, e->binary.right)},
                         2);
    const Type *t = e->binary.left->type;
    BinaryOp upper = range->range.inclusive ? OP_LE : OP_LT;
    return term_and(
        r->terms,
        (const Term *[]){term_compare(r->terms, OP_GE, x, mean_expr(r, range->range.lo), t),
                         term_compare(r->terms, upper, x, mean_expr(r, range->range.hi), t)},
        2);
}

static bool has_total_order(const Type *t)
{
    return type_is_int(t) || t->kind == TY_BOOL || t->kind == TY_CHAR || t->kind == TY_STRING;
}

/* Whether an operation on a left operand of type `t` can overflow or divide by zero. */
static bool can_trap(BinaryOp op, const Type *t, const Term *right)
{
    if (op == OP_DIV || op == OP_REM)
        return type_is_int(t) && !(right->kind == TERM_INT && right->integer > 0);
    return type_is_int(t) && (op == OP_ADD || op == OP_SUB || op == OP_MUL || op == OP_POW);
}

static const Term *mean_binary(Reader *r, Expr *e)
{
    BinaryOp op = e->binary.op;
    Expr *left = e->binary.left, *right = e->binary.right;
    if (e->binary.target && e->binary.target->def)
        return mean_target(r, e, e->binary.target, left, &right, 1);
    if (op == OP_IN)
        return mean_in(r, e);
    const Term *parts[2] = {mean_expr(r, left), NULL};
    bool short_circuits = op == OP_AND || op == OP_OR || op == OP_IMPLIES;
    parts[1] = short_circuits ? mean_guarded(r, right, parts[0], op != OP_OR) : mean_expr(r, right);
    switch (op) {
    case OP_AND: return term_and(r->terms, parts, 2);
    case OP_OR: return term_or(r->terms, parts, 2);
    case OP_IMPLIES:
        parts[0] = term_not(r->terms, parts[0], false);
        return term_or(r->terms, parts, 2);
    case OP_EQ:
    case OP_NE:
    case OP_LT:
    case OP_LE:
    case OP_GT:
    case OP_GE:
        r->partial = r->partial || !has_total_order(left->type);
        return term_compare(r->terms, op, parts[0], parts[1], left->type);
    case OP_ADD:
    case OP_MUL:
    case OP_BIT_AND:
    case OP_BIT_OR:
        if (type_is_numeric(left->type) && parts[0]->id > parts[1]->id) {
            const Term *first = parts[1];
            parts[1] = parts[0];
            parts[0] = first;
        }
        break;
    case OP_SUB:
    case OP_DIV:
    case OP_REM:
    case OP_POW:
    case OP_IN:
    case OP_COALESCE:
    case OP_COMPOSE:
    case OP_APPLY:
    case OP_PIPE:
    case OP_BIND:
    case OP_SHL:
    case OP_SHR: break;
    }
    const Term *t = make(r, binary_op_text(op), parts, 2);
    return can_trap(op, left->type, parts[1]) ? mean_may_trap(r, t) : t;
}

/* Returns true if the subexpression that was just translated compares only totally ordered values
   (no floats).

   Before translating the subexpression, the caller must save r->partial and clear it. `partial` is
   the saved value; this function ORs it back into r->partial. */
static bool is_total(Reader *r, bool partial)
{
    bool total = !r->partial;
    r->partial = r->partial || partial;
    return total;
}

static const Term *mean_unary(Reader *r, Expr *e)
{
    static const char *const names[] = {"-", "!", "quote", "eval", "reflect", "*"};
    if (e->unary.target && e->unary.target->def)
        return mean_target(r, e, e->unary.target, e->unary.operand, NULL, 0);
    bool partial = r->partial;
    r->partial = false;
    const Term *x = mean_expr(r, e->unary.operand);
    bool total = is_total(r, partial);
    if (e->unary.op == OP_NOT && e->type && e->type->kind == TY_BOOL)
        return term_not(r->terms, x, total);
    return term_with(r->terms, names[e->unary.op], x);
}

static const Term *mean_cast(Reader *r, Expr *e)
{
    const Term *x = mean_expr(r, e->cast.operand);
    if (e->type == e->cast.operand->type)
        return x;
    return term_with(r->terms,
                     arena_printf(r->arena, "as %s", type_name(r->program->types, e->type)), x);
}

/* ---- values with parts --------------------------------------------------------------------- */

static const Term *mean_record(Reader *r, Expr *e)
{
    const Def *d = e->record.def;
    const VariantInfo *v = d && d->kind == DEF_VARIANT ? d->variant : NULL;
    const Type *t = e->record.checked ? e->type->args.data[0] : e->type;
    const TypeInfo *info = v ? NULL : sema_info(t);
    if (e->record.unfinished || (!v && !info))
        return term_name(r->terms, "...");
    uint32_t n = v ? v->fields.len : info->fields.len;
    const FieldInfo *fields = v ? v->fields.data : info->fields.data;
    const Term **parts = ARENA_ARRAY(r->arena, const Term *, n);
    for (uint32_t i = 0; i < e->record.fields.len; i++)
        parts[e->record.fields.data[i].index] = mean_expr(r, e->record.fields.data[i].value);
    const Term *old = e->record.base ? mean_expr(r, e->record.base) : NULL;
    const TypeInfo *from = old ? sema_info(type_resolve(e->record.base->type)) : NULL;
    for (uint32_t i = 0; i < n; i++) {
        const FieldInfo *taken = find_field_info(from, fields[i].name);
        if (!parts[i])
            parts[i] = taken ? mean_part(r, old, mean_member_name(r, taken->def), taken->index)
                             : mean_default(r, &fields[i]);
    }
    const Term *made = v ? term_variant(r->terms, mean_member_name(r, d), parts, n)
                         : term_record(r->terms, parts, n);
    return e->record.checked ? term_with(r->terms, "try", made) : made;
}

static const Term *mean_map(Reader *r, Expr *e)
{
    TermVec parts = {0};
    for (uint32_t i = 0; i < e->map.items.len; i++) {
        vec_push(r->arena, &parts, mean_expr(r, e->map.items.data[i].key));
        vec_push(r->arena, &parts, mean_expr(r, e->map.items.data[i].value));
    }
    return make(r, "map", parts.data, parts.len);
}

static const Term *mean_closure(Reader *r, Expr *e)
{
    uint32_t level = r->level;
    for (uint32_t i = 0; i < e->closure.params.len; i++) {
        const Param *p = &e->closure.params.data[i];
        const Term *variable = mean_variable(r, p->def);
        if (p->pat)
            mean_pattern(r, p->pat, variable);
    }
    const Term *body = mean_expr(r, e->closure.body);
    r->level = level;
    return term_with(r->terms, "fun", body);
}

/* ---- choices ------------------------------------------------------------------------------- */

static const Term *mean_condition(Reader *r, const Expr *e, bool *total)
{
    bool partial = r->partial;
    r->partial = false;
    const Term *cond = mean_expr(r, e->if_.cond);
    if (e->if_.pat)
        cond = mean_pattern(r, e->if_.pat, cond);
    *total = is_total(r, partial);
    return cond;
}

static const Term *mean_if(Reader *r, Expr *e)
{
    bool total;
    const Term *cond = mean_condition(r, e, &total);
    const Term *yes = mean_guarded(r, e->if_.then, cond, true);
    const Term *no =
        e->if_.else_ ? mean_guarded(r, e->if_.else_, cond, false) : term_name(r->terms, "()");
    return term_choose(r->terms, cond, total, yes, no);
}

/* Whether the condition of a match arm only tests for one variant. Such arms can be reordered. */
static bool is_one_variant(const Term *cond)
{
    return cond->kind == TERM_OTHER && strncmp(cond->text, "is ", 3) == 0;
}

typedef struct ReadArm {
    const Term *cond, *body;
    bool total;
} ReadArm;

static void sort_arms(ReadArm *arms, uint32_t n)
{
    for (uint32_t i = 1; i < n; i++)
        for (uint32_t k = i;
             k > 0 && is_one_variant(arms[k].cond) && is_one_variant(arms[k - 1].cond) &&
             arms[k - 1].cond->id > arms[k].cond->id;
             k--) {
            ReadArm before = arms[k - 1];
            arms[k - 1] = arms[k];
            arms[k] = before;
        }
}

static const Term *mean_match(Reader *r, Expr *e)
{
    uint32_t n = e->match.arms.len;
    const Term *subject = mean_expr(r, e->match.subject), *outer = r->path;
    ReadArm *arms = ARENA_ARRAY(r->arena, ReadArm, n);
    for (uint32_t i = 0; i < n; i++) {
        const Arm *arm = &e->match.arms.data[i];
        bool partial = r->partial;
        r->partial = false;
        arms[i].cond = mean_pattern(r, arm->pat, subject);
        if (arm->guard)
            arms[i].cond = term_and(
                r->terms,
                (const Term *[]){arms[i].cond, mean_guarded(r, arm->guard, arms[i].cond, true)}, 2);
        arms[i].total = is_total(r, partial);
        arms[i].body = mean_guarded(r, arm->body, arms[i].cond, true);
        assume(r, arms[i].cond, false);
    }
    r->path = outer;
    if (n == 0)
        return term_with(r->terms, "match", subject);
    sort_arms(arms, n);
    /* the match is exhaustive, so the last arm needs no condition */
    const Term *all = arms[n - 1].body;
    for (uint32_t i = n - 1; i-- > 0;)
        all = term_choose(r->terms, arms[i].cond, arms[i].total, arms[i].body, all);
    return all;
}

/* Translates the quantifier `e` into nested TERM_ALL or TERM_ANY terms, one per bound variable,
   starting with the variable at index `from`. */
static const Term *mean_binders(Reader *r, Expr *e, uint32_t from)
{
    if (from == e->quant.binders.len)
        return mean_expr(r, e->quant.body);
    const Binder *b = &e->quant.binders.data[from];
    const Term *parts[2];
    parts[0] = b->seq
                   ? mean_expr(r, b->seq)
                   : term_name(r->terms, arena_printf(r->arena, "every %s",
                                                      type_name(r->program->types, b->type->type)));
    uint32_t level = r->level;
    const Term *variable = mean_variable(r, b->def);
    if (b->pat)
        mean_pattern(r, b->pat, variable);
    parts[1] = term_with(r->terms, "fun", mean_binders(r, e, from + 1));
    r->level = level;
    return term_make(r->terms, e->quant.exists ? TERM_ANY : TERM_ALL, "", parts, 2);
}

/* ---- statements ---------------------------------------------------------------------------- */

/* Translates a variable declaration. If the body mutates no variables, binds the variable to its
   initial value and returns NULL; otherwise returns a "let" term. */
static const Term *declare(Reader *r, Def *d, Pat *pat, Expr *init)
{
    const Term *value = mean_or(r, init, "nothing");
    const Term *statement = NULL;
    if (r->changes) {
        const Term *variable = mean_variable(r, d);
        statement = make(r, "let", (const Term *[]){variable, value}, 2);
        value = variable;
    } else if (d) {
        mean_bind(r, d, value);
    }
    if (pat)
        mean_pattern(r, pat, value);
    return statement;
}

static const Term *mean_assign(Reader *r, Expr *e)
{
    if (e->assign.declares)
        return declare(r, e->assign.declares, NULL, e->assign.value);
    const char *op = e->assign.compound ? binary_op_text(e->assign.op) : "";
    const Term *parts[2] = {mean_expr(r, e->assign.place), mean_expr(r, e->assign.value)};
    return make(r, arena_printf(r->arena, "%s=", op), parts, 2);
}

/* Translates a loop's body together with its invariants, which affect the loop's behaviour because
   they can trap. */
static const Term *mean_loop_body(Reader *r, Invariants invariants, Expr *body)
{
    const Term *t = mean_expr(r, body);
    if (!invariants.len)
        return t;
    const Term *checks = mean_all(r, TERM_OTHER, "invariants", invariants.data, invariants.len);
    return make(r, "invariant", (const Term *[]){checks, t}, 2);
}

static const Term *mean_for(Reader *r, Expr *e)
{
    const Term *parts[2] = {mean_expr(r, e->for_.seq), NULL};
    uint32_t level = r->level;
    const Term *variable = mean_variable(r, NULL);
    if (e->for_.pat)
        mean_pattern(r, e->for_.pat, variable);
    parts[1] = mean_loop_body(r, e->for_.invariants, e->for_.body);
    r->level = level;
    return make(r, "for", parts, 2);
}

static bool is_declaration(const Expr *e)
{
    return e->kind == EX_LET || e->kind == EX_DECL || (e->kind == EX_ASSIGN && e->assign.declares);
}

/* If `s` has the form `if c { return value }`, returns `value`; otherwise NULL. */
static Expr *early_value(const Expr *s)
{
    const Expr *then = s->kind == EX_IF && !s->if_.else_ ? s->if_.then : NULL;
    if (!then || then->kind != EX_BLOCK || then->block.stmts.len != 1)
        return NULL;
    const Expr *first = then->block.stmts.data[0];
    return first->kind == EX_RETURN ? first->ret.value : NULL;
}

/* Translates the statements of block `e` from index `from` on. In a function body,
   `if c { return x } rest` is treated as `if c { x } else { rest }`, and a final `return x` as
   `x`. */
static const Term *mean_statements(Reader *r, Expr *e, uint32_t from)
{
    TermVec parts = {0};
    uint32_t n = e->block.stmts.len;
    for (uint32_t i = from; i < n; i++) {
        Expr *s = e->block.stmts.data[i];
        bool last = i + 1 == n;
        Expr *early = e == r->body && !last ? early_value(s) : NULL;
        if (early) {
            bool total;
            const Term *cond = mean_condition(r, s, &total);
            const Term *yes = mean_guarded(r, early, cond, true), *outer = assume(r, cond, false);
            const Term *no = mean_statements(r, e, i + 1);
            r->path = outer;
            const Term *all = term_choose(r->terms, cond, total, yes, no);
            vec_push(r->arena, &parts, all);
            break;
        }
        if (last && e == r->body && s->kind == EX_RETURN && s->ret.value)
            s = s->ret.value;
        const Term *t = mean_expr(r, s);
        if (t && (last || r->changes || !is_declaration(s)))
            vec_push(r->arena, &parts, t);
    }
    return parts.len == 1 ? parts.data[0] : make(r, "do", parts.data, parts.len);
}

static const Term *mean_block(Reader *r, Expr *e)
{
    uint32_t level = r->level;
    if (e->block.stmts.len == 0)
        return e->type && e->type->kind == TY_MAP ? make(r, "map", NULL, 0)
                                                  : term_name(r->terms, "()");
    const Term *t = mean_statements(r, e, 0);
    r->level = level;
    return t;
}

/* ---- all kinds ----------------------------------------------------------------------------- */

static const Term *mean_kind(Reader *r, Expr *e)
{
    switch (e->kind) {
    case EX_INT: return mean_integer(r, e);
    case EX_FLOAT: return mean_real(r, e);
    case EX_BOOL: return term_bool(r->terms, e->boolean);
    case EX_STRING: return term_string(r->terms, e->string.text, e->string.len);
    case EX_CHAR: return term_int(r->terms, e->character);
    case EX_NULL: return term_variant(r->terms, "None", NULL, 0);
    case EX_THIS: return mean_self(r);
    case EX_NAME: return mean_name(r, e);
    case EX_FIELD: return mean_field(r, e);
    case EX_TUPLE_INDEX:
        return mean_part(r, mean_expr(r, e->tuple_index.base),
                         arena_printf(r->arena, "%" PRIu32, e->tuple_index.index),
                         e->tuple_index.index);
    case EX_INDEX:
        return mean_may_trap(
            r, mean_all(r, TERM_OTHER, "[]", (Expr *[]){e->index.base, e->index.index}, 2));
    case EX_CALL:
        return mean_target(r, e, e->call.target, e->call.receiver, e->call.args.data,
                           e->call.args.len);
    case EX_MACRO:
        return mean_all(r, TERM_OTHER, arena_printf(r->arena, "%s!", e->macro.name.sym->text),
                        e->macro.args.data, e->macro.args.len);
    case EX_UNARY: return mean_unary(r, e);
    case EX_BINARY: return mean_binary(r, e);
    case EX_CAST: return mean_cast(r, e);
    case EX_TRY: return term_with(r->terms, "?", mean_expr(r, e->try_.operand));
    case EX_RECORD: return mean_record(r, e);
    case EX_LIST: return mean_all(r, TERM_LIST, "", e->list.items.data, e->list.items.len);
    case EX_TUPLE:
        return mean_all(r, TERM_OTHER, e->list.items.len ? "record" : "()", e->list.items.data,
                        e->list.items.len);
    case EX_MAP: return mean_map(r, e);
    case EX_CLOSURE: return mean_closure(r, e);
    case EX_IF: return mean_if(r, e);
    case EX_MATCH: return mean_match(r, e);
    case EX_BLOCK: return mean_block(r, e);
    case EX_QUANT: return mean_binders(r, e, 0);
    case EX_RANGE:
        return make(r, e->range.inclusive ? "..=" : "..",
                    (const Term *[]){mean_or(r, e->range.lo, ""), mean_or(r, e->range.hi, "")}, 2);
    case EX_OLD: return term_with(r->terms, "old", mean_expr(r, e->old.operand));
    case EX_EVENTUALLY:
        return make(r, "eventually",
                    (const Term *[]){mean_expr(r, e->eventually.operand),
                                     mean_or(r, e->eventually.within, "")},
                    2);
    case EX_IDIOM: return mean_all(r, TERM_OTHER, "idiom", e->idiom.items.data, e->idiom.items.len);
    case EX_LET: return declare(r, e->let.def, e->let.pat, e->let.init);
    case EX_ASSIGN: return mean_assign(r, e);
    case EX_FOR: return mean_for(r, e);
    case EX_WHILE:
    case EX_LOOP:
        return make(r, "while",
                    (const Term *[]){mean_or(r, e->while_.cond, ""),
                                     mean_loop_body(r, e->while_.invariants, e->while_.body)},
                    2);
    case EX_RETURN: return term_with(r->terms, "return", mean_or(r, e->ret.value, "()"));
    case EX_BREAK: return term_with(r->terms, "break", mean_or(r, e->ret.value, "()"));
    case EX_CONTINUE: return term_name(r->terms, "continue");
    /* A nested declaration is translated where it is used. */
    case EX_DECL: return term_name(r->terms, "()");
    case EX_UNFINISHED:
    case EX_ERROR:
    case EX_COUNT: return term_name(r->terms, "...");
    }
    return term_name(r->terms, "...");
}

const Term *mean_expr(Reader *r, Expr *e)
{
    if (!r->left)
        return term_name(r->terms, "too much");
    r->left--;
    bool computes =
        e->kind == EX_CALL || e->kind == EX_UNARY || e->kind == EX_BINARY || e->kind == EX_CAST;
    const Term *value = computes && r->mode != READ_NAMES ? closed_value(r->values, e) : NULL;
    return value ? value : mean_kind(r, e);
}

/* ---- bodies -------------------------------------------------------------------------------- */

const Term *mean_alone(Reader *r, Expr *e)
{
    Reader saved = *r;
    r->self = r->result = NULL;
    r->changes = has_changes(e);
    const Term *t = mean_expr(r, e);
    r->self = saved.self;
    r->result = saved.result;
    r->changes = saved.changes;
    return t;
}

static const Term *mean_clauses(Reader *r, const char *text, Expr *const *es, uint32_t n,
                                const Term *body)
{
    if (n == 0)
        return body;
    const Term **parts = ARENA_ARRAY(r->arena, const Term *, n);
    for (uint32_t i = 0; i < n; i++)
        parts[i] = mean_expr(r, es[i]);
    return make(r, text, (const Term *[]){term_and(r->terms, parts, n), body}, 2);
}

const Term *mean_body(Reader *r, const FunInfo *f, const Term *self, const Term *const *args,
                      uint32_t n)
{
    Reader saved = *r;
    r->self = self;
    r->body = f->body;
    r->changes = has_changes(f->body);
    for (uint32_t i = 0; i < f->params.len; i++) {
        Expr *absent = f->decl && i < f->decl->params.len ? f->decl->params.data[i].value : NULL;
        if (i < n)
            mean_bind(r, f->params.data[i], args[i]);
        else if (absent)
            mean_bind(r, f->params.data[i], mean_alone(r, absent));
    }
    const Term *t = r->result = mean_expr(r, f->body);
    if (f->decl) {
        t = mean_clauses(r, "ensures", f->decl->ensures.data, f->decl->ensures.len, t);
        t = mean_clauses(r, "requires", f->decl->requires.data, f->decl->requires.len, t);
    }
    r->self = saved.self;
    r->result = saved.result;
    r->body = saved.body;
    r->changes = saved.changes;
    r->level = saved.level;
    return t;
}
