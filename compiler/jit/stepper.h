/* Computes the successors of a system's states with JIT-compiled code, for the model checker. */
#ifndef DOLC_JIT_STEPPER_H
#define DOLC_JIT_STEPPER_H

#include "hir/hir.h"

/* A value in the encoding of dol_pack. The bytes are borrowed. */
typedef struct Packed {
    const char *data;
    size_t len;
} Packed;

typedef struct JitStepper JitStepper;

typedef struct JitMethod {
    /* The method's function, or NULL for an unused entry. It must not call the host or have
       effects. */
    HFunc *body;
    /* Tests the preconditions of `body`; see hir_add_guard. Most calls that the model checker tries
       violate a precondition, and returning false is much cheaper than trapping. Also, a trap would
       not show whether the violated precondition belongs to the method or to one of its callees. */
    HFunc *guard;
} JitMethod;

/* Compiles `n` methods of one system. All passes must have run on `p`. Each method call is limited
   to `max_steps` steps, where a step is a loop iteration or a function call. Returns NULL if LLVM
   is unavailable or the code is too large. */
JitStepper *jit_stepper_new(HProgram *p, const JitMethod *methods, uint32_t n, int64_t max_steps);
void jit_stepper_free(JitStepper *s); /* accepts NULL */

/* Sets the state from which all following calls start. The bytes are borrowed until the next load.
 */
void jit_stepper_load(JitStepper *s, Packed state);

/* The candidate argument lists for one method, identified by number. */
typedef struct JitChoices {
    /* returns argument list `number`, in the form that jit_step takes */
    const Packed *(*select)(void *user, uint32_t number);
    void *user;
    uint32_t next, end; /* the argument lists numbered [next, end) have not been tried yet */
} JitChoices;
/* Advances choices->next past argument lists that violate the method's preconditions. This is
   faster than one jit_step for each list. It may stop early, for example at a trap. Adds the
   number of loop iterations and calls to *steps. */
void jit_skip_rejected(JitStepper *s, uint32_t method, JitChoices *choices, uint64_t *steps);

typedef enum JitOutcome {
    JIT_RETURNED,
    JIT_REJECTED, /* the call violates the method's preconditions */
    JIT_TRAPPED   /* any other trap */
} JitOutcome;
/* Calls a method with one argument for each parameter but `this`. If it returns, *next is the new
   state, valid until the next call. Adds the number of loop iterations and calls to *steps.
   Arguments are cached by address, so their bytes must not change while the stepper is in use. */
JitOutcome jit_step(JitStepper *s, uint32_t method, const Packed *args, Packed *next,
                    uint64_t *steps);

#endif
