/* evaluated STDLIB FILE FUNCTION...: prints the host calls of each function. See calls.sh. */
#include "eval/eval.h"
#include "hir/lower.h"
#include "syntax/parse.h"

#include <stdio.h>

static bool call(void *user, Eval *ev, const HHost *host, const EvalValue *args, uint32_t nargs,
                 EvalValue *result, const char **error)
{
    (void)user, (void)ev, (void)nargs, (void)error;
    printf(" %d", (int)*args->words);
    if (host->result->kind != HT_UNIT)
        *result->words = *args->words;
    return true;
}

static void effect(void *user, Eval *ev, const HHost *host, const EvalValue *args, uint32_t nargs)
{
    (void)user, (void)ev, (void)host, (void)nargs;
    printf(" +%d", (int)*args->words);
}

int main(int argc, char **argv)
{
    Session *s = session_new();
    const char *search[] = {argv[1], NULL};
    SourceUnit *unit = parse_file(s, session_load(s, argv[2], (Span){0, 0}));
    HProgram *p = lower_program(sema_check(s, &unit, 1, search, false));
    if (!p || !hir_run_passes(p, NULL))
        return 1;
    const EvalHost host = {NULL, call, effect};
    const EvalOptions options = {.host = &host};
    Eval *ev = eval_new(p, &options);
    for (int i = 3; i < argc; i++) {
        EvalValue result;
        printf("%s:", argv[i]);
        puts(eval_call(ev, eval_find(p, argv[i]), NULL, 0, &result) ? "" : " !");
    }
    eval_free(ev);
    session_free(s);
    return 0;
}
