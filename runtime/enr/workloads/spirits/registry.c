/* Follows the `spirit` entries of the signed logs, and fetches their packages. Each member has its
   own names, so the result does not depend on the order in which the logs arrive. */
#include "enr/workloads/spirits/inner.h"
#include "enr/base/os/process.h"
#include "enr/host/durable.h"
#include "enr/platform/tlog/save.h"

#include <spirits/replication.h>

#include <errno.h>

enum { MAX_SPIRITS = 32, MAX_NAMES = 512 }; /* for each member */

extern const host_Storage spirits_storage;

/* ---- queries ---- */

static node_Peer *owner_of(const Spirits *spirits, const Spirit *spirit)
{
    return node_peer_by_id(spirits->host->peers, spirit->owner, NODE_ID);
}

Spirit *registry_get(const Spirits *spirits, dol_String owner, dol_String name)
{
    Spirit *spirit = spirits->list;
    while (spirit && !(dol_string_equal(dol_str(spirit->name), name) &&
                       dol_string_equal(dol_str(spirit->owner), owner)))
        spirit = spirit->next;
    return spirit;
}

bool registry_is_own(const Spirits *spirits, const Spirit *spirit)
{
    return !strcmp(spirit->owner, spirits->host->me->id);
}

static bool is_admin(const node_Peer *peer)
{
    return peer && peer->rights & NODE_RIGHT_ADMIN;
}

/* Whether the owner is a former admin, and no other admin has adopted the Spirit yet. */
static bool is_orphan(const Spirits *spirits, const Spirit *spirit)
{
    const node_Peer *owner = owner_of(spirits, spirit);
    bool is_orphan = *spirit->wanted.hex && owner && owner->revoked && node_keeps_grants(owner);
    for (const Spirit *other = spirits->list; is_orphan && other; other = other->next)
        is_orphan = strcmp(other->former_owner, spirit->owner) || strcmp(other->name, spirit->name);
    return is_orphan;
}

/* A guest has only its own Spirits, which exist only on its own node. */
bool registry_is_listed(const Spirits *spirits, const Spirit *spirit)
{
    const node_Peer *owner = *spirit->wanted.hex ? owner_of(spirits, spirit) : NULL;
    return owner && (registry_is_own(spirits, spirit) ||
                     (node_self(spirits->host->peers)->rights &&
                      ((!owner->revoked && owner->rights) || is_orphan(spirits, spirit))));
}

static bool has_label(const Spirits *spirits, const Spirit *spirit, const char *name,
                      const char *node)
{
    node_Peer *other;
    return !strcmp(spirit->name, name) && registry_is_listed(spirits, spirit) &&
           (!node ||
            (node_peer_find(spirits->host->peers, node, &other) == owner_of(spirits, spirit) &&
             !other));
}

bool registry_has_label(const Spirits *spirits, const Spirit *spirit, dol_String label)
{
    char text[LABEL_BYTES + 1], *node = text;
    node_format(text, sizeof text, "%.*s", (int)label.len, label.data);
    const char *name = strsep(&node, "@");
    if (!has_label(spirits, spirit, name, node))
        return false;
    /* A setting must not also mean NODE.PREFIX, which has taken the name of another node. */
    const node_Peer *owner = owner_of(spirits, spirit);
    return node ? !strcmp(owner->name, node) || !strncmp(owner->id, node, strlen(node))
                : registry_is_own(spirits, spirit);
}

Spirit *registry_find(const Spirits *spirits, dol_String label, bool may_be_foreign,
                      char error[ERROR_BYTES])
{
    char text[LABEL_BYTES + 1], *node = text;
    Spirit *found = NULL;
    unsigned count = 0;
    node_format(text, sizeof text, "%.*s", (int)label.len, label.data);
    node_format(error, ERROR_BYTES, "no Spirit \"%s\" is deployed; see 'enr spirit list'", text);
    const char *name = strsep(&node, "@");
    for (Spirit *spirit = spirits->list; spirit; spirit = spirit->next) {
        if (!has_label(spirits, spirit, name, node))
            continue;
        if (node || registry_is_own(spirits, spirit))
            return spirit;
        found = spirit;
        count++;
    }
    if (count == 1 && may_be_foreign)
        return found;
    if (count)
        node_format(error, ERROR_BYTES, "%s deployed \"%s\"; name the node, as in %s@%s",
                    count > 1 ? "several nodes have" : "another node has", name, name,
                    owner_of(spirits, found)->name);
    return NULL;
}

typedef struct Usage {
    unsigned names, deployed, held;
} Usage;

static Usage usage_of(const Spirits *spirits, const char *owner)
{
    Usage usage = {0};
    for (const Spirit *spirit = spirits->list; spirit; spirit = spirit->next)
        if (!strcmp(spirit->owner, owner)) {
            usage.names++;
            usage.deployed += *spirit->wanted.hex != 0;
            usage.held += *spirit->wanted.hex && spirit->is_examined;
        }
    return usage;
}

/* ---- log entries ---- */

/* An entry becomes void if its key turns out to have been stolen. */
static bool is_valid(const Spirits *spirits, const Spirit *spirit)
{
    return tlog_has_valid_entry(spirits->host->logs, spirit->owner, spirit->life, spirit->index,
                                spirit->hash);
}

/* Keeps the list sorted by name, which is the order of the filters. */
static Spirit *add_spirit(Spirits *spirits, const char *owner, dol_String name)
{
    Spirit *spirit = node_alloc(1, sizeof *spirit), **at = &spirits->list;
    assert(name.len < sizeof spirit->name);
    spirit->spirits = spirits;
    node_format(spirit->problem, sizeof spirit->problem,
                "this node has not loaded its package yet");
    memcpy(spirit->owner, owner, NODE_ID);
    memcpy(spirit->name, name.data, name.len);
    while (*at && strcmp((*at)->name, spirit->name) < 0)
        at = &(*at)->next;
    spirit->next = *at;
    return *at = spirit;
}

static void on_entry(void *user, const tlog_Entry *entry)
{
    Spirits *spirits = user;
    spirits_manifest_Deployment deployment;
    if (spirits->host->is_stopped)
        return;
    dol_context_reset(spirits->scratch);
    if (!core_read_json(spirits->scratch, &spirits_manifest_Deployment_type,
                        (dol_String){entry->json, entry->json_len}, &deployment))
        return;
    Spirit *spirit = registry_get(spirits, dol_str(entry->author), deployment.name);
    if (spirit ? is_valid(spirits, spirit) &&
                     (entry->life == spirit->life ? entry->index <= spirit->index
                                                  : entry->life < spirit->life)
               : usage_of(spirits, entry->author).names >= MAX_NAMES)
        return;
    if (!spirit)
        spirit = add_spirit(spirits, entry->author, deployment.name);
    spirit->life = entry->life;
    spirit->index = entry->index;
    spirit->generation = deployment.generation;
    bool has_adopted = deployment.former_owner.some && is_admin(owner_of(spirits, spirit));
    node_format(spirit->former_owner, sizeof spirit->former_owner, "%.*s",
                has_adopted ? NODE_ID : 0, has_adopted ? deployment.former_owner.value.data : "");
    spirit->hash = entry->hash;
    spirit->deployed_at = entry->time_ms;
    blobs_parse_name(deployment.package.data, deployment.package.len, &spirit->wanted);
    spirit->filters_all = dol_string_equal(deployment.filter, dol_str("all"));
    spirit->filters_cloud = dol_string_equal(deployment.filter, dol_str("cloud"));
    spirit->is_examined = spirit->is_over_budget = false;
    spirit->fetches = 0;
    spirits->has_new_entries = true;
    spirits_wake(spirits);
}

static bool has_room(const Spirits *spirits, dol_String name)
{
    const Spirit *known = registry_get(spirits, dol_str(spirits->host->me->id), name);
    Usage usage = usage_of(spirits, spirits->host->me->id);
    return (known && *known->wanted.hex) ||
           (usage.deployed < MAX_SPIRITS && (known || usage.names < MAX_NAMES));
}

/* Other nodes would not store the package. */
static bool exceeds_budget(const Spirits *spirits, dol_String name, const sandbox_Package *package)
{
    uint64_t bytes = package->size;
    for (const Spirit *spirit = spirits->list; spirit; spirit = spirit->next)
        if (registry_is_own(spirits, spirit) && spirit->package &&
            !dol_string_equal(dol_str(spirit->name), name))
            bytes += spirit->package->size;
    return bytes > spirits->package_bytes.limits.each;
}

/* The package becomes durable before the entry that names it. */
static bool store_package(Host *host, const sandbox_Package *package)
{
    char path[PATH_MAX];
    tlog_add_to_save(host->logs, blobs_path(host->config->directory, NULL, path));
    tlog_add_to_save(host->logs, blobs_path(host->config->directory, &package->name, path));
    return blobs_put(host->config->directory, &package->bytes);
}

static bool append(Spirits *spirits, const spirits_manifest_Deployment *deployment)
{
    node_Bytes json = {0};
    bool ok = core_append_json(spirits->scratch, spirits_storage.type, deployment, &json) &&
              tlog_append_data(spirits->host->logs, spirits_storage.kind, (char *)json.data,
                               json.len, !deployment->package.len);
    node_bytes_free(&json);
    return ok;
}

bool registry_publish(Spirits *spirits, dol_String name, const sandbox_Package *package,
                      char error[ERROR_BYTES])
{
    Host *host = spirits->host;
    const Spirit *known = registry_get(spirits, dol_str(host->me->id), name);
    const spirits_manifest_Deployment deployment = {
        name,
        dol_str(package ? package->name.hex : ""),
        known && *known->wanted.hex ? known->generation : randombytes_random(),
        package ? package->statement.manifest.triggers.filter : dol_str(""),
        {known && *known->former_owner, dol_str(known ? known->former_owner : "")}};
    *error = 0;
    if (!has_room(spirits, name))
        node_format(
            error, ERROR_BYTES,
            "a node can have %d Spirits, and use %d names in all; remove one, or reuse a name",
            MAX_SPIRITS, MAX_NAMES);
    else if (package && exceeds_budget(spirits, name, package))
        node_format(error, ERROR_BYTES,
                    "the packages of one node may have %" PRIu64 " MiB together; remove a Spirit",
                    spirits->package_bytes.limits.each >> 20);
    else if (package && package->bytes.len && !store_package(host, package))
        node_format(error, ERROR_BYTES, "cannot store the package: %s", strerror(errno));
    else if (!append(spirits, &deployment))
        node_format(error, ERROR_BYTES, "cannot write the log: %s", tlog_error(host->logs));
    registry_update(spirits);
    return !*error;
}

static bool is_senior_admin(const Host *host)
{
    const dol_List_trust_roster_Member members = host->roster->value.members;
    for (const trust_roster_Member *one = members.data; one && one < members.data + members.len;
         one++)
        if (one->status == trust_roster_MemberStatus_Active && one->rights.admin)
            return dol_string_equal(one->id, dol_str(host->me->id));
    return false;
}

/* One admin adopts the orphans, so that none gets two owners. An orphan whose name that admin uses
   stays as it is. */
static void adopt_orphans(Spirits *spirits)
{
    Host *host = spirits->host;
    for (const Spirit *spirit = spirits->list; spirit; spirit = spirit->next) {
        const dol_String name = dol_str(spirit->name);
        if (!spirit->package || !is_orphan(spirits, spirit) || !is_senior_admin(host))
            continue;
        const Spirit *own = registry_get(spirits, dol_str(host->me->id), name);
        if ((!own || !*own->wanted.hex) && has_room(spirits, name) &&
            append(spirits, &(spirits_manifest_Deployment){
                                name,
                                dol_str(spirit->wanted.hex),
                                spirit->generation,
                                spirit->package->statement.manifest.triggers.filter,
                                {true, dol_str(spirit->owner)}}))
            host_log_event(host, LOG_LEVEL_INFO, "spirit.changed",
                           "Adopted the Spirit %s of the former admin %s.", spirit->name,
                           node_name_of(host->peers, spirit->owner));
    }
}

/* ---- packages ---- */

static void unload(Spirit *spirit, const char *problem)
{
    host_charge(&spirit->spirits->package_bytes, spirit->owner, -(int64_t)spirit->charged);
    spirit->charged = 0;
    sandbox_release_package(spirit->package);
    spirit->package = NULL;
    spirit->is_missing = false;
    node_format(spirit->problem, sizeof spirit->problem, "%s", problem);
}

static void erase_obsolete_data(Spirits *spirits, Spirit *spirit)
{
    if (spirit->has_obsolete_data)
        storage_erase(spirits, spirit);
    spirit->has_obsolete_data = false;
}

static void load(Spirits *spirits, Spirit *spirit)
{
    node_Bytes bytes;
    erase_obsolete_data(spirits, spirit);
    unload(spirit, "this node has not received its package yet");
    spirit->is_missing = !blobs_get(spirits->host->config->directory, &spirit->wanted, &bytes);
    if (spirit->is_missing)
        return;
    /* A blob that is no valid package takes space too. */
    size_t size = registry_is_own(spirits, spirit) ? 0 : bytes.len;
    spirit->is_over_budget = !host_charge(&spirits->package_bytes, spirit->owner, (int64_t)size);
    spirit->charged = spirit->is_over_budget ? 0 : size;
    if (!(spirit->package = sandbox_open_package(&bytes, spirit->problem)))
        return;
    sandbox_evict_module(spirit->package, spirits->host->config->directory);
    if (spirit->is_over_budget)
        unload(spirit, "the packages of its owner exceed this node's budget");
    else if (!dol_string_equal(spirit->package->statement.manifest.name, dol_str(spirit->name)))
        unload(spirit, "its package has another name");
    else if (!storage_open(spirits, spirit))
        unload(spirit, "its data in local.db cannot be read; see the node's log");
    else
        *spirit->problem = 0;
}

static void on_fetched(void *user, dol_Context *ctx, const void *response, const char *error)
{
    Spirit *spirit = user;
    Spirits *spirits = spirit->spirits;
    spirit->download = NULL;
    if (error)
        return;
    dol_String content =
        host_from_base64(ctx, ((const spirits_replication_PackageResponse *)response)->content);
    const node_Bytes bytes = {.data = (uint8_t *)content.data, .len = content.len};
    blobs_Name found = blobs_name_of(&bytes);
    if (!spirit->is_missing || bytes.len > BLOBS_MAX_BYTES ||
        strcmp(found.hex, spirit->wanted.hex) != 0)
        return;
    spirit->is_examined = !blobs_put(spirits->host->config->directory, &bytes);
    if (spirit->is_examined)
        node_format(spirit->problem, ERROR_BYTES, "cannot store its package: %s", strerror(errno));
    spirits->has_new_entries |= !spirit->is_examined;
    spirits_wake(spirits);
}

/* Asks the owner first, and then other members at random. */
static void fetch(Spirits *spirits, Spirit *spirit)
{
    const node_Peers *peers = spirits->host->peers;
    const spirits_replication_PackageRequest request = {dol_str(spirit->wanted.hex)};
    for (const Spirit *other = spirits->list; other; other = other->next)
        if (other->download && !strcmp(other->owner, spirit->owner))
            return; /* each download occupies several times its size in memory */
    for (size_t i = 0; i <= peers->count && !spirit->download; i++) {
        node_Peer *peer = spirit->fetches++
                              ? peers->list[randombytes_uniform((uint32_t)peers->count)]
                              : owner_of(spirits, spirit);
        if (peer != node_self(peers) && !peer->revoked && node_is_connected(peer))
            spirit->download =
                host_rpc_start(spirits->packages, peer, &request, on_fetched, spirit);
    }
}

static void send_package(void *user, dol_Context *ctx, host_Rpc *rpc, const void *request)
{
    const Spirits *spirits = user;
    const spirits_replication_PackageRequest *wanted = request;
    node_Bytes content = {0};
    blobs_Name name;
    if (wanted && blobs_parse_name(wanted->hash.data, wanted->hash.len, &name))
        blobs_get(spirits->host->config->directory, &name, &content);
    host_rpc_respond(rpc, &(spirits_replication_PackageResponse){
                              host_to_base64(ctx, content.data, content.len)});
    node_bytes_free(&content);
}

/* Returns whether anything has changed. */
static bool examine(Spirits *spirits, Spirit *spirit)
{
    bool was_examined = spirit->is_examined, is_removed = !*spirit->wanted.hex;
    if (!is_removed && !(registry_is_listed(spirits, spirit) && is_valid(spirits, spirit) &&
                         (was_examined || usage_of(spirits, spirit->owner).held < MAX_SPIRITS))) {
        bool was_loaded = spirit->package != NULL;
        unload(spirit, "its deployment is no longer valid; deploy it again");
        spirit->is_examined = false;
        return was_loaded;
    }
    spirit->is_examined = true;
    if (!was_examined && is_removed) {
        unload(spirit, "it was removed");
        spirit->has_obsolete_data = true;
    } else if (!was_examined) {
        load(spirits, spirit);
    }
    if (spirit->is_missing)
        fetch(spirits, spirit);
    return !was_examined;
}

/* If a revocation is annulled, the owner has the packages. */
static bool is_unwanted(const Spirits *spirits, const Spirit *spirit)
{
    const node_Peer *owner = owner_of(spirits, spirit);
    return !registry_is_own(spirits, spirit) &&
           (spirit->is_over_budget || (owner && owner->revoked && !is_admin(owner)));
}

static bool is_used(void *user, const blobs_Name *name)
{
    const Spirits *spirits = user;
    for (const Spirit *spirit = spirits->list; spirit; spirit = spirit->next)
        if (!strcmp(spirit->wanted.hex, name->hex) && !is_unwanted(spirits, spirit))
            return true;
    return false;
}

static void report_deployments(Spirits *spirits)
{
    node_Bytes list = {0};
    uint32_t count = 0;
    for (const Spirit *spirit = spirits->list; spirit; spirit = spirit->next) {
        if (!spirit->package)
            continue;
        const spirits_manifest_Manifest *manifest = &spirit->package->statement.manifest;
        const spirits_manifest_Limits *limits = &manifest->limits;
        char why[ERROR_BYTES];
        bool is_confidential = true;
        spirits_manifest_Manifest_is_confidential_try(spirits_scratch(spirits), manifest,
                                                      &is_confidential);
        const spirits_protocol_Spirit item = {
            .id = id_of(spirit),
            .deployed_at = spirit->deployed_at,
            /* A node that would fail leaves the slots to the others. */
            .schedule =
                grants_suffice(spirits, spirit, why) ? manifest->triggers.schedule : dol_str(""),
            .is_confidential = is_confidential,
            .fuel = limits->fuel,
            .timeout_ms = limits->timeout.ms,
            .concurrency = limits->concurrency,
            .credits_per_run = limits->credits_per_run,
            .credits_per_day = limits->credits_per_day};
        node_bytes_append(&list, &item, sizeof item);
        count++;
    }
    spirits_submit(spirits, CALL(Deployed, (spirits_protocol_Spirit *)list.data, count, 0));
    node_bytes_free(&list);
}

void registry_update(Spirits *spirits)
{
    const Host *host = spirits->host;
    tlog_Store *logs = host->logs;
    bool has_changed = spirits->rules_version != host_rules_version(host) ||
                       spirits->roster_version != host->roster->version;
    spirits->rules_version = host_rules_version(host);
    spirits->roster_version = host->roster->version;
    if (spirits->log_epoch != tlog_epoch(logs)) { /* an earlier deployment may count again */
        spirits->log_epoch = tlog_epoch(logs);
        tlog_replay(logs, spirits_storage.kind, on_entry, spirits);
    }
    adopt_orphans(spirits);
    spirits->has_new_entries = false;
    for (Spirit *spirit = spirits->list; spirit; spirit = spirit->next)
        has_changed |= examine(spirits, spirit);
    if (!has_changed)
        return;
    spirits_report_machine(spirits);
    report_deployments(spirits);
    spirits->has_garbage = true;
    spirits_wake(spirits);
}

void registry_collect_garbage(Spirits *spirits)
{
    if (!spirits->has_garbage || !host_may_delete(&spirits->soon))
        return;
    spirits->has_garbage = false;
    for (Spirit *spirit = spirits->list; spirit; spirit = spirit->next)
        erase_obsolete_data(spirits, spirit);
    blobs_collect(spirits->host->config->directory, is_used, spirits);
    os_trim_heap();
}

void registry_follow_clock(Spirits *spirits)
{
    char error[ERROR_BYTES];
    const Host *host = spirits->host;
    for (const Spirit *spirit = spirits->list; spirit && !host->wrong_clock; spirit = spirit->next)
        if (spirit->package && registry_is_own(spirits, spirit) &&
            spirits_timetable_is_from_the_future(spirits->scratch, spirit->deployed_at,
                                                 host_wall_ms(host)))
            registry_publish(spirits, dol_str(spirit->name), spirit->package, error);
}

void registry_begin(Spirits *spirits)
{
    static const host_Service service = {
        .name = "spirit-package",
        .request_type = &spirits_replication_PackageRequest_type,
        .response_type = &spirits_replication_PackageResponse_type,
        .max_request_bytes = 2 * BLOBS_NAME_DIGITS,
        .max_response_bytes = 2 * BLOBS_MAX_BYTES,
        .timeout_ms = 120000,
        .max_open_calls = 4,
        .calls = {.tokens = 8, .period_ms = 1000, .burst = 8},
        .bytes = {.tokens = 16 << 20, .period_ms = 1000, .burst = 16 << 20},
        .admits = host_admits_members,
        .serve = send_package};
    Host *host = spirits->host;
    spirits->packages = host_endpoint_new(host, host->bytestreams, &service, spirits);
    spirits->package_bytes.limits = node_client_budgets_PACKAGE_BYTES;
    spirits->log_epoch = tlog_epoch(host->logs);
    tlog_subscribe(host->logs, spirits_storage.kind, on_entry, spirits);
}

void registry_end(Spirits *spirits)
{
    host_endpoint_free(spirits->packages);
    host_budget_free(&spirits->package_bytes);
    for (Spirit *spirit; (spirit = spirits->list); free(spirit)) {
        spirits->list = spirit->next;
        storage_save(spirits, spirit);
        dol_system_free(spirit->storage);
        sandbox_release_package(spirit->package);
    }
}
