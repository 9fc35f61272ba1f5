/* The parts of `@json` that need instantiated types: the constraints of rest maps, and the check of
   recursive untagged enumerations. */
#include "hir/json_type.h"
#include "hir/lower_impl.h"

#include <string.h>

/* ---- rest maps ------------------------------------------------------------------------------- */

/* A rest map within a value, and keys that it must not have. */
typedef struct RestMap {
    HType *owner;
    uint32_t case_; /* if the owner is a variant */
    bool inlined;   /* the map is a field of the case's only payload, not of the case itself */
    uint32_t field;
    const char **keys;
    uint32_t nkeys;
    const uint32_t *earlier; /* the rest maps before it, whose key types must refuse its keys */
    uint32_t nearlier;
} RestMap;

static HExpr *rest_map(Fn *fn, const RestMap *m, Span at)
{
    HExpr *self = hx_local(fn, fn->f->locals.data[0], at);
    if (m->owner->kind == HT_RECORD)
        return hx_field(fn, self, m->field, at);
    HExpr *payload = hx_payload(fn, self, m->case_, m->inlined ? 0 : m->field, at);
    return m->inlined ? hx_field(fn, payload, m->field, at) : payload;
}

/* Turns a string into a key of the type `t`, which is String or a named type over it, without
   checking the constraints of `t`. */
static HExpr *key_of(Fn *fn, HType *t, HExpr *text, Span at)
{
    if (t->kind == HT_STRING)
        return text;
    HExpr *inner = key_of(fn, t->fields.data[0].type, text, at);
    return hx_make(fn, t, &inner, 1, at);
}

static void return_if(Fn *fn, HExpr *cond, bool result, Span at)
{
    Scope outer = fn_enter(fn, &fn_if(fn, cond, at)->if_.then);
    fn_return(fn, hx_bool(fn, result, at), at);
    fn_leave(fn, outer);
}

static void refuse_keys_of_earlier_maps(Fn *fn, const RestMap *m, Span at)
{
    Scope outer;
    HExpr *map = rest_map(fn, m, at), *i = fn_enter_items(fn, map, &outer);
    HExpr *text = hx_prim2(fn, HP_MAP_KEY_AT, map->type->key, map, i, at);
    while (text->type->kind != HT_STRING)
        text = hx_field(fn, text, 0, at);
    for (uint32_t k = 0; k < m->nearlier; k++) {
        RestMap other = *m;
        other.field = m->earlier[k];
        HExpr *key = key_of(fn, rest_map(fn, &other, at)->type->key, hx_clone(fn, text), at);
        HExpr *accepts = hx_holds_all(fn, fn_temp(fn, key), at);
        return_if(fn, accepts ? accepts : hx_bool(fn, true, at), false, at);
    }
    fn_leave(fn, outer);
}

static void run_rest(Lower *lw, Job *job)
{
    const RestMap *m = job->data;
    Span at = job->fn->span;
    Fn fn;
    fn_open(&fn, lw, job->fn, NULL, job->subst);
    if (m->owner->kind == HT_VARIANT) {
        HExpr *self = hx_local(&fn, job->fn->locals.data[0], at);
        return_if(&fn, hx_not(&fn, hx_is(&fn, self, m->case_, at), at), true, at);
    }
    for (uint32_t i = 0; i < m->nkeys; i++) {
        HExpr *map = rest_map(&fn, m, at);
        HExpr *text = hx_str(&fn, m->keys[i], (uint32_t)strlen(m->keys[i]), at);
        HExpr *index = hx_prim2(&fn, HP_MAP_FIND, hir_type(lw->hp, HT_I64), map,
                                key_of(&fn, map->type->key, text, at), at);
        return_if(&fn, hx_binary(&fn, HB_GE, index, hx_i64(&fn, 0, at), at), false, at);
    }
    if (m->nearlier)
        refuse_keys_of_earlier_maps(&fn, m, at);
    fn_return(&fn, hx_bool(&fn, true, at), at);
    fn_close(&fn);
}

static HFunc *rest_fun(Lower *lw, const char *name, RestMap m, Span at)
{
    HFunc *f = hir_func(lw->hp, HF_CONSTRAINT, name, m.owner->module);
    f->owner = m.owner;
    f->result = hir_type(lw->hp, HT_BOOL);
    f->span = at;
    hir_local(lw->hp, f, HL_PARAM, "this", m.owner, at);
    f->nparams = 1;
    RestMap *kept = ARENA_NEW(lw->a, RestMap);
    *kept = m;
    lower_job(lw, f, NULL, (Subst){0}, run_rest, kept);
    return f;
}

static const char *lacks_key_text(Lower *lw, const FieldInfo *f, const char *key)
{
    Out o = {0};
    out_printf(&o, "not %s.contains_key(", f->name->text);
    out_json_string(&o, key, strlen(key));
    out_char(&o, ')');
    const char *text = arena_strndup(lw->a, o.data, o.len);
    out_free(&o);
    return text;
}

static HConstraint rest_constraint(Lower *lw, RestMap m, const FieldInfo *f)
{
    Span at = f->def->span;
    const char *name = arena_printf(lw->a, "%s.json_rest%u_%u", m.owner->name, m.case_, m.field);
    HConstraint c = {.name = f->name->text,
                     .doc = "An undeclared key must differ from the declared keys.",
                     .holds = rest_fun(lw, name, m, at),
                     .span = at};
    c.conjuncts.data = ARENA_ARRAY(lw->a, HConjunct, m.nkeys);
    c.conjuncts.len = m.nkeys;
    for (uint32_t i = 0; i < m.nkeys; i++) {
        RestMap one = m;
        one.keys += i;
        one.nkeys = 1;
        c.conjuncts.data[i] =
            (HConjunct){.text = lacks_key_text(lw, f, m.keys[i]),
                        .message = "an undeclared key must differ from the declared keys",
                        .path = m.inlined ? arena_printf(lw->a, "0.%s", c.name) : c.name,
                        .holds = rest_fun(lw, arena_printf(lw->a, "%s.%u", name, i + 1), one, at),
                        .span = at};
    }
    return c;
}

static HConstraint order_constraint(Lower *lw, RestMap m, const FieldInfo *f)
{
    Span at = f->def->span;
    const char *name = arena_printf(lw->a, "%s.json_order%u_%u", m.owner->name, m.case_, m.field);
    HConstraint c = {.name = JSON_REST_ORDER,
                     .doc = "An undeclared key belongs to the first rest map that accepts it.",
                     .holds = rest_fun(lw, name, m, at),
                     .span = at};
    c.conjuncts.data = ARENA_NEW(lw->a, HConjunct);
    c.conjuncts.len = 1;
    *c.conjuncts.data = (HConjunct){
        .text = arena_printf(lw->a, "no earlier rest map accepts a key of %s", f->name->text),
        .message = "a key must be in the first map that accepts it",
        .path = f->name->text,
        .holds = rest_fun(lw, arena_printf(lw->a, "%s.1", name), m, at),
        .span = at};
    return c;
}

/* Adds the constraints of the rest maps among `fields`, without which a value could not be read
   back. An inlined gene has its own, which lack only the tag. */
static void add_rest(Lower *lw, Constraints *all, RestMap m, const FieldInfo *fields, uint32_t n)
{
    RestMap ordered = m;
    while (m.field < n && !fields[m.field].json_rest)
        m.field++;
    if (m.field == n)
        return;
    uint32_t *earlier = ARENA_ARRAY(lw->a, uint32_t, n);
    ordered.earlier = earlier;
    m.keys = ARENA_ARRAY(lw->a, const char *, n);
    if (m.owner->json.tag)
        m.keys[m.nkeys++] = m.owner->json.tag;
    for (uint32_t i = 0; i < n && !m.inlined; i++)
        if (!fields[i].json_rest)
            m.keys[m.nkeys++] = sema_json_key(&fields[i]);
    for (uint32_t i = 0; i < n; i++) {
        if (!fields[i].json_rest)
            continue;
        m.field = ordered.field = i;
        if (m.nkeys)
            vec_push(lw->a, all, rest_constraint(lw, m, &fields[i]));
        if (ordered.nearlier && !m.inlined)
            vec_push(lw->a, all, order_constraint(lw, ordered, &fields[i]));
        earlier[ordered.nearlier++] = i;
    }
}

void lower_rest_constraints(Lower *lw, Constraints *all, HType *t, Type *closed)
{
    const EnumInfo *e = sema_enum(lw->p, closed);
    const TypeInfo *info = sema_info(closed);
    if (!e)
        add_rest(lw, all, (RestMap){.owner = t}, info->fields.data, info->fields.len);
    for (uint32_t i = 0; e && i < e->variants.len; i++) {
        const VariantInfo *v = &e->variants.data[i];
        RestMap m = {
            .owner = t, .case_ = i, .inlined = t->json.tag && v->is_tuple && v->fields.len};
        const TypeInfo *gene = m.inlined ? sema_info(v->fields.data[0].type) : NULL;
        if (gene)
            add_rest(lw, all, m, gene->fields.data, gene->fields.len);
        else
            add_rest(lw, all, m, v->fields.data, v->fields.len);
    }
}

/* ---- untagged enumerations ------------------------------------------------------------------- */

/* Whether a reader would reach `wanted` from the case `c` without reading anything. */
static bool begins_with(Lower *lw, const HCase *c, const HType *wanted, Map *seen)
{
    if (!c->is_tuple || c->fields.len != 1)
        return false;
    HType *t = json_first_part(c->fields.data[0].type);
    if (t == wanted || !t->json.untagged || map_put(lw->a, seen, map_key(t), t))
        return t == wanted;
    for (uint32_t i = 0; i < t->cases.len; i++)
        if (begins_with(lw, &t->cases.data[i], wanted, seen))
            return true;
    return false;
}

static void check_untagged(Lower *lw, HType *t)
{
    DiagBag *b = lw->s->diags;
    Map seen = {0};
    for (const HCase *c = t->cases.data; c < t->cases.data + t->cases.len; c++) {
        if (!begins_with(lw, c, t, &seen))
            continue;
        Diag *d = diag_add(b, DIAG_JSON_RECURSIVE, t->span, hir_type_spelled(lw->a, t), c->name);
        diag_note(b, d, "reading it would never end; name the variant's field, or add a `tag`");
        return;
    }
}

void lower_check_untagged(Lower *lw)
{
    for (uint32_t i = 0; i < lw->hp->types.len; i++)
        if (lw->hp->types.data[i]->json.untagged)
            check_untagged(lw, lw->hp->types.data[i]);
}
