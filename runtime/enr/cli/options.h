/* The command line of a command. Its help text declares the options, so the two cannot differ:

       "  -n, --name NAME   what it does"     an option with a value
       "      --force       what it does"     a flag
       "usage: enr x [--config FILE]"         an option that the list does not have

   --config, --json as a flag and --help always have their letters. */
#ifndef ENR_CLI_OPTIONS_H
#define ENR_CLI_OPTIONS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum { ENR_MAX_OPTIONS = 128, ENR_OPTION_BYTES = 24, ENR_CONFIG_BYTES = 4096 };

#define ENR_PACKAGE_DIRECTORY "/var/lib/enr" /* the data directory of the Debian package */
/* As the first argument, makes enr_parse list the subcommands and options, for completion. Given
   twice, it lists only the options. */
#define ENR_LIST_OPTIONS "--complete"

typedef struct enr_Option {
    char name[ENR_OPTION_BYTES]; /* without the dashes */
    const char *value;           /* "" for a flag */
} enr_Option;

typedef struct enr_Args {
    const char *name, *help;             /* the last word of the command, and its help text */
    enr_Option options[ENR_MAX_OPTIONS]; /* those that were given, in their order */
    size_t option_count;
    char **words; /* the other arguments, NULL-terminated */
    int count;
    char config[ENR_CONFIG_BYTES]; /* --config, or else the file of this machine's node */
    int code; /* the exit status, once a function below has returned false or -1 */
} enr_Args;

/* Reads argv, whose first element is the command. Returns false after printing the help, or after
   reporting an unknown option or a number of words outside [min_words, max_words]. */
bool enr_parse(int argc, char **argv, const char *help, int min_words, int max_words,
               enr_Args *args);

/* Returns the last value of an option, "" for a flag, or NULL. */
const char *enr_option(const enr_Args *args, const char *name);
const char *enr_option_or(const enr_Args *args, const char *name, const char *otherwise);
/* Leaves *number as it is if the option is absent. Returns false after reporting an error. */
bool enr_number_option(const enr_Args *args, const char *name, uint64_t min, uint64_t max,
                       uint64_t *number);
/* Returns the first option that was given, but is neither in `names` nor --config or --json; or
   NULL. Each name in `names` is between spaces. */
const char *enr_option_outside(const enr_Args *args, const char *names);

typedef struct enr_Syntax {
    const char *name;
    int min_words, max_words;
    const char *options; /* as for enr_option_outside */
} enr_Syntax;

/* Finds the subcommand that the first word names in a table whose rows begin with an enr_Syntax
   called `syntax`. Removes that word, checks the rest, and returns the index of the row. Returns -1
   after reporting an error. */
#define ENR_SUBCOMMAND(args, table) \
    enr_subcommand(args, &(table)->syntax, sizeof(table) / sizeof *(table), sizeof *(table))
int enr_subcommand(enr_Args *args, const enr_Syntax *first, size_t rows, size_t row_bytes);

#endif
