/* Calls functions in the evaluator and prints the steps of each call.

   usage: counted STDLIB FILE (FUNCTION ARGUMENTS)...
   ARGUMENTS is a JSON array of unsigned integers, without spaces. */
#include "util/stack.h"
#include "eval/eval.h"
#include "hir/lower.h"
#include "syntax/parse.h"

#include <stdio.h>
#include <stdlib.h>

static void need(bool good, const char *what, const char *name)
{
    if (good)
        return;
    fprintf(stderr, "counted: %s %s\n", what, name);
    exit(1);
}

static void count(HProgram *p, const char *name, char *arguments)
{
    HFunc *f = eval_find(p, name);
    need(f, "there is no function", name);
    Eval *ev = eval_new(p, &(EvalOptions){.steps = UINT64_MAX});
    EvalValue *args = ARENA_ARRAY(p->arena, EvalValue, f->nparams), result;
    for (uint32_t i = 0; i < f->nparams; i++) {
        need(*arguments == '[' || *arguments == ',', "an argument is missing for", name);
        args[i] = eval_alloc(ev, f->locals.data[i]->type);
        *args[i].words = strtoull(arguments + 1, &arguments, 10);
    }
    need(eval_call(ev, f, args, f->nparams, &result), "there is a trap in", name);
    printf("%.0f\n", (double)eval_steps(ev));
    eval_free(ev);
}

static void run(void *data)
{
    char **argv = data;
    const char *search[] = {argv[1], NULL};
    Session *s = session_new();
    SourceFile *file = session_load(s, argv[2], (Span){0, 0});
    need(file, "cannot read", argv[2]);
    SourceUnit *unit = parse_file(s, file);
    HProgram *p = lower_program(sema_check(s, &unit, 1, search, false));
    need(p && hir_run_passes(p, NULL), "there are errors in", argv[2]);
    for (char **call = argv + 3; *call; call += 2)
        count(p, call[0], call[1]);
    session_free(s);
}

int main(int argc, char **argv)
{
    need(argc > 3 && argc % 2, "usage:", "counted STDLIB FILE (FUNCTION ARGUMENTS)...");
    on_large_stack(run, argv);
    return 0;
}
