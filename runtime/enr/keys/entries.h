/* The entries of one kind that admins have written to the signed logs. A revocation can void an
   entry later, so a registry is computed from all valid entries whenever they may have changed. */
#ifndef ENR_KEYS_ENTRIES_H
#define ENR_KEYS_ENTRIES_H

#include "enr/node/node.h"

#include <files/registry.h>

typedef struct keys_Entries {
    node_Node *node;
    const char *kind;
    const dol_Type *type; /* of the statements */
    /* Computes the registry. `statements` is a list of `type` that is parallel to `origins`. */
    void (*evaluate)(dol_Context *ctx, dol_List_keys_authority_Origin origins, dol_List statements,
                     void *registry);
    void *registry;

    /* The remaining fields are private, and must initially be zero. */
    dol_Context *memory; /* owns the registry */
    node_Bytes list;
    bool is_stale;
    uint64_t roster_version;
} keys_Entries;

/* Subscribes to the logs and computes the registry. The struct must not be moved afterwards. */
void keys_entries_begin(keys_Entries *entries);
void keys_entries_end(keys_Entries *entries);
/* Computes the registry again if necessary, which frees the previous one. Returns whether it did.
 */
bool keys_entries_refresh(keys_Entries *entries);

/* Whether this node may append. If not, responds to the request with an error. */
bool keys_entries_check_admin(const keys_Entries *entries, http_Request *http);
/* Appends a statement durably. On failure, returns false, and responds to the request with an error
   unless `http` is NULL. The registry stays valid until it is refreshed. */
bool keys_entries_append(keys_Entries *entries, const void *statement, http_Request *http);

/* Computes the current registry in `memory`, and leaves entries->registry valid. The latest entry
   wins, so this is how a route finds out whether the entry that it has appended has an effect. */
void keys_entries_evaluate(const keys_Entries *entries, dol_Context *memory, void *registry);
/* Responds that it has none. */
void keys_entries_fail_overridden(http_Request *http);

#endif
