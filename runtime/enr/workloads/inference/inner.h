/* Internal declarations of inference, which runs on the event loop of its node.

   head.c runs llama-server, and worker.c runs rpc-server for the head of another node. They talk
   over two byte stream services. Each stream starts with the chain's id, in 8 bytes.

   LEASE_SERVICE: the worker runs for as long as this stream is open. Its node sends Notices.
   RPC_SERVICE: carries one TCP connection from llama-server to that worker. */
#ifndef ENR_INFERENCE_INNER_H
#define ENR_INFERENCE_INNER_H

#include "enr/gateway/extension.h"
#include "enr/base/common/text.h"
#include "enr/workloads/inference/inference.h"
#include "enr/host/process.h"

#include <assert.h>
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define LEASE_SERVICE "inference.lease"
#define RPC_SERVICE "inference.rpc"

enum { CHAIN_ID_BYTES = 8, LINE_BYTES = 200 };

typedef enum Notice {
    NOTICE_READY = 'R',    /* the worker is listening */
    NOTICE_PROGRESS = 'P', /* it has computed during the last second */
    NOTICE_FAILED = 'F'    /* the rest of the stream says why */
} Notice;

/* ---- sockets.c ---- */

/* Owns a non-blocking descriptor, and calls `on_ready` when it may be readable or writable. */
typedef struct Watch {
    uv_poll_t poll;
    int fd;
    void (*on_ready)(void *user);
    void *user;
} Watch;

Watch *watch_new(uv_loop_t *loop, int fd, void (*on_ready)(void *), void *user);
void watch_set(Watch *watch, int events); /* UV_READABLE and UV_WRITABLE, or 0 */
void watch_free(Watch *watch);            /* accepts NULL */

/* These functions return a non-blocking TCP socket, or -1 with errno set. */
int loopback_listen(uint16_t *port); /* on a port that the kernel chooses */
int loopback_connect(uint16_t port); /* the connection may still be in progress */
/* Returns a port that was free a moment ago, or 0 with errno set. */
uint16_t loopback_free_port(void);
bool loopback_is_listening(uint16_t port);

/* ---- relay.c: copies bytes between a socket and a byte stream ---- */

typedef struct Relay Relay;

/* The connections to one worker. */
typedef struct Relays {
    Relay *first;
    bool has_traffic; /* set whenever bytes have been copied */
    bool is_broken;   /* a byte stream has ended before its socket */
} Relays;

/* Takes over both ends, and closes both when either ends. Unless `chain` is NULL, that id is sent
   first. */
void relay_start(Relays *relays, uv_loop_t *loop, int fd, node_ByteStream *stream,
                 const uint64_t *chain);
void relays_close(Relays *relays);

/* ---- program.c: a child process and its output ---- */

typedef struct Program {
    inference_Inference *inference;
    host_Process *process; /* or NULL */
    pid_t pid;             /* of the latest process */
    bool has_exited;       /* and program_has_exited has not said so yet */
    int status;            /* from waitpid */
    uint64_t cpu_ms;
    char line[LINE_BYTES]; /* the incomplete last line */
    size_t line_len;
    char cause[LINE_BYTES]; /* the first line that reports an error, or else the last line */
    bool has_error, mentions_rpc;
} Program;

/* `command` is called inside dol_call. `input_fd` may be -1. On failure, returns false and
   stores the cause in `error`. */
typedef dol_List_String ProgramCommand(dol_Context *ctx, const void *user);
bool program_start(Program *program, inference_Inference *inference, ProgramCommand *command,
                   const void *user, int input_fd, char error[OS_ERROR_BYTES]);
/* If the process has exited, describes the exit and returns true. */
bool program_has_exited(Program *program, char how[INFERENCE_MESSAGE_BYTES]);
/* Whether the process has computed since the previous call, which was a second ago. */
bool program_is_busy(Program *program);
/* Kills the process group without waiting for it. Accepts a program that is not running. */
void program_stop(Program *program);

/* ---- head.c ---- */

typedef struct Head Head;

/* Makes the running heads agree with inference->chains. */
void heads_update(inference_Inference *inference);
void heads_every_second(inference_Inference *inference);

/* ---- worker.c ---- */

typedef struct Worker Worker;
typedef struct Caller Caller;

void workers_serve(inference_Inference *inference);
/* Stops the workers that inference->chains no longer allows. */
void workers_update(inference_Inference *inference);
void workers_every_second(inference_Inference *inference);

/* ---- inference.c ---- */

struct inference_Inference {
    Host *host;
    Gateway *gateway;
    const inference_config_InferenceConfig *config;
    dol_Option_UInt64 millicores;
    os_Sandbox sandbox;
    dol_Context *scratch;
    inference_Abilities abilities;
    Program server_help, worker_help; /* show whether the programs can be run */
    inference_Chain *chains;
    size_t chain_count;
    Head *heads;
    Worker *workers;
    Caller *callers;
    size_t recent_leases; /* granted in the current second */
};

const inference_Chain *chain_find(const inference_Inference *inference, uint64_t id); /* or NULL */
/* Returns the layers that a node holds as a worker of the chain, or NULL. */
const inference_Shard *chain_worker(const inference_Chain *chain, const char *node);
/* Whether the membership has declared the node dead, or it is no member. */
bool peer_is_lost(inference_Inference *inference, const node_Peer *peer);

#endif
