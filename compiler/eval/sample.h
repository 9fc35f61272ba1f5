/* Values as mutable trees, the form in which test inputs are generated and shrunk. */
#ifndef DOLC_EVAL_SAMPLE_H
#define DOLC_EVAL_SAMPLE_H

#include "eval/eval.h"

typedef struct Sample Sample;
struct Sample {
    HType *type;
    Word bits;        /* of plain types, as in value.h; the position of the case of a VARIANT */
    const char *text; /* STRING: `len` bytes of UTF-8 */
    uint32_t len;
    Sample **parts; /* fields, payload, elements; keys and values of a MAP alternate */
    uint32_t n;     /* number of parts */
};

Sample *sample_new(Arena *a, HType *t, uint32_t parts);
/* Returns the value in the memory of `ev`. Of equal keys of a MAP, and equal elements of a SET,
   only the first is kept. */
EvalValue sample_value(Eval *ev, const Sample *s);
/* Returns a tree in the arena that is independent of the evaluator. The value must not contain
   functions. */
Sample *sample_of(Eval *ev, Arena *a, EvalValue v);

#endif
