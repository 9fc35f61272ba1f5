/* Converts Python objects to DOL values. Everything is copied, because Python code that runs later
   in the same call could free or change the objects. */
#include "binding.h"

#include <stdlib.h>

#define WRITE(T, p) (*(T *)(void *)(p))

/* A conversion fails either with a Python exception, or with the issue that is recorded here. The
   issue's path is collected while the failure is returned, so that success costs nothing. */
typedef struct Conversion {
    Session *session;
    uint32_t depth;
    dol_IssueCode code;
    PyObject *message; /* never contains a value, which might be personal */
    PyObject *path;    /* a list, from the value up to the root; NULL if there is no issue */
} Conversion;

static bool fail(Conversion *c, dol_IssueCode code, PyObject *message)
{
    c->code = code;
    c->message = message;
    c->path = message ? PyList_New(0) : NULL;
    return false;
}

/* Takes over the reference to `what`, which is NULL if an exception is set. */
static bool expected_name(Conversion *c, PyObject *what, PyObject *found)
{
    PyObject *name = what ? PyType_GetName(Py_TYPE(found)) : NULL;
    PyObject *message = name ? PyUnicode_FromFormat("expected %U, not %U", what, name) : NULL;
    Py_XDECREF(what);
    Py_XDECREF(name);
    return fail(c, DOL_ISSUE_TYPE, message);
}

static bool expected(Conversion *c, const char *what, PyObject *found)
{
    return expected_name(c, PyUnicode_FromString(what), found);
}

static bool out_of_range(Conversion *c, const dol_Type *t)
{
    return fail(c, DOL_ISSUE_RANGE, PyUnicode_FromFormat("the number does not fit %s", t->name));
}

/* Adds a step to the path of the issue: `key`, or `index` if that is NULL. Returns false. */
static bool inside(Conversion *c, const char *key, uint32_t index)
{
    if (!c->path)
        return false;
    PyObject *step = key ? PyUnicode_FromString(key) : PyLong_FromUnsignedLong(index);
    if (!step || PyList_Append(c->path, step) != 0)
        Py_CLEAR(c->path);
    Py_XDECREF(step);
    return false;
}

/* ---- scalars ---- */

static bool is_integer(PyObject *o)
{
    return PyIndex_Check(o) && !PyBool_Check(o);
}

static bool unsigned64(Conversion *c, const dol_Type *t, PyObject *o, char *out)
{
    PyObject *number = PyNumber_Index(o);
    if (!number)
        return false;
    WRITE(uint64_t, out) = PyLong_AsUnsignedLongLong(number);
    Py_DECREF(number);
    if (!PyErr_Occurred())
        return true;
    PyErr_Clear();
    return out_of_range(c, t);
}

static bool integer(Conversion *c, const dol_Type *t, PyObject *o, char *out)
{
    if (!is_integer(o))
        return expected(c, "int", o);
    if (t->kind == DOL_KIND_U64)
        return unsigned64(c, t, o, out);
    int overflow;
    long long n = PyLong_AsLongLongAndOverflow(o, &overflow);
    if (n == -1 && PyErr_Occurred())
        return false;
    bool is_signed = t->kind <= DOL_KIND_I64;
    long long max = (long long)(UINT64_MAX >> (64 - 8 * t->size + is_signed));
    if (overflow || n > max || n < (is_signed ? -max - 1 : 0))
        return out_of_range(c, t);
    switch (t->size) {
    case 1: WRITE(uint8_t, out) = (uint8_t)n; break;
    case 2: WRITE(uint16_t, out) = (uint16_t)n; break;
    case 4: WRITE(uint32_t, out) = (uint32_t)n; break;
    default: WRITE(int64_t, out) = n; break;
    }
    return true;
}

static bool floating(Conversion *c, const dol_Type *t, PyObject *o, char *out)
{
    if (!PyFloat_Check(o) && !is_integer(o))
        return expected(c, "float", o);
    double x = PyFloat_AsDouble(o);
    if (PyErr_Occurred()) {
        if (!PyErr_ExceptionMatches(PyExc_OverflowError))
            return false;
        PyErr_Clear();
        return out_of_range(c, t);
    }
    if (t->kind == DOL_KIND_F64) {
        WRITE(double, out) = x;
        return true;
    }
    WRITE(float, out) = (float)x;
    return !isinf(WRITE(float, out)) || isinf(x) || out_of_range(c, t);
}

static bool string(Conversion *c, PyObject *o, dol_String *out)
{
    if (!PyUnicode_Check(o))
        return expected(c, "str", o);
    Py_ssize_t len;
    const char *text = PyUnicode_AsUTF8AndSize(o, &len);
    if (!text && PyErr_ExceptionMatches(PyExc_UnicodeEncodeError)) {
        PyErr_Clear();
        return fail(c, DOL_ISSUE_TYPE, PyUnicode_FromString("the string has a surrogate"));
    }
    char *copy = text ? dol_py_allocate(c->session, (size_t)len) : NULL;
    if (copy)
        *out = (dol_String){memcpy(copy, text, (size_t)len), (size_t)len};
    return copy != NULL;
}

static bool character(Conversion *c, PyObject *o, char *out)
{
    dol_String checked;
    if (!string(c, o, &checked))
        return false;
    if (PyUnicode_GetLength(o) != 1)
        return fail(c, DOL_ISSUE_TYPE, PyUnicode_FromString("expected exactly one character"));
    WRITE(dol_Char, out) = PyUnicode_ReadChar(o, 0);
    return true;
}

/* ---- records and enumerations ---- */

static bool convert(Conversion *c, const Plan *p, PyObject *o, char *out);

/* Adds the steps from a value to its field `index`, as they are in the value's JSON. */
static bool inside_field(Conversion *c, const Plan *p, uint32_t shape, uint32_t index)
{
    const dol_Type *t = p->type;
    const dol_Field *f = p->shapes[shape].members[index].field;
    const dol_Case *k = t->kind == DOL_KIND_VARIANT ? &t->cases[shape] : NULL;
    bool named = k ? k->named : t->kind == DOL_KIND_RECORD;
    bool positional = k ? !k->named && k->count > 1 : t->kind == DOL_KIND_TUPLE;
    if (positional || (named && !(f->flags & DOL_REST)))
        inside(c, named ? f->key : NULL, index);
    return k && !k->tag && !(t->flags & DOL_UNTAGGED) && inside(c, k->key, 0);
}

/* Returns a new reference to the object for field i: an item of the tuple or a slot of the instance
   `from`, or fields[i]. Returns NULL without an exception for an empty slot. */
static PyObject *field_object(const Conversion *c, const Shape *s, uint32_t i, PyObject *from,
                              PyObject *const *fields)
{
    if (fields || PyTuple_Check(from))
        return Py_NewRef(fields ? fields[i] : PyTuple_GetItem(from, i));
    PyObject *o = c->session->binding->get_slot(s->members[i].slot, from, s->object);
    if (!o)
        PyErr_Clear();
    return o;
}

/* Converts the objects in `fields`, or if that is NULL, those in `from`. */
static bool members(Conversion *c, const Plan *p, uint32_t shape, PyObject *from,
                    PyObject *const *fields, char *out)
{
    const Shape *s = &p->shapes[shape];
    if (p->type->kind == DOL_KIND_VARIANT)
        WRITE(uint32_t, out) = shape;
    for (uint32_t i = 0; i < s->count; i++) {
        const dol_Field *f = s->members[i].field;
        PyObject *o = field_object(c, s, i, from, fields);
        if (!o)
            return fail(c, DOL_ISSUE_TYPE, PyUnicode_FromString("the object is not initialised"));
        bool good = true;
        if (f->absent && o == dol_py_helper(c->session->binding, HELPER_DEFAULT))
            memcpy(out + f->offset, f->absent, f->type->size);
        else
            good = convert(c, s->members[i].plan, o, out + f->offset);
        Py_DECREF(o);
        if (!good)
            return inside_field(c, p, shape, i);
    }
    return true;
}

static bool tuple(Conversion *c, const Plan *p, PyObject *o, char *out)
{
    if (!PyTuple_Check(o))
        return expected(c, "tuple", o);
    if (PyTuple_Size(o) != p->shapes->count)
        return fail(c, DOL_ISSUE_TYPE,
                    PyUnicode_FromFormat("expected %u items", (unsigned)p->shapes->count));
    return members(c, p, 0, o, NULL, out);
}

static bool native(Conversion *c, const Plan *p, PyObject *o, char *out)
{
    PyObject *field = PyObject_CallFunctionObjArgs(
        dol_py_helper(c->session->binding, HELPER_FROM_NATIVE), (PyObject *)p->cls, o, NULL);
    bool good = field && (PyTuple_CheckExact(field)
                              ? fail(c, DOL_ISSUE_TYPE, Py_NewRef(PyTuple_GetItem(field, 0)))
                              : convert(c, p->shapes->members->plan, field, out));
    Py_XDECREF(field);
    return good;
}

static bool box(Conversion *c, const Plan *p, PyObject *o, char *out)
{
    if (c->depth == DOL_PY_NESTING)
        return fail(c, DOL_ISSUE_RANGE, PyUnicode_FromString("the value is nested too deeply"));
    dol_List l = {dol_py_allocate(c->session, p->elem->type->size), 1, 0};
    c->depth++;
    bool good = l.data && convert(c, p->elem, o, l.data);
    c->depth--;
    memcpy(out, &l, sizeof l);
    return good;
}

static bool record(Conversion *c, const Plan *p, PyObject *o, char *out)
{
    if (p->form == FORM_BOX)
        return box(c, p, o, out);
    if (p->form == FORM_NATIVE)
        return native(c, p, o, out);
    if (p->form == FORM_SCALAR || p->form == FORM_ALIAS)
        return members(c, p, 0, NULL, &o, out);
    if (!Py_IS_TYPE(o, p->cls))
        return expected_name(c, PyType_GetName(p->cls), o);
    if (p->form == FORM_PLAIN)
        return members(c, p, 0, o, NULL, out);
    PyObject *state = dol_py_system_fields(c->session->binding, p, o);
    bool good = state && tuple(c, p, state, out);
    Py_XDECREF(state);
    return good;
}

static bool enumeration(Conversion *c, const Plan *p, PyObject *o, char *out)
{
    bool has_payloads = p->type->kind == DOL_KIND_VARIANT;
    for (uint32_t i = 0; i < p->shape_count; i++) {
        if (p->shapes[i].object != (has_payloads ? (PyObject *)Py_TYPE(o) : o))
            continue;
        WRITE(uint32_t, out) = i;
        return !has_payloads || members(c, p, i, o, NULL, out);
    }
    return expected_name(c, PyType_GetName(p->cls), o);
}

static bool is_a(const Conversion *c, PyObject *o, Helper cls)
{
    return (PyObject *)Py_TYPE(o) == dol_py_helper(c->session->binding, cls);
}

/* Converts the payload of a Some, Ok or Err. */
static bool unwrap(Conversion *c, const Plan *payload, PyObject *o, char *out)
{
    Helper name = is_a(c, o, HELPER_ERR) ? HELPER_ERROR_NAME : HELPER_VALUE_NAME;
    PyObject *inner = PyObject_GetAttr(o, dol_py_helper(c->session->binding, name));
    bool good = inner && convert(c, payload, inner, out);
    Py_XDECREF(inner);
    return good || inside(c,
                          is_a(c, o, HELPER_SOME) ? "Some"
                          : is_a(c, o, HELPER_OK) ? "Ok"
                                                  : "Err",
                          0);
}

static bool option(Conversion *c, const Plan *p, PyObject *o, char *out)
{
    if (!(WRITE(bool, out) = o != Py_None))
        return true;
    if (!dol_py_needs_some(p->type) ||
        (p->type->elem->kind == DOL_KIND_OPTION && !is_a(c, o, HELPER_SOME)))
        return convert(c, p->elem, o, out + p->type->offset);
    return is_a(c, o, HELPER_SOME) ? unwrap(c, p->elem, o, out + p->type->offset)
                                   : expected(c, "Some or None", o);
}

static bool result(Conversion *c, const Plan *p, PyObject *o, char *out)
{
    bool ok = WRITE(bool, out) = is_a(c, o, HELPER_OK);
    if (!ok && !is_a(c, o, HELPER_ERR))
        return expected(c, "Ok or Err", o);
    return unwrap(c, ok ? p->elem : p->key, o, out + p->type->offset);
}

/* ---- collections ---- */

/* Returns a tuple of the items of `o`; for a map, of its pairs. */
static PyObject *items_of(Conversion *c, dol_Kind kind, PyObject *o)
{
    if (kind == DOL_KIND_LIST && (PyTuple_CheckExact(o) || PyList_CheckExact(o)))
        return PySequence_Tuple(o);
    Helper wanted = kind == DOL_KIND_LIST  ? HELPER_SEQUENCE
                    : kind == DOL_KIND_SET ? HELPER_SET
                                           : HELPER_MAPPING;
    PyObject *cls = dol_py_helper(c->session->binding, wanted);
    int fits = PyUnicode_Check(o) ? 0 : PyObject_IsInstance(o, cls);
    if (fits == 0)
        expected_name(c, PyType_GetName((PyTypeObject *)cls), o);
    if (fits <= 0)
        return NULL;
    PyObject *items = kind == DOL_KIND_MAP ? PyMapping_Items(o) : Py_NewRef(o);
    PyObject *fixed = items ? PySequence_Tuple(items) : NULL;
    Py_XDECREF(items);
    return fixed;
}

static bool entry(Conversion *c, const Plan *p, PyObject *pair, char *out)
{
    if (!PyTuple_Check(pair) || PyTuple_Size(pair) != 2)
        return expected(c, "a pair", pair);
    return convert(c, p->key, PyTuple_GetItem(pair, 0), out) &&
           convert(c, p->elem, PyTuple_GetItem(pair, 1), out + p->type->offset);
}

typedef struct Keyed {
    const dol_Type *type; /* qsort passes no context */
    const char *item;     /* starts with its key */
} Keyed;

static int by_key(const void *a, const void *b)
{
    const Keyed *x = a, *y = b;
    return dol_compare(x->type, x->item, y->item);
}

static bool sort(Conversion *c, const dol_Type *key, size_t size, dol_List *l)
{
    Keyed *order = dol_py_allocate(c->session, l->len * sizeof *order);
    char *sorted = order ? dol_py_allocate(c->session, l->len * size) : NULL;
    if (!sorted)
        return false;
    for (uint32_t i = 0; i < l->len; i++)
        order[i] = (Keyed){key, (const char *)l->data + i * size};
    qsort(order, l->len, sizeof *order, by_key);
    for (uint32_t i = 0; i < l->len; i++) {
        if (i && by_key(&order[i - 1], &order[i]) == 0)
            return fail(c, DOL_ISSUE_DUPLICATE_KEY,
                        PyUnicode_FromFormat("two keys are equal as %s", key->name));
        memcpy(sorted + i * size, order[i].item, size);
    }
    l->data = sorted;
    return true;
}

/* The path of an issue ends at a set or map: a set has no order, and a key may be personal. */
static bool inside_item(Conversion *c, dol_Kind kind, uint32_t index)
{
    if (kind == DOL_KIND_LIST)
        return inside(c, NULL, index);
    if (c->path && PyList_SetSlice(c->path, 0, PY_SSIZE_T_MAX, NULL) != 0)
        Py_CLEAR(c->path);
    return false;
}

static bool fill(Conversion *c, const Plan *p, PyObject *items, char *out)
{
    const dol_Type *t = p->type;
    bool is_map = t->kind == DOL_KIND_MAP;
    size_t size = is_map ? t->entry : t->elem->size, count = (size_t)PyTuple_Size(items);
    if (count >= INT32_MAX || count > SIZE_MAX / (size + sizeof(Keyed)))
        return fail(c, DOL_ISSUE_RANGE, PyUnicode_FromString("too many items"));
    dol_List l = {dol_py_allocate(c->session, count * size), (uint32_t)count, 0};
    if (!l.data)
        return false;
    for (uint32_t i = 0; i < l.len; i++) {
        PyObject *item = PyTuple_GetItem(items, i);
        char *to = (char *)l.data + i * size;
        if (!(is_map ? entry(c, p, item, to) : convert(c, p->elem, item, to)))
            return inside_item(c, t->kind, i);
    }
    if (t->kind != DOL_KIND_LIST && !sort(c, is_map ? t->key : t->elem, size, &l))
        return false;
    memcpy(out, &l, sizeof l);
    return true;
}

static bool collection(Conversion *c, const Plan *p, PyObject *o, char *out)
{
    if (c->depth == DOL_PY_NESTING)
        return fail(c, DOL_ISSUE_RANGE, PyUnicode_FromString("the value is nested too deeply"));
    PyObject *items = items_of(c, p->type->kind, o);
    c->depth++;
    bool good = items && fill(c, p, items, out);
    c->depth--;
    Py_XDECREF(items);
    return good;
}

static bool convert(Conversion *c, const Plan *p, PyObject *o, char *out)
{
    switch (p->type->kind) {
    case DOL_KIND_UNIT: return o == Py_None || expected(c, "None", o);
    case DOL_KIND_BOOL:
        WRITE(bool, out) = o == Py_True;
        return PyBool_Check(o) || expected(c, "bool", o);
    case DOL_KIND_CHAR: return character(c, o, out);
    case DOL_KIND_I8:
    case DOL_KIND_I16:
    case DOL_KIND_I32:
    case DOL_KIND_I64:
    case DOL_KIND_U8:
    case DOL_KIND_U16:
    case DOL_KIND_U32:
    case DOL_KIND_U64: return integer(c, p->type, o, out);
    case DOL_KIND_F32:
    case DOL_KIND_F64: return floating(c, p->type, o, out);
    case DOL_KIND_STRING: return string(c, o, &WRITE(dol_String, out));
    case DOL_KIND_LIST:
    case DOL_KIND_SET:
    case DOL_KIND_MAP: return collection(c, p, o, out);
    case DOL_KIND_TUPLE: return tuple(c, p, o, out);
    case DOL_KIND_RECORD:
    case DOL_KIND_NAMED: return record(c, p, o, out);
    case DOL_KIND_ENUM:
    case DOL_KIND_VARIANT: return enumeration(c, p, o, out);
    case DOL_KIND_OPTION: return option(c, p, o, out);
    case DOL_KIND_RESULT: return result(c, p, o, out);
    case DOL_KIND_FUN: break;
    }
    PyErr_SetString(PyExc_TypeError, "a function value has no Python form");
    return false;
}

/* Turns the recorded issue, if there is one, into an exception. Returns false. */
static bool report(Conversion *c, const char *subject, const char *parameter)
{
    if (parameter)
        inside(c, parameter, 0);
    if (c->path && PyList_Reverse(c->path) == 0)
        dol_py_raise(PyObject_CallFunction(dol_py_helper(c->session->binding, HELPER_MISMATCH),
                                           "sOsO", subject, c->path, dol_issue_code_name(c->code),
                                           c->message));
    Py_XDECREF(c->path);
    Py_XDECREF(c->message);
    return false;
}

bool dol_py_from_python(Session *s, const Plan *plan, PyObject *object, void *out,
                        const char *subject, const char *parameter)
{
    Conversion c = {.session = s};
    return convert(&c, plan, object, out) || report(&c, subject, parameter);
}

bool dol_py_from_fields(Session *s, const Plan *plan, uint32_t shape, PyObject *const *fields,
                        void *out)
{
    Conversion c = {.session = s};
    return (plan->form == FORM_NATIVE ? native(&c, plan, *fields, out)
                                      : members(&c, plan, shape, NULL, fields, out)) ||
           report(&c, plan->type->name, NULL);
}
