#include "testing/patterns.h"

#include "regex/sampler.h"
#include "util/utf8.h"

/* Patterns need longer strings than ValueGenerator.size to reach their optional parts. */
enum { LENGTH_PER_SIZE = 6, MAX_BOUNDARY = 1000, TRIES = 4 };

typedef struct Language {
    const Regex *regex;
    RegexSampler *sampler;
} Language;

static const Language *language_of(ValueGenerator *m, const StringSpec *spec)
{
    uint64_t key = spec->counts_characters;
    for (uint32_t i = 0; i < spec->ntests; i++) {
        uint64_t state = key + map_key(spec->tests[i].regex) + spec->tests[i].negated * 2u;
        key = random_next(&state); /* as a hash function */
    }
    Language *l = map_get(&m->languages, key);
    if (l)
        return l;
    l = ARENA_NEW(m->arena, Language);
    l->regex = regex_intersection(m->arena, spec->tests, spec->ntests);
    if (!l->regex)
        l->regex = regex_intersection(m->arena, spec->tests, 1);
    if (l->regex)
        l->sampler = regex_sampler_new(m->arena, l->regex,
                                       spec->counts_characters ? REGEX_CHARACTERS : REGEX_BYTES);
    map_put(m->arena, &m->languages, key, l);
    return l;
}

static bool has_lengths(const StringSpec *spec, const Sample *s)
{
    double count = (double)utf8_count(s->text, s->len);
    return s->len >= spec->bytes.lo && s->len <= spec->bytes.hi && count >= spec->characters.lo &&
           count <= spec->characters.hi;
}

/* Returns a string that was seen earlier and fits, or NULL. Some bugs need one key twice. */
static const Sample *seen_before(ValueGenerator *m, const StringSpec *spec, const Regex *r)
{
    uint32_t seen = m->seen.nstrings < POOL_SIZE ? m->seen.nstrings : POOL_SIZE;
    if (!seen || random_below(&m->random, 2))
        return NULL;
    const Sample *old = m->seen.strings[random_below(&m->random, seen)];
    return has_lengths(spec, old) && regex_matches(r, old->text, old->len) ? old : NULL;
}

/* Picks a length at or a little above the least possible one, and sometimes the greatest. */
static uint32_t pick_length(ValueGenerator *m, RegexSampler *sampler, Range r)
{
    uint32_t hi = (uint32_t)r.hi, least = regex_find_length(sampler, (uint32_t)r.lo, hi);
    if (least == REGEX_NO_LENGTH)
        return least;
    uint32_t wanted = least + random_below(&m->random, LENGTH_PER_SIZE * m->size + 1);
    if (random_below(&m->random, 16) == 0 && (m->extremes || hi <= MAX_BOUNDARY))
        wanted = least < MAX_BOUNDARY ? MAX_BOUNDARY : least;
    return regex_find_length(sampler, wanted < hi ? wanted : hi, least);
}

static uint32_t choose_randomly(void *random, uint32_t n)
{
    return random_below(random, n);
}

static uint32_t choose_plainest(void *random, uint32_t n)
{
    (void)random;
    (void)n;
    return 0;
}

Sample *generate_matching(ValueGenerator *m, HType *t, const StringSpec *spec)
{
    const Language *l = language_of(m, spec);
    if (!l->regex)
        return NULL;
    Sample *s = sample_new(m->arena, t, 0);
    s->has_pattern = true;
    const Sample *old = seen_before(m, spec, l->regex);
    if (old) {
        s->text = old->text;
        s->len = old->len;
        return s;
    }
    /* The sampler keeps to one of the two limits. The other is most likely met with ASCII. */
    for (int i = 1; i <= TRIES; i++) {
        uint32_t length =
            pick_length(m, l->sampler, spec->counts_characters ? spec->characters : spec->bytes);
        if (length == REGEX_NO_LENGTH)
            return NULL;
        s->text = regex_sample(m->arena, l->sampler, length,
                               i < TRIES ? choose_randomly : choose_plainest, &m->random, &s->len);
        if (has_lengths(spec, s))
            return s;
    }
    return NULL;
}

Sample *generate_any_matching(ValueGenerator *m, HType *t, const Regex *pattern)
{
    const Range any = {0, UINT32_MAX};
    return generate_matching(m, t, &(StringSpec){&(RegexTest){pattern, false}, 1, any, any, false});
}
