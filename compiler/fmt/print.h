/* Internals of the formatter. Line breaks are represented by Printer.nl, the number of newlines
   before each token. breaks.c computes them from the source and the style rules. print.c writes the
   lines, and calls wrap.c to add breaks where a line is too wide. */
#ifndef DOLC_FMT_PRINT_H
#define DOLC_FMT_PRINT_H

#include "fmt/fmt.h"
#include "syntax/brackets.h"

enum { FMT_WIDTH = 100, FMT_INDENT = 4 };

typedef struct Level { /* an open bracket, or the whole file */
    uint32_t token;    /* the opening bracket */
    /* indent of the line with the opening bracket; also used for the closing bracket */
    uint32_t line;
    uint32_t content; /* indent of the contents */
    /* Indent of the line on which the most recent construct (an item, `if`, `for` and so on) at
       this level began. The '}' that closes the construct's body gets the same indent. Valid only
       if has_head is set. */
    uint32_t head;
    /* Indent of the latest line at this level that does not begin with '.'. The following lines of
       a method chain are indented relative to it. */
    uint32_t chain;
    bool has_head;
} Level;

typedef struct Aligned { /* a line with a trailing comment that is waiting to be aligned */
    size_t blank;        /* output offset of the space before the comment */
    uint32_t column;     /* column of the comment */
    uint32_t token;      /* last token before the comment */
} Aligned;

typedef struct Printer {
    Session *s;
    Tokens *t;
    Out *out;
    uint8_t *nl;   /* for each token, the number of newlines before it, 0 to 2 */
    uint32_t *end; /* for each token, the output offset just past its end */
    VEC(Level) levels;
    VEC(Aligned) run;
    uint32_t run_indent;
    uint32_t comment; /* index of the next comment to print */
    uint32_t column;  /* column at the end of the output */
    uint32_t indent;  /* indent of the current line */
} Printer;

/* --- space.c */
/* Whether a space separates tokens i-1 and i when they are on the same line. */
bool fmt_space_before(const Printer *p, uint32_t i);
uint32_t fmt_columns(const char *s, uint32_t len); /* counts code points */
/* returns the width of token i in columns, counting only its first line */
uint32_t fmt_width(const Printer *p, uint32_t i);

/* --- breaks.c */
void fmt_breaks(Printer *p);
/* Whether `open` is the '{' of a declaration body, block, match or enumeration. */
bool fmt_is_body(const Token *open);
bool fmt_is_clause(const Token *t); /* `requires`, `ensures` or `invariant` as a keyword */
/* Whether the opening bracket at `brace` starts the body of a function or loop, as opposed to a
   block inside a clause such as `requires`. */
bool fmt_ends_head(const Printer *p, uint32_t brace);
void fmt_expand_body(Printer *p, uint32_t open);
/* Adds blank lines around the item at token `i` if it needs them. Call it after wrapping the item,
   which may have turned it into a multi-line item. */
void fmt_separate_item(Printer *p, uint32_t i);
/* Puts each item between the brackets on a line of its own. */
void fmt_break_items(Printer *p, uint32_t open);

/* --- wrap.c: called if the line [from, to) is wider than FMT_WIDTH when it starts at `indent`. It
   breaks the line by setting `nl` of a token in it (and of the matching closing brackets). Returns
   false if no break helps. */
bool fmt_wrap(Printer *p, uint32_t from, uint32_t to, uint32_t indent);

/* --- text.c: writes an `exegesis` or `docs` block */
void fmt_text(Printer *p, const Token *t, uint32_t indent);

/* --- print.c */
void fmt_print(Printer *p);

#endif
