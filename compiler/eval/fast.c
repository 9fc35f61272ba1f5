/* Passes long-running calls to a faster executor (EvalFast), exchanging values as JSON. */
#include "eval/fast.h"

#include "eval/json.h"
#include "hir/json_type.h"

static bool can_exchange(Eval *ev, const HFunc *f)
{
    bool lossless = json_is_lossless(ev->tables, f->result);
    for (uint32_t i = 0; i < f->nparams; i++)
        lossless = lossless && json_is_lossless(ev->tables, f->locals.data[i]->type);
    return lossless;
}

/* Writes the arguments as a JSON array. */
static bool write_args(Eval *ev, const EvalValue *args, uint32_t n, Out *text)
{
    bool good = true;
    out_char(text, '[');
    for (uint32_t i = 0; good && i < n; i++) {
        out_str(text, i ? "," : "");
        good = eval_json(text, ev, args[i]);
    }
    out_char(text, ']');
    return good;
}

typedef struct Parsing {
    Arena *arena;
    const Out *text;
    const JsonValue *json;
} Parsing;

static void parse(Eval *ev, void *arg)
{
    Parsing *p = arg;
    JsonError syntax;
    (void)ev;
    p->json = json_parse(p->arena, p->text->data, p->text->len, EVAL_JSON_NESTING + 1, &syntax);
}

/* Parses the executor's JSON output into *result and the `mut` arguments. Returns false, with all
   arguments unchanged, if a value cannot be read or memory runs out. */
static bool take_results(Eval *ev, const HFunc *f, const EvalValue *args, const Out *text,
                         EvalValue *result)
{
    EvalJsonErrors errors = {0};
    Parsing p = {ev_new_heap(ev, 0), text, NULL};
    EvalValue *changed = ARENA_ARRAY(p.arena, EvalValue, f->nparams);
    bool good = ev_protect(ev, parse, &p) && p.json &&
                eval_json_convert(ev, f->result, &p.json->items[0], text->data, result, &errors);
    for (uint32_t i = 0, next = 1; good && i < f->nparams; i++)
        if (f->locals.data[i]->kind == HL_REF)
            good = eval_json_convert(ev, args[i].type, &p.json->items[next++], text->data,
                                     &changed[i], &errors);
    for (uint32_t i = 0; good && i < f->nparams; i++)
        if (f->locals.data[i]->kind == HL_REF)
            ev_copy_words(args[i].words, changed[i].words, ev_words(ev, changed[i].type));
    arena_free(p.arena);
    return good;
}

EvalOutcome ev_call_fast(Eval *ev, HFunc *f, const EvalValue *args, EvalValue *result)
{
    const EvalFast *fast = &ev->fast;
    Out given = {0}, results = {0};
    EvalOutcome outcome = EVAL_CANNOT;
    if (can_exchange(ev, f) && write_args(ev, args, f->nparams, &given))
        outcome = fast->call(fast->user, f, &given, &results);
    if (outcome == EVAL_RETURNED && !take_results(ev, f, args, &results, result))
        outcome = EVAL_CANNOT;
    out_free(&given);
    out_free(&results);
    return outcome;
}
