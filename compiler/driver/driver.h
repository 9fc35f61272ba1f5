/* Functions shared by the commands. A command returns its exit code; only main() ends the
   process. */
#ifndef DOLC_DRIVER_DRIVER_H
#define DOLC_DRIVER_DRIVER_H

#include "driver/input.h"

enum { EXIT_FINE = 0, EXIT_INPUT = 1, EXIT_USAGE = 2 };

typedef struct Driver {
    Arena *arena; /* memory for the options; outlives the command's sessions */
    Session *session;
    Options options;
    Inputs inputs;
    Out out;      /* text for stdout; written when the command has ended */
    Out err;      /* text for stderr; written after `out` */
    bool misused; /* driver_error was called */
} Driver;

/* Applies the options to the session and finds the input files. Returns false after a usage error
   (message in d->err) or if an input cannot be read (diagnostic). */
bool driver_prepare(Driver *d);
/* Prints the diagnostics in the format of --format. Returns the exit code, which also accounts for
   usage errors. */
int driver_report(Driver *d);
/* Writes the buffered stdout and stderr text. Returns `code`, or EXIT_USAGE if stdout cannot be
   written, for example because the disk is full. */
int driver_flush(Driver *d, int code);
/* Returns the exit code that driver_report would return, without printing anything. */
int driver_exit_code(const Driver *d);
/* Parses an option's value as an integer from 1 to `most` inclusive. Returns false after reporting
   a usage error. Leaves *value unchanged if the option was not given. */
bool driver_number(Driver *d, OptionId id, uint64_t most, uint64_t *value);
/* Reports a usage error: appends the line "dolc: …" to d->err and sets d->misused. Returns
   EXIT_USAGE. */
int driver_error(Driver *d, const char *fmt, ...) __attribute__((format(printf, 2, 3)));

/* The entry points of the commands. Each is defined in its own file, cmd_NAME.c. */
#define COMMAND(id, name, args, help) int cmd_##id(Driver *d);
#include "driver/commands.def"
#undef COMMAND

#endif
