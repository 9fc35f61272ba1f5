/* Values that are not known: each scalar in them is a formula. Parts of a value are made when they
   are asked for, so that a large state costs only what a function touches.

     Bool                   a truth
     integers, Char         a number in the limits of the type
     floats                 a number that grows with the float: see sym_float
     enumerations           the position of the case, and the payloads of all cases
     String, List, Map, Set a number that identifies the value: equal values have equal numbers
     functions              a number, and the function if it is known */
#ifndef DOLC_PROVE_SYM_H
#define DOLC_PROVE_SYM_H

#include "hir/hir.h"
#include "solver/formula.h"

typedef struct SVal SVal;
struct SVal {
    HType *type;
    const Formula *value;  /* NULL for records */
    const Formula *length; /* of what has one; NULL until it is asked for */
    const SVal **parts;    /* fields; payloads, case after case; elements if `whole` */
    uint32_t n;
    bool is_explicit; /* a list all of whose elements are in `parts` */
    bool valid;       /* its constraints, and those of its parts, are known to hold */
    /* A list or map can be made of two values; otherwise `first` and `second` are NULL. If `at` is
       set, the list is `second` with `first` as the element at this index. If `cond` is set, the
       value is `first` where the condition holds, and `second` elsewhere. If `key` is set, the map
       or set is `second` except for this key: it is there if `present` holds, and has the value
       `first` in a map. */
    const SVal *first, *second;
    const Formula *at;
    const Formula *cond;
    const SVal *key; /* also of a position in a map: the key that is there */
    const Formula *present;
    uint32_t depth;             /* how deep values of this kind are nested in each other */
    HFunc *fn;                  /* of a function value that is known; `parts` has its captures */
    const char *name;           /* what parts that are not made yet are called; or NULL */
    const Formula *const *args; /* what they depend on */
    uint32_t nargs;
};

/* No memory holds a text, list, map or set with more elements. */
#define MAX_LENGTH (((Wide)1 << 48) - 1)

/* In a loop over a list or map, one element stands for any other. */
typedef struct SBinding {
    const Formula *list;    /* SVal.value */
    const Formula *index;   /* of the round */
    const SVal *key, *item; /* or NULL */
    const struct SBinding *outer;
} SBinding;

/* The keys that were looked for in a map or set that was not changed. */
typedef struct SKeys {
    const SVal *map;
    VEC(const SVal *) keys;
} SKeys;

typedef struct SVals {
    const char *version; /* goes before the names of functions: "" if there is only one program */
    Formulas *f;
    Arena *arena;
    HProgram *program;
    VEC(const char *) strings; /* constant strings; the position is their number */
    VEC(uint32_t) lengths;
    VEC(SKeys *) maps;
    const SBinding *binding;
} SVals;
/* Returns the element that stands for the one at the index, or for the one with this key. */
const SBinding *sym_binding(const SVals *s, const SVal *list, const Formula *index,
                            const SVal *key);

/* A value about which only its type is known. If it has arguments, it is a function of them. */
const SVal *sym_new(SVals *s, HType *t, const char *name, const Formula *const *args,
                    uint32_t nargs, bool valid);
const SVal *sym_fresh(SVals *s, HType *t, const char *name); /* equal to no other value */
const SVal *sym_scalar(SVals *s, HType *t, const Formula *value);
const SVal *sym_bool(SVals *s, const Formula *formula);
const SVal *sym_string(SVals *s, const char *text, uint32_t len);
/* Returns the value of a constant: a number, Bool, Char or unit. */
const SVal *sym_constant(SVals *s, HType *t, uint64_t bits);
/* A record, a list with these elements, or a case of an enumeration. */
const SVal *sym_make(SVals *s, HType *t, uint32_t case_, const SVal *const *parts, uint32_t n);

/* A field, or a payload whose index is payload_index. */
const SVal *sym_part(SVals *s, const SVal *of, uint32_t index);
uint32_t payload_index(const HType *t, uint32_t case_, uint32_t index);
HType *payload_type(const HType *t, uint32_t index);
/* An element of a list. */
const SVal *sym_element(SVals *s, const SVal *list, const Formula *index);
const SVal *sym_with_element(SVals *s, const SVal *list, const Formula *index, const SVal *element);
const SVal *sym_pushed(SVals *s, const SVal *list, const SVal *element);
const Formula *sym_length(SVals *s, const SVal *of);
const SVal *sym_with_part(SVals *s, const SVal *of, uint32_t index, const SVal *part);
const SVal *sym_marked_valid(SVals *s, const SVal *of);
const Formula *sym_is_case(SVals *s, const SVal *of, uint32_t case_);

/* ---- sym_map.c: maps and sets ---- */
const Formula *sym_has(SVals *s, const SVal *map, const SVal *key);
/* The value of a key that the map has. */
const SVal *sym_entry(SVals *s, const SVal *map, const SVal *key);
/* The map after the key got this value, or was removed if `present` is false. Sets have no
   values. */
const SVal *sym_with_key(SVals *s, const SVal *map, const SVal *key, const Formula *present,
                         const SVal *value);
/* The map with another value for a key that it has. */
const SVal *sym_with_entry(SVals *s, const SVal *map, const SVal *key, const SVal *value);
/* The key at a position. */
const SVal *sym_key_at(SVals *s, const SVal *map, const Formula *index);
/* Returns what is noted of a map, or NULL. */
SKeys *sym_keys(const SVals *s, const SVal *map);
bool sym_is_map(const HType *t); /* or a set */
HType *sym_key_type(const HType *map);
/* `a` where the condition holds, and `b` elsewhere, or NULL if they have too little in common. */
const SVal *sym_ite_maps(SVals *s, const Formula *cond, const SVal *a, const SVal *b);

/* Both are of one type. */
const Formula *sym_equal(SVals *s, const SVal *a, const SVal *b);
const SVal *sym_ite(SVals *s, const Formula *cond, const SVal *a, const SVal *b);
/* Appends numbers that together identify the value. */
void sym_flatten(SVals *s, const SVal *of, FormulaVec *out);

/* The limits of a number of this type. */
void type_bounds(const HType *t, Wide *low, Wide *high);
bool type_is_integer(const HType *t); /* an integer */
/* The number of a float: the order of numbers is that of floats, with -0 just below 0, and NaN
   above all. */
Wide sym_float(uint64_t bits);
uint64_t float_of_sym(Wide number); /* the bits of the double */
/* a < b or a <= b, as IEEE 754 compares. */
const Formula *float_less(SVals *s, const Formula *a, const Formula *b, bool or_equal);
const Formula *float_equal(SVals *s, const Formula *a, const Formula *b);

#endif
