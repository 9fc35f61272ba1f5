/* Transitive properties of types: their definition order and what they contain. */
#include "hir/json_type.h"
#include "hir/order.h"

#include <string.h>

/* An iterator over the types that `type` contains by value. */
typedef struct Parts {
    const HType *type;
    uint32_t case_, field;
} Parts;

static HType *next_part(Parts *it)
{
    const HType *t = it->type;
    if (t->kind == HT_RECORD)
        return it->field < t->fields.len ? t->fields.data[it->field++].type : NULL;
    if (t->kind != HT_VARIANT)
        return NULL;
    while (it->case_ < t->cases.len) {
        const HCase *c = &t->cases.data[it->case_];
        if (it->field < c->fields.len)
            return c->fields.data[it->field++].type;
        it->case_++;
        it->field = 0;
    }
    return NULL;
}

/* Depth-first search with an explicit stack, since chains of by-value types may be long. */
static void define(HProgram *p, HType *start, bool *seen, Parts *stack, HType **out, uint32_t *n)
{
    if (seen[start->id])
        return;
    uint32_t depth = 0;
    seen[start->id] = true;
    stack[depth++] = (Parts){start, 0, 0};
    while (depth) {
        HType *part = next_part(&stack[depth - 1]);
        if (!part)
            out[(*n)++] = p->types.data[stack[--depth].type->id];
        else if (!seen[part->id]) {
            seen[part->id] = true;
            stack[depth++] = (Parts){part, 0, 0};
        }
    }
}

static void order_types(HProgram *p)
{
    uint32_t count = p->types.len, n = 0;
    bool *seen = ARENA_ARRAY(p->arena, bool, count);
    Parts *stack = ARENA_ARRAY(p->arena, Parts, count);
    HType **out = ARENA_ARRAY(p->arena, HType *, count);
    for (uint32_t i = 0; i < count; i++)
        define(p, p->types.data[i], seen, stack, out, &n);
    memcpy(p->types.data, out, count * sizeof *out);
    for (uint32_t i = 0; i < count; i++)
        p->types.data[i]->id = i;
}

static bool take(bool *flag, bool value)
{
    bool changed = value && !*flag;
    *flag |= value;
    return changed;
}

static bool declares_personal(const HType *t)
{
    bool found = false;
    for (uint32_t i = 0; i < t->fields.len; i++)
        found |= t->fields.data[i].personal;
    for (uint32_t i = 0; i < t->cases.len; i++)
        for (uint32_t k = 0; k < t->cases.data[i].fields.len; k++)
            found |= t->cases.data[i].fields.data[k].personal;
    return found;
}

static bool gather(HType *t)
{
    bool changed = take(&t->validated, t->constraints.len > 0);
    changed |= take(&t->has_raw, t->json.raw);
    changed |= take(&t->has_personal, declares_personal(t));
    Parts it = {t, 0, 0};
    for (const HType *part; (part = next_part(&it));) {
        changed |= take(&t->has_personal, part->has_personal);
        changed |= take(&t->has_heap, part->has_heap);
        changed |= take(&t->has_float, part->has_float);
        changed |= take(&t->has_fun, part->has_fun);
        changed |= take(&t->validated, part->validated);
        changed |= take(&t->has_laws, part->has_laws);
        changed |= take(&t->has_raw, part->has_raw);
    }
    const HType *held[2] = {t->elem, t->key};
    for (int i = 0; i < 2; i++) {
        if (!held[i])
            continue;
        changed |= take(&t->has_personal, held[i]->has_personal);
        changed |= take(&t->has_float, held[i]->has_float);
        changed |= take(&t->has_fun, held[i]->has_fun);
        changed |= take(&t->validated, held[i]->validated);
        changed |= take(&t->has_laws, held[i]->has_laws);
        changed |= take(&t->has_raw, held[i]->has_raw);
    }
    return changed;
}

void hir_finish_new_types(HProgram *p, uint32_t first)
{
    for (uint32_t i = 0; i < p->systems.len; i++)
        p->systems.data[i]->state->has_laws |= hir_checked_laws(p->systems.data[i]) > 0;
    /* Types may be recursive through lists, so iterate to a fixpoint. */
    for (bool changed = first < p->types.len; changed;) {
        changed = false;
        for (uint32_t i = first; i < p->types.len; i++)
            changed |= gather(p->types.data[i]);
    }
    for (uint32_t i = first; i < p->types.len; i++) {
        p->has_personal |= p->types.data[i]->has_personal;
        if (p->types.data[i]->json.untagged)
            json_cache_kinds(p->types.data[i]);
    }
}

void hir_finish_types(HProgram *p)
{
    /* order parts before their containers, so that the fixpoint needs few iterations */
    order_types(p);
    hir_finish_new_types(p, 0);
}
