/* Writes the JavaScript package, whose runtime is in js/. Also finds the types visible to the host,
   which the files generated alongside the module (such as the .d.ts and .wit files) describe. */
#include "emit/wasm/js.h"
#include "emit/wasm/wasm.h"

#include "emit/wasm/js_files.h"

#include <string.h>

/* Writes base64 without padding (RFC 4648, section 4). */
static void write_base64(Out *o, const EmitFile *file)
{
    static const char digits[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    uint32_t bits = 0, count = 0;
    for (size_t i = 0; i < file->len; i++) {
        bits = bits << 8 | (unsigned char)file->bytes[i];
        for (count += 8; count >= 6; count -= 6)
            out_char(o, digits[bits >> (count - 6) & 63]);
    }
    if (count)
        out_char(o, digits[bits << (6 - count) & 63]);
}

static const char common[] =
    "export { free, restore, snapshot } from './dol/call.js'\n"
    "export { DolError, DolTrap, ValidationError } from './dol/errors.js'\n\n";

/* Writes NAME.js. It contains the module, because the named exports must exist without `await`,
   which not every bundler supports at the top level, and without a file that a bundler must copy.
 */
static void write_main(WGen *g, const char *name, EmitFiles *files)
{
    Out o = {0};
    out_printf(&o,
               "// The types and functions of %s.wasm, which is embedded below. Made by dolc.\n"
               "import { compile, compileEmbedded, instantiate } from './dol/load.js'\n%s",
               name, common);
    out_str(&o, "const embedded = compileEmbedded('");
    write_base64(&o, &g->binary);
    out_str(&o, "')\n\nexport const load = async (source = embedded, hosts) =>\n"
                "  instantiate(await compile(source), hosts)\n\n"
                "const tree = instantiate(embedded)\n");
    JsEntries entries = js_entries(wasm_api(g));
    JsExports exports = js_exports(wasm_api(g), &entries);
    for (uint32_t i = 0; i < exports.len; i++) {
        const JsExport *e = &exports.data[i];
        out_printf(&o, "const %s$ = tree", e->name);
        js_subscripts(&o, e->node);
        out_printf(&o, "\nexport { %s$ as %s }\n", e->name, e->name);
    }
    wasm_add_file(wasm_api(g), files, arena_printf(g->arena, "%s.js", name), &o);
}

/* Appends a file of the runtime without its imports and without the word `export`. */
static void write_inline(Out *o, const char *path)
{
    const EmitFile *f = js_files;
    while (strcmp(f->path, path) != 0)
        f++;
    bool in_import = false;
    for (const char *line = f->bytes, *end = line + f->len, *next; line < end; line = next) {
        next = (const char *)memchr(line, '\n', (size_t)(end - line)) + 1;
        in_import |= strncmp(line, "import ", 7) == 0;
        line += strncmp(line, "export ", 7) == 0 ? 7 : 0;
        if (!in_import)
            out_bytes(o, line, (size_t)(next - line));
        in_import = in_import && strncmp(next - 5, ".js'", 4) != 0;
    }
}

/* Writes NAME.cjs, for `require`. It is one file, so the files of the runtime must not declare the
   same name, and each must come after those that it imports. */
static void write_common_js(WGen *g, const char *name, EmitFiles *files)
{
    static const char *const parts[] = {
        "errors.js", "objects.js", "dates.js",    "memory.js", "types.js", "hints.js", "read.js",
        "write.js",  "hosts.js",   "instance.js", "schema.js", "call.js",  "load.js"};
    Out o = {0};
    out_printf(&o, "// %s.js as CommonJS. Made by dolc.\n'use strict'\n", name);
    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++)
        write_inline(&o, parts[i]);
    out_str(&o, "\nconst embedded = compileEmbedded('");
    write_base64(&o, &g->binary);
    out_str(
        &o,
        "')\nconst tree = instantiate(embedded)\n"
        "Object.assign(exports, { free, restore, snapshot, DolError, DolTrap, ValidationError })\n"
        "exports.load = async (source = embedded, hosts) =>\n"
        "  instantiate(await compile(source), hosts)\n");
    JsEntries entries = js_entries(wasm_api(g));
    JsExports exports = js_exports(wasm_api(g), &entries);
    for (uint32_t i = 0; i < exports.len; i++) {
        out_printf(&o, "exports.%s = tree", exports.data[i].name);
        js_subscripts(&o, exports.data[i].node);
        out_char(&o, '\n');
    }
    wasm_add_file(wasm_api(g), files, arena_printf(g->arena, "%s.cjs", name), &o);
}

static void write_loader(WGen *g, const char *name, EmitFiles *files)
{
    Out o = {0};
    out_printf(&o,
               "// Loads %s.wasm asynchronously, from a separate file. Made by dolc.\n"
               "import { compile, instantiate } from './dol/load.js'\n%s"
               "export const load = async (source = new URL('./%s.wasm', import.meta.url), hosts) "
               "=>\n  instantiate(await compile(source), hosts)\n",
               name, common, name);
    wasm_add_file(wasm_api(g), files, arena_printf(g->arena, "%s.loader.js", name), &o);
}

static const char *version(const WGen *g)
{
    for (uint32_t i = 0; i < g->hp->modules.len; i++)
        if (g->hp->modules.data[i]->requested && g->hp->modules.data[i]->version)
            return g->hp->modules.data[i]->version;
    return "0.0.0";
}

/* Writes the member of "exports" for the file NAME + SUFFIX + ".js". */
static void write_entry_point(WGen *g, Out *o, const char *key, const char *name,
                              const char *suffix)
{
    out_printf(o, "    \"%s\": {\n", key);
    if (!*suffix)
        out_printf(o, "      \"require\": \"./%s.cjs\",\n", name);
    if (g->options->beside & BESIDE_DTS)
        out_printf(o, "      \"types\": \"./%s%s.d.ts\",\n", name, suffix);
    out_printf(o, "      \"default\": \"./%s%s.js\"\n    },\n", name, suffix);
}

/* Writes package.json. npm requires names in lower case and without dots. "main" is for tools that
   do not read "exports". */
static void write_package(WGen *g, const char *name, EmitFiles *files)
{
    Out o = {0}, id = {0};
    for (const char *p = name; *p; p++)
        out_char(&id, *p == '.' || *p == '_' ? '-' : (char)(*p >= 'A' && *p <= 'Z' ? *p | 32 : *p));
    out_printf(&o,
               "{\n  \"name\": \"%s\",\n  \"version\": \"%s\",\n  \"type\": \"module\",\n"
               "  \"sideEffects\": false,\n  \"main\": \"./%s.cjs\",\n  \"exports\": {\n",
               g->options->package ? g->options->package
               : id.data           ? id.data
                                   : "module",
               version(g), name);
    out_free(&id);
    write_entry_point(g, &o, ".", name, "");
    write_entry_point(g, &o, "./loader", name, ".loader");
    out_printf(&o, "    \"./%s.wasm\": \"./%s.wasm\"\n  },\n  \"files\": [\n    \"dol\",\n", name,
               name);
    out_printf(&o, "    \"%s.js\",\n    \"%s.cjs\",\n    \"%s.loader.js\",\n", name, name, name);
    if (g->options->beside & BESIDE_DTS)
        out_printf(&o, "    \"%s.d.ts\",\n    \"%s.d.cts\",\n    \"%s.loader.d.ts\",\n", name, name,
                   name);
    out_printf(&o, "    \"%s.wasm\"\n  ],\n  \"engines\": {\n    \"node\": \">=18\"\n  }\n}\n",
               name);
    wasm_add_file(wasm_api(g), files, "package.json", &o);
}

void wasm_package(WGen *g, const char *name, EmitFiles *files)
{
    write_main(g, name, files);
    write_common_js(g, name, files);
    write_loader(g, name, files);
    for (const EmitFile *f = js_files; f->path; f++)
        vec_push(g->arena, files,
                 ((EmitFile){arena_printf(g->arena, "dol/%s", f->path), f->bytes, f->len}));
    write_package(g, name, files);
}
