/* Converts between byte offsets and LSP positions, and between paths and URIs. Lines end with \n,
   \r\n or \r. Columns are counted in code units of the encoding that client and server have
   negotiated. */
#ifndef DOLC_LSP_TEXT_H
#define DOLC_LSP_TEXT_H

#include "util/arena.h"

typedef enum Encoding { ENC_UTF8, ENC_UTF16, ENC_UTF32 } Encoding;
extern const char *const encoding_names[3]; /* "utf-8" … */

typedef struct Position {
    uint32_t line, character; /* counted from 0 */
} Position;

/* A text and the offsets of its lines. */
typedef struct Lines {
    const char *text;
    uint32_t len;
    uint32_t *starts; /* allocated on the heap */
    uint32_t count;   /* at least 1 */
} Lines;

void lines_init(Lines *l, const char *text, uint32_t len);
void lines_free(Lines *l);
/* Converts a position to a byte offset. A position after the end of its line means the end of the
   line, and one after the last line means the end of the text. Unless `exists` is NULL, *exists is
   set to whether the line exists. */
uint32_t lines_offset(const Lines *l, Position p, Encoding e, bool *exists);
Position lines_position(const Lines *l, uint32_t offset, Encoding e);
/* Returns the end of the line's text, without its newline. */
uint32_t lines_end(const Lines *l, uint32_t line);
/* Returns the length of the bytes [lo, hi) in code units. */
uint32_t text_units(const char *text, uint32_t lo, uint32_t hi, Encoding e);

/* Converts "file:///a%20b" to "/a b". URIs with other schemes are returned unchanged. The result is
   allocated in the arena. */
char *uri_to_path(Arena *a, const char *uri);
char *path_to_uri(Arena *a, const char *path);
/* Returns the path without "//", "/./" and "/../". */
char *path_normal(Arena *a, const char *path);

#endif
