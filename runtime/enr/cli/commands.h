/* The table of commands.def: help, suggestions and completion. */
#ifndef ENR_CLI_COMMANDS_H
#define ENR_CLI_COMMANDS_H

#include <stdbool.h>
#include <stdio.h>

/* Runs the command that `argv` names, and returns the exit status. argv[0] is the program. */
int enr_dispatch(int argc, char **argv);

/* The functions below take the last word of a command, which is unique. */
const char *enr_full_name(const char *name); /* such as "admin backup" */
/* Prints the end of a command's help: the commands in its group, and its examples. */
void enr_print_help_end(FILE *out, const char *name);
/* Returns the command in the group `name` that `word` may be a misspelling of, or NULL. */
const char *enr_similar_command(const char *name, const char *word);

#endif
