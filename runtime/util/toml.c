/* Parses the tables and keys of TOML documents. */
#include "util/toml.h"

#include "util/map.h"
#include "util/toml_value.h"
#include "util/utf8.h"
#include "util/vec.h"

#include <string.h>

/* How a table was created, which determines how it may be extended. */
typedef enum Origin {
    /* Created implicitly, as `a` is by the header [a.b]. An explicit [a] header may still
       follow. */
    ORIGIN_PASSED,
    ORIGIN_HEADER,
    /* Created by a dotted key, as `a` is by `a.b = 1`. Other dotted keys under the same header may
       extend the table. */
    ORIGIN_KEY,
    ORIGIN_INLINE /* an inline table; cannot be extended */
} Origin;

typedef struct Node Node;
typedef struct Entry {
    JsonValue key;
    Node *node;
    struct Entry *next; /* next entry with the same hash */
} Entry;

struct Node {
    JsonValue value; /* set immediately for a scalar; tables and arrays are built after parsing */
    bool is_tables;  /* an array of tables, created by [[header]] */
    Origin origin;   /* only for tables */
    /* for a table created by a dotted key, the sequence number of the [header] under which that key
       appears */
    uint32_t header;
    VEC(Entry *) entries; /* only for tables */
    VEC(Node *) items;    /* only for arrays */
    Map index;            /* maps the hash of a key to its Entry */
};

typedef struct Parser {
    TomlText text;
    uint32_t nesting, depth, headers;
} Parser;

typedef VEC(JsonValue) Keys;

static bool value(Parser *q, Node *node);

/* ---- whitespace ---- */

static void skip_blanks(TomlText *t)
{
    while (toml_peek(t, 0) == ' ' || toml_peek(t, 0) == '\t')
        t->p++;
}

static bool comment(TomlText *t)
{
    while (t->p < t->end && *t->p != '\n') {
        uint32_t cp;
        size_t n = utf8_decode(t->p, (size_t)(t->end - t->p), &cp);
        bool control = (cp < 0x20 && cp != '\t') || cp == 0x7F;
        if (cp == '\r' && toml_peek(t, 1) == '\n')
            control = false;
        if (control || (n == 1 && cp == 0xFFFD))
            return toml_fail(t, t->p, "a comment cannot hold this character");
        t->p += n;
    }
    return true;
}

/* Skips whitespace, an optional comment and the newline. */
static bool line_end(TomlText *t)
{
    skip_blanks(t);
    if (toml_peek(t, 0) == '#' && !comment(t))
        return false;
    if (t->p == t->end)
        return true;
    t->p += toml_peek(t, 0) == '\r' && toml_peek(t, 1) == '\n';
    if (*t->p != '\n')
        return toml_fail(t, t->p, "the line should end here");
    t->p++;
    return true;
}

/* Skips whitespace, comments and newlines between array elements. */
static bool skip_lines(TomlText *t)
{
    for (;;) {
        skip_blanks(t);
        char c = toml_peek(t, 0);
        if (c != '#' && c != '\n' && !(c == '\r' && toml_peek(t, 1) == '\n'))
            return true;
        if (!line_end(t))
            return false;
    }
}

/* ---- keys ---- */

static bool is_bare(char c)
{
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' ||
           c == '-';
}

static bool simple_key(TomlText *t, JsonValue *key)
{
    const char *from = t->p;
    *key = (JsonValue){.kind = JSON_STRING, .offset = (uint32_t)(from - t->start)};
    char c = toml_peek(t, 0);
    if (c == '"' || c == '\'') {
        if (toml_peek(t, 1) == c && toml_peek(t, 2) == c)
            return toml_fail(t, t->p, "a key is written in one pair of quotes");
        return toml_string(t, key);
    }
    while (is_bare(toml_peek(t, 0)))
        t->p++;
    if (t->p == from)
        return toml_fail(t, from, "a key is expected here");
    key->len = (uint32_t)(t->p - from);
    key->text = arena_strndup(t->arena, from, key->len);
    return true;
}

/* Parses a key like a.b.c. */
static bool dotted_key(Parser *q, Keys *keys)
{
    TomlText *t = &q->text;
    for (;;) {
        JsonValue key;
        skip_blanks(t);
        if (!simple_key(t, &key))
            return false;
        vec_push(t->arena, keys, key);
        if (keys->len + q->depth > q->nesting)
            return toml_fail(t, t->p, "nested too deeply");
        skip_blanks(t);
        if (toml_peek(t, 0) != '.')
            return true;
        t->p++;
    }
}

/* ---- tables ---- */

static uint64_t hash_of(const JsonValue *key)
{
    uint64_t h = UINT64_C(0xcbf29ce484222325);
    for (uint32_t i = 0; i < key->len; i++)
        h = (h ^ (unsigned char)key->text[i]) * UINT64_C(0x100000001b3);
    return h;
}

static Node *find(const Node *table, const JsonValue *key)
{
    const Entry *e = map_get(&table->index, hash_of(key));
    while (e && (e->key.len != key->len || memcmp(e->key.text, key->text, key->len) != 0))
        e = e->next;
    return e ? e->node : NULL;
}

static Node *add(Parser *q, Node *table, const JsonValue *key, JsonKind kind)
{
    Arena *a = q->text.arena;
    Entry *e = ARENA_NEW(a, Entry);
    e->key = *key;
    e->node = ARENA_NEW(a, Node);
    e->node->value = (JsonValue){.kind = kind, .offset = key->offset};
    e->next = map_put(a, &table->index, hash_of(key), e);
    vec_push(a, &table->entries, e);
    return e->node;
}

static Node *wrong_key(Parser *q, const JsonValue *key, const char *message)
{
    toml_fail(&q->text, q->text.start + key->offset, message);
    return NULL;
}

/* Descends into the subtable `key` while resolving a dotted header, such as `a` in [a.b]. If `key`
   names an array of tables, returns its last element. */
static Node *pass(Parser *q, Node *table, const JsonValue *key)
{
    Node *inner = find(table, key);
    if (!inner) {
        inner = add(q, table, key, JSON_OBJECT);
        inner->origin = ORIGIN_PASSED;
    } else if (inner->is_tables) {
        inner = inner->items.data[inner->items.len - 1];
    }
    if (inner->value.kind != JSON_OBJECT || inner->origin == ORIGIN_INLINE)
        return wrong_key(q, key, "this key has a value, so it is not a table");
    return inner;
}

/* Opens the table of a [header]. */
static Node *open_table(Parser *q, Node *table, const JsonValue *key, uint32_t offset)
{
    Node *inner = find(table, key);
    if (inner && (inner->value.kind != JSON_OBJECT || inner->origin != ORIGIN_PASSED))
        return wrong_key(q, key, "this key was given before");
    if (!inner)
        inner = add(q, table, key, JSON_OBJECT);
    inner->value.offset = offset;
    inner->origin = ORIGIN_HEADER;
    return inner;
}

/* Adds a table to the array of a [[header]]. */
static Node *open_item(Parser *q, Node *table, const JsonValue *key, uint32_t offset)
{
    Node *array = find(table, key);
    if (array && !array->is_tables)
        return wrong_key(q, key, "this key was given before");
    if (!array)
        array = add(q, table, key, JSON_ARRAY);
    array->is_tables = true;
    Node *item = ARENA_NEW(q->text.arena, Node);
    item->value = (JsonValue){.kind = JSON_OBJECT, .offset = offset};
    item->origin = ORIGIN_HEADER;
    vec_push(q->text.arena, &array->items, item);
    return item;
}

static Node *header(Parser *q, Node *root)
{
    TomlText *t = &q->text;
    uint32_t offset = (uint32_t)(t->p - t->start);
    Keys keys = {0};
    bool item = toml_peek(t, 1) == '[';
    t->p += item ? 2 : 1;
    q->headers++;
    if (!dotted_key(q, &keys))
        return NULL;
    if (toml_peek(t, 0) != ']' || (item && toml_peek(t, 1) != ']')) {
        toml_fail(t, t->p, item ? "']]' is expected here" : "']' is expected here");
        return NULL;
    }
    t->p += item ? 2 : 1;
    Node *table = root;
    for (uint32_t i = 0; table && i + 1 < keys.len; i++)
        table = pass(q, table, &keys.data[i]);
    const JsonValue *last = &keys.data[keys.len - 1];
    if (table)
        table = item ? open_item(q, table, last, offset) : open_table(q, table, last, offset);
    return table && line_end(t) ? table : NULL;
}

/* Parses "key = value". */
static bool setting(Parser *q, Node *table)
{
    TomlText *t = &q->text;
    Keys keys = {0};
    if (!dotted_key(q, &keys))
        return false;
    if (toml_peek(t, 0) != '=')
        return toml_fail(t, t->p, "'=' is expected here");
    t->p++;
    skip_blanks(t);
    for (uint32_t i = 0; i + 1 < keys.len; i++) {
        Node *inner = find(table, &keys.data[i]);
        if (inner && (inner->value.kind != JSON_OBJECT || inner->origin != ORIGIN_KEY ||
                      inner->header != q->headers))
            return wrong_key(q, &keys.data[i], "this key was given before") != NULL;
        if (!inner)
            inner = add(q, table, &keys.data[i], JSON_OBJECT);
        inner->origin = ORIGIN_KEY;
        inner->header = q->headers;
        table = inner;
    }
    const JsonValue *last = &keys.data[keys.len - 1];
    if (find(table, last))
        return wrong_key(q, last, "this key was given before") != NULL;
    q->depth += keys.len - 1;
    bool good = value(q, add(q, table, last, JSON_NULL));
    q->depth -= keys.len - 1;
    return good;
}

/* ---- arrays and inline tables ---- */

static bool array(Parser *q, Node *node)
{
    TomlText *t = &q->text;
    t->p++;
    node->value.kind = JSON_ARRAY;
    while (skip_lines(t)) {
        if (toml_peek(t, 0) == ']') {
            t->p++;
            return true;
        }
        Node *item = ARENA_NEW(t->arena, Node);
        vec_push(t->arena, &node->items, item);
        if (!value(q, item) || !skip_lines(t))
            return false;
        if (toml_peek(t, 0) == ',')
            t->p++;
        else if (toml_peek(t, 0) != ']')
            return toml_fail(t, t->p, "',' or ']' is expected here");
    }
    return false;
}

static bool inline_table(Parser *q, Node *node)
{
    TomlText *t = &q->text;
    t->p++;
    node->value.kind = JSON_OBJECT;
    node->origin = ORIGIN_INLINE;
    skip_blanks(t);
    if (toml_peek(t, 0) == '}') {
        t->p++;
        return true;
    }
    uint32_t before = q->headers;
    /* Treat the inline table as a section with a header number of its own. A table that a dotted
       key creates inside the braces then cannot be extended from outside. */
    q->headers = UINT32_MAX - q->depth;
    bool more = true;
    while (more && setting(q, node)) {
        skip_blanks(t);
        more = toml_peek(t, 0) == ',';
        if (more || toml_peek(t, 0) == '}')
            t->p++;
        else
            toml_fail(t, t->p, "',' or '}' is expected here, in the same line");
    }
    q->headers = before;
    return !t->failed;
}

static bool value(Parser *q, Node *node)
{
    TomlText *t = &q->text;
    bool good;
    node->value.offset = (uint32_t)(t->p - t->start);
    if (++q->depth >= q->nesting)
        return toml_fail(t, t->p, "nested too deeply");
    char c = toml_peek(t, 0);
    if (c == '"' || c == '\'')
        good = toml_string(t, &node->value);
    else if (c == '[')
        good = array(q, node);
    else if (c == '{')
        good = inline_table(q, node);
    else
        good = toml_scalar(t, &node->value);
    q->depth--;
    return good;
}

/* ---- the tree ---- */

/* Converts a parsed node to a JsonValue tree. The recursion depth is bounded by the parser's
   nesting limit. */
static JsonValue finished(Arena *a, const Node *node)
{
    JsonValue v = node->value;
    if (v.kind == JSON_OBJECT) {
        v.len = node->entries.len;
        v.items = ARENA_ARRAY(a, JsonValue, 2 * (size_t)v.len);
        for (uint32_t i = 0; i < v.len; i++) {
            v.items[2 * (size_t)i] = node->entries.data[i]->key;
            v.items[2 * (size_t)i + 1] = finished(a, node->entries.data[i]->node);
        }
    } else if (v.kind == JSON_ARRAY) {
        v.len = node->items.len;
        v.items = ARENA_ARRAY(a, JsonValue, v.len);
        for (uint32_t i = 0; i < v.len; i++)
            v.items[i] = finished(a, node->items.data[i]);
    }
    return v;
}

static bool document(Parser *q, Node *root)
{
    TomlText *t = &q->text;
    Node *table = root;
    while (skip_lines(t) && t->p < t->end) {
        if (*t->p == '[')
            table = header(q, root);
        else if (!setting(q, table) || !line_end(t))
            return false;
        if (!table)
            return false;
    }
    return !t->failed;
}

JsonValue *toml_parse(Arena *a, const char *text, size_t len, uint32_t nesting, JsonError *error)
{
    Parser q = {.text = {a, text, text, text + len, error, false}, .nesting = nesting, .depth = 1};
    Node root = {.value = {.kind = JSON_OBJECT}, .origin = ORIGIN_HEADER};
    if (len >= UINT32_MAX) {
        *error = (JsonError){0, "the text is larger than 4 GiB"};
        return NULL;
    }
    if (len >= 3 && memcmp(text, "\xEF\xBB\xBF", 3) == 0)
        q.text.p += 3;
    if (!document(&q, &root))
        return NULL;
    JsonValue *v = ARENA_NEW(a, JsonValue);
    *v = finished(a, &root);
    return v;
}
