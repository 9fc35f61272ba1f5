/* Names the declarations that the proof has not examined, so that exit code 0 hides nothing. */
#include "prove/inner.h"

static void omit(Prover *p, Findings *out, Span at, const char *about, const char *text,
                 const char *reason)
{
    Property *c = &finding_add(p, out, VERDICT_UNKNOWN, at, about, text)->property;
    c->remark = REMARK_NOT_EXAMINED;
    c->reason = reason;
}

static void omit_if_temporal(Prover *p, const HLaw *l, const char *about, Findings *out)
{
    if (l->temporal)
        omit(p, out, l->span, about, arena_printf(p->arena, "the law `%s`", l->name),
             "temporal laws are documentation: they are neither proved nor checked at run time");
}

static bool is_in_requested_module(const Program *source, Span at)
{
    const SourceFile *file = sources_find(&source->session->sources, at.lo);
    for (uint32_t i = 0; i < source->modules.len; i++) {
        const Module *m = source->modules.data[i];
        if (m->requested && m->unit && m->unit->file == file)
            return true;
    }
    return false;
}

static void find_temporal_laws(Prover *p, Findings *out)
{
    const HProgram *hir = p->program;
    for (uint32_t i = 0; i < hir->systems.len; i++) {
        const HSystem *s = hir->systems.data[i];
        for (uint32_t k = 0; k < s->laws.len && hir_is_requested(hir, s->module); k++)
            omit_if_temporal(p, &s->laws.data[k], s->name, out);
    }
    for (uint32_t i = 0; i < hir->laws.len; i++)
        if (is_in_requested_module(p->options->source, hir->laws.data[i].span))
            omit_if_temporal(p, &hir->laws.data[i], hir->laws.data[i].name, out);
}

/* A generic function exists in the HIR only for the type arguments that the program uses. */
static void find_generic_functions(Prover *p, Findings *out)
{
    const Program *source = p->options->source;
    Map lowered = {0};
    for (uint32_t i = 0; i < p->program->funcs.len; i++)
        map_put(p->own, &lowered, p->program->funcs.data[i]->span.lo, p);
    for (uint32_t i = 0; i < source->all_funs.len; i++) {
        const Def *d = source->all_funs.data[i];
        bool is_used = map_get(&lowered, d->span.lo);
        if (!d->module->requested || !d->fun->tparams.len || !(d->fun->effects & EFF_TRAPS) ||
            (is_used && !d->is_pub))
            continue;
        const char *text = arena_printf(p->arena, "the generic function `%s`%s", d->name->text,
                                        is_used ? ", for other type arguments" : "");
        omit(p, out, d->span, arena_printf(p->arena, "%s.%s", d->module->name->text, d->name->text),
             text,
             "a generic function is verified only for the type arguments with which the "
             "program calls it");
    }
}

/* Constants are evaluated by the compiler, and a trap in a law violates that law. */
static bool examines_callees(const HProgram *p, const HFunc *f)
{
    return is_subject(p, f) ? is_entry_point(f)
                            : f->kind == HF_CONSTRAINT || f->kind == HF_LAW ||
                                  (f->kind == HF_CONST && !f->result->has_fun);
}

static bool defers_own_site(const Outline *of)
{
    for (uint32_t i = 0; i < of->deferred.len; i++)
        if (of->deferred.data[i]->fn == of->fn)
            return true;
    return false;
}

static void find_uncalled_functions(Prover *p, Findings *out)
{
    const HProgram *hir = p->program;
    Map reached = {0};
    for (uint32_t i = 0; i < hir->funcs.len; i++)
        if (examines_callees(hir, hir->funcs.data[i]))
            outline_reach(p->outlines, hir->funcs.data[i], p->own, &reached);
    for (uint32_t i = 0; i < hir->funcs.len; i++) {
        HFunc *f = hir->funcs.data[i];
        if (is_subject(hir, f) && !map_get(&reached, map_key(f)) &&
            defers_own_site(outline_of(p->outlines, f)))
            omit(p, out, f->span, f->name,
                 f->kind == HF_CLOSURE
                     ? "this closure"
                     : arena_printf(p->arena, "the private function `%s`", f->name),
                 "it is not proved for all arguments, so it must be verified where it is "
                 "called, but no public function calls it");
    }
}

void find_omissions(Prover *p, Findings *out)
{
    find_temporal_laws(p, out);
    find_generic_functions(p, out);
    find_uncalled_functions(p, out);
}
