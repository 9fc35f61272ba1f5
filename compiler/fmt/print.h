/* Internals of the formatter. A file is an array of tokens, and `nl` holds the number of newlines
   before each. breaks.c fills `nl` from the source and the rules. print.c writes the lines and
   calls wrap.c for further breaks where a line is too wide. */
#ifndef DOLC_FMT_PRINT_H
#define DOLC_FMT_PRINT_H

#include "fmt/fmt.h"
#include "syntax/brackets.h"

enum { FMT_WIDTH = 100, FMT_INDENT = 4 };

typedef struct Level { /* an open bracket, or the whole file */
    uint32_t token;    /* the opening bracket */
    uint32_t line;     /* indent of the opening bracket's line, and of the closing bracket */
    uint32_t content;  /* indent of the contents */
    uint32_t head;     /* indent of the last `if`, `fun`, … in here, and of its body's '}' */
    uint32_t chain;    /* indent of the last line in here that does not begin with '.' */
    bool has_head;
} Level;

typedef struct Aligned { /* a line that ends in a comment; kept until a line without one follows */
    size_t blank;        /* output offset of the space before the comment */
    uint32_t column;     /* column of the comment */
    uint32_t token;      /* last token before the comment */
} Aligned;

typedef struct Printer {
    Session *s;
    Tokens *t;
    Out *out;
    uint8_t *nl;   /* for each token, the number of newlines before it, 0 to 2 */
    uint32_t *end; /* for each token, the offset in the output after it */
    VEC(Level) levels;
    VEC(Aligned) run;
    uint32_t run_indent;
    uint32_t comment; /* index of the next comment to print */
    uint32_t column;  /* column at the end of the output */
    uint32_t indent;  /* indent of the current line */
} Printer;

/* --- space.c */
/* assuming that tokens i-1 and i share a line */
bool fmt_space_before(const Printer *p, uint32_t i);
uint32_t fmt_columns(const char *s, uint32_t len); /* counts code points */
uint32_t fmt_width(const Printer *p, uint32_t i);  /* columns of the first line of the token */

/* --- breaks.c */
void fmt_breaks(Printer *p);
bool fmt_is_body(const Token *open); /* whether the items are on separate lines */
void fmt_expand_body(Printer *p, uint32_t open);
/* Call after the item at `i` was wrapped during printing, because it may now need blank lines
   around it. */
void fmt_separate_item(Printer *p, uint32_t i);
/* Puts each item between the brackets on a line of its own. */
void fmt_break_items(Printer *p, uint32_t open);

/* --- wrap.c: called if the line [from, to) is wider than FMT_WIDTH when it starts at `indent`. It
   breaks the line by setting `nl` of a token in it (and of the matching closing brackets). Returns
   false if no break helps. */
bool fmt_wrap(Printer *p, uint32_t from, uint32_t to, uint32_t indent);

/* --- text.c: exegesis */
void fmt_text(Printer *p, const Token *t, uint32_t indent);

/* --- print.c */
void fmt_print(Printer *p);

#endif
