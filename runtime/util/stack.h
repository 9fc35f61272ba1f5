/* Runs code on a large stack, so that deep recursion hits the compiler's configured limits before
   it can overflow the stack. */
#ifndef DOLC_BASE_STACK_H
#define DOLC_BASE_STACK_H

#include <stdbool.h>

/* Calls run(user) on a stack that is large enough for the default limits, and waits for it to
   return. Uses the caller's stack if that is already large, or if a new stack cannot be
   allocated. */
void on_large_stack(void (*run)(void *user), void *user);
/* Whether the calling thread is running on a large stack. */
bool stack_is_large(void);

#endif
