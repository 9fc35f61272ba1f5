/* Type queries used when converting values to and from JSON. */
#ifndef DOLC_HIR_JSON_TYPE_H
#define DOLC_HIR_JSON_TYPE_H

#include "hir/hir.h"

typedef enum JsonKeyKind { JSON_KEY_NONE, JSON_KEY_TEXT, JSON_KEY_INTEGER } JsonKeyKind;

/* Returns the type that `t` holds if it is a box (HJsonForm.box), and otherwise `t`. */
static inline HType *hir_unboxed(const HType *t)
{
    return t->json.box ? t->fields.data[0].type->elem : (HType *)(uintptr_t)t;
}

/* Strips boxes and named-type wrappers from `t` and returns the underlying type. In JSON, a named
   type is encoded exactly like its underlying type. The exception is `Json` (HJsonForm.raw), which
   is not stripped. */
static inline const HType *json_named(const HType *t)
{
    while (t->kind == HT_RECORD && t->origin == HR_NAMED && t->fields.len == 1 && !t->json.raw)
        t = t->json.box ? hir_unboxed(t) : t->fields.data[0].type;
    return t;
}

static inline bool json_is_option(const HType *t)
{
    return t->kind == HT_VARIANT && t->variant_origin == HV_OPTION;
}

/* Whether an Option of `t` wraps its value in {"Some": …}, to tell it from None. `Json` and
   untagged enumerations can be null too, but are not wrapped, because foreign JSON has no such
   wrapper: an Option of them reads null as None. */
static inline bool json_may_be_null(const HType *t)
{
    t = json_named(t);
    return t->kind == HT_UNIT || json_is_option(t);
}

/* Whether every value of `t` is written as the name or the number of its case. */
static inline bool json_is_plain_enum(const HType *t)
{
    if (t->kind != HT_VARIANT || t->variant_origin != HV_ENUM || t->json.tag)
        return false;
    for (uint32_t i = 0; i < t->cases.len; i++)
        if (t->cases.data[i].fields.len)
            return false;
    return true;
}

static inline JsonKeyKind json_key_kind(const HType *t)
{
    t = json_named(t);
    if (t->kind >= HT_I8 && t->kind <= HT_U64)
        return JSON_KEY_INTEGER;
    return t->kind == HT_STRING || (json_is_plain_enum(t) && !t->json.numeric) ? JSON_KEY_TEXT
                                                                               : JSON_KEY_NONE;
}

/* The name of the implicit constraint that each undeclared key is in the rest map that a reader
   would put it into. No constraint in a program can have this name. */
#define JSON_REST_ORDER "rest.order"

/* Returns the index of the first rest map in fields[from, n), or n. */
static inline uint32_t json_next_rest(const HField *fields, uint32_t from, uint32_t n)
{
    while (from < n && !fields[from].json_rest)
        from++;
    return from;
}

/* Returns the key of a named field, which does not apply to a field with `json_rest`. */
static inline const char *json_field_name(const HField *f)
{
    return f->json_name ? f->json_name : f->name;
}

static inline const char *json_case_name(const HCase *c)
{
    return c->json_name ? c->json_name : c->name;
}

/* Whether the writers leave out the field `f` of `owner` when it is None. A field with a default is
   always written, because a reader would replace the missing key by that default. */
static inline bool json_omits_none(const HType *owner, const HField *f)
{
    return f->json_optional || (owner->json.omit_none && json_is_option(f->type) && !f->absent);
}

/* Whether JavaScript gets the 64-bit integer of this field as a Number. */
static inline bool json_is_safe_integer(const HField *f)
{
    const HType *t = json_is_option(f->type) ? f->type->cases.data[1].fields.data[0].type : f->type;
    return f->has_safe_maximum && (t->kind == HT_U64 || (t->kind == HT_I64 && f->has_safe_minimum));
}

/* For a case of an enumeration with a `tag`: returns the gene whose fields are written next to the
   tag, or NULL if the case has named fields or no payload. The object is open if the enumeration or
   that gene is; the gene's own `omit_none` applies to its fields. */
static inline const HType *json_inlined_record(const HCase *c)
{
    return c->is_tuple && c->fields.len == 1 ? hir_unboxed(c->fields.data[0].type) : NULL;
}

/* Whether `t` is the prelude's Timestamp or Duration, which are also read from strings. */
bool json_is_time(const HType *t);

/* Whether every value of `t` is certain to be read back as it was written. That is not so for an
   untagged enumeration, or for an Option<Json> that holds null. Allocates in `a`. */
bool json_is_lossless(Arena *a, const HType *t);

/* The types of JSON (RFC 8259, section 3), as the bits of a set. */
typedef enum JsonKindSet {
    JSON_KINDS_NULL = 1,
    JSON_KINDS_BOOLEAN = 2,
    JSON_KINDS_NUMBER = 4,
    JSON_KINDS_STRING = 8,
    JSON_KINDS_ARRAY = 16,
    JSON_KINDS_OBJECT = 32,
    JSON_KINDS_ANY = 63
} JsonKindSet;

/* Returns the JSON types that a value of `t` can have, as JsonKindSet bits. They select the
   candidates among the cases of an untagged enumeration. The strings that readers accept in place
   of a number ("7" for a 64-bit integer, "NaN") do not count, so that a string selects
   `Text(String)` rather than `Count(UInt64)`. An exception is made for a Timestamp or a Duration.
 */
unsigned json_first_kinds(const HType *t);
/* Like json_first_kinds, for one case of an untagged enumeration. */
unsigned json_case_kinds(const HCase *c);
/* Strips the named types and Options that add nothing to the JSON of `t`. */
HType *json_first_part(HType *t);
/* Stores the JSON types of each untagged enumeration that a value of `t` can start with. Without
   that, the two functions above take exponential time for nested enumerations. `t` and its parts
   must be complete. hir_finish_types calls this. */
void json_cache_kinds(HType *t);

#endif
