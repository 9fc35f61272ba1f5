/* Interface to elsewhere.def, a table of constructs that come from other languages and that users
   mistakenly write in DOL. */
#ifndef DOLC_SOURCE_ELSEWHERE_H
#define DOLC_SOURCE_ELSEWHERE_H

/* The context in which a row of the table applies. The flags that make up ELSEWHERE_ANY are used
   for syntax errors, and identify the construct that encloses the error, such as a block or a
   parameter list. The higher flags are used for unknown words, and identify how the word was used,
   such as a type or a method. */
typedef enum ElsewherePlace {
    ELSEWHERE_FILE = 1,
    ELSEWHERE_BODY = 2,
    ELSEWHERE_BLOCK = 4,
    ELSEWHERE_ARMS = 8,
    ELSEWHERE_PARAMS = 16,
    ELSEWHERE_CALL = 32,
    ELSEWHERE_ROUND = 64,
    ELSEWHERE_SQUARE = 128,
    ELSEWHERE_RECORD = 256,
    ELSEWHERE_ANY = 511,
    ELSEWHERE_DECLARATION = 512,
    ELSEWHERE_MEMBER = 1024,
    ELSEWHERE_CHARACTER = 2048,
    ELSEWHERE_TYPE = 4096,
    ELSEWHERE_FUNCTION = 8192,
    ELSEWHERE_METHOD = 16384,
    ELSEWHERE_NAME = 32768,
    ELSEWHERE_MACRO = 65536,
    ELSEWHERE_STATIC = 131072,
    ELSEWHERE_ATTRIBUTE = 262144,
    ELSEWHERE_MODULE = 524288
} ElsewherePlace;

typedef struct Elsewhere {
    unsigned where;
    const char *written;
    const char *instead; /* the DOL equivalent, or NULL */
    const char *message; /* the advice to show, or NULL */
} Elsewhere;

/* Iterates over the table: returns the row after `row`, or the first one for NULL. Returns NULL
   after the last. */
const Elsewhere *elsewhere_next(const Elsewhere *row);
/* Returns the next row after `row` that matches `where` and `word`, or NULL. */
const Elsewhere *elsewhere_word(const Elsewhere *row, ElsewherePlace where, const char *word);

#endif
