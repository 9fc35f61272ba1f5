/* Declares the constants, functions and methods of a crate. Each function passes its arguments to
   a `Call` (runtime/rust/dol/call.rs). */
#include "emit/rust/rust.h"

#include <math.h>
#include <string.h>

/* ---- constants ---- */

static void float_literal(Rust *r, const HExpr *e)
{
    double value;
    memcpy(&value, &e->bits, sizeof value);
    if (!isfinite(value))
        rust_put(r, "%s::%s", rust_type(r, e->type),
                 isnan(value) ? "NAN"
                 : value > 0  ? "INFINITY"
                              : "NEG_INFINITY");
    else if (e->type->kind == HT_F32)
        out_f32(&r->out, (float)value);
    else
        out_f64(&r->out, value);
}

static void scalar_literal(Rust *r, const HExpr *e)
{
    HTypeKind kind = e->type->kind;
    if (kind == HT_UNIT)
        rust_put(r, "()");
    else if (kind == HT_BOOL)
        rust_put(r, e->bits ? "true" : "false");
    else if (kind == HT_CHAR)
        rust_put(r, "'\\u{%x}'", (unsigned)e->bits);
    else if (kind <= HT_I64)
        out_i64(&r->out, (int64_t)e->bits);
    else if (kind <= HT_U64)
        out_u64(&r->out, e->bits);
    else
        float_literal(r, e);
}

static void constant(Rust *r, const RustConstant *c, uint32_t index)
{
    const HExpr *value = c->hir->value;
    const char *type = rust_type(r, c->hir->type);
    rust_put(r, "\n");
    rust_doc(r, "///", c->hir->doc);
    if (value->kind == HX_CONST) {
        rust_put(r, "pub const %s: %s = ", c->name, type);
        scalar_literal(r, value);
    } else if (value->kind == HX_STRING) {
        rust_put(r, "pub const %s: &str = ", c->name);
        rust_string(r, value->str.text, value->str.len);
    } else {
        rust_put(r,
                 "pub static %s: ::std::sync::LazyLock<%s> =\n"
                 "    ::std::sync::LazyLock::new(|| unsafe { crate::dol::constant(%u) })",
                 c->name, type, index);
    }
    rust_put(r, ";\n");
}

void rust_declare_constants(Rust *r)
{
    for (uint32_t i = 0; i < r->constants.len; i++)
        if (r->constants.data[i].module == r->here)
            constant(r, &r->constants.data[i], i);
}

/* ---- functions ---- */

typedef struct Signature {
    VEC(const char *) parameters;
    VEC(const char *) steps; /* the methods of `Call` that pass them */
    RustScope names;
} Signature;

static void pass(Rust *r, Signature *s, const char *parameter, const char *step)
{
    vec_push(r->arena, &s->parameters, parameter);
    if (step)
        vec_push(r->arena, &s->steps, step);
}

static bool calls_host(const HFunc *f)
{
    return f->effects & (HEFF_HOST | HEFF_EMITS);
}

static void receiver(Rust *r, Signature *s, const HFunc *f)
{
    bool changes = f->locals.data[0]->kind == HL_REF;
    /* An exclusive borrow keeps a host function from calling the system that is waiting for it. */
    if (f->kind == HF_SYSTEM)
        pass(r, s, changes || calls_host(f) ? "&mut self" : "&self", NULL);
    else
        pass(r, s, changes ? "&mut self" : "&self", changes ? "arg_mut(self)" : "arg(self)");
}

static const char *borrowed(Rust *r, const HType *t)
{
    if (t->kind == HT_LIST)
        return arena_printf(r->arena, "[%s]", rust_type(r, t->elem));
    return t->kind == HT_STRING ? "str" : rust_type(r, t);
}

static void parameter(Rust *r, Signature *s, const HLocal *l)
{
    Arena *a = r->arena;
    const char *name = rust_claim(r, &s->names, l->name, RUST_SNAKE);
    if (l->kind == HL_REF)
        pass(r, s, arena_printf(a, "%s: &mut %s", name, rust_type(r, l->type)),
             arena_printf(a, "arg_mut(%s)", name));
    else if (rust_is_copy(l->type))
        pass(r, s, arena_printf(a, "%s: %s", name, rust_type(r, l->type)),
             arena_printf(a, "arg(&%s)", name));
    else
        pass(r, s, arena_printf(a, "%s: &%s", name, borrowed(r, l->type)),
             arena_printf(a, "arg(%s)", name));
}

static Signature signature(Rust *r, const RustFunction *f)
{
    const HFunc *hir = f->hir;
    Signature s = {0};
    uint32_t first = f->owner && (hir->kind == HF_METHOD || hir->kind == HF_SYSTEM);
    if (first)
        receiver(r, &s, hir);
    if (calls_host(hir)) {
        rust_reserve(r, &s.names, "host");
        pass(r, &s, "host: &mut dyn crate::dol::Host", "host(host)");
    }
    for (uint32_t i = first; i < hir->nparams; i++)
        parameter(r, &s, hir->locals.data[i]);
    return s;
}

/* The result of a function, and the expression that turns the result of its call into that. */
typedef struct Outcome {
    const char *type;
    const char *conversion; /* of the variable `made`; NULL if there is none */
} Outcome;

/* A `provides` function of a system that returns the state, also in an Option or a Result, starts
   the system. */
static Outcome outcome(Rust *r, const RustFunction *f)
{
    const HType *t = f->hir->result;
    Outcome plain = {rust_type(r, t), NULL};
    if (!f->owner || !rust_info(r, f->owner)->system || f->hir->kind != HF_FUN)
        return plain;
    if (t == f->owner)
        return (Outcome){"Self", "Self::from_state(&made)"};
    if (t->kind != HT_VARIANT || t->variant_origin == HV_ENUM)
        return plain;
    bool option = t->variant_origin == HV_OPTION;
    if (t->cases.data[option].fields.data[0].type != f->owner)
        return plain;
    if (option)
        return (Outcome){"Option<Self>", "made.as_ref().map(Self::from_state).transpose()"};
    const char *error = rust_type(r, t->cases.data[1].fields.data[0].type);
    return (Outcome){arena_printf(r->arena, "Result<Self, %s>", error),
                     "made.map_or_else(|e| Ok(Err(e)), |state| Self::from_state(&state).map(Ok))"};
}

static void function(Rust *r, const RustFunction *f, const char *indent)
{
    Signature s = signature(r, f);
    Outcome out = outcome(r, f);
    rust_doc(r, arena_printf(r->arena, "%s///", indent), f->hir->doc);
    rust_put(r, "%spub fn %s", indent, f->name);
    rust_parameters(r, s.parameters.data, s.parameters.len, indent);
    rust_put(r, " -> Result<%s, crate::dol::Trap> {\n%s    ", out.type, indent);
    if (out.conversion)
        rust_put(r, "let made: %s = ", rust_type(r, f->hir->result));
    rust_put(r, "unsafe { crate::dol::Call::new(%u)", f->row);
    for (uint32_t i = 0; i < s.steps.len; i++)
        rust_put(r, ".%s", s.steps.data[i]);
    rust_put(r, f->hir->kind == HF_SYSTEM ? ".run_on(&self.0) }" : ".run() }");
    if (out.conversion)
        rust_put(r, "?;\n%s    %s", indent, out.conversion);
    rust_put(r, "\n%s}\n", indent);
}

void rust_declare_functions(Rust *r)
{
    for (uint32_t i = 0; i < r->functions.len; i++) {
        if (r->functions.data[i].module != r->here)
            continue;
        rust_put(r, "\n");
        function(r, &r->functions.data[i], "");
    }
}

void rust_declare_methods(Rust *r, const HType *t)
{
    const RustType *info = rust_info(r, t);
    bool some = false;
    for (uint32_t i = 0; i < r->functions.len; i++) {
        if (r->functions.data[i].owner != t)
            continue;
        if (!some)
            rust_put(r, "\nimpl %s {", info->system ? info->system : info->name);
        some = true;
        rust_put(r, "\n");
        function(r, &r->functions.data[i], "    ");
    }
    if (some)
        rust_put(r, "}\n");
}
