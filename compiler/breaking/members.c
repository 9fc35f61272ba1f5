/* Compares the members of genes, systems and traits. */
#include "breaking/wire.h"

#include "hir/lower.h"
#include "sema/crdt.h"

static const Span nowhere = {0, 0};

/* ---- fields ---- */

bool has_default(const FieldInfo *f)
{
    return (f->decl && f->decl->value) || (f->type && f->type->kind == TY_OPTION);
}

static Span span_of(const FieldInfo *f)
{
    return f->def ? f->def->span : nowhere;
}

Type *field_type(const Program *p, const TypeInfo *info, const FieldInfo *f)
{
    return f->type ? sema_member_type(p->types, info->type, f->type) : NULL;
}

/* Ranks the fields that `of` shares with `other`, in the order in which `of` declares them.
   order[i] receives the rank of field `i`, or UINT32_MAX if `other` lacks that field. Callers
   compare ranks instead of indexes, so that inserting a field is not reported as moving all later
   fields. */
static void common_order(const TypeInfo *of, const TypeInfo *other, uint32_t *order)
{
    uint32_t n = 0;
    for (uint32_t i = 0; i < of->fields.len; i++)
        order[i] = field_counterpart(of, &of->fields.data[i], other) ? n++ : UINT32_MAX;
}

/* If the declaration was visible to other modules and is now private, reports that and returns
   true. */
static bool became_private(Comparison *c, const Def *old, const Def *new)
{
    bool now = old && new && !old->is_private &&new->is_private;
    if (now)
        change(c, CHANGE_PRIVATE, new->name, old->span, new->span, NULL);
    return now;
}

static bool is_personal(const FieldInfo *f)
{
    return f->decl && sema_has_attribute(&f->decl->attrs, "personal");
}

void compare_personal(const Comparison *c, const FieldInfo *old, const FieldInfo *new)
{
    if (!is_personal(old) || is_personal(new) || !new->decl)
        return;
    DiagBag *b = c->session->diags;
    Diag *d = diag_add(b, DIAG_PERSONAL_REMOVED, new->decl->name.span, new->name->text);
    diag_peer(b, d, old->decl->name.span, "before");
    diag_note(b, d, "errors and traps may now show its value");
}

/* Compares two versions of a field. `old` belongs to the gene `owner`, and `new` to c->gene. */
static void compare_field(Comparison *c, const TypeInfo *owner, const FieldInfo *old,
                          const FieldInfo *new, bool moved)
{
    Type *was = field_type(c->before, owner, old), *is = field_type(c->after, c->gene->info, new);
    const unsigned counts = c->counts;
    if ((old->def && old->def->is_private) || became_private(c, old->def, new->def))
        c->counts &= ~(unsigned)SOURCE;
    if (old->name != new->name)
        change(c, CHANGE_RENAMED, new->name, span_of(old), span_of(new), old->name->text);
    if (!same_key(old, new))
        change(c, CHANGE_KEY_CHANGED, new->name, span_of(old), span_of(new),
               old->json_rest ? "`rest`"
                              : arena_printf(c->session->arena, "\"%s\"", sema_json_key(old)));
    if (!same_type(c, was, is))
        change_wire(c, CHANGE_FIELD_RETYPED, wire_types(c, was, is), new->name, span_of(old),
                    span_of(new), type_written(c->before->types, was));
    else if (moved)
        change(c, CHANGE_FIELD_MOVED, new->name, span_of(old), span_of(new), NULL);
    if (has_default(old) && !has_default(new))
        change(c, CHANGE_DEFAULT_REMOVED, new->name, span_of(old), span_of(new), NULL);
    else if (has_default(old))
        compare_defaults(c, old, new, is_omitted(c->gene->info->json.omit_none, new));
    compare_personal(c, old, new);
    if (old->inline_enum && new->inline_enum) {
        compare_enums(c, was, is);
        compare_containers(c, was, is, new->name, span_of(old), span_of(new));
    }
    c->counts = counts;
}

static void compare_fields(Comparison *c, const Def *old_gene, const Def *new_gene)
{
    const TypeInfo *old = old_gene->info, *new = new_gene->info;
    Arena *a = c->session->arena;
    uint32_t *was = ARENA_ARRAY(a, uint32_t, old->fields.len + 1);
    uint32_t *is = ARENA_ARRAY(a, uint32_t, new->fields.len + 1);
    common_order(old, new, was);
    common_order(new, old, is);
    for (uint32_t i = 0; i < old->fields.len; i++) {
        const FieldInfo *f = &old->fields.data[i], *g = field_counterpart(old, f, new);
        if (g)
            compare_field(c, old, f, g, was[i] != is[g->index]);
        else
            change_wire(c, CHANGE_FIELD_REMOVED, wire_field_removed(c, old_gene, new_gene, f),
                        f->name, span_of(f), nowhere, NULL);
    }
    for (uint32_t i = 0; i < new->fields.len; i++) {
        const FieldInfo *g = &new->fields.data[i];
        if (!field_counterpart(new, g, old))
            change_wire(c, has_default(g) ? CHANGE_FIELD_ADDED : CHANGE_FIELD_NEEDED,
                        wire_field_added(c, old_gene, new_gene, g), g->name, nowhere, span_of(g),
                        NULL);
    }
    if (old->kind == GENE_RECORD)
        change_wire(c, CHANGE_CLOSED, wire_undeclared_keys(c, old_gene, new_gene), new_gene->name,
                    old_gene->span, new_gene->span, "open");
}

/* ---- methods ----------------- */

/* Finds the operator in `info` that corresponds to the old operator `m`: it has the same symbol and
   operand type. Returns NULL if there is none. */
static const Def *operator_like(const Comparison *c, const TypeInfo *info, const Def *m)
{
    for (uint32_t i = 0; i < info->methods.len; i++) {
        const FunInfo *f = m->fun, *g = info->methods.data[i]->fun;
        if (g->decl && g->decl->flags & FUN_OPERATOR && g->decl->op == f->decl->op &&
            f->params.len == 1 && g->params.len == 1 &&
            same_type(c, f->params.data[0]->type, g->params.data[0]->type))
            return info->methods.data[i];
    }
    return NULL;
}

static const Def *method_like(const Comparison *c, const TypeInfo *info, const Def *m)
{
    if (m->fun->decl->flags & FUN_OPERATOR)
        return operator_like(c, info, m);
    const Def *d =
        map_get(m->fun->self == SELF_NONE ? &info->statics : &info->members, map_key(m->name));
    if (!d)
        d = map_get(m->fun->self == SELF_NONE ? &info->members : &info->statics, map_key(m->name));
    return d && d->kind == DEF_FUN ? d : NULL;
}

static void compare_methods(Comparison *c, const TypeInfo *old, const TypeInfo *new)
{
    for (uint32_t i = 0; i < old->methods.len; i++) {
        const Def *m = old->methods.data[i];
        if (!m->fun->decl || m->is_private)
            continue;
        const Def *n = method_like(c, new, m);
        if (n && became_private(c, m, n))
            continue;
        if (n)
            compare_functions(c, m, n);
        else
            change(c, CHANGE_REMOVED, m->name, m->span, nowhere, NULL);
    }
}

void compare_consts(Comparison *c, const Def *old, const Def *new)
{
    if (!same_type(c, old->constant->type, new->constant->type))
        change(c, CHANGE_CONST_RETYPED, new->name, old->span, new->span,
               type_written(c->before->types, old->constant->type));
}

static void compare_own_consts(Comparison *c, const TypeInfo *old, const TypeInfo *new)
{
    for (uint32_t i = 0; i < old->consts.len; i++) {
        const Def *k = old->consts.data[i], *is = map_get(&new->statics, map_key(k->name));
        if (k->is_private || (is && became_private(c, k, is)))
            continue;
        if (is && is->kind == DEF_CONST)
            compare_consts(c, k, is);
        else
            change(c, CHANGE_REMOVED, k->name, k->span, nowhere, NULL);
    }
}

static bool has_body(const Def *method)
{
    return method->fun->decl && method->fun->decl->body;
}

/* Compares the default methods that the type `old` inherits from `trait`. Other modules can call
   these methods even if the trait is private. */
static void compare_default_methods(Comparison *c, const Def *trait, const Def *old, const Def *new)
{
    for (uint32_t i = 0; i < trait->trait->methods.len; i++) {
        const Def *m = trait->trait->methods.data[i];
        if (!has_body(m) || sema_method(old->info->type, m->name) != m)
            continue;
        const Def *n = sema_method(new->info->type, m->name);
        if (!n)
            change(c, CHANGE_REMOVED, m->name, m->span, nowhere, NULL);
        else if (n->parent->kind == DEF_TRAIT)
            compare_functions(c, m, n);
        else /* an override; the type checker has already verified its signature */
            compare_clauses(c, m, n);
    }
}

static void compare_implemented(Comparison *c, const Def *old, const Def *new)
{
    for (uint32_t i = 0; i < old->info->traits.len; i++) {
        const Type *t = old->info->traits.data[i];
        bool still = false;
        for (uint32_t k = 0; k < new->info->traits.len; k++)
            still = still || same_type(c, t, new->info->traits.data[k]);
        if (!still)
            change(c, CHANGE_NOT_IMPLEMENTED, t->def->name, old->span, new->span, NULL);
        else if (!is_compared_separately(c, t->def))
            compare_default_methods(c, t->def, old, new);
    }
}

/* Reports a gene that no longer extends one of its public ancestors. This breaks users because the
   spread `G { ...x }` accepts an `x` of any ancestor type of G. */
static void compare_ancestors(Comparison *c, const Def *old, const Def *new)
{
    for (Type *t = old->info->extends; t; t = sema_extended(c->before->types, t)) {
        Type *u = new->info->extends;
        while (u && !same_def(c, t->def, u->def))
            u = sema_extended(c->after->types, u);
        if (!u && t->def->is_pub) {
            change(c, CHANGE_PARENT_REMOVED, new->name, old->span, new->span,
                   arena_printf(c->session->arena, "derived from %s", t->def->name->text));
            return;
        }
    }
}

void compare_genes(Comparison *c, const Def *old, const Def *new)
{
    const TypeInfo *a = old->info, *b = new->info;
    c->gene = new;
    if (a->kind != b->kind || a->is_system != b->is_system) {
        change_wire(c, CHANGE_OTHER_KIND, wire_genes(c, old, new), new->name, old->span, new->span,
                    NULL);
    } else if (compare_type_params(c, old, new)) {
        compare_ancestors(c, old, new);
        compare_fields(c, old, new);
        if (a->enumeration && b->enumeration)
            compare_enums(c, old->type, new->type);
        compare_constraints(c, a, b);
        compare_type_laws(c, a, b);
        compare_relaxed(c, old, new);
        compare_methods(c, a, b);
        if (a->lifts && !a->has_arith && b->has_arith)
            change(c, CHANGE_ARITHMETIC_REMOVED, new->name, old->span, new->span, NULL);
        compare_own_consts(c, a, b);
        compare_implemented(c, old, new);
    }
    compare_containers(c, old->type, new->type, new->name, old->span, new->span);
    c->gene = NULL;
}

void compare_traits(Comparison *c, const Def *old, const Def *new)
{
    if (!compare_type_params(c, old, new))
        return;
    c->gene = new;
    compare_laws(c, old->trait->laws.data, old->trait->laws.len, new->trait->laws.data,
                 new->trait->laws.len);
    for (uint32_t i = 0; i < old->trait->methods.len; i++) {
        const Def *m = old->trait->methods.data[i];
        const Def *n = map_get(&new->trait->members, map_key(m->name));
        if (n)
            compare_functions(c, m, n);
        else
            change(c, CHANGE_REMOVED, m->name, m->span, nowhere, NULL);
        if (n && has_body(m) && !has_body(n))
            change(c, CHANGE_BODY_REMOVED, n->name, m->span, n->span, NULL);
    }
    for (uint32_t i = 0; i < new->trait->methods.len; i++) {
        const Def *n = new->trait->methods.data[i];
        if (!map_get(&old->trait->members, map_key(n->name)) && !has_body(n))
            change(c, CHANGE_METHOD_NEEDED, n->name, nowhere, n->span, NULL);
    }
    c->gene = NULL;
}

static bool has_flag(const FunInfo *f, FunFlag flag)
{
    return f->decl && f->decl->flags & flag;
}

/* Whether compiled code exports the function to the host. */
static bool is_exported(const Def *d)
{
    return d->is_pub && has_body(d) && !d->fun->tparams.len && !lower_is_internal(d);
}

void compare_functions(Comparison *c, const Def *old, const Def *new)
{
    const FunInfo *f = old->fun, *g = new->fun;
    if (is_exported(old) && lower_is_internal(new))
        change(c, CHANGE_INTERNAL, new->name, old->span, new->span, NULL);
    if (!same_type(c, f->type, g->type) || f->self != g->self || f->tparams.len != g->tparams.len ||
        (is_host(old) && is_host(new) && has_flag(f, FUN_EFFECT) != has_flag(g, FUN_EFFECT))) {
        change(c, CHANGE_SIGNATURE, new->name, old->span, new->span,
               type_written(c->before->types, f->type));
        return;
    }
    for (uint32_t i = 0; i < f->params.len && i < g->params.len; i++)
        if (f->params.data[i]->name != g->params.data[i]->name) {
            change(c, CHANGE_PARAMETER_RENAMED, new->name, f->params.data[i]->span,
                   g->params.data[i]->span, f->params.data[i]->name->text);
            break;
        }
    for (uint32_t i = 0; i < g->tparams.len; i++)
        if (g->tparams.data[i]->parent == new) /* skip those of the enclosing type */
            compare_type_param(c, new, f->tparams.data[i], g->tparams.data[i]);
    if (f->result->kind == TY_RESULT && has_flag(f, FUN_ATOMIC) != has_flag(g, FUN_ATOMIC))
        change(c, has_flag(f, FUN_ATOMIC) ? CHANGE_ATOMIC_REMOVED : CHANGE_ATOMIC_ADDED, new->name,
               old->span, new->span, NULL);
    /* A trait method without a body has no effects of its own; they come from its
       implementations. */
    bool has_own_effects = has_body(new) || is_host(new);
    if (has_own_effects && !(f->effects & EFF_IMPURE) && g->effects & EFF_IMPURE)
        change(c, CHANGE_IMPURE, new->name, old->span, new->span, NULL);
    compare_clauses(c, old, new);
}
