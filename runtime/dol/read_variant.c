/* Reads enumerations in their three JSON forms, and Options and Results. */
#include "reader.h"

bool dol_select_case(Reader *r, const dol_Type *type, dol_String name, const char *at, void *out)
{
    for (uint32_t i = 0; i < type->count; i++) {
        if (dol_string_equal(dol_str(type->cases[i].key), name)) {
            dol_set_tag(type, out, i);
            return true;
        }
    }
    return dol_fail_case(r, at, type);
}

static bool read_payload(Reader *r, const dol_Type *type, const dol_Case *c, char *out)
{
    if (c->count == 1 && !c->named)
        return dol_read_part(r, c->fields->type, out + c->fields->offset);
    if (c->named || c->tag)
        return dol_read_object(r, c->fields, c->count, type->flags & DOL_OPEN, out);
    return dol_read_tuple(r, c->fields, c->count, out);
}

/* Reads the start of an object with one member, up to its colon. `wanted` describes the object.
   Sets *at to the position of the key. */
static bool open_wrapper(Reader *r, const char *wanted, Step *step, const char **at)
{
    *step = (Step){.up = r->path, .kind = STEP_NAME};
    if (r->report && !dol_has_parts(r, '{', 1))
        return dol_fail(r, DOL_ISSUE_TYPE, r->p, "expected ", wanted);
    if (!dol_open(r, '{'))
        return false;
    dol_skip_space(r);
    *at = r->p;
    return dol_scan_string(r, &step->key);
}

/* ---- "Case" or {"Case": payload} ---- */

static bool read_external(Reader *r, const dol_Type *type, char *out)
{
    bool payload = dol_is_at(r, '{');
    const char *at = r->p;
    Step step = {0};
    if (payload ? !open_wrapper(r, "a string, or an object with one key", &step, &at)
                : !dol_scan_string(r, &step.key))
        return false;
    if (!dol_select_case(r, type, step.key, at, out))
        return false;
    const dol_Case *c = &type->cases[dol_tag_of(type, out)];
    if (payload != (c->count != 0))
        return dol_fail(
            r, DOL_ISSUE_TYPE, at,
            payload ? "this case has no payload: " : "this case has a payload: ", c->key);
    if (!payload)
        return true;
    r->path = &step;
    bool good = dol_expect(r, ':') && read_payload(r, type, c, out);
    r->path = step.up;
    return good && dol_close(r, '}');
}

/* ---- {"tag": "Case", fields…} ---- */

/* Selects the case that the tag names. The position stays at the start of the object. */
static bool read_tag(Reader *r, const dol_Type *type, char *out)
{
    const char *object = r->p, *at;
    dol_Segment tag = {false, 0, dol_str(dol_tag_key(type))};
    if (!dol_find_part(r, &tag, &at))
        return false;
    Step step = {.up = r->path, .kind = STEP_NAME, .key = tag.key};
    dol_String name;
    r->path = &step;
    r->p = at;
    bool good = at ? dol_scan_string(r, &name) && dol_select_case(r, type, name, at, out)
                   : dol_fail(r, DOL_ISSUE_MISSING_KEY, object, "missing field ", tag.key.data);
    r->path = step.up;
    r->p = object;
    return good;
}

static bool read_tagged(Reader *r, const dol_Type *type, char *out)
{
    if (!dol_is_at(r, '{'))
        return dol_fail_expected(r, '{');
    if (!read_tag(r, type, out))
        return false;
    const dol_Case *c = &type->cases[dol_tag_of(type, out)];
    Tagged outer = r->tagged;
    r->tagged = (Tagged){r->p, c->tag, type->flags & DOL_OPEN};
    bool good = read_payload(r, type, c, out);
    r->tagged = outer;
    return good;
}

/* ---- the payload alone ---- */

static bool read_bare(Reader *r, const dol_Type *type, uint32_t index, char *out)
{
    const dol_Case *c = &type->cases[index];
    const char *at = r->p;
    dol_String name;
    memset(out, 0, type->size);
    dol_set_tag(type, out, index);
    if (c->count)
        return read_payload(r, type, c, out);
    return dol_scan_string(r, &name) &&
           (dol_string_equal(name, dol_str(c->key)) || dol_fail_case(r, at, type));
}

/* Whether the value is a valid one of this case. If not, the position stays the same. */
static bool try_case(Reader *r, const dol_Type *type, uint32_t index, char *out)
{
    const char *at = r->p;
    uint32_t depth = r->depth;
    Report *report = r->report;
    r->report = NULL;
    bool good = read_bare(r, type, index, out) && dol_is_valid(r->ctx, r->replay, type, out);
    r->report = report;
    if (!good) {
        r->p = at;
        r->depth = depth;
    }
    return good;
}

static bool read_untagged(Reader *r, const dol_Type *type, char *out)
{
    dol_skip_space(r);
    unsigned json_type = dol_json_type_at(r, r->p);
    uint32_t candidates = 0, last = 0;
    for (uint32_t i = 0; i < type->count; i++) {
        if (type->cases[i].json_types & json_type) {
            candidates++;
            last = i;
        }
    }
    if (candidates == 0)
        return dol_fail_no_candidate(r, type);
    if (candidates == 1)
        return read_bare(r, type, last, out);
    for (uint32_t i = 0; i < type->count; i++)
        if (type->cases[i].json_types & json_type && try_case(r, type, i, out))
            return true;
    return dol_fail_case(r, r->p, type);
}

bool dol_read_enum(Reader *r, const dol_Type *type, char *out)
{
    if (type->flags & DOL_UNTAGGED)
        return read_untagged(r, type, out);
    memset(out, 0, type->size);
    return dol_tag_key(type) ? read_tagged(r, type, out) : read_external(r, type, out);
}

/* ---- Option and Result ---- */

/* Reads the rest of the object that open_wrapper has begun. */
static bool read_wrapped(Reader *r, const Step *step, const dol_Type *type, char *out)
{
    r->path = step;
    bool good = dol_expect(r, ':') && dol_read_part(r, type, out);
    r->path = step->up;
    return good && dol_close(r, '}');
}

static DOL_APART bool read_some(Reader *r, const dol_Type *type, char *out)
{
    const char *at = r->p;
    Step step;
    if (!open_wrapper(r, "null or {\"Some\": \xE2\x80\xA6}", &step, &at))
        return false;
    if (!dol_string_equal(step.key, dol_str("Some")))
        return dol_fail(r, DOL_ISSUE_TYPE, at, "expected \"Some\"", "");
    return read_wrapped(r, &step, type, out);
}

bool dol_read_option(Reader *r, const dol_Type *type, char *out)
{
    memset(out, 0, type->size);
    if (dol_is_at(r, 'n') && dol_accept_word(r, "null"))
        return true;
    dol_set_tag(type, out, 1);
    return dol_may_be_null(type->elem) ? read_some(r, type->elem, out + type->offset)
                                       : dol_read_part(r, type->elem, out + type->offset);
}

bool dol_read_result(Reader *r, const dol_Type *type, char *out)
{
    const char *at = r->p;
    Step step;
    memset(out, 0, type->size);
    if (!open_wrapper(r, "an object with the one key \"Ok\" or \"Err\"", &step, &at))
        return false;
    bool ok = dol_string_equal(step.key, dol_str("Ok"));
    if (!ok && !dol_string_equal(step.key, dol_str("Err")))
        return dol_fail(r, DOL_ISSUE_NO_VARIANT, at, "expected \"Ok\" or \"Err\"", "");
    dol_set_tag(type, out, !ok);
    return read_wrapped(r, &step, ok ? type->elem : type->key, out + type->offset);
}
