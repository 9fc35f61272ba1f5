/* Writes functions and methods, and the signatures of host functions. */
#include "emit/python/python.h"

static bool has_receiver(const PyFunc *f)
{
    return f->owner && (f->hir->kind == HF_METHOD || f->hir->kind == HF_SYSTEM);
}

/* Python has no `mut` parameters, so their new values follow the result; see `results` in
   runtime/python/module.c. Only a running system is changed in place. */
static const char *result_annotation(PyWriter *w, const HFunc *f)
{
    Out o = {.arena = w->py->arena};
    uint32_t count = 0;
    for (uint32_t i = 0; i <= f->nparams; i++) {
        const HLocal *param = i ? f->locals.data[i - 1] : NULL;
        bool returned = param ? param->kind == HL_REF && !(i == 1 && f->kind == HF_SYSTEM)
                              : f->result->kind != HT_UNIT;
        if (returned)
            out_printf(&o, "%s%s", count++ ? ", " : "",
                       py_annotation(w, param ? param->type : f->result, PY_RESULT));
    }
    if (count > 1)
        return arena_printf(o.arena, "%s[%s]", py_builtin(w, "tuple"), o.data);
    return count ? o.data : "None";
}

void py_write_function(PyWriter *w, const PyFunc *f)
{
    Arena *a = w->py->arena;
    PyScope locals = {.place = PY_LOCAL};
    PyItems params = {0}, arguments = {0};
    vec_push(a, &arguments, arena_printf(a, "%u", f->row));
    for (uint32_t i = 0; i < f->hir->nparams; i++) {
        const HLocal *l = f->hir->locals.data[i];
        bool receiver = i == 0 && has_receiver(f);
        const char *name = receiver ? "self" : py_claim(w->py, &locals, l->name);
        vec_push(a, &arguments, name);
        if (!receiver)
            name = arena_printf(a, "%s: %s", name, py_annotation(w, l->type, PY_ARGUMENT));
        vec_push(a, &params, name);
    }
    if (f->owner && !has_receiver(f))
        py_line(w, "@%s", py_builtin(w, "staticmethod"));
    py_list(w, arena_printf(a, "def %s(", f->name), params,
            arena_printf(a, ") -> %s:", result_annotation(w, f->hir)));
    w->indent++;
    py_docstring(w, f->hir->doc);
    py_list(w, "return _dol.binding.call(", arguments, ")");
    w->indent--;
}

void py_write_host_method(PyWriter *w, const PyHost *h)
{
    Arena *a = w->py->arena;
    PyScope locals = {.place = PY_LOCAL};
    PyItems params = {0};
    vec_push(a, &params, "self");
    for (uint32_t i = 0; i < h->hir->params.len; i++) {
        const HField *p = &h->hir->params.data[i];
        vec_push(a, &params,
                 arena_printf(a, "%s: %s", py_claim(w->py, &locals, p->name),
                              py_annotation(w, p->type, PY_RESULT)));
    }
    vec_push(a, &params, "/");
    py_list(w, arena_printf(a, "def %s(", h->name), params,
            arena_printf(a, ") -> %s:", py_annotation(w, h->hir->result, PY_ARGUMENT)));
    w->indent++;
    py_docstring(w, h->hir->doc);
    py_line(w, "...");
    w->indent--;
}
