/* Self-checks of libdol, which only test builds enable by defining DOL_VERIFY (see verify.c). */
#ifndef DOL_VERIFY_H
#define DOL_VERIFY_H

#include "dol_inner.h"

#ifdef DOL_VERIFY
void dol_verify(bool good, const char *what); /* aborts unless `good` is true */
/* dol_verify_state validates and hashes the state after the body of a call. dol_verify_stored
   checks that the committed state has the same hash. */
void dol_verify_state(dol_Context *ctx, Call *call);
void dol_verify_stored(const Call *call);
/* dol_verify_begin hashes the stored state at the start of a call. After a trap, dol_verify_trap
   checks that the state is unchanged. */
void dol_verify_begin(Call *call);
void dol_verify_trap(const Call *call);
#else
#define dol_verify(good, what) ((void)sizeof(good)) /* not evaluated */
#define dol_verify_state(ctx, call) ((void)0)
#define dol_verify_stored(call) ((void)0)
#define dol_verify_begin(call) ((void)0)
#define dol_verify_trap(call) ((void)0)
#endif

#endif
