#include "enr/node/grants.h"

#include "enr/base/os/files.h"
#include "enr/platform/tlog/save.h"

#include <dirent.h>
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

enum { AMOUNT_BYTES = 24 };

static const char *path_of(const node_Node *node, const char *id, char path[NODE_PATH])
{
    char name[NODE_FILE];
    snprintf(name, sizeof name, "grants/%.32s", id);
    node_data_path(&node->config, name, path);
    return path;
}

bool node_add_grant(node_Node *node, const char *id, uint64_t credits)
{
    char path[NODE_PATH], text[AMOUNT_BYTES];
    int len = snprintf(text, sizeof text, "%" PRIu64 "\n", credits);
    node_data_path(&node->config, "grants", path);
    node->has_no_grants = false;
    if (mkdir(path, 0700) != 0 && errno != EEXIST)
        return false;
    tlog_add_to_save(node->logs, path);
    tlog_add_to_save(node->logs, path_of(node, id, path));
    return os_replace_file(path, text, (size_t)len, 0600);
}

static void on_result(void *user, const economy_calls_PaymentResult *result)
{
    char path[NODE_PATH];
    node_Node *node = user;
    const node_Peer *peer = node->grantee;
    node->grantee = NULL;
    if (result->tag == economy_calls_PaymentResult_Unknown)
        return;
    if (result->tag == economy_calls_PaymentResult_Paid)
        node_log_event(node, LOG_LEVEL_INFO, "member.funded",
                       "Paid node %s the %" PRIu64 " %s of its invitation.", peer->name,
                       result->as.Paid.amount, NODE_PLURAL(result->as.Paid.amount, "credit"));
    else
        node_log_event(node, LOG_LEVEL_WARN, "member.not_funded",
                       "The ledger refused to pay node %s the credits of its invitation. Check "
                       "'enr credits balance', and run 'enr credits pay'.",
                       peer->name);
    unlink(path_of(node, peer->id, path));
}

static void pay(node_Node *node, const node_Peer *peer)
{
    char path[NODE_PATH];
    uint8_t id[NODE_ID / 2];
    node_Bytes text;
    if (!os_read_file(path_of(node, peer->id, path), AMOUNT_BYTES, &text))
        return;
    enr_accounts_Payment payment = {.to = {dol_str(peer->id)},
                                    .amount = {strtoull((char *)text.data, NULL, 10)}};
    node_bytes_free(&text);
    node_from_hex(peer->id, NODE_ID, id, sizeof id);
    const economy_calls_CallKey key = {
        .id = {.high = node_load_le(id, 8), .low = node_load_le(id + 8, 8)}};
    economy_calls_EconomyCall call = {
        .tag = economy_calls_EconomyCall_PayOut,
        .as.PayOut = {.key = {true, key}, .payments = {&payment, 1, 0}}};
    node->grantee = peer;
    node_submit_payment(node, &call, &call.as.PayOut.request, on_result, node);
}

/* A grant waits until its member runs, because a new region has no ledger before that. */
void node_pay_grants(node_Node *node)
{
    char path[NODE_PATH];
    if (node->has_no_grants || node->grantee)
        return;
    DIR *listing = opendir(path_of(node, "", path));
    node->has_no_grants = listing || errno == ENOENT;
    for (const struct dirent *file; listing && !node->grantee && (file = readdir(listing));) {
        const node_Peer *peer = node_peer_by_id(&node->peers, file->d_name, strlen(file->d_name));
        node->has_no_grants &= !peer || peer->revoked;
        if (peer && !peer->revoked && node_is_connected(peer))
            pay(node, peer);
    }
    if (listing)
        closedir(listing);
}
