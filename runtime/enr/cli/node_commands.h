/* The commands for real nodes. */
#ifndef ENR_CLI_NODE_COMMANDS_H
#define ENR_CLI_NODE_COMMANDS_H

#include "util/json.h"
#include "enr/common/log.h"
#include "enr/config/config.h"

/* A command that asks the node of this machine for something. */
typedef struct enr_Request {
    node_Config config;
    bool json;               /* print the answer as it is */
    int words;               /* number of arguments after the options */
    Arena *arena;            /* owns the answer; to be freed at the end */
    const JsonValue *answer; /* to the latest request */
    const char *text;        /* the same as JSON */
} enr_Request;

/* Reads a command line with `least` to `most` arguments after the options. Returns false if the
   program ends, with the exit status in *code. */
bool enr_begin(int argc, char **argv, const char *help, int least, int most, enr_Request *request,
               int *code);
/* Sends a request. Returns ENR_EXIT_OK, or another exit status after reporting the reason. */
int enr_request(enr_Request *request, const char *method, const char *path);
/* The text or number of a member of an object, or "" if there is none. */
const char *enr_text(const JsonValue *v, const char *key);
bool enr_is_true(const JsonValue *v, const char *key);

/* Runs a node, and its gateway if the configuration has one. Returns the exit status. */
int enr_run_node(const char *path, const char *record, const log_Logger *logger);
void enr_default_config(char path[NODE_PATH]);
/* Reads --config, --help and, unless json is NULL, --json. Returns the number of arguments that
   follow, -1 if the help was printed, or -2 if an option is wrong, which getopt has reported. */
int enr_read_config_option(int argc, char **argv, const char *usage, char path[NODE_PATH],
                           bool *json);

#endif
