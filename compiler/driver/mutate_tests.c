#include "driver/mutate_tests.h"

#include <errno.h>
#include <signal.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

typedef enum Outcome {
    NOTICED,
    UNNOTICED,
    VOID /* the change makes no program: the evaluator crashed */
} Outcome;

enum { SECONDS = 20, MOST_PROCESSES = 16 };

/* A change can make a loop endless. The alarm then ends the process, and that counts as noticed. */
static pid_t start(Tests *t, const EvalOptions *options, const Mutants *m, uint32_t i)
{
    pid_t child = fork();
    if (child == 0) {
        alarm(SECONDS);
        _exit(mutant_is_noticed(t, options, m, &m->sites.data[i]) ? NOTICED : UNNOTICED);
    }
    return child;
}

static Outcome finish(pid_t child)
{
    int status;
    while (waitpid(child, &status, 0) == -1)
        if (errno != EINTR)
            return VOID;
    if (WIFEXITED(status))
        return (Outcome)WEXITSTATUS(status);
    return WIFSIGNALED(status) && WTERMSIG(status) == SIGALRM ? NOTICED : VOID;
}

static void report(Tests *t, const Mutation *s)
{
    diag_add(t->session->diags, DIAG_UNNOTICED, s->span, mutation_text(s));
}

/* Runs the changes in groups of as many processes as there are processors. */
static void run(Tests *t, const EvalOptions *options, const Mutants *m, uint32_t most,
                uint32_t *tried, uint32_t *noticed)
{
    long processors = sysconf(_SC_NPROCESSORS_ONLN);
    uint32_t group = processors < 1                ? 1
                     : processors > MOST_PROCESSES ? MOST_PROCESSES
                                                   : (uint32_t)processors;
    for (uint32_t at = 0; at < m->sites.len && *tried < most; at += group) {
        pid_t children[MOST_PROCESSES];
        uint32_t n = m->sites.len - at < group ? m->sites.len - at : group;
        for (uint32_t i = 0; i < n; i++)
            children[i] = start(t, options, m, at + i);
        for (uint32_t i = 0; i < n; i++) {
            Outcome o = finish(children[i]);
            if (o == VOID || *tried == most)
                continue;
            ++*tried;
            *noticed += o == NOTICED;
            if (o == UNNOTICED)
                report(t, &m->sites.data[at + i]);
        }
    }
}

bool mutate_tests(Driver *d, Tests *t, const EvalOptions *options)
{
    uint64_t most = 100, percent = 0;
    uint32_t tried = 0, noticed = 0;
    Mutants m = {0};
    if (!driver_number(d, OPT_MUTATE, 1000000, &most) ||
        !driver_number(d, OPT_AT_LEAST, 100, &percent))
        return false;
    mutants_find(t, options, d->options.given[OPT_CHANGE].values.data,
                 d->options.given[OPT_CHANGE].values.len, &m);
    run(t, options, &m, (uint32_t)most, &tried, &noticed);
    bool text = strcmp(opt_value(&d->options, OPT_FORMAT, "text"), "text") == 0;
    if (text && !opt_given(&d->options, OPT_QUIET))
        out_printf(&d->out, "%u of %u changes noticed (%.1f %%)\n", (unsigned)noticed,
                   (unsigned)tried, tried ? 100.0 * noticed / tried : 100.0);
    return noticed * UINT64_C(100) >= percent * tried;
}
