#include "driver/mutate_tests.h"

#include "util/process.h"

#include <errno.h>
#include <signal.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

typedef enum Outcome {
    KILLED,
    SURVIVED,
    INVALID, /* the mutant is not a valid program: the evaluator crashed */
    LOST     /* waitpid failed, and errno says why */
} Outcome;

enum { TIMEOUT_SECONDS = 20, MAX_PROCESSES = 16 };

/* Forks a process that runs the tests against mutant `i`, and returns its pid or -1. A mutant that
   loops forever is ended by an alarm and counts as killed. */
static pid_t start(Tests *t, const EvalOptions *options, const Mutants *m, uint32_t i)
{
    pid_t child = fork();
    if (child == 0) {
        alarm(TIMEOUT_SECONDS);
        _exit(mutant_is_killed(t, options, m, &m->mutations.data[i]) ? KILLED : SURVIVED);
    }
    return child;
}

static Outcome finish(pid_t child)
{
    int status;
    while (waitpid(child, &status, 0) == -1)
        if (errno != EINTR)
            return LOST;
    if (WIFEXITED(status) && WEXITSTATUS(status) <= SURVIVED)
        return (Outcome)WEXITSTATUS(status);
    return WIFSIGNALED(status) && WTERMSIG(status) == SIGALRM ? KILLED : INVALID;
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
        pid_t children[MAX_PROCESSES];
        uint32_t n = m->mutations.len - at < group ? m->mutations.len - at : group;
        for (uint32_t i = 0; i < n; i++) {
            children[i] = start(t, options, m, at + i);
            if (children[i] == -1) {
                driver_error(d, "cannot start a process: %s", strerror(errno));
                n = i;
            }
        }
        for (uint32_t i = 0; i < n; i++) {
            Outcome o = finish(children[i]);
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
