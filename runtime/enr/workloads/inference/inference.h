/* Runs llama.cpp for the fleet. See docs/enr/design/inference.md.

   A chain is one running copy of a model: a head (llama-server), and the workers (rpc-server) that
   hold the layers for which the head has no room. The fleet's driver owns an inference_Inference,
   and tells it which chains should exist. No function calls the core. */
#ifndef ENR_INFERENCE_INFERENCE_H
#define ENR_INFERENCE_INFERENCE_H

#include "enr/host/driver.h"

enum { INFERENCE_NAME_BYTES = 200, INFERENCE_MAX_SHARDS = 16, INFERENCE_MESSAGE_BYTES = 400 };

typedef struct inference_Inference inference_Inference;

typedef struct inference_Shard {
    char node[NODE_ID + 1];
    uint32_t layers;
    bool uses_gpu; /* the layers are in VRAM */
} inference_Shard;

typedef struct inference_Chain {
    uint64_t id; /* the same on all nodes, and unique among the chains */
    char model[INFERENCE_NAME_BYTES];
    /* The GGUF file, or "" while this node has no complete copy. Only the head needs it. */
    char path[NODE_PATH];
    uint32_t context; /* in tokens */
    bool embeddings;
    bool standby; /* it gets requests only if no other chain can take them */
    char head[NODE_ID + 1];
    /* At most one for each node. The head's own shard may be missing or have no layers. */
    inference_Shard shards[INFERENCE_MAX_SHARDS];
    size_t shard_count;
} inference_Chain;

typedef enum inference_State {
    INFERENCE_STARTING,
    INFERENCE_READY,
    INFERENCE_FAILED /* it is started again after a delay, and is failed until it is ready */
} inference_State;

typedef struct inference_Status {
    inference_State state;
    uint32_t failures;                     /* since the chain was last ready */
    char message[INFERENCE_MESSAGE_BYTES]; /* what it waits for, or why it failed; "" if ready */
} inference_Status;

/* What [inference] in enr.toml allows. It may change during the first seconds. */
typedef struct inference_Abilities {
    bool can_serve; /* the node can be the head of a chain without workers */
    bool can_split; /* its llama-server can use workers */
    bool can_work;  /* it can be a worker */
} inference_Abilities;

/* Call it after the gateway has started. `settings` must outlive the result. Returns NULL after
   logging an error. */
inference_Inference *inference_new(Host *host);
/* Stops all processes. Call it before the gateway stops. Accepts NULL. */
void inference_free(inference_Inference *inference);
/* Supervises the processes. Call it once a second. */
void inference_every_second(inference_Inference *inference);

/* Replaces the chains, which are copied. Pass all chains of the network: the node runs its parts of
   them, and its gateway holds the requests for any of their models until a head is ready. A chain
   is restarted if anything but `standby` has changed. */
void inference_set_chains(inference_Inference *inference, const inference_Chain *chains,
                          size_t count);
/* Returns false unless this node is the head of that chain. */
bool inference_status(const inference_Inference *inference, uint64_t id, inference_Status *status);
inference_Abilities inference_abilities(const inference_Inference *inference);

#endif
