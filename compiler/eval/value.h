/* Values as the evaluator keeps them: words of 64 bits, laid out by type. Nothing is tagged: the
   HIR type says how to read them.

     Bool, Char, unit, integers   one word, sign- or zero-extended
     Float32, Float64             one word, the bits of a double (a Float32 as the double of equal
                                  value)
     String, List, Map, Set, Fun  one word, a pointer to a Str, Seq or Clo
     records, tuples              the words of their fields, in order
     variants                     the position of the case, then the words of its payload; as many
                                  words as the largest case needs

   Records live where they are used (locals, elements, fields), so a place is the address of its
   first word and copying a value copies words. A Seq that more than one place refers to is marked
   `shared` when it is read as a value and cloned before it is changed through a place: lists, maps
   and sets behave as values even where HIR has no COPY. */
#ifndef DOLC_EVAL_VALUE_H
#define DOLC_EVAL_VALUE_H

#include "hir/hir.h"

#include <string.h>

typedef uint64_t Word;

typedef struct Str {
    uint64_t len;
    char text[]; /* NUL-terminated UTF-8 */
} Str;

/* The storage of a list, set or map. The items of a list are its elements. The items of a set are
   its elements, sorted. The items of a map are its entries, sorted by key; an entry is the words of
   the key followed by the words of the value. Items are stored either in one array or in the leaves
   of a tree (seq.c). */
typedef struct Seq {
    uint64_t len, cap;
    bool shared;
    /* for a tree node: the number of levels below it, and its number of children */
    uint32_t height, count;
    Word *items;              /* the elements; in a tree node, an array of SeqChild instead */
    const struct Seq *origin; /* the sequence that this one was cloned from, or NULL */
    /* cached results of the aggregates (such as sums) that laws compute over the items; see
       parts.c */
    struct Kept *kept;
} Seq;

typedef struct SeqChild {
    Seq *node;
    uint64_t end; /* number of items in this child and those before it */
} SeqChild;
static inline SeqChild *seq_children(const Seq *s)
{
    return (SeqChild *)(void *)s->items;
}

Word *seq_item_below(const Seq *s, uint64_t index, uint32_t stride);
static inline Word *seq_item(const Seq *s, uint64_t index, uint32_t stride)
{
    return s->height ? seq_item_below(s, index, stride) : s->items + index * stride;
}

/* A cursor for iterating over a Seq with seq_walk: the contiguous items with indexes [from, end).
   Initialize it to {0}. */
typedef struct SeqRun {
    const Word *items;
    uint64_t from, end;
} SeqRun;
/* Finds the run that contains the item at `index`. */
void seq_find_run(SeqRun *run, const Seq *s, uint64_t index);
static inline const Word *seq_walk(SeqRun *run, const Seq *s, uint64_t index, uint32_t stride)
{
    if (index >= run->end)
        seq_find_run(run, s, index);
    return run->items + (index - run->from) * stride;
}

typedef struct Clo {
    HFunc *fn;
    Word captures[];
} Clo;

typedef struct Layout {
    uint32_t words;  /* size of a value in words; at least 1 */
    uint32_t key;    /* MAP: words of a key */
    uint32_t stride; /* LIST, SET, MAP: size of an element or entry in words */
    /* Word offsets of the fields of a RECORD, or of the payload fields of all cases of a VARIANT,
       concatenated in case order. */
    uint32_t *offsets;
    /* For each case of a VARIANT, the index in `offsets` of its first payload field. */
    uint32_t *first;
} Layout;

typedef struct Layouts {
    Arena *arena;
    VEC(Layout *) by_id;
} Layouts;

/* Returns the layout of a type, computing it on first use. Layouts are cached by type id, so types
   must not be renumbered (hir_finish_types) afterwards. */
const Layout *layout_of(Layouts *l, const HType *t);

static inline Word word_of_double(double v)
{
    Word w;
    memcpy(&w, &v, sizeof w);
    return w;
}
static inline double double_of_word(Word w)
{
    double v;
    memcpy(&v, &w, sizeof v);
    return v;
}
static inline Str *str_of(Word w)
{
    return (Str *)(uintptr_t)w;
}
static inline Seq *seq_of(Word w)
{
    return (Seq *)(uintptr_t)w;
}
static inline Clo *clo_of(Word w)
{
    return (Clo *)(uintptr_t)w;
}
static inline Word word_of(const void *p)
{
    return (Word)(uintptr_t)p;
}
static inline bool is_seq(const HType *t)
{
    return t->kind == HT_LIST || t->kind == HT_SET || t->kind == HT_MAP;
}

/* Context for value_compare, value_equal and value_hash. If a value is nested more than `limit`
   levels deep, they call `deep`, which must not return. */
typedef struct Walker {
    Layouts *layouts;
    uint32_t depth, limit;
    void (*deep)(void *user);
    void *user;
} Walker;

/* Compares two values in the total order of prim.def. Returns -1, 0 or 1. Any two function values
   compare as equal. */
int value_compare(Walker *w, const HType *t, const Word *a, const Word *b);
/* Whether two values are structurally equal. Floats are compared as in IEEE 754. */
bool value_equal(Walker *w, const HType *t, const Word *a, const Word *b);
/* Returns the FNV-1a-64 hash of the canonical bytes: integers, Bool, Char, case positions and
   lengths as 8 bytes, little endian (integers sign- or zero-extended); floats as the 8 bytes of the
   double, NaN as 7ff8000000000000; unit as nothing; String: length, bytes; list, set: length,
   elements; map: length, keys and values alternating; record: fields; variant: case position,
   payload; function: length and bytes of its name. Every target computes the same hash. */
uint64_t value_hash(Walker *w, const HType *t, const Word *v);
/* Marks every list, set and map directly contained in `v` as shared, so that it is cloned before it
   is next mutated. Call it after copying the words of `v`. */
void value_share(Layouts *l, const HType *t, const Word *v);

static inline Word *field_at(Layouts *l, const HType *t, Word *v, uint32_t index)
{
    return v + layout_of(l, t)->offsets[index];
}
static inline Word *payload_at(Layouts *l, const HType *t, Word *v, uint32_t case_, uint32_t index)
{
    const Layout *y = layout_of(l, t);
    return v + y->offsets[y->first[case_] + index];
}

/* The fields of a record, or of the payload of a variant's case. */
typedef struct Parts {
    const HField *fields;
    const uint32_t *offsets;
    uint32_t count;
} Parts;
Parts value_parts(Layouts *l, const HType *t, const Word *v);

#endif
