/* linked FUNCTION...: prints the host calls of each compiled function. See calls.sh. */
#include "calls.h"

#include <stdio.h>

static void note(void *user, dol_Context *ctx, int64_t n)
{
    (void)user, (void)ctx;
    printf(" %d", (int)n);
}

static int64_t act(void *user, dol_Context *ctx, int64_t n)
{
    note(user, ctx, n);
    return n;
}

static void later(void *user, dol_Context *ctx, int64_t n)
{
    (void)user, (void)ctx;
    printf(" +%d", (int)n);
}

int main(int argc, char **argv)
{
    const calls_host host = {.act = act, .note = note, .later = later};
    const dol_Module *module = &calls_module;
    dol_Context *ctx = dol_context_new(NULL);
    dol_context_set_host(ctx, calls_host_key, &host);
    for (int i = 1; i < argc; i++) {
        printf("%s:", argv[i]);
        puts(dol_invoke(ctx, NULL, dol_find(&module, 1, argv[i]), NULL, NULL) ? "" : " !");
    }
    dol_context_free(ctx);
    return 0;
}
