/* Model checks a system to decide the properties that the proofs of individual methods left open.
   Those proofs start from any state that satisfies the laws, so their counterexamples may be
   unreachable. A property is refuted only by a real sequence of calls, starting from a constructor.
   It is proved if the model checker visits all reachable states without finding a violation. */
#include "prove/systems.h"

typedef struct Search {
    Prover *prover;
    HSystem *system;
    Findings findings; /* copies of the unproved findings, updated in place */
    bool *is_settled;  /* indexed by finding: whether the search has proved or refuted it */
} Search;

/* ---- traces ---------------------------------------------------------------------------------- */

/* Returns the index of the finding that the failure refutes, or UINT32_MAX. */
static uint32_t find_refuted(const Search *s, const StatefulFailure *failure)
{
    uint32_t best = UINT32_MAX;
    uint64_t best_rank = UINT64_MAX;
    for (uint32_t i = 0; i < s->findings.len; i++) {
        const Finding *f = &s->findings.data[i];
        uint32_t rank = site_rank_in(f->site, &failure->trap);
        uint64_t total = 2 * (uint64_t)rank + (f->subject != failure->fn);
        if (rank != UINT32_MAX && total < best_rank) {
            best = i;
            best_rank = total;
        }
    }
    return best;
}

static void refute(Search *s, const StatefulFailure *failure)
{
    uint32_t i = find_refuted(s, failure);
    if (i == UINT32_MAX || s->is_settled[i])
        return;
    Property *c = &s->findings.data[i].property;
    s->is_settled[i] = true;
    *c = (Property){VERDICT_REFUTED, .span = c->span, .about = c->about, .text = c->text};
    trace_attach(s->prover, &failure->trace, c);
}

/* ---- searching ------------------------------------------------------------------------------- */

static void show_progress(void *user, const ExploreProgress *now)
{
    Prover *p = user;
    p->progress.states = now->is_last ? 0 : now->states;
    p->progress.depth = now->depth;
    prove_show_progress(p);
}

static bool is_verified(const Exploration *e, const HFunc *f)
{
    for (uint32_t i = 0; i < e->verified.len; i++)
        if (e->verified.data[i] == f)
            return true;
    return false;
}

/* Whether `f` is reachable from a method that the model checker did not try with all possible
   arguments. Such a method may call `f` on a modified copy of the state, and that copy need not be
   a reachable state. */
static bool is_called_unexplored(Search *s, const Exploration *e, const HFunc *f)
{
    Prover *p = s->prover;
    Map reached = {0};
    for (uint32_t i = 0; i < s->system->methods.len; i++) {
        HFunc *m = s->system->methods.data[i];
        if (m->is_pub && m->kind == HF_SYSTEM && m->locals.data[0]->kind != HL_REF &&
            !is_verified(e, m))
            outline_reach(p->outlines, m, p->own, &reached);
    }
    return map_get(&reached, map_key(f));
}

const char *search_scope(Arena *a, const Exploration *e)
{
    const char *all = arena_printf(a, "in all %u reachable states", (unsigned)e->states);
    return e->symmetry ? arena_printf(a, "%s, up to the symmetry of %s", all, e->symmetry) : all;
}

static void check_model(Search *s, Exploration *e)
{
    Prover *p = s->prover;
    const ExploreOptions options = {.source = p->options->source,
                                    .max_states = p->options->max_states,
                                    .is_brief = !s->findings.len && !progress_is_claimed(s->system),
                                    .max_bytes = p->search_bytes,
                                    .jobs = p->options->jobs,
                                    .progress = show_progress,
                                    .progress_user = p};
    explore_system(p->program, s->system, &options, e);
    if (!e->incomplete && system_is_exposed(p, s->system))
        e->incomplete =
            "a generic function or a default argument uses the system's private functions";
    p->is_incomplete |= e->is_out_of_memory;
    for (uint32_t i = 0; i < e->failures.len; i++) {
        const StatefulFailure failure = trace_of_failure(p, s->system, &e->failures.data[i]);
        if (failure.fn)
            refute(s, &failure);
    }
    for (uint32_t i = 0; i < s->findings.len; i++) {
        Property *c = &s->findings.data[i].property;
        const HFunc *f = s->findings.data[i].subject;
        if (s->is_settled[i] || e->incomplete || !is_verified(e, f) ||
            is_called_unexplored(s, e, f))
            continue;
        s->is_settled[i] = true;
        *c = (Property){VERDICT_PROVED, .span = c->span, .about = c->about, .text = c->text};
        c->reason = search_scope(p->arena, e);
    }
}

static bool is_all_settled(const Search *s)
{
    for (uint32_t i = 0; i < s->findings.len; i++)
        if (!s->is_settled[i] && s->findings.data[i].subject->kind == HF_SYSTEM)
            return false;
    return true;
}

/* Runs random sequences of calls: with small numbers to reach deep states, and with large numbers
   to reach overflows. */
static void test_randomly(Search *s)
{
    static const double reaches[] = {1e6, 0x1p100};
    for (size_t i = 0; i < sizeof reaches / sizeof *reaches && !is_all_settled(s); i++) {
        const StatefulOptions options = {
            .seed = i, .calls = STATEFUL_DEFAULT_CALLS, .reach = reaches[i]};
        const StatefulResult *r =
            stateful_search(s->prover->arena, s->prover->program, s->system, &options);
        for (uint32_t k = 0; k < r->failures.len; k++)
            refute(s, &r->failures.data[k]);
    }
}

/* ---- what remains ---------------------------------------------------------------------------- */

const char *search_shortfall(Arena *a, const Exploration *e)
{
    if (!e->states)
        return arena_printf(a, "the reachable states were not explored, because %s", e->incomplete);
    return arena_printf(a,
                        "it holds in the %u state%s visited, up to depth %u, but the search was "
                        "not exhaustive, because %s",
                        (unsigned)e->states, e->states == 1 ? "" : "s", (unsigned)e->depth,
                        e->incomplete);
}

static void explain_unsettled(Search *s, const Exploration *e)
{
    Arena *a = s->prover->arena;
    for (uint32_t i = 0; i < s->findings.len; i++) {
        Property *c = &s->findings.data[i].property;
        if (s->is_settled[i] || s->findings.data[i].subject->kind != HF_SYSTEM)
            continue;
        if (c->verdict == VERDICT_REFUTED) {
            c->verdict = VERDICT_NOT_INDUCTIVE;
            c->test = NULL;
            c->reason = "this state satisfies the laws, but no sequence of calls that reaches it "
                        "was found: if it is unreachable, add a law that excludes it, and otherwise"
                        " add a `requires`";
        }
        if (e->incomplete)
            c->reason = arena_printf(a, "%s; %s", c->reason, search_shortfall(a, e));
        c->is_masked = e->is_cut_short;
    }
}

/* Counts the masked properties in a note of the first refuted one. If there is none, as when the
   failure is in another module, they get their own diagnostics after all. */
static void mention_masked(Prover *p, Findings *all)
{
    Property *refuted = NULL;
    uint32_t masked = 0;
    for (uint32_t i = all->len; i-- > 0;) {
        Property *c = &all->data[i].property;
        refuted = c->verdict == VERDICT_REFUTED && c->trace ? c : refuted;
        masked += c->is_masked;
    }
    for (uint32_t i = 0; !refuted && i < all->len; i++)
        all->data[i].property.is_masked = false;
    if (refuted && masked)
        refuted->reason =
            arena_printf(p->arena, "%u other propert%s open until this is fixed; see --all",
                         (unsigned)masked, masked == 1 ? "y stays" : "ies stay");
}

/* Whether the system has a constructor. Without one, states come from the host, so any state that
   satisfies the laws is possible. */
static bool has_constructor(const HSystem *s)
{
    for (uint32_t i = 0; i < s->methods.len; i++)
        if (is_constructor(s->methods.data[i], s))
            return true;
    return false;
}

/* Whether searching the reachable states could change the finding's verdict. The search is
   pointless if the property is already proved, if the counterexample is a constructor call, or if
   the counterexample reveals a bug in the prover. */
static bool needs_search(const Finding *f)
{
    const Property *c = &f->property;
    return c->verdict != VERDICT_PROVED &&
           (c->verdict != VERDICT_REFUTED || (f->subject->kind == HF_SYSTEM && !c->reason));
}

void prove_system(Prover *p, HSystem *system, const Findings *known, Findings *out)
{
    Search s = {.prover = p, .system = system};
    Exploration e = {.incomplete = "only `dolc prove` explores them"};
    for (uint32_t i = 0; i < known->len; i++)
        if (needs_search(&known->data[i]))
            vec_push(p->own, &s.findings, known->data[i]);
    s.is_settled = ARENA_ARRAY(p->own, bool, s.findings.len + 1);
    if (!has_constructor(system)) {
        e.incomplete = "the system has no public constructor";
        s.findings.len = 0;
    } else if (p->options->skip_search) {
        p->is_incomplete = true;
    } else {
        check_model(&s, &e);
        test_randomly(&s);
    }
    explain_unsettled(&s, &e);
    *out = s.findings;
    progress_findings(p, system, &e, out);
    mention_masked(p, out);
}
