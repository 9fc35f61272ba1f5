/* Builds the program's static data (placed after libdol's data), the function table, and the source
   location strings for traps. */
#include "emit/wasm/wasm.h"

#include <string.h>

uint32_t wasm_data_space(WGen *g, size_t n, uint32_t align)
{
    while (g->data.len % align)
        out_char(&g->data, 0);
    uint32_t at = g->data_base + (uint32_t)g->data.len;
    out_repeat(&g->data, 0, n);
    return at;
}

static uint32_t wasm_data(WGen *g, const void *bytes, size_t n, uint32_t align)
{
    uint32_t at = wasm_data_space(g, n, align);
    if (n)
        memcpy(g->data.data + (at - g->data_base), bytes, n);
    return at;
}

static void put(WGen *g, uint32_t address, uint64_t v, unsigned bytes)
{
    char *p = g->data.data + (address - g->data_base);
    for (unsigned i = 0; i < bytes; i++)
        p[i] = (char)(v >> (8 * i));
}

void wasm_put32(WGen *g, uint32_t address, uint32_t v)
{
    put(g, address, v, 4);
}
void wasm_put64(WGen *g, uint32_t address, uint64_t v)
{
    put(g, address, v, 8);
}

static const char *interned(WGen *g, const char *s, size_t n)
{
    return intern(g->session->names, s, n)->text;
}

uint32_t wasm_text(WGen *g, const char *s, size_t n)
{
    uint64_t key = map_key(interned(g, s, n));
    uintptr_t at = (uintptr_t)map_get(&g->texts, key);
    if (!at) {
        at = wasm_data(g, s, n, 1);
        out_char(&g->data, 0);
        map_put(g->arena, &g->texts, key, (void *)at);
    }
    return (uint32_t)at;
}

uint32_t wasm_slot(WGen *g, const char *function)
{
    uint64_t key = map_key(interned(g, function, strlen(function)));
    uintptr_t at = (uintptr_t)map_get(&g->slot_of, key);
    if (!at) {
        vec_push(g->arena, &g->slots, function);
        at = g->slots.len;
        map_put(g->arena, &g->slot_of, key, (void *)at);
    }
    return g->table_base + (uint32_t)at - 1;
}

uint32_t wasm_site_address(WGen *g, Span at)
{
    uint64_t key = (uint64_t)at.lo + 1;
    uintptr_t known = (uintptr_t)map_get(&g->sites, key);
    if (!known) {
        const char *text = emit_place(g->hp, at);
        known = wasm_text(g, text, strlen(text));
        map_put(g->arena, &g->sites, key, (void *)known);
    }
    return (uint32_t)known;
}

WExpr wasm_site(WGen *g, Span at)
{
    return wasm_i32(g, wasm_site_address(g, at));
}

void wasm_add_table(WGen *g)
{
    const Binaryen *b = g->b;
    if (!g->slots.len)
        return;
    BinaryenTableRef table = b->GetTable(g->module, g->table);
    b->TableSetInitial(table, g->table_base + g->slots.len);
    b->AddActiveElementSegment(g->module, g->table, "dol.functions", g->slots.data, g->slots.len,
                               wasm_i32(g, g->table_base));
}

static uint32_t data_end(const WGen *g)
{
    return (g->data_base + (uint32_t)g->data.len + 15) & ~15u;
}

static void add_segment(WGen *g, uint32_t address, const char *bytes, BinaryenIndex size)
{
    vec_push(g->arena, &g->segments,
             ((WSegment){address, size, arena_strndup(g->arena, bytes, size)}));
    binaryen_add_segment(g->b, g->module, g->arena, (data_end(g) + WASM_PAGE - 1) / WASM_PAGE,
                         g->segments.data, g->segments.len);
}

void wasm_set_runtime_word(WGen *g, uint32_t address, uint32_t v)
{
    char bytes[4];
    for (unsigned i = 0; i < sizeof bytes; i++)
        bytes[i] = (char)(v >> (8 * i));
    add_segment(g, address, bytes, sizeof bytes);
}

/* Adds the program's static data to the module, and makes the heap start after it. */
void wasm_add_data(WGen *g)
{
    add_segment(g, g->data_base, g->data.data ? g->data.data : "", (BinaryenIndex)g->data.len);
    wasm_set_runtime_word(g, wasm_runtime_address(g, "dol_wasm_heap"), data_end(g));
}
