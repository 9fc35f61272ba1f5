/* The interface between the fixed part of a Python extension and table.c, which dolc generates for
   each program. It does not include Python.h, whose macros could collide with the program's names.
 */
#ifndef DOL_PYTHON_TABLE_H
#define DOL_PYTHON_TABLE_H

#include <dol/dol.h>

typedef struct dol_py_Constant {
    const dol_Type *type;
    const void *value;
} dol_py_Constant;

typedef struct dol_py_Host {
    const dol_Type *result;
    const dol_Type *const *params; /* ends with NULL */
} dol_py_Host;

/* The generated Python code refers to the entries of these arrays by index. */
typedef struct dol_py_Table {
    const dol_Type *const *types; /* the types that have a class; ends with NULL */
    const dol_Module *module;
    const dol_py_Constant *constants;
    uint32_t constant_count;
    const dol_py_Host *hosts;
    uint32_t host_count;
    /* The arguments of dol_context_set_host, or NULL if the program has no host functions. Each
       context needs a copy of the table, whose first member is the `user` of dol_py_call_host. */
    const void *host_key, *host_table;
    size_t host_table_size;
} dol_py_Table;

extern const dol_py_Table dol_py_table;

/* Calls the Python function for hosts[index], and traps if that raises an exception. `args` points
   to the arguments. `result` receives memory that is valid until the outermost call ends. */
void dol_py_call_host(void *user, uint32_t index, const void *const *args, void *result);

#endif
