/* Makes the calls of rows.dol in the evaluator.

   usage: evaluated SRCDIR CALLS SIZE...
   Prints a line for each row and size: the row's number, the size, and the mean steps and
   nanoseconds of a call. A step is a statement, a call, or 64 bytes of other work. */
#define _POSIX_C_SOURCE 199309L
#include "util/stack.h"
#include "eval/eval.h"
#include "hir/lower.h"
#include "syntax/parse.h"

#include <stdio.h>
#include <stdlib.h>
#include <time.h>

typedef struct Job {
    int argc;
    char **argv;
} Job;

static void need(bool good, const char *what)
{
    if (good)
        return;
    fprintf(stderr, "evaluated: %s\n", what);
    exit(1);
}

static HProgram *load(Session *s, const char *srcdir)
{
    const char *search[] = {arena_printf(s->arena, "%s/stdlib", srcdir),
                            arena_printf(s->arena, "%s/specs", srcdir), NULL};
    const char *names[] = {"growth/rows", "state/state", "state/books"};
    SourceUnit *units[3];
    for (int i = 0; i < 3; i++) {
        const char *path = arena_printf(s->arena, "%s/tests/bench/%s.dol", srcdir, names[i]);
        SourceFile *file = session_load(s, path, (Span){0, 0});
        need(file, arena_printf(s->arena, "cannot read %s", path));
        units[i] = parse_file(s, file);
    }
    HProgram *p = lower_program(sema_check(s, units, 3, search, false));
    need(p && hir_run_passes(p, NULL), "the rows have errors");
    return p;
}

static void measure(HProgram *p, uint64_t row, uint64_t size, uint64_t calls)
{
    Eval *ev = eval_new(p, &(EvalOptions){.steps = UINT64_MAX, .memory = SIZE_MAX / 2});
    HFunc *make = eval_find(p, "bench.rows.Row.of"), *step = eval_find(p, "bench.rows.Row.step");
    HType *number = make->locals.data[0]->type;
    EvalValue args[] = {eval_alloc(ev, number), eval_alloc(ev, number)}, state, result;
    *args[0].words = row;
    *args[1].words = size;
    need(eval_call(ev, make, args, 2, &state), "the state cannot be made");
    need(eval_call(ev, step, &state, 1, &result), "the first call traps");
    uint64_t steps = 0;
    clock_t start = clock();
    for (uint64_t i = 0; i < calls; i++) {
        need(eval_call(ev, step, &state, 1, &result), "a call traps");
        steps += eval_steps(ev);
    }
    double seconds = (double)(clock() - start) / CLOCKS_PER_SEC;
    printf("%.0f %.0f %.0f %.0f\n", (double)row, (double)size, (double)steps / (double)calls,
           seconds * 1e9 / (double)calls);
    eval_free(ev);
}

static uint64_t count_rows(HProgram *p)
{
    Eval *ev = eval_new(p, &(EvalOptions){0});
    EvalValue names;
    need(eval_call(ev, eval_find(p, "bench.rows.names"), NULL, 0, &names), "names() traps");
    uint64_t rows = seq_of(names.words[0])->len;
    eval_free(ev);
    return rows;
}

static uint64_t count_in(const char *text)
{
    char *end;
    uint64_t n = strtoull(text, &end, 10);
    need(n > 1 && !*end, "CALLS and SIZE are whole numbers from 2 on");
    return n;
}

static void run(void *data)
{
    const Job *job = data;
    Session *s = session_new();
    HProgram *p = load(s, job->argv[1]);
    for (uint64_t row = 0, rows = count_rows(p); row < rows; row++)
        for (int i = 3; i < job->argc; i++)
            measure(p, row, count_in(job->argv[i]), count_in(job->argv[2]));
    session_free(s);
}

int main(int argc, char **argv)
{
    need(argc > 3, "usage: evaluated SRCDIR CALLS SIZE...");
    on_large_stack(run, &(Job){argc, argv});
    return 0;
}
