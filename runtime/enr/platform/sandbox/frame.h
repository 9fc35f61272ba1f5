/* The frames between a node and a worker, and between the nodes that take part in a run. Neither
   side trusts the other. See docs/enr/design/programs.md#spirits. */
#ifndef ENR_SANDBOX_FRAME_H
#define ENR_SANDBOX_FRAME_H

#include "enr/base/common/bytes.h"

#include <dol/dol.h>

enum {
    SANDBOX_STRINGS = 4,
    SANDBOX_NUMBERS = 3,
    SANDBOX_MAX_DATA_BYTES = 8 << 20, /* an input, an output, or the strings of a host call */
    SANDBOX_MAX_FRAME_BYTES = SANDBOX_MAX_DATA_BYTES + 1024,
    SANDBOX_FUEL_PER_BYTE = 10
};

typedef enum sandbox_Kind {
    SANDBOX_LOAD, /* module, entry; a bit for each granted host function, whether it takes JSON */
    SANDBOX_LOADED,
    SANDBOX_RUN,      /* input; bytes of memory, fuel of a slice; `fuel` is the limit */
    SANDBOX_PROGRESS, /* from here on, `fuel` is what the run has used */
    SANDBOX_CALL,     /* string arguments; the function, integer arguments */
    SANDBOX_REPLY,    /* a string result; an integer result or a status */
    SANDBOX_DONE,     /* output */
    SANDBOX_FAILED,   /* why; whether the input has the wrong type */
    SANDBOX_LOST,     /* why the worker has ended, or how a peer has broken the protocol */
    SANDBOX_HOST_RUN, /* owner, name, package, input; run, price, trigger */
    SANDBOX_REFUSED   /* why */
} sandbox_Kind;

typedef struct sandbox_Frame {
    uint64_t kind, fuel;
    int64_t numbers[SANDBOX_NUMBERS];
    dol_String strings[SANDBOX_STRINGS]; /* in a received frame, a NUL follows each string */
} sandbox_Frame;

static inline sandbox_Frame sandbox_message(sandbox_Kind kind, const char *text)
{
    return (sandbox_Frame){.kind = kind, .strings = {dol_str(text)}};
}

static inline dol_String sandbox_string(const node_Bytes *bytes)
{
    return (dol_String){bytes->len ? (const char *)bytes->data : "", bytes->len};
}

void sandbox_append_frame(node_Bytes *output, const sandbox_Frame *frame);
/* Moves the first frame of `input` to `storage`, into which the frame's strings point. Returns
   false if the frame is incomplete. An oversized frame is returned as SANDBOX_LOST. */
bool sandbox_take_frame(node_Bytes *input, node_Bytes *storage, sandbox_Frame *frame);

typedef enum sandbox_HostCallId {
#define HOST_CALL(name, parameters, result, capability, fuel) HOST_##name,
#include "enr/platform/sandbox/host_calls.def"
#undef HOST_CALL
    SANDBOX_HOST_CALLS
} sandbox_HostCallId;

typedef struct sandbox_HostCall {
    const char *name, *parameters;
    char result;
    const char *capability;
    uint64_t fuel;
} sandbox_HostCall;

extern const sandbox_HostCall sandbox_host_calls[SANDBOX_HOST_CALLS];

/* Returns the fuel of a SANDBOX_CALL for a valid function. */
uint64_t sandbox_call_fuel(const sandbox_Frame *call);

#endif
