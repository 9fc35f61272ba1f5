/* Emits type descriptors (dol_Type in runtime/dol/dol.h) into the module's static data, each on
 * first use. The member offsets used here are those of dol_Type on wasm32; runtime/wasm/module.h
 * verifies them at compile time. */
#include "emit/wasm/wasm.h"

#include "hir/json_type.h"
#include "hir/order.h"

#include <string.h>

enum { TYPE_SIZE = 56, FIELD_SIZE = 28, CASE_SIZE = 32 };
enum { /* offsets in dol_Type */
       T_NAME = 0,
       T_KIND = 4,
       T_BYTES = 8,
       T_FLAGS = 12,
       T_ENTRY = 16,
       T_OFFSET = 20,
       T_COUNT = 24,
       T_ELEM = 28,
       T_KEY = 32,
       T_FIELDS = 36,
       T_CASES = 40,
       T_CONSTRAINTS = 44,
       T_CONSTRAINED = 48,
       T_LAWS = 52
};

uint32_t wasm_fields(WGen *g, const HField *fields, const uint32_t *offsets, uint32_t n)
{
    if (!n)
        return 0;
    uint32_t rows = wasm_data_space(g, (size_t)n * FIELD_SIZE, 4);
    for (uint32_t i = 0; i < n; i++) {
        uint32_t at = rows + i * FIELD_SIZE;
        uint32_t name = wasm_text(g, fields[i].name, strlen(fields[i].name));
        uint32_t type = wasm_descriptor(g, fields[i].type);
        wasm_put32(g, at, name);
        wasm_put32(g, at + 4, type);
        wasm_put32(g, at + 8, offsets[i]);
        uint32_t absent = fields[i].absent ? wasm_global(g, fields[i].absent) : 0;
        const char *key = json_field_name(&fields[i]);
        wasm_put32(g, at + 12, (uint32_t)strlen(key));
        wasm_put32(g, at + 16, absent);
        wasm_put32(g, at + 20, wasm_text(g, key, strlen(key)));
        wasm_put32(g, at + 24, layout_field_flags(&fields[i]));
    }
    return rows;
}

uint32_t wasm_record_descriptor(WGen *g, const char *name, uint32_t size, bool points,
                                uint32_t fields, uint32_t count)
{
    uint32_t text = wasm_text(g, name, strlen(name));
    uint32_t at = wasm_data_space(g, TYPE_SIZE, 4);
    wasm_put32(g, at + T_NAME, text);
    wasm_put32(g, at + T_KIND, DESC_RECORD);
    wasm_put32(g, at + T_BYTES, size);
    wasm_put32(g, at + T_FLAGS, points ? DESC_POINTS : 0);
    wasm_put32(g, at + T_COUNT, count);
    wasm_put32(g, at + T_FIELDS, fields);
    return at;
}

static uint32_t case_rows(WGen *g, const HType *t)
{
    const Layout *l = wasm_layout(g, t);
    uint32_t rows = wasm_data_space(g, (size_t)t->cases.len * CASE_SIZE, 8);
    for (uint32_t i = 0; i < t->cases.len; i++) {
        const HCase *c = &t->cases.data[i];
        uint32_t at = rows + i * CASE_SIZE, name = wasm_text(g, c->name, strlen(c->name));
        uint32_t fields = wasm_fields(g, c->fields.data, l->payloads[i], c->fields.len);
        wasm_put32(g, at, name);
        wasm_put32(g, at + 4, wasm_text(g, json_case_name(c), strlen(json_case_name(c))));
        wasm_put64(g, at + 8, (uint64_t)c->number);
        wasm_put32(g, at + 16, fields);
        wasm_put32(g, at + 20, c->fields.len);
        uint32_t named = c->fields.len && !c->is_tuple;
        wasm_put32(g, at + 24, named | layout_case_json_types(t, c) << 8);
        wasm_put32(g, at + 28, t->json.tag ? wasm_text(g, t->json.tag, strlen(t->json.tag)) : 0);
    }
    return rows;
}

/* Fills in the members `elem`, `key`, `offset` and `entry` of the descriptor at address `at`. They
 * describe the contents of a collection, an Option or a Result. */
static void put_held(WGen *g, const HType *t, uint32_t at)
{
    HType *elem = t->elem, *key = t->key;
    if (t->kind == HT_VARIANT && t->variant_origin != HV_ENUM) {
        bool option = t->variant_origin == HV_OPTION;
        elem = t->cases.data[option].fields.data[0].type;
        key = option ? NULL : t->cases.data[1].fields.data[0].type;
        wasm_put32(g, at + T_OFFSET, wasm_layout(g, t)->payloads[option][0]);
    }
    uint32_t e = elem ? wasm_descriptor(g, elem) : 0, k = key ? wasm_descriptor(g, key) : 0;
    wasm_put32(g, at + T_ELEM, e);
    wasm_put32(g, at + T_KEY, k);
    if (t->kind == HT_MAP) {
        wasm_put32(g, at + T_ENTRY, wasm_layout(g, t)->entry);
        wasm_put32(g, at + T_OFFSET, wasm_layout(g, t)->value);
    }
}

static void put_parts(WGen *g, HType *t, uint32_t at)
{
    const Layout *l = wasm_layout(g, t);
    bool tagged = t->kind == HT_VARIANT && t->variant_origin == HV_ENUM;
    if (t->kind == HT_RECORD) {
        uint32_t fields = wasm_fields(g, t->fields.data, l->offsets, t->fields.len);
        wasm_put32(g, at + T_FIELDS, fields);
        wasm_put32(g, at + T_COUNT, t->fields.len);
    } else if (tagged) {
        uint32_t cases = case_rows(g, t);
        wasm_put32(g, at + T_CASES, cases);
        wasm_put32(g, at + T_COUNT, t->cases.len);
    }
    if (t->constraints.len) {
        uint32_t rows = wasm_constraints(g, t);
        wasm_put32(g, at + T_CONSTRAINTS, rows);
        wasm_put32(g, at + T_CONSTRAINED, t->constraints.len);
    }
}

uint32_t wasm_descriptor(WGen *g, HType *t)
{
    g->uses.float_descriptors |= t->kind == HT_F32 || t->kind == HT_F64;
    const char *own = layout_own_desc(g->hp, t);
    if (own)
        return wasm_runtime_address(g, own);
    uintptr_t known = (uintptr_t)map_get(&g->descriptors, map_key(t));
    if (known)
        return (uint32_t)known;
    const Layout *l = wasm_layout(g, t);
    const char *name = t->name ? t->name : "";
    uint32_t text = wasm_text(g, name, strlen(name)), at = wasm_data_space(g, TYPE_SIZE, 4);
    /* Cache the address before filling in the descriptor, because the type may be recursive. */
    map_put(g->arena, &g->descriptors, map_key(t), (void *)(uintptr_t)at);
    wasm_put32(g, at + T_NAME, text);
    wasm_put32(g, at + T_KIND, layout_desc_kind(&g->layouts, t));
    wasm_put32(g, at + T_BYTES, l->size);
    wasm_put32(g, at + T_FLAGS, layout_desc_flags(&g->layouts, t));
    put_held(g, t, at);
    put_parts(g, t, at);
    const HSystem *lawful = hir_lawful_state(g->hp, t);
    uint32_t laws = lawful ? wasm_laws(g, lawful) : 0;
    wasm_put32(g, at + T_LAWS, laws);
    return at;
}

WExpr wasm_desc(WGen *g, HType *t)
{
    return wasm_i32(g, wasm_descriptor(g, t));
}
