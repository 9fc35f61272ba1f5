/* The symbol table of the libdol functions and type descriptors that JIT-compiled code uses. */
#ifndef DOLC_JIT_RUNTIME_H
#define DOLC_JIT_RUNTIME_H

#include <stddef.h>

typedef struct JitSymbol {
    const char *name;
    void (*function)(void); /* NULL for a type descriptor */
    const void *data;       /* NULL for a function */
} JitSymbol;

extern const JitSymbol jit_symbols[];
extern const size_t jit_symbol_count;

#endif
