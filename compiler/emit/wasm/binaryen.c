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

bool binaryen_load(Binaryen *b, const char **why)
{
    memset(b, 0, sizeof *b);
    b->handle =
        load_library(library_names, functions, sizeof functions / sizeof *functions, b, false, why);
    return b->handle;
}

void binaryen_unload(Binaryen *b)
{
    if (b->handle)
        dlclose(b->handle);
    b->handle = NULL;
}
