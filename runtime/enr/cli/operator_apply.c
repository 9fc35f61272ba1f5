/* Translates custom resources to the desired state, and API keys to Secrets. */
#include "enr/cli/apply.h"
#include "enr/cli/json_writer.h"
#include "enr/cli/operator.h"
#include "enr/base/os/files.h"
#include "util/out.h"

#include <assert.h>
#include <ctype.h>
#include <errno.h>
#include <sodium.h>
#include <unistd.h>

#define KEY_ID_ANNOTATION "enr.internal/key-id"

typedef struct Pass {
    const Operator *op;
    const Collection *collection;
    Arena *arena;
    const char **secret_errors; /* as in Outcome */
} Pass;

static const JsonValue *parse(Arena *arena, const char *text)
{
    JsonError error;
    size_t len = strlen(text);
    return json_parse(arena, arena_strndup(arena, text, len), len, CLIENT_MAX_JSON_DEPTH, &error);
}

const JsonValue *operator_ask_node(const Operator *op, Arena *arena, const char *path)
{
    enum { TIMEOUT_S = 10 };
    client_Response response = client_send(&(client_Request){
        .directory = op->config.directory, .method = "GET", .path = path, .timeout_s = TIMEOUT_S});
    const JsonValue *json = response.status == 200 ? parse(arena, response.body) : NULL;
    client_response_free(&response);
    return json;
}

static const char *metadata(const JsonValue *object, const char *key)
{
    return client_string(client_member(object, "metadata"), key);
}

const char *operator_entry_name(const JsonValue *resource)
{
    const char *name = client_string(client_member(resource, "spec"), "name");
    return *name ? name : metadata(resource, "name");
}

static const char *secret_path(const Pass *pass, const char *name)
{
    return arena_printf(pass->arena, "/api/v1/namespaces/%s/secrets/%s", pass->op->namespace_name,
                        name);
}

/* ---- the desired state ---- */

static const char *snake_case(Arena *arena, const char *camel_case)
{
    Out name = {.arena = arena};
    out_str(&name, "");
    for (const char *c = camel_case; *c; c++) {
        if (isupper((unsigned char)*c))
            out_char(&name, '_');
        out_char(&name, (char)tolower((unsigned char)*c));
    }
    return name.data;
}

/* `reference` is a SecretKeySelector, whose name the schema has validated. Returns NULL and sets
 *error on failure. */
static const char *read_secret(const Pass *pass, const JsonValue *reference, const char **error)
{
    const char *name = client_string(reference, "name"), *key = client_string(reference, "key");
    kube_Response secret = kube_get(&pass->op->kube, pass->arena, secret_path(pass, name));
    const char *base64 = client_string(client_member(secret.json, "data"), key);
    size_t len = strlen(base64);
    char *text = arena_alloc(pass->arena, len + 1);
    if (secret.error)
        *error = arena_printf(pass->arena, "cannot read the Secret %s: %s", name, secret.error);
    else if (sodium_base642bin((unsigned char *)text, len, base64, len, NULL, NULL, NULL,
                               sodium_base64_VARIANT_ORIGINAL) != 0 ||
             !*text)
        *error = arena_printf(pass->arena, "the Secret %s has no key %s", name, key);
    else
        return text;
    return NULL;
}

static void write_entry(const Pass *pass, jw_Writer *w, uint32_t index)
{
    const JsonValue *resource = &pass->collection->resources->items[index],
                    *spec = client_member(resource, "spec");
    jw_begin_object(w, NULL);
    jw_string(w, "name", operator_entry_name(resource));
    for (size_t i = 0; spec && spec->kind == JSON_OBJECT && i < spec->len; i++) {
        const JsonValue *key = &spec->items[2 * i], *value = key + 1;
        if (!strcmp(key->text, "invitationSecretRef")) {
            /* To omit a partner whose Secret is gone would end the partnership. */
            const char *invitation = read_secret(pass, value, &pass->secret_errors[index]);
            jw_string(w, "invitation", invitation ? invitation : "unavailable");
        } else if (strcmp(key->text, "name") != 0) {
            jw_value(w, snake_case(pass->arena, key->text), value);
        }
    }
    jw_end_object(w);
}

/* Calls enr_apply, which reports to standard error. Returns NULL, or the start of that report. */
static const char *call_apply(const Pass *pass, const char *document, node_Bytes *result)
{
    enum { MAX_ERROR_BYTES = 2000 };
    const enr_ApplyOptions options = {.manager = pass->collection->manager,
                                      .path = pass->collection->name,
                                      .json = dol_str(document)};
    enr_Request request = {.config = pass->op->config, .json = true};
    int report = os_anonymous_file(), saved = dup(STDERR_FILENO);
    char *error = arena_alloc(pass->arena, MAX_ERROR_BYTES + 1);
    if (report < 0 || saved < 0 || dup2(report, STDERR_FILENO) < 0) {
        snprintf(error, MAX_ERROR_BYTES, "cannot redirect standard error: %s", strerror(errno));
    } else {
        int code = enr_apply(&request, &options, result);
        dup2(saved, STDERR_FILENO);
        ssize_t len = code ? pread(report, error, MAX_ERROR_BYTES, 0) : 0;
        if (len > 0 && error[len - 1] == '\n')
            error[len - 1] = 0;
        error = code ? error : NULL;
    }
    if (report >= 0)
        close(report);
    if (saved >= 0)
        close(saved);
    client_response_free(&request.response);
    return error;
}

/* Applies the resources, except the one `omitted`, which may be NULL. *result becomes what `enr
   apply --json` prints, or NULL if nothing has been recorded. */
static const char *apply_resources(const Pass *pass, const JsonValue *omitted,
                                   const JsonValue **result)
{
    const JsonValue *resources = pass->collection->resources;
    node_Bytes output = {0};
    jw_Text text;
    jw_Writer w = jw_begin_text(&text);
    jw_begin_object(&w, NULL);
    jw_begin_array(&w, pass->collection->name);
    for (uint32_t i = 0; i < resources->len; i++)
        if (&resources->items[i] != omitted)
            write_entry(pass, &w, i);
    jw_end_array(&w);
    jw_end_object(&w);
    const char *error = call_apply(pass, jw_end_text(&w, &text, pass->arena), &output);
    *result = output.len ? parse(pass->arena, (const char *)output.data) : NULL;
    node_bytes_free(&output);
    if (client_is_true(*result, "changed"))
        log_write(&pass->op->logger, LOG_LEVEL_INFO, "operator.applied", "Changed the %s.",
                  pass->collection->name);
    return error;
}

/* ---- the Secrets of keys ---- */

static const char *secret_name(const Pass *pass, const JsonValue *key)
{
    return arena_printf(pass->arena, "enr-key-%s", metadata(key, "name"));
}

/* The Secret is owned by its Key, so that Kubernetes deletes both together. */
static const char *write_secret(const Pass *pass, const JsonValue *key, const char *id,
                                const char *token, bool is_dry_run)
{
    const char *name = secret_name(pass, key);
    jw_Text text;
    jw_Writer w = jw_begin_text(&text);
    jw_begin_object(&w, NULL);
    jw_string(&w, "apiVersion", "v1");
    jw_string(&w, "kind", "Secret");
    jw_begin_object(&w, "metadata");
    jw_string(&w, "name", name);
    jw_begin_object(&w, "annotations");
    jw_string(&w, KEY_ID_ANNOTATION, id);
    jw_end_object(&w);
    jw_begin_array(&w, "ownerReferences");
    jw_begin_object(&w, NULL);
    jw_string(&w, "apiVersion", OPERATOR_API_VERSION);
    jw_string(&w, "kind", "Key");
    jw_string(&w, "name", metadata(key, "name"));
    jw_string(&w, "uid", metadata(key, "uid"));
    jw_end_object(&w);
    jw_end_array(&w);
    jw_end_object(&w);
    jw_begin_object(&w, "stringData");
    jw_string(&w, "token", token);
    jw_end_object(&w);
    jw_end_object(&w);
    const char *error = kube_apply(&pass->op->kube, pass->arena, secret_path(pass, name),
                                   jw_end_text(&w, &text, pass->arena), is_dry_run)
                            .error;
    return error ? arena_printf(pass->arena, "cannot write the Secret %s: %s", name, error) : NULL;
}

/* Stores the id that the network has for a key. */
static const char *find_key_id(const Pass *pass, const JsonValue *key, const char **id)
{
    const JsonValue *list = operator_ask_node(pass->op, pass->arena, "/v1/api-keys");
    const char *name = operator_entry_name(key);
    *id = client_string(client_find(client_array(list, "keys"), "name", name), "id");
    return **id ? NULL : arena_printf(pass->arena, "the node does not report the key %s", name);
}

static const char *new_token(const JsonValue *key, const JsonValue *result)
{
    return client_string(client_member(result, "secrets"), operator_entry_name(key));
}

static const char *store_token(const Pass *pass, const JsonValue *key, const char *token)
{
    const char *id, *error = find_key_id(pass, key, &id);
    return error ? error : write_secret(pass, key, id, token, false);
}

/* A token is revealed only when its key is created. If its Secret is missing or has another token,
   for example after a crash, the key must therefore be replaced. */
static const char *repair_secret(const Pass *pass, const JsonValue *key)
{
    const char *id, *name = secret_name(pass, key), *error = find_key_id(pass, key, &id);
    if (error)
        return error;
    kube_Response secret = kube_get(&pass->op->kube, pass->arena, secret_path(pass, name));
    if (secret.error && secret.status != 404)
        return arena_printf(pass->arena, "cannot read the Secret %s: %s", name, secret.error);
    const JsonValue *about = client_member(secret.json, "metadata"), *result;
    if (client_find(client_array(about, "ownerReferences"), "uid", metadata(key, "uid")) &&
        !strcmp(client_string(client_member(about, "annotations"), KEY_ID_ANNOTATION), id))
        return NULL;
    /* Without the dry run, each retry would add another key to the signed logs. */
    if ((error = write_secret(pass, key, id, "", true)))
        return error;
    apply_resources(pass, key, &result);
    error = apply_resources(pass, NULL, &result);
    if (!*new_token(key, result))
        return error ? error : "the key could not be replaced";
    log_write(&pass->op->logger, LOG_LEVEL_WARN, "operator.key_replaced",
              "The Secret %s did not have the key's token, so the key has been replaced.", name);
    return store_token(pass, key, new_token(key, result));
}

Outcome operator_apply(const Operator *op, const Collection *collection, Arena *arena)
{
    const JsonValue *resources = collection->resources, *result;
    const Pass pass = {op, collection, arena, ARENA_ARRAY(arena, const char *, resources->len + 1)};
    Outcome outcome = {.error = apply_resources(&pass, NULL, &result),
                       .secret_errors = pass.secret_errors};
    outcome.is_recorded = result != NULL;
    assert(outcome.is_recorded || outcome.error);
    if (!outcome.is_recorded || strcmp(collection->name, "keys") != 0)
        return outcome;
    for (uint32_t i = 0; i < resources->len; i++) {
        const JsonValue *key = &resources->items[i];
        const char *token = new_token(key, result);
        pass.secret_errors[i] = *token ? store_token(&pass, key, token) : repair_secret(&pass, key);
        outcome.error = outcome.error ? outcome.error : pass.secret_errors[i];
    }
    return outcome;
}
