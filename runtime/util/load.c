#include "util/load.h"

#include <dlfcn.h>
#include <string.h>

void (*load_function(void *handle, const char *symbol))(void)
{
    void *found = dlsym(handle, symbol);
    void (*function)(void);
    /* Use memcpy because ISO C forbids casting an object pointer to a function pointer. POSIX
       guarantees that both have the same representation. */
    memcpy(&function, &found, sizeof function);
    return function;
}

void *load_library(const char *const *names, const LoadFunction *functions, size_t count,
                   void *table, bool stay, const char **why)
{
    void *handle = NULL;
    for (size_t i = 0; names[i] && !handle; i++)
        handle = dlopen(names[i], RTLD_NOW | RTLD_LOCAL | (stay ? RTLD_NODELETE : 0));
    if (!handle) {
        *why = dlerror();
        return NULL;
    }
    for (size_t i = 0; i < count; i++) {
        void (*function)(void) = load_function(handle, functions[i].symbol);
        if (!function) {
            *why = functions[i].symbol;
            dlclose(handle);
            return NULL;
        }
        memcpy((char *)table + functions[i].offset, &function, sizeof function);
    }
    return handle;
}
