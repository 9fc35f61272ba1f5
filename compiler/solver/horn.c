/* Passes constrained Horn clauses to the external solver, which searches for loop invariants. The
   Horn logic has neither uninterpreted functions nor nonlinear arithmetic, so each such term
   becomes a variable. This over-approximates the program, so an invariant of the clauses is also an
   invariant of the program. */
#include "solver/smtlib.h"

#include <string.h>

enum { MAX_CONSTANTS = 24, MAX_FORMULAS = 3000 };

typedef struct Writer {
    Formulas *f;
    Arena *arena;
    const HornSystem *system;
    /* For each predicate, the terms that do not change during its loop. They are passed to the
       predicate as extra arguments. */
    FormulaVec *constants;
    Out text;
    uint32_t formulas; /* written so far */
} Writer;

/* The subformulas of one clause. */
typedef struct Clause {
    Map seen;
    FormulaVec variables, definitions; /* operands precede the definitions that use them */
    FormulaVec lemmas;
    VEC(const HornAtom *) uses;
} Clause;

static bool is_variable(const Formula *a)
{
    bool divides = a->kind == F_DIV || a->kind == F_REM;
    return a->name || a->kind == F_MUL || (divides && !f_is_constant(a->operands[1]));
}

static void collect(Writer *w, Clause *c, const Formula *a);

static void collect_atom(Writer *w, Clause *c, const HornAtom *atom)
{
    const FormulaVec *constants = &w->constants[atom->predicate];
    for (uint32_t i = 0; i < atom->args.len; i++)
        collect(w, c, atom->args.data[i]);
    for (uint32_t i = 0; i < constants->len; i++)
        collect(w, c, constants->data[i]);
}

static void collect(Writer *w, Clause *c, const Formula *a)
{
    if (f_is_constant(a) || f_is_true(a) || f_is_false(a) || map_get(&c->seen, a->id))
        return;
    for (uint32_t i = 0; i < a->n && !is_variable(a); i++)
        collect(w, c, a->operands[i]);
    if (map_put(w->arena, &c->seen, a->id, c))
        return; /* `a` occurs in a lemma of one of its operands and was collected there */
    vec_push(w->arena, is_variable(a) ? &c->variables : &c->definitions, a);
    const Formula *lemma = f_lemmas(w->f, a);
    collect(w, c, lemma);
    if (!f_is_true(lemma))
        vec_push(w->arena, &c->lemmas, lemma);
    for (uint32_t i = 0; a->kind == F_BOOL_VAR && i < w->system->uses.len; i++) {
        if (w->system->uses.data[i].cond != a)
            continue;
        vec_push(w->arena, &c->uses, &w->system->uses.data[i]);
        collect_atom(w, c, &w->system->uses.data[i]);
    }
}

/* Chooses the terms that each invariant may depend on, besides the loop's variables. */
static void choose_constants(Writer *w, const Formula *query)
{
    const HornSystem *h = w->system;
    Clause all = {.seen = {0}};
    for (uint32_t i = 0; i < h->heads.len; i++)
        collect_atom(w, &all, &h->heads.data[i]);
    collect(w, &all, query);
    for (uint32_t i = 0; i < h->heads.len; i++)
        collect(w, &all, h->heads.data[i].cond);
    for (uint32_t p = 0; p < h->marks.len; p++) {
        for (uint32_t i = 0; i < all.variables.len && w->constants[p].len < MAX_CONSTANTS; i++) {
            const Formula *v = all.variables.data[i];
            if (f_is_number(v) && f_predates(w->f, v, h->marks.data[p]))
                vec_push(w->arena, &w->constants[p], v);
        }
    }
}

/* ---- writing clauses ------------------------------------------------------------------------- */

static void put_names(Out *o, const FormulaVec *all)
{
    for (uint32_t i = 0; i < all->len; i++) {
        out_char(o, ' ');
        smtlib_name(o, all->data[i]);
    }
}

/* Writes an application of an invariant. A dummy first argument is added, because SMT-LIB has no
   applications without arguments. */
static void put_atom(Writer *w, const HornAtom *atom)
{
    out_printf(&w->text, "(p%u 0", (unsigned)atom->predicate);
    put_names(&w->text, &atom->args);
    put_names(&w->text, &w->constants[atom->predicate]);
    out_char(&w->text, ')');
}

static void put_bound(Out *o, const char *relation, const Formula *v, Wide bound)
{
    out_printf(o, " (%s n%u ", relation, (unsigned)v->id);
    smtlib_number(o, bound);
    out_char(o, ')');
}

static bool has_conjunct(const Formula *a, const Formula *part)
{
    for (; a->kind == F_AND; a = a->operands[0])
        if (has_conjunct(a->operands[1], part))
            return true;
    return a == part;
}

static void put_premises(Writer *w, const Clause *c, const Formula *cond)
{
    Out *o = &w->text;
    out_str(o, "(and true ");
    smtlib_name(o, cond);
    put_names(o, &c->lemmas);
    for (uint32_t i = 0; i < c->variables.len; i++) {
        const Formula *v = c->variables.data[i];
        if (f_is_number(v) && v->low != WIDE_MIN)
            put_bound(o, ">=", v, v->low);
        if (f_is_number(v) && v->high != WIDE_MAX)
            put_bound(o, "<=", v, v->high);
    }
    for (uint32_t i = 0; i < c->uses.len; i++) {
        const HornAtom *use = c->uses.data[i];
        out_printf(o, has_conjunct(cond, use->cond) ? " (and n%u " : " (or (not n%u) ",
                   (unsigned)use->cond->id);
        put_atom(w, use);
        out_char(o, ')');
    }
    out_char(o, ')');
}

/* Writes the clause "`cond` implies `head`". If `head` is NULL, writes "`cond` implies false". */
static void put_clause(Writer *w, const Formula *cond, const HornAtom *head)
{
    Out *o = &w->text;
    Clause c = {.seen = {0}};
    collect(w, &c, cond);
    if (head)
        collect_atom(w, &c, head);
    w->formulas += c.seen.len;
    out_str(o, "(assert (forall ((unused Int)");
    for (uint32_t i = 0; i < c.variables.len; i++)
        out_printf(o, " (n%u %s)", (unsigned)c.variables.data[i]->id,
                   f_is_number(c.variables.data[i]) ? "Int" : "Bool");
    out_str(o, ")\n");
    for (uint32_t i = 0; i < c.definitions.len; i++) {
        out_printf(o, "(let ((n%u ", (unsigned)c.definitions.data[i]->id);
        smtlib_body(o, c.definitions.data[i]);
        out_str(o, "))\n");
    }
    out_str(o, "(=> ");
    put_premises(w, &c, cond);
    out_char(o, ' ');
    if (head)
        put_atom(w, head);
    else
        out_str(o, "false");
    for (uint32_t i = 0; i < c.definitions.len + 3; i++)
        out_char(o, ')');
    out_char(o, '\n');
}

static void declare(Writer *w, uint32_t predicate)
{
    const HornAtom *atom = w->system->heads.data;
    while (atom->predicate != predicate)
        atom++;
    out_printf(&w->text, "(declare-fun p%u (Int", (unsigned)predicate);
    for (uint32_t i = 0; i < atom->args.len + w->constants[predicate].len; i++)
        out_str(&w->text, " Int");
    out_str(&w->text, ") Bool)\n");
}

bool smt_refutes_by_invariants(Formulas *f, const HornSystem *h, const Formula *query,
                               const SmtOptions *o)
{
    Arena *a = arena_new(0, NULL, NULL);
    Writer w = {f, a, h, ARENA_ARRAY(a, FormulaVec, h->marks.len), {.arena = a}, 0};
    choose_constants(&w, query);
    out_printf(&w.text, "(set-logic HORN)\n(set-option :rlimit %llu)\n",
               (unsigned long long)o->steps);
    for (uint32_t i = 0; i < h->marks.len; i++)
        declare(&w, i);
    for (uint32_t i = 0; i < h->heads.len; i++)
        put_clause(&w, h->heads.data[i].cond, &h->heads.data[i]);
    put_clause(&w, query, NULL);
    out_str(&w.text, "(check-sat)\n(echo \"done\")\n");
    const char *why, *response = w.formulas <= MAX_FORMULAS ? smtlib_run(&w.text, o, &why) : NULL;
    /* Accept only this exact output. Anything else could include an error message about a clause
       that the solver skipped. */
    bool found = response && strcmp(response, "sat\ndone\n") == 0;
    arena_free(a);
    return found;
}
