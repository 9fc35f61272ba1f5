/* Internals of the layout pass: its stack of frames, and functions shared by its files. */
#ifndef DOLC_SYNTAX_LAYOUT_H
#define DOLC_SYNTAX_LAYOUT_H

#include "syntax/token.h"

typedef enum FrameKind {
    FRAME_DECLS,
    FRAME_MEMBERS,
    FRAME_EVOLVES,
    FRAME_CONSTRAINT,
    FRAME_BLOCK,
    FRAME_ARMS,
    FRAME_ENUM,
    /* in all later frame kinds, a newline does not end an item */
    FRAME_LAST_WITH_ITEMS = FRAME_ENUM,
    FRAME_USE,
    FRAME_RECORD, /* struct literal or pattern */
    FRAME_MAP,
    FRAME_PAREN /* ( [ [| */
} FrameKind;

/* How the closing '}' of a body affects the enclosing item. */
typedef enum AfterBody {
    AFTER_NOTHING,
    /* the body is part of an expression; a word after it starts a new statement */
    AFTER_SOFT,
    AFTER_ITEM /* the item ends */
} AfterBody;

typedef enum ItemKind {
    ITEM_NONE,
    ITEM_FIELD,
    ITEM_FUN,
    ITEM_TYPE,
    ITEM_IMPL,
    ITEM_USE,
    ITEM_EVOLVES,
    ITEM_TEST,
    ITEM_OTHER
} ItemKind;

typedef struct Frame {
    uint8_t kind, after, item;
    bool at_start; /* the next token begins an item */
    bool begun;    /* the item's leading attributes or `pub` have been read */
    bool ended;    /* the body of the item is closed, so the next token begins a new item */
    /* True if the '{' of the item's body may be on a line of its own. This is allowed after a
       function's `requires`, `ensures` or `where` clause, and after a loop's `invariant` clause. */
    bool clauses;
    bool value;       /* inside a member's value, where `<` is a comparison */
    uint16_t angles;  /* number of open `<` around type arguments in a member */
    bool pattern;     /* a pattern is being read, up to `=`, `in`, `=>` or a closing bar */
    uint32_t bar_end; /* index of the `|` that closes closure parameters, or 0 */
    uint32_t pending; /* length of the pending stack when the frame was opened */
} Frame;

/* A body that is expected but whose '{' has not been reached yet, such as the block of an `if`. */
typedef struct Pending {
    uint8_t frame, after;
    /* True if the body belongs to a quantifier or follows a closure's result type. Until its '{' is
       reached, `,` and `:` are part of that construct and do not end the current item. */
    bool quantifier;
    /* True if the body belongs to a loop. Until its '{' is reached, the word `invariant` after an
       operand is a keyword. */
    bool loop;
} Pending;

typedef struct Layout {
    Session *s;
    Tokens *tokens;
    Token *tok;
    Frame *frames;
    Pending *pending;
    uint32_t depth, frame_cap;
    uint32_t pending_len, pending_cap;
    uint32_t assumed_at; /* index of a misspelt keyword */
    uint16_t assumed;    /* the keyword that the misspelt word is taken to mean */
    uint32_t prev;       /* index of the previous token */
    bool operand;        /* the previous token can end an operand */
    bool soft_end;
} Layout;

static inline bool is_word(const Token *t)
{
    return t->kind == T_NAME || (token_class[t->kind] & TC_WORD);
}

uint32_t layout_keyword(const Layout *l, uint32_t i); /* the keyword that token i spells, or 0 */
/* Returns the index after the dotted name that starts at i. */
uint32_t layout_dotted_end(const Layout *l, uint32_t i);
uint32_t layout_skip_angles(const Layout *l, uint32_t i);
void layout_mark(Layout *l, uint32_t i, TokenKind k);
/* Collapses tokens `i` to `last` into a single token of kind `k`. */
void layout_cover(Layout *l, uint32_t i, TokenKind k, uint32_t last);
void layout_expect_body(Layout *l, FrameKind kind, AfterBody after, bool quantifier);

/* --- layout_typos.c: each function checks whether token `i` is a misspelt keyword, in a position
   where it cannot be a name. If so, it reports an error, treats the token as that keyword so that
   the construct still parses, and returns true. */
bool layout_typo_of_declaration(Layout *l, uint32_t i);
bool layout_typo_of_member(Layout *l, uint32_t i);
bool layout_typo_of_statement(Layout *l, uint32_t i);
bool layout_typo_of_operand(Layout *l, uint32_t i);
bool layout_typo_of_else(Layout *l, uint32_t i);

/* --- layout_clauses.c: whether the line at token `i`, which follows a function's signature, is a
   `requires` or `ensures` clause of that function. */
bool layout_starts_clause(const Layout *l, uint32_t i, const Frame *f);

#define LAYOUT_NONE UINT32_MAX
/* --- layout_items.c: recognises the item that begins at token `i` of frame `f`, and marks its
   keywords. Returns the index of the last token consumed, or LAYOUT_NONE if the caller must still
   process token `i`. */
uint32_t layout_item(Layout *l, uint32_t i, Frame *f);
/* Whether the keyword at `i` begins a declaration, member or statement rather than an
   expression. */
bool layout_starts_item(const Layout *l, uint32_t i, const Frame *f);
/* Whether a new member begins at token `i`, in the middle of a line. Only a member that begins with
   a keyword can do so. */
bool layout_member_on_same_line(Layout *l, uint32_t i, const Frame *f);

#endif
