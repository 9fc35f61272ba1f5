/* Reads JSON into values of known type. There is a fast path for JSON as programs write it: fields
   in the order of the type, strings without escapes, and numbers of at most nineteen digits. */
#include "micros.h"
#include "reader.h"

/* ---- scalars ---- */

static bool looks_like_integer(dol_String s)
{
    size_t sign = s.len && *s.data == '-', i = sign;
    while (i < s.len && s.data[i] >= '0' && s.data[i] <= '9')
        i++;
    return i == s.len && i > sign;
}

bool dol_read_quoted_integer(Reader *r, const dol_Type *type, dol_String text, const char *at,
                             void *out)
{
    if (dol_read_scalar(type, text, out))
        return true;
    return looks_like_integer(text) ? dol_fail_range(r, at, type)
                                    : dol_fail(r, DOL_ISSUE_TYPE, at, "expected ", type->name);
}

/* Floats may be quoted only if they are special, such as "NaN". 64-bit integers may be quoted
   because many JSON implementations would otherwise round them. */
static bool read_quoted_number(Reader *r, const dol_Type *type, const char *wanted, void *out)
{
    const char *at = r->p;
    dol_String text;
    if (r->strict)
        return dol_fail_type(r, at, "expected ", type->name, wanted);
    if (!dol_scan_string(r, &text))
        return false;
    if (type->kind <= DOL_KIND_U64 && type->size == 8)
        return dol_read_quoted_integer(r, type, text, at, out);
    return (type->kind > DOL_KIND_U64 && !dol_is_number(text.data, text.len) &&
            dol_read_scalar(type, text, out)) ||
           dol_fail_type(r, at, "expected ", type->name, wanted);
}

bool dol_convert_number(Reader *r, const dol_Type *type, dol_String text, const char *at, void *out)
{
    if (type->kind > DOL_KIND_U64)
        return dol_read_scalar(type, text, out) || dol_fail_range(r, at, type);
    Whole whole = dol_read_scaled(type, text, 0, out);
    if (whole == WHOLE_FRACTION)
        return dol_fail(r, DOL_ISSUE_TYPE, at, "expected an integer, found a fraction", "");
    return whole == WHOLE_FITS || dol_fail_range(r, at, type);
}

static DOL_APART bool read_unusual_number(Reader *r, const dol_Type *type, void *out)
{
    bool integer = type->kind <= DOL_KIND_U64;
    const char *at = r->p, *wanted = integer ? "an integer" : "a number";
    if (dol_is_at(r, '"'))
        return read_quoted_number(r, type, wanted, out);
    dol_String text = dol_scan_number(r);
    if (!dol_is_number(text.data, text.len))
        return dol_fail_type(r, at, "expected ", type->name, wanted);
    if (dol_has_extra_zero(text.data, text.len))
        return dol_fail(r, DOL_ISSUE_SYNTAX, at, "a number does not start with 0", "");
    return dol_convert_number(r, type, text, at, out);
}

static DOL_APART bool read_decimal(Reader *r, const dol_Type *type, void *out)
{
    bool is_quoted = dol_is_at(r, '"');
    const char *at = r->p;
    dol_String text = is_quoted ? dol_str("") : dol_scan_number(r);
    if (is_quoted && !dol_scan_string(r, &text))
        return false;
    if (!is_quoted && dol_has_extra_zero(text.data, text.len))
        return dol_fail(r, DOL_ISSUE_SYNTAX, at, "a number does not start with 0", "");
    switch (dol_read_micros(text.data, text.len, out)) {
    case MICROS_EXACT:
        return is_quoted || dol_micros_fit_double(*(int64_t *)out) ||
               dol_fail(r, DOL_ISSUE_RANGE, at, DOL_MICROS_NEED_QUOTES, "");
    case MICROS_INEXACT:
        return dol_fail(r, DOL_ISSUE_RANGE, at, "must have at most 6 decimal places", "");
    case MICROS_TOO_LARGE: return dol_fail_range(r, at, type);
    case MICROS_MALFORMED: break;
    }
    return dol_fail_type(r, at, "expected ", type->name, "a decimal number");
}

/* Reads an integer of a few digits that comes next, without a sign or white space. Most numbers
   have this form. Returns false, and reads nothing, for anything else. */
static inline bool accept_natural(Reader *r, const dol_Type *type, void *out)
{
    enum { MAX_DIGITS = 18 };
    const char *from = r->p, *p = from, *end = r->end;
    uint64_t v = 0;
    for (; p < end && *p >= '0' && *p <= '9'; p++)
        v = v * 10 + (uint64_t)(*p - '0');
    unsigned bits = type->size * 8u - (type->kind <= DOL_KIND_I64);
    if (p == from || p - from > MAX_DIGITS || (*from == '0' && p - from > 1) || p == end ||
        (*p != ',' && *p != '}' && *p != ']') || v >> 1 >> (bits - 1))
        return false;
    dol_store_bits(type, v, out);
    r->p = p;
    return true;
}

/* Like dol_read_part, with shortcuts for the most common types. */
static inline bool read_inner(Reader *r, const dol_Type *type, void *out)
{
    if (type->kind >= DOL_KIND_I8 && type->kind <= DOL_KIND_U64 && accept_natural(r, type, out))
        return true;
    if (type->kind == DOL_KIND_STRING && !r->report)
        return dol_read_string(r, out);
    return dol_read_part(r, type, out);
}

static inline bool read_number(Reader *r, const dol_Type *type, void *out)
{
    dol_skip_space(r);
    const char *behind = dol_read_quick(type, r->p, r->end, out);
    if (!behind)
        return read_unusual_number(r, type, out);
    r->p = behind;
    return true;
}

static bool read_bool(Reader *r, void *out)
{
    bool yes = dol_accept_word(r, "true");
    *(bool *)out = yes;
    return yes || dol_accept_word(r, "false") ||
           dol_fail_type(r, r->p, "expected true or false", "", "true or false");
}

static DOL_APART bool read_char(Reader *r, void *out)
{
    dol_skip_space(r);
    const char *at = r->p;
    dol_String s;
    return dol_scan_string(r, &s) &&
           ((s.len && dol_utf8_decode(s.data, s.len, out) == s.len) ||
            dol_fail(r, DOL_ISSUE_TYPE, at, "expected one character", ""));
}

/* ---- objects ---- */

/* An object whose members are being read into fields. */
typedef struct Object {
    const dol_Field *fields;
    uint32_t count;
    bool open, has_tag; /* `has_tag` is set once the tag of an enumeration has been read */
    char *out;
    const char *at;
    uint64_t *seen; /* a bit for each field that has been read */
    Entries *extra; /* for each field that is a rest map; NULL until there is an undeclared key */
    Step step;
} Object;

/* Reads the key of `f` if it comes next, without escapes. */
static inline bool accept_key(Reader *r, const dol_Field *f)
{
    const char *p = r->p;
    size_t n = f->key_len;
    if ((size_t)(r->end - p) < n + 2 || *p != '"' || p[n + 1] != '"' ||
        f->flags & (DOL_REST | DOL_ESCAPED) || !dol_same_bytes(p + 1, f->key, n))
        return false;
    r->p = p + n + 2;
    return true;
}

/* Returns the index of the field with this key, or o->count. The search begins at `next`. */
static uint32_t find_key(const Object *o, dol_String key, uint32_t next)
{
    for (uint32_t n = 0, i = next; n < o->count; n++, i++) {
        i = i == o->count ? 0 : i;
        const dol_Field *f = &o->fields[i];
        if (f->key_len == key.len && !(f->flags & DOL_REST) &&
            dol_same_bytes(f->key, key.data, key.len))
            return i;
    }
    return o->count;
}

static bool is_seen(const Object *o, uint32_t i)
{
    return o->seen[i / 64] >> (i % 64) & 1;
}

static bool skip_member(Reader *r)
{
    return dol_expect(r, ':') && dol_skip_value(r);
}

/* Fails for a member whose key is at `at`. Such an error leaves the record complete. */
static bool reject_member(Reader *r, dol_IssueCode code, const char *at, const char *text,
                          const char *name)
{
    dol_fail(r, code, at, text, name);
    return dol_goes_on(r) && skip_member(r);
}

/* Returns the first rest map that accepts the key o->step.key, or else the last one, or NULL. */
static const dol_Field *rest_for(Reader *r, const Object *o)
{
    const dol_Field *rest = NULL;
    for (uint32_t i = 0; i < o->count; i++) {
        const dol_Field *f = &o->fields[i];
        if (!(f->flags & DOL_REST))
            continue;
        /* A named type over String has the layout of a string. */
        if (rest && dol_is_valid(r->ctx, r->replay, rest->type->key, &o->step.key))
            break;
        rest = f;
    }
    return rest;
}

static Entries *entries_of(Reader *r, Object *o, const dol_Field *rest)
{
    size_t size = o->count * sizeof *o->extra;
    if (!o->extra)
        o->extra = memset(dol_alloc(r->ctx, size), 0, size);
    Entries *e = &o->extra[rest - o->fields];
    e->type = rest->type;
    return e;
}

/* Reads a member whose key, o->step.key, belongs to no field. */
static DOL_APART bool read_undeclared(Reader *r, Object *o, const char *at)
{
    bool tagged = r->tagged.object == o->at;
    o->step.field = NULL;
    if (tagged && dol_string_equal(o->step.key, dol_str(r->tagged.key))) {
        o->step.kind = STEP_NAME;
        if (o->has_tag)
            return reject_member(r, DOL_ISSUE_DUPLICATE_KEY, at, "duplicate field ", r->tagged.key);
        o->has_tag = true;
        return skip_member(r);
    }
    o->step.kind = STEP_KEY;
    o->step.field = rest_for(r, o);
    if (o->step.field)
        return dol_read_member(r, entries_of(r, o, o->step.field), at);
    if (o->open || (tagged && r->tagged.open))
        return skip_member(r);
    return reject_member(r, DOL_ISSUE_UNKNOWN_KEY, at, "unknown field", "");
}

static DOL_APART bool read_present(Reader *r, const dol_Type *option, char *out)
{
    memset(out, 0, option->size);
    dol_set_tag(option, out, 1);
    return dol_read_part(r, option->elem, out + option->offset);
}

/* Whether a blank input sets a field of a partial gene to its zero value, instead of leaving it as
   it is. */
static bool can_be_cleared(const dol_Type *t)
{
    t = dol_named(t);
    return t->kind == DOL_KIND_OPTION || t->kind == DOL_KIND_STRING;
}

/* Reads one member. Sets *index to its field, or to o->count if no field has received it. On entry,
 *index is the field that is likely to come next. */
static inline bool read_field(Reader *r, Object *o, uint32_t *index)
{
    dol_skip_space(r);
    const char *at = r->p;
    uint32_t i = *index;
    if (!DOL_LIKELY(i < o->count && accept_key(r, &o->fields[i]))) {
        if (!dol_scan_string(r, &o->step.key))
            return false;
        *index = i = find_key(o, o->step.key, i);
        if (i == o->count)
            return read_undeclared(r, o, at);
    }
    const dol_Field *f = &o->fields[i];
    o->step.kind = STEP_FIELD;
    o->step.field = f;
    if (is_seen(o, i)) {
        *index = o->count;
        return reject_member(r, DOL_ISSUE_DUPLICATE_KEY, at, "duplicate field ", f->key);
    }
    if (!dol_expect(r, ':'))
        return false;
    bool is_blank = r->from_strings && dol_skip_blank(r, f);
    if (is_blank && !(f->flags & DOL_OMISSIBLE && can_be_cleared(f->type->elem))) {
        *index = o->count;
        return true;
    }
    o->seen[i / 64] |= UINT64_C(1) << (i % 64);
    if (is_blank) {
        dol_set_tag(f->type, memset(o->out + f->offset, 0, f->type->size), 1);
        return true;
    }
    return f->flags & DOL_OMISSIBLE ? read_present(r, f->type, o->out + f->offset)
                                    : read_inner(r, f->type, o->out + f->offset);
}

/* Fills in a field that the object omits. It gets its default value if it has one, or else None if
   it is an Option. A shallow copy of the default is enough, because defaults are never changed in
   place. */
static bool fill_missing(Reader *r, Object *o, const dol_Field *f)
{
    char *out = o->out + f->offset;
    o->step.kind = STEP_FIELD;
    o->step.field = f;
    if (o->extra && o->extra[f - o->fields].type)
        return dol_finish_entries(r, &o->extra[f - o->fields], out);
    if (!f->absent || f->flags & DOL_REST) {
        memset(out, 0, f->type->size);
        return f->type->kind == DOL_KIND_OPTION || f->flags & DOL_REST ||
               (r->from_strings
                    ? dol_fail(r, DOL_ISSUE_MISSING_KEY, o->at, "is required", "")
                    : dol_fail(r, DOL_ISSUE_MISSING_KEY, o->at, "missing field ", f->key));
    }
    memcpy(out, f->absent, f->type->size);
    return true;
}

static bool fill_all_missing(Reader *r, Object *o, uint64_t *lost)
{
    for (uint32_t i = 0; i < o->count; i++) {
        if (is_seen(o, i) || fill_missing(r, o, &o->fields[i]))
            continue;
        if (!dol_goes_on(r))
            return false;
        r->lost++;
        *lost |= dol_field_bit(i);
    }
    return true;
}

static inline bool read_fields(Reader *r, Object *o)
{
    uint64_t lost = 0;
    uint32_t next = 0, filled = 0;
    for (bool first = true; !dol_closes(r, '}'); first = false) {
        size_t before = r->lost;
        uint32_t i = next;
        if ((!first && !dol_expect(r, ',')) || !read_field(r, o, &i))
            return false;
        if (r->lost != before)
            lost |= dol_field_bit((uint32_t)(o->step.field - o->fields));
        if (i < o->count) {
            filled++;
            next = i + 1;
        }
    }
    if (filled < o->count && !fill_all_missing(r, o, &lost))
        return false;
    r->lost_fields = lost;
    return true;
}

bool dol_read_object(Reader *r, const dol_Field *f, uint32_t count, bool open, char *out)
{
    uint64_t seen = 0;
    Object o; /* not initialised as a whole, because this runs for every object */
    if (!dol_is_at(r, '{'))
        return dol_fail_expected(r, '{');
    o.fields = f;
    o.count = count;
    o.open = open;
    o.has_tag = false;
    o.out = out;
    o.at = r->p;
    o.seen = &seen;
    o.extra = NULL;
    o.step.up = r->path;
    if (count > 64) {
        size_t size = (count + 63u) / 64u * sizeof seen;
        o.seen = memset(dol_alloc(r->ctx, size), 0, size);
    }
    if (!dol_open(r, '{'))
        return false;
    r->path = &o.step;
    bool good = read_fields(r, &o);
    r->path = o.step.up;
    return good;
}

/* Reads a record that is given as a string, which only a Timestamp or a Duration may be. */
static DOL_APART bool read_time(Reader *r, const dol_Type *type, char *out)
{
    bool point = strcmp(type->name, "prelude.Timestamp") == 0;
    if (!point && strcmp(type->name, "prelude.Duration") != 0)
        return dol_fail_expected(r, '{');
    const char *at = r->p;
    dol_String s;
    if (!dol_scan_string(r, &s))
        return false;
    uint64_t *ms = (uint64_t *)(void *)(out + type->fields->offset);
    if (point ? dol_read_point(s.data, s.len, ms) : dol_read_span(s.data, s.len, ms))
        return true;
    const char *problem = !point ? "no duration like \"30s\", \"250ms\", \"1h30m\""
                          : dol_has_long_fraction(s.data, s.len)
                              ? "a Timestamp cannot hold a fraction of a millisecond"
                              : "no time from 1970 on like \"2026-01-31T12:00:00Z\"";
    return dol_fail(r, DOL_ISSUE_TYPE, at, problem, "");
}

/* ---- arrays ---- */

static bool fail_length(Reader *r, uint32_t count)
{
    Text t = {r->ctx, NULL, 0, 0};
    dol_text_u64(&t, count);
    dol_text_add(&t, " values", sizeof " values");
    return dol_fail(r, DOL_ISSUE_TYPE, r->p, "expected an array of ", t.data);
}

bool dol_read_tuple(Reader *r, const dol_Field *f, uint32_t count, char *out)
{
    if (r->report && !dol_has_parts(r, '[', count))
        return fail_length(r, count);
    bool good = dol_open(r, '[');
    Step step = {.up = r->path, .kind = STEP_INDEX};
    r->path = &step;
    for (; good && step.index < count; step.index++, f++) {
        step.field = f;
        good = (!step.index || dol_expect(r, ',')) && dol_read_part(r, f->type, out + f->offset);
    }
    r->path = step.up;
    return good && dol_close(r, ']');
}

static DOL_APART bool read_list(Reader *r, const dol_Type *elem, void *out)
{
    dol_List list = {NULL, 0, 0};
    bool good = dol_open(r, '[');
    Step step = {.up = r->path, .kind = STEP_INDEX};
    r->path = &step;
    for (; good && !dol_closes(r, ']'); step.index++)
        good = (!step.index || dol_expect(r, ',')) &&
               read_inner(r, elem, dol_list_add(r->ctx, &list, elem->size));
    r->path = step.up;
    dol_list_store(out, list);
    return good;
}

/* ---- any type ---- */

void *dol_fill_box(Reader *r, const dol_Type *box, void *out)
{
    dol_List list = {NULL, 0, 0};
    void *item = dol_list_add(r->ctx, &list, dol_unboxed(box)->size);
    dol_list_store(out, list);
    return item;
}

static DOL_APART bool read_strictly(Reader *r, const dol_Type *type, void *out)
{
    r->strict = true;
    bool good = dol_read_shape(r, type, out);
    r->strict = false;
    return good;
}

bool dol_read_shape(Reader *r, const dol_Type *type, void *out)
{
    if (type->flags & DOL_STRICT && !r->strict)
        return read_strictly(r, type, out);
    if (r->from_strings && dol_needs_conversion(r, type))
        return dol_read_converted(r, type, out);
    switch (type->kind) {
    case DOL_KIND_UNIT:
        *(dol_Unit *)out = 0;
        return dol_accept_word(r, "null") || dol_fail_type(r, r->p, "expected null", "", "null");
    case DOL_KIND_BOOL: return read_bool(r, out);
    case DOL_KIND_CHAR: return read_char(r, out);
    case DOL_KIND_I8:
    case DOL_KIND_I16:
    case DOL_KIND_I32:
    case DOL_KIND_I64:
    case DOL_KIND_U8:
    case DOL_KIND_U16:
    case DOL_KIND_U32:
    case DOL_KIND_U64:
    case DOL_KIND_F32:
    case DOL_KIND_F64: return read_number(r, type, out);
    case DOL_KIND_STRING: return dol_read_string(r, out);
    case DOL_KIND_LIST: return read_list(r, type->elem, out);
    case DOL_KIND_SET:
    case DOL_KIND_MAP: return dol_read_keyed(r, type, out);
    case DOL_KIND_RECORD:
        if (type->flags & DOL_DECIMAL)
            return read_decimal(r, type, out);
        if (!dol_is_at(r, '{') && dol_is_at(r, '"'))
            return read_time(r, type, out);
        return dol_read_object(r, type->fields, type->count, type->flags & DOL_OPEN, out);
    case DOL_KIND_NAMED:
        if (type->flags & DOL_BOX)
            return dol_read_part(r, dol_unboxed(type), dol_fill_box(r, type, out));
        return type->flags & DOL_RAW ? dol_scan_raw(r, out)
                                     : dol_read_part(r, type->fields->type, out);
    case DOL_KIND_TUPLE: return dol_read_tuple(r, type->fields, type->count, out);
    case DOL_KIND_ENUM:
    case DOL_KIND_VARIANT: return dol_read_enum(r, type, out);
    case DOL_KIND_OPTION: return dol_read_option(r, type, out);
    case DOL_KIND_RESULT: return dol_read_result(r, type, out);
    case DOL_KIND_FUN: break;
    }
    dol_skip_space(r);
    return dol_fail(r, DOL_ISSUE_TYPE, r->p, "a function cannot be read", "");
}

bool dol_read_checked(Reader *r, const dol_Type *type, void *out)
{
    Report *report = r->report;
    dol_skip_space(r);
    const char *at = r->p;
    uint32_t depth = r->depth, issues = report->count;
    size_t lost = r->lost;
    if (!dol_read_shape(r, type, out)) {
        r->p = at;
        r->depth = depth;
        r->lost++;
        return !report->full && dol_skip_value(r);
    }
    PartsRead parts = {0, report->count != issues};
    if (r->lost != lost)
        parts.lost = type->kind == DOL_KIND_RECORD ? r->lost_fields : UINT64_MAX;
    issues = report->count;
    dol_report_own(report, r->path, type, out, parts);
    if (report->count > issues)
        dol_locate_issues(r, issues, at);
    return !report->full;
}
