/* The inputs of a core. The driver of a real node records them, so that the same run can be
   repeated later. Equal inputs lead to equal states on every machine. */
#ifndef ENR_STORAGE_RECORDER_H
#define ENR_STORAGE_RECORDER_H

#include "enr/core/core.h"

#include <stdio.h>

typedef enum node_InputKind {
    NODE_IN_GENESIS = 1, /* bytes: a node_options_NodeOptions */
    NODE_IN_FRAME,       /* a frame */
    NODE_IN_ENTRY,       /* an entry of the log; `number` is its index */
    NODE_IN_LEADER,      /* names on separate lines: the leader (or an empty line), then the voters;
                            `number` is the term */
    NODE_IN_TIME,        /* nothing */
    NODE_IN_SNAPSHOT,    /* the books */
    NODE_IN_CALL,        /* a packed local call; `number` is its channel */
    NODE_IN_END          /* `number` is a hash of the state */
} node_InputKind;

typedef struct node_Input {
    node_InputKind kind;
    uint64_t now, number;
    dol_String bytes;
} node_Input;

/* Passes an input to the node, by calling the function of mesh.h for its kind, and returns the
   result. The kind must not be NODE_IN_GENESIS or NODE_IN_END. */
bool node_apply(core_Node *mesh, const node_Input *input);

void node_write_input(FILE *record, const node_Input *input);

/* Repeats all inputs of a recording and prints the result. Returns the exit status of the
   program. */
int node_replay(const char *path);

#endif
