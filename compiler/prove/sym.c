#include "prove/sym.h"

#include "util/utf8.h"

#include "hir/order.h"

#include <assert.h>
#include <string.h>

/* ---- types --------------------------------------------------------------------------------- */

bool type_is_integer(const HType *t)
{
    return t->kind >= HT_I8 && t->kind <= HT_U64;
}

static bool is_float(const HType *t)
{
    return t->kind == HT_F32 || t->kind == HT_F64;
}

static bool has_length(const HType *t)
{
    return t->kind == HT_STRING || t->kind == HT_LIST || t->kind == HT_MAP || t->kind == HT_SET;
}

enum { INFINITE_HIGH = 0x7ff00000 }; /* upper 32 bits of the double +infinity */

void type_bounds(const HType *t, Wide *low, Wide *high)
{
    const Wide one = 1;
    switch (t->kind) {
    case HT_I8:
    case HT_I16:
    case HT_I32:
    case HT_I64: {
        unsigned bits = 8u << (t->kind - HT_I8);
        *low = -(one << (bits - 1));
        *high = (one << (bits - 1)) - 1;
        return;
    }
    case HT_U8:
    case HT_U16:
    case HT_U32:
    case HT_U64:
        *low = 0;
        *high = (one << (8u << (t->kind - HT_U8))) - 1;
        return;
    case HT_UNIT: *low = *high = 0; return;
    case HT_CHAR:
        *low = 0;
        *high = 0x10ffff;
        return;
    case HT_F32:
    case HT_F64:
        *high = ((Wide)INFINITE_HIGH << 32) + 1;
        *low = -((Wide)INFINITE_HIGH << 32) - 1;
        return;
    case HT_VARIANT:
        *low = 0;
        *high = (Wide)t->cases.len - 1;
        return;
    default:
        *low = WIDE_MIN;
        *high = WIDE_MAX;
        return;
    }
}

uint32_t payload_index(const HType *t, uint32_t case_, uint32_t index)
{
    uint32_t at = index;
    for (uint32_t i = 0; i < case_; i++)
        at += t->cases.data[i].fields.len;
    return at;
}

HType *payload_type(const HType *t, uint32_t index)
{
    uint32_t c = 0;
    while (index >= t->cases.data[c].fields.len)
        index -= t->cases.data[c++].fields.len;
    return t->cases.data[c].fields.data[index].type;
}

static uint32_t part_count(const HType *t)
{
    return t->kind == HT_RECORD    ? t->fields.len
           : t->kind == HT_VARIANT ? payload_index(t, t->cases.len, 0)
                                   : 0;
}

static HType *part_type(const HType *t, uint32_t index)
{
    return t->kind == HT_RECORD ? t->fields.data[index].type : payload_type(t, index);
}

/* Returns the variable name for a field or payload of `parent`. It uses the field's name rather
   than its index, so that two versions of a type share their variables. */
static const char *part_name(Arena *a, const char *parent, const HType *t, uint32_t index)
{
    if (t->kind == HT_RECORD)
        return arena_printf(a, "%s.%s", parent, t->fields.data[index].name);
    uint32_t c = 0;
    for (; index >= t->cases.data[c].fields.len; c++)
        index -= t->cases.data[c].fields.len;
    return arena_printf(a, "%s.%s.%s", parent, t->cases.data[c].name,
                        t->cases.data[c].fields.data[index].name);
}

/* ---- constructors ---------------------------------------------------------------------------- */

Known sym_known_by_type(const HType *t)
{
    return (t->validated ? 0 : KNOWN_VALID) | (t->has_laws ? 0 : KNOWN_LAWFUL);
}

/* Returns the validity flags that a value of type `t` inherits from its parts. A flag is inherited
   if `t` adds no constraints or laws of the corresponding kind. */
static Known known_by_parts(const SVals *s, const HType *t)
{
    return (t->constraints.len ? 0 : KNOWN_VALID) |
           (hir_lawful_state(s->program, t) ? 0 : KNOWN_LAWFUL);
}

static SVal *alloc_value(SVals *s, HType *t)
{
    SVal *v = ARENA_NEW(s->arena, SVal);
    v->type = t;
    v->n = part_count(t);
    v->parts = ARENA_ARRAY(s->arena, const SVal *, v->n);
    v->known = sym_known_by_type(t);
    return v;
}

const SVal *sym_new(SVals *s, HType *t, const char *name, const Formula *const *args,
                    uint32_t nargs, Known known)
{
    SVal *v = alloc_value(s, t);
    v->name = name;
    v->args = args;
    v->nargs = nargs;
    v->known |= known;
    if (t->kind == HT_BOOL) {
        v->value = f_bool_var(s->f, name, args, nargs);
    } else if (t->kind != HT_RECORD) {
        Wide low, high;
        type_bounds(t, &low, &high);
        /* Variables with the same name must have the same bounds, so the name includes the type. */
        const char *full = arena_printf(s->arena, "%s:%s", name, hir_type_keyword(t->kind));
        for (uint32_t i = 0; t->kind == HT_VARIANT && i < t->cases.len; i++)
            full = arena_printf(s->arena, "%s %s", full, t->cases.data[i].name);
        v->value = f_symbol(s->f, full, args, nargs, low, high);
    }
    return v;
}

const SVal *sym_fresh(SVals *s, HType *t, const char *name)
{
    const Formula *mark = f_fresh_int(s->f, name, WIDE_MIN, WIDE_MAX);
    return sym_new(s, t, mark->name, NULL, 0, 0);
}

const SVal *sym_scalar(SVals *s, HType *t, const Formula *value)
{
    SVal *v = alloc_value(s, t);
    assert(t->kind != HT_RECORD && (t->kind == HT_BOOL) == !f_is_number(value));
    v->value = value;
    return v;
}

const SVal *sym_bool(SVals *s, const Formula *formula)
{
    return sym_scalar(s, hir_type(s->program, HT_BOOL), formula);
}

const SVal *sym_string(SVals *s, const char *text, uint32_t len)
{
    uint32_t i = 0;
    while (i < s->strings.len &&
           (s->lengths.data[i] != len || memcmp(s->strings.data[i], text, len) != 0))
        i++;
    if (i == s->strings.len) {
        vec_push(s->arena, &s->strings, arena_strndup(s->arena, text, len));
        vec_push(s->arena, &s->lengths, len);
        sym_match_constant(s, i);
    }
    SVal *v = alloc_value(s, hir_type(s->program, HT_STRING));
    /* constants are numbered from 1; non-constant strings may use 0 */
    v->value = f_number(s->f, i + 1);
    v->length = f_number(s->f, len);
    return v;
}

const SVal *sym_constant(SVals *s, HType *t, uint64_t bits)
{
    if (t->kind == HT_BOOL)
        return sym_bool(s, f_bool(s->f, bits != 0));
    Wide v = is_float(t) ? sym_float(bits) : t->kind == HT_U64 ? (Wide)bits : (Wide)(int64_t)bits;
    return sym_scalar(s, t, f_number(s->f, v));
}

const SVal *sym_make(SVals *s, HType *t, uint32_t case_, const SVal *const *parts, uint32_t n)
{
    SVal *v = alloc_value(s, t);
    if (t->kind == HT_VARIANT) {
        v->value = f_number(s->f, case_);
        /* any name will do, because the payloads of other cases are never read */
        v->name = "nothing";
    }
    v->known = known_by_parts(s, t);
    uint32_t first = t->kind == HT_VARIANT ? payload_index(t, case_, 0) : 0;
    if (t->kind == HT_LIST) {
        v->parts = ARENA_ARRAY(s->arena, const SVal *, n);
        v->n = n;
        v->is_explicit = true;
        v->length = f_number(s->f, n);
    }
    for (uint32_t i = 0; i < n; i++) {
        v->parts[first + i] = parts[i];
        v->known &= parts[i]->known;
    }
    if (t->kind == HT_LIST) {
        FormulaVec args = {0};
        for (uint32_t i = 0; i < n; i++)
            sym_flatten(s, parts[i], &args);
        v->value = f_symbol(s->f, arena_printf(s->arena, "[%s]", t->name), args.data, args.len,
                            WIDE_MIN, WIDE_MAX);
    }
    return v;
}

/* ---- parts --------------------------------------------------------------------------------- */

const SVal *sym_part(SVals *s, const SVal *of, uint32_t index)
{
    assert(index < of->n);
    if (!of->parts[index]) {
        const char *name = part_name(s->arena, of->name ? of->name : "part", of->type, index);
        of->parts[index] =
            sym_new(s, part_type(of->type, index), name, of->args, of->nargs, of->known);
    }
    return of->parts[index];
}

const SBinding *sym_binding(const SVals *s, const SVal *list, const Formula *index, const SVal *key)
{
    const SBinding *b = s->binding;
    while (b && (b->list != list->value || (index ? b->index != index : !key || b->key != key)))
        b = b->outer;
    return b;
}

static const char ELEMENT_PREFIX[] = "item ";

bool sym_is_element_term(const Formula *term)
{
    return term->name && term->n == 2 &&
           strncmp(term->name, ELEMENT_PREFIX, sizeof ELEMENT_PREFIX - 1) == 0;
}

static const SVal *explicit_element(SVals *s, const SVal *list, const Formula *index)
{
    const SVal *v = list->parts[list->n - 1];
    for (uint32_t i = list->n - 1; i-- > 0;)
        v = sym_ite(s, f_equal(s->f, index, f_number(s->f, i)), list->parts[i], v);
    return v;
}

const SVal *sym_element(SVals *s, const SVal *list, const Formula *index)
{
    enum { MAX_CHOICES = 16 };
    const SBinding *binding = sym_binding(s, list, index, NULL);
    if (binding && binding->item)
        return binding->item;
    if (list->is_explicit && f_is_constant(index) && index->constant >= 0 &&
        index->constant < list->n)
        return list->parts[index->constant];
    if (list->is_explicit && list->n && list->n <= MAX_CHOICES)
        return explicit_element(s, list, index);
    if (list->cond || list->at) {
        const Formula *cond = list->cond ? list->cond : f_equal(s->f, index, list->at);
        const SVal *first = list->cond ? sym_element(s, list->first, index) : list->first;
        return sym_marked(s, sym_ite(s, cond, first, sym_element(s, list->second, index)),
                          list->known);
    }
    const Formula **args = ARENA_ARRAY(s->arena, const Formula *, 2);
    args[0] = list->value;
    args[1] = index;
    const char *name = arena_printf(s->arena, "%s%s", ELEMENT_PREFIX, list->type->elem->name);
    return sym_new(s, list->type->elem, name, args, 2, list->known);
}

/* The maximum nesting depth of derived lists. It is small because reading an element visits both
   branches at each level. */
enum { MAX_DEPTH = 8 };

static void join_lists(SVal *v, const SVal *first, const SVal *second, bool both)
{
    uint32_t a = both ? first->depth : 0, b = second->depth;
    v->depth = 1 + (a > b ? a : b);
    v->first = first;
    v->second = second;
}

const SVal *sym_with_element(SVals *s, const SVal *list, const Formula *index, const SVal *element)
{
    if (list->is_explicit && f_is_constant(index) && index->constant >= 0 &&
        index->constant < list->n) {
        const SVal **parts = ARENA_ARRAY(s->arena, const SVal *, list->n);
        for (uint32_t i = 0; i < list->n; i++)
            parts[i] = i == index->constant ? element : list->parts[i];
        return sym_make(s, list->type, 0, parts, list->n);
    }
    SVal *v = ARENA_NEW(s->arena, SVal);
    *v = *sym_fresh(s, list->type, "changed");
    v->length = sym_length(s, list);
    v->known = list->known & element->known;
    if (list->depth < MAX_DEPTH) {
        join_lists(v, element, list, false);
        v->at = index;
    }
    return v;
}

const SVal *sym_pushed(SVals *s, const SVal *list, const SVal *element)
{
    if (list->is_explicit) {
        const SVal **parts = ARENA_ARRAY(s->arena, const SVal *, list->n + 1);
        for (uint32_t i = 0; i < list->n; i++)
            parts[i] = list->parts[i];
        parts[list->n] = element;
        return sym_make(s, list->type, 0, parts, list->n + 1);
    }
    const Formula *length = sym_length(s, list);
    SVal *v = ARENA_NEW(s->arena, SVal);
    *v = *sym_with_element(s, list, length, element);
    v->length = f_add(s->f, length, f_number(s->f, 1));
    return v;
}

const Formula *sym_length(SVals *s, const SVal *of)
{
    assert(has_length(of->type));
    if (of->length)
        return of->length;
    const Formula *n = f_symbol(s->f, "length", (const Formula *[]){of->value}, 1, 0, MAX_LENGTH);
    if (sym_is_map(of->type)) { /* keys are unique, so the key type bounds the length */
        Wide low, high;
        type_bounds(sym_key_type(of->type), &low, &high);
        bool few = type_is_integer(sym_key_type(of->type)) && high - low < MAX_LENGTH;
        f_add_lemma(s->f, n,
                    few ? f_le(s->f, n, f_number(s->f, high - low + 1)) : f_bool(s->f, true));
    }
    return n;
}

const Formula *sym_char_count(SVals *s, const SVal *of)
{
    assert(of->type->kind == HT_STRING);
    for (uint32_t i = 0; i < s->strings.len; i++)
        if (of->value == f_number(s->f, i + 1) && of->length == f_number(s->f, s->lengths.data[i]))
            return f_number(s->f, (Wide)utf8_count(s->strings.data[i], s->lengths.data[i]));
    const Formula *bytes = sym_length(s, of);
    const Formula *n =
        f_symbol(s->f, SYM_CHAR_COUNT, (const Formula *[]){of->value, bytes}, 2, 0, MAX_LENGTH);
    /* A character has one to four bytes in UTF-8. The lemma also applies on paths that are not
       taken, where the length of a slice may be negative. */
    const Formula *bounds =
        f_and(s->f, f_le(s->f, n, bytes), f_le(s->f, bytes, f_scale(s->f, n, 4)));
    const Formula *is_length = f_and(s->f, f_le(s->f, f_number(s->f, 0), bytes),
                                     f_le(s->f, bytes, f_number(s->f, MAX_LENGTH)));
    f_add_lemma(s->f, n, f_or(s->f, f_not(s->f, is_length), bounds));
    return n;
}

const SVal *sym_with_part(SVals *s, const SVal *of, uint32_t index, const SVal *part)
{
    if (of->parts[index] == part)
        return of;
    SVal *v = ARENA_NEW(s->arena, SVal);
    *v = *of;
    v->parts = ARENA_ARRAY(s->arena, const SVal *, v->n);
    v->known = known_by_parts(s, of->type);
    for (uint32_t i = 0; i < v->n; i++) {
        v->parts[i] = i == index ? part : sym_part(s, of, i);
        v->known &= v->parts[i]->known;
    }
    return v;
}

/* Returns `of` with the validity flags `known` added. If `of` was derived from an earlier
   collection, that collection is not marked, because it may contain an invalid item that has since
   been overwritten. Items are instead marked when they are read. */
const SVal *sym_marked(SVals *s, const SVal *of, Known known)
{
    if (!(known & ~of->known))
        return of;
    SVal *v = ARENA_NEW(s->arena, SVal);
    *v = *of;
    v->known |= known;
    v->parts = ARENA_ARRAY(s->arena, const SVal *, v->n);
    for (uint32_t i = 0; i < v->n; i++)
        v->parts[i] = of->parts[i] ? sym_marked(s, of->parts[i], known) : NULL;
    return v;
}

const Formula *sym_is_case(SVals *s, const SVal *of, uint32_t case_)
{
    return f_equal(s->f, of->value, f_number(s->f, case_));
}

void sym_flatten(SVals *s, const SVal *of, FormulaVec *out)
{
    if (of->type->kind == HT_BOOL) {
        vec_push(s->arena, out, f_ite(s->f, of->value, f_number(s->f, 1), f_number(s->f, 0)));
        return;
    }
    if (of->value)
        vec_push(s->arena, out, of->value);
    uint32_t case_ = 0, before = out->len; /* skips the tag */
    for (uint32_t i = 0; i < of->n && !has_length(of->type); i++) {
        sym_flatten(s, sym_part(s, of, i), out);
        if (of->type->kind != HT_VARIANT)
            continue;
        while (payload_index(of->type, case_ + 1, 0) <= i)
            case_++;
        for (; before < out->len; before++) /* zero the payloads of inactive cases */
            out->data[before] =
                f_ite(s->f, sym_is_case(s, of, case_), out->data[before], f_number(s->f, 0));
    }
}

/* ---- equality and if-then-else --------------------------------------------------------------- */

/* Returns the condition "if `a` has the case `case_`, then its payloads equal those of `b`". */
static const Formula *equal_payloads(SVals *s, const SVal *a, const SVal *b, uint32_t case_)
{
    const Formula *all = f_bool(s->f, true);
    uint32_t n = a->type->cases.data[case_].fields.len, first = payload_index(a->type, case_, 0);
    for (uint32_t i = 0; i < n; i++)
        all = f_and(s->f, all, sym_equal(s, sym_part(s, a, first + i), sym_part(s, b, first + i)));
    return n ? f_or(s->f, f_not(s->f, sym_is_case(s, a, case_)), all) : all;
}

/* Returns the condition that `a` and `b` have equal lengths. The solver cannot infer this from
   their identities being equal, because a constant's length is a plain number rather than a term
   `length(x)`. */
static const Formula *equal_lengths(SVals *s, const SVal *a, const SVal *b)
{
    return f_equal(s->f, sym_length(s, a), sym_length(s, b));
}

static bool is_empty_string(const SVal *v)
{
    return v->length && f_is_constant(v->length) && v->length->constant == 0;
}

const Formula *sym_equal(SVals *s, const SVal *a, const SVal *b)
{
    const Formula *all;
    switch (a->type->kind) {
    case HT_BOOL: return f_iff(s->f, a->value, b->value);
    case HT_F32:
    case HT_F64: return float_equal(s, a->value, b->value);
    case HT_RECORD:
        all = f_bool(s->f, true);
        for (uint32_t i = 0; i < a->n; i++)
            all = f_and(s->f, all, sym_equal(s, sym_part(s, a, i), sym_part(s, b, i)));
        return all;
    case HT_VARIANT:
        all = f_equal(s->f, a->value, b->value);
        for (uint32_t i = 0; i < a->type->cases.len; i++)
            all = f_and(s->f, all, equal_payloads(s, a, b, i));
        return all;
    case HT_LIST:
    case HT_MAP:
    case HT_SET:
    case HT_STRING:
    case HT_FUN:
        if (a->type->has_float || a->type->kind == HT_FUN)
            /* equal identities do not imply equality, because NaN != NaN */
            return f_fresh_bool(s->f, "equal");
        if (a->type->kind == HT_STRING && (is_empty_string(a) || is_empty_string(b)))
            return equal_lengths(s, a, b);
        all = f_equal(s->f, a->value, b->value);
        return f_is_true(all) ? all : f_and(s->f, all, equal_lengths(s, a, b));
    default: return f_equal(s->f, a->value, b->value);
    }
}

static const SVal *ite_collection(SVals *s, const Formula *cond, const SVal *a, const SVal *b)
{
    const SVal *map = sym_is_map(a->type) ? sym_ite_maps(s, cond, a, b) : NULL;
    if (map)
        return map;
    SVal *v = alloc_value(s, a->type);
    v->value = f_ite(s->f, cond, a->value, b->value);
    v->known = a->known & b->known;
    v->length = f_ite(s->f, cond, sym_length(s, a), sym_length(s, b));
    if (a->type->kind != HT_STRING && a->depth < MAX_DEPTH && b->depth < MAX_DEPTH) {
        join_lists(v, a, b, true);
        v->cond = cond;
    }
    if (a->is_explicit && b->is_explicit && a->n == b->n) {
        v->is_explicit = true;
        v->n = a->n;
        v->parts = ARENA_ARRAY(s->arena, const SVal *, v->n);
        for (uint32_t i = 0; i < v->n; i++)
            v->parts[i] = sym_ite(s, cond, a->parts[i], b->parts[i]);
    }
    return v;
}

const SVal *sym_ite(SVals *s, const Formula *cond, const SVal *a, const SVal *b)
{
    if (a == b || f_is_true(cond))
        return a;
    if (f_is_false(cond))
        return b;
    if (has_length(a->type))
        return ite_collection(s, cond, a, b);
    SVal *v = alloc_value(s, a->type);
    if (a->type->kind == HT_BOOL)
        v->value =
            f_or(s->f, f_and(s->f, cond, a->value), f_and(s->f, f_not(s->f, cond), b->value));
    else if (a->value)
        v->value = f_ite(s->f, cond, a->value, b->value);
    for (uint32_t i = 0; i < v->n; i++)
        v->parts[i] = sym_ite(s, cond, sym_part(s, a, i), sym_part(s, b, i));
    v->known = a->known & b->known;
    v->key = a->key && b->key && f_is_true(sym_equal(s, a->key, b->key)) ? a->key : NULL;
    return v;
}

/* ---- floats -------------------------------------------------------------------------------- */

static const uint64_t SIGN = (uint64_t)1 << 63;

static Wide number_of_nan(void)
{
    return ((Wide)INFINITE_HIGH << 32) + 1;
}

Wide sym_float(uint64_t bits)
{
    uint64_t size = bits & ~SIGN;
    if (size > (uint64_t)INFINITE_HIGH << 32)
        return number_of_nan();
    return bits & SIGN ? -(Wide)size - 1 : (Wide)size;
}

uint64_t float_of_sym(Wide number)
{
    if (number == number_of_nan())
        return (uint64_t)0x7ff80000 << 32;
    return number < 0 ? (uint64_t)(-number - 1) | SIGN : (uint64_t)number;
}

/* Maps -0 (encoded as -1) to +0 (encoded as 0), because they compare equal. */
static const Formula *as_compared(SVals *s, const Formula *a)
{
    const Formula *zero = f_number(s->f, 0);
    return f_ite(s->f, f_equal(s->f, a, f_number(s->f, -1)), zero, a);
}

static const Formula *no_nan(SVals *s, const Formula *a)
{
    return f_less(s->f, a, f_number(s->f, number_of_nan()));
}

static bool is_zero(const Formula *a)
{
    return f_is_constant(a) && (a->constant == 0 || a->constant == -1);
}

const Formula *float_less(SVals *s, const Formula *a, const Formula *b, bool or_equal)
{
    const Formula *numbers = f_and(s->f, no_nan(s, a), no_nan(s, b));
    if (is_zero(a) && !f_is_constant(b))
        a = f_number(s->f, or_equal ? -1 : 0);
    else if (is_zero(b) && !f_is_constant(a))
        b = f_number(s->f, or_equal ? 0 : -1);
    else if (!f_is_constant(a) || !f_is_constant(b)) {
        a = f_is_constant(b) ? a : as_compared(s, a);
        b = f_is_constant(a) ? b : as_compared(s, b);
    } else {
        a = as_compared(s, a);
        b = as_compared(s, b);
    }
    return f_and(s->f, numbers, or_equal ? f_le(s->f, a, b) : f_less(s->f, a, b));
}

const Formula *float_equal(SVals *s, const Formula *a, const Formula *b)
{
    return f_and(s->f, float_less(s, a, b, true), float_less(s, b, a, true));
}
