/* The sets of `\p{…}`: general categories and scripts (ECMA-262, section 22.2.2.9; UAX #44). */
#include "regex/charset.h"
#include "regex/regex.h"

#include <string.h>

/* For each of the two properties: the names of each value, separated by `|` with the short one
   first, and the runs of code points with one value. A run is its first code point times 256, plus
   the index of the value. */
#include "regex/unicode_tables.h"

typedef struct Property {
    const char *const *names;
    const uint32_t *runs;
    uint32_t values, nruns;
} Property;

#define PROPERTY(p)                                                \
    {                                                              \
        p##_names, p##_runs, sizeof p##_names / sizeof *p##_names, \
            sizeof p##_runs / sizeof *p##_runs                     \
    }
static const Property category = PROPERTY(category), script = PROPERTY(script);

static bool has_name(const char *names, const char *name, size_t len)
{
    for (size_t n; *names; names += n + (names[n] == '|')) {
        n = strcspn(names, "|");
        if (n == len && memcmp(names, name, len) == 0)
            return true;
    }
    return false;
}

/* Whether the general category `group`, such as L, includes the category `member`, such as Lu. */
static bool includes(const char *group, const char *member)
{
    if (strncmp(group, "LC|", 3) == 0)
        return member[0] == 'L' && strchr("ltu", member[1]);
    return group[1] == '|' && group[0] == member[0];
}

static bool with_value(Arena *a, const Property *p, const char *name, size_t len, CharSet *set)
{
    uint32_t value = 0;
    while (value < p->values && !has_name(p->names[value], name, len))
        value++;
    for (uint32_t i = 0; value < p->values && i < p->nruns; i++) {
        uint32_t own = p->runs[i] & 0xFF, end = i + 1 < p->nruns ? p->runs[i + 1] >> 8 : REGEX_END;
        if (own == value || includes(p->names[value], p->names[own]))
            charset_add(a, set, p->runs[i] >> 8, end - 1);
    }
    charset_normalize(set);
    return set->len > 0;
}

bool charset_property(Arena *a, const char *text, size_t len, CharSet *set)
{
    const char *equals = memchr(text, '=', len);
    *set = (CharSet){0};
    if (!equals)
        return with_value(a, &category, text, len, set);
    size_t n = (size_t)(equals - text);
    const Property *p = has_name("gc|General_Category", text, n) ? &category
                        : has_name("sc|Script", text, n)         ? &script
                                                                 : NULL;
    return p && with_value(a, p, equals + 1, len - n - 1, set);
}
