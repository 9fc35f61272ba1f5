#include "emit/llvm/library.h"

#include "util/load.h"

#include <llvm/Config/llvm-config.h>

#include <stdio.h>
#include <string.h>

#define TEXT_(x) #x
#define TEXT(x) TEXT_(x)
#define VERSION TEXT(LLVM_VERSION_MAJOR)

/* Try the version that dolc was built against first. Debian's library names vary by version. */
static const char *const library_names[] = {"libLLVM.so." VERSION ".1",
                                            "libLLVM-" VERSION ".so.1",
                                            "libLLVM-" VERSION ".so",
                                            "libLLVM.so.19.1",
                                            "libLLVM.so.18.1",
                                            "libLLVM-17.so.1",
                                            "libLLVM-16.so.1",
                                            "libLLVM.dylib",
                                            NULL};

static const LoadFunction functions[] = {
#define F(name) {"LLVM" #name, offsetof(Llvm, name), NULL},
    LLVM_FUNCTIONS(F)
#undef F
};

bool llvm_load(Llvm *l, const char **why)
{
    memset(l, 0, sizeof *l);
    l->handle =
        load_library(library_names, functions, sizeof functions / sizeof *functions, l, true, why);
    return l->handle;
}

bool llvm_start_target(const Llvm *l, const char *architecture)
{
    static const char *const parts[] = {"TargetInfo", "Target", "TargetMC", "AsmPrinter"};
    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++) {
        char name[64];
        snprintf(name, sizeof name, "LLVMInitialize%s%s", architecture, parts[i]);
        void (*start)(void) = load_function(l->handle, name);
        if (!start)
            return false;
        start();
    }
    return true;
}
