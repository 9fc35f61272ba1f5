/* The status of files, and the routes /v1/files of the node's API. */
#include "enr/files/inner.h"

#include "enr/node/durable.h"
#include "enr/os/files.h"
#include "enr/tlog/save.h"

#include "util/utf8.h"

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
        const node_Peer *peer = node_peer_by_id(&files->node->peers, id.data, id.len);
        names.data[i] = peer ? dol_str(peer->name) : id;
    }
    return names;
}

static dol_List_files_view_Store stores_of(dol_Context *ctx, const files_Files *files)
{
    return files_subsystem_State_stores(ctx, files_state(files), node_now(files->node),
                                        &core_state(files->node->mesh)->mesh);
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
               content->size > files_state(files)->plan.room &&
               files_state(files)->version.number) {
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
    const files_registry_Entry entry = {content.key, file->size, file->copies};
    files_status_FileStatus status = {
        .name = file->name,
        .sha256 = file->sha256,
        .size = file->size,
        .source = file->source,
        .copies = file->copies,
        .holders = names_of(ctx, files, files_view_holders(ctx, stores, content.key)),
        .assignees = names_of(ctx, files, files_view_assignees(ctx, stores, &entry)),
        .path = dol_str(""),
        .transfer = files_transfer(ctx, files, content.key),
        .error = dol_str("")};
    if (files_is_complete(files, &content))
        status.path = dol_str(
            files_path(files->directory, &content.hash, FILES_COMPLETE, dol_alloc(ctx, NODE_PATH)));
    else
        explain(ctx, files, &content, &status);
    return status;
}

typedef struct Lookup {
    files_Files *files;
    const char *reference;
    files_Info *info;
} Lookup;

static void look_up(dol_Context *ctx, void *data)
{
    const Lookup *lookup = data;
    files_Info *info = lookup->info;
    dol_List_files_registry_File found = files_registry_Registry_matching(
        ctx, files_registry(lookup->files), dol_str(lookup->reference));
    if (!found.len)
        return;
    const files_status_FileStatus status =
        status_of(ctx, lookup->files, stores_of(ctx, lookup->files), found.data);
    blobs_parse_name(status.sha256.data, status.sha256.len, &info->hash);
    info->size = status.size;
    info->received_bytes = status.path.len ? status.size : status.transfer.value.received;
    snprintf(info->path, sizeof info->path, "%.*s", (int)status.path.len, status.path.data);
    snprintf(info->error, sizeof info->error, "%.*s", (int)status.error.len, status.error.data);
}

bool files_find(files_Files *files, const char *reference, files_Info *info)
{
    *info = (files_Info){0};
    files_call(files, look_up, &(Lookup){files, reference, info});
    return info->size != 0;
}

/* ---- requests ---- */

/* A handler runs inside a call, so that it can use any DOL function. */
typedef struct Exchange {
    files_Files *files;
    http_Request *http;
} Exchange;

/* Returns "" for a parameter that is missing or is not UTF-8. */
static dol_String text_parameter(const Exchange *exchange, const char *name)
{
    const char *text = http_query(exchange->http, name);
    return dol_str(text && utf8_is_valid(text, strlen(text)) ? text : "");
}

/* A missing parameter is 0. Returns false after responding with an error. */
static bool number_parameter(const Exchange *exchange, const char *name, uint64_t *number)
{
    dol_String text = text_parameter(exchange, name);
    *number = strtoull(text.data, NULL, 10);
    if (text.len <= 18 && strspn(text.data, "0123456789") == text.len)
        return true;
    http_fail(exchange->http, 400, "invalid_parameter", "parameter %s: expected a number", name);
    return false;
}

/* Returns the files that the parameter `file` names. If there is none, responds with an error. */
static dol_List_files_registry_File find_files(dol_Context *ctx, const Exchange *exchange)
{
    dol_String reference = text_parameter(exchange, "file");
    dol_List_files_registry_File found =
        files_registry_Registry_matching(ctx, files_registry(exchange->files), reference);
    if (!found.len)
        http_fail(exchange->http, 404, "unknown_file",
                  "the network has no file \"%s\"; give a name from 'enr file list', "
                  "or sha256: and all 64 digits of the hash",
                  reference.data);
    return found;
}

static void respond_with_status(dol_Context *ctx, const Exchange *exchange,
                                const files_registry_File *file)
{
    const files_status_FileStatus status =
        status_of(ctx, exchange->files, stores_of(ctx, exchange->files), file);
    http_respond_json(exchange->http, 200, &files_status_FileStatus_type, &status);
}

static void list(dol_Context *ctx, void *data)
{
    const Exchange *exchange = data;
    files_Files *files = exchange->files;
    const files_registry_Registry *registry = files_registry(files);
    dol_List_files_view_Store stores = stores_of(ctx, files);
    uint32_t count = registry->files.len;
    files_status_FileStatus *all = dol_alloc(ctx, (count + 1) * sizeof *all);
    for (uint32_t i = 0; i < count; i++)
        all[i] = status_of(ctx, files, stores, &registry->files.entries[i].value);
    http_respond_json(exchange->http, 200, &files_status_FileList_type,
                      &(files_status_FileList){
                          {all, count, 0}, files_budget_bytes(files), files_used_bytes(files)});
}

static void get(dol_Context *ctx, void *data)
{
    const Exchange *exchange = data;
    files_Files *files = exchange->files;
    dol_List_files_registry_File found = find_files(ctx, exchange);
    if (!found.len)
        return;
    const files_Content content = files_content_of(found.data);
    uint64_t key = content.key, now = node_now(files->node);
    char path[NODE_PATH];
    /* The listing is some seconds old, and the client is about to use the path. */
    if (http_query(exchange->http, "damaged") ||
        access(files_path(files->directory, &content.hash, FILES_COMPLETE, path), F_OK) != 0)
        files_note_damage(files, &content);
    /* The user may have removed the cause of an earlier failure. */
    if (http_query(exchange->http, "retry"))
        files_set_note(&files->failures, key, 0, "");
    files_expire_notes(&files->failures, now);
    files_set_note(&files->requests, key, now + REQUEST_LIFETIME_MS, "");
    respond_with_status(ctx, exchange, found.data);
}

/* Appends an entry. Returns false after responding with an error. */
static bool append(dol_Context *ctx, const Exchange *exchange,
                   const files_registry_Statement *statement)
{
    host_Registry *entries = &exchange->files->entries;
    files_registry_Registry after;
    if (!host_registry_append(entries, statement, exchange->http))
        return false;
    dol_Context *memory = core_new_memory();
    host_registry_evaluate(entries, memory, &after);
    bool has_effect = files_registry_Registry_reflects(ctx, &after, statement);
    dol_context_free(memory);
    if (!has_effect)
        host_registry_fail_overridden(exchange->http);
    return has_effect;
}

static void remove_file(dol_Context *ctx, void *data)
{
    const Exchange *exchange = data;
    files_Files *files = exchange->files;
    dol_List_files_registry_File found = find_files(ctx, exchange);
    for (uint32_t i = 0; i < found.len; i++) {
        dol_String name = found.data[i].name;
        const files_registry_Statement statement = {.tag = files_registry_Statement_Remove,
                                                    .as.Remove = name};
        if (!append(ctx, exchange, &statement))
            return;
        node_log_event(files->node, LOG_LEVEL_INFO, "file.removed", "Removed the file %.*s.",
                       (int)name.len, name.data);
    }
    if (found.len)
        list(ctx, data);
}

/* ---- adding ---- */

static void prepare(dol_Context *ctx, void *data)
{
    const Exchange *exchange = data;
    files_Files *files = exchange->files;
    char text[FILES_ERROR_BYTES];
    uint64_t size;
    if (!number_parameter(exchange, "size", &size))
        return;
    dol_Option_String error = files_registry_Registry_name_error(ctx, files_registry(files),
                                                                 text_parameter(exchange, "name"));
    bool fits = size <= files_available_bytes(files);
    if (error.some) {
        http_fail(exchange->http, 400, "invalid_file", "%.*s", (int)error.value.len,
                  error.value.data);
    } else if (!fits && size > files_state(files)->plan.room) {
        files_explain_no_room(files, size, text);
        http_fail(exchange->http, 507, "no_space", "%s", text);
    } else if (!files_create_store(files->directory)) {
        http_fail(exchange->http, 507, "no_space", "cannot create %s/files: %s", files->directory,
                  strerror(errno));
    } else {
        files->requested_bytes = fits ? 0 : size;
        files->requested_until_ms = node_now(files->node) + REQUEST_LIFETIME_MS;
        http_respond_json(exchange->http, 200, &files_status_FileSpace_type,
                          &(files_status_FileSpace){fits && !files->has_trash});
    }
}

/* Moves the file that the client has written and hashed into the store. Returns false after
   responding with an error. */
static bool take_incoming(const Exchange *exchange, const files_Content *content)
{
    files_Files *files = exchange->files;
    const node_Bytes *manifest = http_body(exchange->http);
    dol_String id = text_parameter(exchange, "incoming");
    char from[NODE_PATH], to[NODE_PATH], manifest_path[NODE_PATH];
    blobs_Name incoming;
    struct stat info;
    if (manifest->len != (size_t)content->chunks * FILES_HASH_BYTES ||
        !blobs_parse_name(id.data, id.len, &incoming) ||
        lstat(files_path(files->directory, &incoming, FILES_INCOMING, from), &info) != 0 ||
        !S_ISREG(info.st_mode) || (uint64_t)info.st_size != content->size) {
        http_fail(exchange->http, 400, "invalid_file",
                  "the incoming file or its manifest is missing, or has the wrong size");
        return false;
    }
    files_path(files->directory, &content->hash, FILES_MANIFEST, manifest_path);
    files_path(files->directory, &content->hash, FILES_COMPLETE, to);
    if (!os_replace_file(manifest_path, manifest->data, manifest->len, 0600) ||
        rename(from, to) != 0) {
        http_fail(exchange->http, 507, "no_space", "cannot write %s: %s", to, strerror(errno));
        return false;
    }
    tlog_add_to_save(files->node->logs, manifest_path); /* its directory also has the file */
    node_respond_when_durable(files->node, exchange->http);
    files_note_stored(files, content, true);
    return true;
}

static bool record(dol_Context *ctx, const Exchange *exchange, const files_registry_File *file)
{
    files_Files *files = exchange->files;
    const files_registry_Statement statement = {.tag = files_registry_Statement_Add,
                                                .as.Add = *file};
    if (files_registry_Registry_reflects(ctx, &files->registry, &statement))
        return true;
    if (!append(ctx, exchange, &statement))
        return false;
    node_log_event(files->node, LOG_LEVEL_INFO, "file.added", "Added the file %.*s (%.12s).",
                   (int)file->name.len, file->name.data, file->sha256.data);
    return true;
}

/* Without a manifest in the body, names a content that the network has already. */
static void add(dol_Context *ctx, void *data)
{
    const Exchange *exchange = data;
    files_Files *files = exchange->files;
    dol_String hash = text_parameter(exchange, "sha256");
    const files_registry_File *known = files_by_key(files, files_registry_file_key(ctx, hash));
    const blobs_Name manifest = blobs_name_of(http_body(exchange->http));
    bool is_known =
        !http_body(exchange->http)->len && known && dol_string_equal(known->sha256, hash);
    uint64_t size, copies;
    if (!number_parameter(exchange, "size", &size) ||
        !number_parameter(exchange, "copies", &copies))
        return;
    dol_Result_files_registry_File_String file = files_registry_Registry_draft(
        ctx, &files->registry, text_parameter(exchange, "name"), hash,
        is_known ? known->size : size, is_known ? known->manifest : dol_str(manifest.hex), copies,
        text_parameter(exchange, "source"));
    if (!file.ok) {
        http_fail(exchange->http, 400, "invalid_file", "%.*s", (int)file.as.error.len,
                  file.as.error.data);
        return;
    }
    const files_Content content = files_content_of(&file.as.value);
    if ((is_known || take_incoming(exchange, &content)) && record(ctx, exchange, &file.as.value))
        respond_with_status(ctx, exchange, &file.as.value);
}

/* ---- the table ---- */

static void handle(void (*handler)(dol_Context *, void *), http_Request *http, files_Files *files)
{
    files_call(files, handler, &(Exchange){files, http});
    files_report(files);
    files_wake(files);
}

static void handle_as_admin(void (*handler)(dol_Context *, void *), http_Request *http,
                            files_Files *files)
{
    if (host_registry_check_admin(&files->entries, http))
        handle(handler, http, files);
}

static void get_list(http_Request *http, void *files)
{
    handle(list, http, files);
}

static void post_get(http_Request *http, void *files)
{
    handle(get, http, files);
}

static void post_prepare(http_Request *http, void *files)
{
    handle_as_admin(prepare, http, files);
}

static void post_add(http_Request *http, void *files)
{
    handle_as_admin(add, http, files);
}

static void post_remove(http_Request *http, void *files)
{
    handle_as_admin(remove_file, http, files);
}

void files_add_routes(files_Files *files)
{
    static const http_Route routes[] = {{"GET", "/v1/files", true, get_list},
                                        {"POST", "/v1/files/get", true, post_get},
                                        {"POST", "/v1/files/prepare", true, post_prepare},
                                        {"POST", "/v1/files/add", true, post_add},
                                        {"POST", "/v1/files/remove", true, post_remove}};
    http_add_routes(node_api_server(files->node), routes, DOL_COUNT(routes), files);
    node_api_add_page_route(files->node, &routes[0], files);
    http_limit_bodies(node_api_server(files->node), routes, BLOBS_MAX_BYTES);
}
