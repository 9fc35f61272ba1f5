/* Reports properties that are not proved as diagnostics. */
#include "prove/prove.h"

static void add_counterexample(DiagBag *b, Diag *d, const Property *c)
{
    for (uint32_t i = 0; i < c->inputs.len; i++)
        diag_note(b, d, "%s", c->inputs.data[i]);
    for (uint32_t i = 0; i < c->conflict.len; i++)
        diag_peer(b, d, c->conflict.data[i], "because of this condition");
}

static void report(Session *s, const Property *c)
{
    Diag *d;
    switch (c->verdict) {
    case VERDICT_REFUTED: d = diag_add(s->diags, DIAG_REFUTED, c->span, c->text); break;
    case VERDICT_UNKNOWN: d = diag_add(s->diags, DIAG_UNPROVED, c->span, c->text); break;
    case VERDICT_BOUNDED: d = diag_add(s->diags, DIAG_BOUNDED, c->span, c->text); break;
    default: return;
    }
    add_counterexample(s->diags, d, c);
    if (c->reason)
        diag_note(s->diags, d, "%s", c->reason);
    diag_note(s->diags, d, "in `%s`", c->about);
}

void prove_report(Session *s, const Proof *p)
{
    for (uint32_t i = 0; i < p->properties.len; i++)
        report(s, &p->properties.data[i]);
}
