/* Passes the IR to LLVM, which parses and optimises it and produces the output file. */
#include "emit/llvm/library.h"
#include "emit/llvm/llvm.h"

#include <string.h>

#define ALIGNED_64 "e-p:64:64-i64:64"
#define ALIGNED_32 "e-p:32:32-i64:32-f64:32"

static const struct Target {
    LArch arch;
    const char *prefix;       /* prefix of the target triples that this entry matches */
    const char *architecture; /* as spelled in the LLVMInitialize* functions */
    const char *cpu, *features;
    const char *layout; /* data layout, which sets the default alignments while the IR is parsed */
} targets[] = {
    {L_X86_64, "x86_64-", "X86", "x86-64", "", ALIGNED_64},
    {L_AARCH64, "aarch64-", "AArch64", "generic", "", ALIGNED_64},
    {L_RISCV64, "riscv64-", "RISCV", "generic-rv64", "+m,+a,+f,+d,+c", ALIGNED_64},
    {L_I386, "i386-", "X86", "pentium4", "", ALIGNED_32},
    {L_I386, "i686-", "X86", "pentium4", "", ALIGNED_32},
};

static DiagBag *diags(const LGen *g)
{
    return g->hp->session->diags;
}

static void internal_error(const LGen *g, const char *what)
{
    diag_add(diags(g), DIAG_HIR_INTERNAL, (Span){0, 0}, what);
}

bool ll_choose_target(LGen *g)
{
    const char *why = "";
    g->llvm = ARENA_NEW(g->arena, Llvm);
    if (!llvm_load(g->llvm, &why)) {
        diag_add(diags(g), DIAG_NATIVE_NO_LLVM, (Span){0, 0}, why);
        return false;
    }
    /* LLVM identifies the components of a triple by their position, so normalise the triple first.
       Otherwise LLVM would not recognise Linux in "i386-linux-gnu", and would not align the stack
       as C functions on Linux expect. */
    char *own = g->options->triple ? g->llvm->NormalizeTargetTriple(g->options->triple)
                                   : g->llvm->GetDefaultTargetTriple();
    g->triple = arena_strndup(g->arena, own, strlen(own));
    g->llvm->DisposeMessage(own);
    for (size_t i = 0; i < sizeof targets / sizeof *targets; i++) {
        const struct Target *m = &targets[i];
        bool unix_like = !strstr(g->triple, "windows") && !strstr(g->triple, "x32");
        if (m->arch == L_I386 && g->options->entry)
            continue; /* LLVM's JIT cannot link i386 code */
        if (strncmp(g->triple, m->prefix, strlen(m->prefix)) == 0 && unix_like &&
            llvm_start_target(g->llvm, m->architecture)) {
            g->arch = m->arch;
            g->word = m->arch == L_I386 ? 4 : 8;
            g->size = m->arch == L_I386 ? "i32" : "i64";
            out_printf(&g->globals, "target datalayout = \"%s\"\n", m->layout);
            return true;
        }
    }
    diag_add(diags(g), DIAG_NATIVE_MACHINE, (Span){0, 0},
             g->options->triple ? g->options->triple : g->triple);
    return false;
}

static LLVMTargetMachineRef open_machine(const LGen *g)
{
    const Llvm *l = g->llvm;
    const struct Target *m = &targets[g->arch];
    LLVMTargetRef target;
    char *message = NULL;
    LLVMCodeGenOptLevel level = LLVMCodeGenLevelDefault;
    if (g->options->optimize == 0 || g->large)
        level = LLVMCodeGenLevelNone;
    else if (g->options->optimize == 1)
        level = LLVMCodeGenLevelLess;
    if (l->GetTargetFromTriple(g->triple, &target, &message)) {
        internal_error(g, message);
        l->DisposeMessage(message);
        return NULL;
    }
    return l->CreateTargetMachine(target, g->triple, m->cpu, m->features, level, LLVMRelocPIC,
                                  LLVMCodeModelDefault);
}

/* The SLP vectoriser recognises a common factor, such as w in a * w and b * w, only if it is always
   in the same operand position. The default pipeline reorders some operands before the vectoriser
   runs, so run the vectoriser early as well. */
#define EARLY_VECTORS "function(sroa,early-cse,slp-vectorizer),"

static bool optimize(const LGen *g, LLVMModuleRef module, LLVMTargetMachineRef machine)
{
    const Llvm *l = g->llvm;
    int level = g->options->optimize;
    LLVMPassBuilderOptionsRef options = l->CreatePassBuilderOptions();
    const char *passes = arena_printf(g->arena, "%sdefault<O%c>", level == 2 ? EARLY_VECTORS : "",
                                      level < 10 ? '0' + level : level);
    LLVMErrorRef error = l->RunPasses(module, passes, machine, options);
    l->DisposePassBuilderOptions(options);
    if (error) {
        char *message = l->GetErrorMessage(error);
        internal_error(g, message);
        l->DisposeErrorMessage(message);
    }
    return !error;
}

static void add_file(const LGen *g, EmitFiles *files, const char *bytes, size_t size)
{
    const char *name = g->options->file;
    if (!name)
        name = arena_printf(g->arena, "%s.o", emit_name(g->options, "program"));
    EmitFile f = {name, arena_strndup(g->arena, bytes, size), size};
    vec_push(g->arena, files, f);
}

/* Writes the module in the format that the output file's extension selects. */
static bool write_file(const LGen *g, LLVMModuleRef module, LLVMTargetMachineRef machine,
                       EmitFiles *files)
{
    const Llvm *l = g->llvm;
    const char *end = g->options->file ? strrchr(g->options->file, '.') : ".o";
    LLVMCodeGenFileType type = strcmp(end, ".s") == 0 ? LLVMAssemblyFile : LLVMObjectFile;
    LLVMMemoryBufferRef buffer = NULL;
    char *message = NULL;
    if (strcmp(end, ".ll") == 0) {
        char *text = l->PrintModuleToString(module);
        add_file(g, files, text, strlen(text));
        l->DisposeMessage(text);
        return true;
    }
    if (strcmp(end, ".bc") == 0) {
        buffer = l->WriteBitcodeToMemoryBuffer(module);
    } else if (l->TargetMachineEmitToMemoryBuffer(machine, module, type, &message, &buffer)) {
        internal_error(g, message);
        l->DisposeMessage(message);
        return false;
    }
    add_file(g, files, l->GetBufferStart(buffer), l->GetBufferSize(buffer));
    l->DisposeMemoryBuffer(buffer);
    return true;
}

static bool finish(const LGen *g, LLVMModuleRef module, EmitFiles *files)
{
    const Llvm *l = g->llvm;
    LLVMTargetMachineRef machine = open_machine(g);
    if (!machine)
        return false;
    LLVMTargetDataRef layout = l->CreateTargetDataLayout(machine);
    l->SetModuleDataLayout(module, layout);
    l->SetTarget(module, g->triple);
    l->DisposeTargetData(layout);
    bool ok = optimize(g, module, machine) && write_file(g, module, machine, files);
    l->DisposeTargetMachine(machine);
    return ok;
}

bool ll_object(LGen *g, EmitFiles *files)
{
    const Llvm *l = g->llvm;
    char *message = NULL;
    LLVMModuleRef module = NULL;
    out_bytes(&g->globals, g->code.data, g->code.len);
    out_bytes(&g->globals, g->debug_info.data ? g->debug_info.data : "", g->debug_info.len);
    LLVMContextRef context = l->ContextCreate();
    LLVMMemoryBufferRef text =
        l->CreateMemoryBufferWithMemoryRange(g->globals.data, g->globals.len, "program", true);
    bool ok = !l->ParseIRInContext(context, text, &module, &message) &&
              !l->VerifyModule(module, LLVMReturnStatusAction, &message);
    if (!ok)
        internal_error(g, message);
    l->DisposeMessage(message);
    ok = ok && finish(g, module, files);
    if (module)
        l->DisposeModule(module);
    l->ContextDispose(context);
    return ok;
}
