/* Finds all uses of names in the files of a workspace, including documentation, and checks whether
   an edit has changed the meaning of any of them. */
#include "lsp/uses.h"

#include "doc/doc.h"

#include <stdlib.h>
#include <string.h>

typedef struct Finding {
    Arena *arena;
    const Snapshot *snapshot;
    Uses *out;
} Finding;

static void add_use(const Finding *f, Use u)
{
    const SourceFile *file = sources_find(&f->snapshot->session->sources, u.at.lo);
    if (u.def->kind != DEF_ERROR && is_own_file(f->snapshot, file))
        vec_push(f->arena, f->out, u);
}

static void add_mention(void *user, Span at, Def *d, bool is_short)
{
    add_use(user, (Use){at, d, is_short, true});
}

static int by_place(const void *x, const void *y)
{
    const Use *a = x, *b = y;
    if (a->at.lo != b->at.lo)
        return a->at.lo < b->at.lo ? -1 : 1;
    if (a->def->kind != b->def->kind)
        return a->def->kind < b->def->kind ? -1 : 1;
    return (a->def->span.lo > b->def->span.lo) - (a->def->span.lo < b->def->span.lo);
}

/* Whether another reference has the same span, as in the shorthand `T { x }`, which names both a
   field and a variable. */
static bool is_short(const Program *p, uint32_t i)
{
    const Ref *r = &p->refs.data[i];
    return (i && r[-1].span.lo == r->span.lo && r[-1].span.hi == r->span.hi) ||
           (i + 1 < p->refs.len && r[1].span.lo == r->span.lo && r[1].span.hi == r->span.hi);
}

void uses_find(Arena *a, const Snapshot *s, Uses *out)
{
    Finding f = {a, s, out};
    const Program *p = s->program;
    for (uint32_t i = 0; i < p->refs.len; i++)
        add_use(&f, (Use){p->refs.data[i].span, p->refs.data[i].def, is_short(p, i), false});
    doc_mentions(s->session, s->program, s->inputs.search.data, add_mention, &f);
    if (out->len)
        qsort(out->data, out->len, sizeof *out->data, by_place);
}

/* ---- after an edit ------------------------------------------------------------------------- */

/* Computes where a reference to `d` ends up after the edit, as an offset within its file. `at` is
   the reference's span before the edit. */
static uint32_t new_offset(const Edited *e, Span at, const Def *d)
{
    const SourceFile *f = sources_find(&e->before->session->sources, at.lo);
    int64_t shift = 0;
    uint32_t within = 0;
    for (uint32_t i = 0; i < e->changes->len; i++) {
        const Change *c = &e->changes->data[i];
        if (c->at.lo < f->base || c->at.lo > at.lo)
            continue;
        if (c->at.lo == at.lo)
            within = d->kind == DEF_FIELD ? 0 : c->variable;
        else
            shift += (int64_t)strlen(c->text) - (int64_t)(c->at.hi - c->at.lo);
    }
    return (uint32_t)((int64_t)(at.lo - f->base) + shift) + within;
}

static bool is_at(const Edited *e, Span old, const Def *d, Span new)
{
    const SourceFile *f = sources_find(&e->before->session->sources, old.lo);
    const SourceFile *g = sources_find(&e->after->session->sources, new.lo);
    return f && g && strcmp(f->path, g->path) == 0 && new.lo - g->base == new_offset(e, old, d);
}

static bool same_name(Sym a, Sym b)
{
    return a == b || (a && b && strcmp(a->text, b->text) == 0);
}

/* Whether declarations from two sessions are the same. They are compared by location inside the
   workspace, and by name outside it. */
static bool same_declaration(const Edited *e, const Def *old, const Def *new)
{
    if (old->kind != new->kind)
        return false;
    const SourceFile *f =
        old->span.lo ? sources_find(&e->before->session->sources, old->span.lo) : NULL;
    if (f && is_own_file(e->before, f))
        return new->span.lo &&is_at(e, old->span, old, new->span);
    return same_name(old->name, new->name) && !old->module == !new->module &&
           (!old->module || same_name(old->module->name, new->module->name)) &&
           !old->parent == !new->parent &&
           (!old->parent || same_name(old->parent->name, new->parent->name));
}

static const Use *next_in_code(const Uses *u, uint32_t *i)
{
    while (*i < u->len && u->data[*i].in_docs)
        ++*i;
    return *i < u->len ? &u->data[(*i)++] : NULL;
}

static bool is_mentioned(const Edited *e, const Uses *new, const Use *old)
{
    for (uint32_t i = 0; i < new->len; i++)
        if (new->data[i].in_docs &&new->data[i].def->kind == old->def->kind &&
            is_at(e, old->at, old->def, new->data[i].at) &&
            same_declaration(e, old->def, new->data[i].def))
            return true;
    return false;
}

static const char *other_meaning(Arena *a, const Snapshot *s, const Use *u)
{
    SourceFile *f = sources_find(&s->session->sources, u->at.lo);
    uint32_t len;
    const char *text = source_text(s->session, u->at, &len), *name = strrchr(f->path, '/');
    return arena_printf(a, "`%.*s` in line %u of %s would mean something else", (int)len, text,
                        source_linecol(f, u->at.lo).line, name ? name + 1 : f->path);
}

/* The edit must leave the uses in code unchanged and in the same order. Documentation must not lose
   any uses, but it may gain some, because a word in backticks may happen to equal the new name. */
const char *uses_changed(Arena *a, const Edited *e, const Uses *old, const Uses *new)
{
    for (uint32_t i = 0, k = 0;;) {
        const Use *was = next_in_code(old, &i), *is = next_in_code(new, &k);
        if (!was && !is)
            break;
        if (was && is && is_at(e, was->at, was->def, is->at) &&
            same_declaration(e, was->def, is->def))
            continue;
        return other_meaning(a, was ? e->before : e->after, was ? was : is);
    }
    for (uint32_t i = 0; i < old->len; i++)
        if (old->data[i].in_docs && !is_mentioned(e, new, &old->data[i]))
            return other_meaning(a, e->before, &old->data[i]);
    return NULL;
}
