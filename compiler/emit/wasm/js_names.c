/* The names that the JavaScript package exports. */
#include "emit/wasm/js.h"

#include <stdlib.h>
#include <string.h>

static bool is_reserved(const char *s, size_t n)
{
    static const char *const words[] = {
        "break",      "case",    "catch",     "class",    "const",     "continue",   "debugger",
        "default",    "delete",  "do",        "else",     "enum",      "export",     "extends",
        "false",      "finally", "for",       "function", "if",        "import",     "in",
        "instanceof", "new",     "null",      "return",   "super",     "switch",     "this",
        "throw",      "true",    "try",       "typeof",   "var",       "void",       "while",
        "with",       "await",   "yield",     "let",      "static",    "implements", "interface",
        "package",    "private", "protected", "public",   "arguments", "eval",       "any",
        "boolean",    "never",   "number",    "object",   "string",    "symbol",     "undefined",
        "unknown",    "bigint"};
    for (size_t i = 0; i < sizeof words / sizeof *words; i++)
        if (strlen(words[i]) == n && strncmp(words[i], s, n) == 0)
            return true;
    return false;
}

void js_identifier(Out *o, const char *s, size_t n)
{
    if (n && *s >= '0' && *s <= '9')
        out_char(o, '_');
    for (size_t i = 0; i < n; i++) {
        bool letter = (s[i] | 32) >= 'a' && (s[i] | 32) <= 'z';
        if (letter || s[i] == '_' || (s[i] >= '0' && s[i] <= '9'))
            out_char(o, s[i]);
        else if (i + 1 < n && s[i] != ' ')
            out_char(o, '_');
    }
    if (is_reserved(s, n))
        out_char(o, '_');
}

void js_subscripts(Out *o, const char *name)
{
    for (size_t n; *name; name += n + (name[n] == '.')) {
        n = strcspn(name, ".");
        out_char(o, '[');
        out_json_string(o, name, n);
        out_char(o, ']');
    }
}

static int compare_entries(const void *a, const void *b)
{
    return strcmp(((const JsEntry *)a)->name, ((const JsEntry *)b)->name);
}

JsEntries js_entries(WApi api)
{
    JsEntries all = {0};
    for (uint32_t i = 0; i < api.hp->funcs.len; i++) {
        const HFunc *f = api.hp->funcs.data[i];
        if (wasm_is_shown(api, f) && f->kind != HF_SYSTEM)
            vec_push(api.hp->arena, &all, ((JsEntry){f->name, f->module, f->doc, f, NULL}));
    }
    for (uint32_t i = 0; i < api.hp->types.len; i++) {
        const HType *t = api.hp->types.data[i];
        if (wasm_is_listed(api, t) && !t->has_fun && !wasm_is_state(api.hp, t))
            vec_push(api.hp->arena, &all, ((JsEntry){t->name, t->module, t->doc, NULL, t}));
    }
    if (all.len)
        qsort(all.data, all.len, sizeof *all.data, compare_entries);
    return all;
}

/* Whether the package itself exports this name (js/common.d.ts). A module that exports `then` could
   not be imported dynamically, because it would be taken for a promise. */
static bool is_taken(const char *name)
{
    static const char *const names[] = {
        "DolError", "DolInput", "DolIssue",        "DolJson",   "DolResult", "DolSchema",
        "DolTrap",  "Hosts",    "ValidationError", "Violation", "Module",    "free",
        "load",     "restore",  "snapshot",        "then"};
    for (size_t i = 0; i < sizeof names / sizeof *names; i++)
        if (strcmp(names[i], name) == 0)
            return true;
    return false;
}

/* Adds an export for the component of `name` that starts at byte `at`. */
static void add_export(WApi api, JsExports *all, const char *name, size_t at)
{
    size_t n = strcspn(name + at, ".");
    Out id = {.arena = api.hp->arena};
    js_identifier(&id, name + at, n);
    if (id.data && !is_taken(id.data))
        vec_push(api.hp->arena, all,
                 ((JsExport){id.data, arena_strndup(api.hp->arena, name, at + n)}));
}

/* Sorts by name. Among equal names, a module's comes first. */
static int compare_exports(const void *left, const void *right)
{
    const JsExport *a = left, *b = right;
    int order = strcmp(a->name, b->name);
    if (!order)
        order = (strchr(a->node, '.') != NULL) - (strchr(b->node, '.') != NULL);
    return order ? order : strcmp(a->node, b->node);
}

JsExports js_exports(WApi api, const JsEntries *entries)
{
    JsExports all = {0}, unique = {0};
    for (uint32_t i = 0; i < entries->len; i++) {
        const JsEntry *e = &entries->data[i];
        size_t n = strlen(e->module);
        add_export(api, &all, e->name, 0);
        if (hir_is_requested(api.hp, e->module) && strncmp(e->name, e->module, n) == 0 &&
            e->name[n] == '.')
            add_export(api, &all, e->name, n + 1);
    }
    if (all.len)
        qsort(all.data, all.len, sizeof *all.data, compare_exports);
    for (uint32_t i = 0, end; i < all.len; i = end) {
        JsExport first = all.data[i];
        for (end = i + 1; end < all.len && strcmp(all.data[end].name, first.name) == 0;)
            end++;
        if (!strchr(first.node, '.') || strcmp(first.node, all.data[end - 1].node) == 0)
            vec_push(api.hp->arena, &unique, first);
    }
    return unique;
}
