#include "regex/charset.h"

#include "regex/regex.h"

#include <assert.h>
#include <stdlib.h>

void charset_add(Arena *a, CharSet *s, uint32_t first, uint32_t last)
{
    assert(first <= last && last < REGEX_END);
    CharRange range = {first, last};
    vec_push(a, s, range);
}

void charset_add_all(Arena *a, CharSet *s, const CharSet *more)
{
    for (uint32_t i = 0; i < more->len; i++)
        vec_push(a, s, more->data[i]);
}

static int by_first(const void *a, const void *b)
{
    const CharRange *x = a, *y = b;
    return (x->first > y->first) - (x->first < y->first);
}

void charset_normalize(CharSet *s)
{
    if (s->len < 2)
        return;
    qsort(s->data, s->len, sizeof *s->data, by_first);
    CharRange *kept = s->data;
    for (uint32_t i = 1; i < s->len; i++) {
        if (s->data[i].first > kept->last + 1)
            *++kept = s->data[i];
        else if (s->data[i].last > kept->last)
            kept->last = s->data[i].last;
    }
    s->len = (uint32_t)(kept - s->data) + 1;
}

CharSet charset_complement(Arena *a, const CharSet *s)
{
    CharSet rest = {0};
    uint32_t from = 0;
    for (uint32_t i = 0; i < s->len; i++) {
        if (s->data[i].first > from)
            charset_add(a, &rest, from, s->data[i].first - 1);
        from = s->data[i].last + 1;
    }
    if (from < REGEX_END)
        charset_add(a, &rest, from, REGEX_END - 1);
    return rest;
}

/* ECMA-262, sections 22.2.2.9 (class escapes), 12.2 (white space) and 12.3 (line terminators). Each
   list ends with {0, 0}. */
static const CharRange digits[] = {{'0', '9'}, {0, 0}};
static const CharRange word[] = {{'0', '9'}, {'A', 'Z'}, {'_', '_'}, {'a', 'z'}, {0, 0}};
static const CharRange spaces[] = {
    {'\t', '\r'},     {' ', ' '},       {0xA0, 0xA0},     {0x1680, 0x1680},
    {0x2000, 0x200A}, {0x2028, 0x2029}, {0x202F, 0x202F}, {0x205F, 0x205F},
    {0x3000, 0x3000}, {0xFEFF, 0xFEFF}, {0, 0},
};
static const CharRange line_ends[] = {{'\n', '\n'}, {'\r', '\r'}, {0x2028, 0x2029}, {0, 0}};

CharSet charset_named(Arena *a, char name)
{
    const CharRange *range = name == 'd' || name == 'D'   ? digits
                             : name == 'w' || name == 'W' ? word
                             : name == 's' || name == 'S' ? spaces
                                                          : line_ends;
    assert(range != line_ends || name == '.');
    CharSet s = {0};
    for (; range->last; range++)
        vec_push(a, &s, *range);
    return name == 'd' || name == 'w' || name == 's' ? s : charset_complement(a, &s);
}
