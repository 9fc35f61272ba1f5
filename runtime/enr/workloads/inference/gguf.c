#include "enr/workloads/inference/gguf.h"

#include "enr/base/common/bytes.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

enum {
    MAGIC = 0x46554747, /* "GGUF" */
    MAX_TENSORS = 1 << 16,
    MAX_DIMENSIONS = 4,
    MAX_WIDTH = 1 << 24, /* of one layer's keys or values for one token */
    NAME_BYTES = 128,
    DEFAULT_ALIGNMENT = 32
};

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
    POOLING,
    ALIGNMENT,
    PARTS,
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
                                            [POOLING] = ".pooling_type",
                                            [ALIGNMENT] = "general.alignment",
                                            [PARTS] = "split.count"};

/* After the first problem, every read returns zeros. */
typedef struct Reader {
    FILE *file;
    uint64_t at, size;
    const char *problem;
    uint64_t values[KEYS]; /* 0 if the key is missing */
} Reader;

typedef struct Tensor {
    uint64_t offset;
    uint32_t layer; /* GGUF_MAX_LAYERS if it belongs to none */
} Tensor;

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

/* Returns the bits of a number, or the largest of an array that has a number for each layer. */
static uint64_t read_value(Reader *reader)
{
    uint64_t type = read_integer(reader, 4), count = 1, largest = 0;
    if (type == TYPE_ARRAY) {
        type = read_integer(reader, 4);
        count = read_integer(reader, 8);
    }
    require(reader, type < TYPES && type != TYPE_ARRAY, "a value has an unknown type");
    for (uint64_t i = 0; i < count && !reader->problem; i++) {
        uint64_t number = read_integer(reader, type == TYPE_STRING ? 8 : scalar_bytes[type]);
        if (type == TYPE_STRING)
            take(reader, NULL, number);
        else if (number > largest)
            largest = number;
    }
    return largest;
}

static void read_metadata(Reader *reader, uint64_t count)
{
    for (uint64_t i = 0; i < count && !reader->problem; i++) {
        char name[NAME_BYTES];
        read_name(reader, name);
        uint64_t value = read_value(reader);
        for (Key key = 0; key < KEYS; key++)
            if (!strcmp(name + (*key_names[key] == '.' ? strcspn(name, ".") : 0), key_names[key]))
                reader->values[key] = value;
    }
    require(reader, reader->values[PARTS] <= 1,
            "the model has several files; join them with llama-gguf-split --merge");
    require(reader, reader->values[BLOCKS] && reader->values[BLOCKS] <= GGUF_MAX_LAYERS,
            "the number of layers is missing or too large");
}

static Tensor read_tensor(Reader *reader)
{
    char name[NAME_BYTES];
    read_name(reader, name);
    uint64_t dimensions = read_integer(reader, 4);
    require(reader, dimensions <= MAX_DIMENSIONS, "a tensor has too many dimensions");
    take(reader, NULL, 8 * dimensions + 4); /* the extents and the type */
    unsigned long layer = strncmp(name, "blk.", 4) ? GGUF_MAX_LAYERS : strtoul(name + 4, NULL, 10);
    return (Tensor){read_integer(reader, 8),
                    layer < reader->values[BLOCKS] ? (uint32_t)layer : GGUF_MAX_LAYERS};
}

static int by_offset(const void *a, const void *b)
{
    uint64_t x = ((const Tensor *)a)->offset, y = ((const Tensor *)b)->offset;
    return (x > y) - (x < y);
}

/* A tensor ends where the next one starts, so new quantization types need no change here. */
static void measure_weights(Reader *reader, size_t count, gguf_Shape *shape)
{
    Tensor *tensors = node_alloc(count, sizeof *tensors);
    uint64_t bytes[GGUF_MAX_LAYERS + 1] = {0};
    for (size_t i = 0; i < count; i++)
        tensors[i] = read_tensor(reader);
    uint64_t alignment = reader->values[ALIGNMENT] ? reader->values[ALIGNMENT] : DEFAULT_ALIGNMENT;
    take(reader, NULL, (alignment - reader->at % alignment) % alignment);
    qsort(tensors, count, sizeof *tensors, by_offset);
    uint64_t end = reader->size - reader->at;
    require(reader, tensors[count - 1].offset < end, "the file is truncated");
    for (size_t i = count; i-- > 0 && !reader->problem; end = tensors[i].offset)
        bytes[tensors[i].layer] += end - tensors[i].offset;
    for (size_t i = 0; i < GGUF_MAX_LAYERS; i++)
        if (bytes[i] > shape->layer_bytes)
            shape->layer_bytes = bytes[i];
    shape->other_bytes = bytes[GGUF_MAX_LAYERS];
    require(reader, shape->layer_bytes, "no tensor belongs to a layer");
    free(tensors);
}

/* The defaults are those of llama.cpp. A recurrent model has no heads, and so no cache. */
static void measure_cache(Reader *reader, gguf_Shape *shape)
{
    const uint64_t *values = reader->values;
    uint64_t heads = values[KV_HEADS] ? values[KV_HEADS] : values[HEADS];
    uint64_t usual = values[HEADS] ? values[EMBEDDING] / values[HEADS] : 0;
    uint64_t key = values[KEY_LENGTH] ? values[KEY_LENGTH] : usual;
    uint64_t value = values[VALUE_LENGTH] ? values[VALUE_LENGTH] : usual;
    require(reader, !heads || (key <= MAX_WIDTH / heads && value <= MAX_WIDTH / heads),
            "the attention heads are too large");
    shape->kv_bytes_per_token = values[BLOCKS] * heads * (key + value) * sizeof(uint16_t);
}

static void read_shape(Reader *reader, gguf_Shape *shape)
{
    require(reader, reader->size >= 4 && read_integer(reader, 4) == MAGIC,
            "it does not start with \"GGUF\"");
    uint64_t version = read_integer(reader, 4);
    require(reader, version == 2 || version == 3, "its version is neither 2 nor 3");
    uint64_t tensors = read_integer(reader, 8);
    read_metadata(reader, read_integer(reader, 8));
    require(reader, tensors && tensors <= MAX_TENSORS, "it has no tensors, or too many");
    if (reader->problem)
        return;
    uint64_t context = reader->values[CONTEXT];
    *shape = (gguf_Shape){.layers = (uint32_t)reader->values[BLOCKS],
                          .trained_context = context < UINT32_MAX ? (uint32_t)context : UINT32_MAX,
                          .is_for_embeddings = reader->values[POOLING] != 0};
    measure_cache(reader, shape);
    measure_weights(reader, (size_t)tensors, shape);
}

bool gguf_read_shape(const char *path, gguf_Shape *shape, char error[GGUF_ERROR_BYTES])
{
    struct stat info;
    Reader reader = {.file = fopen(path, "rbe")};
    bool is_open = reader.file && fstat(fileno(reader.file), &info) == 0;
    if (is_open) {
        reader.size = (uint64_t)info.st_size;
        read_shape(&reader, shape);
    } else {
        snprintf(error, GGUF_ERROR_BYTES, "%s", strerror(errno));
    }
    if (reader.problem)
        snprintf(error, GGUF_ERROR_BYTES, "not a usable GGUF model: %s (at byte %" PRIu64 ")",
                 reader.problem, reader.at);
    if (reader.file)
        fclose(reader.file);
    return is_open && !reader.problem;
}
