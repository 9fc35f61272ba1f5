/* Libraries that are loaded when they are needed. Their functions are in a structure of
   pointers. */
#ifndef DOLC_BASE_LOAD_H
#define DOLC_BASE_LOAD_H

#include <stdbool.h>
#include <stddef.h>

typedef struct LoadFunction {
    const char *symbol;
    size_t offset; /* of the pointer in the structure */
} LoadFunction;

/* Returns the handle (of dlopen) of the first library in `names`, which ends with NULL, and fills
   in `table`. If there is none, or a function is missing, returns NULL and sets *why to a static
   text or one of dlerror. With `stay`, dlclose does not unload the library. */
void *load_library(const char *const *names, const LoadFunction *functions, size_t count,
                   void *table, bool stay, const char **why);
/* Returns the function of this name, or NULL. */
void (*load_function(void *handle, const char *symbol))(void);

#endif
