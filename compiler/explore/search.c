/* The breadth-first search. */
#include "explore/explore.h"

#include "explore/executor.h"
#include "explore/states.h"

#include "util/stack.h"

#include <assert.h>

/* Amounts of work, in the units of Executor.work. */
enum {
    DEFAULT_WORK = 150000000,
    /* The work budgets for a search that cannot be exhaustive, and so can only find bugs. Such a
       search starts with SHALLOW_WORK. If it reaches PROMISING_DEPTH within that budget, the budget
       rises to INCOMPLETE_WORK. If it does not, each state has so many successors that random
       testing is more effective. */
    SHALLOW_WORK = 1500000,
    INCOMPLETE_WORK = 8000000,
    /* After the first failure, the search does this much more work to look for other failures. */
    AFTER_FAILURE_WORK = 500000,
    /* The cost of compiling is about COMPILE_WORK plus COMPILE_FUNCTION_WORK per function. */
    COMPILE_WORK = 2000000,
    COMPILE_FUNCTION_WORK = 3000,
    NEW_STATE_WORK = 24,
    PROGRESS_WORK = 10000000 /* between two reports of progress */
};

enum { PROMISING_DEPTH = 4 };

typedef struct Search {
    const ExploreOptions *options;
    Exploration *out;
    Model model;
    Executor executor;
    Arguments arguments;
    StateSet states;
    uint32_t expanded; /* number of states expanded so far; states are expanded in index order */
    uint32_t depth;    /* depth of the state that is being expanded */
    /* Thresholds for the work done so far: when to stop the search, when to compile the methods,
       and when to report progress next. */
    uint64_t stop_at, compile_at, report_at;
    const char *stopped; /* why the search ends early, or NULL */
} Search;

/* ---- failures ---- */

static const char *copy_text(Arena *a, const char *text)
{
    return text ? arena_strndup(a, text, strlen(text)) : NULL;
}

static EvalTrap copy_trap(Arena *a, const EvalTrap *t)
{
    EvalTrap copy = *t;
    memset(&copy.values, 0, sizeof copy.values);
    memset(&copy.violations, 0, sizeof copy.violations);
    copy.at = copy_text(a, t->at);
    copy.message = t->message ? arena_strndup(a, t->message, t->message_len) : NULL;
    for (uint32_t i = 0; i < t->values.len; i++)
        vec_push(a, &copy.values, copy_text(a, t->values.data[i]));
    for (uint32_t i = 0; i < t->violations.len; i++)
        vec_push(a, &copy.violations, copy_text(a, t->violations.data[i]));
    for (uint32_t i = 0; i < 2; i++)
        copy.compared[i] = copy_text(a, t->compared[i]);
    return copy;
}

static HFunc *failed_function(const ExploreFailure *f)
{
    return f->steps.data[f->steps.len - 1].fn;
}

static bool is_known_failure(const Search *s, const HFunc *f, const EvalTrap *t)
{
    for (uint32_t i = 0; i < s->out->failures.len; i++) {
        const ExploreFailure *known = &s->out->failures.data[i];
        if (failed_function(known) == f && known->trap.kind == t->kind &&
            known->trap.span.lo == t->span.lo && known->trap.span.hi == t->span.hi)
            return true;
    }
    return false;
}

/* Replays the call `e` in the evaluator and records it in *step. Returns true if the call has the
   expected outcome: it leads to state `to`, or it fails if `to` is NO_STATE. */
static bool replay(Search *s, Arguments *arguments, Edge e, uint32_t to, ExploreStep *step)
{
    Arena *arena = s->model.program->session->arena;
    Action *a = &s->model.actions.data[e.action];
    Packed from = e.from == NO_STATE ? (Packed){"", 0} : states_get(&s->states, e.from), next;
    arguments_prepare(arguments, &s->model, a, from);
    const Packed *args = arguments_select(arguments, e.choice);
    *step = (ExploreStep){a->fn, ARENA_ARRAY(arena, Sample *, a->domains.len + 1), NULL};
    for (uint32_t i = 0; i < a->domains.len; i++)
        step->args[i] = decode_value(arena, a->domains.data[i].parameter->type, args[i]);
    executor_load(&s->executor, from);
    Outcome outcome = executor_evaluate(&s->executor, e.action, args, &next);
    if (to == NO_STATE || outcome != OUTCOME_STATE)
        return to == NO_STATE && outcome == OUTCOME_FAILED;
    step->state = decode_value(arena, s->model.system->state, next);
    return packed_equal(next, states_get(&s->states, to));
}

/* Records a failure whose final call is `last`, replaying the calls that lead up to it. Afterwards,
   the executor has the state last.from loaded. */
static void add_failure(Search *s, Edge last)
{
    Arena *arena = s->model.program->session->arena;
    Arguments arguments = {.arena = s->model.arena};
    ExploreFailure f = {0};
    VEC(uint32_t) path = {0}; /* the states, latest first */
    bool confirmed = true;
    for (uint32_t i = last.from; i != NO_STATE; i = s->states.all[i].origin.from)
        vec_push(s->model.arena, &path, i);
    for (uint32_t i = path.len + 1; i-- > 0;) {
        uint32_t to = i ? path.data[i - 1] : NO_STATE;
        ExploreStep step;
        confirmed &= replay(s, &arguments, i ? s->states.all[to].origin : last, to, &step);
        vec_push(arena, &f.steps, step);
    }
    if (!confirmed) {
        s->stopped = "the evaluator could not repeat a sequence of calls that failed";
        return;
    }
    f.trap = copy_trap(arena, eval_trap(s->executor.ev));
    vec_push(arena, &s->out->failures, f);
    if (s->executor.work + AFTER_FAILURE_WORK < s->stop_at)
        s->stop_at = s->executor.work + AFTER_FAILURE_WORK;
}

/* ---- budgets ---- */

/* Returns the reason why the search can never be exhaustive, regardless of its budget, or NULL. */
static const char *find_incomplete(const Model *m)
{
    for (uint32_t i = 0; i < m->actions.len && !m->incomplete; i++)
        if (m->actions.data[i].incomplete && has_successors(m->actions.data[i].fn))
            return m->actions.data[i].incomplete;
    return m->incomplete;
}

/* Returns the amount of work after which the methods are compiled. */
static uint64_t compile_threshold(const HProgram *p, ExploreEngine engine)
{
    if (engine == EXPLORE_ADAPTIVE)
        return COMPILE_WORK + (uint64_t)COMPILE_FUNCTION_WORK * p->funcs.len;
    return engine == EXPLORE_COMPILED ? 0 : UINT64_MAX;
}

static void report_progress(const Search *s, bool is_last)
{
    const ExploreProgress p = {s->model.system, s->states.len, s->out->depth,
                               s->states.len - s->expanded, is_last};
    if (s->options->progress)
        s->options->progress(s->options->progress_user, &p);
}

/* Compares the work done so far with the three thresholds, and stops the search, compiles the
   methods or reports progress as needed. Returns whether the search continues. */
static bool may_continue(Search *s)
{
    uint64_t work = s->executor.work;
    if (work >= s->stop_at)
        s->stopped = s->out->failures.len ? "it stopped after a failure"
                                          : "it reached the default limit; see --max-states";
    if (work >= s->compile_at && !s->stopped) {
        if (s->stop_at / 2 > s->compile_at)
            executor_compile(&s->executor, s->options->source);
        s->compile_at = UINT64_MAX;
    }
    if (work >= s->report_at) {
        s->report_at = work + PROGRESS_WORK;
        report_progress(s, false);
        if (session_cancelled(s->model.program->session))
            s->stopped = "it was cancelled";
    }
    return !s->stopped;
}

/* ---- the search ---- */

static void add_state(Search *s, Packed state, Edge origin)
{
    if (s->states.len == s->options->max_states && s->options->max_states)
        s->stopped = "it reached the limit of --max-states";
    else if (!states_add(&s->states, state, origin))
        s->stopped = "the states do not fit in memory";
    else
        s->out->depth = origin.from == NO_STATE ? 0 : s->depth + 1;
    s->executor.work += NEW_STATE_WORK;
}

static void call(Search *s, Edge e)
{
    Action *a = &s->model.actions.data[e.action];
    const Packed *args = arguments_select(&s->arguments, e.choice);
    Packed next;
    switch (executor_call(&s->executor, e.action, args, &next)) {
    case OUTCOME_STATE:
        s->out->transitions += e.from != NO_STATE;
        if (has_successors(a->fn) && !states_contain(&s->states, next))
            add_state(s, next, e);
        break;
    case OUTCOME_REJECTED: break;
    case OUTCOME_FAILED:
        if (!is_known_failure(s, a->fn, eval_trap(s->executor.ev)))
            add_failure(s, e);
        break;
    case OUTCOME_UNKNOWN:
        if (!a->incomplete)
            a->incomplete =
                arena_printf(s->model.arena, "`%s` %s", model_name(a->fn), s->executor.unknown);
        break;
    }
}

/* Calls every method in state `from`, or every constructor if `from` is NO_STATE. */
static void expand(Search *s, uint32_t from)
{
    Packed state = from == NO_STATE ? (Packed){"", 0} : states_get(&s->states, from);
    executor_load(&s->executor, state);
    for (uint32_t i = 0; i < s->model.actions.len && !s->stopped; i++) {
        Action *a = &s->model.actions.data[i];
        if (is_constructor(a->fn) != (from == NO_STATE))
            continue;
        arguments_prepare(&s->arguments, &s->model, a, state);
        for (uint32_t k = 0; k < s->arguments.count && may_continue(s); k++) {
            k = executor_skip(&s->executor, i, &s->arguments, k);
            if (k < s->arguments.count)
                call(s, (Edge){from, i, k});
        }
    }
    if (!s->options->max_states && s->stop_at > INCOMPLETE_WORK && find_incomplete(&s->model))
        s->stop_at = INCOMPLETE_WORK;
    if (s->stop_at == INCOMPLETE_WORK && s->executor.work >= SHALLOW_WORK &&
        s->out->depth < PROMISING_DEPTH)
        s->stop_at = SHALLOW_WORK;
}

static void run(void *search)
{
    Search *s = search;
    model_build(&s->model, s->options->source, s->executor.ev);
    expand(s, NO_STATE);
    uint32_t next_level = s->states.len; /* index of the first state that is deeper than s->depth */
    for (; s->expanded < s->states.len && !s->stopped; s->expanded++) {
        if (s->expanded == next_level) {
            next_level = s->states.len;
            s->depth++;
        }
        expand(s, s->expanded);
    }
}

static bool has_failed(const Exploration *x, const HFunc *f)
{
    for (uint32_t i = 0; i < x->failures.len; i++)
        if (failed_function(&x->failures.data[i]) == f)
            return true;
    return false;
}

static void summarize(const Search *s, Exploration *out)
{
    Arena *arena = s->model.program->session->arena;
    const char *incomplete = find_incomplete(&s->model);
    out->states = s->states.len;
    assert(s->options->engine != EXPLORE_COMPILED || s->executor.compiled || !out->transitions);
    out->incomplete = copy_text(arena, incomplete ? incomplete : s->stopped);
    if (!out->incomplete && !out->states)
        out->incomplete = "no constructor succeeds";
    for (uint32_t i = 0; i < s->model.actions.len && !out->incomplete; i++) {
        const Action *a = &s->model.actions.data[i];
        if (!a->incomplete && !has_failed(out, a->fn))
            vec_push(arena, &out->verified, a->fn);
    }
}

void explore_system(HProgram *p, HSystem *system, const ExploreOptions *o, Exploration *out)
{
    Arena *arena = arena_new(0, NULL, NULL);
    Search s = {.options = o,
                .out = out,
                .model = {.arena = arena, .program = p, .system = system},
                .arguments.arena = arena,
                .stop_at = o->max_states ? UINT64_MAX : DEFAULT_WORK,
                .compile_at = compile_threshold(p, o->engine),
                .report_at = PROGRESS_WORK};
    assert(o->source);
    *out = (Exploration){0};
    executor_init(&s.executor, &s.model);
    on_large_stack(run, &s);
    if (s.report_at > PROGRESS_WORK)
        report_progress(&s, true);
    summarize(&s, out);
    executor_free(&s.executor);
    states_free(&s.states);
    arena_free(arena);
}
