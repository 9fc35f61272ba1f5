/* Maps primitives to the libdol functions that implement them, and records their calling
   conventions. The table covers only primitives for which every back end emits the same call. */
#ifndef DOLC_EMIT_CALLS_H
#define DOLC_EMIT_CALLS_H

#include "hir/hir.h"

typedef enum RuntimeStyle {
    CALL_OTHER,  /* the back end translates the primitive itself */
    CALL_VALUES, /* called as name([context], arguments by value…, [source location]) */
    CALL_TYPED   /* name([context], descriptor of the container, addresses of the arguments…) */
} RuntimeStyle;

/* Flags for RuntimeCall.how: whether the function takes the context and the source location. */
enum { CALL_CONTEXT = 1, CALL_PLACE = 2 };

typedef struct RuntimeCall {
    RuntimeStyle style;
    const char *name;
    int how;
} RuntimeCall;

RuntimeCall runtime_call(HPrim op);

#endif
