/* Loads the WebAssembly build of libdol, which clang compiles from runtime/dol and runtime/wasm at
   build time and which is embedded in dolc. Its functions keep their C names, and its exported
   globals contain the addresses of its static data. */
#include "emit/wasm/wasm.h"

#include "emit/wasm/runtime_bytes.h"

#include <assert.h>
#include <string.h>

/* The embedded libdol exports all its symbols. Records the addresses of its global variables in
   g->objects, then removes every export except the memory, so that the module exports only the
   program's interface. */
static void take_exports(WGen *g)
{
    const Binaryen *b = g->b;
    uint32_t n = b->GetNumExports(g->module);
    const char **names = ARENA_ARRAY(g->arena, const char *, n + 1);
    for (uint32_t i = 0; i < n; i++) {
        BinaryenExportRef e = b->GetExportByIndex(g->module, i);
        const char *name = b->ExportGetName(e);
        names[i] = arena_strndup(g->arena, name, strlen(name));
        if (b->ExportGetKind(e) != b->ExternalGlobal())
            continue;
        WExpr init = b->GlobalGetInitExpr(b->GetGlobal(g->module, b->ExportGetValue(e)));
        uintptr_t address = (uint32_t)b->ConstGetValueI32(init);
        map_put(g->arena, &g->objects, map_key(intern_z(g->session->names, name)), (void *)address);
    }
    for (uint32_t i = 0; i < n; i++)
        if (strcmp(names[i], "memory") != 0)
            b->RemoveExport(g->module, names[i]);
}

/* Reads a number in LEB128 that is not negative. */
static uint32_t read_number(const unsigned char **at)
{
    uint32_t number = 0;
    for (unsigned shift = 0;; shift += 7) {
        number |= (uint32_t)(**at & 0x7F) << shift;
        if (!(*(*at)++ & 0x80))
            return number;
    }
}

/* Reads the data section (WebAssembly 2.0, section 5.5.14). Binaryen's functions for that differ
   between its versions. The linker writes only active segments with constant addresses. */
static void find_segments(WGen *g, const unsigned char *at, const unsigned char *end)
{
    enum { HEADER_BYTES = 8, DATA_SECTION = 11, I32_CONST = 0x41 };
    for (at += HEADER_BYTES; *at++ != DATA_SECTION;) {
        uint32_t size = read_number(&at);
        at += size;
        assert(at < end);
    }
    read_number(&at); /* the section's size */
    for (uint32_t count = read_number(&at); count; count--) {
        assert(at[0] == 0 && at[1] == I32_CONST);
        at += 2;
        WSegment segment = {.address = read_number(&at)};
        at++; /* the end of the expression */
        segment.size = read_number(&at);
        segment.bytes = (const char *)at;
        at += segment.size;
        vec_push(g->arena, &g->segments, segment);
    }
}

void wasm_runtime_read(WGen *g, bool large_stack)
{
    const Binaryen *b = g->b;
    const unsigned char *bytes = large_stack ? wasm_runtime_large : wasm_runtime_small;
    size_t size = large_stack ? sizeof wasm_runtime_large : sizeof wasm_runtime_small;
    /* Binaryen takes the bytes as char *, but does not change them. */
    g->module = b->ModuleRead((char *)arena_strndup(g->arena, (const char *)bytes, size), size);
    BinaryenTableRef table = b->GetTableByIndex(g->module, 0);
    const char *name = b->TableGetName(table);
    g->table = arena_strndup(g->arena, name, strlen(name));
    g->table_base = b->TableGetInitial(table);
    find_segments(g, bytes, bytes + size);
    take_exports(g);
    g->data_base = (wasm_runtime_address(g, "__heap_base") + 15) & ~15u;
    g->context = wasm_runtime_address(g, "dol_wasm_context");
}

uint32_t wasm_runtime_address(WGen *g, const char *object)
{
    return (uint32_t)(uintptr_t)map_get(&g->objects, map_key(intern_z(g->session->names, object)));
}

WExpr wasm_context(const WGen *g)
{
    return wasm_i32(g, g->context);
}

WExpr wasm_rt(WGen *g, const char *name, BinaryenType result, const WExpr *args, uint32_t n)
{
    enum { MOST = 8 };
    WExpr all[MOST] = {wasm_context(g)};
    for (uint32_t i = 0; i < n; i++)
        all[1 + i] = args[i];
    return g->b->Call(g->module, name, all, 1 + n, result);
}
