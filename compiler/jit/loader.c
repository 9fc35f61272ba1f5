#include "config.h"

#include "jit/loader.h"

#include <stdlib.h>

#ifdef HAVE_LLVM

#include "emit/llvm/library.h"
#include "jit/runtime.h"

struct JitModule {
    Session *session;
    Llvm llvm;
    LLVMOrcLLJITRef jit;
    const EmitCode *code;
};

/* Compiles the program to an object file. Errors are suppressed, because the evaluator is the
   fallback; only internal errors are reported, and only if session->verify is set. */
static bool emit_object(HProgram *p, const EmitEntry *entry, EmitFiles *files)
{
    Session *s = p->session;
    DiagBag *shown = s->diags, *own = s->diags = diags_new(s->arena);
    EmitOptions options = {.single_file = true, .optimize = 2, .entry = entry};
    bool made = emit_native(p, &options, files);
    Diag **all;
    uint32_t n;
    s->diags = shown;
    diags_sorted(own, &all, &n);
    for (uint32_t i = 0; s->verify && i < n; i++)
        if (all[i]->code == DIAG_HIR_INTERNAL)
            diag_copy(shown, all[i], (Span){0, 0});
    return made;
}

/* Consumes `error`, and returns true if it is NULL. Reports it only if session->verify is set. */
static bool no_error(const JitModule *m, LLVMErrorRef error)
{
    if (!error)
        return true;
    char *message = m->llvm.GetErrorMessage(error);
    if (m->session->verify)
        diag_add(m->session->diags, DIAG_HIR_INTERNAL, (Span){0, 0}, message);
    m->llvm.DisposeErrorMessage(message);
    return false;
}

/* Gives the JIT linker the addresses of libdol's symbols, so that the process need not export
   them. */
static bool define_runtime(JitModule *m, LLVMOrcJITDylibRef names)
{
    const Llvm *l = &m->llvm;
    LLVMOrcCSymbolMapPair *pairs = calloc(jit_symbol_count, sizeof *pairs);
    if (!pairs)
        return false;
    for (size_t i = 0; i < jit_symbol_count; i++) {
        const JitSymbol *s = &jit_symbols[i];
        pairs[i].Name = l->OrcLLJITMangleAndIntern(m->jit, s->name);
        pairs[i].Sym.Address = s->function ? (uintptr_t)s->function : (uintptr_t)s->data;
        pairs[i].Sym.Flags.GenericFlags = LLVMJITSymbolGenericFlagsExported;
        if (s->function)
            pairs[i].Sym.Flags.GenericFlags |= LLVMJITSymbolGenericFlagsCallable;
    }
    LLVMOrcMaterializationUnitRef unit = l->OrcAbsoluteSymbols(pairs, jit_symbol_count);
    free(pairs);
    if (no_error(m, l->OrcJITDylibDefine(names, unit)))
        return true;
    l->OrcDisposeMaterializationUnit(unit);
    return false;
}

/* Makes the JIT linker resolve libc and libm symbols from this process. */
static bool define_c(JitModule *m, LLVMOrcJITDylibRef names)
{
    const Llvm *l = &m->llvm;
    LLVMOrcDefinitionGeneratorRef process;
    if (!no_error(m, l->OrcCreateDynamicLibrarySearchGeneratorForProcess(
                         &process, l->OrcLLJITGetGlobalPrefix(m->jit), NULL, NULL)))
        return false;
    l->OrcJITDylibAddGenerator(names, process);
    return true;
}

static bool link_object(JitModule *m, const EmitFile *object)
{
    const Llvm *l = &m->llvm;
    LLVMOrcExecutorAddress at;
    if (!no_error(m, l->OrcCreateLLJIT(&m->jit, NULL)))
        return false;
    LLVMOrcJITDylibRef names = l->OrcLLJITGetMainJITDylib(m->jit);
    LLVMMemoryBufferRef bytes =
        l->CreateMemoryBufferWithMemoryRangeCopy(object->bytes, object->len, "program");
    if (!define_runtime(m, names) || !define_c(m, names) ||
        !no_error(m, l->OrcLLJITAddObjectFile(m->jit, names, bytes)) ||
        !no_error(m, l->OrcLLJITLookup(m->jit, &at, EMIT_CODE)))
        return false;
    m->code = (const EmitCode *)(uintptr_t)at;
    return true;
}

JitModule *jit_load(HProgram *p, const EmitEntry *entry)
{
    const char *why;
    EmitFiles files = {0};
    JitModule *m = calloc(1, sizeof *m);
    if (!m)
        return NULL;
    m->session = p->session;
    if (llvm_load(&m->llvm, &why) && emit_object(p, entry, &files) &&
        link_object(m, &files.data[0]))
        return m;
    jit_free(m);
    return NULL;
}

const EmitCode *jit_code(const JitModule *m)
{
    return m->code;
}

void jit_free(JitModule *m)
{
    if (m && m->jit)
        no_error(m, m->llvm.OrcDisposeLLJIT(m->jit));
    free(m);
}

#else

JitModule *jit_load(HProgram *p, const EmitEntry *entry)
{
    (void)p;
    (void)entry;
    return NULL;
}

const EmitCode *jit_code(const JitModule *m)
{
    (void)m;
    return NULL;
}

void jit_free(JitModule *m)
{
    free(m);
}

#endif
