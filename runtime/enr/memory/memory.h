/* The memory: notes that every node keeps. See docs/enr/design/logs.md#the-memory, and
   docs/enr/reference/keys.md#memory for the arguments, results and errors of each operation. */
#ifndef ENR_MEMORY_MEMORY_H
#define ENR_MEMORY_MEMORY_H

#include "enr/host/driver.h"

#include <memory/api.h>

extern const host_Driver memory_driver;

typedef struct Memory Memory;
typedef struct memory_Call memory_Call;

/* The caller has checked that its client may use the space. All strings are copied, and all but
   `client` may be untrusted. */
typedef struct memory_Request {
    memory_api_Operation operation;
    dol_String space;   /* ignored by the operation Spaces */
    const char *client; /* printable UTF-8, or "". Only the first 128 bytes are used. */
    /* The member whose program makes the request, or NULL. It gains no right through this node. */
    const node_Peer *principal;
    bool is_confidential; /* its query must not go to a model */
    dol_String arguments; /* the JSON of a memory.api.Arguments */
    /* Receives an HTTP status, and JSON that is valid during the callback. Unless the status is
       200, the JSON is {"error": {"code", "message"}}. It is called once, from the event loop or
       when the node stops, and never from a function of this header. */
    void (*on_done)(void *user, unsigned status, dol_String json);
    /* Selects the results of the operation Spaces. NULL selects all. */
    bool (*may_list)(void *user, dol_String space);
    void *user;
} memory_Request;

/* Starts an operation. The result is valid until `on_done` or memory_cancel is called. */
memory_Call *memory_call(Memory *memory, const memory_Request *request);
/* Ensures that `on_done` is not called. A change either has been made, or will not be. */
void memory_cancel(memory_Call *call);

static inline bool memory_is_write(memory_api_Operation operation)
{
    return operation == memory_api_Operation_Add || operation == memory_api_Operation_Delete ||
           operation == memory_api_Operation_Restore;
}

#endif
