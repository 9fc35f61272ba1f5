/* The contents of a page as a tree, independent of the output format. HTML and Markdown are two
   ways to print it. All nodes and strings are allocated in the site's arena. */
#ifndef DOLC_DOC_TREE_H
#define DOLC_DOC_TREE_H

#include "util/out.h"
#include "util/vec.h"

typedef struct Inline Inline;
typedef struct Block Block;
typedef struct Graph Graph; /* doc/graph.h */
typedef VEC(Inline *) Inlines;
typedef VEC(Block *) Blocks;

typedef enum InlineKind {
    IN_TEXT,
    IN_TOKEN, /* text styled with the CSS class `cls`: a highlighted code token or a label */
    IN_CODE,  /* the children are text, tokens and links */
    IN_EM,
    IN_STRONG,
    IN_LINK, /* the children are the link text; `href` is the target */
    IN_BREAK
} InlineKind;

struct Inline {
    InlineKind kind;
    const char *text; /* UTF-8, unescaped */
    uint32_t len;
    const char *cls;  /* class in dol-doc.css, or NULL */
    const char *href; /* URL, unescaped */
    Inlines kids;
};

typedef enum BlockKind {
    BL_PARA,
    BL_HEADING,
    BL_CODE,
    BL_LIST,
    BL_QUOTE,
    BL_RULE,
    BL_TABLE,
    BL_SECTION, /* a section with an id that links can refer to */
    BL_DETAILS, /* a collapsible block */
    BL_GRAPH
} BlockKind;

typedef struct Row {
    const char *id; /* may be NULL */
    VEC(Blocks) cells;
} Row;

struct Block {
    BlockKind kind;
    const char *id;  /* unique on the page, or NULL */
    const char *cls; /* may be NULL */
    union {
        Inlines para;
        struct {
            uint32_t level;     /* 1 to 6 */
            const char *badge;  /* label before the title, such as "gene"; may be NULL */
            const char *target; /* id that the heading links to, or NULL */
            const char *aside;  /* source location, or NULL */
            Inlines text;
        } heading;
        struct {
            const char *lang; /* language after the fence: "dol", "sh"; may be "" */
            Inlines text;
        } code;
        struct {
            bool ordered;
            uint32_t start;
            VEC(Blocks) items;
        } list;
        struct {
            VEC(const char *) head;
            VEC(Row) rows;
        } table;
        struct {
            Inlines summary; /* for BL_DETAILS */
            Blocks blocks;
        } box; /* for BL_QUOTE, BL_SECTION and BL_DETAILS */
        Graph *graph;
    };
};

Inline *inline_new(Arena *a, Inlines *to, InlineKind kind);
/* Appends a copy of the string. */
void inline_text(Arena *a, Inlines *to, const char *text, size_t len);
void inline_str(Arena *a, Inlines *to, const char *text);
void inline_token(Arena *a, Inlines *to, const char *cls, const char *text, size_t len);
Inline *inline_link(Arena *a, Inlines *to, const char *href);

Block *block_new(Arena *a, Blocks *to, BlockKind kind);
Block *block_heading(Arena *a, Blocks *to, uint32_t level, const char *text);
Block *block_section(Arena *a, Blocks *to, const char *id, const char *cls);
/* Appends a table. `columns` contains the titles, separated by '|'. */
Block *block_table(Arena *a, Blocks *to, const char *cls, const char *columns);
Row *table_row(Arena *a, Block *table, const char *id);
/* Removes the empty columns of a table. The first column is always kept. All rows must have the
   same number of cells. */
void table_settle(Block *table);
Blocks *row_cell(Arena *a, Row *row);
/* Appends a paragraph and returns its contents, to which text can be added. */
Inlines *block_para(Arena *a, Blocks *to);

/* Writes the text without markup. */
void inlines_plain(Out *o, const Inlines *list);

#endif
