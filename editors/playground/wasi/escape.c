/* Replaces compiler/eval/escape.c. WASI has no setjmp, so a JavaScript exception unwinds the stack
   (page/wasi.js). */
#include "eval/interp.h"

#define IMPORT(name) __attribute__((import_module("dolc"), import_name(name)))

IMPORT("try") bool page_try(void (*fn)(Eval *ev, void *arg), Eval *ev, void *arg);
IMPORT("throw") _Noreturn void page_throw(void);

/* An exception skips the epilogues that release the shadow stack. `escape` gives this function a
   frame, so its own epilogue restores the stack pointer. */
bool ev_try(Eval *ev, void (*fn)(Eval *ev, void *arg), void *arg)
{
    jmp_buf escape, *const outer = ev->escape;
    ev->escape = &escape;
    bool finished = page_try(fn, ev, arg);
    ev->escape = outer;
    return finished;
}

_Noreturn void ev_trap_throw(Eval *ev)
{
    (void)ev;
    page_throw();
}
