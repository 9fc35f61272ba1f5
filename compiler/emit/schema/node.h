/* The JSON tree of a schema. Nodes live in the arena that is passed to their constructors. */
#ifndef DOLC_EMIT_SCHEMA_NODE_H
#define DOLC_EMIT_SCHEMA_NODE_H

#include "util/out.h"
#include "util/vec.h"

typedef enum NodeKind { NODE_LITERAL, NODE_STRING, NODE_ARRAY, NODE_OBJECT } NodeKind;

typedef struct Node Node;
typedef struct Member {
    const char *key; /* NULL in an array */
    Node *value;
} Member;

struct Node {
    NodeKind kind;
    const char *text; /* LITERAL: JSON text; STRING: the contents, which may include NUL */
    size_t len;
    double number; /* a LITERAL that is a number: its approximate value */
    VEC(Member) members;
};

/* The constructors keep pointers to their strings. */
Node *node_literal(Arena *a, const char *json);
Node *node_string(Arena *a, const char *text);
Node *node_bytes(Arena *a, const char *text, size_t len);
Node *node_integer(Arena *a, uint64_t bits, bool is_signed);
Node *node_array(Arena *a);
Node *node_object(Arena *a);
Node *node_with(Arena *a, const char *key, Node *value); /* an object with one member */

void node_append(Arena *a, Node *array, Node *item);
Node *node_get(const Node *object, const char *key); /* NULL if there is no such member */
/* Adds a member, or replaces its value. Returns `object`. */
Node *node_set(Arena *a, Node *object, const char *key, Node *value);
Node *node_set_string(Arena *a, Node *object, const char *key, const char *text);
/* Adds all members of `from` to `object`, with node_set. Returns `object`. */
Node *node_extend(Arena *a, Node *object, const Node *from);

/* Writes the node on one line, without white space. */
void node_write(Out *o, const Node *n);
/* Writes the node with indentation, so that it can be read and its changes reviewed by line. */
void node_print(Out *o, const Node *n);

#endif
