/* Self-checks for tests. With DOL_VERIFY, libdol repeats every incremental computation in full and
   compares the results. */
#include "dol_inner.h"
#include "dol_verify.h"

#ifdef DOL_VERIFY
#include <stdio.h>
#include <stdlib.h>

void dol_verify(bool good, const char *what)
{
    if (good)
        return;
    fprintf(stderr, "libdol: %s\n", what);
    abort();
}

/* Checks that the whole state is valid after a call, and records its hash. The call itself has
   validated only the parts that it changed. */
void dol_verify_state(dol_Context *ctx, Call *call)
{
    const dol_Type *type = call->system->type;
    dol_verify(dol_valid(ctx, type, call->state), "a call left a state that is not valid");
    call->left = dol_hash(type, call->state);
}

void dol_verify_stored(const Call *call)
{
    dol_verify(call->left == dol_hash(call->system->type, call->system->state),
               "the stored state differs from what the call left");
}

void dol_verify_begin(Call *call)
{
    call->hash = dol_hash(call->system->type, call->system->state);
}

void dol_verify_trap(const Call *call)
{
    dol_verify(call->hash == dol_hash(call->system->type, call->system->state),
               "a call that trapped has changed the state");
}
#else
typedef int dol_verify_is_off; /* C does not allow an empty file */
#endif
