/* WebAssembly has no longjmp. A failed call instead leaves the module through a WebAssembly trap,
   which the host catches. dol_unwind (context.c) has already restored the state by then. */
#ifndef DOL_WASM_SETJMP_H
#define DOL_WASM_SETJMP_H
typedef char jmp_buf[1]; /* never used */
#define setjmp(jump) ((void)(jump), 0)
#define longjmp(jump, value) ((void)(jump), dol_wasm_leave())
_Noreturn void dol_wasm_leave(void);
#endif
