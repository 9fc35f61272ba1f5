/* Shared by the files of prove/. */
#ifndef DOLC_PROVE_INNER_H
#define DOLC_PROVE_INNER_H

#include "prove/prove.h"
#include "prove/symex.h"
#include "solver/solve.h"
#include "testing/generator.h"

/* Identifies a text or data: equal ones have equal prints, and different ones nearly never do. */
typedef struct Fingerprint {
    uint64_t a, b;
} Fingerprint;

typedef struct Contents Contents;
typedef struct Cache Cache;

/* The claims about a function or gene that are to be kept. */
typedef struct Finding {
    Cache *cache;
    Fingerprint fingerprint;
    uint32_t anchor, first, count;
} Finding;

typedef struct Prover {
    HProgram *program;
    const ProveOptions *options;
    Arena *arena; /* of the results */
    Arena *own;   /* for the duration of the proof */
    Contents *contents;
    Map caches; /* print of a module's name -> Cache */
    VEC(Finding) findings;
    Proof *proof;
    uint32_t unroll;
    Eval *eval;               /* for trying counterexamples */
    uint32_t solver_failures; /* how often the solver has given up on the current function */
    bool by_solver;           /* something about the current function was proved by the solver */
    bool solver_unavailable;  /* the solver is not there or has failed, so another run may know more
                               */
} Prover;

/* decide.c: whether some inputs make the formula true. *why is set for RESULT_UNKNOWN. */
SatResult solve_builtin(Prover *p, SymExec *ex, const Formula *f, Model *m, const char **why);
SatResult solve_external(Prover *p, SymExec *ex, const Formula *f, Model *m, const char **why);

/* inputs.c: an argument of a call, as a model gives it, in the arena of the walk. Returns NULL if
   it cannot be made, for instance a function. */
Sample *input_from_model(SymExec *ex, const Model *m, const SVal *v);
/* Calls f, and returns whether it trapped. */
bool inputs_trap(Eval *ev, HFunc *f, Sample *const *args);

/* trials.c: calls f with random arguments, as often as `count` says, and tells of traps. They are
   valid; if f is a constraint of a gene, only its parts are (`constraint` is its number, else
   UINT32_MAX). The arguments are gone after `trapped` returns, which may change them. */
typedef void ConcreteFn(void *user, Sample **args);
void concrete_run(Prover *p, HFunc *f, uint32_t constraint, uint32_t count, ConcreteFn *trapped,
                  void *user);

/* Does the same with all arguments there are, also with invalid ones, if they are few and f calls
   no host. Returns false if they are not, or some call did not end. */
bool concrete_all(Prover *p, HFunc *f, ConcreteFn *trapped, void *user);

/* Makes valid arguments of f until `wanted` returns true. Also tries the constants in `other`. */
typedef bool ArgumentsFn(void *user, Sample *const *args);
void concrete_arguments(Prover *p, HFunc *f, HFunc *other, uint32_t count, ArgumentsFn *wanted,
                        void *user);

/* Makes valid values until `wanted` returns true: random ones, or all if there are few. */
typedef bool ValueFn(void *user, const Sample *s);
bool concrete_value(Prover *p, HType *t, uint32_t count, ValueFn *wanted, void *user);

/* content.c: prints of all that the verdicts about a function or type depend on. */
void fingerprint_add(Fingerprint *to, const void *data, size_t n);
Contents *contents_new(HProgram *p, Arena *a);
Fingerprint content_of_function(Contents *c, HFunc *f);
Fingerprint content_of_type(Contents *c, HType *t);
/* Gives m the constants that f, or the constraints of t, and all that they call contain, so that it
   also tries these. The other one of f and t is NULL. */
void content_add_constants(Contents *c, const HFunc *f, const HType *t, ValueGenerator *m);

/* cache.c: the verdicts about the functions and genes of a module, kept in a file of the folder.
   `anchor` is where the function or gene is declared. */
Cache *cache_open(Arena *a, const char *dir, const char *module);
/* Adds the claims that belong to the print. Returns false if there are none. */
bool cache_find(Cache *c, Prover *p, Fingerprint fingerprint, uint32_t anchor);
void cache_add(Cache *c, Fingerprint fingerprint, uint32_t anchor, const Property *properties,
               uint32_t n);
/* Writes the file if something was added: at most so many records, those of this run first. */
void cache_close(Cache *c, uint32_t max_records);

/* functions.c, genes.c: add the claims about one function or type. */
void prove_function(Prover *p, HFunc *f);
/* Claims that each constraint can be computed for all values that satisfy those before it. */
void prove_constraints(Prover *p, const HType *t);
void prove_gene(Prover *p, HType *t);
/* Adds a claim and returns it. */
Property *property_add(Prover *p, Verdict v, Span span, const char *about, const char *text);

#endif
