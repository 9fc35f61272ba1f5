/* Builds expressions and statements. Every node stores the depth of its subtree. A node that
   exceeds the nesting limit becomes EX_ERROR, so that recursion in later stages is bounded. */
#include "syntax/parse.h"

#include <stddef.h>
#include <string.h>

Name mk_name(const Token *t)
{
    return (Name){t->sym, token_span(t)};
}

/* Returns the number of bytes to allocate for a node of kind `k`. To save memory, a node normally
   has room only for its own member of the union. If a later stage may convert the node to another
   kind in place, the node gets enough room for that kind too. */
static size_t expr_size(ExprKind k)
{
    union Converted {
        char call[sizeof(((Expr *)NULL)->call)];
        char name[sizeof(((Expr *)NULL)->name)];
        char binary[sizeof(((Expr *)NULL)->binary)];
    };
    enum { OTHER = offsetof(Expr, call) + sizeof(union Converted) };
    static const uint8_t sizes[EX_COUNT] = {
#define EXPR(kind, member) offsetof(Expr, member) + sizeof(((Expr *)NULL)->member),
#include "syntax/ast.def"
#undef EXPR
    };
    switch (k) {
    case EX_INT:
    case EX_FLOAT:
    case EX_BOOL:
    case EX_STRING:
    case EX_CHAR:
    case EX_THIS:
    case EX_UNARY:
    case EX_TRY:
    case EX_INDEX:
    case EX_CAST:
    case EX_RANGE:
    case EX_LIST:
    case EX_TUPLE:
    case EX_MAP:
    case EX_IF:
    case EX_MATCH:
    case EX_RETURN:
    case EX_WHILE: return sizes[k];
    default: return sizes[k] > OTHER ? sizes[k] : OTHER;
    }
}

void expr_become(Expr *e, const Expr *from)
{
    memcpy(e, from, expr_size(from->kind));
}

Expr *mk_expr(Parser *p, ExprKind k, Span at)
{
    Expr *e = arena_alloc(p->arena, expr_size(k));
    e->kind = k;
    e->span = at;
    e->depth = 1;
    return e;
}

Expr *mk_error(Parser *p, Span at)
{
    Expr *e = mk_expr(p, EX_ERROR, at);
    e->incomplete = true;
    return e;
}

static uint32_t max_u32(uint32_t a, uint32_t b)
{
    return a > b ? a : b;
}

Expr *mk_done(Parser *p, Expr *e, uint32_t deepest_child)
{
    uint32_t limit = p->s->limits.nesting < 0xFFFE ? p->s->limits.nesting : 0xFFFE;
    if (deepest_child < limit) {
        e->depth = (deepest_child + 1) & 0xFFFF;
        return e;
    }
    parse_exhausted(p, e->span);
    return mk_error(p, e->span);
}

static uint32_t expr_depths(Expr *const *items, uint32_t len)
{
    uint32_t deepest = 0;
    for (uint32_t i = 0; i < len; i++)
        deepest = max_u32(deepest, items[i]->depth);
    return deepest;
}

static uint32_t depth_of(const Expr *e)
{
    return e ? e->depth : 0;
}

static uint32_t type_depth(const TypeExpr *t)
{
    return t ? t->depth : 0;
}

/* ---- names ------------------------------------------------------------------------------ */

bool names_null(Sym s)
{
    return s && s->len == 4 && memcmp(s->text, "null", 4) == 0;
}

Expr *mk_name_expr(Parser *p, const Token *t)
{
    if (names_null(t->sym))
        return mk_expr(p, EX_NULL, token_span(t));
    bool is_self = p->has_self && t->sym && t->sym->keyword == T_K_SELF;
    Expr *e = mk_expr(p, is_self ? EX_THIS : EX_NAME, token_span(t));
    if (is_self) {
        e->boolean = true;
        return e;
    }
    e->name.name = mk_name(t);
    return e;
}

/* Converts a chain of field accesses such as `a.b` to a path, for use before `::` or a record
   literal's '{'. Returns false if the chain does not start with a plain name. */
static bool field_chain_to_path(Parser *p, const Expr *e, Path *out)
{
    uint32_t len = 1;
    const Expr *root = e;
    for (; root->kind == EX_FIELD && !root->parens; root = root->field.base)
        len++;
    if (!expr_is_bare(root) || root->parens)
        return false;
    out->segs.data = ARENA_ARRAY(p->arena, PathSeg, len);
    out->segs.len = len;
    out->span = e->span;
    out->dotted = len > 1;
    for (; e->kind == EX_FIELD; e = e->field.base)
        out->segs.data[--len].name = e->field.name;
    PathSeg one;
    out->segs.data[0] = expr_path(root, &one).segs.data[0];
    return true;
}

static Expr *path_expr(Parser *p, const Path *path, Span at)
{
    Expr *e = mk_expr(p, EX_NAME, at);
    Path *own = ARENA_NEW(p->arena, Path);
    *own = *path;
    own->span = at;
    e->name.name = path->segs.data[0].name;
    e->name.path = own;
    return e;
}

static Expr *not_a_path(Parser *p, const Expr *base, Span at)
{
    p->errors++;
    if (!parse_line_was_repaired(p, p->current)) {
        Diag *d = diag_add(p->s->diags, DIAG_NOT_A_PATH, base->span);
        if (base->kind == EX_FIELD)
            diag_note(p->s->diags, d, "the types of a method follow from its use: remove `::<…>`");
    }
    return mk_error(p, at);
}

Expr *mk_path_append(Parser *p, Expr *base, const Token *name, uint32_t targs, Span at)
{
    Path old;
    PathSeg one;
    if (base->kind == EX_NAME && !base->parens) {
        old = expr_path(base, &one);
    } else if (base->kind == EX_ERROR) {
        if (!name)
            p->scratch.len = targs;
        return base;
    } else if (!field_chain_to_path(p, base, &old)) {
        if (!name)
            p->scratch.len = targs;
        return not_a_path(p, base, at);
    }
    uint32_t len = old.segs.len;
    PathSeg *segs = ARENA_ARRAY(p->arena, PathSeg, name ? len + 1 : len);
    memcpy(segs, old.segs.data, len * sizeof *segs);
    old.segs.data = segs;
    if (!name) { /* `::<…>` adds type arguments to the last segment */
        PathSeg *last = &segs[len - 1];
        TAKE(p, targs, last->args);
        Expr *e = path_expr(p, &old, at);
        uint32_t deepest = 0;
        for (uint32_t i = 0; i < last->args.len; i++)
            deepest = max_u32(deepest, last->args.data[i]->depth);
        return mk_done(p, e, max_u32(deepest, base->depth - 1u));
    }
    segs[len].name = mk_name(name);
    old.segs.len++;
    Expr *e = path_expr(p, &old, at);
    e->depth = base->kind == EX_NAME ? base->depth : 1;
    return e;
}

Expr *mk_field(Parser *p, Expr *base, const Token *name, Span at)
{
    Expr *e = mk_expr(p, EX_FIELD, at);
    e->field.base = base;
    e->field.name = mk_name(name);
    return mk_done(p, e, base->depth);
}

Expr *mk_tuple_index(Parser *p, Expr *base, const Token *index, Span at)
{
    Expr *e = mk_expr(p, EX_TUPLE_INDEX, at);
    Expr number = {0};
    mk_integer(p, &number, token_at(&p->tokens, index), index->hi - index->lo);
    bool fits = !number.integer.too_big && number.integer.value < UINT32_MAX;
    e->tuple_index.base = base;
    e->tuple_index.index = fits ? (uint32_t)number.integer.value : UINT32_MAX;
    e->tuple_index.at = token_span(index);
    return mk_done(p, e, base->depth);
}

Expr *mk_index(Parser *p, Expr *base, uint32_t item, Span at)
{
    Expr *e = mk_expr(p, EX_INDEX, at);
    struct {
        SLICE(Expr *) items;
    } one;
    TAKE(p, item, one.items);
    e->index.base = base;
    e->index.index = one.items.data[0];
    return mk_done(p, e, max_u32(base->depth, e->index.index->depth));
}

/* Whether mend.c repaired brackets on the line of the closing bracket that was just read, or on the
   line of the matching opening bracket. */
static bool bracket_was_mended(const Parser *p)
{
    const Token *close = &p->tokens.data[p->current];
    return p->tokens.repaired &&
           (parse_line_was_repaired(p, p->current) || parse_line_was_repaired(p, close->match));
}

Expr *mk_call(Parser *p, Expr *callee, uint32_t args, Span at)
{
    Expr *e = mk_expr(p, EX_CALL, at);
    e->call.callee = callee;
    e->incomplete = bracket_was_mended(p);
    TAKE(p, args, e->call.args);
    for (uint32_t i = 0; i < e->call.args.len; i++)
        e->incomplete |= e->call.args.data[i]->kind == EX_ERROR;
    return mk_done(p, e, max_u32(callee->depth, expr_depths(e->call.args.data, e->call.args.len)));
}

Expr *mk_macro(Parser *p, const Token *name, uint32_t args, Span at)
{
    Expr *e = mk_expr(p, EX_MACRO, at);
    e->macro.name = mk_name(name);
    TAKE(p, args, e->macro.args);
    return mk_done(p, e, expr_depths(e->macro.args.data, e->macro.args.len));
}

Expr *mk_condition(Parser *p, Expr *condition)
{
    Expr *e = mk_expr(p, EX_CALL, condition->span);
    e->call.callee = mk_expr(p, EX_NAME, condition->span);
    e->call.callee->name.name = (Name){intern_z(p->s->names, "assert"), condition->span};
    e->call.args.data = ARENA_NEW(p->arena, Expr *);
    e->call.args.data[0] = condition;
    e->call.args.len = 1;
    return mk_done(p, e, condition->depth);
}

/* ---- operators -------------------------------------------------------------------------- */

Expr *mk_unary(Parser *p, UnaryOp op, Expr *operand, Span at)
{
    Expr *e = mk_expr(p, EX_UNARY, at);
    e->unary.op = op;
    e->unary.operand = operand;
    return mk_done(p, e, operand->depth);
}

/* Reports `-x ^ n` as ambiguous: it could mean `(-x) ^ n` or `-(x ^ n)`. */
static void negated_power(Parser *p, const Expr *left, Span at)
{
    if (left->kind != EX_UNARY || left->unary.op != OP_NEG || left->parens ||
        left->unary.operand->kind == EX_INT || left->unary.operand->kind == EX_FLOAT)
        return;
    p->errors++;
    Diag *d = diag_add(p->s->diags, DIAG_NEGATED_POWER, at);
    diag_fix(p->s->diags, d, FIX_MAYBE, (Span){left->span.lo, left->span.lo}, "(",
             "negate before the power");
    diag_fix_also(p->s->diags, d, (Span){left->span.hi, left->span.hi}, ")");
    uint32_t operand = left->unary.operand->span.lo;
    diag_fix(p->s->diags, d, FIX_MAYBE, (Span){operand, operand}, "(", "negate the power");
    diag_fix_also(p->s->diags, d, (Span){at.hi, at.hi}, ")");
}

Expr *mk_binary(Parser *p, BinaryOp op, Expr *l, Expr *r, Span op_at, Span at)
{
    if (op == OP_POW)
        negated_power(p, l, at);
    Expr *e = mk_expr(p, EX_BINARY, at);
    e->binary.op = op;
    e->binary.left = l;
    e->binary.right = r;
    e->binary.at = op_at;
    return mk_done(p, e, max_u32(l->depth, r->depth));
}

Expr *mk_cast(Parser *p, Expr *operand, TypeExpr *to, Span at)
{
    Expr *e = mk_expr(p, EX_CAST, at);
    e->cast.operand = operand;
    e->cast.to = to;
    return mk_done(p, e, max_u32(operand->depth, to->depth));
}

Expr *mk_try(Parser *p, Expr *operand, Span at)
{
    Expr *e = mk_expr(p, EX_TRY, at);
    e->try_.operand = operand;
    return mk_done(p, e, operand->depth);
}

Expr *mk_range(Parser *p, Expr *lo, Expr *hi, bool inclusive, Span at)
{
    Expr *e = mk_expr(p, EX_RANGE, at);
    e->range.lo = lo;
    e->range.hi = hi;
    e->range.inclusive = inclusive;
    return mk_done(p, e, max_u32(lo->depth, hi->depth));
}

/* Builds EX_OLD for `old(e)`. With any other number of arguments, it is an ordinary call of a
   function named `old`. */
Expr *mk_old(Parser *p, const Token *word, uint32_t items, Span at)
{
    struct {
        SLICE(Expr *) items;
    } args;
    TAKE(p, items, args.items);
    if (args.items.len != 1) {
        Expr *e = mk_expr(p, EX_CALL, at);
        e->call.callee = mk_name_expr(p, word);
        e->call.args.data = args.items.data;
        e->call.args.len = args.items.len;
        return mk_done(p, e, expr_depths(args.items.data, args.items.len));
    }
    Expr *e = mk_expr(p, EX_OLD, at);
    e->old.operand = args.items.data[0];
    return mk_done(p, e, e->old.operand->depth);
}

Expr *mk_eventually(Parser *p, Expr *operand, Expr *within, Span at)
{
    Expr *e = mk_expr(p, EX_EVENTUALLY, at);
    e->eventually.operand = operand;
    e->eventually.within = within;
    return mk_done(p, e, max_u32(operand->depth, depth_of(within)));
}

/* ---- records, lists, maps --------------------------------------------------------------- */

void push_field(Parser *p, const Token *name, Expr *value)
{
    FieldInit f = {.name = mk_name(name), .value = value};
    SCRATCH_PUSH(p, f);
}

/* Pushes a bare `...` in a record literal. It is stored as a field with neither a name nor a value.
   This distinguishes it from `...e` and from a malformed field, which both have a value. */
void push_dots(Parser *p, Span at)
{
    FieldInit f = {.name = {NULL, at}};
    SCRATCH_PUSH(p, f);
}

void push_base(Parser *p, Expr *base, Span dots)
{
    FieldInit f = {.name = {NULL, dots}, .value = base};
    SCRATCH_PUSH(p, f);
}

void push_broken(Parser *p, Span at)
{
    FieldInit f = {.name = {NULL, at}, .value = mk_error(p, at)};
    SCRATCH_PUSH(p, f);
}

/* Sets the base of a record literal, which is the value that supplies the omitted fields. The base
   must come first, as in `G { ...old, x: 1 }`, or last, as in `G { x: 1, ..old }`. A base in the
   middle is rejected: it would suggest that order matters, although explicit fields always override
   the base. */
static void record_base(Parser *p, Expr *e, const FieldInit *f, bool first, bool last)
{
    bool three = f->name.span.hi - f->name.span.lo == 3;
    Span at = {f->name.span.lo, f->value->span.hi};
    if (e->record.base)
        diag_add(p->s->diags, DIAG_SPREAD_TWICE, at);
    else if (three ? !first : !last)
        diag_add(p->s->diags, DIAG_SPREAD_PLACE, at, three ? "..." : "..",
                 three ? "before" : "after");
    e->record.base = f->value;
}

static Expr *record(Parser *p, const Path *path, uint32_t fields, Span at)
{
    Expr *e = mk_expr(p, EX_RECORD, at);
    e->record.path = *path;
    e->incomplete = bracket_was_mended(p);
    TAKE(p, fields, e->record.fields);
    uint32_t kept = 0, deepest = 0;
    for (uint32_t i = 0; i < e->record.fields.len; i++) {
        FieldInit *f = &e->record.fields.data[i];
        if (f->name.sym) {
            deepest = max_u32(deepest, depth_of(f->value));
            e->record.fields.data[kept++] = *f;
        } else if (f->value && f->value->kind != EX_ERROR) {
            deepest = max_u32(deepest, depth_of(f->value));
            record_base(p, e, f, i == 0, i + 1 == e->record.fields.len);
        } else if (f->value) {
            e->incomplete = true;
        } else {
            e->record.unfinished = true;
            e->record.dots = f->name.span;
        }
    }
    e->record.fields.len = kept;
    return mk_done(p, e, deepest);
}

Expr *mk_record(Parser *p, Expr *type, uint32_t fields, Span at)
{
    Path path;
    if (type->kind == EX_NAME && !type->parens) {
        PathSeg *one = type->name.path ? NULL : ARENA_NEW(p->arena, PathSeg);
        path = expr_path(type, one);
    } else if (type->kind == EX_ERROR || !field_chain_to_path(p, type, &path)) {
        p->scratch.len = fields;
        return type->kind == EX_ERROR ? mk_error(p, at) : not_a_path(p, type, at);
    }
    return record(p, &path, fields, at);
}

Expr *mk_try_record(Parser *p, uint32_t path, Span path_at, uint32_t fields, Span at)
{
    struct {
        SLICE(FieldInit) items;
    } list;
    TAKE(p, fields, list.items);
    Path type;
    mk_path(p, path, path_at, &type);
    uint32_t again = p->scratch.len;
    for (uint32_t i = 0; i < list.items.len; i++)
        SCRATCH_PUSH(p, list.items.data[i]);
    Expr *e = record(p, &type, again, at);
    if (e->kind == EX_RECORD)
        e->record.checked = true;
    return e;
}

Expr *mk_list(Parser *p, ExprKind k, uint32_t items, Span at)
{
    Expr *e = mk_expr(p, k, at);
    TAKE(p, items, e->list.items);
    return mk_done(p, e, expr_depths(e->list.items.data, e->list.items.len));
}

/* Whether the ')' just read follows a trailing ',', which makes `(e,)` a tuple. */
static bool after_comma(const Parser *p)
{
    return p->current > 0 && p->tokens.data[p->current - 1].kind == T_COMMA;
}

Expr *mk_parens(Parser *p, uint32_t items, Span at)
{
    if (p->scratch.len - items == sizeof(Expr *) && !after_comma(p)) {
        Expr *only;
        memcpy(&only, p->scratch.data + items, sizeof only);
        p->scratch.len = items;
        only->parens = true;
        only->span = at;
        return only;
    }
    return mk_list(p, EX_TUPLE, items, at);
}

Expr *mk_map(Parser *p, uint32_t items, Span at)
{
    Expr *e = mk_expr(p, EX_MAP, at);
    TAKE(p, items, e->map.items);
    uint32_t deepest = 0;
    for (uint32_t i = 0; i < e->map.items.len; i++) {
        const MapItem *m = &e->map.items.data[i];
        deepest = max_u32(deepest, max_u32(m->key->depth, m->value->depth));
    }
    return mk_done(p, e, deepest);
}

/* ---- closures, branches, blocks --------------------------------------------------------- */

void push_closure_param(Parser *p, Pat *pat, TypeExpr *type)
{
    Param q = {.type = type};
    if (pat->kind == PAT_NAME) {
        q.name = pat->name;
        q.is_mut = pat->is_mut;
    } else {
        q.name.span = pat->span;
        q.pat = pat;
    }
    SCRATCH_PUSH(p, q);
}

Expr *mk_closure(Parser *p, uint32_t params, TypeExpr *result, Expr *body, Span at)
{
    Expr *e = mk_expr(p, EX_CLOSURE, at);
    TAKE(p, params, e->closure.params);
    check_param_count(p, e->closure.params.len, at);
    e->closure.result = result;
    e->closure.body = body;
    uint32_t deepest = max_u32(body->depth, type_depth(result));
    for (uint32_t i = 0; i < e->closure.params.len; i++)
        deepest = max_u32(deepest, type_depth(e->closure.params.data[i].type));
    return mk_done(p, e, deepest);
}

Expr *mk_if(Parser *p, Pat *pat, Expr *cond, Expr *then, Expr *other, Span at)
{
    Expr *e = mk_expr(p, EX_IF, at);
    e->if_.cond = cond;
    e->if_.then = then;
    e->if_.else_ = other;
    e->if_.pat = pat;
    uint32_t deepest = max_u32(max_u32(cond->depth, then->depth), depth_of(other));
    return mk_done(p, e, max_u32(deepest, pat ? pat->depth : 0));
}

void push_arm(Parser *p, Pat *pat, Expr *guard, Expr *body, Span at)
{
    Arm a = {pat, guard, body, at};
    SCRATCH_PUSH(p, a);
}

Expr *mk_match(Parser *p, Expr *subject, uint32_t arms, Span at)
{
    Expr *e = mk_expr(p, EX_MATCH, at);
    e->match.subject = subject;
    TAKE(p, arms, e->match.arms);
    uint32_t deepest = subject->depth;
    for (uint32_t i = 0; i < e->match.arms.len; i++) {
        const Arm *a = &e->match.arms.data[i];
        deepest = max_u32(deepest, max_u32(a->body->depth, depth_of(a->guard)));
        deepest = max_u32(deepest, a->pat->depth);
    }
    return mk_done(p, e, deepest);
}

/* Rewrites the statement `x := e` to a declaration of x. Returns `e` unchanged if the left side is
   not a plain name. */
static Expr *bind_statement(Parser *p, Expr *e)
{
    const Expr *left = e->binary.left;
    bool named = left->kind == EX_NAME && !left->name.path && !left->parens;
    if (!named || e->parens)
        return e;
    Expr *let = mk_expr(p, EX_LET, e->span);
    let->depth = e->depth;
    let->incomplete = e->incomplete;
    let->let.name = left->name.name;
    let->let.keyword = true;
    let->let.init = e->binary.right;
    return let;
}

void push_stmt(Parser *p, Expr *e, Span sep)
{
    if (e->kind == EX_BINARY && e->binary.op == OP_BIND)
        e = bind_statement(p, e);
    if (sep.hi > sep.lo)
        e->has_semi = true;
    SCRATCH_PUSH(p, e);
}

Expr *mk_block(Parser *p, uint32_t stmts, Span at)
{
    Expr *e = mk_expr(p, EX_BLOCK, at);
    TAKE(p, stmts, e->block.stmts);
    e->block.empty_braces = e->block.stmts.len == 0;
    if (p->doc_token && p->doc_token->lo > at.lo && p->doc_token->hi < at.hi) {
        p->doc_block = e;
        e->block.empty_braces = false;
    }
    return mk_done(p, e, expr_depths(e->block.stmts.data, e->block.stmts.len));
}

void push_binder(Parser *p, Pat *pat, TypeExpr *type, Expr *seq)
{
    Binder b = {.type = type, .seq = seq};
    b.name.span = pat->span;
    if (pat->kind == PAT_NAME)
        b.name = pat->name;
    else
        b.pat = pat;
    SCRATCH_PUSH(p, b);
}

Expr *mk_quantifier(Parser *p, bool exists, uint32_t binders, Expr *body, Span at)
{
    Expr *e = mk_expr(p, EX_QUANT, at);
    e->quant.exists = exists;
    TAKE(p, binders, e->quant.binders);
    e->quant.body = body;
    uint32_t deepest = body->depth;
    for (uint32_t i = 0; i < e->quant.binders.len; i++) {
        const Binder *b = &e->quant.binders.data[i];
        deepest = max_u32(deepest, max_u32(type_depth(b->type), depth_of(b->seq)));
    }
    return mk_done(p, e, deepest);
}

/* ---- statements ------------------------------------------------------------------------- */

Expr *mk_let(Parser *p, int word, Pat *pat, TypeExpr *type, Expr *init, Span at)
{
    Expr *e = mk_expr(p, EX_LET, at);
    e->let.is_mut = word == T_K_VAR || word == T_MUT;
    e->let.is_const = word == T_CONST;
    e->let.keyword = word != T_MUT;
    if (pat->kind == PAT_NAME) {
        e->let.name = pat->name;
        e->let.is_mut |= pat->is_mut && word != T_CONST;
    } else {
        e->let.pat = pat;
        e->let.name.span = pat->span;
    }
    e->let.type = type;
    e->let.init = init;
    return mk_done(p, e, max_u32(max_u32(type_depth(type), depth_of(init)), pat->depth));
}

Expr *mk_assign(Parser *p, Expr *place, int op, Expr *value, Span at)
{
    if (op < 0 && place->kind == EX_TUPLE) {
        Pat *pat = pat_from_expr(p, place);
        if (pat) {
            Expr *e = mk_let(p, T_K_LET, pat, NULL, value, at);
            if (e->kind == EX_LET)
                e->let.keyword = false;
            return e;
        }
    }
    Expr *e = mk_expr(p, EX_ASSIGN, at);
    e->assign.place = place;
    e->assign.compound = op >= 0;
    e->assign.op = op >= 0 ? (BinaryOp)op : OP_ADD;
    e->assign.value = value;
    return mk_done(p, e, max_u32(place->depth, value->depth));
}

Expr *mk_for(Parser *p, Pat *pat, Expr *seq, Expr *body, Span at)
{
    Expr *e = mk_expr(p, EX_FOR, at);
    e->for_.pat = pat ? pat : mk_pat(p, PAT_ERROR, seq->span);
    e->for_.is_mut = e->for_.pat->kind == PAT_NAME && e->for_.pat->is_mut;
    e->for_.seq = seq;
    e->for_.body = body;
    return mk_done(p, e, max_u32(max_u32(seq->depth, body->depth), e->for_.pat->depth));
}

Expr *mk_while(Parser *p, Expr *cond, Expr *body, Span at)
{
    Expr *e = mk_expr(p, cond ? EX_WHILE : EX_LOOP, at);
    e->while_.cond = cond;
    e->while_.body = body;
    return mk_done(p, e, max_u32(depth_of(cond), body->depth));
}

Expr *mk_invariants(Parser *p, Expr *loop, uint32_t mark)
{
    Invariants list;
    TAKE(p, mark, list);
    if (!list.len || loop->kind == EX_ERROR)
        return loop;
    *(loop->kind == EX_FOR ? &loop->for_.invariants : &loop->while_.invariants) = list;
    return mk_done(p, loop, max_u32(loop->depth - 1u, expr_depths(list.data, list.len)));
}

Expr *mk_return(Parser *p, ExprKind k, Expr *value, Span at)
{
    Expr *e = mk_expr(p, k, at);
    e->ret.value = value;
    return mk_done(p, e, depth_of(value));
}
