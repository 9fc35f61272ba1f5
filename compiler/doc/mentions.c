/* Finds names of declarations in documentation, for tools that rename them. */
#include "doc/site.h"

#include <string.h>

/* ---- links and code in back quotes --------------------------------------------------------- */

/* Whether text[from, to) equals the name of `d`. The name may contain dots. */
static bool spells(const char *text, uint32_t from, uint32_t to, const Def *d)
{
    return d->name && d->name->len == to - from &&
           memcmp(text + from, d->name->text, to - from) == 0;
}

/* Returns the start of the segment of a qualified name (such as `b` in `a.b`) that ends at offset
   `at`. */
static uint32_t segment_before(const char *text, uint32_t at)
{
    while (at && text[at - 1] != '.' && text[at - 1] != ':')
        at--;
    return at;
}

/* Reports a mention for each segment of a qualified name, from right to left. In
   `a.b.Gene::Variant`, `Variant` refers to `d`, `Gene` refers to the parent of `d`, and so on. */
void site_mention(Site *s, const char *text, uint32_t len, Span at, const Def *d)
{
    uint32_t end = len > 2 && memcmp(text + len - 2, "()", 2) == 0 ? len - 2 : len;
    for (; d && end; d = d->parent) {
        for (uint32_t from = segment_before(text, end);; from = segment_before(text, from - 1)) {
            if (spells(text, from, end, d)) {
                Span part = {at.lo + from, at.lo + end};
                s->mentioned(s->user, part, (Def *)(uintptr_t)d, false);
                end = from;
                while (end && (text[end - 1] == '.' || text[end - 1] == ':'))
                    end--;
                break;
            }
            if (!from)
                break;
        }
    }
}

/* ---- examples ------------------------------------------------------------------------------ */

/* Maps `d`, which belongs to the examples' session, to the same declaration in the documented
   program. */
static Def *same_def(const Site *s, const Session *own, const Def *d)
{
    const SourceFile *f = d->span.lo ? sources_find(&own->sources, d->span.lo) : NULL;
    const SourceFile *g =
        f ? map_get(&s->session->loaded, map_key(intern_z(s->session->names, f->path))) : NULL;
    if (!g)
        return NULL;
    uint32_t lo = d->span.lo - f->base + g->base, from, to;
    sema_refs(s->program, lo, lo, &from, &to);
    for (uint32_t i = from; i < to; i++) {
        Def *e = s->program->refs.data[i].def;
        if (e->span.lo == lo && e->kind == d->kind)
            return e;
    }
    return NULL;
}

void site_mention_ref(Site *s, const Session *own, const Program *examples, uint32_t i, Span at)
{
    const Ref *r = &examples->refs.data[i];
    bool is_short = (i && r[-1].span.lo == r->span.lo) ||
                    (i + 1 < examples->refs.len && r[1].span.lo == r->span.lo);
    Def *d = same_def(s, own, r->def);
    if (d)
        s->mentioned(s->user, at, d, is_short);
}

/* ---- all of a program ---------------------------------------------------------------------- */

static void read_doc(Site *s, Page *p, const Def *d, const Doc *doc)
{
    Blocks blocks = {0};
    const Exegesis x = {s, p, d, doc, 1};
    if (doc && doc->text)
        exegesis_blocks(&x, &blocks);
}

void doc_mentions(Session *session, Program *program, const char *const *search, DocMentionFn *f,
                  void *user)
{
    const DocOptions options = {.private_too = true};
    Arena *a = arena_new(0, NULL, NULL);
    DiagBag *diags = session->diags;
    session->diags = diags_new(a); /* diagnostics about links are discarded */
    Site s = {.session = session,
              .program = program,
              .arena = a,
              .options = &options,
              .search = search,
              .mentioned = f,
              .user = user};
    site_collect(&s);
    for (uint32_t i = 0; i < s.pages.len; i++)
        read_doc(&s, s.pages.data[i], NULL, &s.pages.data[i]->module->unit->doc);
    for (uint32_t i = 0; i < s.entries.len; i++) {
        const Entry *e = s.entries.entries[i].value;
        if (map_key(e->def) == s.entries.entries[i].key)
            read_doc(&s, e->page, e->def, def_doc(e->def));
    }
    site_examples(&s);
    site_free(&s);
    session->diags = diags;
    arena_free(a);
}
