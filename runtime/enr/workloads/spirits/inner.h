/* Internal declarations of the Spirits driver. See docs/enr/design/programs.md#spirits.

   Workers, byte streams, subrequests and the core only call spirits_wake. The work is then done in
   one pass, so no callback frees something that its caller still uses. */
#ifndef ENR_SPIRITS_INNER_H
#define ENR_SPIRITS_INNER_H

#include "enr/platform/blobs/store.h"
#include "enr/host/access.h"
#include "enr/host/budget.h"
#include "enr/host/holds.h"
#include "enr/host/rpc.h"
#include "enr/platform/net/buffered.h"
#include "enr/core/json.h"
#include "enr/gateway/extension.h"
#include "enr/base/common/text.h"
#include "enr/memory/memory.h"
#include "enr/platform/sandbox/pool.h"

#include <spirits/subsystem.h>
#include <spirits/storage.h>

#include <assert.h>
#include <inttypes.h>

enum {
    NAME_BYTES = 41,                              /* with the NUL */
    LABEL_BYTES = NAME_BYTES + NODE_NAME_MAX + 1, /* NAME@NODE */
    ERROR_BYTES = SANDBOX_ERROR_BYTES
};

#define CALL(name, ...) \
    (&(spirits_subsystem_Call){.tag = spirits_subsystem_Call_##name, .as.name = {__VA_ARGS__}})
#define ENDING(name) spirits_protocol_Ending_##name
#define TRIGGER(name) spirits_protocol_Trigger_##name
#define RUN_SERVICE "spirit"
#define WEBHOOK_PREFIX "/spirits/"

typedef struct Spirits Spirits;

/* ---- registry.c: the deployments in the signed logs ---- */

/* A name that a member has used. It stays in memory, so that no older entry can revive it. */
typedef struct Spirit {
    Spirits *spirits;
    struct Spirit *next;
    char owner[NODE_ID + 1], name[NAME_BYTES];
    /* The latest entry: */
    uint64_t life, index, deployed_at;
    uint32_t generation;
    char former_owner[NODE_ID + 1]; /* or ""; only an admin can adopt a Spirit */
    tlog_Hash hash;
    blobs_Name wanted; /* empty if the Spirit was removed */
    bool filters_all, filters_cloud;

    sandbox_Package *package; /* NULL if the Spirit cannot run; `problem` then says why */
    char problem[ERROR_BYTES];
    bool is_examined, is_missing; /* the blob has been looked for; it has to be fetched */
    bool has_obsolete_data;       /* it was removed, but its store has not been erased yet */
    bool is_over_budget;
    size_t fetches, charged; /* the bytes of the package that count towards its owner's budget */
    host_Rpc *download;      /* of the package, or NULL */

    dol_System *storage; /* a spirits.storage.Storage, or NULL */
    bool is_unsaved;
    uint64_t change; /* the value of Spirits.changes when this node last changed the shared part */
} Spirit;

void registry_begin(Spirits *spirits);
void registry_update(Spirits *spirits); /* loads and unloads packages, and tells the core */
void registry_collect_garbage(Spirits *spirits); /* deletes unused packages and stores */
/* Repeats the deployments that were made while the clock was far ahead. */
void registry_follow_clock(Spirits *spirits);
void registry_end(Spirits *spirits);
Spirit *registry_get(const Spirits *spirits, dol_String owner, dol_String name); /* or NULL */
bool registry_is_listed(const Spirits *spirits, const Spirit *spirit);
/* Whether a label, NAME@NODE or NAME, means this Spirit. A bare name means one of this node. */
bool registry_has_label(const Spirits *spirits, const Spirit *spirit, dol_String label);
bool registry_is_own(const Spirits *spirits, const Spirit *spirit);
/* Finds a listed Spirit by NAME@NODE or NAME. A bare name means this node's Spirit, or with
   `may_be_foreign`, the only Spirit of that name. Returns NULL with a message otherwise. */
Spirit *registry_find(const Spirits *spirits, dol_String label, bool may_be_foreign,
                      char error[ERROR_BYTES]);
/* Appends a deployment to this node's log, or a removal if `package` is NULL. */
bool registry_publish(Spirits *spirits, dol_String name, const sandbox_Package *package,
                      char error[ERROR_BYTES]);

static inline spirits_protocol_SpiritId id_of(const Spirit *spirit)
{
    return (spirits_protocol_SpiritId){{dol_str(spirit->owner)}, dol_str(spirit->name)};
}

/* ---- storage.c and replication.c: the key-value store and the latest runs ---- */

bool storage_open(Spirits *spirits, Spirit *spirit);
void storage_erase(Spirits *spirits, Spirit *spirit);
bool storage_save(Spirits *spirits, Spirit *spirit);
/* The result is valid until the next call on the storage. */
dol_String storage_get(Spirits *spirits, const Spirit *spirit, uint64_t run, dol_String key);
bool storage_set(Spirits *spirits, const Spirit *spirit, uint64_t run, dol_String key,
                 dol_String value);
/* Records a run, and applies its writes if it has succeeded. Returns false if they are not on disk.
 */
bool storage_finish(Spirits *spirits, Spirit *spirit, const spirits_status_RunRecord *record);
/* Returns false if there is nothing to share. `contents` lives in spirits_scratch. */
bool storage_export(Spirits *spirits, const Spirit *spirit, spirits_storage_Contents *contents);
bool storage_merge(Spirits *spirits, Spirit *spirit,
                   const spirits_storage_Contents *contents); /* `json` is untrusted */

void replication_begin(Spirits *spirits);
void replication_offer(Spirits *spirits);
void replication_end(Spirits *spirits);

/* ---- runs.c: the runs that this node coordinates ---- */

typedef struct Run {
    struct Run *next;
    Spirits *spirits;
    uint64_t id, started_ms; /* `started_ms` is 0 while the run is queued */
    Spirit *spirit;
    sandbox_Package *package;
    spirits_protocol_Trigger trigger;
    node_Bytes input, output, log;
    /* Receives the whole output, just before the run is freed. May be NULL. */
    void (*on_finished)(struct Run *run, const spirits_status_RunRecord *record);
    void *user;
    http_Request *http; /* whose headers the Spirit may read, or NULL */
    unsigned status;    /* set by the Spirit, like `type` */
    char type[100];
    bool is_cancelled, has_ended, has_bad_input;

    /* While it executes, one of these two is set. */
    sandbox_Worker *worker;
    node_Buffered remote;
    node_Peer *executor;
    node_Bytes frame;         /* the latest frame from `remote` */
    uint64_t fuel, call_fuel; /* as reported; what its host calls must have cost */
    sandbox_Frame call;       /* the latest host call */
    bool awaits_reply;
    char model[256];
    gateway_Subrequest subrequest;
    memory_Call *memory_call; /* or NULL */
} Run;

/* Queues a run. `order` needs only the trigger and the options. The Spirit must have its package.
 */
Run *run_start(Spirits *spirits, Spirit *spirit, spirits_protocol_Order order, dol_String input);
void run_cancel(Run *run); /* on_finished is not called any more */
void run_reply(Run *run, int64_t number, dol_String string);
__attribute__((format(printf, 3, 4))) void run_end(Run *run, spirits_protocol_Ending ending,
                                                   const char *format, ...);
void runs_perform(Spirits *spirits, const spirits_subsystem_Action *action);
void runs_work(Spirits *spirits);
void runs_end(Spirits *spirits);
void runs_audit(Spirits *spirits, const sandbox_Package *package,
                const spirits_protocol_Receipt *receipt);

/* ---- imports.c, outbound.c and notes.c: the host functions; each leads to run_reply or run_end
 * ----
 */

void imports_call(Run *run);
/* Answers a call about the executing node. Returns false for any other call. */
bool imports_sense(Spirits *spirits, const sandbox_Frame *call, int64_t *result);

void outbound_fetch(Run *run);
void outbound_choose_model(Run *run); /* asks the core for an advance */
void outbound_ask_model(Run *run, uint64_t advance);
void outbound_reply(Run *run); /* once the subrequest is done */
void outbound_stop(Run *run);

void spirit_notes_call(Run *run);
void spirit_notes_stop(Run *run);

/* ---- grants.c: what this node entrusts to a Spirit ---- */

const spirits_config_Grant *grants_of(const Spirits *spirits, const Spirit *spirit); /* or NULL */
/* Whether this node has all that the Spirit needs, which must have its package. Otherwise says why
 * not. */
bool grants_suffice(const Spirits *spirits, const Spirit *spirit, char why[ERROR_BYTES]);
void grants_reply_secret(Run *run, dol_String name);

/* ---- hosted.c: the runs that this node executes for other members ---- */

bool hosted_runs_accept(void *spirits, node_ByteStream *stream, node_Peer *peer);
void hosted_runs_work(Spirits *spirits);
void hosted_runs_end(Spirits *spirits);

/* ---- routes.c, webhooks.c and filters.c: what starts a run ---- */

void routes_begin(Spirits *spirits);
/* Starts a run for an HTTP request, with its body as the input, and sets Run.user to the request.
   Returns NULL after responding with an error. `respond` must call http_cancel_on_close. */
Run *routes_start_run(Spirits *spirits, Spirit *spirit, http_Request *http,
                      spirits_protocol_Order order,
                      void (*respond)(Run *, const spirits_status_RunRecord *));
dol_List_spirits_status_SpiritStatus routes_list(dol_Context *ctx, const Spirits *spirits);
void webhooks_begin(Spirits *spirits);
void filters_begin(Spirits *spirits);
void filters_work(Spirits *spirits);
void filters_end(Spirits *spirits);

/* ---- driver.c ---- */

struct Spirits {
    Host *host;
    Gateway *gateway;
    const spirits_config_SpiritsConfig *config;
    dol_Context *scratch; /* see spirits_scratch */
    dol_Context *memory;  /* for the storages */
    bool has_store_failed;
    host_Timer soon;
    uint64_t shutdown_ms; /* or 0 */

    Spirit *list;
    host_Budget package_bytes;
    uint64_t log_epoch, rules_version, roster_version;
    bool has_new_entries, has_garbage;
    host_Endpoint *packages, *storages;
    sandbox_Pool pool;
    node_Bytes actions;         /* queued values of spirits_subsystem_Action */
    dol_Context *action_memory; /* of `actions`, or NULL */
    struct RunHold *holds;
    Run *runs;
    struct Chain *chains;
    struct HostedRun *hosted_runs;
    uint64_t executing_hosted;
    struct Partner *partners;
    uint64_t changes;

    uint64_t ended[spirits_protocol_Ending_case_count], fuel, credits;
};

void spirits_wake(void *spirits);
void spirits_perform(Spirits *spirits, const spirits_subsystem_Action *action);
void spirits_on_stream(void *spirits, node_ByteStream *stream); /* calls spirits_wake */
void spirits_submit(Spirits *spirits, const spirits_subsystem_Call *call);
const spirits_subsystem_State *spirits_state(const Spirits *spirits);
/* Returns an empty context, whose results are valid until this function is called again. */
dol_Context *spirits_scratch(const Spirits *spirits);
void spirits_report_machine(Spirits *spirits);
/* Writes a value to the local store as JSON, or deletes it with NULL. Logs a failure. */
bool spirits_save(Spirits *spirits, const char *key, const dol_Type *type, const void *value);
/* Leaves `value` unchanged if the key is missing. The value lives in `scratch`. */
bool spirits_load(Spirits *spirits, const char *key, const dol_Type *type, void *value);

/* ---- actions.c ---- */

void actions_add(Spirits *spirits, const spirits_subsystem_Action *action);
void actions_work(Spirits *spirits); /* passes all but Hold and Settle to spirits_perform */
void actions_end(Spirits *spirits);

#endif
