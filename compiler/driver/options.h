/* The command line: the tables of commands.def and options.def, and the parsed arguments. */
#ifndef DOLC_DRIVER_OPTIONS_H
#define DOLC_DRIVER_OPTIONS_H

#include "util/out.h"
#include "util/vec.h"

typedef enum CommandId {
#define COMMAND(id, name, args, help) CMD_##id,
#include "driver/commands.def"
#undef COMMAND
    CMD_COUNT
} CommandId;

typedef struct Command {
    const char *name, *args, *help;
} Command;
extern const Command commands[CMD_COUNT];

typedef enum OptionId {
#define OPTION(id, letter, name, arg, where, help) OPT_##id,
#include "driver/options.def"
#undef OPTION
    OPT_COUNT
} OptionId;

/* A file that dolc has found for an argument. The user has not named it, so it is not trusted. */
typedef struct PathMatch {
    const char *pattern, *path;
} PathMatch;

typedef struct Options {
    CommandId command; /* CMD_COUNT if there is none, as for --help and --version */
    VEC(const char *) args;
    VEC(PathMatch) matches;
    struct {
        VEC(const char *) values; /* in the order given; "" for an option without argument */
    } given[OPT_COUNT];
} Options;

/* Parses the command line. On a usage error, returns false and sets *error to a one-line message
   without a newline. The strings in argv are not copied. */
bool options_parse(Arena *a, int argc, char **argv, Options *o, const char **error);
bool opt_given(const Options *o, OptionId id);
/* Returns the last value given for the option, or `otherwise`. */
const char *opt_value(const Options *o, OptionId id, const char *otherwise);
/* Writes the help text of a command, or the general help if `command` is CMD_COUNT. */
void options_help(Out *out, CommandId command);

#endif
