/* Detects syntax errors caused by writing another language's syntax, by matching the patterns of
   source/elsewhere.def against the tokens around the error. */
#include "source/elsewhere.h"
#include "syntax/brackets.h"
#include "syntax/parse.h"

#include <string.h>

enum {
    MAX_LOOK = 1000, /* number of tokens examined before an error */
    MAX_PIECES = 8
};

typedef struct Piece { /* one element of a pattern */
    const char *text;
    size_t len;
    bool here;  /* marked with '^': must match the token that the parser rejected */
    Span found; /* the matched tokens; lo is 0 if there are none */
} Piece;

typedef struct Pattern {
    Piece pieces[MAX_PIECES];
    uint32_t len, here;
    /* if false, no piece has a '^' and matching starts at the beginning of the item */
    bool anchored;
} Pattern;

static Pattern split(const char *text)
{
    Pattern p = {0};
    while (*text && p.len < MAX_PIECES) {
        Piece *piece = &p.pieces[p.len];
        piece->here = *text == '^' && text[1] && text[1] != ' ';
        text += piece->here;
        piece->text = text;
        piece->len = strcspn(text, " ");
        text += piece->len;
        text += strspn(text, " ");
        if (piece->here) {
            p.anchored = true;
            p.here = p.len;
        }
        p.len++;
    }
    return p;
}

static bool says(const Piece *piece, const char *text)
{
    return piece->len == strlen(text) && memcmp(piece->text, text, piece->len) == 0;
}

/* ---- matching one piece -------------------------------------------------------------------- */

static bool is_group(const Piece *piece)
{
    return says(piece, "(…)") || says(piece, "[…]");
}

/* Whether the piece is a capture that `$1`, `$2`, … can refer to. */
static bool is_captured(const Piece *piece)
{
    return says(piece, "NAME") || says(piece, "TYPE") || says(piece, "VALUE") ||
           says(piece, "FOREIGN") || is_group(piece);
}

static bool is_modifier(const Token *t)
{
    static const char *const words[] = {"private", "protected", "public", "final"};
    for (size_t i = 0; i < sizeof words / sizeof *words; i++)
        if (t->kind == T_NAME && strcmp(t->sym->text, words[i]) == 0)
            return true;
    return false;
}

static bool fits_token(const Parser *p, const Piece *piece, const Token *t)
{
    if (says(piece, "NAME"))
        return t->kind == T_NAME;
    if (says(piece, "TYPE"))
        return layout_is_type_name(t);
    if (says(piece, "FOREIGN"))
        return t->kind == T_NAME && !layout_is_type_name(t) &&
               elsewhere_word(NULL, ELSEWHERE_TYPE, t->sym->text);
    if (says(piece, "STRING"))
        return t->kind == T_STRING;
    if (says(piece, "MODIFIER"))
        return is_modifier(t);
    if (says(piece, "NUMBER"))
        return t->kind == T_INT;
    if (says(piece, "VALUE"))
        return (token_class[t->kind] & TC_OPERAND) && !is_closer(t) && t->kind != T_QUESTION;
    return t->hi - t->lo == piece->len &&
           memcmp(token_at(&p->tokens, t), piece->text, piece->len) == 0;
}

/* Matches the piece against the tokens starting at *i, and advances *i past them. */
static bool forwards(const Parser *p, Piece *piece, uint32_t *i)
{
    const Token *t = &p->tokens.data[*i];
    if (says(piece, "START"))
        return (t->flags & TF_ITEM) != 0;
    if (says(piece, "END"))
        return t->kind == T_EOF || (t->flags & TF_NEWLINE);
    if (t->kind == T_EOF)
        return false;
    if (is_group(piece)) {
        if (t->kind != (piece->text[0] == '(' ? T_LPAREN : T_LBRACKET))
            return false;
        piece->found = (Span){t->lo, p->tokens.data[t->match].hi};
        *i = t->match + 1;
        return true;
    }
    piece->found = token_span(t);
    ++*i;
    return fits_token(p, piece, t);
}

/* Matches the piece against the tokens before *i, and moves *i back to the first of them. */
static bool backwards(const Parser *p, Piece *piece, uint32_t *i)
{
    if (says(piece, "START"))
        return (p->tokens.data[*i].flags & TF_ITEM) != 0;
    if (*i == 0)
        return false;
    const Token *t = &p->tokens.data[--*i];
    if (is_group(piece)) {
        if (t->kind != (piece->text[0] == '(' ? T_RPAREN : T_RBRACKET))
            return false;
        *i = t->match;
        piece->found = (Span){p->tokens.data[t->match].lo, t->hi};
        return true;
    }
    piece->found = token_span(t);
    return fits_token(p, piece, t);
}

/* ---- matching a pattern -------------------------------------------------------------------- */

static uint32_t start_of_item(const Parser *p, TokenKind found)
{
    uint32_t i = p->current - (found == T_NL && p->current > 0);
    uint32_t first = i > MAX_LOOK ? i - MAX_LOOK : 0;
    while (i > first && !(p->tokens.data[i].flags & TF_ITEM))
        i--;
    return i;
}

/* Whether the pattern matches the tokens around the syntax error. `found` is the kind of the
   unexpected token. Note that if it is a newline, p->current already refers to the first token of
   the next line. */
static bool fits(const Parser *p, Pattern *pattern, TokenKind found)
{
    uint32_t i = pattern->anchored ? p->current : start_of_item(p, found);
    for (uint32_t k = pattern->here; k < pattern->len; k++)
        if (!forwards(p, &pattern->pieces[k], &i))
            return false;
    i = p->current;
    for (uint32_t k = pattern->here; k-- > 0;)
        if (!backwards(p, &pattern->pieces[k], &i))
            return false;
    return true;
}

/* Returns the kind of bracket that contains the error. */
static ElsewherePlace place_of(const Parser *p)
{
    const Token *data = p->tokens.data;
    uint32_t first = p->current > MAX_LOOK ? p->current - MAX_LOOK : 0, i = p->current;
    while (i > first && !is_opener(&data[--i]))
        if (is_closer(&data[i]))
            i = data[i].match;
    if (i == first && (!is_opener(&data[i]) || i == p->current))
        return ELSEWHERE_FILE;
    switch (data[i].pkind) {
    case T_LB_BODY:
    case T_LB_ENUM: return ELSEWHERE_BODY;
    case T_LB_ARMS: return ELSEWHERE_ARMS;
    case T_LB_RECORD:
    case T_LB_MAP: return ELSEWHERE_RECORD;
    case T_LBRACKET: return ELSEWHERE_SQUARE;
    case T_LPAREN: {
        bool named = i > 0 && data[i - 1].kind == T_NAME && !(data[i].flags & TF_BLANK);
        TokenKind word = named && i > 1 ? (TokenKind)data[i - 2].pkind : T_EOF;
        bool declares = word == T_FUN || word == T_K_IS || word == T_K_PROVIDES || word == T_K_LAW;
        return declares ? ELSEWHERE_PARAMS : named ? ELSEWHERE_CALL : ELSEWHERE_ROUND;
    }
    default: return ELSEWHERE_BLOCK;
    }
}

static Span covered(const Pattern *pattern, bool groups)
{
    Span all = {0, 0};
    for (uint32_t i = 0; i < pattern->len; i++)
        if (pattern->pieces[i].found.lo && (groups || !is_group(&pattern->pieces[i])))
            all = span_join(all, pattern->pieces[i].found);
    return all;
}

/* Writes a type, translating the type names of other languages to DOL. Capitalized names are left
   alone, because the program may declare them. */
static void put_type(const Parser *p, Out *o, const char *text, size_t len)
{
    static const char letters[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_0123456789";
    const char *type = arena_strndup(p->arena, text, len);
    while (*type) {
        size_t n = strspn(type, letters);
        const Elsewhere *row = NULL;
        if (*type >= 'a' && *type <= 'z')
            row = elsewhere_word(NULL, ELSEWHERE_TYPE, arena_strndup(p->arena, type, n));
        n = n ? n : 1;
        if (row && row->instead)
            out_bytes(o, row->instead, strlen(row->instead));
        else
            out_bytes(o, type, n);
        type += n;
    }
}

/* Returns `instead` with `$1`, `$2`, … replaced by the captured text. */
static const char *filled_in(const Parser *p, const Pattern *pattern, const char *instead)
{
    Span captured[MAX_PIECES + 1] = {{0, 0}};
    uint32_t n = 0;
    for (uint32_t i = 0; i < pattern->len; i++)
        if (is_captured(&pattern->pieces[i])) {
            Span at = pattern->pieces[i].found;
            bool group = is_group(&pattern->pieces[i]);
            captured[++n] = (Span){at.lo + group, at.hi - group};
        }
    Out o = {.arena = p->arena};
    for (const char *c = instead; *c; c++) {
        if (*c != '$' && *c != '%') {
            out_char(&o, *c);
            continue;
        }
        bool is_type = *c == '%';
        Span at = captured[*++c - '0'];
        const char *text = p->tokens.text + (at.lo - p->file->base);
        if (is_type)
            put_type(p, &o, text, at.hi - at.lo);
        else
            out_bytes(&o, text, at.hi - at.lo);
    }
    return o.data;
}

static bool on_one_line(const Parser *p, uint32_t from, uint32_t to)
{
    for (uint32_t i = from + 1; i <= to; i++)
        if ((p->tokens.data[i].flags & TF_NEWLINE) || i - from > MAX_LOOK)
            return false;
    return true;
}

bool parse_report_elsewhere(Parser *p, TokenKind found)
{
    ElsewherePlace place = place_of(p);
    for (const Elsewhere *row = NULL; (row = elsewhere_next(row));) {
        if (!(row->where & place))
            continue;
        Pattern pattern = split(row->written);
        if ((found == T_NL && pattern.anchored) || !fits(p, &pattern, found))
            continue;
        Diag *d = diag_add(p->s->diags, DIAG_ELSEWHERE, covered(&pattern, false), row->message);
        if (row->instead)
            diag_fix(p->s->diags, d, FIX_MAYBE, covered(&pattern, true),
                     filled_in(p, &pattern, row->instead), "write it like this");
        p->elsewhere = p->current;
        return true;
    }
    return p->elsewhere && on_one_line(p, p->elsewhere, p->current);
}
