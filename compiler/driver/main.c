#include "driver/driver.h"
#include "util/process.h"
#include "util/stack.h"

#include "dolc.h"

#include <stdio.h>
#include <stdlib.h>

static int (*const handlers[CMD_COUNT])(Driver *) = {
#define COMMAND(id, name, args, help) cmd_##id,
#include "driver/commands.def"
#undef COMMAND
};

static void out_of_memory(void *user, size_t wanted)
{
    (void)user;
    fprintf(stderr, "dolc: out of memory (%zu more bytes were wanted)\n", wanted);
    _Exit(EXIT_USAGE);
}

static int dispatch(Driver *d, int argc, char **argv)
{
    const char *error;
    if (!options_parse(d->arena, argc, argv, &d->options, &error))
        return driver_error(d, "%s", error);
    if (opt_given(&d->options, OPT_HELP)) {
        options_help(&d->out, d->options.command);
        return EXIT_FINE;
    }
    if (opt_given(&d->options, OPT_VERSION)) {
        out_printf(&d->out, "dolc %s\n", dolc_version());
        return EXIT_FINE;
    }
    return handlers[d->options.command](d);
}

typedef struct Call {
    int argc;
    char **argv;
    int code;
} Call;

static void run(void *user)
{
    Call *c = user;
    Driver d = {.arena = arena_new(0, out_of_memory, NULL),
                .session = session_new_in(arena_new(0, out_of_memory, NULL))};
    c->code = driver_flush(&d, dispatch(&d, c->argc, c->argv));
    session_free(d.session);
    arena_free(d.arena);
}

int main(int argc, char **argv)
{
    Call c = {argc, argv, EXIT_USAGE};
    if (!process_begin())
        return EXIT_USAGE;
    on_large_stack(run, &c);
    return c.code;
}
