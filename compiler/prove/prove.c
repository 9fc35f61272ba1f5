#include "prove/inner.h"

#include "util/stack.h"

#include <assert.h>
#include <string.h>

const char *verdict_name(Verdict v)
{
    static const char *const names[VERDICT_COUNT] = {"proved", "bounded", "unknown", "refuted"};
    assert(v < VERDICT_COUNT);
    return names[v];
}

Verdict proof_verdict(const Proof *p)
{
    Verdict v = VERDICT_REFUTED;
    while (v > VERDICT_PROVED && !p->count[v])
        v--;
    return v;
}

Verdict proof_within(const Proof *p, Span span)
{
    Verdict worst = VERDICT_COUNT;
    for (uint32_t i = 0; i < p->properties.len; i++) {
        const Property *c = &p->properties.data[i];
        if (span.lo <= c->span.lo && c->span.hi <= span.hi &&
            (worst == VERDICT_COUNT || c->verdict > worst))
            worst = c->verdict;
    }
    return worst;
}

bool property_is_unconfirmed(const Property *c)
{
    return c->verdict == VERDICT_REFUTED && c->call.function && !c->call.is_confirmed;
}

void proof_set_verdict(Proof *p, Property *c, Verdict v)
{
    p->count[c->verdict]--;
    p->count[v]++;
    c->verdict = v;
}

Property *property_add(Prover *p, Verdict v, Span span, const char *about, const char *text)
{
    Property c = {.verdict = v, .span = span, .about = about, .text = text};
    vec_push(p->arena, &p->proof->properties, c);
    p->proof->count[v]++;
    return &p->proof->properties.data[p->proof->properties.len - 1];
}

static bool is_requested(const HProgram *p, const char *module)
{
    for (uint32_t i = 0; i < p->modules.len; i++)
        if (p->modules.data[i]->requested && strcmp(p->modules.data[i]->name, module) == 0)
            return true;
    return false;
}

bool is_subject(const HProgram *p, const HFunc *f)
{
    bool is_kind =
        f->kind == HF_FUN || f->kind == HF_METHOD || f->kind == HF_SYSTEM || f->kind == HF_CLOSURE;
    return is_kind && is_requested(p, f->module);
}

/* ---- proving, with the cache ----------------------------------------------------------------- */

static Cache *cache_of(Prover *p, const char *module)
{
    Fingerprint name = {0, 0};
    if (!p->options->cache)
        return NULL;
    fingerprint_add(&name, module, strlen(module));
    Cache *c = map_get(&p->caches, name.a);
    if (!c) {
        c = cache_open(p->own, p->options->cache, module);
        map_put(p->own, &p->caches, name.a, c);
    }
    return c;
}

/* Verifies the gene `t` or the function `f`, unless it is cached. Exactly one is non-NULL. */
static void prove_one(Prover *p, HType *t, HFunc *f)
{
    Cache *c = cache_of(p, t ? t->module : f->module);
    uint32_t first = p->proof->properties.len, anchor = t ? t->span.lo : f->span.lo;
    const uint32_t options[] = {t ? 1 : 0, p->unroll, p->options->trials};
    Fingerprint fingerprint = {0, 0};
    if (c) {
        fingerprint = t ? content_of_type(p->contents, t) : content_of_function(p->contents, f);
        fingerprint_add(&fingerprint, options, sizeof options);
    }
    bool found = c && cache_find(c, p, fingerprint, anchor);
    p->solver_unavailable = false;
    if (t && !found)
        prove_gene(p, t);
    else if (!found)
        prove_function(p, f);
    p->proof->is_final = p->proof->is_final && !p->solver_unavailable;
    bool open = !found;
    for (uint32_t i = first; i < p->proof->properties.len; i++)
        open = open || property_is_unconfirmed(&p->proof->properties.data[i]);
    const Finding new = {c, fingerprint, anchor, first, p->proof->properties.len - first};
    if (c && open && !p->solver_unavailable)
        vec_push(p->own, &p->findings, new);
}

static void store_findings(Prover *p)
{
    enum { MAX_RECORDS = 20000 }; /* per module */
    for (uint32_t i = 0; i < p->findings.len; i++) {
        const Finding *f = &p->findings.data[i];
        const Property *properties = f->count ? &p->proof->properties.data[f->first] : NULL;
        cache_add(f->cache, f->fingerprint, f->anchor, properties, f->count);
    }
    for (uint32_t i = 0; i < p->caches.len; i++)
        cache_close(p->caches.entries[i].value, MAX_RECORDS);
}

static void prove_all(void *user)
{
    Prover *p = user;
    const Session *s = p->program->session;
    uint32_t types = p->program->types.len, funcs = p->program->funcs.len;
    for (uint32_t i = 0; i < types && !session_cancelled(s); i++) {
        HType *t = p->program->types.data[i];
        if (t->constraints.len && is_requested(p->program, t->module))
            prove_one(p, t, NULL);
    }
    for (uint32_t i = 0; i < funcs && !session_cancelled(s); i++)
        if (is_subject(p->program, p->program->funcs.data[i]))
            prove_one(p, NULL, p->program->funcs.data[i]);
    p->proof->is_final = p->proof->is_final && !session_cancelled(s);
    if (p->options->confirm && !session_cancelled(s))
        p->options->confirm(p->options->confirm_user, p->proof);
    store_findings(p);
}

void prove_program(HProgram *p, const ProveOptions *o, Proof *out)
{
    enum { UNROLL = 3 };
    EvalOptions limits = {.steps = 1000000};
    Prover prover = {.program = p,
                     .options = o,
                     .arena = p->session->arena,
                     .proof = out,
                     .own = arena_new(0, NULL, NULL),
                     .unroll = o->unroll ? o->unroll : UNROLL,
                     .eval = eval_new(p, &limits)};
    prover.contents = contents_new(p, prover.own);
    *out = (Proof){.is_final = true};
    on_large_stack(prove_all, &prover);
    arena_free(prover.own);
    eval_free(prover.eval);
}
