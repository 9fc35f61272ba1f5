/* Creates the data directory of a node. The file enr.toml is written last, so a directory without
   it belongs to an unfinished attempt, which can be repeated. The functions that return false print
   an error first. */
#ifndef ENR_IDENTITY_SETUP_H
#define ENR_IDENTITY_SETUP_H

#include "enr/platform/identity/invitations.h"
#include "enr/platform/identity/roster.h"

typedef struct node_Setup {
    const char *directory;
    const char *address_settings; /* the result of node_address_settings */
    const char *http;             /* the setting node.http_address */
    const char *name;             /* NULL selects the host name */
    uint64_t region;
    bool founds_region; /* implied for the founder of a network */
    /* Set only by `enr admin follow`: the path of the node's key, and the generation that it
     * leaves. */
    const char *old_key;
    const node_Network *old_network;
    node_RegionSizes sizes; /* only for the founder of a network */
} node_Setup;

/* Stores the name that the node requests. Fails if setup->name is invalid. */
bool node_choose_name(const node_Setup *setup, char name[NODE_NAME_MAX + 1]);
/* Creates the directory and the node's key. The key of an unfinished attempt is reused. Fails if
   enr.toml exists. The caller ends the identity in either case. */
bool node_begin_setup(const node_Setup *setup, node_Identity *identity);
/* Writes the files `network`, `node.id`, `key.cache` and enr.toml. */
bool node_finish_setup(const node_Setup *setup, const node_Network *network, const char *id,
                       const node_PublicKey *key);

/* Creates a network, its root key and its first node, which gets `balance` credits. The region's
   revival pool gets `reserve` credits. */
bool node_found_network(const node_Setup *setup, uint64_t balance, uint64_t reserve);

/* Signs a recovered network with a new root key, and writes the files that its founder needs. */
bool node_found_generation(const char *directory, node_Network *network,
                           const node_Identity *founder);

/* The roster of a data directory, opened read-only. It must not be moved. */
typedef struct node_RosterCopy {
    node_Network network;
    node_Identity me; /* only the id is set */
    node_Peers peers;
    node_Roster roster;
} node_RosterCopy;

/* Reads the roster, also while the node is running. Close it even if the function fails. */
bool node_read_roster(const char *directory, node_RosterCopy *copy);
/* Like node_read_roster, but also fails if logs are damaged or gone, because the roster may then
   lack members and revocations. */
bool node_read_whole_roster(const char *directory, node_RosterCopy *copy);
void node_close_roster(node_RosterCopy *copy);

/* Checks the node's rights and issues an invitation, also while the node is stopped. Returns the
   token, which the caller frees, or NULL after printing an error. */
char *node_issue_invitation(const char *directory, node_Invitation invitation);

#endif
