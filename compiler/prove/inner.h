/* Internal declarations shared by the files of prove/. */
#ifndef DOLC_PROVE_INNER_H
#define DOLC_PROVE_INNER_H

#include "prove/prove.h"
#include "prove/symex.h"
#include "solver/solve.h"
#include "testing/generator.h"

/* A 128-bit non-cryptographic hash, used as a cache key and as a checksum. */
typedef struct Fingerprint {
    uint64_t a, b;
} Fingerprint;

typedef struct Contents Contents;
typedef struct Cache Cache;

/* The properties of one function or gene, waiting to be written to the cache. */
typedef struct Finding {
    Cache *cache;
    Fingerprint fingerprint;
    uint32_t anchor, first, count;
} Finding;

typedef struct Prover {
    HProgram *program;
    const ProveOptions *options;
    Arena *arena; /* for results, which outlive the prover */
    Arena *own;   /* for temporary data; freed when the proof ends */
    Contents *contents;
    Map caches; /* hash of a module name -> Cache */
    VEC(Finding) findings;
    Proof *proof;
    uint32_t unroll;
    Eval *eval;               /* replays counterexamples and runs concrete tests */
    uint32_t solver_failures; /* external queries on the current function that returned unknown */
    bool by_solver;           /* the external solver returned unsat for the current function */
    bool solver_unavailable;  /* the external solver is missing or failed: do not cache */
} Prover;

/* decide.c: decide whether `f` is satisfiable, with the built-in or the external solver. *m
   receives the model for RESULT_SAT, and *why an explanation for RESULT_UNKNOWN. */
SatResult solve_builtin(Prover *p, SymExec *ex, const Formula *f, Model *m, const char **why);
SatResult solve_external(Prover *p, SymExec *ex, const Formula *f, Model *m, const char **why);

/* inputs.c: returns the concrete value of `v` under the model, allocated in the arena of `ex`.
   Returns NULL if the value cannot be built, for example because it is a function. */
Sample *input_from_model(SymExec *ex, const Model *m, const SVal *v);
/* Calls `f` in the evaluator and returns whether it trapped. */
bool inputs_trap(Eval *ev, HFunc *f, Sample *const *args);

/* concrete.c: calls `f` up to `count` times with random valid arguments, and invokes `trapped`
   after each trap. The callback may modify the arguments but must not keep them.

   If `f` is a constraint of a gene, `constraint` is its index, and only the fields of the argument
   are valid. Otherwise `constraint` is UINT32_MAX. */
typedef void ConcreteFn(void *user, Sample **args);
void concrete_run(Prover *p, HFunc *f, uint32_t constraint, uint32_t count, ConcreteFn *trapped,
                  void *user);

/* Calls `f` with every possible argument, valid or not, and invokes `trapped` after each trap.
   Returns false if there are too many arguments, if `f` calls the host, or if a call hit a resource
   limit. */
bool concrete_all(Prover *p, HFunc *f, ConcreteFn *trapped, void *user);

/* Generates valid arguments for `f` until `wanted` returns true, at most `count` times. The
   generator also draws on the constants in the function `other`. */
typedef bool ArgumentsFn(void *user, Sample *const *args);
void concrete_arguments(Prover *p, HFunc *f, HFunc *other, uint32_t count, ArgumentsFn *wanted,
                        void *user);

/* Searches for a valid value of type `t` for which `wanted` returns true, and returns whether it
   found one. Small types are enumerated; for other types, `count` random values are tried. */
typedef bool ValueFn(void *user, const Sample *s);
bool concrete_value(Prover *p, HType *t, uint32_t count, ValueFn *wanted, void *user);

/* content.c: fingerprints of a function or type together with everything that it depends on. */
void fingerprint_add(Fingerprint *to, const void *data, size_t n);
Contents *contents_new(HProgram *p, Arena *a);
Fingerprint content_of_function(Contents *c, HFunc *f);
Fingerprint content_of_type(Contents *c, HType *t);
/* Seeds the generator with the constants in `f`, or in the constraints of `t`, and in every
   function that they call. Exactly one of `f` and `t` is non-NULL. */
void content_add_constants(Contents *c, const HFunc *f, const HType *t, ValueGenerator *m);

/* cache.c: the cached verdicts of one module, stored as a file in `dir`. In the functions below,
   `anchor` is the source offset of the function or gene, to which cached spans are relative. */
Cache *cache_open(Arena *a, const char *dir, const char *module);
/* Appends the properties cached under the fingerprint to p->proof. Returns false on a miss. */
bool cache_find(Cache *c, Prover *p, Fingerprint fingerprint, uint32_t anchor);
void cache_add(Cache *c, Fingerprint fingerprint, uint32_t anchor, const Property *properties,
               uint32_t n);
/* Writes the file if a record was added. Keeps at most `max_records` records, preferring those used
   in this run. */
void cache_close(Cache *c, uint32_t max_records);

/* functions.c, genes.c: each prove_* function decides properties and appends them to p->proof. */
void prove_function(Prover *p, HFunc *f);
/* Checks that no constraint of `t` traps on a value that satisfies the constraints before it. */
void prove_constraints(Prover *p, const HType *t);
void prove_gene(Prover *p, HType *t);
/* Appends a property to p->proof. The returned pointer is valid until the next append. */
Property *property_add(Prover *p, Verdict v, Span span, const char *about, const char *text);

#endif
