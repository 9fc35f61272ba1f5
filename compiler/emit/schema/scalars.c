/* Writes the schemas of scalar types. They must match what runtime/dol/read_number.c accepts. */
#include "emit/schema/schema.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>

static bool is_signed(const HType *t)
{
    return t->kind <= HT_I64;
}

static uint64_t maximum_of(const HType *t)
{
    assert(t->kind >= HT_I8 && t->kind <= HT_U64);
    unsigned bits = 8u << (t->kind - (is_signed(t) ? HT_I8 : HT_U8));
    return UINT64_MAX >> (64 - bits + is_signed(t));
}

/* Writes a regular expression that matches the decimal numbers from 0 to `maximum`, with optional
   leading zeros. It has three kinds of alternative. For a maximum of 255, they are: numbers with
   fewer digits (0 to 99), numbers whose first differing digit is smaller (1xx, 20x to 24x, 250 to
   254), and 255 itself. */
static void write_digits_up_to(Out *o, uint64_t maximum)
{
    char digits[24];
    int count = snprintf(digits, sizeof digits, "%" PRIu64, maximum);
    out_printf(o, "0*([0-9]{1,%d}", count - 1);
    for (int i = 1; i <= count; i++) {
        char digit = digits[i - 1], lowest = i == 1 ? '1' : '0';
        if (digit == lowest)
            continue;
        out_printf(o, "|%.*s[%c-%c]", i - 1, digits, lowest, digit - 1);
        if (i < count)
            out_printf(o, "[0-9]{%d}", count - i);
    }
    out_printf(o, "|%s)", digits);
}

void schema_decimal_pattern(Schema *s, const HType *t)
{
    out_str(&s->json, "\"pattern\":\"^(");
    write_digits_up_to(&s->json, maximum_of(t));
    if (is_signed(t)) {
        out_str(&s->json, "|-");
        write_digits_up_to(&s->json, maximum_of(t) + 1);
    }
    out_str(&s->json, ")$\"");
}

static void write_integer(Schema *s, const HType *t)
{
    bool is_wide = t->kind == HT_I64 || t->kind == HT_U64;
    uint64_t maximum = maximum_of(t);
    out_printf(&s->json, "\"type\":%s,\"minimum\":%s%" PRIu64 ",\"maximum\":%" PRIu64,
               is_wide ? "[\"integer\",\"string\"]" : "\"integer\"", is_signed(t) ? "-" : "",
               is_signed(t) ? maximum + 1 : 0, maximum);
    if (!is_wide)
        return;
    out_char(&s->json, ',');
    schema_decimal_pattern(s, t);
    schema_annotate(s, "description", "Written as a number. A decimal string is also accepted.");
}

/* Writes the schema of a float type. Its bounds exclude numbers that would round to infinity,
   because libdol's JSON reader rejects them. For Float32, the bound is halfway between the largest
   finite value and 2^128. */
static void write_float(Schema *s, const HType *t)
{
    out_printf(&s->json,
               "\"anyOf\":[{\"type\":\"number\",%s},"
               "{\"type\":\"string\",\"enum\":[\"NaN\",\"Infinity\",\"-Infinity\"]}]",
               t->kind == HT_F32 ? "\"exclusiveMinimum\":-3.4028235677973366e38,"
                                   "\"exclusiveMaximum\":3.4028235677973366e38"
                                 : "\"minimum\":-1.7976931348623157e308,"
                                   "\"maximum\":1.7976931348623157e308");
}

void schema_scalar(Schema *s, const HType *t)
{
    assert(t->kind <= HT_STRING);
    if (t->kind == HT_UNIT)
        out_str(&s->json, "\"type\":\"null\"");
    else if (t->kind == HT_BOOL)
        out_str(&s->json, "\"type\":\"boolean\"");
    else if (t->kind == HT_CHAR)
        out_str(&s->json, "\"type\":\"string\",\"minLength\":1,\"maxLength\":1");
    else if (t->kind == HT_STRING)
        out_str(&s->json, "\"type\":\"string\"");
    else if (t->kind == HT_F32 || t->kind == HT_F64)
        write_float(s, t);
    else
        write_integer(s, t);
}
