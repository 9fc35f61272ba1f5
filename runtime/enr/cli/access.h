/* The command line that `enr admin access`, `key`, `share`, `federate` and `partner` have in
 * common. */
#ifndef ENR_CLI_ACCESS_H
#define ENR_CLI_ACCESS_H

#include "enr/cli/cli.h"
#include "enr/cli/node_commands.h"
#include "enr/core/json.h"
#include "enr/gateway/keys/macaroon.h"

typedef struct AccessCommand {
    enr_Request request;
    Arena *arena;
    dol_Context *memory;
    char **args; /* positional, NULL-terminated */
    /* The caveats that the options stand for. They are valid. */
    dol_String caveats[MACAROON_MAX_CAVEATS];
    uint32_t caveat_count;
    dol_Option_String name, tier;
    const char *direction, *token_file; /* or NULL */
    bool with_blocks, crosses_tier, is_own;
} AccessCommand;

typedef struct AccessSubcommand {
    enr_Syntax syntax; /* its name is NULL if the command has no subcommands */
    int (*run)(AccessCommand *command);
} AccessSubcommand;

/* Parses the command line, and runs one of the subcommands. Returns the exit status. */
int access_run(int argc, char **argv, const char *usage, const AccessSubcommand *subcommands,
               size_t count);

/* These functions send a request to the local node, and return the exit status. With --json they
   print the response, and otherwise they pass it to `print`, which may be NULL. */
typedef void AccessPrinter(const AccessCommand *command, const JsonValue *response);
int access_ask(AccessCommand *command, const char *method, const char *path, AccessPrinter *print);
int access_post(AccessCommand *command, const char *path, const dol_Type *type, const void *body,
                AccessPrinter *print);

/* Prints the strings of an array in one line. Omits the caveats that every key has by default. */
void access_print_caveats(FILE *out, const JsonValue *caveats);

#endif
