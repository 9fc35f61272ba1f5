#include "enr/platform/identity/actions.h"
#include "enr/platform/tlog/archive.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char not_listed[] = "this node's certificate is missing from the roster";
static const char trapped[] = "the input is malformed or too large";

/* The arguments and results of the functions that run inside dol_call. Each uses only some. */
typedef struct Call {
    node_Roster *roster;
    const trust_roster_Member *me;
    const node_Peer *peer;
    const node_Identity *identity;
    const node_PublicKey *key;
    const char *possession;
    const node_RevokeOptions *options;
    trust_actions_Terms terms;
    trust_actions_JoinRequest request;
    trust_statements_Statement statement;
    dol_List_trust_statements_Statement statements;
    dol_List_String ids;
    dol_String text;
    const char *error;
} Call;

static const char *run(node_Roster *roster, void (*body)(dol_Context *, void *), Call *call)
{
    call->roster = roster;
    call->me = node_self(roster->peers)->member;
    return dol_call(roster->scratch, NULL, body, call) ? call->error : trapped;
}

static const char *c_string(dol_Context *ctx, dol_String string)
{
    char *copy = memcpy(dol_alloc(ctx, string.len + 1), string.data, string.len);
    copy[string.len] = 0;
    return copy;
}

/* ---- admission ---- */

static trust_actions_Terms terms_of(const node_Invitation *invitation)
{
    unsigned rights = invitation->rights;
    return (trust_actions_Terms){{.admin = rights & NODE_RIGHT_ADMIN,
                                  .invite = rights & NODE_RIGHT_INVITE,
                                  .vote = rights & NODE_RIGHT_VOTE,
                                  .member = rights & NODE_RIGHT_MEMBER,
                                  .serve = rights & NODE_RIGHT_SERVE},
                                 dol_str(invitation->models)};
}

static void check_invitation(dol_Context *ctx, void *data)
{
    Call *call = data;
    if (!call->me) {
        call->error = not_listed;
        return;
    }
    dol_Result_trust_statements_Rights_String rights =
        trust_actions_invitation_rights(ctx, call->me, &call->terms);
    call->error = rights.ok ? NULL : c_string(ctx, rights.as.error);
}

const char *node_check_invitation(node_Roster *roster, const node_Invitation *invitation)
{
    return run(roster, check_invitation, &(Call){.terms = terms_of(invitation)});
}

static void parse_join(dol_Context *ctx, void *data)
{
    Call *call = data;
    const node_Peers *peers = call->roster->peers;
    dol_json_read(ctx, &trust_actions_JoinRequest_type, call->text, &call->request);
    if (!dol_valid(ctx, &trust_actions_JoinRequest_type, &call->request))
        call->error = "the name is invalid";
    else if (!node_is_possession(call->key, peers->network->id, peers->me->id,
                                 call->request.possession))
        call->error = "the token belongs to another network, or is damaged";
    else
        call->request.possession.data = c_string(ctx, call->request.possession);
}

const char *node_parse_join(node_Roster *roster, const node_PublicKey *key, dol_String json,
                            trust_actions_JoinRequest *request)
{
    Call call = {.key = key, .text = json};
    const char *error = run(roster, parse_join, &call);
    *request = call.request;
    return error;
}

static void draft_certificate(dol_Context *ctx, void *data)
{
    Call *call = data;
    char *id = dol_alloc(ctx, NODE_ID + 1), *key = dol_alloc(ctx, NODE_ID + 1);
    const node_Peers *peers = call->roster->peers;
    bool is_successor = node_certified_id(peers->network, peers->me->id, call->key, id);
    if (is_successor && node_is_revoked_in_advance(call->roster, id)) {
        call->error = "this key cannot follow: it was revoked in the new generation";
        return;
    }
    if (is_successor) { /* its wallet is in the founder's region */
        call->request.region = peers->network->region;
        call->request.founds_region = false;
    }
    node_id_of(call->key, key);
    if (!call->me) {
        call->error = not_listed;
        return;
    }
    dol_Result_trust_statements_Certificate_String result =
        trust_actions_certificate_for(ctx, &call->roster->value, call->me, &call->terms,
                                      dol_str(id), dol_str(key), is_successor, &call->request);
    call->statement.tag = trust_statements_Statement_Certify;
    if (result.ok)
        call->statement.as.Certify = result.as.value;
    else
        call->error = c_string(ctx, result.as.error);
}

const char *node_draft_certificate(node_Roster *roster, const node_PublicKey *key,
                                   const node_Invitation *invitation,
                                   const trust_actions_JoinRequest *request,
                                   trust_statements_Statement *statement)
{
    Call call = {.key = key, .terms = terms_of(invitation), .request = *request};
    const char *error = run(roster, draft_certificate, &call);
    *statement = call.statement;
    return error;
}

/* ---- cutoffs ---- */

static int compare_lives(const void *a, const void *b)
{
    const dol_Map_UInt64_trust_statements_LogHead_entry *first = a, *second = b;
    return (first->key > second->key) - (first->key < second->key);
}

/* Returns the cutoff that covers the stored entries of `author`. With `with_next`, the author is
   the local node, and the cutoff also covers the next entry that it appends. */
static trust_statements_Cutoff stored_cutoff(dol_Context *ctx, tlog_Store *logs, const char *author,
                                             bool with_next)
{
    tlog_Head next = with_next ? tlog_own_head(logs) : (tlog_Head){0};
    tlog_load_archive(logs, author, TLOG_SHARED); /* a shorter cutoff may void a compaction */
    size_t count = tlog_heads(logs, author, NULL, 0);
    tlog_Head *heads = dol_alloc(ctx, (count + 1) * sizeof *heads);
    dol_Map_UInt64_trust_statements_LogHead_entry *entries =
        dol_alloc(ctx, (count + 1) * sizeof *entries);
    uint32_t len = 0;
    tlog_heads(logs, author, heads, count);
    for (size_t i = 0; i < count; i++) {
        if (with_next && heads[i].life == next.life)
            continue;
        char *root = dol_alloc(ctx, 2 * TLOG_HASH_BYTES + 1);
        sodium_bin2hex(root, 2 * TLOG_HASH_BYTES + 1, heads[i].root.bytes, TLOG_HASH_BYTES);
        entries[len].key = heads[i].life;
        bool is_replaced = tlog_is_replaced(logs, author, heads[i].life, heads[i].size);
        entries[len++].value =
            (trust_statements_LogHead){heads[i].size, dol_str(is_replaced ? "" : root)};
    }
    if (with_next) {
        entries[len].key = next.life;
        entries[len++].value = (trust_statements_LogHead){next.size + 1, dol_str("")};
    }
    qsort(entries, len, sizeof *entries, compare_lives);
    return (trust_statements_Cutoff){{entries, len, 0}};
}

/* ---- revocation ---- */

/* Resolves a comma-separated list of nodes. Returns false if an element is unknown or ambiguous. */
static bool resolve_nodes(dol_Context *ctx, const node_Peers *peers, const char *list,
                          dol_List_String *ids)
{
    *ids = (dol_List_String){dol_alloc(ctx, (strlen(list) + 1) * sizeof(dol_String)), 0, 0};
    while (*list) {
        size_t len = strcspn(list, ",");
        node_Peer *other;
        const node_Peer *peer =
            node_peer_find(peers, c_string(ctx, (dol_String){list, len}), &other);
        if (!peer || other)
            return false;
        ids->data[ids->len++] = dol_str(peer->id);
        list += len + (list[len] == ',');
    }
    return true;
}

static bool removes_invitees(dol_Context *ctx, const Call *call)
{
    const node_RevokeOptions *options = call->options;
    if (options->with_invitees.some)
        return options->with_invitees.value;
    return call->me && trust_actions_removes_invitees(ctx, call->me, dol_str(options->target->id),
                                                      options->scope);
}

static const char *check_revocation(dol_Context *ctx, const Call *call)
{
    const node_RevokeOptions *options = call->options;
    const trust_roster_Member *target = options->target->member;
    if (!call->me)
        return options->by_root ? NULL : not_listed;
    if (!target && options->scope == trust_statements_Scope_LaterEntries)
        return "that node is not a member, so --since would undo nothing. A recovery has made its "
               "changes the recovering node's own: check 'enr key list', and restore deleted notes "
               "and files by hand. Without --since, the command keeps the node from joining";
    if (!target)
        return options->by_root ||
                       (call->me->rights.admin && !node_self(call->roster->peers)->revoked)
                   ? NULL
                   : "the roster does not list that node; run the command on an admin, or "
                     "pass --root-key";
    dol_Option_String refusal = trust_actions_revocation_refusal(
        ctx, call->me, target, removes_invitees(ctx, call), options->by_root);
    return refusal.some ? c_string(ctx, refusal.value) : NULL;
}

/* Removes the logs without a statement from a revocation's cutoff, so that new nodes need not fetch
   whatever else the revoked node has written to them. Its data logs stay, unless it has flooded
   them. */
static void omit_logs_without_statements(node_Roster *roster, const char *author,
                                         trust_statements_Cutoff *cutoff)
{
    dol_List_trust_statements_Record records = node_records_list(roster->records);
    uint32_t kept = 0;
    for (uint32_t i = 0; i < cutoff->logs.len; i++) {
        bool is_needed = tlog_is_data_life(cutoff->logs.entries[i].key) &&
                         !tlog_exceeds_limit(roster->logs, author);
        for (uint32_t k = 0; !is_needed && k < records.len; k++) {
            const trust_statements_Record *record = &records.data[k];
            is_needed = record->position.life == cutoff->logs.entries[i].key &&
                        dol_string_equal(record->position.author, dol_str(author));
        }
        if (is_needed)
            cutoff->logs.entries[kept++] = cutoff->logs.entries[i];
    }
    cutoff->logs.len = kept;
}

static void cut_at(const tlog_Store *logs, const char *author, uint64_t time_ms,
                   trust_statements_Cutoff *cutoff)
{
    for (uint32_t i = 0; i < cutoff->logs.len; i++) {
        trust_statements_LogHead *head = &cutoff->logs.entries[i].value;
        uint64_t size = tlog_size_before(logs, author, cutoff->logs.entries[i].key, time_ms);
        if (size < head->size)
            *head = (trust_statements_LogHead){size, dol_str("")};
    }
}

static void draft_revocation(dol_Context *ctx, void *data)
{
    Call *call = data;
    const node_RevokeOptions *options = call->options;
    node_Roster *roster = call->roster;
    dol_String target = dol_str(options->target->id);
    dol_List_String undo;
    if ((call->error = check_revocation(ctx, call)))
        return;
    if (!resolve_nodes(ctx, roster->peers, options->undo ? options->undo : "", &undo)) {
        call->error =
            "--undo names an unknown or ambiguous node; 'enr status members' lists the nodes";
        return;
    }
    trust_statements_Cutoff heads = stored_cutoff(ctx, roster->logs, options->target->id, false);
    omit_logs_without_statements(roster, options->target->id, &heads);
    if (options->scope == trust_statements_Scope_LaterEntries)
        cut_at(roster->logs, options->target->id, options->since_ms, &heads);
    dol_Result_trust_statements_Cutoff_String cutoff =
        trust_actions_cutoff_for(ctx, node_records_list(roster->records),
                                 dol_str(roster->peers->me->id), target, &heads, undo);
    if (cutoff.ok && options->by_root && options->target->member)
        cutoff.as.value =
            trust_actions_ratifying_cutoff(ctx, options->target->member, &cutoff.as.value);
    call->statement.tag = trust_statements_Statement_Revoke;
    if (cutoff.ok)
        call->statement.as.Revoke = (trust_statements_Revocation){
            target, cutoff.as.value, removes_invitees(ctx, call), options->scope};
    else
        call->error = c_string(ctx, cutoff.as.error);
}

const char *node_draft_revocation(node_Roster *roster, const node_RevokeOptions *options,
                                  trust_statements_Statement *statement)
{
    Call call = {.options = options};
    const char *error = run(roster, draft_revocation, &call);
    *statement = call.statement;
    return error;
}

const char *node_list_revoked_by(node_Roster *roster, const node_Peer *author, dol_String *names)
{
    bool ok = trust_actions_revoked_by_try(roster->scratch, &roster->value,
                                           node_records_list(roster->records), dol_str(author->id),
                                           names);
    return ok ? NULL : trapped;
}

const char *node_list_also_removed(node_Roster *roster, const node_Peer *target, dol_String *names)
{
    bool ok = trust_actions_also_removed_try(
        roster->scratch, &roster->value, node_records_list(roster->records),
        dol_str(roster->peers->me->id), dol_str(target->id), names);
    return ok ? NULL : trapped;
}

const char *node_list_contestable(node_Roster *roster, dol_String *ids)
{
    bool ok = trust_actions_contestable_try(roster->scratch, &roster->value,
                                            node_records_list(roster->records),
                                            dol_str(roster->peers->me->id), ids);
    return ok ? NULL : trapped;
}

const char *node_list_deciding_authors(node_Roster *roster, dol_List_String *ids)
{
    const trust_roster_Member *me = node_self(roster->peers)->member;
    if (!me)
        return not_listed;
    bool ok = trust_actions_deciding_authors_try(roster->scratch, me,
                                                 node_records_list(roster->records), ids);
    return ok ? NULL : trapped;
}

/* ---- the root ---- */

static void draft_promotion(dol_Context *ctx, void *data)
{
    Call *call = data;
    call->statement.tag = trust_statements_Statement_Promote;
    call->statement.as.Promote.id = dol_str(call->peer->id);
    call->statement.as.Promote.cutoff =
        stored_cutoff(ctx, call->roster->logs, call->peer->id, false);
}

const char *node_draft_promotion(node_Roster *roster, const node_Peer *target,
                                 trust_statements_Statement *statement)
{
    if (!target->member || target->member->verdict.some)
        return "that node has been revoked or has left";
    Call call = {.peer = target};
    const char *error = run(roster, draft_promotion, &call);
    *statement = call.statement;
    return error;
}

static void sign_as_root(dol_Context *ctx, void *data)
{
    Call *call = data;
    trust_statements_RootStatement statement = {os_system_time_ms(), call->statement};
    /* A statement must supersede the earlier ones even if this machine's clock is behind. */
    dol_List_trust_statements_Record records = node_records_list(call->roster->records);
    for (uint32_t i = 0; i < records.len; i++)
        if (records.data[i].by_root && records.data[i].at >= statement.at)
            statement.at = records.data[i].at + 1;
    call->text =
        node_encode_root_statement(ctx, call->roster->peers->network, call->identity, &statement);
}

const char *node_sign_as_root(node_Roster *roster, const node_Identity *root,
                              const trust_statements_Statement *statement, dol_String *json)
{
    if (memcmp(&root->key, &roster->peers->network->root, sizeof root->key) != 0)
        return "the key is not the root key of this network";
    Call call = {.identity = root, .statement = *statement};
    const char *error = run(roster, sign_as_root, &call);
    *json = call.text;
    return error;
}

static void verify_root_statement(dol_Context *ctx, void *data)
{
    Call *call = data;
    trust_statements_RootStatement root;
    if (node_decode_root_statement(ctx, call->roster->peers->network, call->text, &root))
        call->statement = root.statement;
    else
        call->error = "the root key of this network has not signed the statement";
}

/* ---- appending ---- */

static const char *append(node_Roster *roster, const char *kind, dol_String json,
                          bool (*function)(tlog_Store *, const char *, const char *, size_t))
{
    return function(roster->logs, kind, json.data, json.len) ? NULL : tlog_error(roster->logs);
}

const char *node_append_root_statement(node_Roster *roster, dol_String json, node_Peer *subject)
{
    Call call = {.text = json};
    const char *error = run(roster, verify_root_statement, &call);
    if (error)
        return error;
    dol_String id = call.statement.tag == trust_statements_Statement_Revoke
                        ? call.statement.as.Revoke.id
                        : call.statement.as.Promote.id;
    if (!node_unlisted_peer(id.data, id.len, subject))
        return "the statement names an invalid id";
    error = append(roster, NODE_ROOT_KIND, json, tlog_append_reserved);
    const node_Peer *listed = node_peer_by_id(roster->peers, id.data, id.len);
    if (listed)
        *subject = *listed;
    return error;
}

static void encode(dol_Context *ctx, void *data)
{
    Call *call = data;
    call->text = node_encode_statement(ctx, &call->statement, call->key, call->possession);
}

const char *node_append_statement(node_Roster *roster, const trust_statements_Statement *statement,
                                  const node_PublicKey *key, const char *possession)
{
    Call call = {.statement = *statement, .key = key, .possession = possession};
    const char *error = run(roster, encode, &call);
    bool is_revocation = statement->tag == trust_statements_Statement_Revoke;
    bool is_last = is_revocation
                       ? dol_string_equal(statement->as.Revoke.id, dol_str(roster->peers->me->id))
                       : statement->tag == trust_statements_Statement_Rekey;
    return error ? error
                 : append(roster, node_statement_kind(statement), call.text,
                          is_last         ? tlog_append_last
                          : is_revocation ? tlog_append_reserved
                                          : tlog_append);
}

/* Drafts a key change if call->identity is set, and otherwise the node's own revocation. */
static void draft_last_statement(dol_Context *ctx, void *data)
{
    Call *call = data;
    const char *id = call->roster->peers->me->id;
    if (node_self(call->roster->peers)->revoked) {
        call->error = "this node is no longer a member of the network";
        return;
    }
    trust_statements_Cutoff cutoff = stored_cutoff(ctx, call->roster->logs, id, true);
    if (!call->identity) {
        call->statement.tag = trust_statements_Statement_Revoke;
        call->statement.as.Revoke = (trust_statements_Revocation){
            dol_str(id), cutoff, false, trust_statements_Scope_Retirement};
    } else if (call->me->keys.len < trust_delegation_MAX_KEYS) {
        call->statement.tag = trust_statements_Statement_Rekey;
        call->statement.as.Rekey.key = dol_str(call->identity->id);
        call->statement.as.Rekey.cutoff = cutoff;
    } else {
        call->error = "this node has had the maximum number of keys; join as a new node";
    }
}

const char *node_append_key_change(node_Roster *roster, const node_Identity *successor)
{
    Call call = {.identity = successor};
    const char *error = run(roster, draft_last_statement, &call);
    if (error)
        return error;
    char *proof =
        node_prove_possession(successor, roster->peers->network->id, roster->peers->me->id);
    error = node_append_statement(roster, &call.statement, &successor->key, proof);
    free(proof);
    return error;
}

const char *node_append_departure(node_Roster *roster)
{
    Call call = {0};
    const char *error = run(roster, draft_last_statement, &call);
    return error ? error : node_append_statement(roster, &call.statement, NULL, NULL);
}

static void find_due(dol_Context *ctx, void *data)
{
    Call *call = data;
    if (!call->me)
        return;
    dol_List_trust_statements_Statement due = trust_actions_due_statements(
        ctx, &call->roster->value, call->me, node_records_list(call->roster->records));
    /* The statements must not borrow from the roster, which the first append replaces. */
    call->statements.data = dol_alloc(ctx, (due.len + 1) * sizeof *due.data);
    for (call->statements.len = 0; call->statements.len < due.len; call->statements.len++)
        dol_copy(ctx, &trust_statements_Statement_type, NODE_ITEM(due, call->statements.len),
                 &call->statements.data[call->statements.len]);
}

const char *node_append_due(node_Roster *roster)
{
    Call call = {0};
    if (!node_carriers_republish(&roster->carriers, roster->logs))
        return tlog_error(roster->logs);
    const char *error = run(roster, find_due, &call);
    for (uint32_t i = 0; !error && i < call.statements.len; i++)
        error = node_append_statement(roster, &call.statements.data[i], NULL, NULL);
    return error;
}

static void find_renewal(dol_Context *ctx, void *data)
{
    Call *call = data;
    if (!call->me)
        return;
    dol_Option_trust_statements_Statement due = trust_actions_due_renewal(
        ctx, &call->roster->value, call->me, node_records_list(call->roster->records), call->ids,
        os_system_time_ms());
    if (due.some)
        call->statement = due.value;
}

const char *node_append_renewal(node_Roster *roster, dol_List_String connected)
{
    Call call = {.ids = connected};
    const char *error = run(roster, find_renewal, &call);
    if (error || call.statement.tag != trust_statements_Statement_Renew)
        return error;
    return node_append_statement(roster, &call.statement, NULL, NULL);
}
