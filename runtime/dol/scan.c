/* Reads the tokens of JSON (RFC 8259), and values of unknown type. */
#include "reader.h"

Reader dol_reader(dol_Context *ctx, dol_String text, Replay *replay)
{
    const char *data = text.len ? text.data : "";
    const char *start = text.len >= 3 && memcmp(data, "\xEF\xBB\xBF", 3) == 0 ? data + 3 : data;
    return (Reader){
        .ctx = ctx, .start = start, .p = start, .end = data + text.len, .replay = replay};
}

static bool fail_syntax(Reader *r, const char *at, const char *text)
{
    return dol_fail(r, DOL_ISSUE_SYNTAX, at, text, "");
}

bool dol_check_depth(Reader *r)
{
    dol_skip_space(r);
    bool empty = r->p < r->end && (*r->p == ']' || *r->p == '}');
    return (r->depth <= DOL_JSON_NESTING && empty) || fail_syntax(r, r->p, "nested too deeply");
}

bool dol_accept_word(Reader *r, const char *word)
{
    if (!dol_is_at(r, *word))
        return false;
    size_t n = strlen(word);
    if ((size_t)(r->end - r->p) < n || !dol_same_bytes(r->p, word, n))
        return false;
    r->p += n;
    return true;
}

bool dol_expect_end(Reader *r)
{
    dol_skip_space(r);
    return r->p == r->end || fail_syntax(r, r->p, "expected the end");
}

static bool starts_number(char c)
{
    return c == '-' || (c >= '0' && c <= '9');
}

unsigned dol_json_type_at(const Reader *r, const char *at)
{
    switch (at < r->end ? *at : '\0') {
    case '\0': return 0;
    case 'n': return DOL_JSON_NULL;
    case 't':
    case 'f': return DOL_JSON_BOOLEAN;
    case '"': return DOL_JSON_STRING;
    case '[': return DOL_JSON_ARRAY;
    case '{': return DOL_JSON_OBJECT;
    default: return starts_number(*at) ? DOL_JSON_NUMBER : 0;
    }
}

dol_String dol_scan_number(Reader *r)
{
    const char *from = r->p;
    while (r->p < r->end && (starts_number(*r->p) || (*r->p && strchr("+.eE", *r->p))))
        r->p++;
    return (dol_String){from, (size_t)(r->p - from)};
}

/* ---- strings ---- */

static bool scan_hex4(Reader *r, dol_Char *c)
{
    *c = 0;
    for (int i = 0; i < 4; i++, r->p++) {
        char h = r->p < r->end ? *r->p : '\0';
        unsigned digit = h >= '0' && h <= '9'   ? (unsigned)(h - '0')
                         : h >= 'a' && h <= 'f' ? (unsigned)(h - 'a') + 10u
                         : h >= 'A' && h <= 'F' ? (unsigned)(h - 'A') + 10u
                                                : 16u;
        if (digit > 15u)
            return fail_syntax(r, r->p, "expected four hexadecimal digits");
        *c = *c << 4 | digit;
    }
    return true;
}

static bool scan_escape(Reader *r, Text *t)
{
    static const char letters[] = "bfnrt\"\\/", meanings[] = "\b\f\n\r\t\"\\/";
    char c = r->p < r->end ? *r->p++ : '\0';
    const char *hit = c ? strchr(letters, c) : NULL;
    if (hit) {
        dol_text_add(t, &meanings[hit - letters], 1);
        return true;
    }
    if (c != 'u')
        return fail_syntax(r, r->p, "no such escape");
    const char *place = r->p;
    dol_Char high, low;
    if (!scan_hex4(r, &high))
        return false;
    if (high >= 0xD800 && high < 0xDC00 && r->end - r->p >= 2 && r->p[0] == '\\' &&
        r->p[1] == 'u') {
        r->p += 2;
        if (!scan_hex4(r, &low))
            return false;
        if (low >= 0xDC00 && low <= 0xDFFF)
            high = 0x10000 + ((high - 0xD800) << 10) + (low - 0xDC00);
    }
    if (high >= 0xD800 && high < 0xE000)
        return fail_syntax(r, place, "half of a surrogate pair");
    dol_text_char(t, high);
    return true;
}

/* Tests the eight bytes at `p` at once for a quote, a backslash, a control character or non-ASCII.
   Returns 0 if there is none. Otherwise the lowest set bit is in the least significant such byte.
 */
static inline uint64_t special_bytes(const char *p)
{
    const uint64_t ones = UINT64_C(0x0101010101010101), w = dol_word_at(p);
    uint64_t quote = w ^ (ones * '"'), backslash = w ^ (ones * '\\');
    return ((quote - ones) | (backslash - ones) | (w - ones * 0x20) | w) & (ones << 7);
}

static inline const char *skip_plain(const char *p, const char *end)
{
    const bool little_endian = dol_half_word_at("\1\0\0") == 1;
    for (; end - p >= 8; p += 8) {
        uint64_t special = special_bytes(p);
        if (special && little_endian)
            return p + dol_lowest_bit(special) / 8;
        if (special)
            break;
    }
    while (p < end && *p >= 0x20 && *p != '"' && *p != '\\' && !(*p & 0x80))
        p++;
    return p;
}

/* Reads the rest of the string whose opening quote is at `opened`. */
static DOL_APART bool scan_unusual_string(Reader *r, const char *opened, dol_String *out)
{
    Text t = {r->ctx, NULL, 0, 0};
    for (const char *from = opened + 1;;) {
        r->p = skip_plain(r->p, r->end);
        if (r->p == r->end)
            return fail_syntax(r, opened, "the string does not end");
        dol_Char c;
        size_t len = *r->p & 0x80 ? dol_utf8_decode(r->p, (size_t)(r->end - r->p), &c) : 1;
        if (len == 0)
            return fail_syntax(r, r->p, "not UTF-8");
        if (len == 1 && *r->p < 0x20)
            return fail_syntax(r, r->p, "control character in a string");
        if (*r->p != '"' && *r->p != '\\') {
            r->p += len;
            continue;
        }
        *out = (dol_String){from, (size_t)(r->p - from)};
        bool ends = *r->p++ == '"';
        if (ends && !t.len)
            return true;
        dol_text_add(&t, out->data, out->len);
        *out = dol_text_end(&t);
        if (ends || !scan_escape(r, &t))
            return ends;
        from = r->p;
    }
}

static inline bool scan_string(Reader *r, dol_String *out)
{
    if (!dol_is_at(r, '"'))
        return dol_fail_type(r, r->p, "expected a string", "", "a string");
    const char *opened = r->p, *p = skip_plain(opened + 1, r->end);
    if (!DOL_LIKELY(p < r->end && *p == '"')) {
        r->p = p;
        return scan_unusual_string(r, opened, out);
    }
    *out = (dol_String){opened + 1, (size_t)(p - opened - 1)};
    r->p = p + 1;
    return true;
}

bool dol_scan_string(Reader *r, dol_String *out)
{
    return scan_string(r, out);
}

bool dol_read_string(Reader *r, dol_String *out)
{
    dol_String s = {NULL, 0};
    if (!scan_string(r, &s))
        return false;
    if (!s.len)
        s.data = NULL;
    else if (s.data + s.len == r->p - 1) /* it has no escapes, so it is still in the text */
        s.data = dol_copy_bytes(dol_alloc(r->ctx, s.len), s.data, s.len);
    *out = s;
    return true;
}

/* ---- values of unknown type ---- */

enum { LARGE_VALUE = 64 }; /* bytes; smaller arrays and objects get no Extent */

typedef struct Scan {
    Reader *r;
    Text *compact;     /* receives the value without white space, or is NULL */
    dol_List *extents; /* receives the Extents of large values in ascending order, or is NULL */
} Scan;

static bool scan_value(const Scan *s);

static void emit_token(const Scan *s, const char *token, size_t len)
{
    if (s->compact)
        dol_text_add(s->compact, token, len);
}

static bool scan_punctuation(const Scan *s, char c)
{
    emit_token(s, &c, 1);
    return dol_expect(s->r, c);
}

static bool scan_quoted(const Scan *s)
{
    dol_String text;
    if (!dol_scan_string(s->r, &text))
        return false;
    if (s->compact)
        dol_text_json_string(s->compact, text);
    return true;
}

static bool scan_container(const Scan *s, const char *brackets)
{
    Reader *r = s->r;
    const char *from = r->p;
    uint32_t index = s->extents ? s->extents->len : 0;
    if (s->extents)
        dol_list_add(r->ctx, s->extents, sizeof(Extent));
    if (!dol_open(r, brackets[0]))
        return false;
    emit_token(s, brackets, 1);
    for (bool first = true; !dol_closes(r, brackets[1]); first = false)
        if ((!first && !scan_punctuation(s, ',')) ||
            (*from == '{' && !(scan_quoted(s) && scan_punctuation(s, ':'))) || !scan_value(s))
            return false;
    emit_token(s, brackets + 1, 1);
    if (s->extents && r->p - from < LARGE_VALUE)
        s->extents->len = index;
    else if (s->extents)
        ((Extent *)s->extents->data)[index] = (Extent){from, r->p};
    return true;
}

static bool scan_value(const Scan *s)
{
    Reader *r = s->r;
    dol_skip_space(r);
    const char *from = r->p;
    unsigned type = dol_json_type_at(r, from);
    if (type == DOL_JSON_STRING)
        return scan_quoted(s);
    if (type == DOL_JSON_ARRAY || type == DOL_JSON_OBJECT)
        return scan_container(s, type == DOL_JSON_ARRAY ? "[]" : "{}");
    if (type == DOL_JSON_NUMBER) {
        dol_String text = dol_scan_number(r);
        if (!dol_is_number(text.data, text.len))
            return fail_syntax(r, from, "expected a number");
        if (dol_has_extra_zero(text.data, text.len))
            return fail_syntax(r, from, "a number does not start with 0");
    } else if (!dol_accept_word(r, "null") && !dol_accept_word(r, "true") &&
               !dol_accept_word(r, "false")) {
        return fail_syntax(r, from, "expected a value");
    }
    emit_token(s, from, (size_t)(r->p - from));
    return true;
}

bool dol_scan_raw(Reader *r, dol_String *out)
{
    Text t = {r->ctx, NULL, 0, 0};
    Scan s = {r, &t, NULL};
    bool good = scan_value(&s);
    *out = dol_text_end(&t);
    return good;
}

static void list_extents(Reader *r)
{
    Reader whole = *r;
    whole.p = r->start;
    whole.depth = r->root_depth;
    Scan s = {&whole, NULL, &r->extents};
    r->indexed = true;
    r->malformed = !scan_value(&s);
}

/* Returns the end of the large value at the current position, or NULL. */
static const char *known_end(const Reader *r)
{
    const Extent *e = r->extents.data;
    uint32_t low = 0, high = r->extents.len;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (e[middle].from == r->p)
            return e[middle].to;
        if (e[middle].from < r->p)
            low = middle + 1;
        else
            high = middle;
    }
    return NULL;
}

bool dol_skip_value(Reader *r)
{
    enum { PASSES = 4 }; /* how often the whole text may be skipped without the Extents */
    if (!r->indexed && r->skipped / PASSES > (size_t)(r->end - r->start))
        list_extents(r);
    dol_skip_space(r);
    if (r->malformed)
        return fail_syntax(r, r->p, "the text is not JSON");
    const char *from = r->p, *to = known_end(r);
    if (to) {
        r->p = to;
        return true;
    }
    Scan s = {r, NULL, NULL};
    bool good = scan_value(&s);
    r->skipped += (size_t)(r->p - from);
    return good;
}

/* ---- looking ahead ---- */

/* Reads the container at the current position up to the value of `part`, which may be NULL. Counts
   the parts before it in *n. */
static bool seek_part(Reader *r, const dol_Segment *part, uint32_t *n, const char **found)
{
    bool object = dol_is_at(r, '{');
    if (!dol_open(r, object ? '{' : '['))
        return false;
    for (; !dol_closes(r, object ? '}' : ']'); ++*n) {
        dol_String key = {NULL, 0};
        if ((*n && !dol_expect(r, ',')) ||
            (object && !(dol_scan_string(r, &key) && dol_expect(r, ':'))))
            return false;
        if (part && part->is_index != object &&
            (object ? dol_string_equal(key, part->key) : *n == part->index)) {
            dol_skip_space(r);
            *found = r->p;
            return true;
        }
        if (!dol_skip_value(r))
            return false;
    }
    return true;
}

static bool look_ahead(Reader *r, const dol_Segment *part, uint32_t *n, const char **found)
{
    const char *from = r->p;
    uint32_t depth = r->depth;
    *n = 0;
    *found = NULL;
    bool good = seek_part(r, part, n, found);
    r->p = from;
    r->depth = depth;
    return good;
}

bool dol_find_part(Reader *r, const dol_Segment *part, const char **found)
{
    uint32_t n;
    return look_ahead(r, part, &n, found);
}

bool dol_has_parts(Reader *r, char bracket, uint32_t n)
{
    uint32_t count;
    const char *found;
    return dol_is_at(r, bracket) && look_ahead(r, NULL, &count, &found) && count == n;
}
