#include "breaking/wire.h"

#include "sema/tools.h"

static const Span nowhere = {0, 0};

typedef struct Lookup {
    Sym name;
    const Def *found;
} Lookup;

static void match_export(void *user, Sym name, Def *d)
{
    Lookup *l = user;
    if (name == l->name && !l->found)
        l->found = d;
}

const Def *counterpart(const Comparison *c, const Def *old)
{
    Module *m = old->module == c->old_module
                    ? c->new_module
                    : map_get(&c->after->by_name, map_key(old->module->name));
    Lookup l = {old->name, m ? map_get(&m->names, map_key(old->name)) : NULL};
    if (m && !l.found && old->is_pub)
        sema_exports(c->after, m, match_export, &l);
    return l.found;
}

Comparison reversed(const Comparison *c)
{
    return (Comparison){.session = c->session,
                        .before = c->after,
                        .after = c->before,
                        .old_module = c->new_module,
                        .new_module = c->old_module,
                        .renames = c->renames,
                        .terms = c->terms,
                        .old_values = c->new_values,
                        .new_values = c->old_values,
                        .old_hir = c->new_hir,
                        .new_hir = c->old_hir};
}

bool is_compared_separately(const Comparison *c, const Def *old)
{
    const Module *m = old->module;
    if (m == c->old_module)
        return old->is_pub;
    if (m->is_std)
        return true; /* both versions use the same standard library */
    /* A dependency's version bump excuses breaks in the dependency itself. It does not excuse the
       breaks that result in the modules that use the dependency. */
    const Module *now = map_get(&c->after->by_name, map_key(m->name));
    return old->is_pub && m->requested && !(now && announces_breaks(now->version, m->version));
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

/* ---- re-exports ---------------------------------------------------------------------------- */

typedef struct Exports {
    Comparison *c;
    Map now;     /* maps each name that the new module exports to its Def */
    Defs *roots; /* receives the declarations that the old module re-exports */
} Exports;

static void add_export(void *user, Sym name, Def *d)
{
    Exports *e = user;
    if (!map_get(&e->now, map_key(name)))
        map_put(e->c->session->arena, &e->now, map_key(name), d);
}

static void compare_reexport(void *user, Sym name, Def *old)
{
    Exports *e = user;
    Comparison *c = e->c;
    if (map_get(&c->old_module->names, map_key(name)))
        return;
    const Def *new = map_get(&e->now, map_key(name));
    if (!new) {
        change(c, CHANGE_REEXPORT_REMOVED, name, old->span, c->new_module->def->span, NULL);
    } else if (new != counterpart(c, old) || !is_compared_separately(c, old)) {
        compare_defs(c, old, new);
        vec_push(c->session->arena, e->roots, old);
    }
}

static void compare_reexports(Comparison *c, Defs *roots)
{
    Exports e = {.c = c, .roots = roots};
    sema_exports(c->after, c->new_module, add_export, &e);
    sema_exports(c->before, c->old_module, compare_reexport, &e);
}

/* ---- modules ------------------------------------------------------------------------------- */

/* Reports a declaration that no longer exists. A gene was only renamed if the module has gained a
   public gene with the same JSON. */
static void report_removed(Comparison *c, const Def *old)
{
    for (uint32_t i = 0; old->kind == DEF_GENE && i < c->new_module->defs.len; i++) {
        const Def *d = c->new_module->defs.data[i];
        if (d->kind == DEF_GENE && d->is_pub && !map_get(&c->old_module->names, map_key(d->name)) &&
            d->info->fields.len == old->info->fields.len && !wire_genes(c, old, d)) {
            change(c, CHANGE_RENAMED, d->name, old->span, d->span, old->name->text);
            return;
        }
    }
    change(c, CHANGE_REMOVED, old->name, old->span, nowhere, NULL);
}

static void compare_modules(Comparison *c)
{
    const Module *old = c->old_module, *new = c->new_module;
    Defs roots = {0};
    /* A module without a `module` line is named after its file, which may be a renamed copy. */
    if (old->name != new->name && old->unit->module.segs.len &&new->unit->module.segs.len)
        change(c, CHANGE_MODULE_RENAMED, old->name, old->def->span, new->def->span, NULL);
    for (uint32_t i = 0; i < old->defs.len; i++) {
        const Def *d = old->defs.data[i];
        if (d->is_pub ? has_name(d) : is_host(d))
            vec_push(c->session->arena, &roots, d);
        if (!has_name(d) || !d->is_pub)
            continue;
        const Def *now = counterpart(c, d);
        if (now && now->module != new)
            change(c, CHANGE_MOVED, d->name, d->span, now->span, NULL);
        if (now)
            compare_defs(c, d, now);
        else
            report_removed(c, d);
    }
    compare_reexports(c, &roots);
    compare_hosts(c);
    compare_loose_laws(c);
    compare_exposed(c, &roots);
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

/* Selects the module `old` and its new version, which may be NULL. */
static void select_module(Comparison *c, Module *old)
{
    Module *only = only_module(c->before), *now = only_module(c->after);
    c->old_module = old;
    c->new_module = old == only && now ? now : map_get(&c->after->by_name, map_key(old->name));
}

void breaking_compare(Session *s, Program *before, Program *after, unsigned checked)
{
    Terms *terms = terms_new(s->arena);
    Comparison c = {.session = s,
                    .before = before,
                    .after = after,
                    .counts = EVERYTHING,
                    .checked = checked,
                    .renames = ARENA_NEW(s->arena, Map),
                    .terms = terms,
                    .old_values = values_new(before, terms),
                    .new_values = values_new(after, terms)};
    for (uint32_t i = 0; i < before->modules.len; i++) {
        select_module(&c, before->modules.data[i]);
        if (c.new_module)
            find_renames(&c);
    }
    for (uint32_t i = 0; i < before->modules.len; i++) {
        Module *m = before->modules.data[i];
        if (!m->requested)
            continue;
        select_module(&c, m);
        if (!c.new_module) {
            change(&c, CHANGE_MODULE_REMOVED, m->name, m->def->span, nowhere, NULL);
            continue;
        }
        check_order(&c);
        compare_modules(&c);
    }
}
