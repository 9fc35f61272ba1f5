/* Models `matches`. Each pattern is an uninterpreted predicate of a string's identity and length.
   Lemmas add what its automaton tells: the results for string constants, the possible lengths, and
   which other patterns it implies or excludes.

   Lemmas also apply on paths that are not taken, where the operands may describe no string. All of
   them hold there if no pattern matches. */
#include "prove/symex.h"

#include "regex/language.h"
#include "regex/sampler.h"
#include "testing/generator.h"

#include <string.h>

/* Limits on the lemmas for one test. */
enum { MAX_CONSTANTS = 32, MAX_OTHER_TESTS = 8 };
enum { MAX_STRING_BYTES = 100000 };

static const char prefix[] = "matches()";

static bool same_text(const HExpr *a, const HExpr *b)
{
    return a->str.len == b->str.len && memcmp(a->str.text, b->str.text, a->str.len) == 0;
}

/* Patterns are compared by text, so that two versions of a program share their predicates. */
static const char *predicate_name(const SVals *s, const HExpr *pattern)
{
    uint32_t first = 0;
    while (first < s->matches.len && !same_text(s->matches.data[first].pattern, pattern))
        first++;
    return arena_printf(s->arena, "%s %u", prefix, first);
}

static const Formula *implies(Formulas *f, const Formula *a, const Formula *b)
{
    return f_or(f, f_not(f, a), b);
}

static const Formula *equals_constant(SVals *s, const SVal *text, uint32_t i)
{
    return f_and(s->f, f_equal(s->f, text->value, f_number(s->f, i + 1)),
                 f_equal(s->f, sym_length(s, text), f_number(s->f, s->lengths.data[i])));
}

static void add_constant(SVals *s, const SMatch *m, uint32_t i)
{
    bool holds = regex_matches(m->pattern->str.regex, s->strings.data[i], s->lengths.data[i]);
    const Formula *result = holds ? m->holds : f_not(s->f, m->holds);
    f_add_lemma(s->f, m->holds, implies(s->f, equals_constant(s, m->text, i), result));
}

static void add_constants(SVals *s, const SMatch *m)
{
    for (uint32_t i = 0; i < s->strings.len; i++)
        if (i < MAX_CONSTANTS || m->text->value == f_number(s->f, i + 1))
            add_constant(s, m, i);
}

void sym_match_constant(SVals *s, uint32_t index)
{
    for (uint32_t i = 0; i < s->matches.len && index < MAX_CONSTANTS; i++)
        add_constant(s, &s->matches.data[i], index);
}

static void add_lengths(SVals *s, const SMatch *m)
{
    Formulas *f = s->f;
    RegexLengths lengths = regex_lengths(s->arena, m->pattern->str.regex);
    const Formula *count = sym_char_count(s, m->text);
    const Formula *fits = f_le(f, f_number(f, lengths.min), count);
    if (lengths.max != UINT32_MAX)
        fits = f_and(f, fits, f_le(f, count, f_number(f, lengths.max)));
    if (lengths.is_ascii)
        fits = f_and(f, fits, f_equal(f, count, sym_length(s, m->text)));
    f_add_lemma(f, m->holds, implies(f, m->holds, fits));
}

static void add_relation(SVals *s, const SMatch *m, const SMatch *other)
{
    Formulas *f = s->f;
    const Regex *x = m->pattern->str.regex, *y = other->pattern->str.regex;
    if (regex_excludes((RegexTest){x, false}, (RegexTest){y, true}))
        f_add_lemma(f, m->holds, implies(f, m->holds, other->holds));
    if (regex_excludes((RegexTest){x, true}, (RegexTest){y, false}))
        f_add_lemma(f, m->holds, implies(f, other->holds, m->holds));
    if (regex_excludes((RegexTest){x, false}, (RegexTest){y, false}))
        f_add_lemma(f, m->holds, implies(f, m->holds, f_not(f, other->holds)));
}

static void add_relations(SVals *s, const SMatch *m)
{
    for (uint32_t i = 0, n = 0; i < s->matches.len && n < MAX_OTHER_TESTS; i++) {
        const SMatch *other = &s->matches.data[i];
        if (other->text->value == m->text->value &&
            sym_length(s, other->text) == sym_length(s, m->text)) {
            add_relation(s, m, other);
            n++;
        }
    }
}

const SVal *symex_matches(SymExec *ex, HExpr *e)
{
    SVals *s = &ex->syms;
    SMatch m = {.text = symex_expr(ex, e->prim.args.data[0]), .pattern = e->prim.args.data[1]};
    const Regex *r = m.pattern->str.regex;
    if (!symex_is_reachable(ex))
        return sym_fresh(s, e->type, "unreached");
    if (r->start <= REGEX_ACCEPTED)
        return sym_constant(s, e->type, r->start == REGEX_ACCEPTED);
    symex_approximate(ex, (Approximation){prefix, APPROX_OPERATION, e->span, "matches"});
    const Formula *operands[] = {m.text->value, sym_length(s, m.text)};
    m.holds = f_bool_var(s->f, predicate_name(s, m.pattern), operands, 2);
    for (uint32_t i = 0; i < s->matches.len; i++)
        if (s->matches.data[i].holds == m.holds)
            return sym_bool(s, m.holds);
    add_constants(s, &m);
    add_lengths(s, &m);
    add_relations(s, &m);
    vec_push(s->arena, &s->matches, m);
    return sym_bool(s, m.holds);
}

/* ---- counterexamples ---- */

static uint32_t choose(void *random, uint32_t n)
{
    return random_below(random, n);
}

/* Returns the automaton for the strings that pass and fail the tests as the string `id` does in the
   model, or NULL if it is not tested. */
static const Regex *language_in(SVals *s, const Model *model, Wide id)
{
    VEC(RegexTest) tests = {0};
    for (uint32_t i = 0; i < s->matches.len; i++) {
        const SMatch *m = &s->matches.data[i];
        const Wide *holds = model_get(model, m->holds);
        Wide other;
        if (holds && model_value(model, m->text->value, &other) && other == id)
            vec_push(s->arena, &tests, ((RegexTest){m->pattern->str.regex, !*holds}));
    }
    return tests.len ? regex_intersection(s->arena, tests.data, tests.len) : NULL;
}

static bool counts_characters(const SymExec *ex)
{
    for (uint32_t i = 0; i < ex->approximations.len; i++)
        if (strcmp(ex->approximations.data[i].prefix, SYM_CHAR_COUNT) == 0)
            return true;
    return false;
}

const char *symex_matching_string(SymExec *ex, const Model *model, const SVal *text,
                                  uint32_t *bytes)
{
    SVals *s = &ex->syms;
    /* The sampler keeps to only one of the two lengths. */
    RegexUnit unit = counts_characters(ex) ? REGEX_CHARACTERS : REGEX_BYTES;
    Wide id, wanted;
    const Regex *r = model_value(model, text->value, &id) ? language_in(s, model, id) : NULL;
    if (!r)
        return NULL;
    const Formula *size = unit == REGEX_BYTES ? sym_length(s, text) : sym_char_count(s, text);
    if (!model_value(model, size, &wanted) || wanted < 0 || wanted > MAX_STRING_BYTES)
        wanted = 0;
    RegexSampler *sampler = regex_sampler_new(s->arena, r, unit);
    uint32_t length = regex_find_length(sampler, (uint32_t)wanted, MAX_STRING_BYTES);
    if (length == REGEX_NO_LENGTH)
        length = regex_find_length(sampler, (uint32_t)wanted, 0);
    uint64_t random = (uint64_t)id;
    return length == REGEX_NO_LENGTH
               ? NULL
               : regex_sample(s->arena, sampler, length, choose, &random, bytes);
}
