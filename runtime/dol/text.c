/* Writes values as text: numbers and strings. The bytes are the same in every locale. */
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
