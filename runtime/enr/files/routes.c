/* The status of files, and the routes /v1/files of the node's API. */
#include "enr/files/inner.h"

#include "enr/host/durable.h"
#include "enr/base/os/files.h"
#include "enr/platform/tlog/save.h"

#include <node/node.h>

#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

/* A client that waits repeats its request more often than this. */
enum { REQUEST_LIFETIME_MS = 5000 };

/* ---- status ---- */

static dol_List_String names_of(dol_Context *ctx, const files_Files *files,
                                dol_List_enr_types_NodeId nodes)
{
    dol_List_String names = {dol_alloc(ctx, (nodes.len + 1) * sizeof *names.data), nodes.len, 0};
    for (uint32_t i = 0; i < nodes.len; i++) {
        dol_String id = nodes.data[i].value;
        const node_Peer *peer = node_peer_by_id(files->host->peers, id.data, id.len);
        names.data[i] = peer ? dol_str(peer->name) : id;
    }
    return names;
}

static dol_List_files_view_Store stores_of(dol_Context *ctx, const files_Files *files)
{
    return files_subsystem_State_stores(ctx, files_state(files), host_now(files->host),
                                        &core_state(files->host->core)->mesh);
}

static void explain(dol_Context *ctx, const files_Files *files, const files_Content *content,
                    files_status_FileStatus *status)
{
    const files_Note *failure = files_find_note(&files->failures, content->key);
    char *text = dol_alloc(ctx, FILES_ERROR_BYTES);
    status->is_disk_error = true;
    if (failure) {
        snprintf(text, FILES_ERROR_BYTES, "%s", failure->text);
        status->error = dol_str(text);
    } else if (!files_stored(files, &content->hash) &&
               content->size > files_available_bytes(files) &&
               content->size > files_state(files)->plan.room && files_state(files)->reviews) {
        files_explain_no_room(files, content->size, text);
        status->error = dol_str(text);
    } else {
        status->is_disk_error = false;
        if (!status->holders.len)
            status->error = dol_str("no reachable node has an intact copy; start a node that has "
                                    "one, or add the file again");
    }
}

static files_status_FileStatus status_of(dol_Context *ctx, const files_Files *files,
                                         dol_List_files_view_Store stores,
                                         const files_registry_File *file)
{
    const files_Content content = files_content_of(file);
    const files_registry_Entry entry = files_entry_of(ctx, files, file);
    files_status_FileStatus status = {
        .name = file->name,
        .sha256 = file->sha256,
        .size = file->size,
        .source = file->source,
        .copies = entry.copies,
        .holders = names_of(ctx, files, files_view_holders(ctx, stores, content.key)),
        .assignees = names_of(ctx, files, files_view_assignees(ctx, stores, &entry)),
        .path = dol_str(""),
        .transfer = files_transfer(ctx, files, content.key),
        .error = dol_str("")};
    if (files_is_complete(files, &content))
        status.path = dol_str(
            files_path(files->directory, &content.hash, FILES_COMPLETE, dol_alloc(ctx, NODE_PATH)));
    else if (!files_may_read(ctx, files, file, node_self(files->host->peers)))
        status.error = dol_str("it is limited to other nodes; see 'enr admin access list'");
    else
        explain(ctx, files, &content, &status);
    return status;
}

bool files_find_hash(dol_Context *ctx, files_Files *files, dol_String hex, files_Info *info)
{
    char reference[sizeof "sha256:" + BLOBS_NAME_DIGITS];
    snprintf(reference, sizeof reference, "sha256:%.*s", (int)hex.len, hex.data);
    return files_find(ctx, files, reference, info);
}

bool files_find(dol_Context *ctx, files_Files *files, const char *reference, files_Info *info)
{
    dol_List_files_registry_File found =
        files_registry_Registry_matching(ctx, files_registry(files), dol_str(reference));
    *info = (files_Info){0};
    if (!found.len)
        return false;
    const files_status_FileStatus status = status_of(ctx, files, stores_of(ctx, files), found.data);
    blobs_parse_name(status.sha256.data, status.sha256.len, &info->hash);
    info->size = status.size;
    info->received_bytes = status.path.len ? status.size : status.transfer.value.received;
    snprintf(info->path, sizeof info->path, "%.*s", (int)status.path.len, status.path.data);
    snprintf(info->error, sizeof info->error, "%.*s", (int)status.error.len, status.error.data);
    return info->size != 0;
}

/* ---- requests ---- */

/* A missing parameter is 0. Returns false after responding with an error. */
static bool number_parameter(const host_Request *request, const char *name, uint64_t *number)
{
    dol_String text = host_parameter(request, name);
    *number = strtoull(text.data, NULL, 10);
    if (text.len <= 18 && strspn(text.data, "0123456789") == text.len)
        return true;
    http_fail(request->http, 400, "invalid_parameter", "parameter %s: expected a number", name);
    return false;
}

/* Returns the files that the parameter `file` names. If there is none, responds with an error. */
static dol_List_files_registry_File find_files(files_Files *files, const host_Request *request)
{
    dol_String reference = host_parameter(request, "file");
    dol_List_files_registry_File found =
        files_registry_Registry_matching(request->ctx, files_registry(files), reference);
    if (!found.len)
        http_fail(request->http, 404, "unknown_file",
                  "the network has no file \"%s\"; give a name from 'enr file list', "
                  "or sha256: and all 64 digits of the hash",
                  reference.data);
    return found;
}

static void respond_with_status(files_Files *files, const host_Request *request,
                                const files_registry_File *file)
{
    const files_status_FileStatus status =
        status_of(request->ctx, files, stores_of(request->ctx, files), file);
    http_respond_json(request->http, 200, &files_status_FileStatus_type, &status);
}

static void list(void *state, const host_Request *request)
{
    files_Files *files = state;
    if (!node_self(files->host->peers)->rights) {
        http_respond_json(request->http, 200, &files_status_FileList_type,
                          &(files_status_FileList){0});
        return;
    }
    dol_Context *ctx = request->ctx;
    const files_registry_Registry *registry = files_registry(files);
    dol_List_files_view_Store stores = stores_of(ctx, files);
    uint32_t count = registry->files.len;
    files_status_FileStatus *all = dol_alloc(ctx, (count + 1) * sizeof *all);
    for (uint32_t i = 0; i < count; i++) {
        const dol_Map_String_files_registry_File_entry *entry = NODE_ENTRY(registry->files, i);
        all[i] = status_of(ctx, files, stores, &entry->value);
    }
    dol_List_files_status_RemovedFile trash = {
        .data = dol_alloc(ctx, (registry->trash.len + 1) * sizeof *trash.data)};
    for (; trash.len < registry->trash.len; trash.len++) {
        const files_registry_Removed *one = NODE_ITEM(registry->trash, trash.len);
        trash.data[trash.len] = (files_status_RemovedFile){one->file.name, one->file.sha256,
                                                           one->file.size, one->remaining_ms};
    }
    http_respond_json(
        request->http, 200, &files_status_FileList_type,
        &(files_status_FileList){
            {all, count, 0}, trash, files_budget_bytes(files), files_used_bytes(files)});
}

static void get(void *state, const host_Request *request)
{
    files_Files *files = state;
    dol_List_files_registry_File found = find_files(files, request);
    if (!found.len)
        return;
    if (!files_may_read(request->ctx, files, found.data, node_self(files->host->peers))) {
        http_fail(
            request->http, 403, "not_permitted",
            "this node is a guest, or the file is limited to other nodes; see 'enr admin access "
            "list'");
        return;
    }
    const files_Content content = files_content_of(found.data);
    uint64_t key = content.key, now = host_now(files->host);
    char path[NODE_PATH];
    /* The listing is some seconds old, and the client is about to use the path. */
    if (http_query(request->http, "damaged") ||
        access(files_path(files->directory, &content.hash, FILES_COMPLETE, path), F_OK) != 0)
        files_note_damage(files, &content);
    /* The user may have removed the cause of an earlier failure. */
    if (http_query(request->http, "retry"))
        files_set_note(&files->failures, key, 0, "");
    files_expire_notes(&files->failures, now);
    files_set_note(&files->requests, key, now + REQUEST_LIFETIME_MS, "");
    respond_with_status(files, request, found.data);
    files_report(request->ctx, files);
}

/* Appends an entry. Returns false after responding with an error. */
static bool append(files_Files *files, const host_Request *request,
                   const files_registry_Statement *statement)
{
    host_Registry *entries = &files->entries;
    files_registry_Registry after;
    if (!host_registry_append(entries, statement, request->http))
        return false;
    dol_Context *memory = core_new_memory();
    host_registry_evaluate(entries, memory, &after);
    bool has_effect = files_registry_Registry_reflects(request->ctx, &after, statement);
    dol_context_free(memory);
    if (!has_effect)
        host_registry_fail_overridden(request->http);
    return has_effect;
}

static dol_List_files_registry_File find_removed(files_Files *files, const host_Request *request)
{
    return files_registry_Registry_removed_matching(request->ctx, files_registry(files),
                                                    host_parameter(request, "file"));
}

/* Other deletions wait until their entry is durable, which on a full disk needs this space. */
static void delete_if_unnamed(files_Files *files, files_Content content)
{
    if (!files_by_key(files, content.key) && files_stored(files, &content.hash))
        files_delete(files, &content.hash);
}

static void remove_file(void *state, const host_Request *request)
{
    files_Files *files = state;
    dol_Context *ctx = request->ctx;
    dol_String reference = host_parameter(request, "file");
    bool purges = !strcmp(host_parameter(request, "purge").data, "true");
    dol_List_files_registry_File found = {0};
    if (purges && !files_registry_Registry_matching(ctx, files_registry(files), reference).len)
        found = find_removed(files, request);
    if (!found.len && !(found = find_files(files, request)).len)
        return;
    dol_List_files_registry_Statement removals =
        files_registry_Registry_removals(ctx, &files->registry, reference, purges);
    for (uint32_t i = 0; i < removals.len; i++)
        if (!append(files, request, NODE_ITEM(removals, i)))
            return;
    for (uint32_t i = 0; i < found.len; i++)
        host_log_event(files->host, LOG_LEVEL_INFO, "file.removed", "Removed the file %.*s.",
                       (int)found.data[i].name.len, found.data[i].name.data);
    if (purges)
        delete_if_unnamed(files, files_content_of(found.data));
    list(files, request);
    files_report(ctx, files);
}

/* ---- adding ---- */

static void prepare(void *state, const host_Request *request)
{
    files_Files *files = state;
    char text[FILES_ERROR_BYTES];
    uint64_t size;
    if (!number_parameter(request, "size", &size))
        return;
    dol_Option_String error = files_registry_Registry_name_error(
        request->ctx, files_registry(files), host_parameter(request, "name"));
    bool fits = size <= files_available_bytes(files);
    if (error.some) {
        http_fail(request->http, 400, "invalid_file", "%.*s", (int)error.value.len,
                  error.value.data);
    } else if (!fits && size > files_state(files)->plan.room) {
        files_explain_no_room(files, size, text);
        http_fail(request->http, 507, "no_space", "%s", text);
    } else if (!files_create_store(files->directory)) {
        http_fail(request->http, 507, "no_space", "cannot create %s/files: %s", files->directory,
                  strerror(errno));
    } else {
        files->requested_bytes = fits ? 0 : size;
        files->requested_until_ms = host_now(files->host) + REQUEST_LIFETIME_MS;
        http_respond_json(request->http, 200, &files_status_FileSpace_type,
                          &(files_status_FileSpace){fits && !files->has_trash});
        files_report(request->ctx, files);
    }
}

/* Moves the file that the client has written and hashed into the store. Returns false after
   responding with an error. */
static bool take_incoming(files_Files *files, const host_Request *request,
                          const files_Content *content)
{
    const node_Bytes *manifest = http_body(request->http);
    dol_String id = host_parameter(request, "incoming");
    char from[NODE_PATH], to[NODE_PATH], manifest_path[NODE_PATH];
    blobs_Name incoming;
    struct stat info;
    if (manifest->len != (size_t)content->chunks * FILES_HASH_BYTES ||
        !blobs_parse_name(id.data, id.len, &incoming) ||
        lstat(files_path(files->directory, &incoming, FILES_INCOMING, from), &info) != 0 ||
        !S_ISREG(info.st_mode) || (uint64_t)info.st_size != content->size) {
        http_fail(request->http, 400, "invalid_file",
                  "the incoming file or its manifest is missing, or has the wrong size");
        return false;
    }
    files_path(files->directory, &content->hash, FILES_MANIFEST, manifest_path);
    files_path(files->directory, &content->hash, FILES_COMPLETE, to);
    if (!os_replace_file(manifest_path, manifest->data, manifest->len, 0600) ||
        rename(from, to) != 0) {
        http_fail(request->http, 507, "no_space", "cannot write %s: %s", to, strerror(errno));
        return false;
    }
    tlog_add_to_save(files->host->logs, manifest_path); /* its directory also has the file */
    tlog_add_to_save(files->host->logs, files_path(files->directory, NULL, "", to));
    host_respond_when_durable(files->host, request->http);
    files_note_stored(files, content, true);
    return true;
}

static bool record(files_Files *files, const host_Request *request, const files_registry_File *file)
{
    const files_registry_Statement statement = {.tag = files_registry_Statement_Add,
                                                .as.Add = *file};
    if (files_registry_Registry_reflects(request->ctx, &files->registry, &statement))
        return true;
    if (!append(files, request, &statement))
        return false;
    host_log_event(files->host, LOG_LEVEL_INFO, "file.added", "Added the file %.*s (%.12s).",
                   (int)file->name.len, file->name.data, file->sha256.data);
    return true;
}

/* Without a manifest in the body, names a content that the network has already. */
static void add(void *state, const host_Request *request)
{
    files_Files *files = state;
    dol_Context *ctx = request->ctx;
    dol_String hash = host_parameter(request, "sha256");
    const files_registry_File *known = files_by_key(files, files_registry_file_key(ctx, hash));
    const blobs_Name manifest = blobs_name_of(http_body(request->http));
    bool is_known =
        !http_body(request->http)->len && known && dol_string_equal(known->sha256, hash);
    uint64_t size, copies;
    if (!number_parameter(request, "size", &size) || !number_parameter(request, "copies", &copies))
        return;
    dol_Result_files_registry_File_String file = files_registry_Registry_draft(
        ctx, &files->registry, host_parameter(request, "name"), hash, is_known ? known->size : size,
        is_known ? known->manifest : dol_str(manifest.hex), copies,
        host_parameter(request, "source"));
    if (!file.ok) {
        http_fail(request->http, 400, "invalid_file", "%.*s", (int)file.as.error.len,
                  file.as.error.data);
        return;
    }
    const files_Content content = files_content_of(&file.as.value);
    if ((is_known || take_incoming(files, request, &content)) &&
        record(files, request, &file.as.value))
        respond_with_status(files, request, &file.as.value);
    files_report(ctx, files);
}

static void restore(void *state, const host_Request *request)
{
    files_Files *files = state;
    dol_List_files_registry_File found = find_removed(files, request);
    dol_String name = host_parameter(request, "name");
    if (!found.len) {
        http_fail(request->http, 404, "unknown_file",
                  "the trash has no file \"%s\"; 'enr file list' shows what can be restored",
                  host_parameter(request, "file").data);
        return;
    }
    const files_registry_File *old = found.data;
    dol_Result_files_registry_File_String file = files_registry_Registry_draft(
        request->ctx, &files->registry, name.len ? name : old->name, old->sha256, old->size,
        old->manifest, old->copies, old->source);
    if (!file.ok)
        http_fail(request->http, 400, "invalid_file", "%.*s", (int)file.as.error.len,
                  file.as.error.data);
    else if (record(files, request, &file.as.value))
        respond_with_status(files, request, &file.as.value);
    files_report(request->ctx, files);
}

const host_Route files_routes[] = {
    {"GET", "/v1/files", .handle = list, .is_on_page = true},
    {"POST", "/v1/files/get", .handle = get},
    {"POST", "/v1/files/prepare", .handle = prepare, .needs_admin = true},
    {"POST", "/v1/files/add", .handle = add, .needs_admin = true,
     .max_body_bytes = BLOBS_MAX_BYTES},
    {"POST", "/v1/files/remove", .handle = remove_file, .needs_admin = true},
    {"POST", "/v1/files/restore", .handle = restore, .needs_admin = true},
    {0}};
