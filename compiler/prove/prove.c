#include "prove/inner.h"

#include "util/process.h"
#include "util/stack.h"

#include <assert.h>
#include <string.h>

const char *verdict_name(Verdict v)
{
    static const char *const names[VERDICT_COUNT] = {"proved", "bounded", "unknown",
                                                     "not inductive", "refuted"};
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

void proof_add(Arena *a, Proof *to, const Property *c)
{
    if (c->remark) {
        vec_push(a, &to->remarks, *c);
    } else {
        vec_push(a, &to->properties, *c);
        to->count[c->verdict]++;
    }
}

Finding *finding_add(Prover *p, Findings *to, Verdict v, Span span, const char *about,
                     const char *text)
{
    vec_push(p->own, to,
             ((Finding){.property = {.verdict = v, .span = span, .about = about, .text = text}}));
    return &to->data[to->len - 1];
}

void prove_show_progress(const Prover *p)
{
    if (p->options->progress)
        p->options->progress(p->options->progress_user, &p->progress);
}

/* ---- units ----------------------------------------------------------------------------------- */

/* A gene, a function or a system. Its findings are computed and cached together. */
typedef struct Unit {
    HType *gene; /* exactly one of these three is set */
    HFunc *fn;
    HSystem *system;
    const char *name, *module;
    uint32_t anchor;
    Cache *cache; /* NULL if the findings must not be cached */
    Digest key;
    bool is_changed; /* the findings differ from those in the cache */
    Findings findings;
    bool is_started;
    uint32_t rank;              /* a function's position in the order of the proofs */
    uint32_t blockers;          /* how often it occurs in `blocked` of unfinished units */
    VEC(struct Unit *) blocked; /* the units that must not start before this one has finished */
} Unit;
typedef VEC(Unit *) Units;

typedef struct Campaign {
    Prover prover;
    Proof *proof;
    Map caches; /* HModule -> Cache */
    Units genes, systems;
    Unit **functions; /* indexed by HFunc.id; NULL for a function that is not verified on its own */
    ProcessWorker workers[PROCESS_MAX_WORKERS];
    Unit *tasks[PROCESS_MAX_WORKERS]; /* the unit of each worker */
    uint32_t running;                 /* the number of workers */
} Campaign;

static Cache *cache_of(Campaign *c, const char *module)
{
    Prover *p = &c->prover;
    for (uint32_t i = 0; p->options->cache && i < p->program->modules.len; i++) {
        const HModule *m = p->program->modules.data[i];
        if (strcmp(m->name, module) != 0)
            continue;
        if (!map_get(&c->caches, map_key(m)))
            map_put(p->own, &c->caches, map_key(m), cache_open(p->own, p->options->cache, module));
        return map_get(&c->caches, map_key(m));
    }
    return NULL;
}

static Digest key_of(Prover *p, const Unit *u)
{
    Sha256 key = sha256_start();
    sha256_add(&key, u->gene ? "g" : u->fn ? "f" : system_is_exposed(p, u->system) ? "e" : "s", 1);
    cache_key_options(&key, p->options);
    if (u->gene)
        content_of_type(p->contents, u->gene, &key);
    else if (u->fn)
        content_of_function(p->contents, u->fn, &key);
    else
        content_of_system(p->contents, u->system, p->options->source, &key);
    return sha256_finish(&key);
}

static Findings findings_of_methods(Campaign *c, const HSystem *s)
{
    Findings all = {0};
    for (uint32_t i = 0; i < s->methods.len; i++) {
        const Unit *u = c->functions[s->methods.data[i]->id];
        for (uint32_t k = 0; u && is_entry_point(u->fn) && k < u->findings.len; k++)
            if (u->findings.data[k].site)
                vec_push(c->prover.own, &all, u->findings.data[k]);
    }
    return all;
}

/* Returns whether the findings are final. */
static bool prove_unit(Campaign *c, Unit *u)
{
    Prover *p = &c->prover;
    /* Nothing may carry over from the previous unit, which depends on the number of jobs. */
    p->is_incomplete = p->by_solver = false;
    p->solver_failures = 0;
    if (u->gene) {
        prove_gene(p, u->gene, &u->findings);
    } else if (u->fn) {
        prove_function(p, u->fn, &u->findings);
    } else {
        const Findings known = findings_of_methods(c, u->system);
        prove_system(p, u->system, &known, &u->findings);
    }
    return !p->is_incomplete && !session_cancelled(p->program->session);
}

/* Makes the result of a function's proof available to the proofs of its callers. */
static void finish_function(Prover *p, const Unit *u)
{
    Outline *of = outline_of(p->outlines, u->fn);
    for (uint32_t i = 0; i < u->findings.len; i++) {
        const Finding *f = &u->findings.data[i];
        of->terminates = of->terminates || f->property.remark == REMARK_TERMINATES;
        bool is_open = !f->is_deferred && f->property.verdict != VERDICT_PROVED;
        of->has_open_obligation = of->has_open_obligation || is_open;
        if (f->is_deferred)
            vec_push(p->own, &of->deferred, f->site);
        else if (is_open)
            map_put(p->own, &p->open_sites, map_key(f->site ? f->site : of->sites.all.data[0]), p);
    }
    of->progress = PROOF_FINISHED;
}

static Unit *new_unit(Prover *p, Unit u)
{
    Unit *copy = ARENA_NEW(p->own, Unit);
    *copy = u;
    p->progress.total++;
    return copy;
}

static void list_units(Campaign *c)
{
    Prover *p = &c->prover;
    const HProgram *hir = p->program;
    c->functions = ARENA_ARRAY(p->own, Unit *, hir->funcs.len);
    for (uint32_t i = 0; i < hir->types.len; i++) {
        HType *t = hir->types.data[i];
        if (t->constraints.len && *t->module && hir_is_requested(hir, t->module) &&
            !sources_is_derived(&hir->session->sources, t->span))
            vec_push(
                p->own, &c->genes,
                new_unit(
                    p,
                    (Unit){.gene = t, .name = t->name, .module = t->module, .anchor = t->span.lo}));
    }
    for (uint32_t i = 0; i < hir->funcs.len; i++) {
        HFunc *f = hir->funcs.data[i];
        if (is_subject(hir, f))
            c->functions[i] = new_unit(
                p, (Unit){.fn = f, .name = f->name, .module = f->module, .anchor = f->span.lo});
    }
    for (uint32_t i = 0; i < hir->systems.len; i++) {
        HSystem *s = hir->systems.data[i];
        if (hir_is_requested(hir, s->module))
            vec_push(p->own, &c->systems,
                     new_unit(p, (Unit){.system = s,
                                        .name = s->name,
                                        .module = s->module,
                                        .anchor = s->state->span.lo}));
    }
}

/* ---- scheduling ------------------------------------------------------------------------------ */

static void finish_unit(Campaign *c, const Unit *u)
{
    if (u->fn)
        finish_function(&c->prover, u);
    for (uint32_t i = 0; i < u->blocked.len; i++)
        u->blocked.data[i]->blockers--;
}

static void accept_findings(Campaign *c, Unit *u, bool is_final)
{
    u->is_changed = is_final;
    c->proof->is_final = c->proof->is_final && is_final;
    finish_unit(c, u);
}

/* Runs in a worker. The answer is one byte that says whether the findings are final, followed by
   the findings. */
static void prove_in_worker(void *user, Out *answer)
{
    Campaign *c = user;
    Unit *u = c->tasks[c->running];
    out_char(answer, prove_unit(c, u) ? 'y' : 'n');
    findings_write(answer, &u->findings, u->anchor);
}

/* Takes the findings from the cache, or starts a worker, or else proves the unit right here. */
static void start_unit(Campaign *c, Unit *u)
{
    Prover *p = &c->prover;
    u->is_started = true;
    if (u->fn)
        outline_of(p->outlines, u->fn)->progress = PROOF_RUNNING;
    p->progress.name = u->name;
    p->progress.done++;
    u->cache = cache_of(c, u->module);
    if (u->cache)
        u->key = key_of(p, u);
    if (session_cancelled(p->program->session) ||
        (u->cache && cache_find(u->cache, p, &u->key, u->anchor, &u->findings))) {
        finish_unit(c, u);
        return;
    }
    prove_show_progress(p);
    c->tasks[c->running] = u;
    if (p->options->jobs > 1 && process_fork(&c->workers[c->running], prove_in_worker, c))
        c->running++;
    else
        accept_findings(c, u, prove_unit(c, u));
}

static void join_worker(Campaign *c)
{
    Out answer = {0};
    uint32_t i = 0;
    bool is_complete = process_join(c->workers, c->running--, &i, &answer) && answer.len;
    Unit *u = c->tasks[i];
    c->tasks[i] = c->tasks[c->running];
    c->workers[i] = c->workers[c->running];
    if (is_complete) {
        findings_read(&c->prover, answer.data + 1, answer.len - 1, u->anchor, &u->findings);
        accept_findings(c, u, answer.data[0] == 'y');
    } else {
        c->proof->lost = u->name;
    }
    out_free(&answer);
}

/* A unit may block only later ones, so none is left when the last worker has finished. */
static void prove_units(Campaign *c, Units units)
{
    uint32_t jobs = c->prover.options->jobs ? c->prover.options->jobs : 1;
    assert(jobs <= PROCESS_MAX_WORKERS);
    for (;;) {
        for (uint32_t i = 0; i < units.len && c->running < jobs && !c->proof->lost; i++)
            if (!units.data[i]->is_started && !units.data[i]->blockers)
                start_unit(c, units.data[i]);
        if (!c->running)
            return;
        join_worker(c);
    }
}

/* Makes two functions keep their order if either depends on the other. Each proof then sees the
   same finished and unfinished proofs as with one job, even within a cycle. */
static void add_blockers(Campaign *c, Unit *u)
{
    const Functions needed = content_dependencies(c->prover.contents, u->fn);
    for (uint32_t i = 0; i < needed.len; i++) {
        Unit *other = c->functions[needed.data[i]->id];
        if (!other || other == u)
            continue;
        Unit *first = other->rank < u->rank ? other : u, *second = first == u ? other : u;
        vec_push(c->prover.own, &first->blocked, second);
        second->blockers++;
    }
}

/* Callees are proved before their callers, because a caller's proof needs to know which of the
   callee's trap sites were proved and which were deferred. */
static Units functions_in_order(Campaign *c)
{
    Prover *p = &c->prover;
    const Functions order = content_in_order(p->contents);
    Units units = {0};
    for (uint32_t i = 0; i < order.len; i++) {
        /* The weights within a cycle depend on which is computed first, so fix them here. */
        outline_weight(p->outlines, order.data[i]);
        Unit *u = c->functions[order.data[i]->id];
        if (!u)
            continue;
        u->rank = i;
        vec_push(p->own, &units, u);
    }
    for (uint32_t i = 0; p->options->jobs > 1 && i < units.len; i++)
        add_blockers(c, units.data[i]);
    return units;
}

/* ---- from findings to properties ------------------------------------------------------------- */

typedef struct Collector {
    Campaign *campaign;
    VEC(const Finding *) findings; /* one for each property */
    Map index_of;                  /* maps a Site to 1 + its index in `findings` */
} Collector;

/* Returns the model checker's updated version of the finding `own`, or `own` itself if there is
   none. */
static const Finding *after_search(const Campaign *c, const Finding *own)
{
    for (uint32_t i = 0; own->site && i < c->systems.len; i++) {
        Unit *u = c->systems.data[i];
        for (uint32_t k = 0; k < u->findings.len; k++)
            if (u->findings.data[k].site == own->site &&
                u->findings.data[k].subject == own->subject)
                return &u->findings.data[k];
    }
    return own;
}

/* Merges the findings of a unit into `all`. A trap site may have been checked in the proofs of
   several functions. It is reported once, with the worst of those verdicts. */
static void collect(Collector *all, Unit *u)
{
    Prover *p = &all->campaign->prover;
    for (uint32_t i = 0; u && i < u->findings.len; i++) {
        const Finding *f = after_search(all->campaign, &u->findings.data[i]);
        if (u->system && f->site) /* it was collected with its function */
            continue;
        uintptr_t known = f->site ? (uintptr_t)map_get(&all->index_of, map_key(f->site)) : 0;
        if (f->property.remark) {
            proof_add(p->arena, all->campaign->proof, &f->property);
        } else if (!f->is_deferred && !known) {
            vec_push(p->own, &all->findings, f);
            map_put(p->own, &all->index_of, map_key(f->site), (void *)(uintptr_t)all->findings.len);
        } else if (!f->is_deferred &&
                   f->property.verdict > all->findings.data[known - 1]->property.verdict) {
            all->findings.data[known - 1] = f;
        }
    }
}

static void add_property(Prover *p, Proof *proof, const Finding *f)
{
    Property c = f->property;
    c.caller = f->site && f->subject != f->site->fn && c.verdict != VERDICT_PROVED
                   ? f->subject->name
                   : NULL;
    c.span = sources_origin(&p->program->session->sources, c.span);
    proof_add(p->arena, proof, &c);
}

static void make_proof(Campaign *c)
{
    Prover *p = &c->prover;
    Collector all = {.campaign = c};
    Unit omissions = {0};
    for (uint32_t i = 0; i < c->genes.len; i++)
        collect(&all, c->genes.data[i]);
    for (uint32_t i = 0; i < p->program->funcs.len; i++)
        collect(&all, c->functions[i]);
    for (uint32_t i = 0; i < c->systems.len; i++)
        collect(&all, c->systems.data[i]);
    find_omissions(p, &omissions.findings);
    collect(&all, &omissions);
    for (uint32_t i = 0; i < all.findings.len; i++)
        add_property(p, c->proof, all.findings.data[i]);
}

/* ---- the whole program ----------------------------------------------------------------------- */

static void store(const Unit *u)
{
    if (u && u->cache && u->is_changed)
        cache_add(u->cache, &u->key, u->anchor, &u->findings);
}

static void store_all(Campaign *c)
{
    enum { MAX_RECORDS = 20000 }; /* per module */
    for (uint32_t i = 0; i < c->genes.len; i++)
        store(c->genes.data[i]);
    for (uint32_t i = 0; i < c->prover.program->funcs.len; i++)
        store(c->functions[i]);
    for (uint32_t i = 0; i < c->systems.len; i++)
        store(c->systems.data[i]);
    for (uint32_t i = 0; i < c->caches.len; i++)
        cache_close(c->caches.entries[i].value, MAX_RECORDS);
}

static void prove_all(void *user)
{
    Campaign *c = user;
    Prover *p = &c->prover;
    find_exposed_functions(p);
    list_units(c);
    prove_units(c, functions_in_order(c));
    prove_units(c, c->genes);
    uint32_t at_once = p->options->jobs < c->systems.len ? p->options->jobs : c->systems.len;
    p->search_bytes = process_memory() / 2 / (at_once ? at_once : 1);
    prove_units(c, c->systems);
    /* A system's findings depend on those of its methods, which the cache key does not cover. They
       are therefore cached only if all findings are final. */
    for (uint32_t i = 0; i < c->systems.len && !c->proof->is_final; i++)
        c->systems.data[i]->is_changed = false;
    p->progress.name = NULL;
    prove_show_progress(p);
    if (c->proof->lost || session_cancelled(p->program->session))
        c->proof->is_final = false;
    else
        make_proof(c);
    store_all(c);
}

void prove_program(HProgram *p, const ProveOptions *o, Proof *out)
{
    enum { UNROLL = 3 };
    EvalOptions limits = {.steps = 1000000};
    Campaign c = {.proof = out,
                  .prover = {.program = p,
                             .options = o,
                             .arena = p->session->arena,
                             .own = arena_new(0, NULL, NULL),
                             .unroll = o->unroll ? o->unroll : UNROLL,
                             .eval = eval_new(p, &limits)}};
    assert(o->source && o->source->want_refs);
    c.prover.outlines = outlines_new(p, c.prover.own);
    c.prover.contents = contents_new(c.prover.outlines, c.prover.own);
    *out = (Proof){.is_final = true};
    on_large_stack(prove_all, &c);
    arena_free(c.prover.own);
    eval_free(c.prover.eval);
}
