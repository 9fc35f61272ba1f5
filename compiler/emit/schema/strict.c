/* The subset of JSON Schema for the structured output of language models: what both OpenAI's strict
   mode ("Structured Outputs", section "Supported schemas") and llama.cpp's conversion to a grammar
   (grammars/README.md, section "JSON Schemas → GBNF") accept. */
#include "emit/schema/schema.h"

static bool is_one_of(char c, const char *set)
{
    return c && strchr(set, c);
}

/* Appends the escape `\c`. Returns false if llama.cpp would misread it. */
static bool rewrite_escape(Out *o, char c, bool in_class)
{
    const char *range = c == 'd' ? "0-9" : c == 'w' ? "A-Za-z0-9_" : NULL;
    if (range)
        out_printf(o, in_class ? "%s" : "[%s]", range);
    else if (in_class ? is_one_of(c, "$.*+?(){}|/") : c == '/')
        out_char(o, c);
    else if (is_one_of(c, in_class ? "[]" : "^$.*+?()[]{}|"))
        out_printf(o, "\\%c", c);
    else
        return false;
    return true;
}

/* Returns an equivalent of the valid pattern `p` in the syntax that llama.cpp reads, or NULL. That
   has anchors at both ends and nowhere else, and no lazy quantifiers, named groups, or escapes
   other than of punctuation. */
static Node *portable_pattern(Schema *s, const char *p, size_t len)
{
    if (len < 2 || p[0] != '^' || p[len - 1] != '$')
        return NULL;
    Out o = {.arena = s->arena};
    bool in_class = false;
    out_char(&o, '^');
    for (size_t i = 1, depth = 0; i < len - 1; i++) {
        char c = p[i];
        if (c == '\\') {
            if (++i == len - 1 || !rewrite_escape(&o, p[i], in_class))
                return NULL;
            continue;
        }
        bool opens_group = !in_class && c == '(' && p[i + 1] == '?' && p[i + 2] == ':';
        bool is_modified = is_one_of(c, "*+?}(") && p[i + 1] == '?' && !opens_group;
        if ((unsigned char)c < ' ' ||
            (!in_class && (is_one_of(c, "^$") || is_modified || (c == '|' && !depth))))
            return NULL;
        out_char(&o, c);
        i += opens_group ? 2 : 0;
        if (!in_class && is_one_of(c, "()"))
            depth = c == '(' ? depth + 1 : depth - 1;
        in_class = in_class ? c != ']' : c == '[';
    }
    out_char(&o, '$');
    return node_string(s->arena, o.data);
}

Node *strict_keyword(Schema *s, const char *keyword, Node *value)
{
    static const char *const allowed[] = {
        "const",      "enum",      "minimum",   "maximum",  "exclusiveMinimum", "exclusiveMaximum",
        "multipleOf", "minLength", "maxLength", "minItems", "maxItems"};
    if (strcmp(keyword, "pattern") == 0)
        return portable_pattern(s, value->text, value->len);
    for (size_t i = 0; i < sizeof allowed / sizeof *allowed; i++)
        if (strcmp(keyword, allowed[i]) == 0)
            return value;
    return NULL;
}

static bool is_declared(const HType *t)
{
    return (t->kind == HT_RECORD || t->kind == HT_VARIANT) && t->module[0] && !t->json.raw;
}

/* Returns the name of the field or the case of the declared type `owner` in which `part` is. */
static const char *member_name(Schema *s, const Part *owner, const Part *part)
{
    const HType *t = owner->type;
    const char *name = hir_type_spelled(s->arena, t);
    if (part == owner || (t->kind == HT_RECORD && t->origin == HR_NAMED))
        return name;
    while (part->parent != owner)
        part = part->parent;
    return t->kind == HT_RECORD
               ? arena_printf(s->arena, "%s.%s", name, t->fields.data[part->step].name)
               : arena_printf(s->arena, "%s::%s", name, t->cases.data[part->step >> 32].name);
}

void strict_refuse(Schema *s, Subject v, const char *what, const char *remedy)
{
    if (!s->strict || !v.typed)
        return;
    const Part *owner = v.part;
    while (owner->parent && !is_declared(owner->type))
        owner = owner->parent;
    /* Fields have no locations of their own, so each declaration gets one error. */
    DiagBag *diags = s->program->session->diags;
    Diag *d = map_get(&s->errors, map_key(owner->type));
    if (!d) {
        d = diag_add(diags, DIAG_SCHEMA_STRICT, owner->type->span,
                     hir_type_spelled(s->arena, owner->type));
        map_put(s->arena, &s->errors, map_key(owner->type), d);
    }
    const char *place = is_declared(owner->type) ? member_name(s, owner, v.part) : "the root";
    diag_note(diags, d, "`%s` holds %s; %s", place, what, remedy);
}
