/* Internal declarations of the driver of API keys. */
#ifndef ENR_KEYS_INNER_H
#define ENR_KEYS_INNER_H

#include "enr/base/common/rate_limit.h"
#include "enr/core/json.h"
#include "enr/host/registry.h"
#include "enr/gateway/keys/keys.h"
#include "enr/gateway/keys/macaroon.h"

#include <keys/status.h>
#include <keys/subsystem.h>

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct keys_Keys {
    Host *host;
    host_Registry entries;
    keys_registry_Registry registry; /* read it through keys_registry */
    dol_Context *scratch;            /* for F_try; reset after each use */
    uint64_t saved_revision, roles_version;
    bool has_store_failed;
    keys_Advisor *advisor;
    void *advisor_user;
    uint64_t refusals;
    node_Bucket logged; /* the rate limit of keys_log_refusal */
};

/* Returns the current registry, which is valid until this function is next called. */
const keys_registry_Registry *keys_registry(keys_Keys *keys);
const keys_subsystem_State *keys_state(const keys_Keys *keys);
/* Must be called inside dol_call. */
dol_List_keys_alerts_Alert keys_alerts(dol_Context *ctx, const keys_Keys *keys);
/* Tells the core about the admins and guests, if the roster has changed. */
void keys_update_roles(keys_Keys *keys);

/* ---- routes.c ---- */

extern const host_Route keys_routes[];
/* Must be called inside dol_call. */
keys_status_KeyList keys_list(dol_Context *ctx, keys_Keys *keys);

#endif
