/* Reports errors in values as diagnostics. */
#include "data/data.h"

#include "eval/json.h"

#include <string.h>

enum { MAX_KEPT = 64 << 20 };

static const DiagCode codes[] = {
    [EVAL_JSON_SYNTAX] = DIAG_DATA_SYNTAX,   [EVAL_JSON_TYPE] = DIAG_DATA_TYPE,
    [EVAL_JSON_RANGE] = DIAG_DATA_RANGE,     [EVAL_JSON_UNKNOWN] = DIAG_DATA_UNKNOWN,
    [EVAL_JSON_MISSING] = DIAG_DATA_MISSING, [EVAL_JSON_TWICE] = DIAG_DATA_TWICE,
};

/* Adds the text to the session's sources and returns its base offset. Returns 0 if a limit is
   exceeded: errors in the text are then counted but have no location. */
static uint32_t base_of(const DataCheck *c, DataText *t)
{
    Session *s = c->session;
    if (t->source) {
        t->source->is_personal |= c->type->has_personal;
        return t->source->base;
    }
    if (diags_full(s->diags))
        return 0;
    if (*t->kept + t->len > MAX_KEPT) {
        diags_close(s->diags);
        return 0;
    }
    *t->kept += t->len;
    t->source = sources_add(&s->sources, t->path, arena_strndup(s->arena, t->text, t->len), t->len);
    if (!t->source) {
        diags_close(s->diags);
        return 0;
    }
    t->source->is_personal = c->type->has_personal;
    t->source->lines_before = t->lines_before;
    t->source->bytes_before = t->bytes_before;
    return t->source->base;
}

static uint32_t quoted_end(const DataText *t, uint32_t at)
{
    char quote = t->text[at++];
    while (at < t->len && t->text[at] != quote && t->text[at] != '\n')
        at += t->text[at] == '\\' && at + 1 < t->len ? 2 : 1;
    return at < t->len ? at + 1 : at;
}

/* Returns the span to underline for the JSON value at `offset`. It covers a scalar entirely, but
   only the opening bracket of an object or array. */
static Span extent(const DataCheck *c, DataText *t, uint32_t offset)
{
    uint32_t base = base_of(c, t), at = offset;
    if (!base)
        return (Span){0, 0};
    if (t->ends && map_get(t->ends, offset))
        at = (uint32_t)(uintptr_t)map_get(t->ends, offset);
    else if (at < t->len && (t->text[at] == '"' || t->text[at] == '\''))
        at = quoted_end(t, at);
    else if (at < t->len && strchr("{[", t->text[at]))
        at++;
    else
        while (at < t->len && !strchr(",]}#\r\n\t ", t->text[at]))
            at++;
    return (Span){base + offset, base + at};
}

void data_report_syntax(const DataCheck *c, DataText *t, const char *language, const JsonError *e)
{
    uint32_t base = base_of(c, t), at = base ? base + e->offset : 0;
    diag_add(c->session->diags, DIAG_DATA_SYNTAX, (Span){at, at + (e->offset < t->len)}, language,
             e->message);
}

/* Adds the note that says where in the value the error is, and the same for programs. `facts` holds
   a JSON object without its closing brace, and is freed. */
static void note_place(const DataCheck *c, Diag *d, const EvalJsonError *e, Out *facts)
{
    DiagBag *b = c->session->diags;
    const char *type = hir_type_spelled(c->session->arena, c->type);
    const char *at = e->pointer_len ? ", at " : "";
    if (*e->path)
        diag_note(b, d, "in `%s` of %s%s%s", e->path, type, at, e->pointer);
    else if (e->kind < EVAL_JSON_VIOLATION)
        diag_note(b, d, "in %s%s%s", type, at, e->pointer);
    out_str(facts, ",\"pointer\":");
    out_json_string(facts, e->pointer, e->pointer_len);
    out_char(facts, '}');
    diag_facts(b, d, facts->data);
    out_free(facts);
}

static void note_path(const DataCheck *c, Diag *d, const EvalJsonError *e)
{
    Out facts = {0};
    out_str(&facts, "{\"path\":");
    out_json_string(&facts, e->path, strlen(e->path));
    note_place(c, d, e, &facts);
}

/* ---- deserialization errors ---- */

static void report_error(const DataCheck *c, Span at, const EvalJsonError *e)
{
    DiagBag *b = c->session->diags;
    Diag *d = diag_add_any(b, codes[e->kind], at, e->message);
    note_path(c, d, e);
    for (uint32_t i = 0; i < e->notes.len; i++)
        diag_note(b, d, "%s", e->notes.data[i]);
}

/* ---- constraints that do not hold ---- */

static void note_values(DiagBag *b, Diag *d, const EvalViolation *v)
{
    Out all = {0};
    for (uint32_t i = 0; i < v->values.len; i++) {
        out_str(&all, i ? ", " : "");
        out_str(&all, v->values.data[i]);
    }
    if (all.len)
        diag_note(b, d, "%s", all.data);
    out_free(&all);
}

static void report_trap(const DataCheck *c, Span at, const EvalJsonError *e, const char *gene,
                        const char *why, Span trap)
{
    DiagBag *b = c->session->diags;
    Diag *d = diag_add(b, DIAG_DATA_TRAP, at, gene, why);
    note_path(c, d, e);
    diag_peer(b, d, trap, "here");
}

static void report_violation(const DataCheck *c, Span at, const EvalJsonError *e)
{
    DiagBag *b = c->session->diags;
    const EvalViolation *v = e->violation;
    if (v->trap) {
        report_trap(c, at, e, v->gene, v->trap, v->span);
        return;
    }
    Diag *d = diag_add(b, DIAG_DATA_VIOLATION, at, v->conjunct, v->constraint, v->gene);
    Out facts = {0};
    eval_violation_json(&facts, v);
    facts.len--; /* the closing brace */
    note_values(b, d, v);
    note_place(c, d, e, &facts);
    for (uint32_t i = 0; i < v->of->conjuncts.len; i++) {
        const HConjunct *j = &v->of->conjuncts.data[i];
        if (j->text == v->conjunct && j->has_own_message)
            diag_note(b, d, "%s", j->message);
    }
    if (v->of->doc)
        diag_note(b, d, "%s", v->of->doc);
    for (uint32_t i = 0; i < e->notes.len; i++)
        diag_note(b, d, "%s", e->notes.data[i]);
    diag_peer(b, d, v->span, "required here");
}

static void check_laws(DataBatch *b, DataText *t, const JsonValue *json, EvalValue value)
{
    const DataCheck *c = b->check;
    if (eval_lawful(b->eval, value))
        return;
    const EvalTrap *trap = eval_trap(b->eval);
    Diag *d = diag_add(c->session->diags, DIAG_DATA_LAW, extent(c, t, json->offset),
                       trap->message ? trap->message : hir_trap(trap->kind)->text);
    diag_peer(c->session->diags, d, trap->span, "required here");
}

void data_check_value(DataBatch *b, DataText *t, const JsonValue *json)
{
    const DataCheck *c = b->check;
    EvalValue value = {c->type, NULL};
    EvalJsonErrors errors = {0};
    if (eval_json_check(b->eval, c->type, json, &value, &errors))
        check_laws(b, t, json, value);
    for (uint32_t i = 0; i < errors.len; i++) {
        const EvalJsonError *e = &errors.data[i];
        Span at = extent(c, t, e->offset);
        if (e->kind == EVAL_JSON_VIOLATION)
            report_violation(c, at, e);
        else if (e->kind == EVAL_JSON_TRAP)
            report_trap(c, at, e, hir_type_spelled(c->session->arena, c->type), e->message,
                        eval_trap(b->eval)->span);
        else
            report_error(c, at, e);
    }
}
