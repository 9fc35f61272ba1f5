/* Reads JSON and reports errors with their location. There is a fast path for JSON as programs
   write it: fields in the order of the type, strings without escapes, and numbers of at most
   nineteen digits. The slow path reads everything else and reports all errors. */
#include "dol_inner.h"

enum { NESTING = DOL_JSON_NESTING };

typedef struct Reader {
    dol_Context *ctx;
    const char *start, *p, *end;
    uint32_t depth; /* number of open brackets */
} Reader;

DOL_NORETURN DOL_COLD static void fail(Reader *r, const char *place, const char *message)
{
    uint64_t line = 1, column = 1;
    for (const char *p = r->start; p < place; p++) {
        if (*p == '\n') {
            line++;
            column = 1;
        } else if (((unsigned char)*p & 0xC0u) != 0x80) {
            column++;
        }
    }
    Text t = {r->ctx, NULL, 0, 0};
    dol_text_str(&t, "line ");
    dol_text_u64(&t, line);
    dol_text_str(&t, ", column ");
    dol_text_u64(&t, column);
    dol_text_str(&t, ": ");
    dol_text_str(&t, message);
    dol_trap_text(r->ctx, DOL_TRAP_INPUT, "", dol_text_end(&t));
}

DOL_NORETURN DOL_COLD static void fail_type(Reader *r, const char *place, const char *wanted,
                                            const char *name)
{
    Text t = {r->ctx, NULL, 0, 0};
    dol_text_str(&t, wanted);
    dol_text_str(&t, name);
    dol_text_add(&t, "", 1);
    fail(r, place, t.data);
}

static inline void skip_space(Reader *r)
{
    while (r->p < r->end && *r->p <= ' ' &&
           (*r->p == ' ' || *r->p == '\n' || *r->p == '\t' || *r->p == '\r'))
        r->p++;
}

static inline bool take(Reader *r, char c)
{
    skip_space(r);
    if (r->p == r->end || *r->p != c)
        return false;
    r->p++;
    return true;
}

DOL_NORETURN DOL_COLD static void fail_expected(Reader *r, char c)
{
    char message[] = "expected ' '";
    message[10] = c;
    fail(r, r->p, message);
}

static inline void expect(Reader *r, char c)
{
    if (!take(r, c))
        fail_expected(r, c);
}

/* Fails if the nesting is too deep. At the maximum depth, only empty brackets are allowed. */
DOL_COLD static void check_depth(Reader *r)
{
    skip_space(r);
    bool empty = r->p < r->end && (*r->p == ']' || *r->p == '}');
    if (r->depth > NESTING || !empty)
        fail(r, r->p, "nested too deeply");
}

/* Reads an opening bracket and counts the nesting. */
static inline void open(Reader *r, char bracket)
{
    expect(r, bracket);
    if (++r->depth >= NESTING)
        check_depth(r);
}

static inline bool closes(Reader *r, char bracket)
{
    bool here = take(r, bracket);
    r->depth -= here;
    return here;
}

static inline void close(Reader *r, char bracket)
{
    expect(r, bracket);
    r->depth--;
}

static bool take_word(Reader *r, const char *word)
{
    size_t n = strlen(word);
    skip_space(r);
    if ((size_t)(r->end - r->p) < n || memcmp(r->p, word, n) != 0)
        return false;
    r->p += n;
    return true;
}

static dol_Char read_hex4(Reader *r)
{
    dol_Char c = 0;
    for (int i = 0; i < 4; i++) {
        char h = r->p < r->end ? *r->p : '\0';
        unsigned digit = h >= '0' && h <= '9'   ? (unsigned)(h - '0')
                         : h >= 'a' && h <= 'f' ? (unsigned)(h - 'a') + 10u
                         : h >= 'A' && h <= 'F' ? (unsigned)(h - 'A') + 10u
                                                : 16u;
        if (digit > 15u)
            fail(r, r->p, "expected four hexadecimal digits");
        c = c << 4 | digit;
        r->p++;
    }
    return c;
}

static void read_escape(Reader *r, Text *t)
{
    static const char letters[] = "bfnrt\"\\/", meanings[] = "\b\f\n\r\t\"\\/";
    char c = r->p < r->end ? *r->p++ : '\0';
    const char *hit = c ? strchr(letters, c) : NULL;
    if (hit) {
        dol_text_add(t, &meanings[hit - letters], 1);
        return;
    }
    if (c != 'u')
        fail(r, r->p, "no such escape");
    const char *place = r->p;
    dol_Char high = read_hex4(r);
    if (high >= 0xD800 && high < 0xDC00 && r->end - r->p >= 2 && r->p[0] == '\\' &&
        r->p[1] == 'u') {
        r->p += 2;
        dol_Char low = read_hex4(r);
        if (low < 0xDC00 || low > 0xDFFF)
            fail(r, place, "half of a surrogate pair");
        high = 0x10000 + ((high - 0xD800) << 10) + (low - 0xDC00);
    } else if (high >= 0xD800 && high < 0xE000) {
        fail(r, place, "half of a surrogate pair");
    }
    dol_text_char(t, high);
}

/* Whether none of the eight bytes at `p` is a quote, a backslash, a control character or non-ASCII.
   All eight are tested at once, as one 64-bit word. */
static inline bool all_plain(const char *p)
{
    const uint64_t ones = UINT64_C(0x0101010101010101);
    uint64_t w;
    memcpy(&w, p, sizeof w);
    uint64_t quote = w ^ (ones * '"'), backslash = w ^ (ones * '\\');
    return !(((quote - ones) | (backslash - ones) | (w - ones * 0x20) | w) & (ones << 7));
}

static inline const char *skip_plain(const char *p, const char *end)
{
    while (end - p >= 8 && all_plain(p))
        p += 8;
    while (p < end && *p >= 0x20 && *p != '"' && *p != '\\' && !(*p & 0x80))
        p++;
    return p;
}

/* Reads a string. The result points into the input, or is newly allocated if the string contains
   escapes. */
static dol_String read_text(Reader *r, bool *is_new)
{
    if (!take(r, '"'))
        fail(r, r->p, "expected a string");
    Text t = {r->ctx, NULL, 0, 0};
    const char *opened = r->p - 1, *from = r->p;
    for (;;) {
        r->p = skip_plain(r->p, r->end);
        if (r->p == r->end)
            fail(r, opened, "the string does not end");
        dol_Char c;
        size_t len = *r->p & 0x80 ? dol_utf8_decode(r->p, (size_t)(r->end - r->p), &c) : 1;
        if (len == 0)
            fail(r, r->p, "not UTF-8");
        if (len == 1 && *r->p < 0x20)
            fail(r, r->p, "control character in a string");
        if (*r->p != '"' && *r->p != '\\') {
            r->p += len;
            continue;
        }
        size_t n = (size_t)(r->p - from);
        bool ends = *r->p++ == '"';
        *is_new = t.len > 0;
        if (ends && !*is_new)
            return (dol_String){from, n};
        dol_text_add(&t, from, n);
        if (ends)
            return dol_text_end(&t);
        read_escape(r, &t);
        from = r->p;
    }
}

static dol_String read_name(Reader *r)
{
    bool is_new;
    return read_text(r, &is_new);
}

static dol_String read_string(Reader *r)
{
    bool is_new;
    dol_String s = read_text(r, &is_new);
    if (!is_new)
        s.data = s.len ? memcpy(dol_alloc(r->ctx, s.len), s.data, s.len) : NULL;
    return s;
}

static void read_value(Reader *r, const dol_Type *type, void *out);

static bool at_number(const Reader *r)
{
    return r->p < r->end && (*r->p == '-' || (*r->p >= '0' && *r->p <= '9'));
}

/* Whether a number of this type may be written in JSON as the quoted string `text`. For floats,
   only special values such as "NaN" may be quoted. 64-bit integers may be quoted because many JSON
   implementations would otherwise round them. */
static bool may_be_text(const dol_Type *type, dol_String text)
{
    bool is_float = type->kind == DOL_KIND_F32 || type->kind == DOL_KIND_F64;
    return is_float ? !dol_is_number(text.data, text.len) : type->size == 8;
}

static void read_number(Reader *r, const dol_Type *type, void *out)
{
    skip_space(r);
    const char *from = r->p, *behind = dol_read_quick(type, from, r->end, out);
    dol_String text;
    if (behind) {
        r->p = behind;
        return;
    }
    bool quoted = r->p < r->end && *r->p == '"';
    if (quoted) {
        text = read_name(r);
        if (!may_be_text(type, text))
            fail_type(r, from, "expected ", type->name);
    } else {
        while (r->p < r->end && (at_number(r) || strchr("+.eE", *r->p)) && *r->p)
            r->p++;
        text = (dol_String){from, (size_t)(r->p - from)};
        if (!dol_is_number(text.data, text.len))
            fail_type(r, from, "expected ", type->name);
        if (dol_has_extra_zero(text.data, text.len))
            fail(r, from, "a number does not start with 0");
    }
    if (!dol_read_scalar(type, text, out))
        fail_type(r, from, "not in the range of ", type->name);
}

static bool has_name(const dol_Field *f, dol_String name)
{
    return f->name_len == name.len && memcmp(f->name, name.data, name.len) == 0;
}

/* Reads a field name and returns the index of that field, or `count` if the type has no such field.
   It tries the field `next` first, since fields usually come in order. */
static uint32_t read_field_name(Reader *r, const dol_Field *f, uint32_t count, uint32_t next)
{
    if (next == count)
        next = 0;
    const dol_Field *likely = count ? &f[next] : NULL;
    if (likely && (size_t)(r->end - r->p) > likely->name_len + 1u && *r->p == '"' &&
        r->p[likely->name_len + 1u] == '"' &&
        memcmp(r->p + 1, likely->name, likely->name_len) == 0) {
        r->p += likely->name_len + 2u;
        return next;
    }
    dol_String name = read_name(r);
    for (uint32_t i = next; i < count; i++)
        if (has_name(&f[i], name))
            return i;
    for (uint32_t i = 0; i < next; i++)
        if (has_name(&f[i], name))
            return i;
    return count;
}

/* A bit set that records which fields of a record have been read. */
typedef struct Seen {
    uint64_t first, *bits;
} Seen;

static bool is_seen(const Seen *s, uint32_t i)
{
    return s->bits[i / 64] >> (i % 64) & 1;
}

/* Fills in the fields that the JSON object omitted. A field gets its default value if it has one,
   or else None if it is an Option. Any other omitted field is an error. A shallow copy of the
   default is enough, because defaults are never changed in place. */
static void fill_missing(Reader *r, const dol_Field *f, uint32_t count, const Seen *seen, char *out,
                         const char *place)
{
    for (uint32_t i = 0; i < count; i++) {
        if (is_seen(seen, i))
            continue;
        if (f[i].absent)
            memcpy(out + f[i].offset, f[i].absent, f[i].type->size);
        else if (f[i].type->kind != DOL_KIND_OPTION)
            fail_type(r, place, "missing field ", f[i].name);
        else
            memset(out + f[i].offset, 0, f[i].type->size);
    }
}

static void read_object(Reader *r, const dol_Field *f, uint32_t count, char *out)
{
    skip_space(r);
    const char *place = r->p;
    Seen seen = {0, &seen.first};
    if (count > 64) {
        size_t size = (count + 63u) / 64u * sizeof *seen.bits;
        seen.bits = memset(dol_alloc(r->ctx, size), 0, size);
    }
    open(r, '{');
    uint32_t n = 0;
    for (uint32_t next = 0; !closes(r, '}'); n++) {
        if (n)
            expect(r, ',');
        skip_space(r);
        const char *at = r->p;
        uint32_t i = read_field_name(r, f, count, next);
        if (i == count)
            fail(r, at, "unknown field");
        if (is_seen(&seen, i))
            fail_type(r, at, "duplicate field ", f[i].name);
        seen.bits[i / 64] |= UINT64_C(1) << (i % 64);
        expect(r, ':');
        read_value(r, f[i].type, out + f[i].offset);
        next = i + 1;
    }
    if (n < count)
        fill_missing(r, f, count, &seen, out, place);
}

/* ---- records; a Timestamp or Duration may also be written as a string ---- */

static bool at_text(Reader *r)
{
    skip_space(r);
    return r->p < r->end && *r->p == '"';
}

static void read_record(Reader *r, const dol_Type *type, char *out)
{
    bool point = at_text(r) && strcmp(type->name, "prelude.Timestamp") == 0;
    bool span = at_text(r) && strcmp(type->name, "prelude.Duration") == 0;
    if (!point && !span) {
        read_object(r, type->fields, type->count, out);
        return;
    }
    const char *at = r->p;
    dol_String s = read_name(r);
    uint64_t *ms = (uint64_t *)(void *)(out + type->fields->offset);
    if (point && !dol_read_point(s.data, s.len, ms))
        fail(r, at, "no time from 1970 on like \"2026-01-31T12:00:00Z\"");
    if (span && !dol_read_span(s.data, s.len, ms))
        fail(r, at, "no duration like \"30s\", \"250ms\", \"1h30m\"");
}

static void read_array_of(Reader *r, const dol_Field *f, uint32_t count, char *out)
{
    open(r, '[');
    for (uint32_t i = 0; i < count; i++) {
        if (i)
            expect(r, ',');
        read_value(r, f[i].type, out + f[i].offset);
    }
    close(r, ']');
}

static void read_list(Reader *r, const dol_Type *type, void *out)
{
    dol_List list = {NULL, 0, 0};
    open(r, '[');
    for (uint32_t n = 0; !closes(r, ']'); n++) {
        if (n)
            expect(r, ',');
        read_value(r, type->elem, dol_list_add(r->ctx, &list, type->elem->size));
    }
    dol_list_store(out, list);
}

static void read_case_name(Reader *r, const dol_Type *type, dol_String name, const char *at,
                           void *out)
{
    for (uint32_t i = 0; i < type->count; i++) {
        if (dol_string_equal(dol_str(type->cases[i].name), name)) {
            dol_set_tag(type, out, i);
            return;
        }
    }
    fail_type(r, at, "no such case of ", type->name);
}

static void read_key(Reader *r, const dol_Type *key, void *out)
{
    key = dol_named(key);
    skip_space(r);
    const char *at = r->p;
    if (key->kind == DOL_KIND_STRING)
        *(dol_String *)out = read_string(r);
    else if (key->kind == DOL_KIND_ENUM)
        read_case_name(r, key, read_name(r), at, out);
    else if (!dol_read_scalar(key, read_name(r), out))
        fail_type(r, at, "not in the range of ", key->name);
}

/* How the entries of a map or the elements of a set are written in JSON. */
typedef struct {
    const dol_Type *key, *value; /* `value` is NULL for a set */
    /* `step` is the size of an entry, and `offset` is the offset of the value within it. */
    size_t step, offset;
    bool object;
} Entries;

static Entries entries_of(const dol_Type *type)
{
    if (type->kind == DOL_KIND_SET)
        return (Entries){type->elem, NULL, type->elem->size, 0, false};
    bool object = dol_key_is_text(type->key) || dol_key_is_integer(type->key);
    return (Entries){type->key, type->elem, type->entry, type->offset, object};
}

/* Reads an entry and returns the position of its key in the text. */
static const char *read_entry(Reader *r, const Entries *e, char *entry)
{
    skip_space(r);
    const char *at = r->p;
    if (!e->value) {
        read_value(r, e->key, entry);
        return at;
    }
    if (e->object) {
        read_key(r, e->key, entry);
        expect(r, ':');
    } else {
        open(r, '[');
        read_value(r, e->key, entry);
        expect(r, ',');
    }
    read_value(r, e->value, entry + e->offset);
    if (!e->object)
        close(r, ']');
    return at;
}

/* Reports that entry number `again` has the same key as an earlier entry. To find its line and
   column, rereads the entries from `start`, the position after the opening bracket. */
DOL_NORETURN static void fail_duplicate(Reader *r, const Entries *e, const char *start,
                                        uint32_t again)
{
    char *entry = dol_alloc(r->ctx, e->step);
    const char *at = start;
    r->p = start;
    for (uint32_t n = 0; n <= again; n++) {
        if (n)
            expect(r, ',');
        at = read_entry(r, e, entry);
    }
    fail(r, at, e->value ? "duplicate key" : "duplicate element");
}

/* Reads a set or map whose entries may be in any order. It sorts them once, at the end. */
static void read_keyed(Reader *r, const dol_Type *type, void *out)
{
    Entries e = entries_of(type);
    dol_List all = {NULL, 0, 0};
    open(r, e.object ? '{' : '[');
    const char *start = r->p;
    for (uint32_t n = 0; !closes(r, e.object ? '}' : ']'); n++) {
        if (n)
            expect(r, ',');
        char *entry = dol_list_add(r->ctx, &all, e.step);
        memset(entry, 0, e.step);
        read_entry(r, &e, entry);
    }
    uint32_t again = dol_list_order(r->ctx, e.key, e.step, &all);
    if (again != UINT32_MAX)
        fail_duplicate(r, &e, start, again);
    dol_list_store(out, all);
}

static void read_variant(Reader *r, const dol_Type *type, char *out)
{
    skip_space(r);
    bool payload = r->p < r->end && *r->p == '{';
    if (payload)
        open(r, '{');
    skip_space(r);
    const char *at = r->p;
    memset(out, 0, type->size);
    read_case_name(r, type, read_name(r), at, out);
    const dol_Case *c = &type->cases[dol_tag_of(type, out)];
    if (payload != (c->count != 0))
        fail_type(r, at,
                  payload ? "this case has no payload: " : "this case has a payload: ", c->name);
    if (!payload)
        return;
    expect(r, ':');
    if (c->named)
        read_object(r, c->fields, c->count, out);
    else if (c->count == 1)
        read_value(r, c->fields->type, out + c->fields->offset);
    else
        read_array_of(r, c->fields, c->count, out);
    close(r, '}');
}

static void read_option(Reader *r, const dol_Type *type, char *out)
{
    memset(out, 0, type->size);
    if (take_word(r, "null"))
        return;
    dol_set_tag(type, out, 1);
    bool wrapped = dol_may_be_null(type->elem);
    if (wrapped) {
        open(r, '{');
        skip_space(r);
        const char *at = r->p;
        if (!dol_string_equal(read_name(r), dol_str("Some")))
            fail(r, at, "expected \"Some\"");
        expect(r, ':');
    }
    read_value(r, type->elem, out + type->offset);
    if (wrapped)
        close(r, '}');
}

static void read_result(Reader *r, const dol_Type *type, char *out)
{
    memset(out, 0, type->size);
    open(r, '{');
    skip_space(r);
    const char *at = r->p;
    dol_String name = read_name(r);
    bool ok = dol_string_equal(name, dol_str("Ok"));
    if (!ok && !dol_string_equal(name, dol_str("Err")))
        fail(r, at, "expected \"Ok\" or \"Err\"");
    dol_set_tag(type, out, !ok);
    expect(r, ':');
    read_value(r, ok ? type->elem : type->key, out + type->offset);
    close(r, '}');
}

static void read_bool(Reader *r, void *out)
{
    bool yes = take_word(r, "true");
    if (!yes && !take_word(r, "false"))
        fail(r, r->p, "expected true or false");
    *(bool *)out = yes;
}

static void read_char(Reader *r, void *out)
{
    skip_space(r);
    const char *at = r->p;
    dol_String s = read_name(r);
    if (!s.len || dol_utf8_decode(s.data, s.len, out) != s.len)
        fail(r, at, "expected one character");
}

static void read_value(Reader *r, const dol_Type *type, void *out)
{
    switch (type->kind) {
    case DOL_KIND_UNIT:
        if (!take_word(r, "null"))
            fail(r, r->p, "expected null");
        *(dol_Unit *)out = 0;
        break;
    case DOL_KIND_BOOL: read_bool(r, out); break;
    case DOL_KIND_CHAR: read_char(r, out); break;
    case DOL_KIND_I8:
    case DOL_KIND_I16:
    case DOL_KIND_I32:
    case DOL_KIND_I64:
    case DOL_KIND_U8:
    case DOL_KIND_U16:
    case DOL_KIND_U32:
    case DOL_KIND_U64:
    case DOL_KIND_F32:
    case DOL_KIND_F64: read_number(r, type, out); break;
    case DOL_KIND_STRING: *(dol_String *)out = read_string(r); break;
    case DOL_KIND_LIST: read_list(r, type, out); break;
    case DOL_KIND_SET:
    case DOL_KIND_MAP: read_keyed(r, type, out); break;
    case DOL_KIND_RECORD: read_record(r, type, out); break;
    case DOL_KIND_NAMED: read_value(r, type->fields->type, out); break;
    case DOL_KIND_TUPLE: read_array_of(r, type->fields, type->count, out); break;
    case DOL_KIND_ENUM:
    case DOL_KIND_VARIANT: read_variant(r, type, out); break;
    case DOL_KIND_OPTION: read_option(r, type, out); break;
    case DOL_KIND_RESULT: read_result(r, type, out); break;
    case DOL_KIND_FUN: fail(r, r->p, "a function cannot be read"); break;
    }
}

/* Returns a reader of the text, which may begin with a byte order mark. */
static Reader reader(dol_Context *ctx, dol_String text)
{
    bool mark = text.len >= 3 && memcmp(text.data, "\xEF\xBB\xBF", 3) == 0;
    const char *start = mark ? text.data + 3 : text.data;
    return (Reader){ctx, start, start, dol_bytes_at(text.data, text.len), 0};
}

static void expect_end(Reader *r)
{
    skip_space(r);
    if (r->p != r->end)
        fail(r, r->p, "expected the end");
}

void dol_json_read(dol_Context *ctx, const dol_Type *type, dol_String text, void *out)
{
    Reader r = reader(ctx, text);
    read_value(&r, type, out);
    expect_end(&r);
}

static void read_args_in_order(Reader *r, const dol_Param *params, uint32_t count, void **args)
{
    expect(r, '[');
    for (uint32_t i = 0; i < count; i++) {
        if (i)
            expect(r, ',');
        args[i] = dol_alloc(r->ctx, params[i].type->size);
        read_value(r, params[i].type, args[i]);
    }
    expect(r, ']');
}

/* Reads the arguments like a record whose fields are the parameters. */
static void read_args_by_name(Reader *r, const dol_Param *params, uint32_t count, void **args)
{
    dol_Field *fields = dol_alloc(r->ctx, (count + 1u) * sizeof *fields);
    uint32_t size = 0;
    for (uint32_t i = 0; i < count; i++) {
        fields[i] = (dol_Field){params[i].name, params[i].type, size,
                                (uint32_t)strlen(params[i].name), NULL};
        size += (params[i].type->size + 7u) & ~7u;
    }
    char *all = dol_alloc(r->ctx, size);
    for (uint32_t i = 0; i < count; i++)
        args[i] = all + fields[i].offset;
    read_object(r, fields, count, all);
}

void dol_json_read_args(dol_Context *ctx, const dol_Param *params, uint32_t count, dol_String text,
                        void **args)
{
    Reader r = reader(ctx, text);
    skip_space(&r);
    if (r.p < r.end && *r.p == '{')
        read_args_by_name(&r, params, count, args);
    else
        read_args_in_order(&r, params, count, args);
    expect_end(&r);
}
