/* Checks a stream of YAML documents. libyaml parses the text into events, and this file composes
   them into the tree that the JSON parser produces (YAML 1.2.2, section 3.1.2). */
#include "config.h"

#include "data/data.h"

static void report_unavailable(Session *s, const char *path, const char *why, const char *remedy)
{
    DiagBag *b = s->diags;
    diag_note(b, diag_add(b, DIAG_YAML_UNAVAILABLE, (Span){0, 0}, path, why), "%s", remedy);
}

#ifndef HAVE_LIBYAML

const JsonValue *data_read_yaml(Session *s, SourceFile *f)
{
    report_unavailable(
        s, f->path, "this dolc was built without it",
        "install its header (Debian: libyaml-dev), and configure and build dolc again");
    return NULL;
}

void data_check_yaml(const DataCheck *c, const char *path)
{
    data_read_yaml(c->session, &(SourceFile){.path = path});
}

#else

#include "util/load.h"
#include "util/utf8.h"
#include "data/yaml_scalar.h"
#include "eval/json.h"

#include <assert.h>
#include <string.h>
#include <yaml.h>

/* A few lines with aliases can stand for billions of values. Aliases and merge keys may therefore
   repeat only MAX_REPEATED values in a file, plus one for each of its bytes. A long scalar counts
   as one more value for every BYTES_PER_VALUE bytes. */
enum { MAX_REPEATED = 1000000, BYTES_PER_VALUE = 64 };

/* clang-format off */
#define LIBYAML_FUNCTIONS(F) \
    F(parser_initialize) F(parser_set_input_string) F(parser_set_encoding) F(parser_parse) \
    F(parser_delete) F(event_delete)
/* clang-format on */

typedef struct Libyaml {
#define F(name) __typeof__(yaml_##name) *name;
    LIBYAML_FUNCTIONS(F)
#undef F
} Libyaml;

typedef struct Node {
    JsonValue value;
    /* with all aliases expanded: the number of values, and the levels of collections */
    uint64_t size;
    uint32_t height;
    bool is_complete; /* false while its contents are being read */
    bool is_empty;    /* nothing is written, as after `key:` */
    bool is_merge;    /* `<<` */
} Node;

typedef struct Composer {
    Libyaml lib;
    void *handle; /* of the library */
    yaml_parser_t parser;
    yaml_event_t event; /* the current event */
    Session *session;
    SourceFile *file;
    uint32_t start; /* the offset after a byte order mark */
    struct {
        size_t line, column;
        uint32_t offset;
    } cursor;            /* the mark that was last converted to an offset */
    uint64_t may_repeat; /* the number of values that aliases and merge keys may still repeat */
    /* for the current document */
    Arena *arena;
    Map anchors; /* Sym -> Node */
    Map ends;    /* see DataText */
} Composer;

/* ---- locations ---- */

/* Returns the length of the line break at the start of s[0, n), or 0. Like YAML 1.1, libyaml also
   breaks lines at U+0085, U+2028 and U+2029. */
static size_t line_break(const char *s, size_t n)
{
    uint32_t c;
    size_t width = utf8_decode(s, n, &c);
    if (c == '\r' && n > 1 && s[1] == '\n')
        return 2;
    return c == '\n' || c == '\r' || c == 0x85 || c == 0x2028 || c == 0x2029 ? width : 0;
}

/* Converts a line and a column to a byte offset. The index of a mark is of no use, because it
   counts characters in some versions of libyaml and bytes in others. */
static uint32_t offset_of(Composer *c, yaml_mark_t mark)
{
    if (mark.line < c->cursor.line ||
        (mark.line == c->cursor.line && mark.column < c->cursor.column)) {
        c->cursor.line = c->cursor.column = 0;
        c->cursor.offset = c->start;
    }
    while (c->cursor.offset < c->file->len &&
           (c->cursor.line < mark.line || c->cursor.column < mark.column)) {
        const char *s = c->file->text + c->cursor.offset;
        size_t left = c->file->len - c->cursor.offset, width = line_break(s, left);
        uint32_t character;
        c->cursor.line += width != 0;
        c->cursor.column = width ? 0 : c->cursor.column + 1;
        c->cursor.offset += (uint32_t)(width ? width : utf8_decode(s, left, &character));
    }
    return c->cursor.offset;
}

/* Records how far to underline the scalar or alias at `offset`: at most to the end of its line. */
static void note_end(Composer *c, uint32_t offset)
{
    uint32_t end = offset, last = offset_of(c, c->event.end_mark);
    while (end < last && c->file->text[end] != '\n' && c->file->text[end] != '\r')
        end++;
    map_put(c->arena, &c->ends, offset, (void *)(uintptr_t)end);
}

static Span span_at(const Composer *c, uint32_t offset)
{
    uint32_t end = (uint32_t)(uintptr_t)map_get(&c->ends, offset);
    if (!end)
        end = offset + (offset < c->file->len);
    return (Span){c->file->base + offset, c->file->base + end};
}

/* ---- errors; each of these functions returns NULL ---- */

static Node *malformed(Composer *c, uint32_t offset, const char *why)
{
    diag_add(c->session->diags, DIAG_DATA_SYNTAX, span_at(c, offset), "YAML", why);
    return NULL;
}

static Node *unsupported(Composer *c, uint32_t offset, const char *why)
{
    diag_add(c->session->diags, DIAG_YAML_UNSUPPORTED, span_at(c, offset), why);
    return NULL;
}

static Node *too_deep(Composer *c, uint32_t offset)
{
    return unsupported(
        c, offset,
        arena_printf(c->arena, "it is nested more than %d levels deep", EVAL_JSON_NESTING));
}

/* ---- events ---- */

static void report_syntax(Composer *c)
{
    const yaml_parser_t *p = &c->parser;
    DiagBag *b = c->session->diags;
    uint32_t at = p->error == YAML_READER_ERROR ? c->start + (uint32_t)p->problem_offset
                                                : offset_of(c, p->problem_mark);
    at = at < c->file->len ? at : c->file->len;
    Diag *d = diag_add(b, DIAG_DATA_SYNTAX, span_at(c, at), "YAML",
                       p->problem ? p->problem : "out of memory");
    if (p->context && offset_of(c, p->context_mark) != at)
        diag_peer(b, d, span_at(c, offset_of(c, p->context_mark)), "%s", p->context);
    if (at < c->file->len && c->file->text[at] == '\t')
        diag_note(b, d, "indent with spaces instead of tabs");
    else if (at < c->file->len && c->file->text[at] == ':')
        diag_note(b, d, "check the indentation, and quote a string that contains `: `");
}

/* Advances to the next event. Returns false after reporting a syntax error. */
static bool advance(Composer *c)
{
    c->lib.event_delete(&c->event);
    if (c->lib.parser_parse(&c->parser, &c->event))
        return true;
    report_syntax(c);
    return false;
}

/* Returns a node for the current event, and enters it under its anchor, which may be NULL. */
static Node *new_node(Composer *c, const yaml_char_t *anchor)
{
    Node *n = ARENA_NEW(c->arena, Node);
    n->value.offset = offset_of(c, c->event.start_mark);
    n->size = 1;
    if (anchor)
        map_put(c->arena, &c->anchors, map_key(intern_z(c->session->names, (const char *)anchor)),
                n);
    return n;
}

/* ---- scalars and aliases ---- */

static Node *scalar(Composer *c)
{
    const char *text = (const char *)c->event.data.scalar.value;
    const char *tag = (const char *)c->event.data.scalar.tag;
    size_t len = c->event.data.scalar.length;
    Node *n = new_node(c, c->event.data.scalar.anchor);
    uint32_t offset = n->value.offset;
    if (!tag && c->event.data.scalar.style != YAML_PLAIN_SCALAR_STYLE)
        tag = "!";
    n->is_empty = !tag && !len;
    n->is_merge = tag ? strcmp(tag, YAML_CORE_TAG("merge")) == 0 : strcmp(text, "<<") == 0;
    n->size += len / BYTES_PER_VALUE;
    if (!n->is_empty)
        note_end(c, offset);
    const char *why = data_yaml_scalar(c->arena, text, len, n->is_merge ? "!" : tag, &n->value);
    n->value.offset = offset;
    return why ? unsupported(c, offset, why) : n;
}

/* Counts `values` as repeated at `offset`. Returns false after reporting that there are too many.
 */
static bool repeat(Composer *c, uint64_t values, uint32_t offset)
{
    if (values > c->may_repeat)
        return unsupported(c, offset, "aliases and merge keys repeat more than a million values");
    c->may_repeat -= values;
    return true;
}

/* The result shares its contents with the anchored node, but has the location of the alias. */
static Node *alias(Composer *c, uint32_t depth)
{
    Sym name = intern_z(c->session->names, (const char *)c->event.data.alias.anchor);
    const Node *anchored = map_get(&c->anchors, map_key(name));
    Node *n = new_node(c, NULL);
    uint32_t offset = n->value.offset;
    note_end(c, offset);
    if (!anchored)
        return malformed(c, offset,
                         "no earlier anchor in this document has the name of this alias");
    if (!anchored->is_complete)
        return unsupported(c, offset, "this alias is inside the value that it refers to");
    if (depth + anchored->height > EVAL_JSON_NESTING)
        return too_deep(c, offset);
    *n = *anchored;
    n->value.offset = offset;
    n->is_empty = false;
    return repeat(c, n->size, offset) ? n : NULL;
}

/* ---- collections ---- */

typedef VEC(JsonValue) Items;

static Node *compose(Composer *c, uint32_t depth);

/* Begins a sequence or a mapping. `own_tag` is the tag that the core schema has for it. */
static Node *collection(Composer *c, uint32_t depth, const yaml_char_t *anchor,
                        const yaml_char_t *given_tag, const char *own_tag)
{
    const char *tag = (const char *)given_tag;
    Node *n = new_node(c, anchor);
    n->height = 1;
    if (depth >= EVAL_JSON_NESTING)
        return too_deep(c, n->value.offset);
    if (tag && strcmp(tag, "!") != 0 && strcmp(tag, own_tag) != 0)
        return unsupported(c, n->value.offset,
                           "the tag of a sequence must be !!seq, and that of a mapping !!map");
    return advance(c) ? n : NULL;
}

/* Reads a key, a value or an item of `parent`, and advances past it. */
static Node *child(Composer *c, Node *parent, uint32_t depth)
{
    Node *n = compose(c, depth + 1);
    if (!n || !advance(c))
        return NULL;
    parent->size += n->size;
    if (n->height >= parent->height)
        parent->height = n->height + 1;
    return n;
}

static Node *sequence(Composer *c, uint32_t depth)
{
    Node *n = collection(c, depth, c->event.data.sequence_start.anchor,
                         c->event.data.sequence_start.tag, YAML_CORE_TAG("seq"));
    if (!n)
        return NULL;
    Items items = {0};
    while (c->event.type != YAML_SEQUENCE_END_EVENT) {
        const Node *item = child(c, n, depth);
        if (!item)
            return NULL;
        vec_push(c->arena, &items, item->value);
    }
    n->value = (JsonValue){
        .kind = JSON_ARRAY, .offset = n->value.offset, .len = items.len, .items = items.data};
    return n;
}

typedef struct Members {
    Items items; /* alternating keys and values */
    Map keys;    /* Sym -> the JsonValue of the key */
} Members;

/* Adds a member, unless there is one with the same key. Returns that earlier key, or NULL. */
static const JsonValue *add_member(Composer *c, Members *m, JsonValue *key, const JsonValue *value)
{
    uint64_t name = map_key(intern(c->session->names, key->text, key->len));
    const JsonValue *earlier = map_get(&m->keys, name);
    if (earlier)
        return earlier;
    map_put(c->arena, &m->keys, name, key);
    vec_push(c->arena, &m->items, *key);
    m->items.data[m->items.len - 1].kind = JSON_STRING;
    vec_push(c->arena, &m->items, *value);
    return NULL;
}

/* Adds the members of the mappings in `from` whose keys are still missing, so that the mapping's
   own keys and earlier mappings take precedence (https://yaml.org/type/merge.html). */
static bool merge(Composer *c, Members *m, const JsonValue *from)
{
    bool is_list = from->kind == JSON_ARRAY;
    for (uint32_t i = 0; i < (is_list ? from->len : 1); i++) {
        const JsonValue *source = is_list ? &from->items[i] : from;
        if (source->kind != JSON_OBJECT)
            return malformed(c, source->offset, "`<<` needs a mapping or a sequence of mappings");
        if (!repeat(c, source->len, source->offset))
            return false;
        for (size_t k = 0; k < source->len; k++)
            add_member(c, m, &source->items[2 * k], &source->items[2 * k + 1]);
    }
    return true;
}

static void report_duplicate(Composer *c, const Node *key, const JsonValue *earlier)
{
    DiagBag *b = c->session->diags;
    Diag *d =
        diag_add(b, DIAG_DATA_TWICE, span_at(c, key->value.offset), "this key is given twice");
    diag_peer(b, d, span_at(c, earlier->offset), "first given here");
    if (key->is_merge)
        diag_note(b, d, "to merge several mappings, list them: `<<: [*a, *b]`");
}

static Node *mapping(Composer *c, uint32_t depth)
{
    Node *n = collection(c, depth, c->event.data.mapping_start.anchor,
                         c->event.data.mapping_start.tag, YAML_CORE_TAG("map"));
    if (!n)
        return NULL;
    Members m = {0};
    const JsonValue *merge_key = NULL, *merged = NULL;
    while (c->event.type != YAML_MAPPING_END_EVENT) {
        Node *key = child(c, n, depth), *value = key ? child(c, n, depth) : NULL;
        if (!value)
            return NULL;
        if (key->height)
            return unsupported(c, key->value.offset,
                               "a key is a sequence or a mapping; quote it if it is a string");
        if (value->is_empty) /* there is nothing to underline but the key */
            value->value.offset = key->value.offset;
        const JsonValue *earlier =
            key->is_merge ? merge_key : add_member(c, &m, &key->value, &value->value);
        if (earlier) {
            report_duplicate(c, key, earlier);
        } else if (key->is_merge) {
            merge_key = &key->value;
            merged = &value->value;
        }
    }
    if (merged && !merge(c, &m, merged))
        return NULL;
    n->value = (JsonValue){.kind = JSON_OBJECT,
                           .offset = n->value.offset,
                           .len = m.items.len / 2,
                           .items = m.items.data};
    return n;
}

/* Reads the node that begins at the current event, inside `depth` collections, and stops at its
   last event. Returns NULL after reporting an error. */
static Node *compose(Composer *c, uint32_t depth)
{
    Node *n;
    switch ((int)c->event.type) {
    case YAML_ALIAS_EVENT: n = alias(c, depth); break;
    case YAML_SEQUENCE_START_EVENT: n = sequence(c, depth); break;
    case YAML_MAPPING_START_EVENT: n = mapping(c, depth); break;
    default: assert(c->event.type == YAML_SCALAR_EVENT); n = scalar(c);
    }
    if (n)
        n->is_complete = true;
    return n;
}

/* ---- documents ---- */

/* Checks every document that is not empty. A file without any counts as null, so that it does not
   pass unchecked. */
static void check_documents(Composer *c, DataBatch *b)
{
    SourceFile *f = c->file;
    DataText text = {
        .path = f->path, .text = f->text, .len = f->len, .source = f, .ends = &c->ends};
    bool any = false;
    if (!advance(c) || !advance(c)) /* skip the start of the stream */
        return;
    while (c->event.type == YAML_DOCUMENT_START_EVENT && !diags_full(c->session->diags)) {
        c->arena = b->arena;
        const Node *root = advance(c) ? compose(c, 0) : NULL;
        if (!root || !advance(c))
            return;
        if (!root->is_empty)
            data_check_value(b, &text, &root->value);
        any |= !root->is_empty;
        c->anchors = c->ends = (Map){0};
        data_batch_take(b, (size_t)root->size * sizeof(Node));
        if (!advance(c))
            return;
    }
    if (!any)
        data_check_value(b, &text, &(JsonValue){.kind = JSON_NULL});
}

/* Loads libyaml and starts to parse c->file. Returns false after reporting an error. */
static bool begin_stream(Composer *c)
{
    static const char *const names[] = {"libyaml-0.so.2", "libyaml-0.2.dylib", "libyaml.so", NULL};
    static const LoadFunction functions[] = {
#define F(name) LOAD_FUNCTION(yaml_##name, Libyaml, name),
        LIBYAML_FUNCTIONS(F)
#undef F
    };
    const SourceFile *f = c->file;
    const char *why;
    c->handle =
        load_library(names, functions, sizeof functions / sizeof *functions, &c->lib, false, &why);
    if (!c->handle) {
        report_unavailable(c->session, f->path, why, "install it (Debian: libyaml-0-2)");
        return false;
    }
    if (!c->lib.parser_initialize(&c->parser)) {
        diag_add(c->session->diags, DIAG_IO_READ, (Span){0, 0}, f->path, "out of memory");
        unload_library(c->handle);
        return false;
    }
    c->cursor.offset = c->start = f->len >= 3 && memcmp(f->text, "\xEF\xBB\xBF", 3) == 0 ? 3 : 0;
    c->may_repeat = (uint64_t)MAX_REPEATED + f->len;
    c->lib.parser_set_input_string(&c->parser, (const unsigned char *)f->text + c->start,
                                   f->len - c->start);
    c->lib.parser_set_encoding(&c->parser, YAML_UTF8_ENCODING);
    return true;
}

static void end_stream(Composer *c)
{
    c->lib.event_delete(&c->event);
    c->lib.parser_delete(&c->parser);
    unload_library(c->handle);
}

void data_check_yaml(const DataCheck *check, const char *path)
{
    Composer c = {.session = check->session,
                  .file = session_load(check->session, path, (Span){0, 0})};
    if (!c.file || !begin_stream(&c))
        return;
    c.file->is_personal |= check->type->has_personal;
    DataBatch b;
    data_batch_begin(&b, check);
    check_documents(&c, &b);
    data_batch_end(&b);
    end_stream(&c);
}

static const JsonValue *only_document(Composer *c)
{
    if (!advance(c) || !advance(c)) /* skip the start of the stream */
        return NULL;
    const Node *root = NULL;
    if (c->event.type == YAML_DOCUMENT_START_EVENT &&
        !(advance(c) && (root = compose(c, 0)) && advance(c) && advance(c)))
        return NULL;
    if (root && c->event.type == YAML_STREAM_END_EVENT)
        return &root->value;
    diag_add(c->session->diags, DIAG_IO_READ, (Span){0, 0}, c->file->path,
             "it must have exactly one YAML document");
    return NULL;
}

const JsonValue *data_read_yaml(Session *s, SourceFile *f)
{
    Composer c = {.session = s, .file = f, .arena = s->arena};
    if (!begin_stream(&c))
        return NULL;
    const JsonValue *document = only_document(&c);
    end_stream(&c);
    return document;
}

#endif
