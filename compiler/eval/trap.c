/* Traps: formats the details, then unwinds to the outermost call. */
#include "eval/interp.h"

#include "eval/json.h"

static const char *place_text(const Eval *ev, Span at)
{
    SourceFile *f = at.lo ? sources_find(&ev->session->sources, at.lo) : NULL;
    if (!f)
        return "";
    LineCol lc = source_linecol(f, at.lo);
    return arena_printf(ev->tables, "%s:%u:%u", f->path, lc.line, lc.column);
}

static const char *value_text(Eval *ev, const HType *t, const Word *v)
{
    Out o = {0};
    eval_json_write(&o, &ev->layouts, t, v);
    const char *text = arena_strndup(ev->tables, o.data, o.len);
    out_free(&o);
    return text;
}

static bool is_condition(HTrap kind)
{
    return kind == HTRAP_ASSERT || kind == HTRAP_REQUIRES || kind == HTRAP_ENSURES ||
           kind == HTRAP_INVARIANT || kind == HTRAP_LAW;
}

/* Adds the operands of the latest comparison to the trap, if that comparison lies within the
 * condition that failed. */
static void keep_compared(Eval *ev)
{
    const Compared *c = &ev->compared;
    EvalTrap *t = &ev->trap;
    if (!is_condition(t->kind) || !c->type || c->span.lo < t->span.lo || c->span.hi > t->span.hi)
        return;
    t->compared[0] = value_text(ev, c->type, c->left);
    t->compared[1] = value_text(ev, c->type, c->right);
}

static void keep_trace(Eval *ev)
{
    EvalTrap *t = &ev->trap;
    Span at = t->span;
    for (const Frame *f = ev->frame; f; f = f->caller) {
        /* Omit compiler-generated aggregate functions. In the source, each is just a loop in its
           caller. */
        if (hir_works_in_parts(f->fn))
            continue;
        if (t->calls < EVAL_TRACE)
            t->trace[t->calls] = (EvalCall){f->fn, at};
        t->calls++;
        at = f->from;
    }
}

void ev_trap_begin(Eval *ev, HTrap kind, Span at)
{
    memset(&ev->trap, 0, sizeof ev->trap);
    ev->trap.kind = kind;
    ev->trap.span = at;
    ev->trap.at = place_text(ev, at);
    keep_trace(ev);
    if (!ev->saw_personal)
        keep_compared(ev);
}

void ev_trap_value(Eval *ev, const HType *t, const Word *v)
{
    if (!ev->saw_personal)
        vec_push(ev->tables, &ev->trap.values, value_text(ev, t, v));
}

_Noreturn void ev_trap(Eval *ev, HTrap kind, Span at)
{
    ev_trap_begin(ev, kind, at);
    ev_trap_throw(ev);
}

void ev_trap_text(Eval *ev, const char *text)
{
    ev->trap.message = text;
    ev->trap.message_len = strlen(text);
}

_Noreturn void ev_trap_message(Eval *ev, HTrap kind, Span at, const char *text, size_t len)
{
    ev_trap_begin(ev, kind, at);
    ev->trap.message = len ? arena_strndup(ev->tables, text, len) : NULL;
    ev->trap.message_len = len;
    ev_trap_throw(ev);
}

_Noreturn void ev_trap1(Eval *ev, HTrap kind, Span at, const HType *t, const Word *a)
{
    ev_trap_begin(ev, kind, at);
    ev_trap_value(ev, t, a);
    ev_trap_throw(ev);
}

_Noreturn void ev_trap2(Eval *ev, HTrap kind, Span at, const HType *t, Word a, const HType *u,
                        Word b)
{
    ev_trap_begin(ev, kind, at);
    ev_trap_value(ev, t, &a);
    ev_trap_value(ev, u, &b);
    ev_trap_throw(ev);
}

static void list_json(Out *o, const char *const *items, uint32_t n)
{
    out_char(o, '[');
    for (uint32_t i = 0; i < n; i++) {
        out_str(o, i ? "," : "");
        out_str(o, items[i]);
    }
    out_char(o, ']');
}

static void trap_members(Out *o, const EvalTrap *t)
{
    out_str(o, "{\"trap\":{\"kind\":");
    out_json_string(o, hir_trap(t->kind)->name, strlen(hir_trap(t->kind)->name));
    out_str(o, ",\"at\":");
    out_json_string(o, t->at, strlen(t->at));
    if (t->message) {
        out_str(o, ",\"message\":");
        out_json_string(o, t->message, t->message_len);
    }
    out_str(o, ",\"values\":");
    list_json(o, t->values.data, t->values.len);
    if (t->violations.len) {
        out_str(o, ",\"violations\":");
        list_json(o, t->violations.data, t->violations.len);
    }
}

void eval_trap_json(Out *o, const EvalTrap *t)
{
    trap_members(o, t);
    out_str(o, "}}");
}

static uint32_t traced(const EvalTrap *t)
{
    return t->calls < EVAL_TRACE ? t->calls : EVAL_TRACE;
}

/* Returns the function name to show in a trace. A name without a module prefix belongs to the
   wrapper around an expression given on the command line. */
static const char *name_of(const EvalCall *c)
{
    return strchr(c->fn->name, '.') ? c->fn->name : "the expression";
}

void eval_trap_trace_json(Out *o, const Eval *ev)
{
    const EvalTrap *t = &ev->trap;
    trap_members(o, t);
    if (t->compared[0]) {
        out_str(o, ",\"compared\":");
        list_json(o, t->compared, 2);
    }
    out_str(o, ",\"trace\":[");
    for (uint32_t i = 0; i < traced(t); i++) {
        const char *at = place_text(ev, t->trace[i].at), *name = name_of(&t->trace[i]);
        out_str(o, i ? ",{\"function\":" : "{\"function\":");
        out_json_string(o, name, strlen(name));
        out_str(o, ",\"at\":");
        out_json_string(o, at, strlen(at));
        out_char(o, '}');
    }
    out_printf(o, "],\"calls\":%u}}", (unsigned)t->calls);
}

void eval_trap_text(Out *o, const Eval *ev)
{
    const EvalTrap *t = &ev->trap;
    if (t->kind == HTRAP_USER && t->message)
        out_printf(o, "trap: %s\n", t->message);
    else
        out_printf(o, "trap: %s%s%s\n", hir_trap(t->kind)->text, t->message ? ": " : "",
                   t->message ? t->message : "");
    if (t->compared[0])
        out_printf(o, "  compared: %s with %s\n", t->compared[0], t->compared[1]);
    for (uint32_t i = 0; i < t->values.len; i++)
        out_printf(o, "  value: %s\n", t->values.data[i]);
    for (uint32_t i = 0; i < traced(t); i++)
        out_printf(o, "  %s %s (%s)\n", i ? "called by" : "in", name_of(&t->trace[i]),
                   place_text(ev, t->trace[i].at));
    if (t->calls > EVAL_TRACE)
        out_printf(o, "  and %u more calls\n", (unsigned)(t->calls - EVAL_TRACE));
}

static void pair(Out *o, const char *name, const char *text)
{
    out_printf(o, "\"%s\":", name);
    out_json_string(o, text, strlen(text));
    out_char(o, ',');
}

void eval_violation_json(Out *o, const EvalViolation *v)
{
    out_char(o, '{');
    pair(o, "gene", v->gene);
    pair(o, "constraint", v->constraint);
    pair(o, "path", v->path);
    pair(o, "conjunct", v->conjunct);
    out_str(o, "\"values\":[");
    for (uint32_t i = 0; i < v->values.len; i++) {
        out_str(o, i ? "," : "");
        out_json_string(o, v->values.data[i], strlen(v->values.data[i]));
    }
    out_str(o, "]}");
}

void eval_violations_json(Out *o, const EvalViolations *v)
{
    out_str(o, "{\"violations\":[");
    for (uint32_t i = 0; i < v->items.len; i++) {
        out_str(o, i ? "," : "");
        eval_violation_json(o, &v->items.data[i]);
    }
    out_str(o, "]}");
}
