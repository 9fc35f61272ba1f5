/* The LLVM C API. Like Binaryen, LLVM is loaded at run time when it is needed, and never linked. */
#ifndef DOLC_EMIT_LLVM_LIBRARY_H
#define DOLC_EMIT_LLVM_LIBRARY_H

#include <llvm-c/Analysis.h>
#include <llvm-c/BitWriter.h>
#include <llvm-c/Core.h>
#include <llvm-c/IRReader.h>
#include <llvm-c/LLJIT.h>
#include <llvm-c/TargetMachine.h>
#include <llvm-c/Transforms/PassBuilder.h>

#include <stdbool.h>

/* clang-format off */
#define LLVM_FUNCTIONS(F) \
    F(ContextCreate) F(ContextDispose) F(CreateMemoryBufferWithMemoryRange) F(ParseIRInContext) \
    F(VerifyModule) F(DisposeModule) F(DisposeMessage) F(DisposeMemoryBuffer) F(GetBufferStart) \
    F(GetBufferSize) F(PrintModuleToString) F(WriteBitcodeToMemoryBuffer) F(GetTargetFromTriple) \
    F(NormalizeTargetTriple) F(GetDefaultTargetTriple) F(CreateTargetMachine) \
    F(DisposeTargetMachine) F(TargetMachineEmitToMemoryBuffer) F(CreateTargetDataLayout) \
    F(SetModuleDataLayout) F(SetTarget) F(DisposeTargetData) F(CreatePassBuilderOptions) \
    F(DisposePassBuilderOptions) F(RunPasses) F(ConsumeError) F(GetErrorMessage) \
    F(DisposeErrorMessage) F(CreateMemoryBufferWithMemoryRangeCopy) F(OrcCreateLLJIT) \
    F(OrcDisposeLLJIT) F(OrcLLJITGetMainJITDylib) F(OrcLLJITGetGlobalPrefix) \
    F(OrcLLJITMangleAndIntern) F(OrcLLJITAddObjectFile) F(OrcLLJITLookup) F(OrcAbsoluteSymbols) \
    F(OrcJITDylibDefine) F(OrcDisposeMaterializationUnit) \
    F(OrcCreateDynamicLibrarySearchGeneratorForProcess) F(OrcJITDylibAddGenerator)
/* clang-format on */

typedef struct Llvm {
    void *handle;
#define F(name) __typeof__(LLVM##name) *name;
    LLVM_FUNCTIONS(F)
#undef F
} Llvm;

/* Loads LLVM and fills in `l`. If the library or a function is missing, returns false and sets *why
   to a static string or a dlerror message. The library stays loaded, because unloading it is
   unsafe. */
bool llvm_load(Llvm *l, const char **why);
/* Initialises the code generator for an architecture ("X86", "AArch64" or "RISCV"). Returns false
   if the library was built without it. */
bool llvm_start_target(const Llvm *l, const char *architecture);

#endif
