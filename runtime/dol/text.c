/* Writes values as text: numbers and JSON. The bytes are the same in every locale. */
#include "decimal.h"
#include "dol_inner.h"

char *dol_text_grow(Text *t, size_t n)
{
    size_t cap = t->cap * 2 + n + 32;
    char *data = dol_alloc(t->ctx, cap);
    if (t->len)
        memcpy(data, t->data, t->len);
    t->data = data;
    t->cap = cap;
    return data + t->len;
}

void dol_text_add(Text *t, const char *s, size_t n)
{
    if (n == 0)
        return;
    memcpy(dol_text_room(t, n), s, n);
    t->len += n;
}

void dol_text_str(Text *t, const char *s)
{
    dol_text_add(t, s, strlen(s));
}

static void add_char(Text *t, char c)
{
    dol_text_add(t, &c, 1);
}

static void repeat(Text *t, char c, int n)
{
    for (int i = 0; i < n; i++)
        add_char(t, c);
}

void dol_text_u64(Text *t, uint64_t v)
{
    char digits[20];
    size_t at = sizeof digits;
    do {
        digits[--at] = (char)('0' + (char)(v % 10));
        v /= 10;
    } while (v);
    dol_text_add(t, digits + at, sizeof digits - at);
}

void dol_text_i64(Text *t, int64_t v)
{
    if (v < 0)
        add_char(t, '-');
    dol_text_u64(t, v < 0 ? 0 - (uint64_t)v : (uint64_t)v);
}

/* ---- floats: the fewest digits that read back to the same value ---- */

typedef struct Decimal {
    char digits[DOL_DECIMAL_DIGITS];
    int count, exponent; /* number of digits; exponent of the first one */
} Decimal;

static void write_decimal(Text *t, const Decimal *d)
{
    int e = d->exponent, n = d->count;
    if (e < -7 || e > 20) {
        dol_text_add(t, d->digits, 1);
        if (n > 1)
            add_char(t, '.');
        dol_text_add(t, d->digits + 1, (size_t)n - 1);
        add_char(t, 'e');
        dol_text_i64(t, e);
    } else if (e < 0) {
        dol_text_str(t, "0.");
        repeat(t, '0', -e - 1);
        dol_text_add(t, d->digits, (size_t)n);
    } else if (n <= e + 1) {
        dol_text_add(t, d->digits, (size_t)n);
        repeat(t, '0', e + 1 - n);
        dol_text_str(t, ".0");
    } else {
        dol_text_add(t, d->digits, (size_t)e + 1);
        add_char(t, '.');
        dol_text_add(t, d->digits + e + 1, (size_t)(n - e - 1));
    }
}

static void write_float(Text *t, double v, bool single)
{
    if (v != v) {
        dol_text_str(t, "NaN");
        return;
    }
    if (signbit(v))
        add_char(t, '-');
    v = fabs(v);
    if (isinf(v)) {
        dol_text_str(t, "Infinity");
    } else if (!(v > 0)) {
        dol_text_str(t, "0.0");
    } else {
        Decimal d;
        d.count = dol_decimal_write(v, single, d.digits, &d.exponent);
        write_decimal(t, &d);
    }
}

void dol_text_f64(Text *t, double v)
{
    write_float(t, v, false);
}

void dol_text_f32(Text *t, float v)
{
    write_float(t, (double)v, true);
}

/* ---- characters ---- */

size_t dol_utf8_decode(const char *s, size_t n, dol_Char *c)
{
    static const dol_Char least[5] = {0, 0, 0x80, 0x800, 0x10000};
    const unsigned char *p = (const unsigned char *)s;
    if (n == 0)
        return 0;
    size_t len = p[0] < 0x80 ? 1 : p[0] < 0xC2 ? 0 : p[0] < 0xE0 ? 2 : p[0] < 0xF0 ? 3 : 4;
    if (len == 0 || len > n || p[0] > 0xF4)
        return 0;
    *c = len == 1 ? p[0] : p[0] & (0x7Fu >> len);
    for (size_t i = 1; i < len; i++) {
        if ((p[i] & 0xC0u) != 0x80)
            return 0;
        *c = *c << 6 | (p[i] & 0x3Fu);
    }
    bool good = *c >= least[len] && *c <= 0x10FFFF && !(*c >= 0xD800 && *c < 0xE000);
    return good ? len : 0;
}

size_t dol_utf8_encode(dol_Char c, char out[4])
{
    size_t len = c < 0x80 ? 1 : c < 0x800 ? 2 : c < 0x10000 ? 3 : 4;
    static const unsigned char lead[5] = {0, 0, 0xC0, 0xE0, 0xF0};
    for (size_t i = len; i-- > 1; c >>= 6)
        out[i] = (char)(0x80u | (c & 0x3Fu));
    out[0] = (char)(lead[len] | c);
    return len;
}

void dol_text_char(Text *t, dol_Char c)
{
    char bytes[4];
    dol_text_add(t, bytes, dol_utf8_encode(c, bytes));
}

static void write_escaped(Text *t, dol_Char c)
{
    static const char plain[] = "\b\f\n\r\t\"\\", letters[] = "bfnrt\"\\";
    static const char hex[] = "0123456789abcdef";
    const char *hit = c ? strchr(plain, (int)c) : NULL;
    add_char(t, '\\');
    if (hit) {
        add_char(t, letters[hit - plain]);
    } else {
        dol_text_str(t, "u00");
        add_char(t, hex[c >> 4]);
        add_char(t, hex[c & 15u]);
    }
}

void dol_text_json_string(Text *t, dol_String s)
{
    size_t from = 0;
    add_char(t, '"');
    for (size_t i = 0; i < s.len;) {
        dol_Char c = 0;
        size_t len = dol_utf8_decode(s.data + i, s.len - i, &c);
        bool special = len == 0 || c < 0x20 || c == 0x7F || c == '"' || c == '\\';
        if (special) {
            dol_text_add(t, s.data + from, i - from);
            if (len)
                write_escaped(t, c);
            else
                dol_text_str(t, "\xEF\xBF\xBD");
            from = i + (len ? len : 1);
        }
        i += len ? len : 1;
    }
    dol_text_add(t, dol_bytes_at(s.data, from), s.len - from);
    add_char(t, '"');
}

/* ---- JSON ---- */

#define READ(T, p) (*(const T *)(p))

typedef struct Writer {
    Text *out;
    uint32_t depth; /* number of open brackets */
} Writer;

static void write(Writer *w, const dol_Type *type, const void *value);

static void open(Writer *w, char bracket)
{
    add_char(w->out, bracket);
    w->depth++;
}

static void close(Writer *w, char bracket)
{
    add_char(w->out, bracket);
    w->depth--;
}

/* Writes the key of an object member, followed by a colon. */
static void write_name(Writer *w, const char *name)
{
    dol_text_json_string(w->out, dol_str(name));
    add_char(w->out, ':');
}

static void write_fields(Writer *w, const dol_Field *f, uint32_t count, const char *value,
                         bool named)
{
    open(w, named ? '{' : '[');
    for (uint32_t i = 0; i < count; i++) {
        if (i)
            add_char(w->out, ',');
        if (named)
            write_name(w, f[i].name);
        write(w, f[i].type, value + f[i].offset);
    }
    close(w, named ? '}' : ']');
}

static void write_case(Writer *w, const dol_Type *type, const char *value)
{
    const dol_Case *c = &type->cases[dol_tag_of(type, value)];
    if (!c->count) {
        dol_text_json_string(w->out, dol_str(c->name));
        return;
    }
    open(w, '{');
    write_name(w, c->name);
    if (c->count == 1 && !c->named)
        write(w, c->fields->type, value + c->fields->offset);
    else
        write_fields(w, c->fields, c->count, value, c->named);
    close(w, '}');
}

static void write_tagged(Writer *w, const char *name, const dol_Type *type, const char *value)
{
    open(w, '{');
    write_name(w, name);
    write(w, type, value);
    close(w, '}');
}

static void write_option(Writer *w, const dol_Type *type, const char *value)
{
    if (!dol_tag_of(type, value))
        dol_text_str(w->out, "null");
    else if (dol_may_be_null(type->elem))
        write_tagged(w, "Some", type->elem, value + type->offset);
    else
        write(w, type->elem, value + type->offset);
}

static void write_result(Writer *w, const dol_Type *type, const char *value)
{
    uint32_t tag = dol_tag_of(type, value);
    write_tagged(w, tag ? "Err" : "Ok", tag ? type->key : type->elem, value + type->offset);
}

static void write_entries(Writer *w, const dol_Type *type, const void *value)
{
    dol_List l = dol_list_load(value);
    bool text = dol_key_is_text(type->key), integer = dol_key_is_integer(type->key);
    bool object = text || integer;
    dol_Run run = {NULL, 0, 0};
    open(w, object ? '{' : '[');
    for (uint32_t i = 0; i < l.len; i++) {
        const char *entry = dol_walk(&run, l, i, type->entry);
        if (i)
            add_char(w->out, ',');
        if (!object)
            open(w, '[');
        if (integer)
            add_char(w->out, '"');
        write(w, type->key, entry);
        if (integer)
            add_char(w->out, '"');
        add_char(w->out, object ? ':' : ',');
        write(w, type->elem, entry + type->offset);
        if (!object)
            close(w, ']');
    }
    close(w, object ? '}' : ']');
}

static void write_items(Writer *w, const dol_Type *type, const void *value)
{
    dol_List l = dol_list_load(value);
    dol_Run run = {NULL, 0, 0};
    open(w, '[');
    for (uint32_t i = 0; i < l.len; i++) {
        if (i)
            add_char(w->out, ',');
        write(w, type->elem, dol_walk(&run, l, i, type->elem->size));
    }
    close(w, ']');
}

static DOL_OPTIONAL void write_json_float(Text *t, double v, bool single)
{
    bool text = isnan(v) || isinf(v);
    if (text)
        add_char(t, '"');
    write_float(t, v, single);
    if (text)
        add_char(t, '"');
}

/* Handles a value that is nested too deeply to be read back. Normally it traps. If the value is
 * being written into the report of another trap, it writes null instead. */
static void fail_too_deep(Text *t)
{
    if (!t->ctx->inner->failing)
        dol_trap(t->ctx, DOL_TRAP_DEPTH, "");
    dol_text_str(t, "null");
}

static void write(Writer *w, const dol_Type *type, const void *value)
{
    Text *t = w->out;
    if (w->depth >= DOL_JSON_NESTING) {
        fail_too_deep(t);
        return;
    }
    switch (type->kind) {
    case DOL_KIND_UNIT: dol_text_str(t, "null"); break;
    case DOL_KIND_BOOL: dol_text_str(t, READ(bool, value) ? "true" : "false"); break;
    case DOL_KIND_I8: dol_text_i64(t, READ(int8_t, value)); break;
    case DOL_KIND_I16: dol_text_i64(t, READ(int16_t, value)); break;
    case DOL_KIND_I32: dol_text_i64(t, READ(int32_t, value)); break;
    case DOL_KIND_I64: dol_text_i64(t, READ(int64_t, value)); break;
    case DOL_KIND_U8: dol_text_u64(t, READ(uint8_t, value)); break;
    case DOL_KIND_U16: dol_text_u64(t, READ(uint16_t, value)); break;
    case DOL_KIND_U32: dol_text_u64(t, READ(uint32_t, value)); break;
    case DOL_KIND_U64: dol_text_u64(t, READ(uint64_t, value)); break;
    case DOL_KIND_F32: write_json_float(t, (double)READ(float, value), true); break;
    case DOL_KIND_F64: write_json_float(t, READ(double, value), false); break;
    case DOL_KIND_CHAR: {
        char bytes[4];
        dol_String s = {bytes, dol_utf8_encode(READ(dol_Char, value), bytes)};
        dol_text_json_string(t, s);
        break;
    }
    case DOL_KIND_STRING: dol_text_json_string(t, READ(dol_String, value)); break;
    case DOL_KIND_LIST:
    case DOL_KIND_SET: write_items(w, type, value); break;
    case DOL_KIND_MAP: write_entries(w, type, value); break;
    case DOL_KIND_RECORD: write_fields(w, type->fields, type->count, value, true); break;
    case DOL_KIND_NAMED: write(w, type->fields->type, value); break;
    case DOL_KIND_TUPLE: write_fields(w, type->fields, type->count, value, false); break;
    case DOL_KIND_ENUM:
    case DOL_KIND_VARIANT: write_case(w, type, value); break;
    case DOL_KIND_OPTION: write_option(w, type, value); break;
    case DOL_KIND_RESULT: write_result(w, type, value); break;
    case DOL_KIND_FUN: dol_text_json_string(t, dol_str(READ(dol_Fun, value).code->name)); break;
    }
}

void dol_text_json(Text *t, const dol_Type *type, const void *value)
{
    Writer w = {t, 0};
    write(&w, type, value);
}

dol_String dol_json_write(dol_Context *ctx, const dol_Type *type, const void *value)
{
    Text t = {ctx, NULL, 0, 0};
    dol_text_json(&t, type, value);
    return dol_text_end(&t);
}

dol_String dol_show(dol_Context *ctx, const dol_Type *type, const void *value)
{
    Text t = {ctx, NULL, 0, 0};
    switch (type->kind) {
    case DOL_KIND_STRING: return READ(dol_String, value);
    case DOL_KIND_CHAR: dol_text_char(&t, READ(dol_Char, value)); break;
    case DOL_KIND_F32: dol_text_f32(&t, READ(float, value)); break;
    case DOL_KIND_F64: dol_text_f64(&t, READ(double, value)); break;
    case DOL_KIND_ENUM: dol_text_str(&t, type->cases[dol_tag_of(type, value)].name); break;
    case DOL_KIND_UNIT: dol_text_str(&t, "()"); break;
    default: dol_text_json(&t, type, value); break;
    }
    return dol_text_end(&t);
}
