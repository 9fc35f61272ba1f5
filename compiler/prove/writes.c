/* Computes which variables and fields a block may modify, including through calls. When the prover
   approximates a loop or a call, everything else keeps its value, so users need not write
   `modifies` clauses. */
#include "prove/outline.h"

#include "hir/walk.h"

#include <string.h>

typedef struct Finder {
    Outlines *outlines;
    const Outline *outline;
    Map declared; /* set of the locals that the block declares */
    Map passed;   /* the HExpr of a `mut` argument -> its Parameter */
    Writes found;
} Finder;

typedef struct Parameter {
    HFunc *fn;
    const HLocal *local;
} Parameter;

static bool contains(const Write *outer, const Write *inner)
{
    return outer->root == inner->root && outer->n <= inner->n &&
           memcmp(outer->fields, inner->fields, outer->n * sizeof *outer->fields) == 0;
}

static void add_write(Finder *f, const Write *w)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < f->found.len; i++)
        if (contains(&f->found.data[i], w))
            return;
    for (uint32_t i = 0; i < f->found.len; i++)
        if (!contains(w, &f->found.data[i]))
            f->found.data[kept++] = f->found.data[i];
    f->found.len = kept;
    vec_push(f->outlines->arena, &f->found, *w);
}

/* `w` is passed to a callee as the parameter `p`. Adds the parts of `w` that the callee
   modifies. */
static void add_callee_writes(Finder *f, const Write *w, const Parameter *p)
{
    const Writes *inner = outline_writes(f->outlines, p->fn, &p->fn->body);
    if (!inner)
        add_write(f, w);
    for (uint32_t i = 0; inner && i < inner->len; i++) {
        Write part = *w;
        if (inner->data[i].root != p->local)
            continue;
        for (uint32_t k = 0; k < inner->data[i].n && part.n < MAX_WRITE_FIELDS; k++)
            part.fields[part.n++] = inner->data[i].fields[k];
        add_write(f, &part);
    }
}

static void add_place(void *user, HExpr **place)
{
    Finder *f = user;
    HPath path;
    hir_path(&path, *place, f->outline->alias_of);
    Write w = {.root = path.root ? path.root : hir_place_root(*place)};
    if (!w.root || map_get(&f->declared, map_key(w.root)))
        return;
    bool exact = path.root && !path.cut;
    for (uint32_t i = path.n; exact && i-- > 0;) {
        exact = path.steps[i]->kind == HX_FIELD && w.n < MAX_WRITE_FIELDS;
        if (exact)
            w.fields[w.n++] = path.steps[i]->field.index;
    }
    const Parameter *parameter = map_get(&f->passed, map_key(*place));
    if (exact && parameter)
        add_callee_writes(f, &w, parameter);
    else
        add_write(f, &w);
}

static void note_arguments(void *user, HExpr **slot)
{
    Finder *f = user;
    const HExpr *e = *slot;
    for (uint32_t i = 0; e->kind == HX_CALL && i < e->call.args.len; i++) {
        const HLocal *local = e->call.fn->locals.data[i];
        if (local->kind != HL_REF)
            continue;
        Parameter *p = ARENA_NEW(f->outlines->arena, Parameter);
        *p = (Parameter){e->call.fn, local};
        map_put(f->outlines->arena, &f->passed, map_key(e->call.args.data[i]), p);
    }
}

static void note_declarations(void *user, HBlock *b)
{
    Finder *f = user;
    for (uint32_t i = 0; i < b->stmts.len; i++) {
        HStmt *s = b->stmts.data[i];
        if (s->kind == HS_LET || s->kind == HS_ALIAS)
            map_put(f->outlines->arena, &f->declared, map_key(s->let.local), s);
        hir_stmt_blocks(s, note_declarations, f);
    }
}

/* Returns NULL if the writes of `fn` are still being computed. That happens only when
   add_callee_writes reaches a recursive call. */
const Writes *outline_writes(Outlines *o, HFunc *fn, HBlock *b)
{
    Writes *known = map_get(&o->writes, map_key(b));
    if (known)
        return known->cap == UINT32_MAX ? NULL : known;
    known = ARENA_NEW(o->arena, Writes);
    known->cap = UINT32_MAX; /* marks the computation as unfinished */
    map_put(o->arena, &o->writes, map_key(b), known);
    Finder f = {.outlines = o, .outline = outline_of(o, fn)};
    note_declarations(&f, b);
    hir_block_exprs(b, note_arguments, &f);
    hir_block_changes(b, add_place, &f);
    *known = f.found;
    return known;
}
