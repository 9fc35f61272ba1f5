/* Declarations shared by all commands of enr. */
#ifndef ENR_CLI_CLI_H
#define ENR_CLI_CLI_H

#include "enr/base/common/bytes.h"
#include "enr/cli/options.h"
#include "enr/core/core.h"

#include <stdio.h>

enum {
    ENR_EXIT_OK = 0,
    ENR_EXIT_VIOLATION = 1, /* a check failed, or a request was refused */
    ENR_EXIT_ERROR = 2,     /* a usage error or a system error */
    ENR_EXIT_UNKNOWN = 3    /* a request timed out and may have taken effect */
};

/* Prints "enr: MESSAGE" to standard error and returns ENR_EXIT_ERROR. */
__attribute__((format(printf, 1, 2))) int enr_error(const char *format, ...);

/* Entry points of the commands. argv[0] is the command name. Each returns the exit status. */
#define SECTION(heading)
#define GROUP(name, summary)
#define COMMAND(group, name, requires, summary, examples) int cmd_##name(int argc, char **argv);
#include "enr/cli/commands.def"
#undef COMMAND
#undef GROUP
#undef SECTION

/* Parses an unsigned decimal integer. Returns false if `text` is not one, or exceeds `max`. */
bool enr_read_number(const char *text, uint64_t max, uint64_t *number);

/* Returns whether all arguments are UTF-8, as strings in JSON must be, or reports an error. */
bool enr_are_utf8(int argc, char **argv);

bool enr_is_interactive(void); /* whether a person at a terminal can be asked */
/* Asks a question on standard error. An empty answer means `by_default`, and end of input no. */
bool enr_agrees(const char *question, bool by_default);

/* ---- user-supplied DOL modules ---- */

typedef struct enr_ModuleSpec {
    /* the module that is compiled together with the user's file, as a path relative to specs/ */
    const char *specification;
    const char *name;        /* required declaration, exported as `expressions_e1` */
    const char *declaration; /* the expected signature of `name`, for use in error messages */
} enr_ModuleSpec;

/* Compiles a DOL file and loads it as a shared library, which is never unloaded. Returns the dlopen
   handle, or NULL after reporting an error. Unless `fd` is NULL, it receives a descriptor of the
   library's file. */
void *enr_load(const char *path, const enr_ModuleSpec *wanted, int *fd);

#endif
