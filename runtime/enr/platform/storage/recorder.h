/* Records and replays the inputs of the core. The core is deterministic, so a replay reproduces the
   same state on any machine. */
#ifndef ENR_STORAGE_RECORDER_H
#define ENR_STORAGE_RECORDER_H

#include "enr/core/core.h"

#include <stdio.h>

typedef enum node_InputKind {
    NODE_IN_GENESIS = 1, /* bytes: a node_options_NodeOptions */
    NODE_IN_FRAME,       /* a frame */
    NODE_IN_ENTRY,       /* an entry of the log; `number` is its index */
    /* A leader change. The data has one node name per line: first the leader (empty if there is
       none), then the incoming voters, an empty line, and the voters that are being removed.
       `number` is the term. */
    NODE_IN_LEADER,
    NODE_IN_TIME,     /* nothing */
    NODE_IN_SNAPSHOT, /* a ledger snapshot */
    NODE_IN_CALL,     /* a packed local call; `number` is its channel */
    NODE_IN_END       /* `number` is a hash of the state, and `now` one of the ledger */
} node_InputKind;

typedef struct node_Input {
    node_InputKind kind;
    uint64_t now, number;
    dol_String bytes;
} node_Input;

/* Calls the function of core.h that corresponds to the input's kind, and returns its result. The
   kind must not be NODE_IN_GENESIS or NODE_IN_END. */
bool node_apply(core_Node *mesh, const node_Input *input);

void node_write_input(FILE *record, const node_Input *input);
void node_write_end(FILE *record, core_Node *mesh);

/* Replays a recording and prints the result. Returns the exit status: 0, 1 if the final state
   differs from the recorded hash, or 2 if the file is not a recording. If the recording has an
   older format, only the ledger is compared, because the rest of the state differs between versions
   of enr. */
int node_replay(const char *path);

#endif
