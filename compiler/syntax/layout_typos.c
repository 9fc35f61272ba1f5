/* Recognises misspelt keywords. A word is treated as a typo only where it cannot be an ordinary
   name: either another word follows it directly, or the following tokens have the syntax that the
   keyword requires. */
#include "source/elsewhere.h"
#include "syntax/layout.h"

#include <string.h>

static const Token *at(const Layout *l, uint32_t i)
{
    return &l->tok[i];
}

static bool same_line_word(const Layout *l, uint32_t i)
{
    return is_word(at(l, i)) && !(at(l, i)->flags & TF_NEWLINE);
}

/* Whether token `i` can begin an operand and is on the same line as the preceding word. If so, that
   word cannot be a variable, because two operands in a row are a syntax error. */
static bool same_line_operand(const Layout *l, uint32_t i)
{
    const Token *t = at(l, i);
    if (!(token_class[t->kind] & (TC_OPERAND | TC_WORD)) || (t->flags & TF_NEWLINE))
        return false;
    switch (t->kind) {
    case T_NAME:
    case T_INT:
    case T_FLOAT:
    case T_STRING:
    case T_CHAR:
    case T_THIS:
    case T_TRUE:
    case T_FALSE:
    case T_NOT:
    case T_MUT: return true;
    default: return false;
    }
}

/* Reclassifies token `i` as `keyword`. */
static void assume(Layout *l, uint32_t i, const char *keyword)
{
    Token *t = &l->tok[i];
    uint16_t k = intern_z(l->s->names, keyword)->keyword;
    l->assumed_at = i;
    l->assumed = k;
    if (token_class[k] & TC_WORD)
        t->kind = t->pkind = (uint8_t)k;
}

static bool take(Layout *l, uint32_t i, const char *keyword, const char *expected)
{
    Token *t = &l->tok[i];
    Diag *d = diag_add(l->s->diags, DIAG_SYNTAX, token_span(t), expected,
                       arena_printf(l->s->arena, "'%s'", t->sym->text));
    diag_fix(l->s->diags, d, FIX_MAYBE, token_span(t), keyword, "did you mean '%s'?", keyword);
    assume(l, i, keyword);
    return true;
}

/* Reports token `i` as a keyword from another language, and treats it as the DOL equivalent given
   by `row`. If the replacement has two words, the diagnostic and its fix also cover the next
   token. */
static bool take_elsewhere(Layout *l, uint32_t i, const Elsewhere *row)
{
    size_t keyword = strcspn(row->instead, " ");
    Span at_words = token_span(at(l, i));
    if (row->instead[keyword])
        at_words = span_join(at_words, token_span(at(l, i + 1)));
    Diag *d = diag_add(l->s->diags, DIAG_ELSEWHERE, at_words, row->message);
    diag_fix(l->s->diags, d, FIX_MAYBE, at_words, row->instead, "write `%s`", row->instead);
    assume(l, i, arena_strndup(l->s->arena, row->instead, keyword));
    return true;
}

/* If token `i` is a keyword that introduces a member in another language, returns its row of
   elsewhere.def. Otherwise returns NULL. A row that matches two words, such as `fn new`, takes
   precedence over a row for the keyword alone, such as `fn`. */
static const Elsewhere *member_elsewhere(const Layout *l, uint32_t i)
{
    const char *word = at(l, i)->sym->text;
    const Elsewhere *row = elsewhere_word(NULL, ELSEWHERE_MEMBER, word);
    if (!row)
        return NULL;
    const char *named = arena_printf(l->s->arena, "%s %s", word, at(l, i + 1)->sym->text);
    const Elsewhere *with_name = elsewhere_word(NULL, ELSEWHERE_MEMBER, named);
    return with_name ? with_name : row;
}

#define NEAR(l, i, words) \
    did_you_mean(at((l), (i))->sym->text, words, sizeof(words) / sizeof *(words))

bool layout_typo_of_declaration(Layout *l, uint32_t i)
{
    static const char *const words[] = {"module",  "use", "gene",  "trait", "system", "constraint",
                                        "evolves", "fun", "const", "impl",  "enum"};
    if (!same_line_word(l, i + 1))
        return false;
    const Elsewhere *row = elsewhere_word(NULL, ELSEWHERE_DECLARATION, at(l, i)->sym->text);
    if (row)
        return take_elsewhere(l, i, row);
    if (at(l, i)->sym->keyword)
        return false;
    const char *near = NEAR(l, i, words);
    return near && take(l, i, near, "a declaration");
}

/* Whether the tokens after the word at `i` have the form that a member introduced by `keyword`
   requires: `name:`, `name {` or `name(`. */
static bool fits_member(const Layout *l, uint32_t i, const char *keyword)
{
    uint8_t next = at(l, layout_dotted_end(l, i + 1))->kind;
    if (strcmp(keyword, "has") == 0 || strcmp(keyword, "state") == 0 ||
        strcmp(keyword, "const") == 0)
        return next == T_COLON;
    if (strcmp(keyword, "constraint") == 0 || strcmp(keyword, "impl") == 0)
        return next == T_LBRACE;
    return next == T_LPAREN || next == T_LT;
}

bool layout_typo_of_member(Layout *l, uint32_t i)
{
    static const char *const words[] = {"has", "state", "constraint", "provides",
                                        "fun", "law",   "impl",       "const"};
    /* A real keyword is not a typo, except for `invariant`. DOL uses that word only in loops, so at
       the start of a member it is probably meant as `constraint`. */
    uint32_t keyword = at(l, i)->sym->keyword;
    if ((keyword && keyword != T_K_INVARIANT) || !same_line_word(l, i + 1))
        return false;
    const Elsewhere *row = member_elsewhere(l, i);
    if (row && fits_member(l, i, row->instead))
        return take_elsewhere(l, i, row);
    const char *near = NEAR(l, i, words);
    return near && fits_member(l, i, near) && take(l, i, near, "a member");
}

bool layout_typo_of_statement(Layout *l, uint32_t i)
{
    static const char *const words[] = {"if",     "match", "for", "while",
                                        "return", "let",   "var", "const"};
    if (at(l, i)->sym->keyword || !same_line_operand(l, i + 1))
        return false;
    const char *near = NEAR(l, i, words);
    return near && take(l, i, near, "a statement");
}

bool layout_typo_of_operand(Layout *l, uint32_t i)
{
    static const char *const words[] = {"if", "match", "not", "forall", "exists"};
    if (!same_line_operand(l, i + 1) || at(l, i)->sym->keyword || l->depth < 2)
        return false;
    switch (at(l, l->prev)->pkind) { /* tokens after which an expression must begin */
    case T_ASSIGN:
    case T_FATARROW:
    case T_RETURN:
    case T_AND:
    case T_OR:
    case T_IMPLIES:
    case T_QCOLON:
    case T_NOT: break;
    default: return false;
    }
    const char *near = NEAR(l, i, words);
    return near && take(l, i, near, "an expression");
}

bool layout_typo_of_else(Layout *l, uint32_t i)
{
    static const char *const words[] = {"else"};
    const Token *t = at(l, i);
    if (t->sym->keyword || t->flags & TF_NEWLINE || (t[1].kind != T_IF && t[1].kind != T_LBRACE))
        return false;
    const char *near = NEAR(l, i, words);
    return near && take(l, i, near, "'else'");
}
