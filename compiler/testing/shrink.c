#include "testing/shrink.h"

#include "util/utf8.h"

#include <math.h>
#include <string.h>

typedef struct Shrinking {
    Arena *arena;
    StillFails *fails;
    void *user;
    uint32_t *tries;
    bool changed;
} Shrinking;

/* Tries replacing *place with `by`. Keeps the replacement and returns true if the test still
   fails. */
static bool replace(Shrinking *s, Sample **place, Sample *by)
{
    Sample *old = *place;
    if (!*s->tries)
        return false;
    --*s->tries;
    *place = by;
    if (s->fails(s->user))
        return s->changed = true;
    *place = old;
    return false;
}

static Sample *copy(Shrinking *s, const Sample *from, uint32_t parts)
{
    Sample *to = sample_new(s->arena, from->type, parts);
    to->bits = from->bits;
    to->text = from->text;
    to->len = from->len;
    to->has_pattern = from->has_pattern;
    for (uint32_t i = 0; i < parts && i < from->n; i++)
        to->parts[i] = from->parts[i];
    return to;
}

static bool with_bits(Shrinking *s, Sample **place, Word bits)
{
    if ((*place)->bits == bits)
        return false;
    Sample *to = copy(s, *place, (*place)->n);
    to->bits = bits;
    return replace(s, place, to);
}

/* Uses binary search to find the smallest magnitude at which the test still fails. This assumes
   that the test also fails for every magnitude between that one and the current one. */
static void integer(Shrinking *s, Sample **place, bool is_signed)
{
    if (with_bits(s, place, 0))
        return;
    bool negative = is_signed && (int64_t)(*place)->bits < 0;
    if (negative && with_bits(s, place, 0 - (*place)->bits))
        negative = false;
    uint64_t good = 0, bad = negative ? 0 - (*place)->bits : (*place)->bits;
    while (bad - good > 1) {
        uint64_t middle = good + (bad - good) / 2;
        if (with_bits(s, place, negative ? 0 - middle : middle))
            bad = middle;
        else
            good = middle;
    }
}

static void real(Shrinking *s, Sample **place)
{
    double v;
    memcpy(&v, &(*place)->bits, sizeof v);
    const double simpler[] = {0, 1, -1, 0.5, trunc(v), round(v * 10) / 10, round(v * 1000) / 1000};
    for (size_t i = 0; i < sizeof simpler / sizeof *simpler; i++) {
        Word bits;
        memcpy(&bits, &simpler[i], sizeof bits);
        if (simpler[i] == v || with_bits(s, place, bits))
            return;
    }
}

static bool with_text(Shrinking *s, Sample **place, const char *text, uint32_t len)
{
    Sample *to = copy(s, *place, 0);
    to->text = text;
    to->len = len;
    return replace(s, place, to);
}

/* Tries replacing the bytes [from, to) of a string with `by`. */
static bool splice(Shrinking *s, Sample **place, uint32_t from, uint32_t to, const char *by)
{
    const Sample *old = *place;
    Out o = {.arena = s->arena};
    if (!*s->tries)
        return false;
    out_bytes(&o, old->text, from);
    out_str(&o, by);
    out_bytes(&o, old->text + to, old->len - to);
    return with_text(s, place, o.data, (uint32_t)o.len);
}

/* Returns the offset `count` characters after `at`, or the end of the string. */
static uint32_t skip_characters(const Sample *text, uint32_t at, uint32_t count)
{
    for (uint32_t c; count && at < text->len; count--)
        at += (uint32_t)utf8_decode(text->text + at, text->len - at, &c);
    return at;
}

/* Shrinks in small steps, so that the string can go on matching its pattern. Removes chunks of
   characters, and then replaces each character with the first plain one that works. */
static void characters(Shrinking *s, Sample **place)
{
    static const char *const plain[] = {"a", "0", "1", "A"};
    for (uint32_t part = (*place)->len / 2; part; part = part > 4 ? part / 2 : part - 1)
        for (uint32_t at = 0; at < (*place)->len;)
            if (!splice(s, place, at, skip_characters(*place, at, part), ""))
                at = skip_characters(*place, at, part > 4 ? part : 1);
    for (uint32_t at = 0; at < (*place)->len; at = skip_characters(*place, at, 1))
        for (size_t i = 0; i < sizeof plain / sizeof *plain; i++)
            if ((*place)->text[at] == *plain[i] ||
                splice(s, place, at, skip_characters(*place, at, 1), plain[i]))
                break;
}

static void text(Shrinking *s, Sample **place)
{
    const Sample *old = *place;
    if (!old->len || with_text(s, place, "", 0))
        return;
    if ((old->len > 1 || *old->text != 'a') && !with_text(s, place, "a", 1) && old->has_pattern)
        characters(s, place);
}

/* Removes chunks of elements, halving the chunk size in each pass. */
static void items(Shrinking *s, Sample **place)
{
    uint32_t width = (*place)->type->key ? 2 : 1;
    for (uint32_t part = (*place)->n / width; part; part /= 2) {
        for (uint32_t at = 0; at + part <= (*place)->n / width;) {
            Sample *old = *place, *to = copy(s, old, old->n - part * width);
            for (uint32_t i = at * width; i < to->n; i++)
                to->parts[i] = old->parts[i + part * width];
            if (!replace(s, place, to))
                at += part;
        }
    }
}

/* Tries replacing the value with each earlier variant that has no payload. */
static void variant(Shrinking *s, Sample **place)
{
    const HType *t = (*place)->type;
    for (uint32_t i = 0; i < (*place)->bits; i++) {
        Sample *to = copy(s, *place, 0);
        to->bits = i;
        if (!t->cases.data[i].fields.len && replace(s, place, to))
            return;
    }
}

/* Tries the simplest value of each JSON type, because a part of the text would not be JSON. */
static void json(Shrinking *s, Sample **place)
{
    static const char *const simpler[] = {"null", "false", "true", "0", "\"\"", "[]", "{}"};
    const Sample *now = (*place)->parts[0];
    for (size_t i = 0; i < sizeof simpler / sizeof *simpler; i++) {
        size_t len = strlen(simpler[i]);
        if ((now->len == len && memcmp(now->text, simpler[i], len) == 0) ||
            replace(s, place, sample_json(s->arena, (*place)->type, simpler[i], len)))
            return;
    }
}

static void value(Shrinking *s, Sample **place)
{
    if ((*place)->type->json.raw) {
        json(s, place);
        return;
    }
    switch ((int)(*place)->type->kind) {
    case HT_BOOL: with_bits(s, place, 0); break;
    case HT_I8:
    case HT_I16:
    case HT_I32:
    case HT_I64: integer(s, place, true); break;
    case HT_U8:
    case HT_U16:
    case HT_U32:
    case HT_U64: integer(s, place, false); break;
    case HT_F32:
    case HT_F64: real(s, place); break;
    case HT_STRING: text(s, place); break;
    case HT_LIST:
    case HT_SET:
    case HT_MAP: items(s, place); break;
    case HT_VARIANT: variant(s, place); break;
    default: break;
    }
    if (!(*place)->n)
        return;
    *place = copy(s, *place, (*place)->n); /* copy first: the sample may be shared */
    for (uint32_t i = 0; i < (*place)->n; i++)
        value(s, &(*place)->parts[i]);
}

bool shrink_value(Arena *a, Sample **place, StillFails *fails, void *user, uint32_t *tries)
{
    Shrinking s = {a, fails, user, tries, false};
    value(&s, place);
    return s.changed;
}

/* ---- shrinking pairs of integers ---- */

enum { MAX_NUMBERS = 12 };
typedef struct Numbers {
    Sample **places[MAX_NUMBERS];
    uint32_t n;
} Numbers;

/* Collects pointers to the positive integers in a value. shrink_value must have copied the value,
   so that it is safe to modify. */
static void find_numbers(Numbers *numbers, Sample **place)
{
    const Sample *s = *place;
    bool positive = false;
    switch ((int)s->type->kind) {
    case HT_I8:
    case HT_I16:
    case HT_I32:
    case HT_I64: positive = (int64_t)s->bits > 0; break;
    case HT_U8:
    case HT_U16:
    case HT_U32:
    case HT_U64: positive = s->bits != 0; break;
    default: break;
    }
    if (positive && numbers->n < MAX_NUMBERS)
        numbers->places[numbers->n++] = place;
    for (uint32_t i = 0; i < s->n; i++)
        find_numbers(numbers, &s->parts[i]);
}

static bool lower_both(Shrinking *s, Sample **x, Sample **y, uint64_t by)
{
    Sample *old = *x, *lower = copy(s, *y, 0);
    *x = copy(s, old, 0);
    (*x)->bits -= by;
    lower->bits -= by;
    if (replace(s, y, lower))
        return true;
    *x = old;
    return false;
}

/* Tries reducing two integers by the same amount, for each pair of integers. This helps when the
   failure depends on their difference, so that neither can be reduced alone. */
static bool shrink_pairs(Shrinking *s, const Numbers *numbers)
{
    for (uint32_t i = 0; i < numbers->n; i++)
        for (uint32_t j = 0; j < i; j++) {
            Sample **x = numbers->places[i], **y = numbers->places[j];
            uint64_t by = UINT64_MAX;
            while (by && *s->tries) {
                uint64_t max = (*x)->bits < (*y)->bits ? (*x)->bits : (*y)->bits;
                by = by < max ? by : max;
                if (by && !lower_both(s, x, y, by))
                    by /= 2;
            }
        }
    return s->changed;
}

void shrink_values(Arena *a, Sample **places, uint32_t n, StillFails *fails, void *user,
                   uint32_t *tries)
{
    for (bool changed = true; changed;) { /* shrinking one value may let others shrink further */
        changed = false;
        for (uint32_t i = 0; i < n; i++)
            changed |= shrink_value(a, &places[i], fails, user, tries);
        Shrinking s = {a, fails, user, tries, false};
        Numbers numbers = {0};
        for (uint32_t i = 0; i < n; i++)
            find_numbers(&numbers, &places[i]);
        changed |= shrink_pairs(&s, &numbers);
    }
}
