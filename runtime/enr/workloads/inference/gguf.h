/* Reads from a GGUF file what placement needs to know. The format is specified in docs/gguf.md of
   https://github.com/ggml-org/ggml; versions 2 and 3 are supported. */
#ifndef ENR_INFERENCE_GGUF_H
#define ENR_INFERENCE_GGUF_H

#include <stdbool.h>
#include <stdint.h>

enum { GGUF_ERROR_BYTES = 200, GGUF_MAX_LAYERS = 1024 };

typedef struct gguf_Shape {
    uint32_t layers;      /* between 1 and GGUF_MAX_LAYERS */
    uint64_t layer_bytes; /* the weights of the largest layer */
    uint64_t other_bytes; /* the weights outside the layers, which stay on the head */
    /* The KV cache of all layers for one token of context, with 16-bit values. At most 2^36. */
    uint64_t kv_bytes_per_token;
    uint32_t trained_context; /* in tokens, or 0 if the file does not say */
    bool is_for_embeddings;   /* the model has a pooling layer */
} gguf_Shape;

/* The file is untrusted. Reads only its header. On failure, returns false and stores the cause,
   without the path, in `error`. */
bool gguf_read_shape(const char *path, gguf_Shape *shape, char error[GGUF_ERROR_BYTES]);

#endif
