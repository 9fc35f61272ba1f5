/* Tokens. The lexer produces them, layout.c annotates them for the grammar, and the formatter
   prints them. */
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
/* returns a description for messages, such as "'('" or "a name" */
const char *token_text(TokenKind k);
const char *token_name(TokenKind k); /* the identifier: "LPAREN" */

enum TokenFlag {
    TF_NEWLINE = 1,     /* first on its line */
    TF_BLANK = 2,       /* preceded by whitespace, a comment or a newline */
    TF_COMMENT = 4,     /* preceded by a comment; see Comment.next */
    TF_DOC_COMMENT = 8, /* one of the preceding comments is a `///` */
    TF_TERM = 16,       /* layout: a statement or member ends before this token */
    TF_VIRTUAL = 32,    /* inserted by bracket repair in place of a missing bracket; has no text */
    TF_SKIP = 64,       /* ignored by the parser */
    TF_ANGLE = 128,     /* parser: a `<` or `>` around type arguments */
    /* on a line whose brackets were repaired; parse errors there are suppressed */
    TF_REPAIRED = 256,
    TF_ESCAPES = 512,      /* string or character literal with a backslash */
    TF_TRIPLE = 1024,      /* string in triple quotes */
    TF_ITEM = 2048,        /* layout: starts a declaration, member, arm, variant or statement */
    TF_CLOSURE_BAR = 4096, /* layout: the `|` before or after closure parameters */
    TF_LAST_BAR = 8192,    /* layout: the `|` after closure parameters */
    TF_TYPE = 16384        /* parser: a name that denotes a type */
};

typedef struct Token {
    uint32_t lo, hi; /* in the session's offset space */
    union {
        Sym sym;        /* only for words */
        uint32_t match; /* for a bracket, the index of the matching bracket */
        uint32_t last; /* for a SENTENCE or RAW token, the index of the last token that it covers */
    };
    uint8_t kind;  /* the token kind assigned by the lexer */
    uint8_t pkind; /* the token kind that the parser sees; set by layout */
    uint16_t flags;
} Token;

typedef enum CommentKind { COMMENT_LINE, COMMENT_DOC, COMMENT_DASH, COMMENT_BLOCK } CommentKind;
typedef struct Comment {
    uint32_t lo, hi;
    uint32_t next; /* index of the token after the comment */
    uint8_t kind;
    bool own_line; /* preceded only by whitespace on its line */
} Comment;

/* The tokens of one file, ending with T_EOF. Heap-allocated; free with tokens_free. */
typedef struct Tokens {
    SourceFile *file;
    const char *text; /* the text of the file, with malformed bytes replaced by spaces */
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

/* --- lexer.re: splits the file into tokens and comments. Words become NAME or reserved words.
   Invalid input is reported and skipped. Set `dedent_ends_text` for a file with unbalanced
   brackets: an exegesis then ends, with an error, before the first line that is not indented deeper
   than its opening line. */
void lex(Session *s, SourceFile *f, bool dedent_ends_text, Tokens *out);
/* Returns a double-quoted string literal with the same contents as a single-quoted one. `contents`
   holds the `len` bytes of source text between the single quotes. */
const char *double_quoted(Arena *a, const char *contents, size_t len);

/* --- brackets.c: matches the brackets (Token.match). If they are unbalanced, infers from
   indentation and keywords which bracket is missing or extra, reports it, and inserts or drops
   it. */
void brackets(Session *s, Tokens *t);

/* --- layout.c: applies the newline rules of docs/dol/reference/language.md, classifies each '{',
   and recognises contextual keywords. Sets Token.pkind and Token.flags. Brackets must be
   balanced. */
void layout(Session *s, Tokens *t, bool expression);

/* Whether the word looks like a type name: it is capitalized or a built-in type such as `u64`. */
bool layout_is_type_name(const Token *t);

struct SourceUnit;
/* --- parse_tokens.c: like parse_file, but also sets TF_ANGLE and TF_TYPE and returns the tokens in
 *out, for the formatter. */
struct SourceUnit *parse_tokens(Session *s, SourceFile *f, Tokens *out);

#endif
