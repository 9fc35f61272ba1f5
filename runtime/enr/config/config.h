/* Reads enr.toml. The constraints of specs/node/config.dol check its values. */
#ifndef ENR_CONFIG_CONFIG_H
#define ENR_CONFIG_CONFIG_H

#include "enr/core/core.h"
#include "enr/identity/peers.h"

#include <node/node.h> /* generated */

/* Sizes in bytes of a path, and of the name of a file beside enr.toml. Both include the final
   zero. */
enum { NODE_PATH = 4096, NODE_FILE = 256, NODE_SEEDS = 16 };

typedef struct node_Config {
    char directory[NODE_PATH -
                   NODE_FILE]; /* contains enr.toml and everything that the node stores */
    char key_file[NODE_PATH];
    struct sockaddr_in6 address, http;
    struct sockaddr_in6 gateway; /* if there is one */
    /* How long a datagram of each priority may wait in the inbox. */
    uint64_t critical_ttl_ms, market_ttl_ms, background_ttl_ms;
    char bus[200];                         /* the address of a message bus, or "" */
    struct sockaddr_in6 seeds[NODE_SEEDS]; /* called while no other node is connected */
    size_t seed_count;
    enr_types_NodeRecord record; /* the node's initial record, without its id */
    enr_core_SeptalGateConfig gates;
    double budget;    /* the highest multiple of a base price that it pays */
    uint64_t history; /* the size in bytes to which ledger.sqlite may grow */
} node_Config;

/* Returns false after reporting every error on standard error, with its line, key and reason. */
bool node_read_config(const char *path, node_Config *config);

/* Reads the configuration like node_read_config, and also stores the whole content in *settings.
   Its texts and lists are allocated in the context, and valid until that is reset. */
bool node_read_settings(const char *path, dol_Context *ctx, node_Config *config,
                        node_config_EnrConfig *settings);

/* Stores the path of a file beside enr.toml. `name` must be shorter than NODE_FILE. */
void node_data_path(const node_Config *config, const char *name, char path[NODE_PATH]);

#endif
