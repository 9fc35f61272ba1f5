/* The rule for reading the strings of a query, a form or the environment (dol_decode_strings). */
#include "reader.h"

static bool is_number(const dol_Type *t)
{
    return t->kind >= DOL_KIND_I8 && t->kind <= DOL_KIND_F64;
}

bool dol_needs_conversion(Reader *r, const dol_Type *type)
{
    if (type->kind == DOL_KIND_BOOL && dol_is_at(r, '['))
        return true;
    return (is_number(type) || type->flags & DOL_NUMERIC || type->kind == DOL_KIND_BOOL ||
            type->kind == DOL_KIND_LIST || type->kind == DOL_KIND_SET) &&
           dol_is_at(r, '"');
}

bool dol_skip_blank(Reader *r, const dol_Field *f)
{
    /* A form sends an empty input as the empty string. Only a required text can take that. */
    const dol_Type *t = dol_named(f->type);
    if (t->kind == DOL_KIND_STRING)
        return false;
    /* React Hook Form gives `false` for a group of checkboxes of which none is ticked. */
    return dol_accept_word(r, "\"\"") ||
           ((t->kind == DOL_KIND_LIST || t->kind == DOL_KIND_SET) && dol_accept_word(r, "false"));
}

static bool is_word(dol_String text, const char *lower)
{
    size_t i = 0;
    while (i < text.len && lower[i] &&
           (text.data[i] == lower[i] || (lower[i] >= 'a' && text.data[i] == lower[i] - 'a' + 'A')))
        i++;
    return i == text.len && !lower[i];
}

/* A checkbox sends "on". */
static bool read_bool(Reader *r, dol_String text, const char *at, bool *out)
{
    static const char *const words[] = {"false", "true", "0", "1", "off", "on", "no", "yes"};
    for (size_t i = 0; i < sizeof words / sizeof *words; i++) {
        *out = i % 2;
        if (is_word(text, words[i]))
            return true;
    }
    return dol_fail(r, DOL_ISSUE_TYPE, at, "expected true or false", "");
}

/* A hidden input before a checkbox of the same name sends a value for when it is not ticked. */
static bool read_last_bool(Reader *r, void *out)
{
    bool good = dol_open(r, '[');
    for (bool first = true; good && (first || !dol_closes(r, ']')); first = false) {
        dol_String text;
        const char *at = r->p;
        good = (first || dol_expect(r, ',')) && dol_scan_string(r, &text) &&
               read_bool(r, text, at, out);
    }
    return good;
}

/* A key that is not repeated gives a list one item. */
static bool read_single(Reader *r, const dol_Type *type, void *out)
{
    dol_List list = {NULL, 0, 0};
    Step step = {.up = r->path, .kind = STEP_INDEX};
    if (++r->depth >= DOL_JSON_NESTING) /* a named list can contain itself */
        return dol_fail_expected(r, '[');
    r->path = &step;
    bool good = dol_read_part(r, type->elem, dol_list_add(r->ctx, &list, type->elem->size));
    r->path = step.up;
    r->depth--;
    dol_list_store(out, list);
    return good;
}

bool dol_read_converted(Reader *r, const dol_Type *type, void *out)
{
    const char *at = r->p;
    dol_String text;
    int64_t number;
    if (dol_has_items(type))
        return read_single(r, type, out);
    if (dol_is_at(r, '['))
        return read_last_bool(r, out);
    if (!dol_scan_string(r, &text))
        return false;
    if (type->kind == DOL_KIND_BOOL)
        return read_bool(r, text, at, out);
    if (!dol_is_number(text.data, text.len))
        return dol_fail(r, DOL_ISSUE_TYPE, at, "expected ",
                        type->kind == DOL_KIND_F32 || type->kind == DOL_KIND_F64 ? "a number"
                                                                                 : "an integer");
    if (is_number(type))
        return dol_convert_number(r, type, text, at, out);
    return dol_convert_number(r, &dol_Int64_type, text, at, &number) &&
           dol_select_number(r, type, number, at, out);
}
