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
   print the response, and otherwise they pass it to `print` as a value of `type`. `print` may be
   NULL, and so may `type` if `print` needs no response. */
typedef void AccessPrinter(const AccessCommand *command, const void *response);
int access_ask(AccessCommand *command, const char *method, const char *path, const dol_Type *type,
               AccessPrinter *print);
int access_post(AccessCommand *command, const char *path, const dol_Type *body_type,
                const void *body, const dol_Type *type, AccessPrinter *print);
/* Like access_ask with GET, but stores the response as enr_ask does, and prints nothing. */
int access_get(AccessCommand *command, const char *path, const dol_Type *type, void *value);

/* Returns the caveats in one line, without those that every key has by default. */
const char *access_show_caveats(Arena *arena, dol_List_String caveats);

#endif
