/* Renames a declaration in all files, including mentions in documentation. Before the edit is
   returned, the edited files are checked to confirm that every name still refers to the same
   declaration. */
#include "lsp/uses.h"

#include <stdlib.h>
#include <string.h>

typedef struct Renaming {
    Request *r;
    Cursor *c;
    Def *def;
    const char *old, *name; /* the name at the cursor, and the new one */
    const SourceFile *only; /* when renaming an import alias, the only file to edit; else NULL */
    /* the declarations that are renamed together, such as all implementations of a trait method */
    VEC(Def *) family;
    Uses uses;
    Changes changes;
} Renaming;

static bool in_family(const Renaming *n, const Def *d)
{
    for (uint32_t i = 0; i < n->family.len; i++)
        if (n->family.data[i] == d)
            return true;
    return false;
}

static void add_to_family(Renaming *n, Def *d)
{
    if (!in_family(n, d))
        vec_push(n->r->arena, &n->family, d);
}

/* In `has state is enum { … }`, the field and its enumeration share one name. If `d` is either of
   them, adds the other to the declarations to be renamed. */
static void add_inline_enum(Renaming *n, const Def *d)
{
    const TypeInfo *info = d->kind == DEF_ENUM && d->parent ? d->parent->info : NULL;
    if (d->kind == DEF_FIELD && d->field->inline_enum)
        add_to_family(n, d->field->inline_enum->def);
    for (uint32_t i = 0; info && i < info->fields.len; i++)
        if (info->fields.data[i].inline_enum == d->enumeration)
            add_to_family(n, info->fields.data[i].def);
}

static void find_family(Renaming *n)
{
    const Program *p = n->c->snapshot->program;
    Def *root = n->def;
    if (root->kind == DEF_FUN && root->fun->trait_method)
        root = root->fun->trait_method;
    add_to_family(n, root);
    add_inline_enum(n, root);
    for (uint32_t i = 0; root->kind == DEF_FUN && i < p->refs.len; i++) {
        Def *d = p->refs.data[i].def;
        if (d->kind == DEF_FUN && d->fun->trait_method == root)
            add_to_family(n, d);
    }
}

/* Returns the reason why a declaration cannot be renamed, or NULL. */
static const char *unfit(const Snapshot *s, const Def *d)
{
    if (d->kind == DEF_MODULE)
        return "a module is named after its place: rename it in its file and where it is used";
    if (sources_is_derived(&s->session->sources, d->span))
        return "it is derived from `@crdt`: rename the gene or its field";
    if (!def_has_place(d) || d->is_std || (d->module && d->module->is_std) ||
        !is_own_file(s, sources_find(&s->session->sources, d->span.lo)))
        return "it is not declared in this workspace";
    if (d->kind == DEF_FUN && d->fun->decl && d->fun->decl->flags & FUN_OPERATOR)
        return "an operator has no name";
    if (d->kind == DEF_EVOLVES)
        return "an evolution has the name of its type";
    return NULL;
}

static bool spells(const Snapshot *s, Span at, const char *name)
{
    uint32_t len;
    const char *text = source_text(s->session, at, &len);
    return strlen(name) == len && memcmp(text, name, len) == 0;
}

/* Whether the file has an import with the alias `name`. */
static bool imports_as(const SourceUnit *u, const char *name)
{
    for (uint32_t i = 0; i < u->uses.len; i++) {
        const UseDecl *use = u->uses.data[i];
        if (use->alias.sym && strcmp(use->alias.sym->text, name) == 0)
            return true;
        for (uint32_t k = 0; k < use->items.len; k++)
            if (use->items.data[k].alias.sym &&
                strcmp(use->items.data[k].alias.sym->text, name) == 0)
                return true;
    }
    return false;
}

static const char *text_at(Arena *a, const Snapshot *s, Span at)
{
    uint32_t len;
    const char *text = source_text(s->session, at, &len);
    return arena_strndup(a, text, len);
}

/* Finds the declaration that the name at the cursor refers to, and how the name is spelled at the
   cursor. Returns false after an error. */
static bool find_name(Renaming *n)
{
    const Ref *ref = snapshot_ref(n->c->snapshot, n->c->offset);
    const char *why = ref ? NULL : "there is no name here";
    if (ref) {
        n->def = ref->def;
        n->old = text_at(n->r->arena, n->c->snapshot, ref->span);
        bool own_name = spells(n->c->snapshot, ref->span, sym_text(ref->def->name));
        if (!own_name && imports_as(n->c->unit, n->old))
            n->only = n->c->file;
        else
            why = unfit(n->c->snapshot, ref->def);
        if (!why && !own_name && !n->only)
            why = "it goes by another name here";
    }
    if (why)
        request_fail(n->r, RPC_REQUEST_FAILED, "cannot be renamed: %s", why);
    return !why;
}

void lsp_prepare_rename(Request *r)
{
    Cursor c;
    if (!request_cursor(r, &c))
        return;
    Renaming n = {.r = r, .c = &c};
    if (!find_name(&n))
        return;
    json_open(r->out, '{');
    put_span(r->server, r->out, "range", c.snapshot, snapshot_ref(c.snapshot, c.offset)->span);
    json_put_str(r->out, "placeholder", n.old);
    json_close(r->out, '}');
}

/* ---- changes ------------------------------------------------------------------------------- */

/* Adds the edit that renames one use. The shorthand `T { x }` names both a field and a variable, so
   it is expanded: to `T { y: x }` if the field is renamed to y, or to `T { x: y }` if the variable
   is. */
static void add_change(Renaming *n, const Use *u)
{
    Arena *a = n->r->arena;
    Change change = {.at = u->at, .text = n->name};
    const Change *last = n->changes.len ? &n->changes.data[n->changes.len - 1] : NULL;
    if (last && last->at.lo == u->at.lo)
        return; /* a field and its inline enumeration share one name: edit it once */
    if (u->is_short) {
        bool field = u->def->kind == DEF_FIELD;
        const char *first = field ? n->name : n->old;
        change.text = arena_printf(a, "%s: %s", first, field ? n->old : n->name);
        change.variable = (uint32_t)strlen(first) + 2;
    }
    vec_push(a, &n->changes, change);
}

/* Collects the edits. Returns false if a use is outside of the workspace. */
static bool collect(Renaming *n)
{
    const Snapshot *s = n->c->snapshot;
    const Program *p = s->program;
    for (uint32_t i = 0; i < p->refs.len; i++)
        if (in_family(n, p->refs.data[i].def) && !n->only &&
            !is_own_file(s, snapshot_origin_file(s, p->refs.data[i].span))) {
            request_fail(n->r, RPC_REQUEST_FAILED, "it is used outside of this workspace");
            return false;
        }
    uses_find(n->r->arena, s, &n->uses);
    for (uint32_t i = 0; i < n->uses.len; i++) {
        const Use *u = &n->uses.data[i];
        bool here = !n->only || sources_find(&s->session->sources, u->at.lo) == n->only;
        if (here && in_family(n, u->def) && spells(s, u->at, n->old))
            add_change(n, u);
    }
    return true;
}

/* ---- verifying the rename ------------------------------------------------------------------ */

static const char *rewritten(Renaming *n, const SourceFile *f, uint32_t first, uint32_t last,
                             size_t *len)
{
    Out o = {0};
    uint32_t at = 0;
    for (uint32_t i = first; i < last; i++) {
        const Change *c = &n->changes.data[i];
        out_bytes(&o, f->text + at, c->at.lo - f->base - at);
        out_str(&o, c->text);
        at = c->at.hi - f->base;
    }
    out_bytes(&o, f->text + at, f->len - at);
    const char *text = arena_strndup(n->r->arena, o.data, o.len);
    *len = o.len;
    out_free(&o);
    return text;
}

static const char *first_new_error(Arena *a, const Snapshot *after)
{
    Diag **list;
    uint32_t n;
    diags_sorted(after->session->diags, &list, &n);
    for (uint32_t i = 0; i < n; i++)
        if (list[i]->severity == SEV_ERROR)
            return arena_strndup(a, list[i]->message, strlen(list[i]->message));
    return "there is a new error";
}

/* Returns a description of how the rename would change the program's meaning, or NULL if it would
   not. */
static const char *difference(Renaming *n, const Snapshot *after)
{
    Arena *a = n->r->arena;
    const Snapshot *before = n->c->snapshot;
    if (diags_errors(after->session->diags) > diags_errors(before->session->diags))
        return first_new_error(a, after);
    Uses uses = {0};
    uses_find(a, after, &uses);
    const Edited e = {before, after, &n->changes};
    return uses_changed(a, &e, &n->uses, &uses);
}

static bool try_out(Renaming *n)
{
    Arena *a = n->r->arena;
    const char *why;
    VEC(Overlay) texts = {0};
    Snapshot *s = n->c->snapshot;
    for (uint32_t i = 0, next; i < n->changes.len; i = next) {
        const SourceFile *f = sources_find(&s->session->sources, n->changes.data[i].at.lo);
        for (next = i; next < n->changes.len &&
                       sources_find(&s->session->sources, n->changes.data[next].at.lo) == f;)
            next++;
        Overlay o = {f->path, NULL, 0};
        o.text = rewritten(n, f, i, next, &o.len);
        vec_push(a, &texts, o);
    }
    Snapshot *after = workspace_check(n->r->server, n->c->workspace, texts.data, texts.len,
                                      pump_cancel(n->r->server->pump, false));
    if (*pump_cancel(n->r->server->pump, false))
        request_fail(n->r, RPC_CANCELLED, "cancelled");
    else if ((why = difference(n, after)))
        request_fail(n->r, RPC_REQUEST_FAILED, "'%s' does not fit: %s", n->name, why);
    snapshot_free(after);
    return !n->r->error;
}

/* ---- the request --------------------------------------------------------------------------- */

static bool is_name(const char *s)
{
    Syntax *x = syntax_new("name", s, (uint32_t)strlen(s));
    bool good = x->tokens.len == 2 && x->tokens.data[0].kind == T_NAME &&
                x->tokens.data[0].hi - x->tokens.data[0].lo == strlen(s);
    syntax_free(x);
    return good;
}

static void put_changes(Renaming *n)
{
    Json *j = n->r->out;
    Snapshot *s = n->c->snapshot;
    for (uint32_t i = 0, next; i < n->changes.len; i = next) {
        const SourceFile *f = sources_find(&s->session->sources, n->changes.data[i].at.lo);
        workspace_edit_file(n->r, j, f->path);
        for (next = i; next < n->changes.len &&
                       sources_find(&s->session->sources, n->changes.data[next].at.lo) == f;
             next++) {
            json_open(j, '{');
            put_span(n->r->server, j, "range", s, n->changes.data[next].at);
            json_put_str(j, "newText", n->changes.data[next].text);
            json_close(j, '}');
        }
        workspace_edit_file_end(n->r, j);
    }
}

void lsp_rename(Request *r)
{
    Cursor c;
    const char *name = json_text(r->params, "newName");
    if (!request_cursor(r, &c))
        return;
    if (!name || !is_name(name)) {
        request_fail(r, RPC_INVALID_PARAMS, "'%s' is no name", name ? name : "");
        return;
    }
    Renaming n = {.r = r, .c = &c, .name = name};
    if (!find_name(&n))
        return;
    find_family(&n);
    for (uint32_t i = 0; i < n.family.len && !n.only; i++) {
        const char *why = unfit(c.snapshot, n.family.data[i]);
        if (why) {
            request_fail(r, RPC_REQUEST_FAILED, "cannot be renamed: %s", why);
            return;
        }
    }
    if (strcmp(name, n.old) != 0 && (!collect(&n) || !try_out(&n)))
        return;
    workspace_edit_begin(r, r->out);
    put_changes(&n);
    workspace_edit_end(r, r->out);
}
