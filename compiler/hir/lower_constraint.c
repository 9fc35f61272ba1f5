/* Lowering of constraints: one fast function for the whole constraint, and one function per
   conjunct for violation reports. The laws of a gene are constraints too, unless they use `old`. */
#include "hir/lower_impl.h"

#include "sema/flow.h"

#include <string.h>

/* The input of a job that lowers one function of a constraint. */
typedef struct Part {
    HType *type;
    /* the type that declares the constraint: `type` itself, or a type that `type` extends */
    HType *base;
    FunInfo *info;
    /* For a `where` clause, the field that the clause is attached to and may refer to by name.
       Otherwise NULL. */
    FieldInfo *field;
    Expr *body;      /* the subexpression to lower, or NULL for all of info->body */
    LawInfo *law;    /* the law that the constraint was derived from, or NULL */
    bool is_foreign; /* see Fn.has_foreign_this */
    bool is_operand; /* the function computes an operand for a report, not a verdict */
} Part;

static Expr *inner(Expr *e)
{
    while (e && e->kind == EX_BLOCK && e->block.stmts.len == 1 && !e->has_semi)
        e = e->block.stmts.data[0];
    return e;
}

HExpr *as_base(Fn *fn, HExpr *self, HType *base)
{
    if (self->type == base)
        return self;
    HExpr **fields = ARENA_ARRAY(fn->a, HExpr *, base->fields.len);
    for (uint32_t i = 0; i < base->fields.len; i++)
        fields[i] = hx_field(fn, hx_clone(fn, self), i, self->span);
    return hx_make(fn, base, fields, base->fields.len, self->span);
}

static void run_part(Lower *lw, Job *job)
{
    Part *p = job->data;
    Fn fn;
    fn_open(&fn, lw, job->fn, p->info, job->subst);
    HLocal *self = job->fn->locals.data[0];
    HExpr *value = hx_local(&fn, self, self->span);
    fn.has_foreign_this = p->is_foreign;
    fn.this_ = value_of(&fn, p->is_foreign ? value : as_base(&fn, value, p->base));
    if (p->is_foreign && !p->is_operand)
        lw_require_rule_fields(&fn, self->span);
    Expr *e = p->body ? p->body : p->info->body;
    if (p->law && p->law->params.len)
        lw_gene_law(&fn, (AppliedLaw){p->law, job->subst}, NULL, fn.this_->e);
    else
        lw_into(&fn, e, (Dest){DEST_RETURN, NULL});
    fn_close(&fn);
    if (!job->fn->is_getter && (p->law || p->type->kind == HT_VARIANT) &&
        job->fn->result->kind == HT_BOOL)
        vec_push(lw->a, &lw->reentrant, job->fn);
}

/* Creates a function whose only parameter is `this`. Its body is lowered later. */
static HFunc *part_fun(Lower *lw, const char *name, Part part, HType *result, Subst subst, Span at)
{
    HFunc *f = hir_func(lw->hp, HF_CONSTRAINT, name, part.type->module);
    f->owner = part.type;
    f->result = result;
    f->span = at;
    HLocal *self = hir_local(lw->hp, f, HL_PARAM, "this", part.type, at);
    self->span = at;
    f->nparams = 1;
    Part *p = ARENA_NEW(lw->a, Part);
    *p = part;
    lower_job(lw, f, part.info, subst, run_part, p);
    return f;
}

/* ---- conditions ------------------------------------------------------------------------------ */

typedef VEC(Expr *) Exprs;

/* Whether `e` is a chain of field accesses on `this`, explicit or implicit. */
static bool is_field_path(const Expr *e)
{
    while (e->kind == EX_FIELD && !(e->field.def && e->field.def->kind != DEF_FIELD))
        e = e->field.base;
    return e->kind == EX_THIS ||
           (e->kind == EX_NAME && e->name.def &&
            (e->name.def->kind == DEF_FIELD || e->name.def->kind == DEF_LOCAL));
}

static bool is_own_path(const Expr *e)
{
    const Expr *root = e;
    while (root->kind == EX_FIELD)
        root = root->field.base;
    return is_field_path(e) && e->kind != EX_THIS &&
           (root->kind == EX_THIS || (root->name.def && root->name.def->kind == DEF_FIELD));
}

/* Whether `e` quantifies over a literal list of fields, as in `forall x in [width, height]: x > 0`.
   Such a quantifier amounts to one condition per field. */
static bool is_over_fields(const Expr *e)
{
    const Expr *seq = e->kind == EX_QUANT && !e->quant.exists && e->quant.binders.len == 1
                          ? e->quant.binders.data[0].seq
                          : NULL;
    if (!seq || seq->kind != EX_LIST || !seq->list.items.len)
        return false;
    for (uint32_t i = 0; i < seq->list.items.len; i++)
        if (!is_own_path(seq->list.items.data[i]))
            return false;
    return true;
}

static Expr *over_one_field(Lower *lw, const Expr *e, uint32_t i)
{
    Expr *out = ARENA_NEW(lw->a, Expr), *seq = ARENA_NEW(lw->a, Expr);
    Binder *binder = ARENA_NEW(lw->a, Binder);
    expr_become(out, e);
    *binder = e->quant.binders.data[0];
    expr_become(seq, binder->seq);
    seq->list.items.data += i;
    seq->list.items.len = 1;
    binder->seq = seq;
    out->quant.binders.data = binder;
    return out;
}

static void split(Lower *lw, Expr *e, Exprs *out);

/* Splits `a implies (b and c)` into `a implies b` and `a implies c`, and likewise the body of
   `forall n in option`, so that each part gets its own message. */
static void split_conclusion(Lower *lw, Expr *e, Exprs *out)
{
    bool is_forall = e->kind == EX_QUANT;
    Exprs parts = {0};
    split(lw, is_forall ? e->quant.body : e->binary.right, &parts);
    for (uint32_t i = 0; i < parts.len; i++) {
        Expr *one = ARENA_NEW(lw->a, Expr);
        expr_become(one, e);
        *(is_forall ? &one->quant.body : &one->binary.right) = parts.data[i];
        vec_push(lw->a, out, parts.len > 1 ? one : e);
    }
}

static bool is_over_option(const Expr *e)
{
    const Expr *seq = e->kind == EX_QUANT && !e->quant.exists && e->quant.binders.len == 1
                          ? e->quant.binders.data[0].seq
                          : NULL;
    return seq && type_resolve(seq->type)->kind == TY_OPTION;
}

/* Splits `a and b and c` into its conjuncts, in order. */
static void split(Lower *lw, Expr *e, Exprs *out)
{
    e = inner(e);
    if (e->kind == EX_BINARY && e->binary.op == OP_AND && !e->binary.target) {
        split(lw, e->binary.left, out);
        split(lw, e->binary.right, out);
    } else if (is_over_fields(e)) {
        for (uint32_t i = 0; i < e->quant.binders.data[0].seq->list.items.len; i++)
            vec_push(lw->a, out, over_one_field(lw, e, i));
    } else if (is_over_option(e) ||
               (e->kind == EX_BINARY && e->binary.op == OP_IMPLIES && !e->binary.target)) {
        split_conclusion(lw, e, out);
    } else
        vec_push(lw->a, out, e);
}

typedef struct Shown {
    Lower *lw;
    const Subst *subst;
    bool any_type; /* also collect fields whose type is not shown in reports, such as lists */
    Exprs list;
} Shown;

/* Returns the type of e in this instance of a generic gene. */
static Type *type_here(Lower *lw, const Subst *s, const Expr *e)
{
    TypeTable *tt = lw->p->types;
    return type_subst(tt, type_zonk(tt, e->type), s->params, s->args, s->n);
}

static bool is_shown_type(const Type *t)
{
    return (type_is_plain(t) || t->kind == TY_ENUM || t->kind == TY_GENE) && t->kind != TY_UNIT;
}

static void collect_shown(void *user, Expr *e);

static bool same_text(Lower *lw, const Exprs *list, const Expr *e)
{
    const char *text = span_text(lw, e->span);
    for (uint32_t i = 0; i < list->len; i++)
        if (strcmp(span_text(lw, list->data[i]->span), text) == 0)
            return true;
    return false;
}

static void collect_shown(void *user, Expr *e)
{
    Shown *s = user;
    bool is_value = e->type && type_resolve(e->type)->kind != TY_FUN; /* excludes method names */
    if (is_own_path(e) && is_value &&
        (s->any_type || is_shown_type(type_here(s->lw, s->subst, e)))) {
        if (!same_text(s->lw, &s->list, e))
            vec_push(s->lw->a, &s->list, e);
        return;
    }
    flow_children(e, collect_shown, s);
}

static const char *without_this(const char *text)
{
    return strncmp(text, "this.", 5) == 0 ? text + 5 : text;
}

typedef struct Conjuncts {
    Lower *lw;
    HType *type, *base; /* as in Part */
    ConstraintInfo *info;
    Subst subst;
    const char *name; /* "enr.core.Credits.non_negative" */
    LawInfo *law;     /* as in Part */
    bool is_foreign;
} Conjuncts;

/* Adds to `out` the values, at most 8, that a violation report shows for the conjunct `e`. The
   candidates are in `shown`: all field accesses in `e`, including those whose values are too large
   to print. */
static void add_values(const Conjuncts *c, HConjunct *out, Expr *e, uint32_t index, Shown shown)
{
    Lower *lw = c->lw;
    bool all_short = true;
    for (uint32_t i = 0; i < shown.list.len; i++)
        all_short &= is_shown_type(type_here(lw, &c->subst, shown.list.data[i]));
    /* some values are too large to show, so collect their smaller parts instead */
    if (!all_short) {
        shown = (Shown){.lw = lw, .subst = &c->subst};
        collect_shown(&shown, e);
    }
    uint32_t n = shown.list.len < 8 ? shown.list.len : 8;
    out->values.data = ARENA_ARRAY(lw->a, HFunc *, n);
    out->labels.data = ARENA_ARRAY(lw->a, const char *, n);
    for (uint32_t i = 0; i < n; i++) {
        Expr *v = shown.list.data[i];
        const char *name = arena_printf(lw->a, "%s.%u.value%u", c->name, index + 1, i + 1);
        Part p = {c->type, c->base, c->info->fun, c->info->field, v, NULL, c->is_foreign, true};
        HType *t = lower_type(lw, type_here(lw, &c->subst, v));
        out->values.data[i] = part_fun(lw, name, p, t, c->subst, v->span);
        out->labels.data[i] = span_text(lw, v->span);
    }
    out->values.len = out->labels.len = n;
}

static const char *first_path(Lower *lw, Expr *e);

/* Whether e has the form `not a` or `field != value`. */
static bool is_denied(Lower *lw, const Expr *e)
{
    return (e->kind == EX_UNARY && e->unary.op == OP_NOT) ||
           (e->kind == EX_BINARY && e->binary.op == OP_NE && !first_path(lw, e->binary.right));
}

/* Finds the field to which a violation of an implication, `if` or `match` is attributed. Fields in
   the premise are never chosen. For example, the result is `postcode` both for `country == "DE"
   implies postcode.len() == 5` and for the equivalent `country != "DE" or …`. For `if` and `match`,
   the field is taken from the branches. */
static const char *path_in_parts(Lower *lw, Expr *e)
{
    const char *path = NULL;
    bool binary = e->kind == EX_BINARY && !e->binary.target;
    if (binary && (e->binary.op == OP_IMPLIES ||
                   (e->binary.op == OP_OR && is_denied(lw, inner(e->binary.left)))))
        return first_path(lw, e->binary.right);
    if (e->kind == EX_IF)
        path = first_path(lw, e->if_.then);
    if (e->kind == EX_IF && !path && e->if_.else_)
        path = first_path(lw, e->if_.else_);
    for (uint32_t i = 0; e->kind == EX_MATCH && !path && i < e->match.arms.len; i++)
        path = first_path(lw, e->match.arms.data[i].body);
    return path;
}

/* Returns the path of the first field in `e` that can be blamed for a violation, or NULL. */
static const char *first_path(Lower *lw, Expr *e)
{
    e = inner(e);
    const char *path = path_in_parts(lw, e);
    Shown all = {.lw = lw, .any_type = true};
    collect_shown(&all, e);
    return path || !all.list.len ? path : without_this(span_text(lw, all.list.data[0]->span));
}

static const char *blamed(const Conjuncts *c, Expr *e)
{
    const char *path = c->info->field ? c->info->field->name->text : first_path(c->lw, e);
    return path ? path : "";
}

static const VariantInfo *variant_of(const ConstraintInfo *c)
{
    const Def *parent = c->field ? c->field->def->parent : NULL;
    return parent && parent->kind == DEF_VARIANT ? parent->variant : NULL;
}

static HField *field_at(const Conjuncts *c, const char *path)
{
    const VariantInfo *v = variant_of(c->info);
    HField *f = v ? c->type->cases.data[v->index].fields.data : c->type->fields.data;
    for (uint32_t n = v ? v->fields.len : c->type->fields.len; n; n--, f++)
        if (strcmp(f->name, path) == 0)
            return f;
    return NULL;
}

static const Attrs *attributes_of(const ConstraintInfo *c)
{
    if (c->decl)
        return (const Attrs *)&c->decl->attrs;
    return !c->field ? NULL : c->field->decl ? c->field->def->attrs : c->owner->attrs;
}

/* Lowers one conjunct of a constraint. If the constraint has only this conjunct, pass the
   constraint's own function as `whole`, and it is reused. Otherwise pass NULL. */
static void lower_conjunct(const Conjuncts *c, HConjunct *out, Expr *e, uint32_t index,
                           HFunc *whole)
{
    Lower *lw = c->lw;
    out->text = span_text(lw, e->span);
    out->span = e->span;
    Shown all = {.lw = lw, .subst = &c->subst, .any_type = true};
    collect_shown(&all, e);
    out->path = blamed(c, e);
    const char *own = sema_message(lw->a, attributes_of(c->info));
    lower_message(lw, e, field_at(c, out->path), out);
    out->message = own ? own : out->message;
    out->has_own_message = own != NULL;
    const char *name = arena_printf(lw->a, "%s.%u", c->name, index + 1);
    Part p = {c->type, c->base, c->info->fun, c->info->field, e, c->law, c->is_foreign, false};
    out->holds =
        whole ? whole : part_fun(lw, name, p, hir_type(lw->hp, HT_BOOL), c->subst, e->span);
    /* Report no operand values for a law with parameters, because they may depend on a
       parameter. */
    if (!c->law || !c->law->params.len)
        add_values(c, out, e, index, all);
}

static const char *first_sentence(Lower *lw, const Doc *d)
{
    if (!d->text)
        return NULL;
    uint32_t n = 0;
    while (n < d->len && !(d->text[n] == '.' &&
                           (n + 1 == d->len || d->text[n + 1] == ' ' || d->text[n + 1] == '\n')))
        n++;
    return arena_strndup(lw->a, d->text, n < d->len ? n + 1 : n);
}

static void lower_constraint(Lower *lw, HConstraint *out, HType *t, HType *base,
                             ConstraintInfo *info, LawInfo *law, Subst s, bool is_projected)
{
    const VariantInfo *variant = variant_of(info);
    const char *own = info->name    ? info->name->text
                      : info->field ? info->field->name->text
                                    : "constraint";
    out->name = own;
    out->doc = first_sentence(lw, &info->doc);
    out->span = info->span;
    const char *from = t == base ? "" : arena_printf(lw->a, "%s_", info->owner->name->text);
    const char *kind = law           ? arena_printf(lw->a, "law_%s_", law->owner->name->text)
                       : variant     ? arena_printf(lw->a, "where_%s_", variant->name->text)
                       : info->field ? "where_"
                                     : "";
    const char *name = arena_printf(lw->a, "%s.%s%s%s", t->name, from, kind, own);
    Part whole = {t, base, info->fun, info->field, NULL, law, is_projected || variant, false};
    out->holds = part_fun(lw, name, whole, hir_type(lw->hp, HT_BOOL), s, info->span);
    if (lw->later)
        return;
    Conjuncts c = {lw, t, base, info, s, name, law, whole.is_foreign};
    Exprs parts = {0};
    if (law && law->params.len)
        vec_push(lw->a, &parts, inner(info->body));
    else
        split(lw, info->body, &parts);
    out->conjuncts.data = ARENA_ARRAY(lw->a, HConjunct, parts.len);
    out->conjuncts.len = parts.len;
    for (uint32_t i = 0; i < parts.len; i++)
        lower_conjunct(&c, &out->conjuncts.data[i], parts.data[i], i,
                       parts.len == 1 ? out->holds : NULL);
}

/* Adds a constraint for each law of the gene type `closed`, except for temporal laws and laws that
   use `old`. */
static void add_laws(Lower *lw, Constraints *all, HType *t, Type *closed)
{
    AppliedLaws laws = laws_of(lw, closed);
    for (uint32_t i = 0; i < laws.len; i++) {
        LawInfo *law = laws.data[i].law;
        if (!law->body || !law->fun || law->temporal || law->two_state)
            continue;
        ConstraintInfo *c = ARENA_NEW(lw->a, ConstraintInfo);
        *c = (ConstraintInfo){.name = intern_z(lw->s->names, law_name(law)),
                              .owner = closed->def,
                              .body = law->body,
                              .span = law->decl->span,
                              .fun = law->fun};
        HConstraint out = {0};
        lower_constraint(lw, &out, t, lower_type(lw, closed), c, law, laws.data[i].subst, false);
        vec_push(lw->a, all, out);
    }
}

/* Adds the constraints of the type `closed` to `t`, which is that type or extends it. The
   constraints that `closed` inherits come first. `heir` is the declaration of `t`. */
static void add_constraints(Lower *lw, Constraints *all, HType *t, Type *closed,
                            const TypeInfo *heir)
{
    TypeInfo *info = closed->def->info;
    Subst subst = subst_of(lw, info, closed);
    if (info->extends)
        add_constraints(lw, all, t,
                        type_subst(lw->p->types, info->extends, subst.params, subst.args, subst.n),
                        heir);
    bool is_projected = heir->is_projection && heir != info;
    for (uint32_t i = 0; i < info->constraints.len; i++) {
        ConstraintInfo *c = info->constraints.data[i];
        HConstraint out = {0};
        if (!c->body || !c->fun || (is_projected && !projection_has_rule(lw, heir, c->fun)))
            continue;
        lower_constraint(lw, &out, t, lower_type(lw, closed), c, NULL, subst, is_projected);
        vec_push(lw->a, all, out);
    }
    if (!info->is_system && !is_projected)
        add_laws(lw, all, t, closed);
}

void lower_constraints(Lower *lw, HType *t, Type *closed)
{
    Constraints all = {0};
    if (closed->def->kind != DEF_ENUM)
        add_constraints(lw, &all, t, closed, closed->def->info);
    lower_rest_constraints(lw, &all, t, closed);
    t->constraints.data = all.data;
    t->constraints.len = all.len;
}
