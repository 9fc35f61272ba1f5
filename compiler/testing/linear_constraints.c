#include "testing/linear_constraints.h"

#include "hir/walk.h"

#include <string.h>

/* The meaning of a parameter while a constraint is being translated. The parameter refers either to
   a field of the constrained record, or to the argument expression of an inlined call. */
typedef struct Binding {
    const HLocal *local;
    uint32_t leaf; /* the field's first leaf; used if `value` is NULL */
    const HExpr *value;
    const struct Scope *outer; /* the scope in which `value` is interpreted */
} Binding;
typedef struct Scope {
    VEC(Binding) bindings;
    uint32_t depth;
} Scope;

typedef struct Reader {
    Arena *arena;
    Eval *ev;
    Constraints *constraints;
    bool leaves_are_final; /* no more leaves may be added for payloads */
} Reader;

#define NO_LEAF UINT32_MAX
enum { MAX_CALL_DEPTH = 8 };

uint32_t count_leaves(const HType *t)
{
    uint32_t n = 0;
    if (t->kind != HT_RECORD)
        return 1;
    for (uint32_t i = 0; i < t->fields.len; i++)
        n += count_leaves(t->fields.data[i].type);
    return n;
}

static const Binding *find(const Scope *s, const HLocal *l)
{
    for (uint32_t i = 0; i < s->bindings.len; i++)
        if (s->bindings.data[i].local == l)
            return &s->bindings.data[i];
    return NULL;
}

static void add_leaves(Reader *r, HType *t)
{
    if (t->kind != HT_RECORD) {
        vec_push(r->arena, &r->constraints->leaves, t);
        vec_push(r->arena, &r->constraints->uses, (LeafUse){0});
    }
    for (uint32_t i = 0; t->kind == HT_RECORD && i < t->fields.len; i++)
        add_leaves(r, t->fields.data[i].type);
    if (t->origin == HR_NAMED && t->constraints.len && t->fields.data[0].type->kind == HT_STRING)
        r->constraints->uses.data[r->constraints->uses.len - 1].named = t;
}

/* Returns the first leaf of the payload of `leaf`, or NO_LEAF unless that leaf is an Option. */
static uint32_t payload_of(Reader *r, uint32_t leaf)
{
    Constraints *c = r->constraints;
    const HType *t = leaf == NO_LEAF ? NULL : c->leaves.data[leaf];
    if (!t || t->variant_origin != HV_OPTION)
        return NO_LEAF;
    if (!c->uses.data[leaf].payload && !r->leaves_are_final) {
        c->uses.data[leaf].payload = c->leaves.len;
        add_leaves(r, t->cases.data[1].fields.data[0].type);
    }
    return c->uses.data[leaf].payload ? c->uses.data[leaf].payload : NO_LEAF;
}

/* Returns the first leaf of the field that `e` refers to, or NO_LEAF. */
static uint32_t leaf_of(Reader *r, const Scope *s, const HExpr *e)
{
    if (e->kind == HX_COPY)
        return leaf_of(r, s, e->copy.operand);
    if (e->kind == HX_LOCAL) {
        const Binding *b = find(s, e->local);
        if (!b)
            return NO_LEAF;
        return b->value ? leaf_of(r, b->outer, b->value) : b->leaf;
    }
    if (e->kind == HX_PAYLOAD)
        return payload_of(r, leaf_of(r, s, e->payload.base));
    if (e->kind != HX_FIELD)
        return NO_LEAF;
    uint32_t leaf = leaf_of(r, s, e->field.base);
    for (uint32_t i = 0; leaf != NO_LEAF && i < e->field.index; i++)
        leaf += count_leaves(e->field.base->type->fields.data[i].type);
    return leaf;
}

/* Prepares to inline the call `e` by binding the callee's parameters in the scope *inner. Returns
   false if calls are nested too deeply. */
static bool enter(Reader *r, const Scope *s, const HExpr *e, Scope *inner)
{
    const HFunc *f = e->call.fn;
    *inner = (Scope){.depth = s->depth + 1};
    for (uint32_t i = 0; i < f->nparams; i++) {
        Binding b = {.local = f->locals.data[i], .value = e->call.args.data[i], .outer = s};
        vec_push(r->arena, &inner->bindings, b);
    }
    return s->depth < MAX_CALL_DEPTH;
}

/* ---- linear expressions ---- */

static bool is_integer(const HType *t)
{
    return t->kind >= HT_I8 && t->kind <= HT_U64;
}

static bool is_number(const HType *t)
{
    return is_integer(t) || t->kind == HT_F32 || t->kind == HT_F64;
}

static double number_of(const HType *t, uint64_t bits)
{
    double v;
    if (t->kind == HT_F32 || t->kind == HT_F64)
        memcpy(&v, &bits, sizeof v);
    else
        v = t->kind >= HT_U8 ? (double)bits : (double)(int64_t)bits;
    return v;
}

static void add_terms(Reader *r, Constraint *sum, const Constraint *more, double coeff)
{
    for (uint32_t i = 0; i < more->terms.len; i++) {
        LinearTerm t = more->terms.data[i];
        t.coeff *= coeff;
        vec_push(r->arena, &sum->terms, t);
    }
    sum->offset += more->offset * coeff;
}

static bool linear(Reader *r, const Scope *s, const HExpr *e, double coeff, Constraint *sum);

static bool product(Reader *r, const Scope *s, const HExpr *e, double coeff, Constraint *sum)
{
    Constraint a = {0}, b = {0};
    if (!linear(r, s, e->binary.left, 1, &a) || !linear(r, s, e->binary.right, 1, &b))
        return false;
    bool division = e->binary.op == HB_DIV;
    if (division ? b.terms.len || b.offset == 0 || is_integer(e->type) : a.terms.len && b.terms.len)
        return false;
    if (a.terms.len || division)
        add_terms(r, sum, &a, coeff * (division ? 1 / b.offset : b.offset));
    else
        add_terms(r, sum, &b, coeff * a.offset);
    return true;
}

static bool arithmetic(Reader *r, const Scope *s, const HExpr *e, double coeff, Constraint *sum)
{
    switch (e->binary.op) {
    case HB_ADD:
        return linear(r, s, e->binary.left, coeff, sum) &&
               linear(r, s, e->binary.right, coeff, sum);
    case HB_SUB:
        return linear(r, s, e->binary.left, coeff, sum) &&
               linear(r, s, e->binary.right, -coeff, sum);
    case HB_MUL:
    case HB_DIV: return product(r, s, e, coeff, sum);
    default: return false;
    }
}

static bool length(Reader *r, const Scope *s, const HExpr *e, double coeff, Constraint *sum)
{
    bool characters = e->prim.op == HP_STR_CHAR_COUNT;
    if (!characters && e->prim.op != HP_STR_LEN && e->prim.op != HP_LIST_LEN &&
        e->prim.op != HP_MAP_LEN && e->prim.op != HP_SET_LEN)
        return false;
    uint32_t leaf = leaf_of(r, s, e->prim.args.data[0]);
    if (leaf == NO_LEAF)
        return false;
    r->constraints->uses.data[leaf].counts_characters |= characters;
    LinearTerm t = {leaf + (characters ? 2 : 1) * r->constraints->leaves.len, coeff};
    vec_push(r->arena, &sum->terms, t);
    return true;
}

static bool constant(Reader *r, const HExpr *e, double coeff, Constraint *sum)
{
    EvalValue v;
    if (e->global->value ? e->global->value->kind != HX_CONST
                         : !eval_call(r->ev, e->global->init, NULL, 0, &v))
        return false;
    sum->offset += coeff * number_of(e->type, e->global->value ? e->global->value->bits : *v.words);
    return true;
}

/* Adds coeff * e to `sum`. Returns false if `e` is not a linear expression. */
static bool linear(Reader *r, const Scope *s, const HExpr *e, double coeff, Constraint *sum)
{
    Scope inner;
    uint32_t leaf = is_number(e->type) ? leaf_of(r, s, e) : NO_LEAF;
    if (leaf != NO_LEAF) {
        LinearTerm t = {leaf, coeff};
        vec_push(r->arena, &sum->terms, t);
        return true;
    }
    const Binding *b = e->kind == HX_LOCAL ? find(s, e->local) : NULL;
    if (b && b->value)
        return linear(r, b->outer, b->value, coeff, sum);
    switch ((int)e->kind) {
    case HX_CONST: sum->offset += coeff * number_of(e->type, e->bits); return is_number(e->type);
    case HX_GLOBAL: return is_number(e->type) && constant(r, e, coeff, sum);
    case HX_UNARY: return e->unary.op == HU_NEG && linear(r, s, e->unary.operand, -coeff, sum);
    case HX_CONVERT:
        return is_number(e->type) &&
               (is_integer(e->convert.operand->type) || !is_integer(e->type)) &&
               linear(r, s, e->convert.operand, coeff, sum);
    case HX_BINARY: return arithmetic(r, s, e, coeff, sum);
    case HX_PRIM: return length(r, s, e, coeff, sum);
    case HX_CALL:
        return hir_is_one_return(e->call.fn) && enter(r, s, e, &inner) &&
               linear(r, &inner, e->call.fn->body.stmts.data[0]->value, coeff, sum);
    default: return false;
    }
}

/* ---- conditions ---- */

static Constraint *new_constraint(Reader *r, ConstraintKind kind)
{
    Constraint *constraint = ARENA_NEW(r->arena, Constraint);
    constraint->kind = kind;
    return constraint;
}

static const Constraint *read(Reader *r, const Scope *s, const HExpr *e, bool negated);

static Constraint *both(Reader *r, ConstraintKind kind, const Constraint *a, const Constraint *b)
{
    Constraint *constraint = new_constraint(r, kind);
    vec_push(r->arena, &constraint->parts, a);
    vec_push(r->arena, &constraint->parts, b);
    return constraint;
}

/* Translates |a| <= b into a <= b and -a <= b. */
static Constraint *distance_at_most(Reader *r, const Scope *s, const HExpr *a, const HExpr *b)
{
    Constraint *above = new_constraint(r, CONSTRAINT_LE_ZERO),
               *below = new_constraint(r, CONSTRAINT_LE_ZERO);
    if (!linear(r, s, a, 1, above) || !linear(r, s, a, -1, below) || !linear(r, s, b, -1, above) ||
        !linear(r, s, b, -1, below))
        return new_constraint(r, CONSTRAINT_OPAQUE);
    return both(r, CONSTRAINT_ALL, above, below);
}

/* Translates a <= b, or a < b if `strict`. */
static Constraint *at_most(Reader *r, const Scope *s, const HExpr *a, const HExpr *b, bool strict)
{
    if (a->kind == HX_PRIM && a->prim.op == HP_ABS && !strict)
        return distance_at_most(r, s, a->prim.args.data[0], b);
    Constraint *constraint = new_constraint(r, CONSTRAINT_LE_ZERO);
    constraint->strict = strict;
    if (!linear(r, s, a, 1, constraint) || !linear(r, s, b, -1, constraint))
        return new_constraint(r, CONSTRAINT_OPAQUE);
    if (strict && is_integer(a->type)) {
        constraint->offset += 1;
        constraint->strict = false;
    }
    return constraint;
}

static const Constraint *string_equals(Reader *r, const Scope *s, const HExpr *of,
                                       const HExpr *text, bool negated)
{
    uint32_t leaf = leaf_of(r, s, of);
    if (leaf == NO_LEAF || text->kind != HX_STRING || (negated && text->str.len))
        return new_constraint(r, CONSTRAINT_OPAQUE);
    Constraint *constraint = new_constraint(r, negated ? CONSTRAINT_LE_ZERO : CONSTRAINT_STRING);
    if (negated) { /* `s != ""` means length >= 1 */
        LinearTerm t = {leaf + r->constraints->leaves.len, -1};
        vec_push(r->arena, &constraint->terms, t);
        constraint->offset = 1;
    }
    constraint->of = leaf;
    constraint->text = text->str.text;
    constraint->len = text->str.len;
    return constraint;
}

static const Constraint *matches(Reader *r, const Scope *s, const HExpr *e, bool negated)
{
    uint32_t leaf = e->prim.op == HP_MATCHES ? leaf_of(r, s, e->prim.args.data[0]) : NO_LEAF;
    if (leaf == NO_LEAF)
        return new_constraint(r, CONSTRAINT_OPAQUE);
    Constraint *constraint = new_constraint(r, CONSTRAINT_PATTERN);
    constraint->of = leaf;
    constraint->pattern = e->prim.args.data[1]->str.regex;
    constraint->negated = negated;
    r->constraints->has_patterns = true;
    return constraint;
}

static const Constraint *case_is(Reader *r, uint32_t leaf, uint64_t case_, bool negated)
{
    Constraint *constraint =
        new_constraint(r, leaf == NO_LEAF ? CONSTRAINT_OPAQUE : CONSTRAINT_CASE);
    constraint->of = leaf;
    constraint->case_ = case_;
    constraint->negated = negated;
    return constraint;
}

static const Constraint *equal(Reader *r, const Scope *s, const HExpr *e, bool negated)
{
    const HExpr *a = e->binary.left, *b = e->binary.right;
    if (is_number(a->type))
        return negated
                   ? both(r, CONSTRAINT_ANY, at_most(r, s, a, b, true), at_most(r, s, b, a, true))
                   : both(r, CONSTRAINT_ALL, at_most(r, s, a, b, false),
                          at_most(r, s, b, a, false));
    if (a->type->kind == HT_STRING)
        return string_equals(r, s, b->kind == HX_STRING ? a : b, b->kind == HX_STRING ? b : a,
                             negated);
    if (a->type->kind == HT_BOOL && b->kind == HX_CONST)
        return case_is(r, leaf_of(r, s, a), b->bits, negated);
    if (b->kind == HX_VARIANT && !b->make.args.len)
        return case_is(r, leaf_of(r, s, a), b->make.case_, negated);
    return new_constraint(r, CONSTRAINT_OPAQUE);
}

static const Constraint *comparison(Reader *r, const Scope *s, const HExpr *e, bool negated)
{
    const HExpr *a = e->binary.left, *b = e->binary.right;
    bool number = is_number(a->type);
    switch (e->binary.op) {
    case HB_EQ: return equal(r, s, e, negated);
    case HB_NE: return equal(r, s, e, !negated);
    case HB_GT:
    case HB_GE: {
        const HExpr *c = a;
        a = b;
        b = c;
        break;
    }
    default: break;
    }
    if (!number)
        return new_constraint(r, CONSTRAINT_OPAQUE);
    bool strict = e->binary.op == HB_LT || e->binary.op == HB_GT;
    return negated ? at_most(r, s, b, a, !strict) : at_most(r, s, a, b, strict);
}

static const Constraint *read_block(Reader *r, const Scope *s, const HBlock *b, bool negated);

/* Translates a switch into a disjunction with one alternative per case. Each alternative says that
   the case matches and that its block returns true (false if `negated`). */
static const Constraint *read_switch(Reader *r, const Scope *s, const HStmt *st, bool negated)
{
    Constraint *any = new_constraint(r, CONSTRAINT_ANY);
    uint32_t leaf = leaf_of(r, s, st->switch_.subject);
    for (uint32_t i = 0; i < st->switch_.cases.len; i++) {
        const HSwitchCase *c = &st->switch_.cases.data[i];
        const Constraint *then = read_block(r, s, &c->body, negated);
        for (uint32_t k = 0; k < c->values.len; k++) {
            const Constraint *one =
                both(r, CONSTRAINT_ALL, case_is(r, leaf, c->values.data[k], false), then);
            vec_push(r->arena, &any->parts, one);
        }
    }
    if (st->switch_.has_default) {
        Constraint *other = new_constraint(r, CONSTRAINT_ALL);
        for (uint32_t i = 0; i < st->switch_.cases.len; i++)
            for (uint32_t k = 0; k < st->switch_.cases.data[i].values.len; k++)
                vec_push(r->arena, &other->parts,
                         case_is(r, leaf, st->switch_.cases.data[i].values.data[k], true));
        vec_push(r->arena, &other->parts, read_block(r, s, &st->switch_.default_, negated));
        vec_push(r->arena, &any->parts, other);
    }
    bool known = leaf != NO_LEAF && any->parts.len && st->switch_.subject->type->kind == HT_VARIANT;
    return known ? any : new_constraint(r, CONSTRAINT_OPAQUE);
}

/* Returns a constraint that holds whenever the block `b` returns true (false if `negated`). */
static const Constraint *read_block(Reader *r, const Scope *s, const HBlock *b, bool negated)
{
    const HStmt *st = b->stmts.len ? b->stmts.data[0] : NULL;
    if (st && st->kind == HS_RETURN && st->value)
        return read(r, s, st->value, negated);
    if (st && st->kind == HS_SWITCH)
        return read_switch(r, s, st, negated);
    if (!st || st->kind != HS_IF)
        return new_constraint(r, CONSTRAINT_OPAQUE);
    const HBlock rest = {.stmts = {b->stmts.data + 1, b->stmts.len - 1}};
    const HBlock *otherwise = st->if_.else_.stmts.len ? &st->if_.else_ : &rest;
    return both(r, CONSTRAINT_ANY,
                both(r, CONSTRAINT_ALL, read(r, s, st->if_.cond, false),
                     read_block(r, s, &st->if_.then, negated)),
                both(r, CONSTRAINT_ALL, read(r, s, st->if_.cond, true),
                     read_block(r, s, otherwise, negated)));
}

/* Returns a constraint that holds whenever `e` evaluates to true (false if `negated`). */
static const Constraint *read(Reader *r, const Scope *s, const HExpr *e, bool negated)
{
    Scope *inner = ARENA_NEW(r->arena, Scope);
    const Binding *b = e->kind == HX_LOCAL ? find(s, e->local) : NULL;
    if (b && b->value)
        return read(r, b->outer, b->value, negated);
    switch ((int)e->kind) {
    case HX_LOCAL:
    case HX_FIELD: return case_is(r, leaf_of(r, s, e), 1, negated);
    case HX_CONST:
        return new_constraint(r, (e->bits != 0) != negated ? CONSTRAINT_ALL : CONSTRAINT_OPAQUE);
    case HX_AND:
    case HX_OR:
        return both(r, (e->kind == HX_AND) != negated ? CONSTRAINT_ALL : CONSTRAINT_ANY,
                    read(r, s, e->logic.left, negated), read(r, s, e->logic.right, negated));
    case HX_UNARY: return read(r, s, e->unary.operand, !negated);
    case HX_BINARY: return comparison(r, s, e, negated);
    case HX_PRIM: return matches(r, s, e, negated);
    case HX_IS_CASE: return case_is(r, leaf_of(r, s, e->is.operand), e->is.case_, negated);
    case HX_CALL:
        return enter(r, s, e, inner) ? read_block(r, inner, &e->call.fn->body, negated)
                                     : new_constraint(r, CONSTRAINT_OPAQUE);
    default: return new_constraint(r, CONSTRAINT_OPAQUE);
    }
}

/* ---- records and calls ---- */

/* A search of one constraint for a pattern, and then for the collections that it mentions. */
typedef struct ItemPattern {
    Reader *reader;
    const Scope *scope;
    const Regex *pattern;
    uint32_t calls; /* that have been followed */
} ItemPattern;

static void find_item_pattern(void *user, HExpr **e)
{
    ItemPattern *p = user;
    if ((*e)->kind == HX_PRIM && (*e)->prim.op == HP_MATCHES && !p->pattern)
        p->pattern = (*e)->prim.args.data[1]->str.regex;
    if ((*e)->kind == HX_CALL && p->calls++ < MAX_CALL_DEPTH)
        hir_block_exprs(&(*e)->call.fn->body, find_item_pattern, p);
}

static void note_item_pattern(void *user, HExpr **e)
{
    ItemPattern *p = user;
    bool has_items = (*e)->type->elem || (*e)->type->kind == HT_VARIANT;
    uint32_t leaf =
        has_items && (*e)->kind == HX_FIELD ? leaf_of(p->reader, p->scope, *e) : NO_LEAF;
    if (leaf != NO_LEAF)
        p->reader->constraints->uses.data[leaf].item_pattern = p->pattern;
}

static void add_item_patterns(Reader *r, const Scope *s, HFunc *holds)
{
    ItemPattern p = {.reader = r, .scope = s};
    hir_block_exprs(&holds->body, find_item_pattern, &p);
    if (p.pattern)
        hir_block_exprs(&holds->body, note_item_pattern, &p);
}

static void add_constraints(Reader *r, const HType *t, uint32_t leaf, Constraint *all)
{
    for (uint32_t i = 0; i < t->constraints.len; i++) {
        HFunc *holds = t->constraints.data[i].holds;
        Scope *s = ARENA_NEW(r->arena, Scope);
        Binding b = {.local = holds->locals.data[0], .leaf = leaf};
        vec_push(r->arena, &s->bindings, b);
        const Constraint *constraint = read_block(r, s, &holds->body, false);
        vec_push(r->arena, &all->parts, constraint);
        add_item_patterns(r, s, holds);
    }
    for (uint32_t i = 0; t->kind == HT_RECORD && i < t->fields.len; i++) {
        add_constraints(r, t->fields.data[i].type, leaf, all);
        leaf += count_leaves(t->fields.data[i].type);
    }
}

/* Adds the inequality a <= factor * b between the variables a and b. */
static void add_ratio(Reader *r, uint32_t a, double factor, uint32_t b, Constraint *all)
{
    Constraint *constraint = new_constraint(r, CONSTRAINT_LE_ZERO);
    vec_push(r->arena, &constraint->terms, ((LinearTerm){a, 1}));
    vec_push(r->arena, &constraint->terms, ((LinearTerm){b, -factor}));
    vec_push(r->arena, &all->parts, constraint);
}

/* Adds the conditions on `subject`, a type or a call, to the conjunction `all`. */
typedef void ReadFn(Reader *r, const void *subject, Constraint *all);

/* Reads the conditions, and adds the constraints that their payloads and character counts imply. */
static Constraints *read_all(Reader *r, ReadFn *read_subject, const void *subject)
{
    Constraints *c = r->constraints;
    const uint32_t own = c->leaves.len;
    Constraint *all = new_constraint(r, CONSTRAINT_ALL);
    read_subject(r, subject, all);
    r->leaves_are_final = true;
    const uint32_t n = c->leaves.len;
    if (n != own) { /* the numbers of the variables depend on the number of leaves */
        all = new_constraint(r, CONSTRAINT_ALL);
        read_subject(r, subject, all);
    }
    for (uint32_t i = 0; i < n; i++)
        if (c->uses.data[i].payload)
            add_constraints(r, c->leaves.data[i]->cases.data[1].fields.data[0].type,
                            c->uses.data[i].payload, all);
    for (uint32_t i = 0; i < n; i++) {
        if (!c->uses.data[i].counts_characters)
            continue;
        add_ratio(r, 2 * n + i, 1, n + i, all); /* a character has one to four bytes */
        add_ratio(r, n + i, 4, 2 * n + i, all);
    }
    c->all = all;
    return c;
}

static void read_type(Reader *r, const void *type, Constraint *all)
{
    add_constraints(r, type, 0, all);
}

Constraints *constraints_of(Arena *a, Eval *ev, HType *t)
{
    Reader r = {.arena = a, .ev = ev, .constraints = ARENA_NEW(a, Constraints)};
    add_leaves(&r, t);
    return read_all(&r, read_type, t);
}

/* Adds the laws of the system `s` to the conjunction `all`. Laws that use `old` are skipped. The
   fields of the state must be numbered starting at leaf 0. */
static void add_laws(Reader *r, const HSystem *s, Constraint *all)
{
    for (uint32_t i = 0; i < s->laws.len; i++) {
        const HFunc *holds = s->laws.data[i].holds;
        if (!holds || s->laws.data[i].two_state || holds->nparams != 1)
            continue;
        Scope *scope = ARENA_NEW(r->arena, Scope);
        Binding state = {.local = holds->locals.data[0]};
        vec_push(r->arena, &scope->bindings, state);
        vec_push(r->arena, &all->parts, read_block(r, scope, &holds->body, false));
    }
}

/* Whether the statement is a lowered precondition: `if not(…) { trap requires }`. */
static bool is_precondition(const HStmt *s)
{
    return s->kind == HS_IF && s->if_.then.stmts.len == 1 &&
           s->if_.then.stmts.data[0]->kind == HS_TRAP &&
           s->if_.then.stmts.data[0]->trap.kind == HTRAP_REQUIRES;
}

typedef struct Call {
    const HFunc *fn;
    Scope parameters;
    bool has_state; /* the first parameter is the state of a system */
} Call;

static void read_call(Reader *r, const void *subject, Constraint *all)
{
    const Call *call = subject;
    const Scope *s = &call->parameters;
    const HBlock *body = &call->fn->body;
    for (uint32_t i = 0; i < s->bindings.len; i++)
        add_constraints(r, s->bindings.data[i].local->type, s->bindings.data[i].leaf, all);
    if (call->has_state)
        add_laws(r, call->fn->system, all);
    for (uint32_t i = 0; i < body->stmts.len && is_precondition(body->stmts.data[i]); i++)
        vec_push(r->arena, &all->parts, read(r, s, body->stmts.data[i]->if_.cond, true));
}

Constraints *constraints_of_call(Arena *a, Eval *ev, const HFunc *f, uint32_t first)
{
    Reader r = {.arena = a, .ev = ev, .constraints = ARENA_NEW(a, Constraints)};
    Call call = {.fn = f, .has_state = f->kind == HF_SYSTEM && first == 0};
    for (uint32_t i = first; i < f->nparams; i++) {
        Binding b = {.local = f->locals.data[i], .leaf = r.constraints->leaves.len};
        vec_push(a, &call.parameters.bindings, b);
        add_leaves(&r, b.local->type);
    }
    return read_all(&r, read_call, &call);
}
