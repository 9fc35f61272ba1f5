/* Determines which laws are checked, and after which functions. Used by the evaluator and the back
   ends. */
#include "hir/order.h"

bool hir_law_is_checked(const HLaw *l)
{
    return l->holds && !l->temporal;
}

uint32_t hir_law_quantified(const HSystem *s, const HLaw *l)
{
    uint32_t states = !s ? 0 : l->two_state ? 2 : 1;
    return l->holds->nparams - states;
}

uint32_t hir_checked_laws(const HSystem *s)
{
    uint32_t n = 0;
    for (uint32_t i = 0; i < s->laws.len; i++)
        n += hir_law_is_checked(&s->laws.data[i]);
    return n;
}

HSystem *hir_lawful_state(const HProgram *p, const HType *t)
{
    bool is_state = t->kind == HT_RECORD && t->origin == HR_SYSTEM;
    for (uint32_t i = 0; is_state && i < p->systems.len; i++)
        if (p->systems.data[i]->state == t && hir_checked_laws(p->systems.data[i]))
            return p->systems.data[i];
    return NULL;
}

static bool is_method(const HSystem *s, const HFunc *f)
{
    uint32_t i = 0;
    while (i < s->methods.len && s->methods.data[i] != f)
        i++;
    return i < s->methods.len;
}

HSystem *hir_lawful(const HProgram *p, const HFunc *f)
{
    if (f->kind == HF_SYSTEM && f->locals.data[0]->kind == HL_REF)
        return hir_checked_laws(f->system) ? f->system : NULL;
    HSystem *made = f->kind == HF_FUN ? hir_lawful_state(p, f->result) : NULL;
    return made && is_method(made, f) ? made : NULL;
}
