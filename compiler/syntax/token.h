/* Tokens. The lexer produces them, layout.c adds what the grammar needs, and fmt prints them. */
#ifndef DOLC_SYNTAX_TOKEN_H
#define DOLC_SYNTAX_TOKEN_H

#include "source/session.h"

typedef enum TokenKind {
    T_EOF,
    T_BISON_ERROR,
    T_BISON_UNDEF,
#define TOKEN(name, text, flags) T_##name,
#include "syntax/tokens.def"
#undef TOKEN
    T_COUNT
} TokenKind;
_Static_assert(T_COUNT < 256, "a token kind is a byte");

enum TokenClass { /* the flags in tokens.def */
                  TC_AFTER = 1,
                  TC_BEFORE = 2,
                  TC_OPERAND = 4,
                  TC_WORD = 8,
                  TC_SOFT = 16,
                  TC_OPENS = 32,
                  TC_CLOSES = 64
};
extern const uint8_t token_class[T_COUNT];
const char *token_text(TokenKind k); /* for messages: "'('", "a name", "if" */
const char *token_name(TokenKind k); /* the identifier: "LPAREN" */

enum TokenFlag {
    TF_NEWLINE = 1,        /* first on its line */
    TF_BLANK = 2,          /* it follows a blank, comment or newline */
    TF_COMMENT = 4,        /* it follows a comment, whose `next` is its index */
    TF_DOC_COMMENT = 8,    /* one of these comments is a `///` */
    TF_TERM = 16,          /* layout: a statement or member ends before it */
    TF_VIRTUAL = 32,       /* brackets: inserted where a bracket is missing, so it has no text */
    TF_SKIP = 64,          /* ignored by the parser */
    TF_ANGLE = 128,        /* parser: a `<` or `>` around type arguments */
    TF_REPAIRED = 256,     /* brackets: its line was repaired; the parser reports no errors there */
    TF_ESCAPES = 512,      /* string or character literal with a backslash */
    TF_TRIPLE = 1024,      /* string in triple quotes */
    TF_ITEM = 2048,        /* layout: first of a declaration, member, arm, variant or statement */
    TF_CLOSURE_BAR = 4096, /* layout: the `|` before or after closure parameters */
    TF_LAST_BAR = 8192,    /* layout: the closing one of these bars */
    TF_TYPE = 16384        /* parser: a name that denotes a type */
};

typedef struct Token {
    uint32_t lo, hi; /* in the session's offset space */
    union {
        Sym sym;        /* only for words */
        uint32_t match; /* brackets: index of the partner */
        uint32_t last;  /* SENTENCE, RAW: index of the last token it covers */
    };
    uint8_t kind;  /* the token kind that the lexer found */
    uint8_t pkind; /* the token kind that the parser sees; set by layout */
    uint16_t flags;
} Token;

typedef enum CommentKind { COMMENT_LINE, COMMENT_DOC, COMMENT_DASH, COMMENT_BLOCK } CommentKind;
typedef struct Comment {
    uint32_t lo, hi;
    uint32_t next; /* index of the token after it */
    uint8_t kind;
    bool own_line; /* only blanks precede it on its line */
} Comment;

/* The tokens of one file; the last one is T_EOF. They are on the heap and freed by tokens_free. */
typedef struct Tokens {
    SourceFile *file;
    const char *text; /* the text of the file, with malformed bytes replaced by blanks */
    Token *data;
    Comment *comments;
    uint32_t len, cap;
    uint32_t comment_len, comment_cap;
    bool doc_comments; /* the file contains a `///` */
    bool repaired;     /* some token has TF_REPAIRED */
    bool mark_types;   /* the parser should set TF_ANGLE and TF_TYPE (for fmt) */
} Tokens;

void tokens_free(Tokens *t);
static inline const char *token_at(const Tokens *t, const Token *k)
{
    return t->text + (k->lo - t->file->base);
}
static inline Span token_span(const Token *k)
{
    return (Span){k->lo, k->hi};
}

/* --- tokens.c: registers the words of tokens.def as keywords in the interner of the session. */
void syntax_keywords(Session *s);

/* --- lexer.re: splits the file into tokens and comments. Words become NAME or reserved words. Text
   that is not a token is reported, and the lexer continues after it. dedent_ends_text is set for a
   file whose brackets do not match: an exegesis then ends, with an error, before the first line
   that is indented no more than its head. */
void lex(Session *s, SourceFile *f, bool dedent_ends_text, Tokens *out);

/* --- brackets.c: finds the partner of each bracket (Token.match). If brackets do not match, it
   guesses from indentation and keywords which one is missing or surplus, reports it, and inserts or
   drops it. */
void brackets(Session *s, Tokens *t);

/* --- layout.c: applies the rules of docs/dol/reference/language.md about newlines, determines the
   kind of each '{', and recognises contextual keywords. It sets pkind and flags. Brackets must
   match. */
void layout(Session *s, Tokens *t, bool expression);

bool layout_is_type_name(const Token *t); /* whether the word can only be a type: `UInt64`, `u64` */

struct SourceUnit;
/* --- parse_tokens.c: parses a file as parse_file does, sets TF_ANGLE and TF_TYPE, and returns the
   tokens, too (for fmt). */
struct SourceUnit *parse_tokens(Session *s, SourceFile *f, Tokens *out);

#endif
