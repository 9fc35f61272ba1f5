/* Converts values to and from JSON. The mapping:

     record            {"field":value,…}; a named type (`type: UInt64`) as what it names
     enumeration       "A"  {"B":v}  {"B":[v,w]}  {"C":{"x":v}}
     Option            v or null; {"Some":v} where T may be null (Option, unit, types over them)
     Result            {"Ok":v}  {"Err":e}
     List, Set, tuple  [v,…]
     Map               object when the key is String, an integer (as text) or an enumeration
                       without payload (or named after one of these); else [[k,v],…]
     integers          digits
     floats            the shortest text that reads back, "NaN", "Infinity", "-Infinity"
     Char              a string of one character; unit: null; functions: "their name" (written only)

   The attribute `@json` changes the mapping of records and enumerations: see hir/json_type.h and
   section 15 of the language reference.

   Readers also take any number whose value is an integer (7.0, 1e2) as an integer, 64-bit integers
   as decimal strings, null or a missing field for an Option that is None, and "1h30m", "250ms",
   "30s" for a stdlib Duration. The JSON has no white space. */
#ifndef DOLC_EVAL_JSON_H
#define DOLC_EVAL_JSON_H

#include "util/json.h"
#include "eval/eval.h"

/* Maximum nesting depth of a value that is read from or written as JSON. JavaScript engines would
   overflow their stack on deeper values. runtime/dol has the same limit. */
enum { EVAL_JSON_NESTING = 2000 };

/* Writes a value. Returns false if it is nested too deeply; the text is then incomplete. */
bool eval_json_write(Out *o, Layouts *l, const HType *t, const Word *v);

/* Like eval_json_write, for a value that belongs to the evaluator `ev`. */
bool eval_json(Out *o, Eval *ev, EvalValue v);

typedef enum EvalJsonKind {
    EVAL_JSON_SYNTAX,
    EVAL_JSON_TYPE,
    EVAL_JSON_RANGE,
    EVAL_JSON_UNKNOWN,
    EVAL_JSON_MISSING,
    EVAL_JSON_TWICE,
    EVAL_JSON_VIOLATION, /* only from eval_json_check */
    EVAL_JSON_TRAP       /* a constraint exhausted the steps or the memory: see eval_trap */
} EvalJsonKind;

/* No text in an error shows the value of a `@personal` field, or a key inside one. */
typedef struct EvalJsonError {
    EvalJsonKind kind;
    const char *path; /* where the error is, in DOL's names: "items[3].x"; "" for the root */
    /* the same place in the document, as a JSON Pointer (RFC 6901); a key may contain NUL bytes */
    const char *pointer;
    uint32_t pointer_len;
    const char *message;
    VEC(const char *) notes;        /* further explanations and suggestions */
    const EvalViolation *violation; /* EVAL_JSON_VIOLATION */
    uint32_t offset;                /* in bytes from the start of the text */
    uint32_t line, column;          /* not set by eval_json_check */
} EvalJsonError;
typedef VEC(EvalJsonError) EvalJsonErrors;
enum { EVAL_JSON_MAX_ERRORS = 100 };
/* A long key is repeated in the path of every violation below it. Recording them all would take
   memory that is quadratic in the size of the document. */
enum { EVAL_JSON_LONG_PATH = 1024 };

/* Reads a value of type t from JSON. If there are errors, returns false and stores all of them (at
   most 100). Constraints are not checked, except to choose a case of an untagged enumeration: see
   eval_validate. */
bool eval_json_read(Eval *ev, HType *t, const char *text, size_t len, EvalValue *out,
                    EvalJsonErrors *errors);
/* Like eval_json_read, for the tree `json` that was parsed from `text`. */
bool eval_json_convert(Eval *ev, HType *t, const JsonValue *json, const char *text, EvalValue *out,
                       EvalJsonErrors *errors);
/* Like eval_json_convert, but also checks the constraints and stores all violations. A constraint
   is skipped if it would use a part of the value that could not be read. Laws are not checked.
   The list ends after 100 violations whose paths are longer than 1 KiB. */
bool eval_json_check(Eval *ev, HType *t, const JsonValue *json, EvalValue *out,
                     EvalJsonErrors *errors);

#endif
