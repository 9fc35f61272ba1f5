/* The schemas of scalar types, and the keywords for conditions on them. They must match what
   runtime/dol/read_number.c accepts. */
#include "emit/schema/schema.h"

#include "util/utf8.h"

#include <inttypes.h>
#include <math.h>
#include <stdio.h>

/* Validators in JavaScript cannot tell larger integers from their neighbours (RFC 7493, 2.2). */
#define MAX_SAFE_INTEGER ((UINT64_C(1) << 53) - 1)

enum { MAX_UTF8_BYTES = 4 };

/* ---- integers -------------------------------------------------------------------------------- */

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

Node *schema_decimal_pattern(Schema *s, const HType *t)
{
    Out pattern = {.arena = s->arena};
    out_str(&pattern, "^(");
    write_digits_up_to(&pattern, integer_maximum(t));
    if (is_signed_type(t)) {
        out_str(&pattern, "|-");
        write_digits_up_to(&pattern, integer_maximum(t) + 1);
    }
    out_str(&pattern, ")$");
    return node_with(s->arena, "pattern", node_string(s->arena, pattern.data));
}

static bool is_wide(const HType *t)
{
    return t->kind == HT_I64 || t->kind == HT_U64;
}

static uint64_t integer_minimum(const HType *t)
{
    return is_signed_type(t) ? ~integer_maximum(t) : 0;
}

static Node *integer_type(Schema *s, const HType *t)
{
    Arena *a = s->arena;
    uint64_t minimum = integer_minimum(t), maximum = integer_maximum(t);
    if (is_wide(t) && s->strict) {
        minimum = is_signed_type(t) ? -MAX_SAFE_INTEGER : 0;
        maximum = MAX_SAFE_INTEGER;
    }
    Node *n = schema_type(s, true, "integer");
    node_set(a, n, "minimum", node_integer(a, minimum, is_signed_type(t)));
    node_set(a, n, "maximum", node_integer(a, maximum, false));
    if (!is_wide(t) || s->strict)
        return n;
    Node *types = node_array(a);
    node_append(a, types, node_string(a, "integer"));
    node_append(a, types, node_string(a, "string"));
    node_extend(a, node_set(a, n, "type", types), schema_decimal_pattern(s, t));
    return schema_document(s, n, "Written as a number. A decimal string is also accepted.");
}

static Node *negation(Schema *s, Node *n)
{
    return node_with(s->arena, "not", n);
}

/* Returns `const` for HB_EQ, and its negation for HB_NE. */
static Node *equality(Schema *s, HBinary op, Node *value)
{
    Node *n = node_with(s->arena, "const", value);
    return op == HB_EQ ? n : negation(s, n);
}

static Node *compare_integer(Schema *s, const HType *t, HBinary op, uint64_t bits)
{
    Arena *a = s->arena;
    if ((op == HB_LT && bits == integer_minimum(t)) || (op == HB_GT && bits == integer_maximum(t)))
        return schema_never(s);
    Node *limit = node_integer(a, bits + (op == HB_GT) - (op == HB_LT), is_signed_type(t));
    if (op != HB_EQ && op != HB_NE)
        return node_with(a, op == HB_LT || op == HB_LE ? "maximum" : "minimum", limit);
    /* `const` would reject the same number written as a string. */
    if (op == HB_EQ && is_wide(t) && !s->strict)
        return node_set(a, node_with(a, "minimum", limit), "maximum", limit);
    return fabs(limit->number) <= (double)MAX_SAFE_INTEGER ? equality(s, op, limit) : NULL;
}

static Node *integer_atom(Schema *s, const Cond *atom)
{
    if (atom->kind == COND_COMPARE)
        return compare_integer(s, atom->part->type, cond_operator(atom), atom->constant->bits);
    Node *n = node_set(s->arena, schema_type(s, atom->negated, "number"), "multipleOf",
                       node_integer(s->arena, atom->number, false));
    return atom->negated ? negation(s, n) : n;
}

/* ---- floats ---------------------------------------------------------------------------------- */

/* For a Float32, writes the decimal that DOL writes for it: 0.1 rather than 0.10000000149011612. */
static Node *float_node(Schema *s, double value, bool is_single)
{
    Out text = {.arena = s->arena};
    if (is_single)
        out_f32(&text, (float)value);
    else
        out_f64(&text, value);
    Node *n = node_literal(s->arena, text.data);
    n->number = value;
    return n;
}

static Verdict verdict_for(Schema *s, const Cond *cond, const Part *part, double value)
{
    HExpr constant = {.kind = HX_CONST, .type = hir_type(s->program, part->type->kind)};
    memcpy(&constant.bits, &value, sizeof value);
    return cond_verdict(cond, part, &constant);
}

/* Returns the keywords for the finite numbers. */
static Node *float_atom(Schema *s, const Cond *atom)
{
    static const char *const bounds[] = {[HB_LT] = "exclusiveMaximum",
                                         [HB_LE] = "maximum",
                                         [HB_GT] = "exclusiveMinimum",
                                         [HB_GE] = "minimum"};
    /* These atoms have the same result for all finite numbers. */
    if (atom->kind != COND_COMPARE || !isfinite(float_of_constant(atom->constant))) {
        Node *any = node_object(s->arena);
        return verdict_for(s, atom, atom->part, 0) == VERDICT_YES ? any : negation(s, any);
    }
    HBinary op = cond_operator(atom);
    Node *limit =
        float_node(s, float_of_constant(atom->constant), atom->part->type->kind == HT_F32);
    return bounds[op] ? node_with(s->arena, bounds[op], limit) : equality(s, op, limit);
}

/* DOL rejects numbers that would round to infinity. For Float32, the bound is halfway between the
   largest finite value and 2^128. The bounds of Float64 would only obscure those of a condition. */
static void add_float_range(Schema *s, Node *n, Subject v)
{
    bool is_single = v.part->type->kind == HT_F32;
    double limit = is_single ? 3.4028235677973366e38 : 1.7976931348623157e308;
    if (!is_single && (s->strict || v.cond->kind != COND_TRUE))
        return;
    if (!node_get(n, "minimum") && !node_get(n, "exclusiveMinimum"))
        node_set(s->arena, n, is_single ? "exclusiveMinimum" : "minimum",
                 float_node(s, -limit, false));
    if (!node_get(n, "maximum") && !node_get(n, "exclusiveMaximum"))
        node_set(s->arena, n, is_single ? "exclusiveMaximum" : "maximum",
                 float_node(s, limit, false));
}

/* Adds to `finite` the floats that are written as strings, if they can satisfy the condition. */
static Node *with_special_floats(Schema *s, Node *finite, Subject v)
{
    static const struct {
        const char *name;
        double value;
    } specials[] = {{"NaN", NAN}, {"Infinity", INFINITY}, {"-Infinity", -INFINITY}};
    Arena *a = s->arena;
    Node *names = node_array(a), *alternatives = node_array(a);
    for (size_t i = 0; i < sizeof specials / sizeof *specials && !s->strict; i++)
        if (verdict_for(s, v.cond, v.part, specials[i].value) != VERDICT_NO)
            node_append(a, names, node_string(a, specials[i].name));
    node_append(a, alternatives, finite);
    if (names->members.len)
        node_append(a, alternatives, node_set(a, schema_type(s, true, "string"), "enum", names));
    return schema_any_of(s, alternatives);
}

/* ---- strings --------------------------------------------------------------------------------- */

static Node *string_node(Schema *s, const HExpr *constant)
{
    if (constant->kind == HX_STRING)
        return node_bytes(s->arena, constant->str.text, constant->str.len);
    char *text = ARENA_ARRAY(s->arena, char, MAX_UTF8_BYTES + 1);
    return node_bytes(s->arena, text, utf8_encode((uint32_t)constant->bits, text));
}

/* A string of n bytes has between n / 4 and n characters, so only emptiness is exact. */
static Node *byte_length(Schema *s, const Cond *atom)
{
    Node *n = schema_length(s, atom, "minLength", "maxLength");
    const Node *minimum = node_get(n, "minLength"), *maximum = node_get(n, "maxLength");
    bool is_unequal = cond_operator(atom) == HB_NE && atom->number;
    if (is_unequal || (minimum && minimum->number > 1) || (maximum && maximum->number > 0))
        atom->rule->unchecked = atom->rule->counts_bytes = true;
    if (minimum) {
        uint64_t bytes = atom->number + (cond_operator(atom) == HB_GT || !atom->number);
        node_set(s->arena, n, "minLength",
                 node_integer(s->arena, (bytes - 1) / MAX_UTF8_BYTES + 1, false));
    }
    return is_unequal ? NULL : n;
}

static Node *pattern(Schema *s, const Cond *atom)
{
    const HExpr *text = atom->constant;
    Out source = {.arena = s->arena};
    out_str(&source, atom->kind == COND_PREFIX ? "^" : "");
    for (uint32_t i = 0; i < text->str.len; i++) {
        char c = text->str.text[i];
        /* ECMA-262, SyntaxCharacter */
        if (atom->kind != COND_MATCHES && c && strchr("^$\\.*+?()[]{}|", c))
            out_char(&source, '\\');
        out_char(&source, c);
    }
    out_str(&source, atom->kind == COND_SUFFIX ? "$" : "");
    Node *n = node_with(s->arena, "pattern", node_bytes(s->arena, source.data, source.len));
    return atom->negated ? negation(s, n) : n;
}

static Node *string_atom(Schema *s, const Cond *atom)
{
    if (atom->kind == COND_LENGTH)
        return byte_length(s, atom);
    if (atom->kind == COND_CHAR_COUNT)
        return schema_length(s, atom, "minLength", "maxLength");
    if (atom->kind != COND_COMPARE)
        return pattern(s, atom);
    HBinary op = cond_operator(atom);
    return op == HB_EQ || op == HB_NE ? equality(s, op, string_node(s, atom->constant)) : NULL;
}

/* ---- any scalar ------------------------------------------------------------------------------ */

Node *schema_scalar_atom(Schema *s, const Cond *atom)
{
    const HType *t = atom->part->type;
    if (t->kind == HT_UNIT)
        return NULL;
    if (t->kind == HT_BOOL)
        return equality(s, HB_EQ, node_literal(s->arena, atom->negated ? "false" : "true"));
    if (is_integer_type(t))
        return integer_atom(s, atom);
    return is_float_type(t) ? float_atom(s, atom) : string_atom(s, atom);
}

static Node *scalar_type(Schema *s, const HType *t)
{
    if (is_integer_type(t))
        return integer_type(s, t);
    Node *n = schema_type(s, true,
                          t->kind == HT_UNIT   ? "null"
                          : t->kind == HT_BOOL ? "boolean"
                                               : "string");
    if (t->kind == HT_CHAR) {
        node_set(s->arena, n, "minLength", node_integer(s->arena, 1, false));
        node_set(s->arena, n, "maxLength", node_integer(s->arena, 1, false));
    }
    return n;
}

Node *schema_scalar(Schema *s, Subject v)
{
    const HType *t = v.part->type;
    Node *n = is_float_type(t) ? schema_type(s, true, "number")
              : v.typed        ? scalar_type(s, t)
                               : node_object(s->arena);
    Conds conjuncts = cond_operands(s->arena, v.cond, COND_AND);
    for (uint32_t i = 0; i < conjuncts.len; i++)
        schema_refine(s, n, v, conjuncts.data[i]);
    if (!is_float_type(t))
        return n;
    if (v.typed)
        add_float_range(s, n, v);
    return with_special_floats(s, n, v);
}
