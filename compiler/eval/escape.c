/* Unwinds the C stack after a trap. This is the evaluator's only use of setjmp, so that a platform
   without setjmp can replace the file (editors/playground/wasi/escape.c). */
#include "eval/interp.h"

bool ev_try(Eval *ev, void (*fn)(Eval *ev, void *arg), void *arg)
{
    jmp_buf escape, *const outer = ev->escape;
    ev->escape = &escape;
    if (setjmp(escape) != 0) {
        ev->escape = outer;
        return false;
    }
    fn(ev, arg);
    ev->escape = outer;
    return true;
}

_Noreturn void ev_trap_throw(Eval *ev)
{
    longjmp(*ev->escape, 1);
}
