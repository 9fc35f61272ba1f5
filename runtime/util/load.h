/* Loads shared libraries on demand (dlopen) and resolves their functions into a struct of function
   pointers. */
#ifndef DOLC_BASE_LOAD_H
#define DOLC_BASE_LOAD_H

#include <stdbool.h>
#include <stddef.h>

typedef struct LoadFunction {
    const char *symbol;
    size_t offset;        /* offset of the function pointer in the struct */
    void (*linked)(void); /* the function, if its library is linked into the program; or NULL */
} LoadFunction;

/* The entry for a function of a library that --enable-linked-libraries links. */
#ifdef LINKED_LIBRARIES
#define LOAD_FUNCTION(symbol, Table, member)                     \
    {                                                            \
#symbol, offsetof(Table, member), (void (*)(void))symbol \
    }
#else
#define LOAD_FUNCTION(symbol, Table, member)   \
    {                                          \
#symbol, offsetof(Table, member), NULL \
    }
#endif

/* Opens the first available library in the NULL-terminated list `names`, fills in `table`, and
   returns a handle. Linked functions need no library. If no library is found or a function is
   missing, returns NULL and sets *why to a static string or the dlerror message. If `stay` is set,
   unload_library does not unload the library. */
void *load_library(const char *const *names, const LoadFunction *functions, size_t count,
                   void *table, bool stay, const char **why);
void unload_library(void *handle); /* accepts NULL */
/* Returns the function named `symbol`, or NULL. */
void (*load_function(void *handle, const char *symbol))(void);

#endif
