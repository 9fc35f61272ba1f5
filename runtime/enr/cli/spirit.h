/* Declarations shared by the subcommands of enr spirit. The commands return an exit status. */
#ifndef ENR_CLI_SPIRIT_H
#define ENR_CLI_SPIRIT_H

#include "enr/cli/cli.h"
#include "enr/cli/node_commands.h"
#include "enr/core/json.h"
#include "enr/platform/sandbox/pool.h"
#include "util/fs.h"
#include "util/out.h"

#include <errno.h>
#include <inttypes.h>

enum { SPIRIT_MAX_HOSTS = 8 };

/* The command line. Options that were not given are NULL. */
typedef struct SpiritCommand {
    const char *target; /* a name, a directory or a file */
    char **words;       /* the further arguments, NULL-terminated */
    const char *language, *output, *key, *author, *entry, *input, *node, *budget;
    dol_String hosts[SPIRIT_MAX_HOSTS];
    uint32_t host_count;
    enr_Request request;
    Arena *arena;        /* for paths */
    dol_Context *memory; /* for manifests */
} SpiritCommand;

int spirit_new(SpiritCommand *command);

/* Reads the author's key, which is created if `may_create` is set and no --key was given. */
bool spirit_read_key(SpiritCommand *command, bool may_create, node_Identity *author);
/* The next three functions return NULL after reporting an error. */
sandbox_Package *spirit_sign(const node_Identity *author,
                             const spirits_manifest_Statement *statement, dol_String module);
sandbox_Package *spirit_build(SpiritCommand *command); /* also writes the package's file */
sandbox_Package *spirit_open(SpiritCommand *command);  /* builds a directory, or reads a file */

/* Both use the node of command->request. `author` may be NULL. */
int spirit_upload(SpiritCommand *command, const sandbox_Package *package, const char *author);
int spirit_run_deployed(SpiritCommand *command, const char *name);
/* Uploads a package whose author is command->author or the user. */
int spirit_deploy(SpiritCommand *command, const sandbox_Package *package);
int spirit_run_on_trial(SpiritCommand *command); /* on a temporary network */

/* These functions print the JSON types of spirits.status. */
void spirit_print_package(const JsonValue *info);
void spirit_print_list(const JsonValue *list);
void spirit_print_runs(const JsonValue *list);
void spirit_print_result(const JsonValue *record);
bool spirit_has_succeeded(const JsonValue *record);

#endif
