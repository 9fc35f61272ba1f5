/* Compares the variants of enumerations. */
#include "breaking/wire.h"

static const Span nowhere = {0, 0};

static bool same_payload(const Comparison *c, const VariantInfo *v, const VariantInfo *w)
{
    if (v->fields.len != w->fields.len || v->is_tuple != w->is_tuple)
        return false;
    for (uint32_t i = 0; i < v->fields.len; i++)
        if (v->fields.data[i].name != w->fields.data[i].name ||
            !same_type(c, v->fields.data[i].type, w->fields.data[i].type))
            return false;
    return true;
}

static Span variant_span(const VariantInfo *v)
{
    return v->def ? v->def->span : nowhere;
}

/* If the tagging has changed, which is reported for the whole enumeration, the variant's JSON is
   not compared. */
static void compare_variant(const Comparison *c, Case old, Case new)
{
    const VariantInfo *v = old.variant, *w = new.variant;
    const Span was = variant_span(v), is = variant_span(w);
    bool comparable = same_tagging(v, w);
    if (v->name != w->name)
        change(c, CHANGE_RENAMED, w->name, was, is, v->name->text);
    if (comparable && written_name(v) && written_name(w) && !same_written_name(v, w))
        change(c, CHANGE_VARIANT_NAME, w->name, was, is,
               arena_printf(c->session->arena, "\"%s\"", written_name(v)));
    change_wire(c, same_payload(c, v, w) ? CHANGE_PAYLOAD_FORM : CHANGE_PAYLOAD,
                comparable ? wire_payloads(c, old, new) : 0, w->name, was, is, NULL);
    for (uint32_t i = 0; i < v->fields.len; i++)
        for (uint32_t k = 0; k < w->fields.len; k++)
            if (v->fields.data[i].name == w->fields.data[k].name)
                compare_personal(c, &v->fields.data[i], &w->fields.data[k]);
    if (v->index != w->index || v->number != w->number)
        change(c, CHANGE_VARIANT_MOVED, w->name, was, is, NULL);
    if (comparable)
        change_wire(c, CHANGE_VARIANT_SHADOWED, wire_shadowing(c, old, new), w->name, was, is,
                    NULL);
}

void compare_enums(Comparison *c, Type *old, Type *new)
{
    const EnumInfo *a = sema_enum(c->before, old), *b = sema_enum(c->after, new);
    bool retagged = false;
    for (uint32_t i = 0; i < a->variants.len; i++) {
        const VariantInfo *v = &a->variants.data[i], *w = variant_counterpart(a, v, b);
        if (w)
            compare_variant(c, (Case){c->before, old, v}, (Case){c->after, new, w});
        else
            change(c, CHANGE_VARIANT_REMOVED, v->name, variant_span(v), nowhere, NULL);
        retagged |= w && !same_tagging(v, w);
    }
    for (uint32_t i = 0; i < b->variants.len; i++) {
        const VariantInfo *w = &b->variants.data[i];
        if (!variant_counterpart(b, w, a))
            change(c, CHANGE_VARIANT_ADDED, w->name, nowhere, variant_span(w), NULL);
    }
    if (retagged)
        change(c, CHANGE_TAGGING, b->def->name, a->def->span, b->def->span, NULL);
}
