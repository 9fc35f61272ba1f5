#include "eval/constants.h"

#include "eval/eval.h"
#include "hir/lower.h"

static void body(void *later, HFunc *f)
{
    lower_body(later, f);
}

/* Most programs have no errors here, so the first attempt lowers bodies lazily and reports nothing.
   Only if it fails is everything lowered and evaluated again, with diagnostics. */
bool eval_constants(Program *p)
{
    const DiagBag *diags = p->session->diags;
    Lower *later;
    HProgram *hp = lower_constants(p, &later);
    if (!hp)
        return !diags_errors(diags);
    EvalOptions options = {.body = body, .body_user = later};
    if (diags_errors(diags) || eval_const_check(hp, &options, true) || diags_errors(diags))
        return !diags_errors(diags);
    hp = lower_constants(p, NULL);
    return !diags_errors(diags) && eval_const_check(hp, NULL, false);
}
