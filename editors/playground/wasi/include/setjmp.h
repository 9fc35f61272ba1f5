/* WASI has no setjmp. The evaluator uses ../escape.c instead. The other users, libdolc's API and
   the calls of compiled code in libdol, never run in the playground. */
#ifndef PLAYGROUND_SETJMP_H
#define PLAYGROUND_SETJMP_H

typedef char jmp_buf[1];
#define setjmp(jump) 0
#define longjmp(jump, value) __builtin_trap()

#endif
