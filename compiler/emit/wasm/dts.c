/* --emit dts: the TypeScript declarations of the JavaScript package. Functions and the objects that
   parse and check types form a tree, `Module`. */
#include "emit/wasm/js.h"

#include "emit/wasm/dts_files.h"

#include <string.h>

/* ---- functions and systems ---- */

static void signature(Out *o, const HFunc *f, const char *arrow)
{
    bool method = f->kind == HF_SYSTEM, muts = false;
    out_char(o, '(');
    for (uint32_t i = method; i < f->nparams; i++) {
        const HLocal *l = f->locals.data[i];
        out_str(o, i > method ? ", " : "");
        if (strcmp(l->name, "this") == 0)
            out_str(o, "self");
        else
            js_identifier(o, l->name, strlen(l->name));
        out_str(o, ": ");
        dts_type(o, l->type, DTS_INPUT);
        muts |= l->kind == HL_REF;
    }
    out_printf(o, ")%s%s", arrow, muts ? "[" : "");
    if (f->result->kind == HT_UNIT)
        out_str(o, "undefined");
    else
        dts_type(o, f->result, DTS_OUTPUT);
    for (uint32_t i = method; i < f->nparams && muts; i++)
        if (f->locals.data[i]->kind == HL_REF) {
            out_str(o, ", ");
            dts_type(o, f->locals.data[i]->type, DTS_OUTPUT);
        }
    out_str(o, muts ? "]" : "");
}

static void declare_system(WApi api, Out *o, const HType *state)
{
    dts_begin(o, state, DTS_OUTPUT, "interface");
    out_str(o, " {\n");
    bool has_free = false;
    for (uint32_t i = 0; i < api.hp->funcs.len; i++) {
        const HFunc *f = api.hp->funcs.data[i];
        if (!wasm_is_shown(api, f) || f->kind != HF_SYSTEM || f->locals.data[0]->type != state)
            continue;
        dts_doc(o, f->doc, 4);
        const char *name = strrchr(f->name, '.') + 1;
        has_free = has_free || strcmp(name, "free") == 0;
        out_str(o, "    ");
        dts_key(o, name);
        signature(o, f, ": ");
        out_char(o, '\n');
    }
    if (!has_free)
        out_str(o, "    /** Releases the system and its state. */\n    free(): void\n");
    out_str(o, "  }\n}\n");
    /* An argument of this type is a state, not a system. */
    dts_begin(o, state, DTS_INPUT, "type");
    out_str(o, " = { [field: string]: unknown }\n}\n");
}

/* ---- the tree ---- */

/* Writes the type of the object for the type of entries[0]. entries[1] to entries[n - 1] are below
   it in the tree; such a function replaces a method of the same name. */
static void schema(Out *o, const JsEntry *entries, uint32_t n)
{
    static const char *const methods[] = {"parse",     "safeParse", "check",
                                          "safeCheck", "stringify", "strings"};
    Out replaced = {0};
    for (uint32_t i = 1; i < n; i++)
        for (size_t j = 0; j < sizeof methods / sizeof *methods; j++)
            if (strcmp(entries[i].name + strlen(entries->name) + 1, methods[j]) == 0)
                out_printf(&replaced, "%s'%s'", replaced.len ? " | " : ", ", methods[j]);
    out_str(o, replaced.len ? "Omit<DolSchema<" : "DolSchema<");
    dts_type(o, entries->type, DTS_INPUT);
    out_str(o, ", ");
    dts_type(o, entries->type, DTS_OUTPUT);
    out_char(o, '>');
    if (replaced.len)
        out_printf(o, "%s>", replaced.data);
    dts_variants(o, entries->type);
    out_free(&replaced);
}

/* Declares `n` entries as nested objects, so that `a.b.f` becomes member `f` of object `b` in
   object `a`. The entries must be sorted by name, and their names must share the first `at`
   bytes. */
static void tree(WApi api, Out *o, const JsEntry *e, uint32_t n, size_t at, unsigned indent)
{
    for (uint32_t count; n; e += count, n -= count) {
        const char *part = e->name + at;
        size_t len = strcspn(part, ".");
        for (count = 1; count < n && strncmp(e[count].name + at, part, len) == 0 &&
                        e[count].name[at + len] == '.';)
            count++;
        bool leaf = part[len] == '\0', inner = !leaf || count > 1;
        if (leaf)
            dts_doc(o, e->doc, indent);
        out_repeat(o, ' ', indent);
        dts_key(o, arena_strndup(api.hp->arena, part, len));
        out_str(o, ": ");
        if (leaf && e->type) {
            schema(o, e, count);
        } else if (leaf) {
            out_str(o, inner ? "(" : "");
            signature(o, e->func, " => ");
            out_str(o, inner ? ")" : "");
        }
        if (inner) {
            out_str(o, leaf ? " & {\n" : "{\n");
            tree(api, o, e + leaf, count - leaf, at + len + 1, indent + 2);
            out_repeat(o, ' ', indent);
            out_char(o, '}');
        }
        out_char(o, '\n');
    }
}

/* ---- host functions ---- */

static const HHost *import_at(WApi api, uint32_t i)
{
    return (const HHost *)(uintptr_t)api.imports->entries[i].key;
}

static void host(Out *o, const HHost *h)
{
    const char *dot = strrchr(h->name, '.');
    dts_doc(o, h->doc, 4);
    out_str(o, "    ");
    dts_key(o, dot ? dot + 1 : h->name);
    out_char(o, '(');
    for (uint32_t j = 0; j < h->params.len; j++) {
        out_str(o, j ? ", " : "");
        js_identifier(o, h->params.data[j].name, strlen(h->params.data[j].name));
        out_str(o, ": ");
        dts_type(o, h->params.data[j].type, DTS_OUTPUT);
    }
    out_str(o, "): ");
    if (h->result->kind == HT_UNIT)
        out_str(o, "void");
    else
        dts_type(o, h->result, DTS_INPUT);
    out_char(o, '\n');
}

static bool is_first_of_module(WApi api, uint32_t i)
{
    for (uint32_t j = 0; j < i; j++)
        if (strcmp(import_at(api, j)->module, import_at(api, i)->module) == 0)
            return false;
    return true;
}

static void hosts(WApi api, Out *o)
{
    out_str(o, "\n/** The functions that the module imports from the host. */\n"
               "export interface Hosts {\n");
    for (uint32_t i = 0; i < api.imports->len; i++) {
        if (!is_first_of_module(api, i))
            continue;
        const char *module = import_at(api, i)->module;
        out_str(o, "  ");
        dts_key(o, module);
        out_str(o, "?: {\n");
        for (uint32_t j = i; j < api.imports->len; j++)
            if (strcmp(import_at(api, j)->module, module) == 0)
                host(o, import_at(api, j));
        out_str(o, "  }\n");
    }
    out_str(o, "}\n");
}

/* ---- the files ---- */

typedef VEC(const HType *) Types;

/* Declares the types that the host can see, and returns them. */
static Types declare_types(WApi api, Out *o, const JsEntries *entries)
{
    Types declared = {0};
    bool *shown = wasm_shown_types(api);
    for (uint32_t i = 0; i < entries->len; i++)
        if (entries->data[i].type)
            wasm_show_type(api, shown, entries->data[i].type);
    for (uint32_t i = 0; i < api.hp->types.len; i++) {
        HType *t = api.hp->types.data[i];
        if (wasm_is_state(api.hp, t)) {
            declare_system(api, o, t);
        } else if (shown[i] && wasm_has_name(t) && !t->json.box) {
            dts_declare(o, t, DTS_OUTPUT);
            dts_declare(o, t, DTS_INPUT);
        } else {
            continue;
        }
        vec_push(api.hp->arena, &declared, t);
    }
    return declared;
}

/* The local name of an item ends with '$', so that it cannot hide a built-in type. That of a module
   must be the name of its namespace. */
static void declare_export(Out *o, const JsExport *e, const Types *declared)
{
    bool is_module = !strchr(e->node, '.');
    for (uint32_t i = 0; i < declared->len; i++) {
        if (strcmp(declared->data[i]->name, e->node) != 0)
            continue;
        out_printf(o, "type %s$ = ", e->name);
        dts_type(o, declared->data[i], DTS_OUTPUT);
        out_char(o, '\n');
        dts_doc(o, declared->data[i]->doc, 0);
    }
    out_printf(o, is_module ? "export const %s: Module" : "declare const %s$: Module", e->name);
    js_subscripts(o, e->node);
    out_char(o, '\n');
    if (!is_module)
        out_printf(o, "export { %s$ as %s }\n", e->name, e->name);
}

static void declare_loader(WApi api, const char *name, EmitFiles *files)
{
    Out o = {0};
    out_printf(&o,
               "// Types of %s.loader.js, made by dolc.\n"
               "export { DolError, DolTrap, ValidationError, free, load, restore, snapshot } "
               "from './%s.js'\n"
               "export type { DolInput, DolIssue, DolJson, DolResult, DolSchema, Hosts, Module } "
               "from './%s.js'\n",
               name, name, name);
    wasm_add_file(api, files, arena_printf(api.hp->arena, "%s.loader.d.ts", name), &o);
}

void wasm_dts(WApi api, const char *name, EmitFiles *files)
{
    Out o = {0};
    out_printf(&o, "// Types of %s.js, made by dolc.\n", name);
    JsEntries entries = js_entries(api);
    Types declared = declare_types(api, &o, &entries);
    out_str(&o, "\nexport interface Module {\n");
    tree(api, &o, entries.data, entries.len, 0, 2);
    out_str(&o, "}\n\n");
    JsExports exports = js_exports(api, &entries);
    for (uint32_t i = 0; i < exports.len; i++)
        declare_export(&o, &exports.data[i], &declared);
    hosts(api, &o);
    out_bytes(&o, dts_files[0].bytes, dts_files[0].len);
    wasm_add_file(api, files, arena_printf(api.hp->arena, "%s.d.ts", name), &o);
    EmitFile for_require = files->data[files->len - 1];
    for_require.path = arena_printf(api.hp->arena, "%s.d.cts", name);
    vec_push(api.hp->arena, files, for_require);
    declare_loader(api, name, files);
}
