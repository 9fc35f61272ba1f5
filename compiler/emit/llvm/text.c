/* String constants, declarations and source locations in LLVM IR. */
#include "emit/llvm/llvm.h"

#include <string.h>

static Sym interned(const LGen *g, const char *s, size_t n)
{
    return intern(g->hp->session->names, s, n);
}

bool ll_is_new(LGen *g, const char *symbol)
{
    uint64_t key = map_key(interned(g, symbol, strlen(symbol)));
    if (map_get(&g->known, key))
        return false;
    map_put(g->arena, &g->known, key, g);
    return true;
}

void ll_declare(LGen *g, const char *text)
{
    if (ll_is_new(g, text))
        out_printf(&g->globals, "%s\n", text);
}

const char *ll_private(LGen *g, const char *what)
{
    return arena_printf(g->arena, "@%s.%u", what, ++g->next);
}

static void add_bytes(Out *o, const char *s, size_t n)
{
    for (size_t i = 0; i < n; i++) {
        unsigned char c = (unsigned char)s[i];
        if (c < 0x20 || c >= 0x7F || c == '"' || c == '\\')
            out_printf(o, "\\%02X", c);
        else
            out_char(o, (char)c);
    }
}

LVal ll_string(LGen *g, const char *s, size_t n)
{
    uint64_t key = map_key(interned(g, s, n));
    const char *name = map_get(&g->strings, key);
    if (name)
        return name;
    name = ll_private(g, "text");
    out_printf(&g->globals, "%s = private unnamed_addr constant [%zu x i8] c\"", name, n + 1);
    add_bytes(&g->globals, s, n);
    out_str(&g->globals, "\\00\"\n");
    map_put(g->arena, &g->strings, key, (void *)(uintptr_t)name);
    return name;
}

LVal ll_location(LGen *g, Span at)
{
    uint64_t key = (uint64_t)at.lo + 1;
    const char *name = map_get(&g->locations, key);
    if (!name) {
        const char *text = emit_place(g->hp, at);
        name = ll_string(g, text, strlen(text));
        map_put(g->arena, &g->locations, key, (void *)(uintptr_t)name);
    }
    return name;
}

/* ---- constants with an explicit layout ---- */

LData ll_data(LGen *g)
{
    LData d = {.g = g};
    d.types.arena = d.values.arena = g->arena;
    return d;
}

static void add_member(LData *d, const char *type, LVal v)
{
    const char *sep = d->types.len ? ", " : "";
    out_printf(&d->types, "%s%s", sep, type);
    out_printf(&d->values, "%s%s %s", sep, type, v);
}

static void pad(LData *d, uint32_t offset)
{
    if (offset > d->at)
        add_member(d, arena_printf(d->g->arena, "[%u x i8]", offset - d->at), "zeroinitializer");
    d->at = offset;
}

void ll_put(LData *d, uint32_t offset, uint32_t size, const char *type, LVal v)
{
    pad(d, offset);
    add_member(d, type, v);
    d->at += size;
}

void ll_define_data(LData *d, const char *head, uint32_t size, uint32_t align)
{
    pad(d, size);
    out_printf(&d->g->globals, "%s <{%s}> <{%s}>, align %u\n", head,
               d->types.data ? d->types.data : "", d->values.data ? d->values.data : "", align);
}
