/* Applies the `@json` attributes: gives types their JSON form and members their names, and rejects
   the forms that could not be read back. */
#include "sema/json_attribute.h"

#include <string.h>

bool sema_is_json(const Def *d)
{
    return d && d->kind == DEF_GENE && d->info->kind == GENE_NAMED && d->module &&
           d->module->is_std && strcmp(d->name->text, "Json") == 0 &&
           strcmp(d->module->name->text, "prelude") == 0;
}

bool sema_is_standard(const Type *t, const char *module, const char *name)
{
    const Def *d = t && t->kind == TY_GENE ? t->def : NULL;
    return d && d->module && d->module->is_std && strcmp(d->name->text, name) == 0 &&
           strcmp(d->module->name->text, module) == 0;
}

bool sema_is_decimal(const Type *t)
{
    return sema_is_standard(t, "decimal", "Decimal");
}

const char *sema_json_key(const FieldInfo *f)
{
    return f->json_name ? f->json_name : f->name->text;
}

const char *sema_json_variant(const VariantInfo *v)
{
    return v->json_name ? v->json_name : v->name->text;
}

void guard_json_text(Sema *sm, const Def *d, Span at)
{
    if (!sema_is_json(d) || d->module == sm->scope.module)
        return;
    diag_note(sm->d, diag_add(sm->d, DIAG_JSON_TEXT, at),
              "`Json::parse(text)` makes a value from valid JSON, and `.text()` returns its text");
}

/* ---- names --------------------------------------------------------------------------------- */

/* Returns the name in JSON of a member, or NULL if that is `name`. */
static const char *renamed(Sema *sm, Sym name, const JsonArguments *args, NameStyle style)
{
    const char *text = args->text[JSON_NAME];
    if (!text)
        text = json_styled(sm->a, name->text, style);
    return strcmp(text, name->text) == 0 ? NULL : text;
}

static const char *quoted(Sema *sm, const Def *d)
{
    return arena_printf(sm->a, "`%s`", d->name->text);
}

/* Enters `d` into `taken` under its name in JSON, and reports a clash. */
static void claim(Sema *sm, Map *taken, const char *json_name, Def *d)
{
    uint64_t key = map_key(intern_z(sm->s->names, json_name));
    const Def *other = map_get(taken, key);
    if (!other)
        map_put(sm->a, taken, key, d);
    if (!other || other->name == d->name) /* a name that is declared twice has its own error */
        return;
    Diag *g =
        diag_add(sm->d, DIAG_JSON_CLASH, d->span, quoted(sm, other), quoted(sm, d), json_name);
    diag_peer(sm->d, g, other->span, "declared here");
    diag_note(sm->d, g, "give one of them another name with `@json(\"name\")`");
}

static void conflict(Sema *sm, Span at, const char *what, Span other_at, const char *other,
                     const char *remedy)
{
    diag_peer(sm->d, diag_add(sm->d, DIAG_JSON_CONFLICT, at, what, other), other_at, "%s", remedy);
}

/* ---- fields -------------------------------------------------------------------------------- */

/* Whether `t` is String or a named type over it. */
static bool is_text(Sema *sm, Type *t)
{
    /* The count stops a type that names itself, which has its own error. */
    for (uint32_t i = 0; i < sm->s->limits.nesting; i++) {
        const TypeInfo *info = sema_info(t);
        if (!info || info->kind != GENE_NAMED || sema_is_json(t->def))
            break;
        t = sema_member_type(sm->tt, t, info->fields.data[0].type);
    }
    return t->kind == TY_STRING || is_error(t);
}

static bool check_rest(Sema *sm, const FieldInfo *f, const JsonArguments *args)
{
    Span at = args->at[JSON_REST];
    if (args->at[JSON_NAME].lo)
        conflict(sm, at, "`rest`", args->at[JSON_NAME], "a name",
                 "remove this: the field has no key of its own");
    if (f->decl->value)
        conflict(sm, at, "`rest`", f->decl->value->span, "a default",
                 "remove this: without undeclared keys, the map is empty");
    if (!f->type || is_error(f->type))
        return false;
    if (f->type->kind == TY_MAP && is_text(sm, f->type->args.data[0]))
        return true;
    Diag *d = diag_add(sm->d, DIAG_JSON_REST, f->decl->type ? f->decl->type->span : at,
                       type_name(sm->tt, f->type));
    diag_note(sm->d, d, "`Map<String, Json>` takes any undeclared key with any value");
    return false;
}

static bool check_optional(Sema *sm, const FieldInfo *f, const JsonArguments *args)
{
    Span at = args->at[JSON_OPTIONAL];
    if (f->is_partial && args->at[JSON_REST].lo)
        diag_note(sm->d,
                  diag_add(sm->d, DIAG_JSON_PLACE, args->at[JSON_REST], "`rest`", "a partial gene"),
                  "leave this field out with `#[omit(%s)]`", f->name->text);
    if (f->is_partial || !at.lo || !f->type || is_error(f->type))
        return f->is_partial;
    if (f->type->kind == TY_OPTION && !f->decl->value)
        return true;
    diag_note(sm->d, diag_add(sm->d, DIAG_JSON_PLACE, at, "`optional`", "this field"),
              "the field must be an Option without a default");
    return false;
}

/* Names the fields of one object, and returns whether one of them is a rest map. An inherited field
   is read once for each gene that has it; the diagnostics are not repeated, because they have the
   same location. */
static bool name_fields(Sema *sm, FieldInfo *fields, uint32_t n, NameStyle style)
{
    const FieldInfo *rest = NULL;
    Map taken = {0};
    bool any_renamed = false;
    for (uint32_t i = 0; i < n; i++) {
        FieldInfo *f = &fields[i];
        if (!f->name || !f->decl)
            continue;
        JsonArguments args = json_attribute_read(sm, &f->decl->attrs, JSON_ON_FIELD);
        f->json_optional = check_optional(sm, f, &args);
        f->json_rest = args.at[JSON_REST].lo && !f->is_partial && check_rest(sm, f, &args);
        f->json_name = f->json_rest ? NULL : renamed(sm, f->name, &args, style);
        any_renamed |= f->json_name != NULL;
        f->json_rest_rank = f->json_rest && rest ? rest->json_rest_rank + 1 : 0;
        if (f->json_rest && rest && rest->type->args.data[0]->kind == TY_STRING)
            conflict(sm, args.at[JSON_REST], "`rest`", rest->def->span, "another `rest`",
                     "this field takes every undeclared key; give its keys a type with a rule");
        if (f->json_rest)
            rest = f;
    }
    for (FieldInfo *f = fields; any_renamed && f < fields + n; f++)
        if (f->name && !f->json_rest)
            claim(sm, &taken, sema_json_key(f), f->def);
    return rest != NULL;
}

void copy_json_form(Sema *sm, Def *d, const Def *declared)
{
    TypeInfo *info = d->info;
    info->json = declared->info->json;
    info->json.has_rest = name_fields(sm, info->fields.data, info->fields.len, info->json.style);
}

/* ---- types --------------------------------------------------------------------------------- */

static void apply(JsonForm *form, const JsonArguments *args)
{
    form->open |= args->at[JSON_OPEN].lo != 0;
    form->omit_none |= args->at[JSON_OMIT_NONE].lo != 0;
    form->strict |= args->at[JSON_STRICT].lo != 0;
    form->untagged = args->at[JSON_UNTAGGED].lo != 0;
    form->tag = args->text[JSON_TAG];
    if (args->text[JSON_CASE])
        form->style = json_style_named(args->text[JSON_CASE]);
    if (args->text[JSON_FIELD_CASE])
        form->field_style = json_style_named(args->text[JSON_FIELD_CASE]);
}

/* Applies to `form` the options of the bases of the gene `d`, and then those of `d`, which it
   returns. The count stops a gene that extends itself, which has its own error. */
static JsonArguments apply_inherited(Sema *sm, JsonForm *form, const Def *d, uint32_t depth)
{
    if (d->info->extends && depth < sm->s->limits.nesting)
        apply_inherited(sm, form, d->info->extends->def, depth + 1);
    JsonArguments args = json_attribute_read(sm, d->attrs, JSON_ON_GENE);
    apply(form, &args);
    return args;
}

static void name_variants(Sema *sm, EnumInfo *e, JsonForm *form)
{
    Map taken = {0};
    bool any_renamed = false;
    for (uint32_t i = 0; i < e->variants.len; i++) {
        VariantInfo *v = &e->variants.data[i];
        JsonArguments args = json_attribute_read(sm, &v->decl->attrs, JSON_ON_VARIANT);
        if (form->untagged && v->fields.len && args.at[JSON_NAME].lo)
            diag_note(sm->d,
                      diag_add(sm->d, DIAG_JSON_PLACE, args.at[JSON_NAME], "a name",
                               "an untagged variant with a payload"),
                      "only the payload is written; remove the name");
        v->json_name = v->name ? renamed(sm, v->name, &args, form->style) : NULL;
        any_renamed |= v->json_name != NULL;
        if (!v->is_tuple)
            form->has_rest |= name_fields(sm, v->fields.data, v->fields.len, form->field_style);
    }
    for (uint32_t i = 0; any_renamed && i < e->variants.len; i++) {
        VariantInfo *v = &e->variants.data[i];
        if (v->name && !(form->untagged && v->fields.len))
            claim(sm, &taken, sema_json_variant(v), v->def);
    }
}

/* An enumeration is written as numbers if it has explicit ones, and nothing that needs names. */
static bool has_numbers(Sema *sm, const EnumInfo *e, const JsonForm *form)
{
    bool is_explicit = false;
    Map taken = {0};
    for (uint32_t i = 0; i < e->variants.len; i++) {
        const VariantInfo *v = &e->variants.data[i];
        if (v->fields.len || v->json_name || !v->name || v->is_misnumbered || form->tag ||
            form->untagged)
            return false;
        is_explicit |= v->decl->number != NULL;
    }
    for (uint32_t i = 0; is_explicit && i < e->variants.len; i++)
        claim(sm, &taken, arena_printf(sm->a, "%lld", (long long)e->variants.data[i].number),
              e->variants.data[i].def);
    return is_explicit;
}

static void form_enum(Sema *sm, Def *d)
{
    JsonArguments args = json_attribute_read(sm, d->attrs, JSON_ON_ENUM);
    if (args.at[JSON_TAG].lo && args.at[JSON_UNTAGGED].lo) {
        conflict(sm, args.at[JSON_UNTAGGED], "`untagged`", args.at[JSON_TAG], "`tag`",
                 "remove one of the two");
        args.at[JSON_UNTAGGED].lo = 0;
        args.text[JSON_TAG] = NULL;
    }
    apply(&d->info->json, &args);
    sm->p->has_untagged |= d->info->json.untagged;
    name_variants(sm, d->info->enumeration, &d->info->json);
    d->info->json.numeric = has_numbers(sm, d->info->enumeration, &d->info->json);
}

static void form_record(Sema *sm, Def *d)
{
    TypeInfo *info = d->info;
    Span open = {0, 0};
    if (d->kind == DEF_GENE)
        open = apply_inherited(sm, &info->json, d, 0).at[JSON_OPEN];
    info->json.has_rest = name_fields(sm, info->fields.data, info->fields.len, info->json.style);
    for (uint32_t i = 0; i < info->fields.len; i++) {
        const FieldInfo *f = &info->fields.data[i];
        if (f->json_rest && open.lo)
            conflict(sm, open, "`open`", f->def->span, "`rest`",
                     "this field takes the undeclared keys; remove `open`");
        if (f->json_rest && info->is_projection)
            diag_note(sm->d, diag_add(sm->d, DIAG_JSON_PLACE, d->span, "`rest`", "a projection"),
                      "`%s` would take the keys of the fields that are left out; leave it out too",
                      f->name->text);
        if (f->inline_enum && f->def->parent == d)
            name_variants(sm, f->inline_enum, &(JsonForm){0});
    }
}

static void form_type(Sema *sm, Def *d)
{
    switch (d->info->kind) {
    case GENE_NAMED:
        d->info->json.strict = json_attribute_read(sm, d->attrs, JSON_ON_NAMED).at[JSON_STRICT].lo;
        return;
    case GENE_ENUM: form_enum(sm, d); return;
    case GENE_RECORD: form_record(sm, d); return;
    }
}

/* ---- payloads ------------------------------------------------------------------------------ */

static void check_tag_key(Sema *sm, const VariantInfo *v, const char *tag, const FieldInfo *fields,
                          uint32_t n)
{
    for (uint32_t i = 0; i < n; i++) {
        const FieldInfo *f = &fields[i];
        if (!f->name || f->json_rest || strcmp(sema_json_key(f), tag) != 0)
            continue;
        Diag *d =
            diag_add(sm->d, DIAG_JSON_CLASH, v->def->span, "the tag", quoted(sm, f->def), tag);
        diag_peer(sm->d, d, f->def->span, "declared here");
        diag_note(sm->d, d, "remove the field, because the variant already holds the tag's value");
    }
}

static void check_tagged(Sema *sm, const VariantInfo *v, JsonForm *form)
{
    const char *tag = form->tag;
    if (!v->is_tuple || !v->fields.len) {
        check_tag_key(sm, v, tag, v->fields.data, v->fields.len);
        return;
    }
    Type *t = v->fields.data[0].type;
    if (!t || is_error(t))
        return;
    if (v->fields.len == 1 && t->kind == TY_GENE && t->def->info->kind == GENE_RECORD) {
        check_tag_key(sm, v, tag, t->def->info->fields.data, t->def->info->fields.len);
        form->has_rest |= t->def->info->json.has_rest;
        return;
    }
    Diag *d = diag_add(sm->d, DIAG_JSON_TAGGED, v->def->span, v->name->text, tag);
    diag_note(sm->d, d, "name the fields, as in `%s { value: %s }`, or use one gene with fields",
              v->name->text, type_name(sm->tt, t));
}

static Type *only_payload(const VariantInfo *v)
{
    Type *t = v->is_tuple && v->fields.len == 1 ? v->fields.data[0].type : NULL;
    return t && !is_error(t) ? t : NULL;
}

/* Whether the untagged variant `first` obviously accepts every value of `later`. */
static bool shadows(Sema *sm, const VariantInfo *first, const VariantInfo *later)
{
    Type *t = only_payload(first), *other = only_payload(later);
    if (!t)
        return false;
    if (t == other || sema_is_json(t->def))
        return true;
    return t->kind == TY_STRING &&
           (!later->fields.len || (other && (is_text(sm, other) || sema_is_decimal(other))));
}

static void check_reachable(Sema *sm, const EnumInfo *e, const VariantInfo *v)
{
    for (const VariantInfo *first = e->variants.data; first < v; first++) {
        if (!first->name || !shadows(sm, first, v))
            continue;
        Diag *d =
            diag_add(sm->d, DIAG_JSON_UNREACHABLE, v->def->span, v->name->text, first->name->text);
        diag_peer(sm->d, d, first->def->span, "this is tried first");
        diag_note(sm->d, d,
                  "list the more specific variant first, or give the enumeration a `tag`");
        return;
    }
}

static void check_payloads(Sema *sm, Def *d)
{
    TypeInfo *info = d->info;
    for (uint32_t i = 0; info->enumeration && i < info->enumeration->variants.len; i++) {
        const VariantInfo *v = &info->enumeration->variants.data[i];
        if (v->name && info->json.tag)
            check_tagged(sm, v, &info->json);
        /* A constraint of the enumeration could reject the earlier variant. */
        if (v->name && info->json.untagged && !info->constraints.len)
            check_reachable(sm, info->enumeration, v);
    }
}

static void each_type(Sema *sm, void (*visit)(Sema *sm, Def *d))
{
    for (uint32_t i = 0; i < sm->p->modules.len; i++) {
        const Module *m = sm->p->modules.data[i];
        for (uint32_t k = 0; k < m->defs.len; k++)
            if (m->defs.data[k]->kind == DEF_GENE || m->defs.data[k]->kind == DEF_SYSTEM)
                visit(sm, m->defs.data[k]);
    }
}

void check_json_forms(Sema *sm)
{
    each_type(sm, form_type);
    each_type(sm, check_payloads);
}
