/* `@crdt`. For a gene G whose fields all have a merge strategy, the checker writes the gene
   `GReplica` as DOL source, in terms of stdlib/crdt.dol, and adds it to G's module. All later
   stages see an ordinary declaration. docs/dol/how-to/replication.md describes it. */
#ifndef DOLC_SEMA_CRDT_H
#define DOLC_SEMA_CRDT_H

#include "sema/check.h"

typedef enum CrdtStrategy {
    CRDT_IMMUTABLE,
    CRDT_LWW,
    CRDT_OR_SET,
    CRDT_PN_COUNTER,
    CRDT_PERITEXT,
    CRDT_RGA,
    CRDT_MV_REGISTER,
    CRDT_UNKNOWN
} CrdtStrategy;

typedef struct CrdtField {
    const FieldDecl *decl;
    CrdtStrategy strategy;
    const char *type;    /* as DOL source; for an OR-set, the type of its elements */
    int64_t least, most; /* the range of a counter */
    bool is_uint64;      /* a counter whose type has values that do not fit in an Int64 */
} CrdtField;

typedef struct CrdtGene {
    const Decl *decl;
    const char *module;
    const char *type;   /* "Box<T>" */
    const char *params; /* "<T: Named>", or "" */
    VEC(CrdtField) fields;
    /* If no replica can be derived: the first reason, its remedy and its location. Otherwise NULL.
       It is an error only if the program uses the replica, because specifications for other DOL
       tools use `@crdt` in ways that dolc cannot merge. */
    const char *obstacle, *remedy;
    Span obstacle_at;
} CrdtGene;

/* The text of a derived file while it is being written. */
typedef struct CrdtText {
    Out out;
    SourceOrigins origins;
} CrdtText;

/* attributes.c: returns the strategy that the attribute `@crdt(…)` names. */
CrdtStrategy crdt_strategy(const Attr *a);
/* Whether one of `attrs`, which may be NULL, has that name. */
bool sema_has_attribute(const Attrs *attrs, const char *name);

/* crdt.c: returns the declarations that are derived from the genes of `m`, or NULL if there are
   none. */
SourceUnit *crdt_derive(Sema *sm, Module *m);
/* If `name` is that of a replica that could not be derived, reports why and returns the diagnostic.
   Otherwise returns NULL. */
Diag *crdt_report_underived(Sema *sm, Name name);
/* Adds an explanation to `d`, which says that the type `t` has no method `merge`. */
void crdt_explain_merge(Sema *sm, Diag *d, const Type *t);

/* crdt_text.c: write the replica of `g`, and the functions with which `dolc test` and `dolc prove`
   check it (see testing/merges.h). */
void crdt_write_replica(CrdtText *to, const CrdtGene *g);
void crdt_write_checks(CrdtText *to, const CrdtGene *g);
/* Whether the replica of `g` has a method with that name. */
bool crdt_is_method(const CrdtGene *g, const char *name);

#endif
