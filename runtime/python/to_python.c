/* Converts DOL values to Python objects.

   The instances and tuples are immutable and cannot be part of a cycle, so they are removed from
   the garbage collector. Otherwise decoding a large document would make it scan them repeatedly. */
#include "binding.h"

#define READ(T, p) (*(const T *)(const void *)(p))

static PyObject *convert(Binding *b, const Plan *p, const char *value, uint32_t depth);

static PyObject *string(dol_String s)
{
    return PyUnicode_DecodeUTF8(s.data, (Py_ssize_t)s.len, NULL);
}

/* Like convert. The most frequent kinds need no further call. */
static inline PyObject *member(Binding *b, const Member *m, const char *value, uint32_t depth)
{
    value += m->field->offset;
    dol_Kind kind = m->field->type->kind;
    if (kind == DOL_KIND_STRING)
        return string(READ(dol_String, value));
    return convert(b, m->plan, value, depth);
}

/* Returns a tuple that the garbage collector does not know, so that no Python code can find it
   while some of its items are still NULL. */
static PyObject *new_tuple(uint32_t count)
{
    PyObject *out = PyTuple_New((Py_ssize_t)count);
    if (out && count)
        PyObject_GC_UnTrack(out);
    return out;
}

static PyObject *tuple(Binding *b, const Shape *s, const char *value, uint32_t depth)
{
    PyObject *out = new_tuple(s->count);
    for (uint32_t i = 0; out && i < s->count; i++) {
        PyObject *item = member(b, &s->members[i], value, depth);
        if (item)
            PyTuple_SetItem(out, i, item);
        else
            Py_CLEAR(out);
    }
    return out;
}

static PyObject *instance(Binding *b, const Shape *s, const char *value, uint32_t depth)
{
    PyTypeObject *cls = (PyTypeObject *)s->object;
    PyObject *out = PyType_GenericAlloc(cls, 0);
    if (out && PyType_IS_GC(cls))
        PyObject_GC_UnTrack(out);
    for (uint32_t i = 0; out && i < s->count; i++) {
        PyObject *item = member(b, &s->members[i], value, depth);
        if (!item || b->set_slot(s->members[i].slot, out, item) != 0)
            Py_CLEAR(out);
        Py_XDECREF(item);
    }
    return out;
}

static newfunc constructor_of(PyTypeObject *cls)
{
    newfunc make;
    void *slot = PyType_GetSlot(cls, Py_tp_new);
    memcpy(&make, &slot, sizeof make);
    return make;
}

/* Calls the `__new__` of str, int or float, because that of the class would check the value again.
 */
static PyObject *scalar_instance(Binding *b, const Plan *p, const char *value, uint32_t depth)
{
    PyObject *args = tuple(b, p->shapes, value, depth);
    if (!args)
        return NULL;
    PyObject *out = constructor_of(PyType_GetSlot(p->cls, Py_tp_base))(p->cls, args, NULL);
    Py_DECREF(args);
    return out;
}

static PyObject *list(Binding *b, const Plan *p, dol_List l, uint32_t depth)
{
    size_t size = p->type->elem->size;
    PyObject *out = new_tuple(l.len);
    for (uint32_t i = 0; out && i < l.len; i++) {
        PyObject *item = convert(b, p->elem, dol_get(l, i, size), depth);
        if (item)
            PyTuple_SetItem(out, i, item);
        else
            Py_CLEAR(out);
    }
    return out;
}

/* Returns `o`, a set or a dict, if it has all `count` keys. Keys that differ as text can be equal
   in Python, such as one UUID in both cases, or one instant with two offsets. */
static PyObject *complete(Binding *b, const Plan *p, PyObject *o, uint32_t count)
{
    if (!o || PyObject_Size(o) == (Py_ssize_t)count)
        return o;
    Py_DECREF(o);
    const dol_Type *key = p->type->kind == DOL_KIND_MAP ? p->type->key : p->type->elem;
    dol_py_raise(PyObject_CallFunction(dol_py_helper(b, HELPER_MISMATCH), "s()ss", key->name,
                                       "duplicate_key", "has two spellings of the same value"));
    return NULL;
}

static PyObject *map(Binding *b, const Plan *p, dol_List l, uint32_t depth)
{
    PyTypeObject *cls = (PyTypeObject *)dol_py_helper(b, HELPER_FROZEN_DICT);
    PyObject *no_args = PyTuple_New(0);
    PyObject *out = no_args ? constructor_of(&PyDict_Type)(cls, no_args, NULL) : NULL;
    Py_XDECREF(no_args);
    for (uint32_t i = 0; out && i < l.len; i++) {
        const char *entry = dol_get(l, i, p->type->entry);
        PyObject *key = convert(b, p->key, entry, depth);
        PyObject *item = key ? convert(b, p->elem, entry + p->type->offset, depth) : NULL;
        if (!item || PyDict_SetItem(out, key, item) != 0)
            Py_CLEAR(out);
        Py_XDECREF(key);
        Py_XDECREF(item);
    }
    return complete(b, p, out, l.len);
}

static PyObject *native(Binding *b, const Plan *p, const char *value, uint32_t depth)
{
    PyObject *field = member(b, p->shapes->members, value, depth);
    if (!field || p->form == FORM_ALIAS)
        return field;
    PyObject *out = PyObject_CallFunctionObjArgs(dol_py_helper(b, HELPER_TO_NATIVE),
                                                 (PyObject *)p->cls, field, NULL);
    Py_DECREF(field);
    return out;
}

static PyObject *collection(Binding *b, const Plan *p, const char *value, uint32_t depth)
{
    if (++depth > DOL_PY_NESTING)
        return PyErr_Format(PyExc_RecursionError, "the value is nested more than %d levels deep",
                            DOL_PY_NESTING);
    if (p->form == FORM_BOX)
        return convert(b, p->elem, dol_get(dol_list_load(value), 0, p->elem->type->size), depth);
    if (p->type->kind == DOL_KIND_MAP)
        return map(b, p, dol_list_load(value), depth);
    PyObject *items = list(b, p, dol_list_load(value), depth);
    if (!items || p->type->kind == DOL_KIND_LIST)
        return items;
    PyObject *set = PyFrozenSet_New(items);
    Py_DECREF(items);
    return complete(b, p, set, dol_list_load(value).len);
}

static PyObject *wrapped(Binding *b, Helper cls, const Plan *p, const char *value, uint32_t depth)
{
    PyObject *inner = convert(b, p, value, depth);
    PyObject *out = inner ? PyObject_CallFunctionObjArgs(dol_py_helper(b, cls), inner, NULL) : NULL;
    Py_XDECREF(inner);
    return out;
}

static PyObject *convert(Binding *b, const Plan *p, const char *value, uint32_t depth)
{
    const dol_Type *t = p->type;
    switch (t->kind) {
    case DOL_KIND_UNIT: Py_RETURN_NONE;
    case DOL_KIND_BOOL: return Py_NewRef(READ(bool, value) ? Py_True : Py_False);
    case DOL_KIND_CHAR: return PyUnicode_FromOrdinal((int)READ(dol_Char, value));
    case DOL_KIND_I8: return PyLong_FromLong(READ(int8_t, value));
    case DOL_KIND_I16: return PyLong_FromLong(READ(int16_t, value));
    case DOL_KIND_I32: return PyLong_FromLong(READ(int32_t, value));
    case DOL_KIND_I64: return PyLong_FromLongLong(READ(int64_t, value));
    case DOL_KIND_U8: return PyLong_FromLong(READ(uint8_t, value));
    case DOL_KIND_U16: return PyLong_FromLong(READ(uint16_t, value));
    case DOL_KIND_U32: return PyLong_FromLongLong(READ(uint32_t, value));
    case DOL_KIND_U64: return PyLong_FromUnsignedLongLong(READ(uint64_t, value));
    case DOL_KIND_F32: return PyFloat_FromDouble((double)READ(float, value));
    case DOL_KIND_F64: return PyFloat_FromDouble(READ(double, value));
    case DOL_KIND_STRING: return string(READ(dol_String, value));
    case DOL_KIND_LIST:
    case DOL_KIND_SET:
    case DOL_KIND_MAP: return collection(b, p, value, depth);
    case DOL_KIND_TUPLE: return tuple(b, p->shapes, value, depth);
    case DOL_KIND_RECORD:
    case DOL_KIND_NAMED:
        if (p->form == FORM_PLAIN)
            return instance(b, p->shapes, value, depth);
        if (p->form == FORM_BOX)
            return collection(b, p, value, depth);
        if (p->form == FORM_NATIVE || p->form == FORM_ALIAS)
            return native(b, p, value, depth);
        return p->form == FORM_SCALAR ? scalar_instance(b, p, value, depth)
                                      : dol_py_system_from_state(b, p, value);
    case DOL_KIND_ENUM: return Py_NewRef(p->shapes[READ(uint32_t, value)].object);
    case DOL_KIND_VARIANT: return instance(b, &p->shapes[READ(uint32_t, value)], value, depth);
    case DOL_KIND_OPTION:
        if (!READ(bool, value))
            Py_RETURN_NONE;
        return dol_py_needs_some(t) ? wrapped(b, HELPER_SOME, p->elem, value + t->offset, depth)
                                    : convert(b, p->elem, value + t->offset, depth);
    case DOL_KIND_RESULT:
        return READ(bool, value) ? wrapped(b, HELPER_OK, p->elem, value + t->offset, depth)
                                 : wrapped(b, HELPER_ERR, p->key, value + t->offset, depth);
    case DOL_KIND_FUN: break;
    }
    return PyErr_Format(PyExc_TypeError, "a function value has no Python form");
}

PyObject *dol_py_to_python(Binding *b, const Plan *plan, const void *value)
{
    return convert(b, plan, value, 0);
}

PyObject *dol_py_fields_to_python(Binding *b, const Shape *shape, const void *value)
{
    return tuple(b, shape, value, 0);
}
