/* Finds a model in Ollama's store, which has OCI manifests and blobs that are named by digest. */
#include "enr/cli/file_import.h"

#include "util/fs.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

enum { MAX_MANIFEST_BYTES = 1 << 20 };

/* Expands [[HOST/]NAMESPACE/]MODEL[:TAG] as Ollama does. */
static const char *manifest_path(Arena *arena, const char *store, const char *model)
{
    const char *slash = strrchr(model, '/'), *colon = strchr(slash ? slash : model, ':');
    const char *prefix = !slash                        ? "registry.ollama.ai/library/"
                         : strchr(model, '/') == slash ? "registry.ollama.ai/"
                                                       : "";
    return arena_printf(arena, "%s/manifests/%s%.*s/%s", store, prefix,
                        (int)(colon ? (size_t)(colon - model) : strlen(model)), model,
                        colon ? colon + 1 : "latest");
}

static bool find_weights(const JsonValue *manifest, blobs_Name *hash)
{
    const JsonValue *layers = client_array(manifest, "layers");
    for (uint32_t i = 0; i < layers->len; i++) {
        const char *digest = client_string(&layers->items[i], "digest");
        if (!strcmp(client_string(&layers->items[i], "mediaType"),
                    "application/vnd.ollama.image.model"))
            return !strncmp(digest, "sha256:", 7) &&
                   blobs_parse_name(digest + 7, strlen(digest + 7), hash);
    }
    return false;
}

/* Returns the first of Ollama's usual stores that has the model, or else the user's own. */
static const char *choose_store(Arena *arena, const char *model)
{
    static const char shared[] = "/usr/share/ollama/.ollama/models";
    const char *chosen = getenv("OLLAMA_MODELS"), *home = getenv("HOME");
    if (chosen && *chosen)
        return chosen;
    const char *own = arena_printf(arena, "%s/.ollama/models", home ? home : "");
    return !fs_exists(manifest_path(arena, own, model)) &&
                   fs_exists(manifest_path(arena, shared, model))
               ? shared
               : own;
}

int enr_find_in_ollama(enr_Import *import, const char *model, const char **path)
{
    const char *store = choose_store(import->arena, model);
    const char *manifest = manifest_path(import->arena, store, model);
    char *text;
    size_t len;
    JsonError error;
    int result = fs_read(import->arena, manifest, MAX_MANIFEST_BYTES, &text, &len);
    if (result < 0)
        return enr_error("cannot read %s: %s; run 'ollama pull %s', or set OLLAMA_MODELS", manifest,
                         strerror(-result), model);
    if (!find_weights(json_parse(import->arena, text, len, CLIENT_MAX_JSON_DEPTH, &error),
                      &import->expected))
        return enr_error("%s lists no weights; run 'ollama pull %s' again", manifest, model);
    *path = arena_printf(import->arena, "%s/blobs/sha256-%s", store, import->expected.hex);
    return ENR_EXIT_OK;
}
