/* Decides whether a change is announced, and reports it if it is not. */
#include "breaking/inner.h"

#include <string.h>

static const struct {
    unsigned breaks;
    const char *text;
} changes[] = {
#define CHANGE(id, breaks, text) {breaks, text},
#include "breaking/change.def"
#undef CHANGE
};

/* In the order of the bits of Breakage. */
static const struct {
    const char *name, *text;
} parties[] = {{"sources", "sources"},
               {"old-writers", "old writers"},
               {"old-readers", "old readers"},
               {"binaries", "binaries"}};
enum { PARTIES = sizeof parties / sizeof *parties };

Breakage breakage_named(const char *name)
{
    for (unsigned i = 0; i < PARTIES; i++)
        if (strcmp(parties[i].name, name) == 0)
            return (Breakage)(1u << i);
    return 0;
}

bool announces_breaks(Version new, Version old)
{
    if (!new.span.lo || !old.span.lo || !version_is_newer(new, old))
        return false;
    if (old.major || new.major != old.major)
        return new.major > old.major;
    return old.minor || new.minor != old.minor ? new.minor > old.minor : true;
}

/* Returns the `evolves` declaration that leads from the old version of the current gene to the new
 * one. */
static const EvolvesInfo *evolution(const Comparison *c)
{
    for (uint32_t i = 0; c->gene && i < c->new_module->defs.len; i++) {
        const Def *d = c->new_module->defs.data[i];
        if (d->kind == DEF_EVOLVES && d->evolves->target == c->gene &&
            version_same(d->evolves->decl->to, c->new_module->version) &&
            version_same(d->evolves->decl->from, c->old_module->version))
            return d->evolves;
    }
    return NULL;
}

/* Returns the kinds of breakage that the author did not announce. */
static unsigned unannounced(const Comparison *c, ChangeKind kind, Sym name)
{
    unsigned breaks = changes[kind].breaks & c->counts & c->checked;
    if (kind != CHANGE_MODULE_REMOVED &&
        announces_breaks(c->new_module->version, c->old_module->version))
        return 0;
    const EvolvesInfo *e = evolution(c);
    if (!e)
        return breaks;
    if (e->migrate)
        breaks &= ~(unsigned)WIRE;
    for (uint32_t i = 0; i < e->decl->items.len; i++)
        if (evolve_item_name(&e->decl->items.data[i]).sym == name)
            return breaks & OLD_WRITERS;
    return breaks;
}

static const char *broken(Arena *a, unsigned breaks)
{
    const char *text = "";
    for (unsigned i = 0; i < PARTIES; i++)
        if (breaks & 1u << i)
            text = arena_printf(a, "%s%s%s", text, *text ? ", " : "", parties[i].text);
    return text;
}

/* Returns the lowest version after `old` that permits breaking changes (see announces_breaks). */
static Version announcing(Version old)
{
    Version next = {.span = old.span};
    if (old.major)
        next.major = old.major + 1;
    else if (old.minor)
        next.minor = old.minor + 1;
    else
        next.patch = old.patch + 1;
    return next;
}

static void note_consequences(const Comparison *c, Diag *d, ChangeKind kind, unsigned breaks)
{
    DiagBag *b = c->session->diags;
    const char *verb = changes[kind].breaks & MISREAD ? "refuse or misread" : "refuse";
    /* The other changes that break only old writers already say so. */
    if (breaks & OLD_WRITERS && changes[kind].breaks & OLD_READERS)
        diag_note(b, d, "new readers %s old data", verb);
    if (breaks & OLD_READERS)
        diag_note(b, d, "old readers %s new data", kind == CHANGE_RELAXED ? "may refuse" : verb);
    if (breaks & OLD_READERS && kind == CHANGE_FIELD_ADDED && !c->gene->info->json.open)
        diag_note(b, d, "with `@json(open)`, a gene skips the keys that later versions add");
    if (breaks == ABI)
        diag_note(b, d, "if all compiled code is rebuilt, pass `--ignore binaries`");
}

static void note_versions(const Comparison *c, Diag *d)
{
    Arena *a = c->session->arena;
    DiagBag *b = c->session->diags;
    Version old = c->old_module->version, new = c->new_module->version;
    if (!old.span.lo || !new.span.lo)
        diag_note(b, d, "module `%s` has no version that could announce it",
                  c->new_module->name->text);
    else if (version_same(old, new))
        diag_note(b, d, "`%s` is still at version %s", c->new_module->name->text,
                  version_text(a, new));
    else
        diag_note(b, d, "`%s` went from %s to %s, which promises that nothing breaks",
                  c->new_module->name->text, version_text(a, old), version_text(a, new));
    if (old.span.lo && new.span.lo)
        diag_note(b, d, "version %s would announce it", version_text(a, announcing(old)));
}

static void through(Out *o, const Cause *cause)
{
    for (uint32_t i = 0; cause && i < cause->new.len; i++) {
        const char *name = cause->new.data[i]->name->text;
        out_str(o, i ? "," : ",\"through\":[");
        out_json_string(o, name, strlen(name));
    }
    out_str(o, cause && cause->new.len ? "]" : "");
}

static void facts(const Comparison *c, Diag *d, ChangeKind kind, const char *what, unsigned breaks,
                  const Cause *cause)
{
    static const char *const names[] = {
#define CHANGE(id, breaks, text) #id,
#include "breaking/change.def"
#undef CHANGE
    };
    Out o = {0};
    out_str(&o, "{\"change\":\"");
    for (const char *p = names[kind]; *p; p++)
        out_char(&o, *p == '_' ? '-' : (char)(*p | 32));
    out_str(&o, "\",\"name\":");
    out_json_string(&o, what, strlen(what));
    out_printf(&o, ",\"breaks\":[%s%s%s", breaks & SOURCE ? "\"source\"" : "",
               breaks & SOURCE && breaks & (WIRE | ABI) ? "," : "",
               breaks & WIRE ? "\"wire\"" : "");
    out_printf(&o, "%s%s]", breaks & WIRE && breaks & ABI ? "," : "",
               breaks & ABI ? "\"abi\"" : "");
    if (breaks & WIRE)
        out_printf(&o, ",\"wire\":[%s%s%s]", breaks & OLD_WRITERS ? "\"old-writers\"" : "",
                   (breaks & WIRE) == WIRE ? "," : "",
                   breaks & OLD_READERS ? "\"old-readers\"" : "");
    through(&o, cause);
    out_char(&o, '}');
    diag_facts(c->session->diags, d, o.data);
    out_free(&o);
}

/* Shows the chain of declarations that leads to the edit, and the edit in both versions. */
static void explain(const Comparison *c, Diag *d, const Cause *cause)
{
    DiagBag *b = c->session->diags;
    if (cause->note)
        diag_note(b, d, "%s", cause->note);
    if (!cause->new.len)
        return;
    const char *way = "";
    enum { MAX_NAMED = 8 };
    uint32_t n = cause->new.len, left_out = n > MAX_NAMED ? n - MAX_NAMED : 0;
    for (uint32_t i = left_out; i < n; i++)
        way = arena_printf(c->session->arena, "%s%s`%s`", way, i > left_out ? ", which uses " : "",
                           cause->new.data[i]->name->text);
    diag_note(b, d, "it uses %s%s", left_out ? "…, which uses " : "", way);
    const Def *old = cause->old.data[n - 1], *new = cause->new.data[n - 1];
    diag_peer(b, d, new->span, "`%s` has another meaning now", new->name->text);
    diag_peer(b, d, old->span, "`%s` before", old->name->text);
}

static void report(const Comparison *c, ChangeKind kind, Sym name, Span old, Span new,
                   const char *detail, const Cause *cause)
{
    DiagBag *b = c->session->diags;
    Arena *a = c->session->arena;
    unsigned breaks = unannounced(c, kind, name);
    if (!breaks)
        return;
    const char *what = name->text;
    if (c->gene && c->gene->name != name)
        what = arena_printf(a, "%s.%s", c->gene->name->text, name->text);
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wformat-nonliteral"
    const char *text = arena_printf(a, changes[kind].text, what);
#pragma GCC diagnostic pop
    const Span at = new.lo ? new : old;
    Diag *d = kind == CHANGE_RELAXED ? diag_add(b, DIAG_RELAXED, at, text)
                                     : diag_add(b, DIAG_BREAKING, at, text, broken(a, breaks));
    if (new.lo && old.lo)
        diag_peer(b, d, old, "%s%s", detail ? "was " : "before", detail ? detail : "");
    if (cause)
        explain(c, d, cause);
    note_consequences(c, d, kind, breaks);
    if (c->new_module)
        note_versions(c, d);
    facts(c, d, kind, what, breaks, cause);
}

void change(const Comparison *c, ChangeKind kind, Sym name, Span old, Span new, const char *detail)
{
    report(c, kind, name, old, new, detail, NULL);
}

void change_wire(const Comparison *c, ChangeKind kind, unsigned wire, Sym name, Span old, Span new,
                 const char *detail)
{
    Comparison narrowed = *c;
    narrowed.counts &= wire | ~(unsigned)WIRE;
    report(&narrowed, kind, name, old, new, detail, NULL);
}

void change_through(const Comparison *c, ChangeKind kind, Sym name, Span old, Span new,
                    const Cause *cause)
{
    report(c, kind, name, old, new, NULL, cause);
}
