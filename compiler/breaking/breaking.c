#include "breaking/inner.h"

static const Span nowhere = {0, 0};

static bool is_host(const Def *d)
{
    return d->kind == DEF_FUN && d->fun->decl && d->fun->decl->flags & FUN_EXTERN;
}

static void compare_defs(Comparison *c, const Def *old, const Def *new)
{
    if (old->kind != new->kind) {
        change(c, CHANGE_OTHER_KIND, new->name, old->span, new->span, NULL);
        return;
    }
    if (old->is_pub && !new->is_pub)
        change(c, CHANGE_PRIVATE, new->name, old->span, new->span, NULL);
    else if (old->kind == DEF_GENE || old->kind == DEF_SYSTEM)
        compare_genes(c, old, new);
    else if (old->kind == DEF_TRAIT)
        compare_traits(c, old, new);
    else if (old->kind == DEF_FUN)
        compare_functions(c, old, new);
    else if (old->kind == DEF_CONST)
        compare_consts(c, old, new);
}

static bool has_name(const Def *d)
{
    return d->kind == DEF_GENE || d->kind == DEF_SYSTEM || d->kind == DEF_TRAIT ||
           d->kind == DEF_FUN || d->kind == DEF_CONST;
}

/* ---- private types in public data ---------------------------------------------------------- */

typedef VEC(const Def *) Defs;

static void add_private(Arena *a, const Module *m, const Type *t, Defs *out)
{
    const Def *d = t->def;
    for (uint32_t i = 0; i < t->args.len; i++)
        add_private(a, m, t->args.data[i], out);
    if (!d || d->kind != DEF_GENE || d->is_pub || d->module != m)
        return;
    for (uint32_t i = 0; i < out->len; i++)
        if (out->data[i] == d)
            return;
    vec_push(a, out, d);
}

static void add_parts(Arena *a, const Module *m, const TypeInfo *info, Defs *out)
{
    const EnumInfo *e = info->enumeration;
    for (uint32_t i = 0; i < info->fields.len; i++)
        if (info->fields.data[i].type)
            add_private(a, m, info->fields.data[i].type, out);
    for (uint32_t i = 0; e && i < e->variants.len; i++)
        for (uint32_t k = 0; k < e->variants.data[i].fields.len; k++)
            add_private(a, m, e->variants.data[i].fields.data[k].type, out);
}

/* Compares the private genes that are reachable from public types. Only changes to their serialized
 * form (WIRE) are reported: users cannot name these genes in code, but stored data may contain
 * their values. */
static void compare_private(Comparison *c)
{
    Defs found = {0};
    const Module *m = c->old_module;
    Arena *a = c->session->arena;
    for (uint32_t i = 0; i < m->defs.len; i++) {
        const Def *d = m->defs.data[i];
        if (d->is_pub && (d->kind == DEF_GENE || d->kind == DEF_SYSTEM))
            add_parts(a, m, d->info, &found);
    }
    c->counts = WIRE;
    for (uint32_t i = 0; i < found.len; i++) { /* worklist: grows during the loop */
        const Def *d = found.data[i], *now = map_get(&c->new_module->names, map_key(d->name));
        add_parts(a, m, d->info, &found);
        if (now && now->kind == DEF_GENE && !now->is_pub)
            compare_genes(c, d, now);
    }
    c->counts = EVERYTHING;
}

/* ---- modules ------------------------------------------------------------------------------- */

static void compare_modules(Comparison *c)
{
    const Module *old = c->old_module, *new = c->new_module;
    for (uint32_t i = 0; i < old->defs.len; i++) {
        const Def *d = old->defs.data[i];
        if (!has_name(d) || !d->is_pub)
            continue;
        const Def *now = map_get(&new->names, map_key(d->name));
        if (now)
            compare_defs(c, d, now);
        else
            change(c, CHANGE_REMOVED, d->name, d->span, nowhere, NULL);
    }
    for (uint32_t i = 0; i < new->defs.len; i++) {
        const Def *d = new->defs.data[i];
        if (is_host(d) && !map_get(&old->names, map_key(d->name)))
            change(c, CHANGE_HOST_ADDED, d->name, nowhere, d->span, NULL);
    }
    compare_loose_laws(c);
    compare_private(c);
}

static Module *only_module(const Program *p)
{
    Module *found = NULL;
    for (uint32_t i = 0; i < p->modules.len; i++) {
        Module *m = p->modules.data[i];
        if (m->requested && found)
            return NULL;
        if (m->requested)
            found = m;
    }
    return found;
}

static void check_order(const Comparison *c)
{
    Version old = c->old_module->version, new = c->new_module->version;
    if (!old.span.lo || !new.span.lo || !version_is_newer(old, new))
        return;
    Diag *d = diag_add(c->session->diags, DIAG_OLDER_VERSION, new.span, c->new_module->name->text,
                       old.major, old.minor, old.patch, new.major, new.minor, new.patch);
    diag_peer(c->session->diags, d, old.span, "before");
}

void breaking_compare(Session *s, Program *before, Program *after)
{
    Terms *terms = terms_new(s->arena);
    Comparison c = {.session = s,
                    .before = before,
                    .after = after,
                    .counts = EVERYTHING,
                    .terms = terms,
                    .old_values = values_new(before, terms),
                    .new_values = values_new(after, terms)};
    Module *only = only_module(before), *now = only_module(after);
    for (uint32_t i = 0; i < before->modules.len; i++) {
        Module *m = before->modules.data[i];
        if (!m->requested)
            continue;
        c.old_module = m;
        c.new_module = only && now ? now : map_get(&after->by_name, map_key(m->name));
        if (!c.new_module) {
            change(&c, CHANGE_MODULE_REMOVED, m->name, m->def->span, nowhere, NULL);
            continue;
        }
        check_order(&c);
        compare_modules(&c);
    }
}
