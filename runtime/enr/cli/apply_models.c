/* The [[models]] of enr apply. */
#include "enr/cli/apply_inner.h"

#include "enr/cli/file.h"
#include "enr/files/hash.h"
#include "enr/workloads/inference/gguf.h"

#include <errno.h>

static int read_shape(const char *path, const char *name, fleet_model_Shape *to)
{
    gguf_Shape shape;
    char error[GGUF_ERROR_BYTES];
    if (!gguf_read_shape(path, &shape, error))
        return enr_error("%s: %s", name, error);
    *to = (fleet_model_Shape){shape.layers,          shape.layer_bytes,
                              shape.other_bytes,     shape.kv_bytes_per_token,
                              shape.trained_context, shape.is_for_embeddings};
    return ENR_EXIT_OK;
}

/* A plan adds nothing to the network's files. */
static int hash_file(const char *path, blobs_Name *name)
{
    uint8_t block[1 << 16];
    FILE *file = fopen(path, "re");
    if (!file)
        return enr_error("%s: %s", path, strerror(errno));
    files_Hasher *hasher = files_hasher_new();
    for (size_t len; (len = fread(block, 1, sizeof block, file));)
        files_hasher_add(hasher, block, len);
    int code = ferror(file) ? enr_error("%s: %s", path, strerror(errno)) : ENR_EXIT_OK;
    fclose(file);
    *name = files_hasher_finish(hasher);
    return code;
}

/* The shape comes first, so that a file that is no model is not added. */
static int use_local_file(Apply *apply, const char *path, enr_File *file, fleet_model_Shape *shape)
{
    int code = read_shape(path, path, shape);
    if (code)
        return code;
    return apply->options->is_plan ? hash_file(path, &file->hash)
                                   : enr_add_unnamed_file(apply->request, path, NULL, file);
}

/* A URL may lead to an error page, or to something that not every member should read. */
static int check_model(const char *path, const char *source)
{
    fleet_model_Shape shape;
    return read_shape(path, source, &shape);
}

static int use_other_file(Apply *apply, const char *text, bool is_remote, enr_File *file,
                          fleet_model_Shape *shape)
{
    if (is_remote && apply->options->is_plan)
        return ENR_EXIT_OK;
    int code = is_remote ? enr_add_unnamed_file(apply->request, text, check_model, file)
                         : enr_get_file(apply->request, text, file);
    return code ? code : read_shape(file->path, enr_public_source(apply->arena, text), shape);
}

int apply_declare_model(Apply *apply, const fleet_manifest_ModelEntry *entry,
                        fleet_model_DeclaredModel *model)
{
    const char *text = apply_text(apply, entry->file), *path = apply_path(apply, entry->file);
    bool is_local = fs_exists(path);
    bool is_remote = !is_local && !fs_exists(text) && enr_is_file_source(text);
    enr_File file = {0};
    if (!is_local && !is_remote && strchr(text, '/')) /* which no name of a file has */
        return enr_error("cannot find %s; give the path of a GGUF file, a URL, "
                         "hf:OWNER/REPO/FILE or ollama:NAME",
                         path);
    *model = (fleet_model_DeclaredModel){
        .name = entry->name,
        .source = dol_str(is_remote ? enr_public_source(apply->arena, text) : ""),
        .shape.layers = 1,
        .replicas = entry->replicas,
        .standby = entry->standby,
        .context = entry->context,
        .embeddings = entry->embeddings,
        .max_latency_ms = entry->max_latency_ms};
    int code = is_local ? use_local_file(apply, path, &file, &model->shape)
                        : use_other_file(apply, text, is_remote, &file, &model->shape);
    model->file = dol_str(arena_printf(apply->arena, "%s", file.hash.hex));
    return code;
}
