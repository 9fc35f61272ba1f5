#include "driver/mutate_tests.h"

#include "util/process.h"

#include <errno.h>
#include <string.h>

typedef enum Outcome {
    KILLED = 'k',
    SURVIVED = 's',
    INVALID, /* the mutant is not a valid program: the evaluator crashed */
    LOST     /* waiting for the worker has failed, and errno says why */
} Outcome;

enum { TIMEOUT_SECONDS = 20, MAX_PROCESSES = 16 };

typedef struct Trial {
    Tests *tests;
    const EvalOptions *options;
    const Mutants *mutants;
    const Mutation *mutation;
    ProcessWorker worker;
} Trial;

static Outcome try_mutant(const Trial *trial)
{
    return mutant_is_killed(trial->tests, trial->options, trial->mutants, trial->mutation)
               ? KILLED
               : SURVIVED;
}

static void try_in_worker(void *trial, Out *answer)
{
    process_limit_time(TIMEOUT_SECONDS);
    out_char(answer, (char)try_mutant(trial));
}

/* A mutant that runs out of time counts as killed. Without workers, only its steps are limited. */
static Outcome finish(const Trial *trial)
{
    if (!PROCESS_CAN_FORK)
        return try_mutant(trial);
    Out answer = {0};
    bool is_complete = process_join(&trial->worker, 1, &(uint32_t){0}, &answer);
    int error = errno;
    Outcome outcome = !is_complete ? (error ? LOST : INVALID)
                      : answer.len ? (Outcome)*answer.data
                                   : KILLED;
    out_free(&answer);
    errno = error;
    return outcome;
}

static void report(Tests *t, const Mutation *s)
{
    diag_add(t->session->diags, DIAG_UNNOTICED, s->span, mutation_text(s));
}

/* Tests the mutants in batches, with one process per CPU. Stops after reporting an error. */
static void run(Driver *d, Tests *t, const EvalOptions *options, const Mutants *m, uint32_t max,
                uint32_t *tried, uint32_t *killed)
{
    uint32_t cores = process_cores(), group = cores < MAX_PROCESSES ? cores : MAX_PROCESSES;
    for (uint32_t at = 0; at < m->mutations.len && *tried < max && !d->misused; at += group) {
        Trial trials[MAX_PROCESSES];
        uint32_t n = m->mutations.len - at < group ? m->mutations.len - at : group;
        for (uint32_t i = 0; i < n; i++) {
            trials[i] = (Trial){t, options, m, .mutation = &m->mutations.data[at + i]};
            if (PROCESS_CAN_FORK && !process_fork(&trials[i].worker, try_in_worker, &trials[i])) {
                driver_error(d, "cannot start a process: %s", strerror(errno));
                n = i;
            }
        }
        for (uint32_t i = 0; i < n; i++) {
            Outcome o = finish(&trials[i]);
            if (o == LOST && !d->misused)
                driver_error(d, "cannot wait for a process: %s", strerror(errno));
            if (o == LOST || o == INVALID || *tried == max)
                continue;
            ++*tried;
            *killed += o == KILLED;
            if (o == SURVIVED)
                report(t, &m->mutations.data[at + i]);
        }
    }
}

bool mutate_tests(Driver *d, Tests *t, const EvalOptions *options)
{
    uint64_t max = 100, percent = 0;
    uint32_t tried = 0, killed = 0;
    Mutants m = {0};
    if (!driver_number(d, OPT_MUTATE, 1000000, &max) ||
        !driver_number(d, OPT_AT_LEAST, 100, &percent))
        return false;
    mutants_find(t, options, d->options.given[OPT_CHANGE].values.data,
                 d->options.given[OPT_CHANGE].values.len, &m);
    run(d, t, options, &m, (uint32_t)max, &tried, &killed);
    if (d->misused)
        return false;
    if (!tried) {
        out_str(&d->err, "dolc: no mutants were tested\n");
        return !opt_given(&d->options, OPT_AT_LEAST);
    }
    bool text = strcmp(opt_value(&d->options, OPT_FORMAT, "text"), "text") == 0;
    if (text && !opt_given(&d->options, OPT_QUIET))
        out_printf(&d->out, "%u of %u mutants killed (%.1f %%)\n", (unsigned)killed,
                   (unsigned)tried, 100.0 * killed / tried);
    return killed * UINT64_C(100) >= percent * tried;
}
