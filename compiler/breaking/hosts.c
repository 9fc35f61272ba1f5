/* Compares the host functions that a module needs. The host must implement every one of them, so
   their visibility does not matter. */
#include "breaking/inner.h"

static const Span nowhere = {0, 0};

bool is_host(const Def *d)
{
    return d && d->kind == DEF_FUN && d->fun->decl && d->fun->decl->flags & FUN_EXTERN;
}

/* Appends the host functions that `f` calls, directly or indirectly, to `out`. `seen` is the set of
   the functions that have been visited. */
static void collect_calls(Arena *a, const FunInfo *f, Map *seen, Defs *out)
{
    VEC(const FunInfo *) todo = {0};
    vec_push(a, &todo, f);
    while (todo.len) {
        f = todo.data[--todo.len];
        for (uint32_t i = 0; i < f->calls.len; i++) {
            Def *d = f->calls.data[i]->def;
            if (!d || d->kind != DEF_FUN || map_get(seen, map_key(d)))
                continue;
            map_put(a, seen, map_key(d), d);
            if (is_host(d))
                vec_push(a, out, d);
            else
                vec_push(a, &todo, d->fun);
        }
    }
}

/* Returns the host functions that the functions of `m` call, ignoring tests. If `m` is NULL,
   returns those of all requested modules. */
static Defs called_hosts(Arena *a, const Program *p, const Module *m)
{
    Defs hosts = {0};
    Map seen = {0};
    for (uint32_t i = 0; i < p->all_funs.len; i++) {
        const Def *d = p->all_funs.data[i];
        bool is_test = d->fun->decl && d->fun->decl->flags & FUN_TEST;
        if (!is_test && (m ? d->module == m : d->module->requested))
            collect_calls(a, d->fun, &seen, &hosts);
    }
    return hosts;
}

/* Reports the host functions of dependencies, such as `now`, that the old version did not call. */
static void compare_imported_hosts(Comparison *c)
{
    Arena *a = c->session->arena;
    const Defs new = called_hosts(a, c->after, c->new_module);
    const Defs old = new.len ? called_hosts(a, c->before, NULL) : new;
    for (uint32_t i = 0; i < new.len; i++) {
        const Def *d = new.data[i];
        const Module *before = map_get(&c->before->by_name, map_key(d->module->name));
        bool known = d->module == c->new_module || (before && before->requested);
        for (uint32_t k = 0; k < old.len && !known; k++)
            known = counterpart(c, old.data[k]) == d;
        if (known)
            continue;
        const Cause cause = {.note =
                                 arena_printf(a, "`%s` now calls this function of module `%s`",
                                              c->new_module->name->text, d->module->name->text)};
        change_through(c, CHANGE_HOST_ADDED, d->name, nowhere, c->new_module->def->span, &cause);
    }
}

void compare_hosts(Comparison *c)
{
    for (uint32_t i = 0; i < c->new_module->defs.len; i++) {
        const Def *new = c->new_module->defs.data[i];
        if (!is_host(new))
            continue;
        const Def *old = map_get(&c->old_module->names, map_key(new->name));
        if (!is_host(old)) {
            change(c, CHANGE_HOST_ADDED, new->name, nowhere, new->span, NULL);
        } else if (!old->is_pub) {
            c->counts = ABI;
            compare_functions(c, old, new);
            c->counts = EVERYTHING;
        }
    }
    compare_imported_hosts(c);
}
