#include "testing/random.h"

#include "testing/generator.h"

#include <ctype.h>
#include <math.h>
#include <string.h>

/* Maximum magnitude of a generated integer. Every value must be exactly representable both as an
   Int64, which the emitted code uses, and as a double, which this file uses for bounds. */
static const double MAX_MAGNITUDE = 0x1p52;

typedef struct Generator {
    Out *out;
    const Constraints *constraints;
    const Range *ranges;
    const uint64_t *cases;
    VEC(const Constraint *) inequalities;
    uint32_t next; /* the next leaf that put_value writes */
    Arena *arena;
} Generator;

static const char head[] =
    "\nexegesis {\n"
    "    Generators of random valid values. Each call advances the seed.\n"
    "}\n\n"
    "fun draw(mut seed: UInt64) -> UInt64 {\n"
    "    exegesis {\n"
    "        SplitMix64 (Steele, Lea, Flood 2014).\n"
    "    }\n\n"
    "    seed = seed.wrapping_add(0x9e37_79b9_7f4a_7c15)\n"
    "    a = bit_xor(seed, shr(seed, 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9)\n"
    "    b = bit_xor(a, shr(a, 27)).wrapping_mul(0x94d0_49bb_1331_11eb)\n"
    "    bit_xor(b, shr(b, 31))\n"
    "}\n\n"
    "fun whole(mut seed: UInt64, least: Int64, most: Int64) -> Int64 {\n"
    "    exegesis {\n"
    "        An integer in the inclusive range. Each endpoint is chosen at least 1 time in 8.\n"
    "    }\n\n"
    "    drawn = draw(seed)\n"
    "    edge = bit_and(drawn, 7)\n"
    "    if edge == 0 or most <= least {\n"
    "        return least\n"
    "    }\n"
    "    if edge == 1 {\n"
    "        return most\n"
    "    }\n"
    "    width = (most - least) as UInt64 + 1\n"
    "    if width > 0xffff_ffff {\n"
    "        return least + (shr(drawn, 3) % width) as Int64\n"
    "    }\n"
    "    least + shr(shr(drawn, 32) * width, 32) as Int64\n"
    "}\n\n"
    "fun real(mut seed: UInt64, least: Float64, most: Float64) -> Float64 {\n"
    "    least + (most - least) * (shr(draw(seed), 11) as Float64 / 9007199254740992.0)\n"
    "}\n";

static bool is_float(const HType *t)
{
    return t->kind == HT_F32 || t->kind == HT_F64;
}

static bool is_integer(const HType *t)
{
    return t->kind >= HT_I8 && t->kind <= HT_U64;
}

/* ---- supported types ------------------------------------------------------------------------- */

static bool is_simple(const HType *t)
{
    if (t->kind == HT_BOOL || is_integer(t) || is_float(t))
        return true;
    for (uint32_t i = 0; t->kind == HT_VARIANT && i < t->cases.len; i++)
        if (t->cases.data[i].fields.len)
            return false;
    for (uint32_t i = 0; t->kind == HT_RECORD && i < t->fields.len; i++)
        if (!is_simple(t->fields.data[i].type))
            return false;
    /* The generated module cannot refer to a private type. */
    if (t->origin != HR_TUPLE && !t->is_pub)
        return false;
    bool is_enum = t->kind == HT_VARIANT && t->variant_origin == HV_ENUM && t->cases.len <= 64;
    return is_enum || (t->kind == HT_RECORD && t->origin != HR_SYSTEM && !strchr(t->name, '<'));
}

/* Collects the inequalities in `r`, and returns whether generator code can be emitted for all of
   `r`. Constraints on enumeration cases are always supported. An inequality is supported if its
   coefficients are ±1 and its variables are either all integers or all floats. */
static bool collect(Generator *g, const Constraint *r)
{
    const uint32_t n = g->constraints->leaves.len;
    for (uint32_t i = 0; r->kind == CONSTRAINT_ALL && i < r->parts.len; i++)
        if (!collect(g, r->parts.data[i]))
            return false;
    if (r->kind != CONSTRAINT_LE_ZERO)
        return r->kind == CONSTRAINT_ALL || r->kind == CONSTRAINT_CASE;
    for (uint32_t i = 0; i < r->terms.len; i++) {
        const LinearTerm *t = &r->terms.data[i];
        if (t->of >= n || fabs(t->coeff) != 1 ||
            is_float(g->constraints->leaves.data[t->of]) !=
                is_float(g->constraints->leaves.data[r->terms.data[0].of]))
            return false;
    }
    vec_push(g->arena, &g->inequalities, r);
    return true;
}

/* ---- numbers ------------------------------------------------------------------------------- */

static void number(Out *o, bool real, double v)
{
    if (real)
        out_f64(o, v);
    else
        out_i64(o, (int64_t)v);
}

/* Writes an expression for the bound that the inequality `r` imposes on leaf number `of`. The
   expression refers to the values already chosen for earlier leaves. */
static void put_bound(Generator *g, const Constraint *r, uint32_t of, double coeff, bool real)
{
    Out *o = g->out;
    double rest = r->offset;
    for (uint32_t i = 0; i < r->terms.len; i++) {
        const LinearTerm *t = &r->terms.data[i];
        if (t->of > of)
            rest += t->coeff * (t->coeff > 0 ? g->ranges[t->of].lo : g->ranges[t->of].hi);
    }
    bool first = rest == 0;
    if (!first)
        number(o, real, -rest / coeff);
    for (uint32_t i = 0; i < r->terms.len; i++) {
        if (r->terms.data[i].of >= of)
            continue;
        bool minus = r->terms.data[i].coeff * coeff > 0;
        out_printf(o, "%s%sx%u", first ? "" : " ",
                   minus   ? first ? "-" : "- "
                   : first ? ""
                           : "+ ",
                   (unsigned)r->terms.data[i].of);
        first = false;
    }
}

/* Writes an expression for the minimum (side -1) or maximum (side 1) of a leaf. */
static void bound(Generator *g, uint32_t of, int side, bool real)
{
    Out bounds = {0};
    Out *o = g->out;
    g->out = &bounds;
    for (uint32_t i = 0; i < g->inequalities.len; i++) {
        const Constraint *r = g->inequalities.data[i];
        double coeff = 0;
        bool late = false; /* the inequality involves an earlier leaf */
        for (uint32_t k = 0; k < r->terms.len; k++) {
            coeff = r->terms.data[k].of == of ? r->terms.data[k].coeff : coeff;
            late = late || r->terms.data[k].of < of;
        }
        if (!late || coeff * side <= 0)
            continue;
        out_str(&bounds, ", ");
        put_bound(g, r, of, coeff, real);
        out_char(&bounds, ')');
        out_str(o, side > 0 ? "min(" : "max(");
    }
    g->out = o;
    number(o, real, side > 0 ? g->ranges[of].hi : g->ranges[of].lo);
    out_bytes(o, bounds.data ? bounds.data : "", bounds.len);
    out_free(&bounds);
}

static void put_case(Generator *g, const HType *t, uint64_t allowed)
{
    Out *o = g->out;
    uint32_t left = 0, n = t->kind == HT_BOOL ? 2 : t->cases.len;
    for (uint32_t i = 0; i < n; i++)
        left += allowed >> i & 1;
    out_printf(o, "match draw(seed) %% %u { ", left);
    for (uint32_t i = 0, at = 0; i < n; i++) {
        if (!(allowed >> i & 1))
            continue;
        if (++at == left)
            out_str(o, "_ => ");
        else
            out_printf(o, "%u => ", at - 1);
        if (t->kind == HT_BOOL)
            out_str(o, i ? "true" : "false");
        else
            out_printf(o, "%s::%s", t->name, t->cases.data[i].name);
        out_str(o, at == left ? " }\n" : ", ");
    }
}

static void choose(Generator *g, uint32_t of)
{
    const HType *t = g->constraints->leaves.data[of];
    Out *o = g->out;
    bool real = is_float(t);
    if (t->kind == HT_BOOL || t->kind == HT_VARIANT) {
        out_printf(o, "x%u = ", (unsigned)of);
        put_case(g, t, g->cases[of]);
        return;
    }
    out_printf(o, "x%u = %s(seed, ", (unsigned)of, real ? "real" : "whole");
    bound(g, of, -1, real);
    out_str(o, ", ");
    bound(g, of, 1, real);
    out_str(o, ")\n");
}

/* ---- values -------------------------------------------------------------------------------- */

static void put_value(Generator *g, const HType *t)
{
    Out *o = g->out;
    if (t->kind != HT_RECORD) {
        uint32_t of = g->next++;
        if (is_integer(t) && t->kind != HT_I64)
            out_printf(o, "x%u as %s", (unsigned)of, hir_type_spelled(g->arena, t));
        else
            out_printf(o, t->kind == HT_F32 ? "x%u as Float32" : "x%u", (unsigned)of);
        return;
    }
    bool named = t->origin == HR_NAMED, tuple = t->origin == HR_TUPLE;
    if (!tuple)
        out_str(o, t->name);
    out_str(o, named || tuple ? "(" : " { ");
    for (uint32_t i = 0; i < t->fields.len; i++) {
        out_str(o, i ? ", " : "");
        if (!named && !tuple)
            out_printf(o, "%s: ", t->fields.data[i].name);
        put_value(g, t->fields.data[i].type);
    }
    out_str(o, named || tuple ? ")" : " }");
}

static const char *bare(const HType *t)
{
    return t->name + strlen(t->module) + 1;
}

/* Writes the name in snake case: "OrderLine" becomes "order_line". */
static void put_name(Out *o, const char *name)
{
    for (const char *c = name; *c; c++) {
        if (isupper((unsigned char)*c) && c > name && islower((unsigned char)c[-1]))
            out_char(o, '_');
        out_char(o, *c == '.' ? '_' : (char)tolower((unsigned char)*c));
    }
}

static void put_function(Generator *g, const HType *t, bool is_unique)
{
    Out *o = g->out;
    out_str(o, "\nfun random_");
    put_name(o, is_unique ? bare(t) : t->name);
    out_printf(o, "(mut seed: UInt64) -> %s {\n", t->name);
    if (t->validated)
        out_str(o, "loop {\n");
    for (uint32_t i = 0; i < g->constraints->leaves.len; i++)
        choose(g, i);
    out_str(o, t->validated ? "match try " : "");
    put_value(g, t);
    /* For most constraints, a value within the computed bounds is always valid. To cover the other
       cases, the emitted code validates the value and retries on failure. */
    out_str(o, t->validated ? " {\nOk(value) => return value,\nErr(_) => ()\n}\n}\n}\n" : "\n}\n");
}

static bool write_one(Out *o, ValueGenerator *m, HType *t, bool is_unique)
{
    const Constraints *constraints = constraints_of(m->arena, m->ev, t);
    uint32_t n = constraints->leaves.len;
    Range *ranges = ARENA_ARRAY(m->arena, Range, n);
    uint64_t *cases = ARENA_ARRAY(m->arena, uint64_t, n);
    Generator g = {
        .out = o, .constraints = constraints, .ranges = ranges, .cases = cases, .arena = m->arena};
    if (!n || !collect(&g, constraints->all) || !generator_bounds(m, constraints, ranges, cases))
        return false;
    for (uint32_t i = 0; i < n; i++)
        if (is_integer(constraints->leaves.data[i]) &&
            (ranges[i].lo < -MAX_MAGNITUDE || ranges[i].hi > MAX_MAGNITUDE))
            return false;
    put_function(&g, t, is_unique);
    return true;
}

typedef VEC(const char *) Names;

/* Adds the modules that declare the type and its fields, which the generated module must import. */
static void add_modules(Arena *a, Names *names, const HType *t)
{
    bool known = !*t->module || strcmp(t->module, "prelude") == 0 || t->origin == HR_TUPLE;
    for (uint32_t i = 0; i < names->len && !known; i++)
        known = strcmp(names->data[i], t->module) == 0;
    if (!known && (t->kind == HT_RECORD || t->kind == HT_VARIANT))
        vec_push(a, names, t->module);
    for (uint32_t i = 0; t->kind == HT_RECORD && i < t->fields.len; i++)
        add_modules(a, names, t->fields.data[i].type);
}

static bool is_requested(const HProgram *p, const HType *t)
{
    bool found = false;
    for (uint32_t i = 0; i < p->modules.len; i++)
        found = found ||
                (p->modules.data[i]->requested && strcmp(p->modules.data[i]->name, t->module) == 0);
    return found && t->kind == HT_RECORD && t->origin != HR_TUPLE;
}

/* Whether no other requested module has a type with the same unqualified name. */
static bool is_unique(const HProgram *p, const HType *t)
{
    for (uint32_t i = 0; i < p->types.len; i++) {
        const HType *other = p->types.data[i];
        if (other != t && is_requested(p, other) && strcmp(bare(other), bare(t)) == 0)
            return false;
    }
    return true;
}

uint32_t random_write(Out *o, HProgram *p, Eval *ev, double reach)
{
    ValueGenerator m = {.arena = arena_new(0, NULL, NULL), .ev = ev, .reach = reach, .size = 1};
    Out functions = {0};
    Names names = {0};
    uint32_t n = 0;
    for (uint32_t i = 0; i < p->types.len; i++) {
        HType *t = p->types.data[i];
        if (!is_requested(p, t) || !is_simple(t) || !write_one(&functions, &m, t, is_unique(p, t)))
            continue;
        add_modules(m.arena, &names, t);
        n++;
    }
    out_str(o, "module random_values\n\n");
    for (uint32_t i = 0; i < names.len; i++)
        out_printf(o, "use %s\n", names.data[i]);
    out_str(o, head);
    out_bytes(o, functions.data ? functions.data : "", functions.len);
    out_free(&functions);
    arena_free(m.arena);
    return n;
}
