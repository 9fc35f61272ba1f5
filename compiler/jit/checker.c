#include "jit/checker.h"

#include "jit/engine.h"

/* The ratio used to decide whether compiling pays off: compiling one byte of LLVM IR takes as long
 * as validating this many bytes of JSON in the evaluator. */
enum { JSON_BYTES_PER_IR_BYTE = 16 };

JitChecker *jit_checker_new(HProgram *p, HType *t, size_t bytes)
{
    EmitEntry entry = {.checked = t, .max_ir_bytes = bytes / JSON_BYTES_PER_IR_BYTE};
    return jit_engine_new(p, &entry);
}

void jit_checker_free(JitChecker *c)
{
    jit_engine_free(c);
}

typedef struct Check {
    const EmitCode *code;
    dol_String text;
    bool valid;
} Check;

static void run_check(dol_Context *ctx, void *data)
{
    Check *q = data;
    const dol_Type *type = q->code->type;
    void *value = dol_alloc(ctx, type->size);
    dol_json_read(ctx, type, q->text, value);
    q->valid = q->code->valid(ctx, value);
    if (q->valid)
        dol_check_laws(ctx, type, value);
}

bool jit_accepts(JitChecker *c, const char *text, size_t len)
{
    if (!c)
        return false;
    Check q = {jit_engine_code(c), {text, len}, false};
    return jit_engine_run(c, run_check, &q) && q.valid;
}
