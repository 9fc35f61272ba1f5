#include "enr/workloads/inference/gguf.h"
#include "enr/workloads/inference/inference.h"

#include "enr/base/common/bytes.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum {
    MAGIC = 0x46554747, /* "GGUF" */
    MAX_TENSORS = 1 << 16,
    MAX_DIMENSIONS = 4,
    MAX_WIDTH = 1 << 24,
    MAX_STATE_WIDTH = 1 << 16,
    POOLING_RANK = 4,
    NAME_BYTES = 128,
    DEFAULT_ALIGNMENT = 32
};

#define MAX_FILE_BYTES (UINT64_C(1) << 44)

enum { TYPE_STRING = 8, TYPE_ARRAY = 9, TYPES = 13 };
static const uint8_t scalar_bytes[TYPES] = {1, 1, 2, 2, 4, 4, 4, 1, 0, 0, 8, 8, 8};

typedef enum Key {
    BLOCKS,
    CONTEXT,
    EMBEDDING,
    HEADS,
    KV_HEADS,
    KEY_LENGTH,
    VALUE_LENGTH,
    LATENT_KEY_LENGTH,
    WINDOW,
    WINDOW_PATTERN,
    CAUSAL,
    FEED_FORWARD,
    EXPERT_FEED_FORWARD,
    EXPERTS,
    USED_EXPERTS,
    SSM_KERNEL,
    SSM_INNER,
    SSM_STATE,
    SSM_GROUPS,
    POOLING,
    ALIGNMENT,
    PARTS,
    PART,
    KEYS
} Key;

/* A name that starts with a dot follows the name of the architecture. */
static const char *const key_names[KEYS] = {[BLOCKS] = ".block_count",
                                            [CONTEXT] = ".context_length",
                                            [EMBEDDING] = ".embedding_length",
                                            [HEADS] = ".attention.head_count",
                                            [KV_HEADS] = ".attention.head_count_kv",
                                            [KEY_LENGTH] = ".attention.key_length",
                                            [VALUE_LENGTH] = ".attention.value_length",
                                            [LATENT_KEY_LENGTH] = ".attention.key_length_mla",
                                            [WINDOW] = ".attention.sliding_window",
                                            [WINDOW_PATTERN] = ".attention.sliding_window_pattern",
                                            [CAUSAL] = ".attention.causal",
                                            [FEED_FORWARD] = ".feed_forward_length",
                                            [EXPERT_FEED_FORWARD] = ".expert_feed_forward_length",
                                            [EXPERTS] = ".expert_count",
                                            [USED_EXPERTS] = ".expert_used_count",
                                            [SSM_KERNEL] = ".ssm.conv_kernel",
                                            [SSM_INNER] = ".ssm.inner_size",
                                            [SSM_STATE] = ".ssm.state_size",
                                            [SSM_GROUPS] = ".ssm.group_count",
                                            [POOLING] = ".pooling_type",
                                            [ALIGNMENT] = "general.alignment",
                                            [PARTS] = "split.count",
                                            [PART] = "split.no"};

/* A number, or an array with one number for each layer. */
typedef struct Value {
    uint64_t count; /* 0 if the key is missing */
    uint64_t largest, sum;
} Value;

typedef struct Layer {
    uint64_t bytes;
    bool has_keys, is_recurrent;
} Layer;

struct gguf_Model {
    Value values[KEYS];
    char architecture[NAME_BYTES];
    Layer layers[GGUF_MAX_LAYERS];
    uint64_t parts, vocabulary, expert_bytes, other_bytes, input_bytes, output_bytes;
    bool is_out_of_order, is_projector;
};

/* After the first problem, every read returns zeros. */
typedef struct Reader {
    FILE *file;
    uint64_t at, size;
    const char *problem;
    gguf_Model model;
} Reader;

typedef enum Role { OTHER, INPUT, OUTPUT, EXPERT } Role;

typedef struct Tensor {
    uint64_t offset;
    uint32_t layer; /* GGUF_MAX_LAYERS if it belongs to none */
    Role role;
} Tensor;

/* ---- the header ---- */

static void require(Reader *reader, bool condition, const char *problem)
{
    if (!condition && !reader->problem)
        reader->problem = problem;
}

/* Skips the bytes if `to` is NULL. */
static bool take(Reader *reader, void *to, uint64_t len)
{
    char skipped[NAME_BYTES]; /* a seek for each token of the vocabulary would be slow */
    require(reader, len <= reader->size - reader->at, "the file is truncated");
    if (reader->problem)
        return false;
    reader->at += len;
    require(reader,
            to || len <= sizeof skipped ? fread(to ? to : skipped, 1, len, reader->file) == len
                                        : fseeko(reader->file, (off_t)len, SEEK_CUR) == 0,
            "the file cannot be read");
    return !reader->problem;
}

static uint64_t read_integer(Reader *reader, unsigned size)
{
    uint8_t bytes[8];
    return take(reader, bytes, size) ? node_load_le(bytes, size) : 0;
}

/* A string that is too long for a name becomes empty. */
static void read_name(Reader *reader, char name[NAME_BYTES])
{
    uint64_t len = read_integer(reader, 8);
    bool fits = len < NAME_BYTES;
    name[take(reader, fits ? name : NULL, len) && fits ? len : 0] = 0;
}

static Value read_value(Reader *reader)
{
    uint64_t type = read_integer(reader, 4);
    Value value = {.count = 1};
    if (type == TYPE_ARRAY) {
        type = read_integer(reader, 4);
        value.count = read_integer(reader, 8);
    }
    require(reader, type < TYPES && type != TYPE_ARRAY, "a value has an unknown type");
    for (uint64_t i = 0; i < value.count && !reader->problem; i++) {
        uint64_t number = read_integer(reader, type == TYPE_STRING ? 8 : scalar_bytes[type]);
        if (type == TYPE_STRING) {
            take(reader, NULL, number);
            continue;
        }
        value.sum += number;
        value.largest = number > value.largest ? number : value.largest;
    }
    return value;
}

static void read_metadata(Reader *reader, uint64_t count)
{
    gguf_Model *model = &reader->model;
    model->values[PART] = model->values[ALIGNMENT] = (Value){0};
    for (uint64_t i = 0; i < count && !reader->problem; i++) {
        char name[NAME_BYTES];
        read_name(reader, name);
        Value value = read_value(reader);
        const char *suffix = name + strcspn(name, ".");
        for (Key key = 0; key < KEYS; key++)
            if (!strcmp(*key_names[key] == '.' ? suffix : name, key_names[key]))
                model->values[key] = value;
        if (!strcmp(suffix, key_names[BLOCKS]))
            snprintf(model->architecture, NAME_BYTES, "%.*s", (int)(suffix - name), name);
        model->is_projector |= !strncmp(name, "clip.", strlen("clip."));
    }
    model->is_out_of_order |= model->values[PART].largest != model->parts++;
}

static Tensor read_tensor(Reader *reader)
{
    gguf_Model *model = &reader->model;
    char name[NAME_BYTES];
    uint64_t extents[MAX_DIMENSIONS] = {0};
    read_name(reader, name);
    uint64_t dimensions = read_integer(reader, 4);
    require(reader, dimensions <= MAX_DIMENSIONS, "a tensor has too many dimensions");
    for (uint64_t i = 0; i < dimensions && !reader->problem; i++)
        extents[i] = read_integer(reader, 8);
    take(reader, NULL, 4); /* the type */
    unsigned long layer = strncmp(name, "blk.", 4) ? GGUF_MAX_LAYERS : strtoul(name + 4, NULL, 10);
    Tensor tensor = {read_integer(reader, 8), GGUF_MAX_LAYERS, OTHER};
    if (layer < GGUF_MAX_LAYERS && layer < model->values[BLOCKS].largest) {
        tensor.layer = (uint32_t)layer;
        tensor.role = strstr(name, "_exps.") ? EXPERT : OTHER;
        model->layers[layer].has_keys |= strstr(name, ".attn_k.") != NULL;
        model->layers[layer].is_recurrent |= strstr(name, ".ssm_conv1d.") != NULL;
    } else if (!strcmp(name, "token_embd.weight")) {
        tensor.role = INPUT;
        model->vocabulary = extents[1];
    } else if (!strcmp(name, "output.weight")) {
        tensor.role = OUTPUT;
    }
    return tensor;
}

static int by_offset(const void *a, const void *b)
{
    uint64_t x = ((const Tensor *)a)->offset, y = ((const Tensor *)b)->offset;
    return (x > y) - (x < y);
}

/* A tensor ends where the next one starts, so new quantization types need no change here. */
static void read_tensors(Reader *reader, size_t count)
{
    gguf_Model *model = &reader->model;
    Tensor *tensors = node_alloc(count, sizeof *tensors);
    for (size_t i = 0; i < count; i++)
        tensors[i] = read_tensor(reader);
    uint64_t alignment = model->values[ALIGNMENT].largest;
    alignment = alignment ? alignment : DEFAULT_ALIGNMENT;
    take(reader, NULL, (alignment - reader->at % alignment) % alignment);
    qsort(tensors, count, sizeof *tensors, by_offset);
    uint64_t end = reader->size - reader->at;
    require(reader, tensors[count - 1].offset < end, "the file is truncated");
    for (size_t i = count; i-- > 0 && !reader->problem; end = tensors[i].offset) {
        uint64_t bytes = end - tensors[i].offset;
        uint32_t layer = tensors[i].layer;
        *(layer < GGUF_MAX_LAYERS ? &model->layers[layer].bytes : &model->other_bytes) += bytes;
        model->expert_bytes += tensors[i].role == EXPERT ? bytes : 0;
        model->input_bytes += tensors[i].role == INPUT ? bytes : 0;
        model->output_bytes += tensors[i].role == OUTPUT ? bytes : 0;
    }
    free(tensors);
}

gguf_Model *gguf_new(void)
{
    return node_alloc(1, sizeof(gguf_Model));
}

bool gguf_add_part(gguf_Model *model, FILE *file, uint64_t size, char error[GGUF_ERROR_BYTES])
{
    Reader reader = {.file = file, .size = size, .model = *model};
    require(&reader, size >= 4 && read_integer(&reader, 4) == MAGIC,
            "it does not start with \"GGUF\"");
    require(&reader, size <= MAX_FILE_BYTES, "it is too large");
    uint64_t version = read_integer(&reader, 4);
    require(&reader, version == 2 || version == 3, "its version is neither 2 nor 3");
    uint64_t tensors = read_integer(&reader, 8);
    read_metadata(&reader, read_integer(&reader, 8));
    require(&reader, tensors <= MAX_TENSORS, "it has too many tensors");
    if (tensors && !reader.problem) /* the first of several files may have none */
        read_tensors(&reader, (size_t)tensors);
    if (reader.problem)
        snprintf(error, GGUF_ERROR_BYTES, "not a usable GGUF model: %s (at byte %" PRIu64 ")",
                 reader.problem, reader.at);
    else
        *model = reader.model;
    return !reader.problem;
}

bool gguf_is_projector(const gguf_Model *model)
{
    return model->is_projector;
}

/* ---- the shape, with the defaults of llama.cpp ---- */

/* The limits exceed every real value, and keep the products within 64 bits. */
static uint64_t bounded(const gguf_Model *model, Key key, uint64_t limit, uint64_t otherwise)
{
    uint64_t value = model->values[key].largest ? model->values[key].largest : otherwise;
    return value < limit ? value : limit;
}

static void measure_weights(const gguf_Model *model, fleet_model_Shape *shape)
{
    uint64_t total = 0, run = 0;
    for (uint64_t i = 0; i < shape->layers; i++)
        total += model->layers[i].bytes;
    shape->layer_bytes = (total + shape->layers - 1) / shape->layers;
    /* The maximum subarray, by Kadane's algorithm. */
    for (uint64_t i = 0; i < shape->layers; i++) {
        run += model->layers[i].bytes;
        run = run > shape->layer_bytes ? run - shape->layer_bytes : 0;
        shape->excess_bytes = run > shape->excess_bytes ? run : shape->excess_bytes;
    }
    uint64_t experts = bounded(model, EXPERTS, MAX_STATE_WIDTH, 1);
    shape->expert_bytes = model->expert_bytes / shape->layers;
    shape->active_expert_bytes =
        shape->expert_bytes / experts * bounded(model, USED_EXPERTS, experts, 1);
    shape->other_bytes = model->other_bytes;
    shape->is_tied = !model->output_bytes;
    shape->output_bytes = shape->is_tied ? model->input_bytes : model->output_bytes;
}

/* With a pattern of n, every nth layer sees the whole context. Most files do not state it. */
static uint64_t count_window_layers(const gguf_Model *model, uint64_t layers)
{
    static const struct {
        const char *architecture;
        uint64_t period;
    } patterns[] = {{"gemma2", 2}, {"gemma3", 6}, {"gpt-oss", 2}, {"cohere2", 4}};
    const Value *pattern = &model->values[WINDOW_PATTERN];
    uint64_t period = pattern->largest;
    for (size_t i = 0; !pattern->count && i < DOL_COUNT(patterns); i++)
        if (!strcmp(model->architecture, patterns[i].architecture))
            period = patterns[i].period;
    if (!model->values[WINDOW].largest || !period)
        return 0;
    if (pattern->count > 1)
        return pattern->sum < layers ? pattern->sum : layers;
    return layers - layers / period;
}

static void measure_cache(const gguf_Model *model, fleet_model_Shape *shape)
{
    uint64_t queries = bounded(model, HEADS, MAX_STATE_WIDTH, 0), recurrent = 0, attending = 0;
    uint64_t heads = bounded(model, KV_HEADS, MAX_STATE_WIDTH, queries);
    uint64_t usual = queries ? bounded(model, EMBEDDING, MAX_WIDTH, 0) / queries : 0;
    uint64_t width =
        bounded(model, KEY_LENGTH, MAX_WIDTH, usual) +
        (model->values[LATENT_KEY_LENGTH].count ? 0
                                                : bounded(model, VALUE_LENGTH, MAX_WIDTH, usual));
    for (const Layer *layer = model->layers; layer < model->layers + shape->layers; layer++) {
        recurrent += layer->is_recurrent;
        attending += layer->has_keys || !layer->is_recurrent;
    }
    const Value *each = &model->values[KV_HEADS];
    uint64_t all = each->count > 1 && each->sum < attending * heads ? each->sum : attending * heads;
    uint64_t windowed = all * count_window_layers(model, shape->layers) / shape->layers;
    shape->kv_bytes_per_token = (all - windowed) * width * sizeof(uint16_t);
    shape->window_bytes_per_token = windowed * width * sizeof(uint16_t);
    shape->window = bounded(model, WINDOW, UINT32_MAX, 0);
    uint64_t inner = bounded(model, SSM_INNER, MAX_STATE_WIDTH, 0),
             state = bounded(model, SSM_STATE, MAX_STATE_WIDTH, 0);
    uint64_t convolved = inner + 2 * bounded(model, SSM_GROUPS, MAX_STATE_WIDTH, 0) * state;
    shape->state_bytes =
        recurrent * sizeof(float) *
        ((bounded(model, SSM_KERNEL, MAX_STATE_WIDTH, 1) - 1) * convolved + state * inner);
}

/* The factors are fitted to llama-fit-params; see tests/runtime/enr/fleet/estimates.py. */
static void measure_buffers(const gguf_Model *model, fleet_model_Shape *shape)
{
    uint64_t inner =
        bounded(model, EXPERT_FEED_FORWARD, MAX_WIDTH, bounded(model, FEED_FORWARD, MAX_WIDTH, 0)) *
        bounded(model, USED_EXPERTS, MAX_STATE_WIDTH, 1);
    if (inner)
        shape->activation_bytes =
            (4 * bounded(model, EMBEDDING, MAX_WIDTH, 0) + 3 * inner) * sizeof(float);
    /* An encoder has neither logits nor a cache. */
    if (model->values[CAUSAL].count && !model->values[CAUSAL].largest)
        return;
    shape->logit_bytes =
        2 * (model->vocabulary < MAX_WIDTH ? model->vocabulary : MAX_WIDTH) * sizeof(float);
    measure_cache(model, shape);
}

static const char *find_problem(const gguf_Model *model)
{
    uint64_t layers = model->values[BLOCKS].largest, bytes = 0;
    if (model->is_projector)
        return "it is a projector, which belongs beside a model; see --projector of 'enr run'";
    if (model->is_out_of_order || model->parts != bounded(model, PARTS, UINT32_MAX, 1))
        return "it is one of several files, which must keep the names from llama-gguf-split";
    if (!layers || layers > GGUF_MAX_LAYERS)
        return "the number of layers is missing or too large";
    for (uint64_t i = 0; i < layers; i++)
        bytes += model->layers[i].bytes;
    return bytes ? NULL : "no tensor belongs to a layer";
}

bool gguf_measure(const gguf_Model *model, fleet_model_Shape *shape, char error[GGUF_ERROR_BYTES])
{
    uint64_t pooling = model->values[POOLING].largest;
    if (find_problem(model)) {
        snprintf(error, GGUF_ERROR_BYTES, "not a usable GGUF model: %s", find_problem(model));
        return false;
    }
    *shape =
        (fleet_model_Shape){.layers = model->values[BLOCKS].largest,
                            .trained_context = (uint32_t)bounded(model, CONTEXT, UINT32_MAX, 0),
                            .pooling = pooling == POOLING_RANK ? fleet_model_Pooling_Ranks
                                       : pooling               ? fleet_model_Pooling_Vectors
                                                               : fleet_model_Pooling_Absent};
    measure_weights(model, shape);
    measure_buffers(model, shape);
    return true;
}

bool inference_read_shape(const char *path, uint64_t size, fleet_model_Shape *shape,
                          char error[INFERENCE_MESSAGE_BYTES])
{
    FILE *file = fopen(path, "re");
    if (!file) {
        snprintf(error, INFERENCE_MESSAGE_BYTES, "its file cannot be opened");
        return false;
    }
    gguf_Model *model = gguf_new();
    bool ok = gguf_add_part(model, file, size, error) && gguf_measure(model, shape, error);
    free(model);
    fclose(file);
    return ok;
}
