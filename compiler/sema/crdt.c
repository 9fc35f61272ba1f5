/* Decides which genes get a replica. This happens before names are resolved, so it looks only at
   the syntax. That is enough, because DOL has no transparent type aliases. */
#include "sema/crdt.h"
#include "sema/tools.h"
#include "syntax/token.h"
#include "syntax/walk.h"

#include <ctype.h>
#include <string.h>

static void refuse(CrdtGene *g, Span at, const char *obstacle, const char *remedy)
{
    if (g->obstacle)
        return;
    g->obstacle = obstacle;
    g->remedy = remedy;
    g->obstacle_at = at;
}

static const Attr *find_attribute(const FieldDecl *f)
{
    for (uint32_t i = 0; i < f->attrs.len; i++)
        if (f->attrs.data[i].name.sym && strcmp(f->attrs.data[i].name.sym->text, "crdt") == 0)
            return &f->attrs.data[i];
    return NULL;
}

static bool is_annotated(const Decl *d)
{
    for (uint32_t i = 0; d->kind == DECL_GENE && d->name.sym && i < d->type->members.len; i++) {
        const Member *m = d->type->members.data[i];
        if (m->kind == MEM_FIELD && find_attribute(m->field))
            return true;
    }
    return false;
}

/* ---- types --------------------------------------------------------------------------------- */

static bool is_word_char(char c)
{
    return isalnum((unsigned char)c) || c == '_';
}

/* Returns the source of a type in `g`, with the gene's name in place of `Self`. */
static const char *type_source(Sema *sm, const CrdtGene *g, const TypeExpr *t)
{
    const SourceFile *f = sources_find(&sm->s->sources, t->span.lo);
    const char *at = f->text + (t->span.lo - f->base), *end = f->text + (t->span.hi - f->base);
    Out o = {.arena = sm->a};
    while (at < end) {
        size_t n = 1;
        while (is_word_char(*at) && at + n < end && is_word_char(at[n]))
            n++;
        if (n == strlen("Self") && memcmp(at, "Self", n) == 0)
            out_str(&o, g->type);
        else
            out_bytes(&o, at, n);
        at += n;
    }
    return o.len ? o.data : "";
}

/* Returns the kind of a built-in type, or TY_ERROR for any other type. */
static TypeKind builtin_kind(Sema *sm, const TypeExpr *t)
{
    if (t->kind != TE_PATH || t->path.segs.len != 1 || !t->path.segs.data[0].name.sym)
        return TY_ERROR;
    return builtin_type_kind(sm, t->path.segs.data[0].name.sym);
}

/* Sets the range of a counter to that of its type. Returns false unless that is an integer type. */
static bool set_range(CrdtField *f, TypeKind kind)
{
    static const struct {
        TypeKind kind;
        int64_t least, most;
    } ranges[] = {
        {TY_I8, INT8_MIN, INT8_MAX},    {TY_I16, INT16_MIN, INT16_MAX},
        {TY_I32, INT32_MIN, INT32_MAX}, {TY_I64, INT64_MIN, INT64_MAX},
        {TY_U8, 0, UINT8_MAX},          {TY_U16, 0, UINT16_MAX},
        {TY_U32, 0, UINT32_MAX},        {TY_U64, 0, INT64_MAX},
    };
    for (size_t i = 0; i < sizeof ranges / sizeof *ranges; i++) {
        if (ranges[i].kind == kind) {
            f->least = ranges[i].least;
            f->most = ranges[i].most;
            f->is_uint64 = kind == TY_U64;
            return true;
        }
    }
    return false;
}

static bool read_integer(const Expr *e, int64_t *value)
{
    bool is_negative = e->kind == EX_UNARY && e->unary.op == OP_NEG;
    const Expr *literal = is_negative ? e->unary.operand : e;
    if (literal->kind != EX_INT || literal->integer.too_big || literal->integer.value > INT64_MAX)
        return false;
    *value = is_negative ? -(int64_t)literal->integer.value : (int64_t)literal->integer.value;
    return true;
}

/* A misspelled bound would otherwise be neither tested nor proved. */
static void refuse_argument(Sema *sm, CrdtGene *g, const Attr *a, const AttrArg *arg)
{
    const char *remedy = "the arguments of `pn_counter` are `min_value = N` and `max_value = N`";
    Span at = arg->name.sym ? arg->name.span : a->span;
    Diag *d = diag_add(sm->d, DIAG_CRDT_TYPE, at, "pn_counter", "other arguments");
    diag_note(sm->d, d, "%s", remedy);
    refuse(g, at, "a counter has an unknown argument", remedy);
}

/* Narrows the range of a counter to the arguments `min_value` and `max_value`. */
static void apply_bounds(Sema *sm, CrdtGene *g, CrdtField *f, const Attr *a)
{
    for (uint32_t i = 1; i < a->args.len; i++) {
        const AttrArg *arg = &a->args.data[i];
        const char *name = arg->name.sym && arg->value ? arg->name.sym->text : "";
        bool is_least = strcmp(name, "min_value") == 0;
        int64_t bound;
        if (!is_least && strcmp(name, "max_value") != 0)
            refuse_argument(sm, g, a, arg);
        else if (!read_integer(arg->value, &bound))
            refuse(g, arg->value->span, "the bound of a counter is not an Int64 literal",
                   "write the number, or state the bound as a constraint");
        else if (is_least && bound > f->least)
            f->least = bound;
        else if (!is_least && bound < f->most)
            f->most = bound;
    }
}

/* ---- fields -------------------------------------------------------------------------------- */

static void refuse_type(Sema *sm, CrdtGene *g, const CrdtField *f, const char *needed)
{
    const char *strategy = sema_crdt_strategy(f->strategy);
    const char *remedy = "change the type, or use `lww`, which replaces the whole value";
    Diag *d = diag_add(sm->d, DIAG_CRDT_TYPE, f->decl->type->span, strategy, needed);
    diag_note(sm->d, d, "%s", remedy);
    refuse(g, f->decl->type->span, arena_printf(sm->a, "`%s` needs %s", strategy, needed), remedy);
}

static void refuse_functions(void *user, Node n)
{
    if (n.kind == NODE_TYPE && n.type->kind == TE_FUN)
        refuse(user, n.span, "a function cannot be sent to another replica",
               "store data, such as an enumeration, that selects the function");
    node_children(n, refuse_functions, user);
}

static void read_type(Sema *sm, CrdtGene *g, CrdtField *f, const Attr *a)
{
    const TypeExpr *t = f->decl->type;
    TypeKind kind = builtin_kind(sm, t);
    if (f->strategy == CRDT_OR_SET) {
        if (kind == TY_SET && t->path.segs.data[0].args.len == 1)
            t = t->path.segs.data[0].args.data[0];
        else
            refuse_type(sm, g, f, "a `Set`");
    } else if (f->strategy == CRDT_PN_COUNTER) {
        if (set_range(f, kind))
            apply_bounds(sm, g, f, a);
        else
            refuse_type(sm, g, f, "an integer type");
    }
    refuse_functions(g, (Node){.kind = NODE_TYPE, .span = t->span, .type = f->decl->type});
    if (t->kind == TE_ENUM && g->decl->type->tparams.len)
        refuse(g, t->span, "it is generic and has an inline enumeration",
               "declare the enumeration as a gene");
    f->type = t->kind == TE_ENUM ? arena_printf(sm->a, "%s.%s", g->type, f->decl->name.sym->text)
                                 : type_source(sm, g, t);
}

static void read_field(Sema *sm, CrdtGene *g, const FieldDecl *decl)
{
    const Attr *a = find_attribute(decl);
    const char *name = decl->name.sym->text;
    CrdtField f = {.decl = decl, .strategy = a ? crdt_strategy(a) : CRDT_UNKNOWN};
    if (f.strategy == CRDT_UNKNOWN)
        refuse(g, decl->name.span, arena_printf(sm->a, "`%s` has no merge strategy", name),
               "give every field a strategy, such as `@crdt(lww)`");
    else if (f.strategy == CRDT_RGA || f.strategy == CRDT_PERITEXT)
        refuse(g, a->span,
               arena_printf(sm->a, "dolc cannot merge `%s`", sema_crdt_strategy(f.strategy)),
               "use `lww` to keep the last version, or `mv_register` to keep all concurrent ones");
    else if (!decl->type)
        refuse(g, decl->name.span, arena_printf(sm->a, "the type of `%s` is not written", name),
               "write it after the name");
    else
        read_type(sm, g, &f, a);
    vec_push(sm->a, &g->fields, f);
}

/* ---- genes --------------------------------------------------------------------------------- */

static void read_type_parameters(Sema *sm, CrdtGene *g)
{
    const TypeParams *all = &g->decl->type->tparams;
    const char *args = "";
    g->type = g->decl->name.sym->text;
    g->params = "";
    for (uint32_t i = 0; i < all->len; i++) {
        const TypeParam *p = &all->data[i];
        const char *before = i ? ", " : "<", *after = i + 1 == all->len ? ">" : "";
        const char *text = p->name.sym->text;
        args = arena_printf(sm->a, "%s%s%s%s", args, before, text, after);
        for (uint32_t k = 0; k < p->bounds.len; k++)
            text = arena_printf(sm->a, "%s%s%s", text, k ? " + " : ": ",
                                type_source(sm, g, p->bounds.data[k]));
        g->params = arena_printf(sm->a, "%s%s%s%s", g->params, before, text, after);
    }
    g->type = arena_printf(sm->a, "%s%s", g->type, args);
}

/* Refuses the names of derived methods, and reserved words, which a literal cannot set. */
static void check_field_names(Sema *sm, CrdtGene *g)
{
    for (uint32_t i = 0; i < g->fields.len && !g->obstacle; i++) {
        const Name name = g->fields.data[i].decl->name;
        if (crdt_is_method(g, name.sym->text))
            refuse(g, name.span,
                   arena_printf(sm->a, "a derived method is also called `%s`", name.sym->text),
                   "rename the field");
        else if (token_class[name.sym->keyword] & TC_WORD)
            refuse(g, name.span, arena_printf(sm->a, "`%s` is a reserved word", name.sym->text),
                   "rename the field");
    }
}

static bool declares(const SourceUnit *u, const char *name)
{
    for (uint32_t i = 0; i < u->decls.len; i++)
        if (u->decls.data[i]->name.sym && strcmp(u->decls.data[i]->name.sym->text, name) == 0)
            return true;
    return false;
}

static void check_library(Sema *sm, const Module *m, CrdtGene *g)
{
    const Module *library = module_find_or_read(sm, intern_z(sm->s->names, "crdt"), (Span){0, 0});
    if (!library || !declares(library->unit, "LwwRegister") || declares(m->unit, "crdt"))
        refuse(g, library ? library->def->span : g->decl->name.span,
               "the module `crdt` of the standard library is hidden or missing",
               "rename your own module or declaration `crdt`, or check --stdlib");
}

static CrdtGene *read_gene(Sema *sm, const Module *m, const Decl *d)
{
    CrdtGene *g = ARENA_NEW(sm->a, CrdtGene);
    g->decl = d;
    g->module = m->name->text;
    read_type_parameters(sm, g);
    if (d->type->extends)
        refuse(g, d->type->extends->span, "it extends another gene",
               "declare all fields in the gene itself");
    for (uint32_t i = 0; i < d->type->members.len; i++) {
        const Member *member = d->type->members.data[i];
        if (member->kind == MEM_FIELD)
            read_field(sm, g, member->field);
    }
    check_field_names(sm, g);
    if (!g->obstacle)
        check_library(sm, m, g);
    return g;
}

static void find_error(void *user, Node n)
{
    bool *found = user;
    *found = *found || (n.kind == NODE_MEMBER && n.member->kind == MEM_ERROR) ||
             (n.kind == NODE_MEMBER && n.member->kind == MEM_FIELD && !n.member->field->name.sym) ||
             (n.kind == NODE_TYPE && n.type->kind == TE_ERROR);
    node_children(n, find_error, found);
}

static bool has_syntax_error(Decl *d)
{
    bool found = false;
    for (uint32_t i = 0; i < d->type->tparams.len; i++)
        found = found || !d->type->tparams.data[i].name.sym;
    find_error(&found, (Node){.kind = NODE_DECL, .span = d->span, .decl = d});
    return found;
}

static Sym replica_name(Sema *sm, Sym gene)
{
    return intern_z(sm->s->names, arena_printf(sm->a, "%sReplica", gene->text));
}

static SourceUnit *parse_derived(Sema *sm, const Module *m, const CrdtText *text)
{
    const char *path = arena_printf(sm->a, "<replicas of %s>", m->name->text);
    SourceFile *f = sources_add(&sm->s->sources, path, text->out.data, text->out.len);
    if (!f)
        return NULL;
    f->origins = text->origins;
    return parse_file(sm->s, f);
}

SourceUnit *crdt_derive(Sema *sm, Module *m)
{
    CrdtText text = {.out = {.arena = sm->a}};
    for (uint32_t i = 0; i < m->unit->decls.len; i++) {
        Decl *d = m->unit->decls.data[i];
        if (!is_annotated(d) || has_syntax_error(d))
            continue;
        CrdtGene *g = read_gene(sm, m, d);
        Sym name = replica_name(sm, d->name.sym);
        if (declares(m->unit, name->text))
            continue;
        map_put(sm->a, &sm->replicas, map_key(name), g);
        if (g->obstacle)
            continue;
        crdt_write_replica(&text, g);
        if (sm->s->check_merges && m->requested && !d->type->tparams.len)
            crdt_write_checks(&text, g);
    }
    return text.out.len ? parse_derived(sm, m, &text) : NULL;
}

/* ---- uses of a replica that does not exist ------------------------------------------------- */

Diag *crdt_report_underived(Sema *sm, Name name)
{
    const CrdtGene *g = map_get(&sm->replicas, map_key(name.sym));
    if (!g || !g->obstacle)
        return NULL;
    Diag *d = diag_add(sm->d, DIAG_CRDT_UNDERIVED, name.span, g->decl->name.sym->text, g->obstacle);
    diag_peer(sm->d, d, g->obstacle_at, "here");
    diag_note(sm->d, d, "%s", g->remedy);
    return d;
}

void crdt_explain_merge(Sema *sm, Diag *d, const Type *t)
{
    Sym name = t->kind == TY_GENE ? replica_name(sm, t->def->name) : NULL;
    const CrdtGene *g = name ? map_get(&sm->replicas, map_key(name)) : NULL;
    if (!g || g->decl != t->def->decl)
        return;
    if (!g->obstacle) {
        diag_note(sm->d, d, "a value has no history to merge: use the derived gene `%s`",
                  name->text);
        return;
    }
    diag_peer(sm->d, d, g->obstacle_at, "%s", g->obstacle);
    diag_note(sm->d, d, "%s", g->remedy);
}
