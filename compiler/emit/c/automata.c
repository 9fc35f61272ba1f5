/* Emits the automata of regular expressions as static tables (see dol/match.h). */
#include "emit/c/c.h"

#include "regex/regex.h"

enum { BYTES_PER_LINE = 20 };

static const char *name_of(Cg *g, const CUnit *u, uint32_t index)
{
    return arena_printf(g->arena, "%s_pattern_%u", c_derived(g, u->cname, "data"), index + 1);
}

const char *c_automaton(Cg *g, CUnit *u, const HExpr *pattern)
{
    uint32_t i = 0;
    while (i < u->patterns.len && u->patterns.data[i]->str.regex != pattern->str.regex)
        i++;
    if (i == u->patterns.len)
        vec_push(g->arena, &u->patterns, pattern);
    return name_of(g, u, i);
}

void c_emit_automata(Cg *g, CUnit *u, CText *o)
{
    for (uint32_t i = 0; i < u->patterns.len; i++) {
        const HExpr *pattern = u->patterns.data[i];
        const Regex *r = pattern->str.regex;
        c_comment(o, arena_printf(g->arena, "/%.*s/u", (int)pattern->str.len, pattern->str.text),
                  0);
        c_printf(o, "static const uint8_t %s[] = {", name_of(g, u, i));
        for (uint32_t k = 0; k < r->table_size; k++)
            c_printf(o, k % BYTES_PER_LINE ? "%u," : "\n    %u,", (unsigned)r->table[k]);
        c_code(o, "\n};\n");
    }
}
