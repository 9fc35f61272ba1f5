#include "emit/wasm/binaryen.h"

#include "util/load.h"

#include <dlfcn.h>
#include <string.h>

/* Debian's library has no version suffix; other distributions add one. */
static const char *const library_names[] = {"libbinaryen.so", "libbinaryen.so.1",
                                            "libbinaryen.dylib", NULL};

static const LoadFunction functions[] = {
#define F(name) {"Binaryen" #name, offsetof(Binaryen, name)},
    BINARYEN_FUNCTIONS(F)
#undef F
};

/* Binaryen reports no version and keeps its soname when the parameters of functions change, as they
   did in version 110. The version is therefore inferred from the functions that it exports. */
static const char *incompatibility(void *handle)
{
    if (load_function(handle, "BinaryenFeatureStrings")) /* added in 110 */
        return "the installed version is too new";
    if (!load_function(handle, "BinaryenFeatureExtendedConst") || /* added in 107 */
        !load_function(handle, "BinaryenRefIs"))                  /* removed in 112 */
        return "the installed version is not supported";
    return NULL;
}

bool binaryen_load(Binaryen *b, const char **why)
{
    memset(b, 0, sizeof *b);
    void *probe = load_library(library_names, NULL, 0, NULL, false, why);
    if (!probe)
        return false;
    *why = incompatibility(probe);
    if (!*why)
        b->handle = load_library(library_names, functions, sizeof functions / sizeof *functions, b,
                                 false, why);
    dlclose(probe);
    return b->handle;
}

void binaryen_unload(Binaryen *b)
{
    if (b->handle)
        dlclose(b->handle);
    b->handle = NULL;
}
