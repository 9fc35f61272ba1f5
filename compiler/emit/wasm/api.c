#include "emit/wasm/api.h"

#include "emit/layout.h"

#include <string.h>

/* Whether `f` is a function of the standard library that a JavaScript package merely uses. */
static bool is_library_helper(WApi api, const HFunc *f)
{
    if (!(api.options->beside & (BESIDE_JS | BESIDE_DTS)) || api.options->with_main || !f->span.lo)
        return false;
    const SourceFile *file = sources_find(&api.hp->session->sources, f->span.lo);
    return file && file->is_std && !hir_is_requested(api.hp, f->module);
}

bool wasm_is_shown(WApi api, const HFunc *f)
{
    bool selected = !api.options->export_count && !is_library_helper(api, f);
    for (uint32_t i = 0; i < api.options->export_count; i++)
        selected |= strcmp(api.options->exports[i], f->name) == 0;
    return selected && emit_can_export(f);
}

bool wasm_is_listed(WApi api, const HType *t)
{
    return !api.options->export_count && layout_is_public(t) && hir_is_requested(api.hp, t->module);
}

bool wasm_is_state(const HProgram *p, const HType *t)
{
    for (uint32_t i = 0; i < p->systems.len; i++)
        if (p->systems.data[i]->state == t)
            return true;
    return false;
}

void wasm_show_type(WApi api, bool *shown, const HType *t)
{
    if (shown[t->id] || wasm_is_state(api.hp, t)) /* the host sees a system only as a handle */
        return;
    shown[t->id] = true;
    if (t->elem)
        wasm_show_type(api, shown, t->elem);
    if (t->key)
        wasm_show_type(api, shown, t->key);
    for (uint32_t i = 0; i < t->fields.len; i++)
        wasm_show_type(api, shown, t->fields.data[i].type);
    for (uint32_t i = 0; i < t->cases.len; i++)
        for (uint32_t j = 0; j < t->cases.data[i].fields.len; j++)
            wasm_show_type(api, shown, t->cases.data[i].fields.data[j].type);
}

bool wasm_has_name(const HType *t)
{
    return t->kind == HT_RECORD ? t->origin != HR_TUPLE
                                : t->kind == HT_VARIANT && t->variant_origin == HV_ENUM;
}

bool *wasm_shown_types(WApi api)
{
    bool *shown = ARENA_ARRAY(api.hp->arena, bool, api.hp->types.len + 1);
    for (uint32_t i = 0; i < api.hp->funcs.len; i++) {
        const HFunc *f = api.hp->funcs.data[i];
        if (!wasm_is_shown(api, f))
            continue;
        for (uint32_t j = 0; j < f->nparams; j++)
            wasm_show_type(api, shown, f->locals.data[j]->type);
        wasm_show_type(api, shown, f->result);
    }
    for (uint32_t i = 0; i < api.imports->len; i++) {
        const HHost *h = (const HHost *)(uintptr_t)api.imports->entries[i].key;
        for (uint32_t j = 0; j < h->params.len; j++)
            wasm_show_type(api, shown, h->params.data[j].type);
        wasm_show_type(api, shown, h->result);
    }
    return shown;
}

void wasm_add_file(WApi api, EmitFiles *files, const char *path, Out *text)
{
    EmitFile f = {path, arena_strndup(api.hp->arena, text->data ? text->data : "", text->len),
                  text->len};
    vec_push(api.hp->arena, files, f);
    out_free(text);
}
