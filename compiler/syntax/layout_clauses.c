/* Decides whether a line that starts with `requires` is a function's precondition or an ontology
   sentence. For example, after a trait method without a body, the line `requires
   identity.authentication` could be either. */
#include "syntax/brackets.h"
#include "syntax/layout.h"

enum { MAX_LOOK_TOKENS = 1024 }; /* limits lookahead, so that the layout pass takes linear time */

/* Whether the line at `i` has a token that cannot occur in a sentence. A sentence consists of
   words, dots and commas. */
static bool has_expression_token(const Layout *l, uint32_t i)
{
    for (const Token *t = &l->tok[i + 1]; !(t->flags & TF_NEWLINE); t++) {
        if (t->kind == T_EOF || t->kind == T_RBRACE || t->kind == T_SEMI)
            break;
        if (t->kind == T_THIS || !(is_word(t) || t->kind == T_DOT || t->kind == T_COMMA))
            return true;
    }
    return false;
}

/* Whether the word at `i` is the name of a parameter of the current function. */
static bool is_parameter(const Layout *l, uint32_t i)
{
    const Token *t = l->tok;
    for (uint32_t j = i; j-- > 0 && i - j < MAX_LOOK_TOKENS && !(t[j].flags & TF_ITEM);)
        if (is_word(&t[j]) && t[j].sym == t[i].sym &&
            (t[j + 1].kind == T_COLON || t[j].sym->keyword == T_K_SELF))
            return true;
    return false;
}

/* Whether a body or an `ensures` clause follows the `requires` lines that begin at `i`. */
static bool function_continues(const Layout *l, uint32_t i)
{
    const Token *t = l->tok;
    for (uint32_t j = i + 1, n = 0; t[j].kind != T_EOF && n < MAX_LOOK_TOKENS; j++, n++) {
        uint32_t k = layout_keyword(l, j);
        if (t[j].kind == T_LBRACE || (k == T_K_ENSURES && t[j + 1].kind != T_COLON))
            return true;
        bool continues = k == T_K_REQUIRES || k == T_K_WHERE ||
                         (token_class[t[j].kind] & TC_BEFORE) ||
                         (token_class[t[j - 1].kind] & TC_AFTER);
        if (is_closer(&t[j]) || t[j].kind == T_SEMI || ((t[j].flags & TF_NEWLINE) && !continues))
            return false;
        if (is_opener(&t[j]))
            j = t[j].match;
    }
    return false;
}

bool layout_starts_clause(const Layout *l, uint32_t i, const Frame *f)
{
    const Token *t = l->tok;
    uint32_t k = layout_keyword(l, i);
    if ((k != T_K_REQUIRES && k != T_K_ENSURES) || t[i + 1].kind == T_COLON)
        return false;
    if (k == T_K_ENSURES || f->kind == FRAME_DECLS || t[i + 1].kind != T_NAME)
        return true;
    uint32_t j = layout_dotted_end(l, i + 1);
    if ((t[j].kind == T_GE || t[j].kind == T_GT || t[j].kind == T_ASSIGN) &&
        t[j + 1].kind == T_VERSION)
        return false;
    return has_expression_token(l, i) || is_parameter(l, i + 1) || function_continues(l, i);
}
