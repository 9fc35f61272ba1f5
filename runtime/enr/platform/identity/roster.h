/* Evaluates the roster (specs/trust/roster.dol) over the shared logs of a data directory, and
   copies the result to the table of peers. It needs no event loop, so commands can use it. */
#ifndef ENR_IDENTITY_ROSTER_H
#define ENR_IDENTITY_ROSTER_H

#include "enr/base/os/clock.h"
#include "enr/platform/identity/carriers.h"
#include "enr/platform/identity/peers.h"
#include "enr/platform/identity/records.h"

/* Returns the address of element `index` of a DOL list. */
#define NODE_ITEM(list, index) \
    dol_get((dol_List){(list).data, (list).len, (list).cap}, index, sizeof *(list).data)
/* The same for the entries of a DOL map, in the order of their keys. A large map may be a tree. */
#define NODE_ENTRY(map, index) \
    dol_get((dol_List){(map).entries, (map).len, (map).cap}, index, sizeof *(map).entries)

/* How a peer has changed. */
typedef struct node_PeerChange {
    bool was_revoked; /* also true for a peer that was just added */
    bool is_new, has_new_key;
} node_PeerChange;

typedef struct node_Roster {
    node_Peers *peers;
    tlog_Store *logs;
    node_Records *records;
    node_Carriers carriers;
    trust_roster_Roster value; /* valid until the roster is next evaluated */
    uint64_t version;          /* number of evaluations so far */
    /* For the results of actions.h. The caller resets it when it no longer needs them. */
    dol_Context *scratch;
    /* Called after an evaluation for each peer that was added, or whose key, rights or `revoked`
       flag has changed. It must not append to the shared log. May be NULL. */
    void (*on_change)(void *user, node_Peer *peer, node_PeerChange change);
    void *user;
    /* Makes the local node's votes to revoke take effect at the next evaluation. */
    bool trusts_own_votes;

    dol_Context *memory; /* owns `value` */
    bool is_stale;
    bool is_writable;
} node_Roster;

/* Opens the logs and fills `peers`, which must be empty. The table always includes the local node.
   Without `writable`, only the id of peers->me is used, and the node may be running. The roster
   must not be moved. On failure, returns false and writes a message to `error`. Call
   node_roster_close in either case. */
bool node_roster_open(node_Roster *roster, const char *directory, node_Peers *peers, bool writable,
                      char error[TLOG_ERROR_BYTES]);
void node_roster_close(node_Roster *roster); /* also closes the logs; accepts all zeros */
/* Evaluates the roster at the current time. New log entries cause an evaluation by themselves, so
   this call is needed only to notice expiry. */
void node_roster_refresh(node_Roster *roster);

/* Whether the root or an admin has revoked an id. Use it for a node that the roster lacks. */
bool node_is_revoked_in_advance(const node_Roster *roster, const char *id);
/* Returns the Unix time in ms of the latest revocation of an id or vote against it, or 0. */
uint64_t node_revoked_at(const node_Roster *roster, const char *id);

#endif
