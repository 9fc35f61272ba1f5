/* Sessions: the context and memory of a call, its errors, and its calls of host functions. */
#include "binding.h"

enum { BLOCK_BYTES = 4096 };

typedef struct Block {
    struct Block *older;
    size_t used, size;
    uint64_t bytes[];
} Block;

Session *dol_py_session_new(Binding *b)
{
    const dol_py_Table *t = &dol_py_table;
    Session *s = PyMem_Calloc(1, sizeof *s);
    bool good = s && (s->ctx = dol_context_new(NULL));
    if (good && t->host_table) {
        good = (s->host_table = PyMem_Malloc(t->host_table_size)) &&
               dol_context_set_host(s->ctx, t->host_key, s->host_table);
        if (good) {
            memcpy(s->host_table, t->host_table, t->host_table_size);
            *(void **)s->host_table = s;
        }
    }
    if (!good) {
        dol_py_session_free(s);
        PyErr_NoMemory();
        return NULL;
    }
    s->binding = b;
    return s;
}

void dol_py_session_reset(Session *s)
{
    while (s->blocks && (s->blocks->older || s->blocks->size > BLOCK_BYTES)) {
        Block *latest = s->blocks;
        s->blocks = latest->older;
        PyMem_Free(latest);
    }
    if (s->blocks)
        s->blocks->used = 0;
    dol_context_reset(s->ctx);
}

void dol_py_session_free(Session *s)
{
    if (!s)
        return;
    if (s->ctx)
        dol_py_session_reset(s);
    dol_context_free(s->ctx);
    PyMem_Free(s->blocks);
    PyMem_Free(s->host_table);
    PyMem_Free(s);
}

Session *dol_py_session_take(Binding *b)
{
    Session *s = b->spare;
    b->spare = NULL;
    return s ? s : dol_py_session_new(b);
}

void dol_py_session_return(Session *s)
{
    if (s->binding->spare) {
        dol_py_session_free(s);
        return;
    }
    dol_py_session_reset(s);
    s->binding->spare = s;
}

void *dol_py_allocate(Session *s, size_t size)
{
    if (size > PY_SSIZE_T_MAX / 2)
        return PyErr_NoMemory();
    size = (size + 7u) & ~(size_t)7u;
    Block *block = s->blocks;
    if (!block || block->size - block->used < size) {
        size_t room = size > BLOCK_BYTES ? size : BLOCK_BYTES;
        if (!(block = PyMem_Malloc(sizeof *block + room)))
            return PyErr_NoMemory();
        *block = (Block){s->blocks, 0, room};
        s->blocks = block;
    }
    block->used += size;
    return memset((char *)block->bytes + block->used - size, 0, size);
}

/* ---- errors ---- */

void dol_py_raise(PyObject *exception)
{
    if (!exception)
        return;
    PyErr_SetObject((PyObject *)Py_TYPE(exception), exception);
    Py_DECREF(exception);
}

void dol_py_raise_issues(Session *s, const char *subject, const char *parameter,
                         const dol_Issues *issues)
{
    bool no_memory = issues->items[0].code == DOL_ISSUE_OUT_OF_MEMORY;
    dol_String json = no_memory ? dol_str("") : dol_issues_json(s->ctx, issues);
    if (json.len)
        dol_py_raise(PyObject_CallFunction(dol_py_helper(s->binding, HELPER_INVALID), "szy#",
                                           subject, parameter, json.data, (Py_ssize_t)json.len));
    else
        PyErr_NoMemory();
}

void dol_py_raise_failure(Session *s)
{
    PyObject *raised = s->raised;
    s->raised = NULL;
    if (raised) {
        dol_py_raise(raised);
        return;
    }
    const dol_Error *e = dol_error(s->ctx);
    dol_String json = e->kind == DOL_TRAP_MEMORY ? dol_str("") : dol_error_json(s->ctx);
    if (json.len)
        dol_py_raise(PyObject_CallFunction(dol_py_helper(s->binding, HELPER_TRAP), "y#", json.data,
                                           (Py_ssize_t)json.len));
    else
        PyErr_NoMemory();
}

/* ---- host functions ---- */

/* Moves the current exception to s->raised. After the first, further effects may fail too; those
   exceptions go to sys.unraisablehook. */
static void keep_exception(Session *s)
{
    if (s->raised) {
        PyErr_WriteUnraisable(NULL);
        return;
    }
    PyObject *type, *traceback;
    PyErr_Fetch(&type, &s->raised, &traceback);
    PyErr_NormalizeException(&type, &s->raised, &traceback);
    if (traceback)
        PyException_SetTraceback(s->raised, traceback);
    Py_XDECREF(type);
    Py_XDECREF(traceback);
}

static bool call_python(Session *s, uint32_t index, const void *const *args, void *result)
{
    Binding *b = s->binding;
    Signature plans = b->hosts[index];
    PyObject *list = PyList_New(0);
    for (uint32_t i = 0; list && plans[i + 1]; i++) {
        PyObject *argument = dol_py_to_python(b, plans[i + 1], args[i]);
        if (!argument || PyList_Append(list, argument) != 0)
            Py_CLEAR(list);
        Py_XDECREF(argument);
    }
    if (!list)
        return false;
    PyObject *answer = PyObject_CallFunction(dol_py_helper(b, HELPER_CALL_HOST), "IO", index, list);
    Py_DECREF(list);
    memset(result, 0, plans[0]->type->size);
    bool good = answer && (plans[0]->type->kind == DOL_KIND_UNIT ||
                           dol_py_from_python(s, plans[0], answer, result,
                                              "the result of a host function", NULL));
    Py_XDECREF(answer);
    return good;
}

void dol_py_call_host(void *user, uint32_t index, const void *const *args, void *result)
{
    Session *s = user;
    if (call_python(s, index, args, result))
        return;
    keep_exception(s);
    dol_trap(s->ctx, DOL_TRAP_HOST, "");
}
