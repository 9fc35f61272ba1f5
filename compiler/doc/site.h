/* Internals of doc/: the documented declarations, their locations on pages, and references to
   them. */
#ifndef DOLC_DOC_SITE_H
#define DOLC_DOC_SITE_H

#include "doc/doc.h"
#include "doc/tree.h"
#include "sema/describe.h"
#include "sema/tools.h"
#include "syntax/token.h"

typedef VEC(Module *) ModuleList;

typedef struct Page Page;
typedef struct Entry Entry;

/* A documented declaration. */
struct Entry {
    const Def *def;
    Page *page;
    const char *anchor; /* id on its page: "SeptalGate.state" */
    uint32_t index;     /* index in the list of all entries */
    /* declarations that refer to this one, in source order, without duplicates */
    VEC(Entry *) users;
};

/* The tokens of a file, for syntax highlighting. The file is lexed again in a separate session. */
typedef struct Paint {
    Session *session;
    /* A copy of the file `shown`, owned by `session`. The tokens' offsets refer to this copy. */
    SourceFile *file;
    const SourceFile *shown;
    Tokens tokens;
} Paint;

struct Page {
    Module *module;
    const char *file;     /* "enr.core.html" */
    VEC(Entry *) entries; /* documented top-level declarations, in source order */
    ModuleList uses;      /* imported modules, sorted by name, without duplicates */
    ModuleList used_by;   /* documented modules that import this module, sorted by name */
    Map ids;              /* set of the lower-cased ids in use on the page; see page_id */
    Blocks blocks;
    const char *summary; /* first sentence of the module's exegesis, or "" */
};

typedef struct Site {
    Session *session;
    Program *program;
    Arena *arena;
    const DocOptions *options;
    const char *const *search;
    const char *title;
    VEC(Page *) pages; /* pages of modules, sorted by name */
    /* Maps a Def to its Entry. A field and the enumeration declared inline in it share one
       Entry. */
    Map entries;
    Map page_of;         /* maps a Module to its Page */
    VEC(Graph *) graphs; /* all graphs, in page order */
    Map paints;          /* maps a SourceFile to its Paint */
    /* Callback for each name that the documentation mentions. Set only by doc_mentions, which
       generates no pages. */
    DocMentionFn *mentioned;
    void *user;
    bool functions_read; /* whether `namers` and `callers` have been computed */
    Map namers;          /* maps an EnumInfo to the functions that name one of its variants */
    Map callers;         /* maps a FunInfo to the functions that call it */
} Site;

/* --- site.c */
void site_collect(Site *s);
void site_free(Site *s);                        /* frees what is not allocated in the arena */
Entry *site_entry(const Site *s, const Def *d); /* returns NULL if d is not documented */
/* Returns the URL of `d`, relative to the page `from`. Pass NULL as `from` for the index page.
   Returns NULL if `d` is not documented. */
const char *site_href(const Site *s, const Page *from, const Def *d);
const char *entry_href(const Site *s, const Page *from, const Entry *e);
/* Returns the source location of the declaration, such as "core.dol:17". */
const char *site_place(const Site *s, const Def *d);
/* Returns an id that is unique on page `p`: `wanted`, with a number appended if it is already
   taken. */
const char *page_id(Site *s, Page *p, const char *wanted);

/* --- mentions.c: both functions call Site.mentioned. The first reports that the name `text` at
   `at` refers to `d`. The second reports the i-th name reference in the compiled examples. */
void site_mention(Site *s, const char *text, uint32_t len, Span at, const Def *d);
void site_mention_ref(Site *s, const Session *own, const Program *examples, uint32_t i, Span at);

/* --- uses.c: Entry.users */
void site_uses(Site *s);

/* A piece of documentation and the page that shows it. */
typedef struct Exegesis {
    Site *site;
    const Page *page; /* links are relative to this page */
    /* the declaration being documented, or NULL; name lookup starts in its scope */
    const Def *def;
    const Doc *doc;
    uint32_t level; /* level of its topmost headings */
} Exegesis;

/* --- code.c: DOL as tokens with links */
void paint_free(Paint *p);
void code_span(Site *s, const Page *from, Span at, Inlines *to);
/* Writes highlighted source code into a table cell, as a code block if it has several lines. */
void code_cell(Site *s, const Page *from, Span at, Blocks *to);
/* Writes a name as code, with a link if d is documented. */
void code_link(Site *s, const Page *from, const Def *d, const char *text, Inlines *to);
/* Writes the name of a type, linked if the type is documented. Used for inferred types, which have
   no source text to copy. */
void code_type(Site *s, const Page *from, Type *t, Inlines *to);
/* Writes highlighted code that does not come from a source file, such as an example in
   documentation. Names are resolved in the scope of the documented declaration and become links. */
void code_text(const Exegesis *x, const char *text, uint32_t len, Inlines *to);

/* --- exegesis.c, inlines.c: documentation as blocks */
void exegesis_blocks(const Exegesis *x, Blocks *to);
/* Returns the first sentence of the documentation as plain text, or "". */
const char *exegesis_summary(Site *s, const Doc *doc);

/* A line of documentation. It points into Doc.text. */
typedef struct Line {
    const char *text;
    uint32_t len;
} Line;
typedef VEC(Line) TextLines;

/* Parses `n` lines of documentation as one paragraph and appends its inline elements to `to`. */
void exegesis_inlines(const Exegesis *x, const Line *lines, uint32_t n, Inlines *to);
/* Returns the source span of the `len` bytes at `text`, which must point into doc->text. */
Span doc_place(const Session *s, const Doc *doc, const char *text, uint32_t len);
/* Whether the documentation is written as an `exegesis { … }` block. In such a block, unpaired
   braces must be escaped with a backslash. */
bool doc_has_braces(const Session *s, const Doc *doc);

/* A fenced code block. `info` is the text after the opening fence, such as "dol,ignore
   <reason>". */
typedef struct Fence {
    Line info;
    const Line *lines; /* the lines between the fences */
    uint32_t count;
} Fence;
typedef void FenceFn(void *user, const Doc *doc, const Fence *f);
/* Calls f for every fenced block, including those in lists and quotes. */
void exegesis_fences(Arena *a, const Doc *doc, FenceFn *f, void *user);

/* --- names.c: resolves names in documentation */
/* The result of resolving a name. MEANS_HIDDEN means that the name is known but has nothing to link
   to: it is an undocumented declaration, a parameter, a built-in type or a keyword. */
typedef enum Meaning { MEANS_NOTHING, MEANS_ONE, MEANS_HIDDEN, MEANS_MANY } Meaning;
Meaning name_meaning(Site *s, const Page *page, const Def *context, const char *text, uint32_t len,
                     const Def **out, const Def **other);

/* --- examples.c: `dol` blocks in documentation */
void site_examples(Site *s);

/* --- module_page.c, members.c, index_page.c */
void module_page(Site *s, Page *p);
/* Documents the members of a declaration. Their headings have level `level` + 1. */
void members_blocks(Site *s, Page *p, const Entry *e, uint32_t level, Blocks *to);
/* Writes the documentation of a declaration. Heading levels are shifted so that the outermost
   headings are at `level`. */
void doc_blocks(Site *s, Page *p, const Def *d, uint32_t level, Blocks *to);
/* Writes heading, signature, documentation, contract, effects and uses of a function. */
void fun_blocks(Site *s, Page *p, const Entry *e, uint32_t level, Blocks *to);
/* Writes the heading of a group of members, such as "Constraints", with the CSS class "group". */
void group_heading(Site *s, Blocks *to, uint32_t level, const char *title);
/* Appends an item with the label `what`, such as "Used by", to the bulleted list *list under a
   declaration. Returns the item's contents, so that the caller can add text after the label. If
   *list is NULL, the list is first created in `to`. */
Inlines *fact(Site *s, Block **list, Blocks *to, const char *what);
void users_fact(Site *s, Page *p, const Entry *e, Block **list, Blocks *to);
Block *entry_heading(Site *s, const Entry *e, uint32_t level, const char *badge, Blocks *to);
Blocks index_page(Site *s);

/* --- html.c, markdown.c, search.c: from trees to text */
void out_html(Out *o, const char *text, size_t len); /* escapes for HTML text and attributes */
void html_page(Site *s, const Page *p /* NULL: the index */, const Blocks *blocks, Out *o);
void markdown_page(Site *s, const Page *p, const Blocks *blocks, Out *o);
void search_index(Site *s, Out *o);

#endif
