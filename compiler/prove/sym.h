/* Symbolic values: DOL values whose scalars are formulas. Fields and payloads are created lazily,
   so a large state costs only as much as a function touches. Types are encoded as follows:

     Bool                    a Boolean formula
     integers, Char          an integer within the bounds of the type
     floats                  an integer that preserves their order; see sym_float
     enumerations            the index of the case, and the payloads of all cases
     String, List, Map, Set  an integer identity; equal values have equal identities
     functions               an integer identity, and the function itself if it is known */
#ifndef DOLC_PROVE_SYM_H
#define DOLC_PROVE_SYM_H

#include "prove/outline.h"
#include "solver/formula.h"

/* What a value and all its parts are known to satisfy: a set of the flags below. */
typedef uint8_t Known;
enum {
    KNOWN_VALID = 1,  /* the constraints of their types */
    KNOWN_LAWFUL = 2, /* every system state in the value satisfies its single-state laws */
    KNOWN_ALL = KNOWN_VALID | KNOWN_LAWFUL
};

typedef struct SVal SVal;
struct SVal {
    HType *type;
    const Formula *value;  /* NULL for records */
    const Formula *length; /* length of a string or collection; if NULL, sym_length computes it */
    const SVal **parts;    /* fields, or the payloads of all cases, or explicit elements */
    uint32_t n;
    bool is_explicit; /* a list whose elements are all in `parts` */
    Known known;
    /* A collection can be derived from other values, in one of three ways:
         - `at` is set: the list `second`, with `first` stored at index `at`.
         - `cond` is set: `first` if `cond` holds, otherwise `second`.
         - `key` is set: the map or set `second`, except that it contains `key` exactly when
           `present` holds. In a map, the key's value is `first`.
       For all other values, `first` and `second` are NULL. */
    const SVal *first, *second;
    const Formula *at;
    const Formula *cond;
    /* the key of the last store (see above); if this value is a position in a map, the key at that
       position */
    const SVal *key;
    const Formula *present;
    uint32_t depth;   /* nesting depth of the derived collection */
    HFunc *fn;        /* the target of a function value, if known; `parts` has its captures */
    const char *name; /* name prefix for lazily created parts, or NULL */
    const Formula *const *args; /* lazily created parts are uninterpreted functions of these */
    uint32_t nargs;
};

/* The assumed maximum length of a string or collection. Nothing longer fits in memory. */
#define MAX_LENGTH (((Wide)1 << 48) - 1)

/* Binds a loop's index to one arbitrary element of the collection while the loop body is being
   summarised. Bindings of nested loops are chained through `outer`. */
typedef struct SBinding {
    const Formula *list;  /* identity of the collection (SVal.value) */
    const Formula *index; /* the loop index */
    /* `key` is NULL for a list. `item` overrides the stored element, unless it is NULL. */
    const SVal *key, *item;
    const struct SBinding *outer;
} SBinding;

/* The keys that have been looked up in an unmodified map or set. */
typedef struct SKeys {
    const SVal *map;
    VEC(const SVal *) keys;
} SKeys;

/* One test of whether an unmodified map or set contains a key. */
typedef struct SLookup {
    const SVal *map, *key;
} SLookup;

/* One test of a string against a regular expression. */
typedef struct SMatch {
    const SVal *text;
    const HExpr *pattern;
    const Formula *holds;
} SMatch;

typedef struct SVals {
    const char *version; /* prefix of function names, to tell two programs apart; usually "" */
    Formulas *f;
    Arena *arena;
    HProgram *program;
    Outlines *outlines;
    VEC(const char *) strings; /* string constants; the identity of each is its index + 1 */
    VEC(uint32_t) lengths;
    VEC(SKeys *) maps;
    VEC(SMatch) matches;
    Map lookups; /* maps the Formula.id of a sym_has test on an unmodified map to its SLookup */
    const SBinding *binding;
} SVals;

/* Returns the validity flags that hold trivially for every value of type `t`. For example, a type
   that involves no constraints always has KNOWN_VALID. */
Known sym_known_by_type(const HType *t);
/* Returns the loop binding of `list` for `index`, or for `key` if `index` is NULL. Returns NULL if
   there is none. */
const SBinding *sym_binding(const SVals *s, const SVal *list, const Formula *index,
                            const SVal *key);

/* Returns an unconstrained value of type `t`, which is an uninterpreted function of `args`. Calls
   with the same name and arguments yield equal values. */
const SVal *sym_new(SVals *s, HType *t, const char *name, const Formula *const *args,
                    uint32_t nargs, Known known);
const SVal *sym_fresh(SVals *s, HType *t, const char *name); /* unrelated to any other value */
const SVal *sym_scalar(SVals *s, HType *t, const Formula *value);
const SVal *sym_bool(SVals *s, const Formula *formula);
const SVal *sym_string(SVals *s, const char *text, uint32_t len);
/* Tells the earlier tests against patterns about the new string constant `index` (matches.c). */
void sym_match_constant(SVals *s, uint32_t index);
/* Returns a constant of a numeric, Bool, Char or unit type. */
const SVal *sym_constant(SVals *s, HType *t, uint64_t bits);
/* Constructs a record, a list or a case of an enumeration from its `n` parts. */
const SVal *sym_make(SVals *s, HType *t, uint32_t case_, const SVal *const *parts, uint32_t n);

/* Returns a field of a record, or a payload of an enumeration. For a payload, `index` comes from
   payload_index. */
const SVal *sym_part(SVals *s, const SVal *of, uint32_t index);
uint32_t payload_index(const HType *t, uint32_t case_, uint32_t index);
HType *payload_type(const HType *t, uint32_t index);
/* Returns list[index], without a bounds check. */
const SVal *sym_element(SVals *s, const SVal *list, const Formula *index);
const SVal *sym_with_element(SVals *s, const SVal *list, const Formula *index, const SVal *element);
const SVal *sym_pushed(SVals *s, const SVal *list, const SVal *element);
const Formula *sym_length(SVals *s, const SVal *of);
/* Returns the number of characters of a string. It is exact for a literal. For any other string, it
   is an application of the uninterpreted function SYM_CHAR_COUNT, bounded by the length. */
const Formula *sym_char_count(SVals *s, const SVal *of);
#define SYM_CHAR_COUNT "char_count()"
const SVal *sym_with_part(SVals *s, const SVal *of, uint32_t index, const SVal *part);
/* Returns the value with the validity flags `known` added. Unlike symex_learn, this does not add
   the implied facts to the path condition. */
const SVal *sym_marked(SVals *s, const SVal *of, Known known);
/* Whether the term reads a scalar from a list element. The operands of such a term are the list's
   identity and the index. */
bool sym_is_element_term(const Formula *term);
const Formula *sym_is_case(SVals *s, const SVal *of, uint32_t case_);

/* ---- sym_map.c: maps and sets ---- */
const Formula *sym_has(SVals *s, const SVal *map, const SVal *key);
/* Returns the value stored under `key`. It is meaningful only if the map contains the key. */
const SVal *sym_entry(SVals *s, const SVal *map, const SVal *key);
/* Returns the map with `key` set to `value` if `present` holds, and removed otherwise. For a set,
   `value` is NULL. */
const SVal *sym_with_key(SVals *s, const SVal *map, const SVal *key, const Formula *present,
                         const SVal *value);
/* Returns the map with a new value for a key that it already contains. */
const SVal *sym_with_entry(SVals *s, const SVal *map, const SVal *key, const SVal *value);
/* Returns the key at position `index` in the map's iteration order. */
const SVal *sym_key_at(SVals *s, const SVal *map, const Formula *index);
/* Returns the keys that have been looked up in the map, or NULL if there are none. */
SKeys *sym_keys(const SVals *s, const SVal *map);
bool sym_is_map(const HType *t); /* also true for sets */
HType *sym_key_type(const HType *map);
/* Returns `cond ? a : b` as one chain of stores. Returns NULL if the maps do not derive from a
   common base, or have too many stores. */
const SVal *sym_ite_maps(SVals *s, const Formula *cond, const SVal *a, const SVal *b);

/* In sym_equal and sym_ite, `a` and `b` must have the same type. */
const Formula *sym_equal(SVals *s, const SVal *a, const SVal *b);
const SVal *sym_ite(SVals *s, const Formula *cond, const SVal *a, const SVal *b);
/* Appends integer terms that together identify the value, for use as function arguments. */
void sym_flatten(SVals *s, const SVal *of, FormulaVec *out);

/* Computes the inclusive bounds of the integer that encodes a value of type `t`. */
void type_bounds(const HType *t, Wide *low, Wide *high);
bool type_is_integer(const HType *t);
/* Encodes the bits of a double as an integer, preserving order. -0 is encoded just below +0, and
   NaN above all other values. */
Wide sym_float(uint64_t bits);
uint64_t float_of_sym(Wide number); /* the inverse of sym_float */
/* Returns a < b, or a <= b if `or_equal`, for encoded floats with IEEE 754 semantics. */
const Formula *float_less(SVals *s, const Formula *a, const Formula *b, bool or_equal);
const Formula *float_equal(SVals *s, const Formula *a, const Formula *b);

#endif
