#include "util/load.h"

#include <string.h>
#ifdef _WIN32
/* dolc for Windows has only linked libraries. */
#define dlopen(name, flags) ((void)stay, NULL)
#define dlsym(handle, symbol) ((void)(symbol), NULL)
#define dlclose(handle) ((void)0)
#define dlerror() "it is not a part of dolc for Windows"
#else
#include <dlfcn.h>
#endif

static char linked; /* its address is the handle of all linked libraries */

void unload_library(void *handle)
{
    if (handle && handle != &linked)
        dlclose(handle);
}

void (*load_function(void *handle, const char *symbol))(void)
{
    void *found = handle == &linked ? NULL : dlsym(handle, symbol);
    void (*function)(void);
    /* Use memcpy because ISO C forbids casting an object pointer to a function pointer. POSIX
       guarantees that both have the same representation. */
    memcpy(&function, &found, sizeof function);
    return function;
}

void *load_library(const char *const *names, const LoadFunction *functions, size_t count,
                   void *table, bool stay, const char **why)
{
    void *handle = count && functions->linked ? &linked : NULL;
    for (size_t i = 0; names[i] && !handle; i++)
        handle = dlopen(names[i], RTLD_NOW | RTLD_LOCAL | (stay ? RTLD_NODELETE : 0));
    if (!handle) {
        *why = dlerror();
        return NULL;
    }
    for (size_t i = 0; i < count; i++) {
        void (*function)(void) =
            functions[i].linked ? functions[i].linked : load_function(handle, functions[i].symbol);
        if (!function) {
            *why = functions[i].symbol;
            unload_library(handle);
            return NULL;
        }
        memcpy((char *)table + functions[i].offset, &function, sizeof function);
    }
    return handle;
}
