/* The JSON Schema target (draft 2020-12). The schema of a type accepts all JSON that DOL reads as a
   valid value of that type, which includes everything that DOL writes. It leaves out the conditions
   that have no keyword, so it may accept more.

   The strict variant, for the structured output of language models, goes the other way: it accepts
   only one spelling of each value, with few keywords, and DOL can read whatever it accepts. */
#ifndef DOLC_EMIT_SCHEMA_SCHEMA_H
#define DOLC_EMIT_SCHEMA_SCHEMA_H

#include "emit/schema/condition.h"
#include "emit/schema/node.h"
#include "emit/targets.h"

typedef struct Schema {
    HProgram *program;
    Arena *arena;
    bool strict;
    struct Eval *eval;          /* writes default values; created on first use */
    VEC(const HType *) defined; /* the types with an entry in $defs, in the order of first use */
    Map names;                  /* HType -> the name of its entry */
    Map taken;                  /* set of the names already used in $defs, keyed by their hashes */
    Map rules;                  /* HConjunct -> Rule, for the types that have been described */
    VEC(const HLaw *) laws;     /* the laws of those types, which the schema never checks */
    Map errors;                 /* HType -> the Diag that says why it has no strict schema */
} Schema;

/* What a schema object is to describe: a part of a value, and a condition on that part. */
typedef struct Subject {
    Part *part;
    const Cond *cond;
    /* If false, another schema already checks the part's type, and only `cond` is described. */
    bool typed;
} Subject;

/* Each function that returns a Node returns a new schema object, which the caller may extend. */

/* ---- definitions.c ---- */
/* Returns the name of the type's entry in $defs. On first use, also queues the entry to be written.
   Names are unique and consist of letters, digits and "._-", as OpenAPI 3.1 (section 4.8.7.1)
   requires. */
const char *schema_define(Schema *s, const HType *t);
/* Returns the schema of a subject, which refers to an entry in $defs if its type gets one. */
Node *schema_of(Schema *s, Subject v);
/* Like schema_of for a part of the subject `v`, on which the condition is `cond`. */
Node *schema_of_part(Schema *s, Subject v, uint64_t step, const Cond *cond);
/* Returns the title, the description and the full schema of a type, with its constraints. */
Node *schema_entry(Schema *s, const HType *t);
/* Puts `doc`, which may be NULL, before the description of `n`. Returns the schema to use for `n`.
 */
Node *schema_document(Schema *s, Node *n, const char *doc);

/* ---- rules.c ---- */
/* Returns the condition that the constraints of the part's type put on it. */
const Cond *schema_constraints(Schema *s, Part *part);
/* Records that the schema lets an undeclared key of `t` have the value of any of its rest maps. */
void schema_drop_rest_order(Schema *s, const HType *t);
/* Returns the type's documentation, and a Markdown list of its rules that the schema does not
   check; or NULL if it has neither. Call it after the type has been described. */
const char *schema_description(Schema *s, const HType *t);
/* Warns about each rule that the finished schema does not check. */
void schema_report_rules(Schema *s);

/* ---- the full schema of a subject, for each kind of type ---- */
Node *schema_scalar(Schema *s, Subject v); /* the kinds from HT_UNIT to HT_STRING */
Node *schema_record(Schema *s, Subject v);
Node *schema_variant(Schema *s, Subject v);
Node *schema_collection(Schema *s, Subject v);

/* The named fields of a gene or of a case, which are the members of one object. */
typedef struct Fields {
    const HField *data;
    uint32_t len;
    uint64_t first_step; /* the step from the subject to the first field */
    bool open;
    const char *tag, *case_name; /* a further member with a constant value, or NULL */
} Fields;
Node *schema_object(Schema *s, Subject v, Fields fields);
Node *schema_tuple(Schema *s, Subject v, Fields fields);
/* Returns {"const": text}. */
Node *schema_name(Schema *s, const char *text);
/* Returns a `pattern` that matches the decimal strings in the range of an integer type. */
Node *schema_decimal_pattern(Schema *s, const HType *t);

/* ---- keywords.c ---- */
/* Returns {"type": name} if `typed` is set, otherwise {}. */
Node *schema_type(Schema *s, bool typed, const char *name);
Node *schema_never(Schema *s); /* accepts nothing */
/* Returns a schema that accepts what one of `alternatives`, an array of at least one, accepts. */
Node *schema_any_of(Schema *s, Node *alternatives);
/* Makes `n`, the schema of `v`, check `cond` too: an atom on that part, or a disjunction. */
void schema_refine(Schema *s, Node *n, Subject v, const Cond *cond);
/* Adds to `n` the keywords of `extra`, which describe `cond`. */
void schema_merge(Schema *s, Node *n, const Node *extra, const Cond *cond);
/* Returns the keywords for an atom on a scalar, or NULL if there are none. */
Node *schema_scalar_atom(Schema *s, const Cond *atom);
/* Returns the keywords `minimum` and `maximum`, or `not` with both, for a comparison of a length.
 */
Node *schema_length(Schema *s, const Cond *atom, const char *minimum, const char *maximum);

/* ---- strict.c ---- */
/* Returns `value`, or an equivalent, if strict schemas may have this keyword. Otherwise NULL. */
Node *strict_keyword(Schema *s, const char *keyword, Node *value);
/* If the schema is strict and `v` typed, reports that it cannot describe `v`, which is `what`. */
void strict_refuse(Schema *s, Subject v, const char *what, const char *remedy);

#endif
