/* Collects the problems of the node and of its drivers, for the status, the health and a metric. */
#include "enr/node/api/api_internal.h"

#include "enr/core/group.h"
#include "enr/host/driver.h"
#include "enr/node/audit.h"
#include "enr/platform/tlog/inner.h"

#include <sys/statvfs.h>

enum {
    MIN_FREE_BYTES = 1 << 20,
    FAULT_MEMORY_MS = 600000 /* how long a trap remains a problem */
};

static void add_disk_findings(host_Findings *findings, const node_Node *node)
{
    const tlog_Store *logs = node->logs;
    const char *directory = node->config.directory,
               *local_error = node_local_write_error(node->host.local);
    struct statvfs disk;
    node_RaftStatus raft;
    if (node->host.is_behind)
        host_add_finding(
            findings, "behind",
            "Start an admin or two other members, and free space if the disk is full. "
            "If none can be started, run 'enr admin drain off' to serve anyway.",
            "This node has started after a failed write or a restore, so it may lack a "
            "block or a revocation. It serves no other machine.");
    if (statvfs(directory, &disk) == 0 && disk.f_blocks &&
        (uint64_t)disk.f_bfree * disk.f_frsize < MIN_FREE_BYTES)
        host_add_finding(findings, "disk_full", HOST_DISK_REMEDY, "The disk of %s is full.",
                         directory);
    if (logs->has_save_failed[TLOG_SHARED] || logs->has_save_failed[TLOG_AUDIT] ||
        node_audit_is_failing(node))
        host_add_finding(findings, "logs_failing", HOST_DISK_REMEDY,
                         "This node cannot save its signed logs. It obeys new blocks and "
                         "revocations, but a restart makes it fetch them again.");
    node_raft_status(node, &raft);
    if (raft.is_write_failing)
        host_add_finding(findings, "ledger_failing", HOST_DISK_REMEDY,
                         "This node cannot write its copy of the ledger.");
    if (local_error)
        host_add_finding(findings, "local_store_failing", HOST_DISK_REMEDY,
                         "This node cannot save the data of Spirits, jobs and API keys: %s.",
                         local_error);
}

static void add_ledger_finding(host_Findings *findings, const node_Node *node)
{
    node_RaftStatus raft;
    node_raft_status(node, &raft);
    const node_node_Node *state = core_state(node->mesh);
    if (!raft.leads && raft.entries < recovery_subsystem_State_signed_alone(
                                          findings->ctx, &state->subsystems.recovery, &state->mesh))
        host_add_finding(
            findings, "ledger_outdated",
            "Stop this node and run 'enr admin recover' here, which keeps the payments. "
            "Then run 'enr admin follow' on the other machines.",
            "This node is the only voter, but its ledger is older than a snapshot "
            "that it has signed. It accepts no payment.");
}

static void add_fault_finding(host_Findings *findings, const node_Node *node)
{
    if (node->latest_fault_ms && node_now(node) - node->latest_fault_ms < FAULT_MEMORY_MS)
        host_add_finding(findings, "internal_error",
                         "Look for 'subsystem.failed' and 'core.error' in the node's log, and "
                         "report them as a defect. Restart the node if they repeat.",
                         "A part of this node has failed during the last ten minutes.");
}

dol_List_paths_doctor_Finding api_findings(dol_Context *ctx, const node_Node *node)
{
    host_Findings findings = {ctx, api_membership_findings(ctx, node)};
    add_disk_findings(&findings, node);
    add_ledger_finding(&findings, node);
    add_fault_finding(&findings, node);
    host_add_findings(&node->host, &findings);
    return findings.list;
}
