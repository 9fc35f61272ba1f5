/* Decides whether the small shadow stack is enough for a program.

   The stack lies at the start of memory, so that an overflow traps and overwrites nothing. Its size
   therefore determines every address in libdol, which is why libdol is embedded once for each of
   two sizes (see runtime/wasm/build.sh). */
#include "emit/wasm/wasm.h"

/* Bytes of stack for libdol: a fixed part, and a part for each level of a nested value, because it
   copies, compares and checks values recursively. */
enum { LIBDOL_FIXED = 1 << 15, LIBDOL_PER_LEVEL = 1 << 10 };

/* A number of levels that does not fit in the small stack. */
enum { UNBOUNDED = 1 << 10 };

static uint32_t larger(uint32_t a, uint32_t b)
{
    return a > b ? a : b;
}

/* Returns how deeply values of `t` can nest, not counting what closures capture. `known` has the
   results so far, by HType.id, and `level` is the number of enclosing types. */
static uint32_t nesting(const HType *t, uint32_t *known, uint32_t level)
{
    if (!t)
        return 0;
    if (known[t->id])
        return known[t->id];
    known[t->id] = UNBOUNDED; /* the result if the type contains itself */
    if (level == UNBOUNDED)
        return UNBOUNDED;
    uint32_t most = larger(nesting(t->elem, known, level + 1), nesting(t->key, known, level + 1));
    for (uint32_t i = 0; i < t->fields.len; i++)
        most = larger(most, nesting(t->fields.data[i].type, known, level + 1));
    for (uint32_t i = 0; i < t->cases.len; i++)
        for (uint32_t j = 0; j < t->cases.data[i].fields.len; j++)
            most = larger(most, nesting(t->cases.data[i].fields.data[j].type, known, level + 1));
    return known[t->id] = most + 1;
}

/* Returns the deepest nesting of a value that libdol can visit. */
static uint32_t deepest_value(const WGen *g)
{
    uint32_t *known = ARENA_ARRAY(g->arena, uint32_t, g->hp->types.len), most = 0;
    for (uint32_t i = 0; i < g->descriptors.len; i++)
        most = larger(most,
                      nesting((const HType *)(uintptr_t)g->descriptors.entries[i].key, known, 0));
    return g->codes.len ? 2 * most : most; /* the innermost value may be a closure with captures */
}

/* A loop can nest such closures to any depth. */
static bool captures_function(const HFunc *f)
{
    for (uint32_t i = 0; f->kind == HF_CLOSURE && i < f->ncaptures; i++)
        if (f->locals.data[i]->type->has_fun)
            return true;
    return false;
}

bool wasm_stack_suffices(WGen *g)
{
    for (uint32_t i = 0; i < g->reached.len; i++)
        if (g->recursive[g->reached.data[i]->id] || captures_function(g->reached.data[i]))
            return false;
    /* Without recursion, no function is on the stack twice. */
    uint64_t need = g->frame_bytes + LIBDOL_FIXED + (uint64_t)deepest_value(g) * LIBDOL_PER_LEVEL;
    return need <= wasm_runtime_address(g, "__global_base");
}
