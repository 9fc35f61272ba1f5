/* Builds and prints the JSON tree of a schema. */
#include "emit/schema/node.h"

#include <assert.h>
#include <inttypes.h>

enum { INDENT_COLUMNS = 2, MAX_INLINE_MEMBERS = 3 };

static Node *new_node(Arena *a, NodeKind kind, const char *text, size_t len)
{
    Node *n = ARENA_NEW(a, Node);
    *n = (Node){.kind = kind, .text = text, .len = len};
    return n;
}

Node *node_literal(Arena *a, const char *json)
{
    return new_node(a, NODE_LITERAL, json, strlen(json));
}

Node *node_bytes(Arena *a, const char *text, size_t len)
{
    return new_node(a, NODE_STRING, text, len);
}

Node *node_string(Arena *a, const char *text)
{
    return node_bytes(a, text, strlen(text));
}

Node *node_integer(Arena *a, uint64_t bits, bool is_signed)
{
    Node *n = node_literal(a, is_signed ? arena_printf(a, "%" PRId64, (int64_t)bits)
                                        : arena_printf(a, "%" PRIu64, bits));
    n->number = is_signed ? (double)(int64_t)bits : (double)bits;
    return n;
}

Node *node_array(Arena *a)
{
    return new_node(a, NODE_ARRAY, NULL, 0);
}

Node *node_object(Arena *a)
{
    return new_node(a, NODE_OBJECT, NULL, 0);
}

Node *node_with(Arena *a, const char *key, Node *value)
{
    return node_set(a, node_object(a), key, value);
}

void node_append(Arena *a, Node *array, Node *item)
{
    assert(array->kind == NODE_ARRAY);
    vec_push(a, &array->members, ((Member){NULL, item}));
}

static Member *find(const Node *object, const char *key)
{
    assert(object->kind == NODE_OBJECT);
    for (uint32_t i = 0; i < object->members.len; i++)
        if (strcmp(object->members.data[i].key, key) == 0)
            return &object->members.data[i];
    return NULL;
}

Node *node_get(const Node *object, const char *key)
{
    const Member *member = find(object, key);
    return member ? member->value : NULL;
}

Node *node_set(Arena *a, Node *object, const char *key, Node *value)
{
    Member *member = find(object, key);
    if (member)
        member->value = value;
    else
        vec_push(a, &object->members, ((Member){key, value}));
    return object;
}

Node *node_set_string(Arena *a, Node *object, const char *key, const char *text)
{
    return node_set(a, object, key, node_string(a, text));
}

Node *node_extend(Arena *a, Node *object, const Node *from)
{
    for (uint32_t i = 0; i < from->members.len; i++)
        node_set(a, object, from->members.data[i].key, from->members.data[i].value);
    return object;
}

/* Arrays of scalars and small objects of scalars are printed on one line. */
static bool is_inline(const Node *n)
{
    for (uint32_t i = 0; i < n->members.len; i++)
        if (n->members.data[i].value->kind >= NODE_ARRAY)
            return false;
    return n->kind == NODE_ARRAY || n->members.len <= MAX_INLINE_MEMBERS;
}

static void new_line(Out *o, size_t depth)
{
    out_char(o, '\n');
    out_repeat(o, ' ', depth * INDENT_COLUMNS);
}

static void print_value(Out *o, const Node *n, bool indented, size_t depth);

static void print_container(Out *o, const Node *n, bool indented, size_t depth)
{
    bool one_line = !indented || is_inline(n);
    out_char(o, n->kind == NODE_OBJECT ? '{' : '[');
    for (uint32_t i = 0; i < n->members.len; i++) {
        const Member *member = &n->members.data[i];
        if (i)
            out_str(o, indented && one_line ? ", " : ",");
        if (!one_line)
            new_line(o, depth + 1);
        if (member->key) {
            out_json_string(o, member->key, strlen(member->key));
            out_str(o, indented ? ": " : ":");
        }
        print_value(o, member->value, indented, depth + 1);
    }
    if (!one_line)
        new_line(o, depth);
    out_char(o, n->kind == NODE_OBJECT ? '}' : ']');
}

static void print_value(Out *o, const Node *n, bool indented, size_t depth)
{
    if (n->kind == NODE_LITERAL)
        out_bytes(o, n->text, n->len);
    else if (n->kind == NODE_STRING)
        out_json_string(o, n->text, n->len);
    else
        print_container(o, n, indented, depth);
}

void node_write(Out *o, const Node *n)
{
    print_value(o, n, false, 0);
}

void node_print(Out *o, const Node *n)
{
    print_value(o, n, true, 0);
    out_char(o, '\n');
}
