/* Builds the module from libdol and the functions and data of the program, then checks and writes
   it. */
#include "emit/wasm/wasm.h"

#include "hir/order.h"

#include <stdlib.h>
#include <string.h>

/* Translates the reached functions, starting at index `done`, and those that they reach in turn.
   Returns their total number. */
static uint32_t add_functions(WGen *g, uint32_t done)
{
    while (done < g->reached.len)
        wasm_function(g, g->reached.data[done++]);
    return done;
}

/* Creates g->module from libdol, the exports, and the code that they reach. */
static void translate(WGen *g, bool large_stack)
{
    const Binaryen *b = g->b;
    wasm_runtime_read(g, large_stack);
    b->ModuleSetFeatures(g->module, b->features);
    g->names = ARENA_ARRAY(g->arena, const char *, g->hp->funcs.len + 1);
    wasm_exports(g);
    uint32_t done = add_functions(g, 0);
    wasm_host_exports(g);
    add_functions(g, done); /* the constraints of types that only host functions use */
}

static void discard(WGen *g)
{
    out_free(&g->data);
    g->b->ModuleDispose(g->module);
}

/* Translates the program with the smallest stack that is enough. The sizes of the frames are known
   only afterwards, and the size of the stack affects every address, so this may take two attempts.
   With reflection, the host can pass JSON, whose depth the types do not limit. */
static void translate_to_fit(WGen *g)
{
    const WGen empty = *g;
    if (!wasm_has_reflection(g)) {
        translate(g, false);
        if (g->unsupported || wasm_stack_suffices(g))
            return;
        discard(g);
        *g = empty;
    }
    translate(g, true);
}

static void finish(WGen *g)
{
    wasm_add_host_tables(g);
    wasm_add_table(g);
    wasm_add_data(g);
    wasm_sections(g);
    wasm_trim(g);
    wasm_optimize(g);
    wasm_register_hosts(g);
}

static const char *base_name(const WGen *g)
{
    return emit_name(g->options, "module");
}

static bool write_module(WGen *g, EmitFiles *files)
{
    finish(g);
    if (!g->b->ModuleValidate(g->module)) {
        diag_add(g->session->diags, DIAG_WASM_INVALID, (Span){0, 0});
        return false;
    }
    bool small = g->options->optimize == 's' || g->options->optimize == 'z';
    g->b->SetDebugInfo(g->options->debug || !small); /* keeps the names of functions */
    const char *map = NULL;
    if (g->options->debug)
        map = arena_printf(g->arena, "%s.wasm.map", base_name(g));
    BinaryenModuleAllocateAndWriteResult r = g->b->ModuleAllocateAndWrite(g->module, map);
    EmitFile f = {arena_printf(g->arena, "%s.wasm", base_name(g)),
                  arena_strndup(g->arena, r.binary, r.binaryBytes), r.binaryBytes};
    vec_push(g->arena, files, f);
    g->binary = f;
    if (map && r.sourceMap) {
        EmitFile m = {map, arena_strndup(g->arena, r.sourceMap, strlen(r.sourceMap)),
                      strlen(r.sourceMap)};
        vec_push(g->arena, files, m);
    }
    free(r.binary);
    free(r.sourceMap);
    return true;
}

static bool write_beside(WGen *g, EmitFiles *files)
{
    if (g->options->beside & BESIDE_JS)
        wasm_package(g, base_name(g), files);
    if (g->options->beside & BESIDE_DTS)
        wasm_dts(wasm_api(g), base_name(g), files);
    if (g->options->beside & BESIDE_LAYOUT)
        wasm_layout_json(g, base_name(g), files);
    return !(g->options->beside & BESIDE_WIT) || wasm_wit(g, base_name(g), files);
}

/* The name of a package appears in string literals, URLs and the patterns of package.json. */
static bool check_package_name(HProgram *p, const char *name)
{
    const char *c = name;
    while ((unsigned char)*c >= ' ' && !strchr("\"'\\#?%*", *c))
        c++;
    if (!*c)
        return true;
    DiagBag *bag = p->session->diags;
    Diag *d = diag_add(bag, DIAG_JS_PACKAGE_NAME, ((Span){0, 0}), name);
    diag_note(bag, d, "with -o, choose a file name without quotes, '\\', '#', '?', '%%' and '*'");
    return false;
}

bool emit_wasm(HProgram *p, const EmitOptions *o, EmitFiles *files)
{
    if ((o->beside & BESIDE_JS) && !check_package_name(p, emit_name(o, "module")))
        return false;
    Binaryen b;
    const char *why = "";
    if (!binaryen_load(&b, &why)) {
        Diag *d = diag_add(p->session->diags, DIAG_WASM_NO_BINARYEN, (Span){0, 0}, why);
        diag_note(p->session->diags, d,
                  "install Binaryen 108, or 118 or later, "
                  "or add the directory of its library to LD_LIBRARY_PATH");
        return false;
    }
    WGen g = {.b = &b, .hp = p, .session = p->session, .arena = p->arena, .options = o};
    b.SetColorsEnabled(false);
    layouts_make(&g.layouts, p, g.arena, 4, 8);
    g.recursive = hir_recursive(p, g.arena);
    translate_to_fit(&g);
    bool ok = g.unsupported == 0 && write_module(&g, files) && write_beside(&g, files);
    discard(&g);
    binaryen_unload(&b);
    return ok;
}
