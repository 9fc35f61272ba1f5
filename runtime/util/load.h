/* Loads shared libraries on demand (dlopen) and resolves their functions into a struct of function
   pointers. */
#ifndef DOLC_BASE_LOAD_H
#define DOLC_BASE_LOAD_H

#include <stdbool.h>
#include <stddef.h>

typedef struct LoadFunction {
    const char *symbol;
    size_t offset; /* offset of the function pointer in the struct */
} LoadFunction;

/* Opens the first available library in the NULL-terminated list `names`, fills in `table`, and
   returns the dlopen handle. If no library is found or a function is missing, returns NULL and sets
   *why to a static string or the dlerror message. If `stay` is set, dlclose does not unload the
   library. */
void *load_library(const char *const *names, const LoadFunction *functions, size_t count,
                   void *table, bool stay, const char **why);
/* Returns the function named `symbol`, or NULL. */
void (*load_function(void *handle, const char *symbol))(void);

#endif
