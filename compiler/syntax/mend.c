/* Repairs files with unbalanced brackets. Indentation shows which bracket is missing or extra; in
   an unindented file, declaration keywords are used instead. Each repair is reported, and the
   bracket is either inserted as a virtual token or dropped. The line is marked so that the parser
   does not report the same mistake again. */
#include "syntax/brackets.h"

#include <stdlib.h>
#include <string.h>

enum { MAX_LOOK = 100 }; /* maximum number of open brackets searched for a match */

typedef struct Open {
    uint32_t token;
    uint32_t line;   /* index of the first token on the bracket's line */
    uint32_t indent; /* column of that token */
    uint32_t inner;  /* indentation of the bracket's contents; 0 until an indented line is seen */
    bool last_on_line;
} Open;

typedef struct Insert {
    uint32_t before; /* index of the token to insert before */
    uint32_t serial;
    uint8_t kind;
} Insert;

typedef struct Mend {
    Session *s;
    Tokens *t;
    Open *open;
    Insert *inserts;
    uint32_t len, cap;
    uint32_t insert_len, insert_cap;
    uint32_t line;   /* index of the first token of the current line */
    uint32_t column; /* column of that token */
    uint32_t start;  /* column of the first line of the current statement */
    bool indented;   /* whether the file is indented */
} Mend;

/* ---- lines ------------------------------------------------------------------------------ */

static uint32_t column_of(const Tokens *t, const Token *k)
{
    const char *p = token_at(t, k), *start = p;
    while (p > t->text && p[-1] != '\n')
        p--;
    return (uint32_t)(start - p);
}

static bool file_is_indented(const Tokens *t)
{
    uint32_t lines = 0, indented = 0;
    for (uint32_t i = 0; i < t->len; i++) {
        if (!(t->data[i].flags & TF_NEWLINE))
            continue;
        lines++;
        const char *p = token_at(t, &t->data[i]);
        indented += p > t->text && (p[-1] == ' ' || p[-1] == '\t');
    }
    return indented * 4 > lines;
}

static bool last_on_line(const Tokens *t, uint32_t i)
{
    return (t->data[i + 1].flags & TF_NEWLINE) || t->data[i + 1].kind == T_EOF;
}

static bool brace_on_line(const Token *k)
{
    while (k->kind != T_EOF && !(k->flags & TF_NEWLINE) && k->kind != T_LBRACE)
        k++;
    return k->kind == T_LBRACE;
}

bool begins_type(const Token *k)
{
    switch (token_keyword(k)) {
    case T_K_GENE:
    case T_K_GEN:
    case T_K_TRAIT:
    case T_K_SYSTEM:
    case T_K_EVOLVES:
    case T_K_EVO: return k[1].kind == T_NAME && !(k[1].flags & TF_NEWLINE) && brace_on_line(k + 2);
    default: return false;
    }
}

/* ---- repairs ---------------------------------------------------------------------------- */

static void insert(Mend *m, uint32_t before, TokenKind kind)
{
    if (m->insert_len == m->insert_cap) {
        m->insert_cap = m->insert_cap ? m->insert_cap * 2 : 16;
        m->inserts = realloc(m->inserts, m->insert_cap * sizeof *m->inserts);
        if (!m->inserts)
            abort();
    }
    m->inserts[m->insert_len] = (Insert){before, m->insert_len, (uint8_t)kind};
    m->insert_len++;
}

static void mark(Mend *m, uint32_t i)
{
    if (i < m->t->len)
        m->t->data[i].flags |= TF_REPAIRED;
    m->t->repaired = true;
}

/* Closes the innermost open bracket before token i. */
static void close_before(Mend *m, uint32_t i, bool report)
{
    Token *data = m->t->data;
    Open o = m->open[--m->len];
    TokenKind kind = closer_of(data[o.token].kind);
    insert(m, i, kind);
    if (!report || (i && data[i - 1].kind == T_BAD))
        return;
    uint32_t end = i ? data[i - 1].hi : data[0].lo;
    bool far = i > o.token + 1;
    Diag *d = diag_add(m->s->diags, DIAG_UNCLOSED,
                       far ? (Span){end, end} : token_span(&data[o.token]), token_text(kind));
    if (far)
        diag_peer(m->s->diags, d, token_span(&data[o.token]), "it closes this %s",
                  token_text((TokenKind)data[o.token].kind));
    diag_fix(m->s->diags, d, FIX_MAYBE, (Span){end, end},
             kind == T_RPAREN     ? ")"
             : kind == T_RBRACKET ? "]"
             : kind == T_RBRACE   ? "\n}"
                                  : " |]",
             "insert %s", token_text(kind));
    mark(m, i ? i - 1 : 0);
    mark(m, i);
    mark(m, o.token);
}

static void drop(Mend *m, uint32_t i)
{
    Token *k = &m->t->data[i];
    diag_add(m->s->diags, DIAG_UNOPENED, token_span(k), token_text((TokenKind)k->kind));
    k->flags |= TF_SKIP;
    k->kind = k->pkind = T_BAD;
    mark(m, i);
    if (i)
        mark(m, i - 1);
}

/* ---- errors inferred from indentation --------------------------------------------------- */

/* Whether the indentation of the line of token `i` implies that bracket `o` should have been closed
   before that line. */
static bool ended_above(const Mend *m, const Open *o, uint32_t i)
{
    const Token *k = &m->t->data[i];
    bool brace = m->t->data[o->token].kind == T_LBRACE;
    if (o->inner && !brace && m->column < o->inner)
        return true;
    bool clause = token_keyword(k) == T_K_REQUIRES || token_keyword(k) == T_K_ENSURES;
    if (clause && m->t->data[o->token].kind == T_LPAREN && m->t->data[o->line].kind == T_FUN)
        return true; /* a clause cannot be inside the parameter list, so ')' is missing */
    if (m->column > o->indent)
        return false;
    bool continues = (token_class[k->kind] & TC_BEFORE) && k->kind != T_ELSE;
    return o->inner || !continues;
}

/* Handles the first token `i` of a line. If the line's indentation shows that some open brackets
   should already have been closed, reports them and closes them. */
static void dedent(Mend *m, uint32_t i)
{
    if (is_closer(&m->t->data[i]))
        return;
    while (m->len && ended_above(m, &m->open[m->len - 1], i))
        close_before(m, i, true);
    Open *top = m->len ? &m->open[m->len - 1] : NULL;
    if (top && !top->inner && m->column > top->indent)
        top->inner = m->column;
}

/* In a file without indentation, a line that begins a declaration closes all open brackets. */
static void declaration_line(Mend *m, uint32_t i)
{
    const Token *k = &m->t->data[i];
    bool head = token_keyword(k) == T_K_MODULE || token_keyword(k) == T_K_USE;
    if (!begins_type(k) && !(head && k[1].kind == T_NAME && !(k[1].flags & TF_NEWLINE)))
        return;
    bool report = true;
    while (m->len) {
        close_before(m, i, report);
        report = false;
    }
}

/* Handles the '{' at `i`. If that brace ends the header line of a construct, any '(' or '[' still
   open on the line is closed first. An example is the missing ')' in `fun f(a: T -> R {`. */
static void parens_before_body(Mend *m, uint32_t i)
{
    const Token *data = m->t->data;
    if (!last_on_line(m->t, i) || i == 0)
        return;
    switch (token_keyword(&data[m->line])) {
    case T_FUN:
    case T_IF:
    case T_FOR:
    case T_WHILE:
    case T_MATCH:
    case T_K_IS:
    case T_K_PROVIDES:
    case T_K_LAW:
    case T_K_PUB: break;
    default: return;
    }
    if (data[i - 1].kind == T_BAR || data[i - 1].kind == T_OROR || data[i - 1].kind == T_FATARROW)
        return;
    while (m->len && data[m->open[m->len - 1].token].kind != T_LBRACE &&
           m->open[m->len - 1].token >= m->line)
        close_before(m, i, true);
}

/* Handles an unmatched closing bracket at the start of a line. Inserts the missing opening bracket
   at the end of the nearest earlier line with the same indentation. Returns false if there is no
   such line. */
static bool lost_opener(Mend *m, uint32_t i)
{
    Token *data = m->t->data;
    uint32_t floor = m->len ? m->open[m->len - 1].token + 1 : 0;
    for (uint32_t j = i; j-- > floor;) {
        if (!(data[j].flags & TF_NEWLINE))
            continue;
        uint32_t column = column_of(m->t, &data[j]);
        if (column > m->column)
            continue;
        if (column < m->column)
            return false;
        uint32_t next = j + 1;
        while (!(data[next].flags & TF_NEWLINE))
            next++;
        if (next >= i)
            return false;
        TokenKind kind = opener_of(data[i].kind);
        insert(m, next, kind);
        uint32_t end = data[next - 1].hi;
        Diag *d = diag_add(m->s->diags, DIAG_UNCLOSED, (Span){end, end}, token_text(kind));
        diag_peer(m->s->diags, d, token_span(&data[i]), "this %s closes it",
                  token_text((TokenKind)data[i].kind));
        diag_fix(m->s->diags, d, FIX_MAYBE, (Span){end, end},
                 kind == T_LBRACE   ? " {"
                 : kind == T_LPAREN ? "("
                                    : "[",
                 "insert %s", token_text(kind));
        mark(m, next - 1);
        mark(m, next);
        return true;
    }
    return false;
}

/* Whether the closing bracket at `i` can be paired with some open bracket, not necessarily the
   innermost one.

   Pairing a ')' or ']' across an unclosed '{' is allowed only under two conditions. The '{' must be
   on the same line as the opening bracket. The closing bracket must either be on that line too, or
   start a line with the same indentation. */
static bool some_open(const Mend *m, uint32_t i)
{
    const Token *data = m->t->data;
    TokenKind closer = (TokenKind)data[i].kind;
    uint32_t brace_line = UINT32_MAX, outermost = m->len > MAX_LOOK ? m->len - MAX_LOOK : 0;
    for (uint32_t n = m->len; n-- > outermost;) {
        const Open *o = &m->open[n];
        if (closer_of(data[o->token].kind) == closer) {
            if (brace_line == UINT32_MAX)
                return true;
            bool same_line = o->line == m->line;
            bool aligned = m->indented && (data[i].flags & TF_NEWLINE) && o->indent == m->column;
            return brace_line == o->line && (same_line || aligned);
        }
        if (data[o->token].kind == T_LBRACE && closer != T_RBRACE && brace_line == UINT32_MAX)
            brace_line = o->line;
    }
    return false;
}

static bool brace_open_at(const Mend *m, uint32_t indent)
{
    uint32_t outermost = m->len > MAX_LOOK ? m->len - MAX_LOOK : 0;
    for (uint32_t n = m->len; n-- > outermost;)
        if (m->open[n].indent == indent && m->t->data[m->open[n].token].kind == T_LBRACE)
            return true;
    return false;
}

/* Whether a '}' in the middle of a line should be treated as stray. It is stray if the innermost
   open '{' begins a multi-line body, because the '}' of such a body is normally the first token on
   its line. */
static bool is_stray_brace(const Mend *m)
{
    uint32_t outermost = m->len > MAX_LOOK ? m->len - MAX_LOOK : 0;
    for (uint32_t n = m->len; n-- > outermost;) {
        const Open *o = &m->open[n];
        if (m->t->data[o->token].kind == T_LBRACE)
            return o->inner && o->last_on_line;
    }
    return false;
}

/* Handles a closing bracket at the start of a line in an indented file. Returns true if the bracket
   needs no further handling. */
static bool close_at_line_start(Mend *m, uint32_t i)
{
    TokenKind kind = (TokenKind)m->t->data[i].kind;
    const Open *top = m->len ? &m->open[m->len - 1] : NULL;
    if ((!top || top->indent < m->column) && lost_opener(m, i))
        return true;
    if (kind == T_RBRACE && brace_open_at(m, m->column))
        while (m->open[m->len - 1].indent != m->column ||
               m->t->data[m->open[m->len - 1].token].kind != T_LBRACE)
            close_before(m, i, true);
    return false;
}

static void close_token(Mend *m, uint32_t i)
{
    Token *data = m->t->data;
    TokenKind kind = (TokenKind)data[i].kind;
    if (m->indented && (data[i].flags & TF_NEWLINE)) {
        if (close_at_line_start(m, i))
            return;
    } else if (kind == T_RBRACE && m->indented && is_stray_brace(m)) {
        drop(m, i);
        return;
    }
    if (!some_open(m, i)) {
        drop(m, i);
        return;
    }
    while (closer_of(data[m->open[m->len - 1].token].kind) != kind)
        close_before(m, i, true);
    m->len--;
}

static void open_token(Mend *m, uint32_t i)
{
    if (m->t->data[i].kind == T_LBRACE)
        parens_before_body(m, i);
    if (m->len == m->cap) {
        m->cap = m->cap ? m->cap * 2 : 64;
        m->open = realloc(m->open, m->cap * sizeof *m->open);
        if (!m->open)
            abort();
    }
    /* If the '{' ends a condition that spans several lines, measure the body's indentation from the
       first line of the statement rather than from the current line. */
    bool body = m->t->data[i].kind == T_LBRACE && last_on_line(m->t, i);
    m->open[m->len++] = (Open){i, m->line, body ? m->start : m->column, 0, last_on_line(m->t, i)};
}

static void find(Mend *m)
{
    Tokens *t = m->t;
    for (uint32_t i = 0; i + 1 < t->len; i++) {
        Token *k = &t->data[i];
        if (k->flags & TF_NEWLINE) {
            m->line = i;
            m->column = column_of(t, k);
            bool continues = i && (token_class[k[-1].kind] & TC_AFTER) && k[-1].kind != T_COMMA &&
                             !is_opener(&k[-1]);
            m->start = continues ? m->start : m->column;
            if (m->indented)
                dedent(m, i);
            else
                declaration_line(m, i);
        }
        if (is_opener(k))
            open_token(m, i);
        else if (is_closer(k))
            close_token(m, i);
    }
    bool report = true;
    /* Close the brackets that are still open at the end of the file. In an unindented file, report
     * only the innermost, because a single missing bracket makes all the outer ones look unclosed
     * too. */
    while (m->len) {
        close_before(m, t->len - 1, report);
        report = m->indented;
    }
}

/* ---- rebuilding the token array --------------------------------------------------------- */

static int insert_cmp(const void *a, const void *b)
{
    const Insert *x = a, *y = b;
    if (x->before != y->before)
        return x->before < y->before ? -1 : 1;
    return x->serial < y->serial ? -1 : 1;
}

static void rebuild(Mend *m)
{
    Tokens *t = m->t;
    if (!m->insert_len)
        return;
    qsort(m->inserts, m->insert_len, sizeof *m->inserts, insert_cmp);
    uint32_t cap = t->len + m->insert_len, n = 0, next = 0, c = 0;
    Token *data = malloc(cap * sizeof *data);
    if (!data)
        abort();
    for (uint32_t i = 0; i < t->len; i++) {
        for (; next < m->insert_len && m->inserts[next].before == i; next++) {
            uint32_t at = i ? t->data[i - 1].hi : t->data[i].lo;
            data[n++] = (Token){.lo = at,
                                .hi = at,
                                .kind = m->inserts[next].kind,
                                .pkind = m->inserts[next].kind,
                                .flags = TF_VIRTUAL | TF_BLANK | TF_REPAIRED};
        }
        for (; c < t->comment_len && t->comments[c].next == i; c++)
            t->comments[c].next = n;
        data[n++] = t->data[i];
    }
    free(t->data);
    t->data = data;
    t->len = t->cap = n;
}

void mend(Session *s, Tokens *t)
{
    Mend m = {.s = s, .t = t, .indented = file_is_indented(t)};
    find(&m);
    rebuild(&m);
    free(m.open);
    free(m.inserts);
}
