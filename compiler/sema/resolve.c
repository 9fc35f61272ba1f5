/* Resolves paths in expressions and patterns, such as `A::B` and `a.b.C::d`. */
#include "sema/crdt.h"

const FieldInfo *find_field_info(const TypeInfo *t, Sym name)
{
    for (uint32_t i = 0; t && i < t->fields.len; i++)
        if (t->fields.data[i].name == name && t->fields.data[i].type)
            return &t->fields.data[i];
    return NULL;
}

VariantInfo *find_variant(const EnumInfo *e, Sym name)
{
    for (uint32_t i = 0; e && i < e->variants.len; i++)
        if (e->variants.data[i].name == name)
            return &e->variants.data[i];
    return NULL;
}

VariantInfo *gene_variant(Def *gene, Sym name, bool *ambiguous)
{
    const TypeInfo *info = gene->info;
    VariantInfo *found = NULL;
    *ambiguous = false;
    if (info->enumeration)
        return find_variant(info->enumeration, name);
    for (uint32_t i = 0; i < info->fields.len; i++) {
        VariantInfo *v = find_variant(info->fields.data[i].inline_enum, name);
        *ambiguous |= v && found;
        found = found ? found : v;
    }
    return found;
}

Type *instantiate(Sema *sm, Def *d, Span at)
{
    uint32_t n = d->type->args.len;
    if (!n)
        return d->type;
    Type **args = ARENA_ARRAY(sm->a, Type *, n);
    Def **params = ARENA_ARRAY(sm->a, Def *, n);
    for (uint32_t i = 0; i < n; i++) {
        args[i] = new_var(sm, VAR_ANY, at);
        params[i] = d->type->args.data[i]->def;
        pend(sm, &args[i]);
    }
    GenericUse u = {d, params, args, n, at, body_of(sm)};
    vec_push(sm->a, &sm->uses, u);
    return type_make(sm->tt, d->type->kind, d, args, n);
}

/* Returns the type that `d` declares, applied to the type arguments in `seg`, as in
   `Box<Int64>::new`. If the arguments are omitted or their number is wrong, new type variables are
   used instead. */
static Type *applied(Sema *sm, Def *d, const PathSeg *seg)
{
    uint32_t n = seg->args.len;
    if (!n || n != d->type->args.len)
        return instantiate(sm, d, seg->name.span);
    Type **args = ARENA_ARRAY(sm->a, Type *, n);
    for (uint32_t i = 0; i < n; i++)
        args[i] = resolve_type(sm, seg->args.data[i]);
    return type_make(sm->tt, d->type->kind, d, args, n);
}

static bool target_of(Sema *sm, Def *d, const PathSeg *seg, Target *out)
{
    out->def = d;
    out->type = NULL;
    if (d->kind == DEF_GENE || d->kind == DEF_SYSTEM || d->kind == DEF_ENUM)
        out->type = applied(sm, d, seg);
    else if (d->kind == DEF_TYPARAM)
        out->type = d->type;
    else if (d->kind != DEF_MODULE && d->kind != DEF_TRAIT && d->kind != DEF_ERROR)
        return false;
    add_ref(sm, seg->name.span, d);
    return true;
}

static bool resolve_first(Sema *sm, const PathSeg *seg, Target *out)
{
    Sym name = seg->name.sym;
    Slot *s = slot_of(sm, name);
    if (s->local && (s->local->kind == DEF_TYPARAM || s->local->kind == DEF_GENE))
        return target_of(sm, s->local, seg, out);
    if (name == sm->sym_self && sm->scope.owner) {
        out->def = sm->scope.owner;
        out->type = sm->scope.owner->type;
        if (sm->scope.owner->kind == DEF_TRAIT && sm->scope.owner->trait) {
            out->def = sm->scope.owner->trait->self_param;
            out->type = out->def->type;
        }
        return out->type != NULL;
    }
    if (s->type_code) {
        uint32_t n = seg->args.len;
        Type **args = n ? ARENA_ARRAY(sm->a, Type *, n) : NULL;
        for (uint32_t i = 0; i < n; i++)
            args[i] = resolve_type(sm, seg->args.data[i]);
        out->def = NULL;
        out->type = builtin_type(sm, name, args, n, seg->name.span);
        return out->type != NULL;
    }
    Def *d = lookup_global(sm, name);
    return d && target_of(sm, d, seg, out);
}

static bool resolve_next(Sema *sm, const PathSeg *seg, Target *t)
{
    if (!t->def)
        return false;
    if (t->def->kind == DEF_MODULE) {
        Def *d = module_export(sm, t->def->mod, seg->name.sym);
        return d && target_of(sm, d, seg, t);
    }
    if ((t->def->kind == DEF_GENE || t->def->kind == DEF_SYSTEM) && t->def->info) {
        Def *f = map_get(&t->def->info->members, map_key(seg->name.sym));
        return f && f->kind == DEF_FIELD && f->field->inline_enum &&
               target_of(sm, f->field->inline_enum->def, seg, t);
    }
    return false;
}

/* Scores how well the import `im` accounts for a use of the path `m.item`. An import of the module
   `m` itself scores highest, followed by an import of `item`. An import unrelated to `m` scores
   0. */
static int import_rank(const Import *im, const Module *m, Sym item)
{
    if (im->def == m->def)
        return 4;
    if (im->from != m)
        return 0;
    return item && im->item.sym == item ? 3 : im->used ? 2 : 1;
}

Module *use_module(Sema *sm, Sym name, Sym item)
{
    Module *found = module_find(sm, name), *here = sm->scope.module;
    Import *best = NULL;
    int best_rank = 0;
    for (uint32_t i = 0; found && i < here->import_list.len; i++) {
        int rank = import_rank(here->import_list.data[i], found, item);
        if (rank > best_rank) {
            best = here->import_list.data[i];
            best_rank = rank;
        }
    }
    if (best)
        best->used = true;
    return found;
}

static Sym segment_name(const Path *p, uint32_t i)
{
    return i < p->segs.len ? p->segs.data[i].name.sym : NULL;
}

bool resolve_prefix(Sema *sm, const Path *p, uint32_t n, Target *out)
{
    /* Find the longest prefix of the path that names a module or a declaration with a dotted
       name. */
    uint32_t i = 1;
    bool found = false;
    for (uint32_t k = n; k > 1 && !found; k--) {
        Sym joined = intern_path(sm, p, k);
        Def *d = lookup_global(sm, joined);
        Module *m = d ? NULL : use_module(sm, joined, segment_name(p, k));
        if (m)
            d = m->def;
        if (d && target_of(sm, d, &p->segs.data[k - 1], out)) {
            found = true;
            i = k;
        }
    }
    if (!found && !resolve_first(sm, &p->segs.data[0], out)) {
        Module *m = use_module(sm, p->segs.data[0].name.sym, segment_name(p, 1));
        if (!m)
            return false;
        out->def = m->def;
        out->type = NULL;
    }
    for (; i < n; i++)
        if (!resolve_next(sm, &p->segs.data[i], out))
            return false;
    return true;
}

/* ---- ambiguous paths ----------------------------------------------------------------------- */

/* Returns the member `name` of `d`, or NULL. Has no side effects: reports nothing and marks nothing
   as used. */
static Def *part_of(Sema *sm, Def *d, Sym name)
{
    if (d->kind == DEF_MODULE)
        return module_export(sm, d->mod, name);
    if (d->kind == DEF_ENUM) {
        VariantInfo *v = find_variant(d->enumeration, name);
        return v ? v->def : NULL;
    }
    if ((d->kind != DEF_GENE && d->kind != DEF_SYSTEM) || !d->info)
        return NULL;
    Def *m = map_get(&d->info->statics, map_key(name));
    if (m)
        return m;
    m = map_get(&d->info->members, map_key(name));
    if (m)
        return m->kind == DEF_FIELD && m->field->inline_enum ? m->field->inline_enum->def : m;
    bool ambiguous;
    VariantInfo *v = gene_variant(d, name, &ambiguous);
    return v ? v->def : NULL;
}

static void another_meaning(Sema *sm, const Path *p, uint32_t taken, Def *d, Def **first,
                            Def **second)
{
    for (; d && taken < p->segs.len; taken++)
        d = part_of(sm, d, p->segs.data[taken].name.sym);
    if (!d || d->kind == DEF_MODULE || d->kind == DEF_ERROR || d == *first)
        return;
    if (!*first)
        *first = d;
    else if (!*second)
        *second = d;
}

bool report_two_meanings(Sema *sm, const Path *p)
{
    Def *first = NULL, *second = NULL;
    if (!p->dotted || p->segs.len < 2)
        return false;
    for (uint32_t k = p->segs.len; k > 0; k--) {
        Sym joined = intern_path(sm, p, k);
        Def *d = lookup_global(sm, joined);
        Module *m = module_find(sm, joined);
        another_meaning(sm, p, k, d, &first, &second);
        if (m && m->def != d)
            another_meaning(sm, p, k, m->def, &first, &second);
    }
    if (!second)
        return false;
    const char *path = intern_path(sm, p, p->segs.len)->text;
    Diag *g = diag_add(sm->d, DIAG_PATH_AMBIGUOUS, p->span, path);
    diag_peer(sm->d, g, first->span, "`%s` of module `%s`", first->name->text,
              first->module->name->text);
    diag_peer(sm->d, g, second->span, "`%s` of module `%s`", second->name->text,
              second->module->name->text);
    return true;
}

/* ---- the whole path ------------------------------------------------------------------------ */

static const char *near_member(Sema *sm, const Def *def, Sym name)
{
    switch (def->kind) {
    case DEF_MODULE: return suggest_among(sm, name, &def->mod->names);
    case DEF_ENUM: return suggest_variant(sm, name, def->enumeration);
    case DEF_GENE:
    case DEF_SYSTEM:
        return def->info->enumeration ? suggest_variant(sm, name, def->info->enumeration)
                                      : suggest_member(sm, name, def);
    default: return NULL;
    }
}

/* Adds suggestions to `d`, an error which says that a module or type has no member called
   `name`. */
static void help_member(Sema *sm, Diag *d, const Target *t, Name name, const char *in)
{
    const Def *def = t->def;
    const char *near = def ? near_member(sm, def, name.sym) : NULL;
    bool built = def && (def->kind == DEF_GENE || def->kind == DEF_SYSTEM);
    if (built && map_get(&def->info->members, map_key(name.sym)))
        diag_note(sm->d, d,
                  "`%s` belongs to a value, not to the type: `x.%s` where x is of "
                  "type `%s`",
                  name.sym->text, name.sym->text, in);
    else if (near)
        diag_fix(sm->d, d, FIX_MAYBE, name.span, near, "did you mean `%s`?", near);
    else if (built && !def->info->enumeration && strcmp(name.sym->text, "new") == 0)
        diag_note(
            sm->d, d,
            def->kind == DEF_GENE
                ? "a value is written `%s { field: … }`; `new` would be a function of the gene"
                : "a system is made by its own `provides new() -> Self { %s { … } }`",
            in);
    else
        explain_elsewhere(sm, d, ELSEWHERE_STATIC, name.sym, name.span);
}

static bool report_path(Sema *sm, const Path *p)
{
    Target t;
    Name last = p->segs.data[p->segs.len - 1].name;
    uint32_t good = p->segs.len - 1;
    while (good && !resolve_prefix(sm, p, good, &t))
        good--;
    if (!good) {
        Name first = p->segs.data[0].name;
        TypeExpr probe = {.kind = TE_PATH, .span = first.span};
        PathSeg seg = {.name = first};
        probe.path.segs.data = &seg;
        probe.path.segs.len = 1;
        probe.path.span = first.span;
        resolve_type(sm, &probe); /* reports `first` as an unknown type, once per file */
        return false;
    }
    if (t.def && t.def->kind == DEF_ERROR)
        return false;
    if (t.type && is_error(type_resolve(t.type)))
        return false;
    if (is_broken(t.def) || reported_member(sm, t.def, last) || crdt_report_underived(sm, last))
        return false;
    const char *in = t.def ? t.def->name->text : type_name(sm->tt, t.type);
    Diag *d = diag_add(sm->d, DIAG_NO_MEMBER, last.span, in, last.sym->text);
    note_member(sm, t.def, last, d);
    help_member(sm, d, &t, last, in);
    if (t.def && t.def->kind != DEF_TYPARAM)
        diag_peer(sm->d, d, t.def->span, "declared here");
    return false;
}

static bool in_module(Sema *sm, const Path *p, Target *t, Name last)
{
    Def *d = module_export(sm, t->def->mod, last.sym);
    if (d) {
        if (!target_of(sm, d, &p->segs.data[p->segs.len - 1], t)) {
            t->def = d;
            t->type = NULL;
            add_ref(sm, last.span, d);
        }
        return true;
    }
    Def *hidden = map_get(&t->def->mod->names, map_key(last.sym));
    if (!hidden)
        return report_path(sm, p);
    Diag *g = diag_add(sm->d, DIAG_IMPORT_PRIVATE, last.span, last.sym->text, t->def->name->text);
    diag_peer(sm->d, g, hidden->span,
              hidden->is_private ? "declared here" : "declared without `pub`");
    return false;
}

static bool in_gene(Sema *sm, const Path *p, Target *t, Name last)
{
    Def *m = map_get(&t->def->info->statics, map_key(last.sym));
    if (!m)
        m = map_get(&t->def->info->members, map_key(last.sym));
    if (m && (m->kind == DEF_FUN || m->kind == DEF_CONST)) {
        t->def = m;
        add_ref(sm, last.span, m);
        return true;
    }
    bool ambiguous;
    VariantInfo *v = gene_variant(t->def, last.sym, &ambiguous);
    if (ambiguous) {
        diag_add(sm->d, DIAG_AMBIGUOUS_VARIANT, p->span, t->def->name->text, last.sym->text);
        return false;
    }
    if (!v)
        return report_path(sm, p);
    t->def = v->def;
    if (v->owner->def->kind == DEF_ENUM)
        t->type = sema_member_type(sm->tt, t->type, v->owner->def->type);
    add_ref(sm, last.span, v->def);
    return true;
}

PathSeg whole_name(const Path *p)
{
    PathSeg one = p->segs.data[p->segs.len - 1];
    one.name.span.lo = p->segs.data[0].name.span.lo;
    return one;
}

bool resolve_path(Sema *sm, const Path *p, Target *t)
{
    uint32_t n = p->segs.len;
    Name last = p->segs.data[n - 1].name;
    if (!last.sym)
        return false;
    if (report_two_meanings(sm, p))
        return false;
    Def *whole = p->dotted ? lookup_global(sm, intern_path(sm, p, n)) : NULL;
    if (whole) {
        const PathSeg one = whole_name(p);
        if (!target_of(sm, whole, &one, t)) {
            t->def = whole;
            t->type = NULL;
        }
        return whole->kind != DEF_ERROR;
    }
    if (!resolve_prefix(sm, p, n - 1, t))
        return report_path(sm, p);
    return resolve_last(sm, p, t);
}

bool resolve_last(Sema *sm, const Path *p, Target *t)
{
    Name last = p->segs.data[p->segs.len - 1].name;
    if (!t->def) /* a built-in type: the caller looks up the member */
        return true;
    switch (t->def->kind) {
    case DEF_ERROR: return false;
    case DEF_MODULE: return in_module(sm, p, t, last);
    case DEF_GENE:
    case DEF_SYSTEM: return in_gene(sm, p, t, last);
    case DEF_ENUM: {
        VariantInfo *v = find_variant(t->def->enumeration, last.sym);
        if (!v)
            return report_path(sm, p);
        t->def = v->def;
        add_ref(sm, last.span, v->def);
        return true;
    }
    case DEF_TRAIT: {
        Def *m = map_get(&t->def->trait->members, map_key(last.sym));
        if (!m)
            return report_path(sm, p);
        t->def = m;
        add_ref(sm, last.span, m);
        return true;
    }
    default: return true; /* the caller looks up the member in the type parameter's bounds */
    }
}

/* The parser treats `a.b.c` as field accesses on a value `a`, but `a` may be a module or a type
   instead. In that case, this function converts `e` to a path, stores the path in *out and returns
   true. */
bool chain_path(Sema *sm, const Expr *e, Path *out)
{
    uint32_t n = 0;
    const Expr *first = e;
    for (; first->kind == EX_FIELD; first = first->field.base)
        n++;
    if (first->kind != EX_NAME || first->parens || !n)
        return false;
    Sym name = first->name.name.sym;
    Target t;
    if (!name || slot_of(sm, name)->local)
        return false;
    Def *d = lookup_global(sm, name);
    PathSeg one;
    const Path head = expr_path(first, &one);
    if (head.segs.len == 1 && d && (d->kind == DEF_CONST || d->kind == DEF_FUN))
        return false;
    /* If `E::A` is neither a module nor a type, then `E::A.f()` is a method call on a value, not a
       path. */
    if (head.segs.len > 1 && !head.dotted && !resolve_prefix(sm, &head, head.segs.len, &t))
        return false;
    uint32_t total = head.segs.len + n;
    out->segs.data = ARENA_ARRAY(sm->a, PathSeg, total);
    out->segs.len = total;
    out->span = e->span;
    out->dotted = true;
    for (uint32_t i = 0; i < head.segs.len; i++)
        out->segs.data[i] = head.segs.data[i];
    for (const Expr *f = e; f->kind == EX_FIELD; f = f->field.base)
        out->segs.data[--total].name = f->field.name;
    if (lookup_global(sm, intern_path(sm, out, out->segs.len)))
        return true;
    for (uint32_t k = out->segs.len - 1; k > 0; k--)
        if (resolve_prefix(sm, out, k, &t))
            return true;
    return false;
}
