/* Shared by complete.c, which finds the candidates, and complete_items.c, which writes the
   completion items. */
#ifndef DOLC_LSP_COMPLETE_H
#define DOLC_LSP_COMPLETE_H

#include "lsp/server.h"

typedef struct Completion {
    Request *r;
    Cursor c;            /* c.snapshot may be a temporary one, made for this request */
    const Syntax *x;     /* syntax of the current text */
    uint32_t at;         /* offset of the cursor in the document */
    uint32_t start, end; /* range of the word at the cursor */
    const char *prefix;  /* the part of the word before the cursor */
    bool named;          /* the text was rechecked with a placeholder name at the cursor */
    bool call_follows;   /* a '(' already follows the cursor */
    NodePath path;
    uint32_t count;
    bool incomplete; /* there are more items than were sent */
    Map seen;        /* names already offered */
} Completion;

enum {
    RANK_EXPECTED,
    RANK_LOCAL,
    RANK_MEMBER,
    RANK_GLOBAL,
    RANK_BUILTIN,
    RANK_KEYWORD,
    RANK_IMPORT
};

typedef enum SnippetPlace { TOP = 1, MEMBER = 2, TRAIT = 4, BODY = 8 } SnippetPlace;

/* The offer_* functions add a completion item, provided that its name matches the word at the
   cursor and has not been offered yet. Items with a lower `rank` (RANK_*) sort first. `import` is
   the edit that adds a missing `use`, or NULL. */
void offer_def(Completion *k, const char *name, const Def *d, unsigned rank, const FixEdit *import);
void offer_builtin(Completion *k, const char *name, const char *signature, bool method);
void offer_word(Completion *k, const char *word, const char *detail, unsigned kind, unsigned rank);
void offer_field_init(Completion *k, const Def *field);
void offer_snippets(Completion *k, SnippetPlace where);

#endif
