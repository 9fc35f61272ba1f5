/* Reads enr.toml and validates it against the constraints of specs/node/config.dol. */
#ifndef ENR_CONFIG_CONFIG_H
#define ENR_CONFIG_CONFIG_H

#include "enr/base/common/address.h"
#include "enr/core/core.h"
#include "enr/platform/identity/peers.h"

#include <node/config.h>

/* NODE_PATH and NODE_FILE are the buffer sizes for a path and for a file name, including the NUL.
   NODE_SEEDS is the maximum number of seed addresses. */
enum { NODE_PATH = 4096, NODE_FILE = 256, NODE_SEEDS = 16 };

typedef struct node_Config {
    /* The data directory, which contains enr.toml and everything that the node stores. */
    char directory[NODE_PATH - NODE_FILE];
    char key_file[NODE_PATH];
    struct sockaddr_in6 address, http;
    /* How long a datagram of each priority may wait in the inbox. */
    uint64_t critical_ttl_ms, market_ttl_ms, background_ttl_ms;
    char bus[200]; /* the address of a message bus, or "" */
    /* endpoints that the node contacts while it has no connected peer */
    char seeds[NODE_SEEDS][NODE_ENDPOINT_BYTES];
    size_t seed_count;
    /* endpoints that the node announces ahead of the addresses on which it listens */
    char advertised[NODE_MAX_ADDRESSES][NODE_ENDPOINT_BYTES];
    size_t advertised_count;
    enr_types_NodeRecord record; /* the node's initial record, without its id */
    enr_core_SeptalGateConfig gates;
    double budget; /* maximum price that the node pays, as a multiple of the base price */
    bool remote_balances;
    uint64_t restart_wait_ms;     /* see core_VoterStart */
    uint64_t daily_root_delay_ms; /* the uptime before which the node signs no daily root */
    uint64_t history;             /* maximum size of ledger.sqlite in bytes */
    uint8_t format; /* the node's newest format: that of the build, or node.max_format if less */
} node_Config;

/* Reads and validates the configuration file at `path`. If it is invalid, prints each error to
   standard error with its line, key and cause, and returns false. */
bool node_read_config(const char *path, node_Config *config);

/* Like node_read_config, but also stores all settings in *settings. Their strings and lists are
   allocated in `ctx`, and are valid until `ctx` is reset. */
bool node_read_settings(const char *path, dol_Context *ctx, node_Config *config,
                        node_config_EnrConfig *settings);

/* Like node_read_settings, for a TOML file with a value of any type. */
bool node_read_toml(const char *path, dol_Context *ctx, const dol_Type *type, void *value);
/* The same for JSON that has been read. `name` stands for the file in the errors. */
bool node_read_json(const char *name, dol_String text, dol_Context *ctx, const dol_Type *type,
                    void *value);

/* Stores the path of the file `name` in the data directory. `name` must be shorter than
   NODE_FILE. */
void node_data_path(const node_Config *config, const char *name, char path[NODE_PATH]);

#endif
