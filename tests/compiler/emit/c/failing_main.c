/* Replaces dol_main in a generated main.c. It makes each call of the command line with an allocator
   whose n-th allocation fails, for n = 0, 1, … until none fails. The call must give the same result
   as with enough memory, or end with out_of_memory. It must work when it is repeated, and all
   memory must be freed.

   With -DDOL_CHUNK=0, the runtime allocates every block separately. */
#include <dol/dol.h>

#include <stdio.h>
#include <stdlib.h>

typedef struct Failing {
    unsigned long left; /* allocations before the one that fails; all after it succeed */
    unsigned long made;
    size_t held; /* bytes that are allocated now */
    bool failed;
} Failing;

typedef struct Calls {
    char **argv;
    int count;
    const dol_Module *const *modules;
    uint32_t nmodules;
    char **wanted; /* the result of each call when nothing fails */
} Calls;

int failing_main(int argc, char **argv, const dol_Module *const *modules, uint32_t count);

static void *take(void *user, size_t size)
{
    Failing *f = (Failing *)user;
    if (!f->failed && f->left-- == 0) {
        f->failed = true;
        return NULL;
    }
    f->made++;
    f->held += size;
    return malloc(size);
}

static void give(void *user, void *block, size_t size)
{
    ((Failing *)user)->held -= size;
    free(block);
}

static char *keep(dol_String text)
{
    char *copy = malloc(text.len + 1);
    if (!copy)
        abort();
    if (text.len)
        memcpy(copy, text.data, text.len);
    copy[text.len] = '\0';
    return copy;
}

static bool fail(const Calls *c, int i, unsigned long n, const char *what)
{
    printf("not ok %s: allocation %lu: %s\n", c->argv[2 * i], n, what);
    return false;
}

static bool one(const Calls *c, int i, dol_Context *ctx, const Failing *f, unsigned long n)
{
    const dol_Function *fn = dol_find(c->modules, c->nmodules, c->argv[2 * i]);
    dol_String text;
    bool before = f->failed;
    if (!fn)
        return fail(c, i, n, "there is no such function");
    bool good = dol_invoke_json(ctx, NULL, fn, dol_str(c->argv[2 * i + 1]), &text);
    bool memory = !good && dol_error(ctx)->kind == DOL_TRAP_MEMORY;
    if (!good)
        text = dol_error_json(ctx);
    if (!c->wanted[i])
        c->wanted[i] = keep(text);
    else if (memory && before)
        return fail(c, i, n, "a call after the failure has no memory");
    else if (!memory && !(f->failed && !before && !text.len)) {
        char *got = keep(text);
        bool same = strcmp(got, c->wanted[i]) == 0;
        /* If there was no memory to describe a trap, its description is shorter. */
        bool shorter = !good && !before && f->failed;
        if (!same && !shorter)
            printf("%s\n%s\n", c->wanted[i], got);
        free(got);
        if (!same && !shorter)
            return fail(c, i, n, "another result");
    }
    dol_context_reset(ctx);
    return true;
}

/* Makes call i, and makes it again if an allocation has failed. */
static bool run(const Calls *c, int i, Failing *f, unsigned long n)
{
    dol_Allocator memory = {take, give, f};
    dol_Context *ctx = dol_context_new(&memory);
    bool good = ctx ? one(c, i, ctx, f, n) && (!f->failed || one(c, i, ctx, f, n)) : f->failed;
    dol_context_free(ctx);
    return good && (f->held == 0 || fail(c, i, n, "memory is lost"));
}

/* Trying each of a call's allocations takes quadratic time. In long calls, which repeat a few
   allocations in loops, only the first ones and a sample of the others fail. */
static unsigned long next_failure(unsigned long n, unsigned long made)
{
    enum { EXHAUSTIVE = 200, SAMPLES = 50 };
    return n < EXHAUSTIVE ? n + 1 : n + 1 + made / SAMPLES;
}

int failing_main(int argc, char **argv, const dol_Module *const *modules, uint32_t count)
{
    Calls c = {argv + 1, (argc - 1) / 2, modules, count, NULL};
    c.wanted = calloc((size_t)c.count + 1, sizeof *c.wanted);
    bool good = c.wanted != NULL;
    unsigned long all = 0;
    for (int i = 0; good && i < c.count; i++) {
        Failing none = {.left = ~0ul};
        good = run(&c, i, &none, 0);
        for (unsigned long n = 0; good && n < none.made; n = next_failure(n, none.made))
            good = run(&c, i, &(Failing){.left = n}, n);
        all += none.made;
    }
    for (int i = 0; c.wanted && i < c.count; i++)
        free(c.wanted[i]);
    free(c.wanted);
    printf("%lu allocations\n", all);
    return good ? 0 : 1;
}
