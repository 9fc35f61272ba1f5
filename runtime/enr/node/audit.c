#include "enr/node/audit.h"

#include "enr/base/common/rate_limit.h"
#include "enr/core/json.h"
#include "enr/node/daily_root.h"
#include "enr/base/os/files.h"
#include "enr/platform/tlog/chain.h"
#include "enr/platform/tlog/inner.h"
#include "enr/platform/tlog/save.h"

#include <logs/audit.h>

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

enum {
    TICK_MS = 1000,
    TICKS_PER_MINUTE = 60000 / TICK_MS,
    MAX_COUNTERS = 64,           /* the named sources, and one counter for each reason */
    MAX_PENDING_BYTES = 4 << 20, /* bounds the memory while the disk refuses writes */
    MAX_MESSAGE_BYTES = 400
};

typedef struct Counter {
    const char *reason;
    char source[64];
    uint64_t count;
} Counter;

struct node_Audit {
    uv_timer_t timer;
    uint64_t ticks, frames_at; /* the latter is the tick of the latest `frames` entry */
    node_Bytes pending;        /* a bundle of the entries that are not written yet */
    bool has_failed;           /* the last write failed, and the failure was logged */
    Counter counters[MAX_COUNTERS];
    size_t counter_count, named_count;
    node_Bucket refusals; /* the rate limit of `refusals` entries */
    tlog_Chain chain;
    node_DailyRoots roots;
};

/* ---- entries ---- */

void node_audit_entry(node_Node *node, const char *kind, const dol_Type *type, const void *body)
{
    if (!node->audit || node->audit->pending.len > MAX_PENDING_BYTES)
        return;
    node_Bytes json = {0};
    if (core_append_json(node->logs->policy, type, body, &json))
        tlog_add_entry(node->logs, kind, (const char *)json.data, json.len, &node->audit->pending);
    node_bytes_free(&json);
    dol_context_reset(node->logs->policy);
}

/* Copies a string and replaces the bytes outside ASCII, which may not be valid UTF-8. */
static void copy_ascii(char *to, size_t size, const char *from)
{
    snprintf(to, size, "%s", from);
    for (; *to; to++)
        if ((unsigned char)*to > 127)
            *to = '?';
}

void node_audit_event(node_Node *node, const char *name, const char *message)
{
    char text[MAX_MESSAGE_BYTES];
    bool is_audited = false;
    if (!node->audit)
        return;
    logs_audit_is_audited_try(node->logs->policy, dol_str(name), &is_audited);
    dol_context_reset(node->logs->policy);
    if (!is_audited)
        return;
    copy_ascii(text, sizeof text, message);
    node_audit_entry(node, name, &logs_audit_LoggedEvent_type,
                     &(logs_audit_LoggedEvent){dol_str(text)});
}

/* ---- refusals ---- */

static Counter *find_counter(node_Audit *audit, const char *reason, const char *source)
{
    for (size_t i = 0; i < audit->counter_count; i++) {
        Counter *counter = &audit->counters[i];
        if (!strcmp(counter->reason, reason) &&
            !strncmp(counter->source, source, sizeof counter->source - 1))
            return counter;
    }
    if (*source && audit->named_count == logs_audit_MAX_NAMED_SOURCES)
        return find_counter(audit, reason, "");
    if (audit->counter_count == MAX_COUNTERS)
        return NULL;
    Counter *added = &audit->counters[audit->counter_count++];
    *added = (Counter){.reason = reason};
    copy_ascii(added->source, sizeof added->source, source);
    audit->named_count += *source != '\0';
    return added;
}

void node_audit_refusal(node_Node *node, const char *reason, const char *source)
{
    Counter *counter = node->audit ? find_counter(node->audit, reason, source ? source : "") : NULL;
    if (counter)
        counter->count++;
}

static void add_refusals(node_Node *node)
{
    node_Audit *audit = node->audit;
    logs_audit_RefusalCount counts[MAX_COUNTERS];
    for (size_t i = 0; i < audit->counter_count; i++) {
        const Counter *counter = &audit->counters[i];
        counts[i] = (logs_audit_RefusalCount){dol_str(counter->reason), dol_str(counter->source),
                                              counter->count};
    }
    if (audit->counter_count)
        node_audit_entry(node, "refusals", &logs_audit_Refusals_type,
                         &(logs_audit_Refusals){{counts, (uint32_t)audit->counter_count, 0}});
    audit->counter_count = audit->named_count = 0;
}

/* ---- frames ---- */

void node_audit_frame(node_Node *node, const uint8_t *frame, size_t len)
{
    if (node->audit)
        tlog_chain_add(&node->audit->chain, frame, len);
}

static void log_failure(node_Node *node)
{
    node_log_event(node, LOG_LEVEL_ERROR, "storage.log_failed", "Auditing failed: %s",
                   tlog_error(node->logs));
}

static void add_frames(node_Node *node)
{
    tlog_Chain *chain = &node->audit->chain;
    char value[2 * TLOG_HASH_BYTES + 1];
    if (!chain->count)
        return;
    sodium_bin2hex(value, sizeof value, chain->value.bytes, TLOG_HASH_BYTES);
    node_audit_entry(node, "frames", &logs_audit_Frames_type,
                     &(logs_audit_Frames){chain->step, chain->count, dol_str(value)});
    node->audit->frames_at = node->audit->ticks;
    tlog_chain_advance(chain);
    tlog_chain_save(node->logs, chain);
}

static void write_pending(node_Node *node)
{
    node_Audit *audit = node->audit;
    if (!audit->pending.len)
        return;
    bool had_failed = audit->has_failed;
    audit->has_failed = !tlog_append_bundle(node->logs, TLOG_AUDIT, &audit->pending);
    if (!audit->has_failed)
        node_bytes_free(&audit->pending);
    else if (!had_failed)
        log_failure(node);
}

/* ---- the timer ---- */

static void on_tick(uv_timer_t *timer)
{
    node_Node *node = timer->data;
    node_Audit *audit = node->audit;
    uint64_t phase = ++audit->ticks % TICKS_PER_MINUTE;
    const node_Rate rate = {.tokens = 1, .period_ms = 60000, .burst = logs_audit_REFUSAL_BURST};
    if (audit->counter_count && node_bucket_take(&audit->refusals, rate, node_now(node)))
        add_refusals(node);
    if (logs_audit_are_frames_due(node->logs->policy, (audit->ticks - audit->frames_at) * TICK_MS,
                                  audit->pending.len != 0))
        add_frames(node);
    if (!(audit->has_failed || node->logs->has_save_failed[TLOG_AUDIT]) || !phase)
        write_pending(node);
    node_daily_roots_tick(node, &audit->roots, audit->ticks * TICK_MS);
}

bool node_audit_is_failing(const node_Node *node)
{
    return node->audit && node->audit->has_failed;
}

/* The file lets `enr admin audit verify` tell a deleted audit log from a node that has never run.
 */
void node_audit_mark_started(node_Node *node)
{
    char path[NODE_PATH];
    node_data_path(&node->config, "started", path);
    if (access(path, F_OK) == 0)
        return;
    write_pending(node);
    if (tlog_save_now(node->logs) && !os_write_file(path, "", 0, 0600))
        node_log_event(node, LOG_LEVEL_ERROR, "storage.write_failed", "Cannot write %s: %s", path,
                       strerror(errno));
}

bool node_audit_begin(node_Node *node)
{
    tlog_Chain chain;
    if (!tlog_chain_load(node->logs, node->config.directory, &chain)) {
        node_log_event(node, LOG_LEVEL_ERROR, "node.start_failed", "Cannot start the audit log: %s",
                       tlog_error(node->logs));
        return false;
    }
    node_Audit *audit = node->audit = node_alloc(1, sizeof *audit);
    audit->chain = chain;
    sodium_memzero(&chain, sizeof chain);
    uv_timer_init(&node->loop, &audit->timer);
    audit->timer.data = node;
    uv_timer_start(&audit->timer, on_tick, TICK_MS, TICK_MS);
    TLOG_EACH_NAME(label, node->logs->damaged)
    node_log_event(node, LOG_LEVEL_ERROR, "log.damaged",
                   "logs/%s is damaged and is not used. Run 'enr admin audit verify' for details.",
                   label);
    return true;
}

void node_audit_end(node_Node *node)
{
    if (!node->audit)
        return;
    node_daily_roots_end(&node->audit->roots);
    add_refusals(node);
    add_frames(node);
    write_pending(node);
    node_bytes_free(&node->audit->pending);
    sodium_memzero(node->audit, sizeof *node->audit);
    free(node->audit);
    node->audit = NULL;
}
