/* The state of the parser, which parse.c and escape.c share. */
#ifndef DOLC_REGEX_PARSE_H
#define DOLC_REGEX_PARSE_H

#include "regex/inner.h"

typedef struct RxName {
    uint32_t at, len;
} RxName;

typedef struct RxParser {
    RxCompiler *c;
    const char *source;
    uint32_t at, len; /* in bytes */
    uint32_t depth;   /* of groups */
    VEC(RxName) names;
} RxParser;

/* A single character, or the set of an escape such as \d. */
typedef struct RxAtom {
    bool is_set;
    uint32_t character;
    CharSet set;
} RxAtom;

/* Returns the next byte, or -1 at the end. */
static inline int rx_peek(const RxParser *p)
{
    return p->at < p->len ? (unsigned char)p->source[p->at] : -1;
}

static inline bool rx_is_digit(int c)
{
    return c >= '0' && c <= '9';
}

static inline bool rx_is_letter(int c)
{
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

/* Skips `text` if it comes next, and returns whether it did. */
bool rx_accept(RxParser *p, const char *text);
/* Reads one character. There must be one. */
uint32_t rx_take(RxParser *p);
/* Sets the error for the bytes from `lo` to the current position. Returns false. */
bool rx_fail(RxParser *p, RegexErrorKind kind, uint32_t lo, const char *cause, const char *remedy);
/* Reads a character or an escape other than the assertions \b and \B. Returns false on an error. */
bool rx_atom(RxParser *p, bool in_class, RxAtom *out);

#endif
