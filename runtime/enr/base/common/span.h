/* Locates and replaces values in a JSON text without building a tree, so that the cost of a large
   body is one pass and no memory. The structure is validated as in RFC 8259, and a string has
   no control character, so no span contains a NUL. Escapes and UTF-8 are not validated: the gateway
   forwards them byte for byte, and the receiver decodes them. */
#ifndef ENR_COMMON_SPAN_H
#define ENR_COMMON_SPAN_H

#include "enr/base/common/bytes.h"
#include "util/json.h"

enum { SPAN_MAX_DEPTH = 200, SPAN_MAX_EDITS = 16 };

/* The source text of a value, which points into the document. A zeroed Span is an absent value,
   and all functions accept it. */
typedef struct Span {
    const char *text;
    size_t len;
} Span;

/* Validates a document and returns its value. On failure, returns an absent value and sets
 *error. */
Span span_scan(const void *text, size_t len, JsonError *error);
/* Like span_scan. Also stores how many bytes are not the plain text of a string. Each further pass
   over the document costs time in proportion to that number. */
Span span_measure(const void *text, size_t len, JsonError *error, size_t *structure_bytes);

static inline bool span_starts_with(Span span, char c)
{
    return span.len && *span.text == c;
}
static inline Span span_of(const node_Bytes *bytes)
{
    return (Span){(const char *)bytes->data, bytes->len};
}
static inline void span_append(node_Bytes *bytes, Span span)
{
    if (span.len)
        node_bytes_append(bytes, span.text, span.len);
}
/* Whether the source text is exactly `json`. */
bool span_is(Span span, const char *json);
/* Whether the value is absent, null, false, or an empty string, array or object. */
bool span_is_empty(Span span);
/* Returns the source text between the quotes of a string, or an absent value. */
Span span_unquoted(Span string);
/* Stores a non-negative integer. Returns false, and stores nothing, for any other value. */
bool span_number(Span span, uint64_t *number);
/* Decodes a string as UTF-8 with a terminating NUL. Returns false if the value is no valid string,
   contains a NUL or does not fit. */
bool span_decode(Span string, char *to, size_t size);

/* Advances *item to the next element of an array. Start with an absent item. For an object, the
   items are the keys and the values, alternately. Returns false at the end. */
bool span_next(Span container, Span *item);
/* Returns the last member named `key`, as most parsers do. Keys are compared without decoding. */
Span span_get(Span object, const char *key);
/* Appends the value at a path such as "/a/0" of an unvalidated document: the decoded text of a
   string, or the source text of any other value. Each step is a pass. Returns false if there is no
   value. */
bool span_extract(Span document, const char *path, node_Bytes *value);

/* Replaces each escape that is half of a surrogate pair by that of U+FFFD, which has the same
   length. JavaScript writes them when it cuts a string, but no strict parser reads them. */
void span_repair_surrogates(node_Bytes *json);

/* Changes to a document, whose targets must not overlap. Zero-initialise before use. */
typedef struct SpanEdits {
    struct {
        Span target;
        size_t at; /* where the replacement starts in `text` */
    } list[SPAN_MAX_EDITS];
    size_t count;
    node_Bytes text;
} SpanEdits;

/* Replaces `target` by whatever the caller appends to the returned buffer before the next edit. */
node_Bytes *span_replace(SpanEdits *edits, Span target);
/* Like span_replace, but inserts in front of the closing quote, bracket or brace. */
node_Bytes *span_extend(SpanEdits *edits, Span value);
/* Like span_replace for the value of the member `key`, which is added if the object lacks it. The
   object must have another member, unless this is its only edit. */
node_Bytes *span_set(SpanEdits *edits, Span object, const char *key);
void span_remove(SpanEdits *edits, Span object, const char *key);
/* Appends the edited document to `out`, and frees the edits. */
void span_apply(SpanEdits *edits, Span document, node_Bytes *out);

#endif
