/* Decides whether one version of a type reads the JSON of another version, and gives it the same
   meaning. The answers are conservative: if compatibility is not known, it is denied.

   A type that has the same name in both versions counts as compatible, because its own comparison
   reports its changes. The undeclared keys of an open record are assumed to be different from the
   keys that the other version declares. */
#ifndef DOLC_BREAKING_WIRE_H
#define DOLC_BREAKING_WIRE_H

#include "breaking/inner.h"

/* ---- wire.c: each function returns the broken directions, a subset of WIRE ---- */

unsigned wire_types(const Comparison *c, Type *old, Type *new);
/* Like wire_types for two genes, but compares their contents even if they have the same name. */
unsigned wire_genes(const Comparison *c, const Def *old, const Def *new);
/* For a field that only one of the two genes has. */
unsigned wire_field_removed(const Comparison *c, const Def *old, const Def *new,
                            const FieldInfo *f);
unsigned wire_field_added(const Comparison *c, const Def *old, const Def *new, const FieldInfo *f);
/* For the keys that neither gene declares. */
unsigned wire_undeclared_keys(const Comparison *c, const Def *old, const Def *new);

/* A variant of the enumeration `type`. */
typedef struct Case {
    const Program *program;
    Type *type;
    const VariantInfo *variant;
} Case;

/* For two corresponding variants that are tagged in the same way: wire_payloads compares their
   payloads, and wire_shadowing asks whether an earlier untagged variant takes their values. */
unsigned wire_payloads(const Comparison *c, Case old, Case new);
unsigned wire_shadowing(const Comparison *c, Case old, Case new);

/* ---- uses.c: where a program uses a type ---- */

typedef enum TypePlace {
    PLACE_MAP_KEY = 1, /* the key of a map, whose form depends on it */
    PLACE_OPTION = 2,  /* the value of an Option, whose form depends on it */
    PLACE_UNIQUE = 4,  /* a part of a map key or a set element, which must differ from the others */
    PLACE_SELECTOR = 8, /* the key of a rest map that has another one after it */
    PLACE_ANY = 15
} TypePlace;

/* Returns the TypePlace bits of the type `d`, from all fields, payloads and signatures of `p`. */
unsigned type_places(const Program *p, const Def *d);
/* Reports a change of the declared type `old` that gives the maps or Options of it another form.
   `was` and `is` are the locations of the declarations. */
void compare_containers(const Comparison *c, Type *old, Type *new, Sym name, Span was, Span is);

/* ---- shape.c: what values look like in JSON ---- */

/* The members of a JSON object: the fields of a record, or the payload of a variant. */
typedef struct Object {
    const FieldInfo *fields;
    Type **types; /* of the fields, with the type arguments substituted */
    uint32_t count;
    Type *rest;             /* the map that takes the undeclared keys, or NULL */
    bool has_several_rests; /* `rest` is the last one */
    const TypeInfo *gene;   /* the record, whose rules apply; NULL for the fields of a variant */
    const Def *owner;       /* the record or the enumeration */
    bool open, omit_none;
} Object;

/* Each returns false unless the JSON of the type, or of the variant's payload, is such an object.
 */
bool object_of_type(const Program *p, Type *t, Object *o);
bool object_of_case(Case k, Object *o);
/* Returns the index of the field that has the same key as `f`, or o->count. */
uint32_t object_find(const Object *o, const FieldInfo *f);
/* Whether the object may have any undeclared key with any value. */
bool object_takes_anything(const Object *o);
/* Whether writers leave out the field `f` when it is None. */
bool is_omitted(bool omit_none, const FieldInfo *f);

/* Whether two fields have the same key, or both take the undeclared keys. */
bool same_key(const FieldInfo *f, const FieldInfo *g);
/* Returns the name of a variant in JSON, or NULL if only its payload is written. */
const char *written_name(const VariantInfo *v);
bool same_written_name(const VariantInfo *v, const VariantInfo *w);
/* Whether the two variants indicate their names in the same way: by the same tag, as the only key
   of an object, as a string, or not at all. */
bool same_tagging(const VariantInfo *v, const VariantInfo *w);
/* Returns the payload of a variant with unnamed fields as one type, or else NULL. */
Type *case_payload(Case k);
/* Returns the type that `t` wraps, or NULL unless `t` is a named type other than Json. */
Type *named_inner(const Program *p, Type *t);
/* Strips all named types from `t`, except Json. */
Type *underlying(const Program *p, Type *t);
/* Whether an Option of `t` is written as {"Some": …}. */
bool needs_some(const Program *p, Type *t);
/* Whether every value of `t` is written as the name of a variant. */
bool is_plain_enum(const Program *p, Type *t);
/* Whether a map with keys of type `t` is an object rather than an array of pairs. */
bool is_object_key(const Program *p, Type *t);

/* Return the JSON types of a value, and of a variant of an untagged enumeration, like
   json_first_kinds. These also work for generic types, which have no HIR. */
unsigned type_kinds(const Program *p, Type *t);
unsigned case_kinds(Case k);
/* Whether the untagged variant `reader` is known to refuse all JSON of the variant `writer`. */
bool cases_are_disjoint(Case writer, Case reader);

#endif
