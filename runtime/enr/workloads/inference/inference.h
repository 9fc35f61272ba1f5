/* Runs llama.cpp for the fleet. See docs/enr/design/fleet.md#inference.

   A chain is one running copy of a model: a head (llama-server), and the workers (rpc-server) that
   hold the layers for which the head has no room. The fleet's driver owns an inference_Inference.
   No function calls the core. */
#ifndef ENR_INFERENCE_INFERENCE_H
#define ENR_INFERENCE_INFERENCE_H

#include "enr/host/driver.h"

#include <fleet/chain.h>
#include <inference/devices.h>

enum { INFERENCE_MESSAGE_BYTES = 400 };

typedef struct inference_Inference inference_Inference;

/* What [inference] in enr.toml allows. It is known after the first seconds. */
typedef struct inference_Abilities {
    bool can_serve;                  /* the node can be the head of a chain without workers */
    bool can_split;                  /* its llama-server can use workers */
    bool can_work;                   /* it can be a worker */
    inference_devices_Report report; /* lives as long as the inference_Inference */
} inference_Abilities;

/* Call it after the gateway has started. Returns NULL after logging an error. */
inference_Inference *inference_new(Host *host);
/* Stops all processes. Call it before the gateway stops. Accepts NULL. */
void inference_free(inference_Inference *inference);
/* Supervises the processes. Call it once a second. */
void inference_every_second(inference_Inference *inference);

/* Runs this node's parts of the chains that the core has admitted. The gateway holds the requests
   for any of their models until a head is ready. Must be called inside dol_call. */
void inference_update(dol_Context *ctx, inference_Inference *inference);
/* Returns false unless this node is the head of that chain. The message is borrowed until the next
   call of another function, and need not be UTF-8. */
bool inference_health(const inference_Inference *inference, uint64_t id,
                      fleet_chain_Health *health);
inference_Abilities inference_abilities(const inference_Inference *inference);

/* Reads the header of a model that is one GGUF file of `size` bytes. On failure, returns false and
   stores the cause in `error`. */
bool inference_read_shape(const char *path, uint64_t size, fleet_model_Shape *shape,
                          char error[INFERENCE_MESSAGE_BYTES]);

#endif
