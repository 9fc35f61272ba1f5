/* The Python annotations for DOL types. */
#include "emit/python/python.h"

#include "hir/json_type.h"

#include <assert.h>
#include <string.h>

const char *py_builtin(const PyWriter *w, const char *name)
{
    bool hidden = py_in_scope(w->py, w->scope, name) || py_in_scope(w->py, &w->module->scope, name);
    return hidden ? arena_printf(w->py->arena, "_dol.builtins.%s", name) : name;
}

static const char *class_reference(PyWriter *w, PyClass *c)
{
    Py *py = w->py;
    if (c->module == w->module && !py_in_scope(py, w->scope, c->own.name))
        return c->own.name;
    if (c->module == w->module) {
        c->needs_alias = true;
        return arena_printf(py->arena, "_dol_class_%s", c->own.name);
    }
    for (uint32_t i = 0; i < py->modules.len; i++)
        w->module->imports[i] |= py->modules.data[i] == c->module;
    return c->module->name
               ? arena_printf(py->arena, "_dol_module_%s.%s", c->module->name, c->own.name)
               : arena_printf(py->arena, "_dol_package.%s", c->own.name);
}

static const char *tuple(PyWriter *w, const HType *t, PyDirection d)
{
    Out o = {.arena = w->py->arena};
    out_printf(&o, "%s[", py_builtin(w, "tuple"));
    for (uint32_t i = 0; i < t->fields.len; i++)
        out_printf(&o, "%s%s", i ? ", " : "", py_annotation(w, t->fields.data[i].type, d));
    out_char(&o, ']');
    return o.data;
}

static const char *option_or_result(PyWriter *w, const HType *t, PyDirection d)
{
    Arena *a = w->py->arena;
    const HType *second = t->cases.data[1].fields.data[0].type;
    const char *text = py_annotation(w, second, d);
    if (t->variant_origin == HV_RESULT)
        return arena_printf(a, "_dol.Ok[%s] | _dol.Err[%s]",
                            py_annotation(w, t->cases.data[0].fields.data[0].type, d), text);
    bool may_be_none = second->kind == HT_UNIT || json_is_option(second);
    if (!may_be_none)
        return arena_printf(a, "%s | None", text);
    return arena_printf(a, "_dol.Some[%s] | %s", text,
                        d != PY_RESULT && json_is_option(second) ? text : "None");
}

static const char *collection(PyWriter *w, const HType *t, PyDirection d)
{
    Arena *a = w->py->arena;
    const char *item = py_annotation(w, t->elem, d);
    if (t->kind == HT_MAP) {
        /* The keys of a Mapping are invariant, so a wider type would not include the exact one. */
        const char *exact = py_annotation(w, t->key, PY_RESULT);
        const char *map = arena_printf(a, "_dol.Mapping[%s, %s]", exact, item);
        if (d == PY_RESULT || !py_is_scalar(t->key))
            return map;
        const char *plain = py_annotation(w, json_named(t->key), d);
        return arena_printf(a, "%s | _dol.Mapping[%s, %s]", map, plain, item);
    }
    if (d == PY_ARGUMENT)
        return arena_printf(a, "_dol.%s[%s]", t->kind == HT_SET ? "Set" : "Sequence", item);
    return t->kind == HT_SET ? arena_printf(a, "%s[%s]", py_builtin(w, "frozenset"), item)
                             : arena_printf(a, "%s[%s, ...]", py_builtin(w, "tuple"), item);
}

const char *py_native_class(const HType *t)
{
    /* The same as _NATIVE in _runtime.py. */
    static const struct {
        const char *type, *python;
    } natives[] = {{"decimal.Decimal", "Decimal"},
                   {"formats.Date", "date"},
                   {"formats.DateTime", "datetime"},
                   {"formats.Uuid", "UUID"}};
    for (size_t i = 0; t->kind == HT_RECORD && i < sizeof natives / sizeof *natives; i++)
        if (strcmp(t->name, natives[i].type) == 0)
            return natives[i].python;
    return t->kind == HT_RECORD && t->origin == HR_NAMED ? py_native_class(t->fields.data[0].type)
                                                         : NULL;
}

const char *py_annotation(PyWriter *w, const HType *t, PyDirection d)
{
    assert(t->kind != HT_FUN);
    t = hir_unboxed(t);
    const char *native = py_native_class(t);
    if (native && d == PY_RESULT)
        return arena_printf(w->py->arena, "_dol.%s", native);
    if (native)
        return arena_printf(w->py->arena, "_dol.%s | %s%s%s", native, py_builtin(w, "str"),
                            json_named(t)->json.decimal ? " | " : "",
                            json_named(t)->json.decimal ? py_builtin(w, "int") : "");
    if (d == PY_ARGUMENT && py_is_scalar(t))
        return py_annotation(w, t->fields.data[0].type, d);
    if (w->py->class_of[t->id])
        return class_reference(w, w->py->class_of[t->id]);
    switch ((int)t->kind) {
    case HT_UNIT: return "None";
    case HT_BOOL: return py_builtin(w, "bool");
    case HT_CHAR:
    case HT_STRING: return py_builtin(w, "str");
    case HT_F32:
    case HT_F64: return py_builtin(w, "float");
    case HT_LIST:
    case HT_SET:
    case HT_MAP: return collection(w, t, d);
    case HT_RECORD: return tuple(w, t, d);
    case HT_VARIANT: return option_or_result(w, t, d);
    default: return py_builtin(w, "int");
    }
}
