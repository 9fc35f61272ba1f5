/* Frames, slots, places, calls and traps. */
#include "prove/symex.h"

#include "hir/walk.h"

#include <assert.h>
#include <string.h>

enum { MOST_CALLS = 40, MOST_STATEMENTS = 200000 };
/* Some 10 million take a second. Loops that are followed for some rounds get less, because they are
   tried only after a proof for any number of rounds has failed. */
enum { MOST_WORK = 16000000, MOST_WORK_ROUNDS = 2000000 };

SymExec *symex_new(HProgram *p, Arena *a, uint32_t unroll)
{
    SymExec *w = ARENA_NEW(a, SymExec);
    w->syms = (SVals){.version = "", .f = formulas_new(a), .arena = a, .program = p};
    w->program = p;
    w->session = p->session;
    w->unroll = unroll;
    w->steps = MOST_STATEMENTS;
    w->most_work = unroll ? MOST_WORK_ROUNDS : MOST_WORK;
    w->now.when = f_bool(w->syms.f, true);
    return w;
}

void symex_assume(SymExec *w, const Formula *condition)
{
    w->now.when = f_and(w->syms.f, w->now.when, condition);
}

bool symex_is_followed(const SymExec *w)
{
    return !f_is_false(w->now.when);
}

/* ---- slots --------------------------------------------------------------------------------- */

static void slots_resize(SymExec *w, uint32_t len)
{
    while (w->now.len < len)
        vec_push(w->syms.arena, &w->now, ((Slot){NULL, NULL}));
    w->now.len = len;
}

Slots slots_copy(SymExec *w, const Slots *s)
{
    Slots c = {.when = s->when, .len = s->len, .cap = s->len};
    c.data = ARENA_ARRAY(w->syms.arena, Slot, s->len);
    if (s->len)
        memcpy(c.data, s->data, s->len * sizeof *c.data);
    return c;
}

Slots slots_join(SymExec *w, const Slots *a, const Slots *b)
{
    if (f_is_false(a->when) || f_is_false(b->when))
        return f_is_false(a->when) ? *b : *a;
    const Formula *cond = f_apart(w->syms.f, a->when, b->when);
    Slots out = slots_copy(w, a->len < b->len ? a : b);
    out.when = f_or(w->syms.f, a->when, b->when);
    for (uint32_t i = 0; i < out.len; i++) {
        const SVal *x = a->data[i].value, *y = b->data[i].value;
        out.data[i].value = x && y ? sym_if(&w->syms, cond, x, y) : x ? x : y;
        out.data[i].place = a->data[i].place ? a->data[i].place : b->data[i].place;
    }
    return out;
}

const Place *symex_slot(SymExec *w, const SVal *value)
{
    Place *p = ARENA_NEW(w->syms.arena, Place);
    p->slot = w->now.len;
    vec_push(w->syms.arena, &w->now, ((Slot){value, NULL}));
    return p;
}

/* ---- places -------------------------------------------------------------------------------- */

static const SVal *step_read(SymExec *w, const SVal *v, const StepTo *s)
{
    if (s->kind == TO_PART)
        return sym_part(&w->syms, v, s->index);
    return s->kind == TO_ENTRY ? sym_entry(&w->syms, v, s->key) : sym_element(&w->syms, v, s->at);
}

const SVal *place_read(SymExec *w, const Place *p)
{
    const SVal *v = w->now.data[p->slot].value;
    assert(v);
    for (uint32_t i = 0; i < p->steps.len; i++)
        v = step_read(w, v, &p->steps.data[i]);
    return v;
}

static const SVal *step_write(SymExec *w, const SVal *v, const Place *p, uint32_t i,
                              const SVal *new)
{
    if (i == p->steps.len)
        return new;
    const StepTo *s = &p->steps.data[i];
    const SVal *part = step_write(w, step_read(w, v, s), p, i + 1, new);
    return s->kind == TO_PART    ? sym_with_part(&w->syms, v, s->index, part)
           : s->kind == TO_ENTRY ? sym_with_entry(&w->syms, v, s->key, part)
                                 : sym_with_element(&w->syms, v, s->at, part);
}

void place_write(SymExec *w, const Place *p, const SVal *v)
{
    Slot *slot = &w->now.data[p->slot];
    const SVal *new = p->steps.len ? step_write(w, slot->value, p, 0, v) : v;
    w->now.data[p->slot].value = new;
}

static void add_step(SymExec *w, Place *p, StepTo s)
{
    vec_push(w->syms.arena, &p->steps, s);
}

const SVal *symex_key(SymExec *w, const SVal *map, const SVal *position)
{
    const SVal *key = position->key;
    if (!key && position->type->kind == HT_I64) {
        key = sym_any(&w->syms, sym_key_type(map->type), "found");
        key = map->valid ? sym_marked_valid(&w->syms, key) : key;
    }
    key = key ? key : sym_key_at(&w->syms, map, position->value);
    symex_assume(w, sym_has(&w->syms, map, key));
    return key;
}

Place symex_place(SymExec *w, HExpr *e)
{
    Place p = {0};
    switch (e->kind) {
    case HX_LOCAL: {
        uint32_t slot = w->frame->first + e->local->index;
        const Place *named = w->now.data[slot].place;
        if (!named) {
            p.slot = slot;
            return p;
        }
        p.slot = named->slot;
        for (uint32_t i = 0; i < named->steps.len; i++)
            add_step(w, &p, named->steps.data[i]);
        return p;
    }
    case HX_FIELD:
        p = symex_place(w, e->field.base);
        add_step(w, &p, (StepTo){.kind = TO_PART, .index = e->field.index});
        return p;
    case HX_PAYLOAD:
        p = symex_place(w, e->payload.base);
        add_step(w, &p,
                 (StepTo){.kind = TO_PART,
                          .index = payload_index(e->payload.base->type, e->payload.case_,
                                                 e->payload.index)});
        return p;
    case HX_ELEM: {
        p = symex_place(w, e->elem.base);
        const SVal *list = place_read(w, &p);
        const Formula *at = symex_expr(w, e->elem.index)->value;
        if (!e->elem.unchecked)
            symex_trap(w, HTRAP_INDEX, e->span, f_le(w->syms.f, sym_length(&w->syms, list), at));
        add_step(w, &p, (StepTo){.kind = TO_ELEMENT, .at = at});
        return p;
    }
    case HX_SLOT: {
        p = symex_place(w, e->slot.base);
        const SVal *map = place_read(w, &p), *position = symex_expr(w, e->slot.index);
        add_step(w, &p, (StepTo){.kind = TO_ENTRY, .key = symex_key(w, map, position)});
        return p;
    }
    default: break;
    }
    /* A value that is no place, for instance the result of a call. */
    return *symex_slot(w, symex_expr(w, e));
}

/* ---- traps --------------------------------------------------------------------------------- */

/* A value that is being changed part by part may be invalid, so a function that gets it may trap
   where it would not for a valid one. Returns whether such a trap is reported at the call. */
static bool is_told_there(const SymExec *w, const Activation *fr)
{
    return fr->trusted && is_subject(w->program, fr->fn);
}

static void note(SymExec *w, Obligation g, const Formula *bad)
{
    const Formula *when = f_and(w->syms.f, w->now.when, bad);
    for (uint32_t i = 0; i < w->goals.len; i++) {
        Obligation *old = &w->goals.data[i];
        if (old->trap != g.trap || old->span.lo != g.span.lo || old->span.hi != g.span.hi ||
            old->constraint != g.constraint || old->law != g.law)
            continue;
        old->when = f_or(w->syms.f, old->when, when);
        return;
    }
    g.when = when;
    vec_push(w->syms.arena, &w->goals, g);
}

void symex_trap_with(SymExec *w, Obligation g, const Formula *bad)
{
    const Activation *owner = w->frame;
    if (f_is_false(w->now.when))
        return;
    /* A precondition is the duty of whoever calls; that of the first function is assumed. */
    if (owner && g.trap == HTRAP_REQUIRES) {
        g.span = owner->called_at;
        owner = owner->outer;
    }
    while (owner && owner->outer && !is_told_there(w, owner)) {
        g.span = owner->called_at;
        owner = owner->outer;
    }
    bool is_first = !w->frame || (owner && !owner->outer);
    if (is_first && !w->silent)
        note(w, g, bad);
    symex_assume(w, f_not(w->syms.f, bad));
}

void symex_trap(SymExec *w, HTrap trap, Span at, const Formula *bad)
{
    symex_trap_with(w, (Obligation){.trap = trap, .span = at}, bad);
}

/* ---- calls --------------------------------------------------------------------------------- */

static void look_for_loop(void *user, HBlock *b)
{
    bool *found = user;
    for (uint32_t i = 0; i < b->stmts.len && !*found; i++) {
        HStmt *s = b->stmts.data[i];
        *found = s->kind == HS_LOOP || s->kind == HS_RANGE;
        if (!*found)
            hir_stmt_blocks(s, look_for_loop, found);
    }
}

static bool has_loop(SymExec *w, HFunc *f)
{
    static const char yes = 1, no = 0;
    const char *known = map_get(&w->loops, map_key(f));
    if (!known) {
        bool found = false;
        look_for_loop(&found, &f->body);
        known = found ? &yes : &no;
        map_put(w->syms.arena, &w->loops, map_key(f), (void *)(uintptr_t)known);
    }
    return known == &yes;
}

static bool takes_places(const HFunc *f)
{
    for (uint32_t i = 0; i < f->nparams; i++)
        if (f->locals.data[i]->kind == HL_REF)
            return true;
    return false;
}

static uint32_t running(const SymExec *w, const HFunc *f, uint32_t *depth)
{
    uint32_t n = 0;
    for (const Activation *at = w->frame; at; at = at->outer) {
        n += at->fn == f;
        ++*depth;
    }
    return n;
}

/* Appends what a function reads of its parameter: whole, or only some fields of it. */
typedef struct Reads {
    SymExec *walk;
    HFunc *fn;
    const Arg *args;
    FormulaVec *out;
} Reads;

static void add_read(void *user, HExpr **at)
{
    Reads *r = user;
    HExpr *e = *at, *root = e;
    while (root->kind == HX_FIELD)
        root = root->field.base;
    if (root->kind != HX_LOCAL || root->local->index >= r->fn->nparams) {
        hir_operands(e, add_read, r);
        return;
    }
    uint32_t path[HIR_PATH], n = 0;
    for (HExpr *x = e; x->kind == HX_FIELD && n < HIR_PATH; x = x->field.base)
        path[n++] = x->field.index;
    const SVal *v = r->args[root->local->index].value;
    while (n > 0)
        v = sym_part(&r->walk->syms, v, path[--n]);
    sym_flatten(&r->walk->syms, v, r->out);
}

static void add_reads(void *user, HBlock *b)
{
    for (uint32_t i = 0; i < b->stmts.len; i++) {
        hir_stmt_exprs(b->stmts.data[i], add_read, user);
        hir_stmt_blocks(b->stmts.data[i], add_reads, user);
    }
}

static const SVal *arg_value(SymExec *w, const HFunc *f, const Arg *args, uint32_t i)
{
    return f->locals.data[i]->kind == HL_REF ? place_read(w, args[i].place) : args[i].value;
}

static bool args_are_valid(SymExec *w, const HFunc *f, const Arg *args)
{
    for (uint32_t i = 0; i < f->nparams; i++)
        if (!arg_value(w, f, args, i)->valid)
            return false;
    return true;
}

/* Whether the function gets what it is proved for. */
static bool is_trusted(SymExec *w, const HFunc *f, const Arg *args)
{
    bool good = args_are_valid(w, f, args);
    for (uint32_t i = 0; good && is_subject(w->program, f) && i < f->nparams; i++)
        good = symex_is_lawful(w, arg_value(w, f, args, i));
    return good;
}

/* Opens the frame of a call. */
static void enter(SymExec *w, Activation *fr, const Arg *args)
{
    HFunc *f = fr->fn;
    fr->outer = w->frame;
    fr->first = w->now.len;
    fr->trusted = is_trusted(w, f, args);
    slots_resize(w, fr->first + f->locals.len);
    for (uint32_t i = 0; i < f->locals.len; i++)
        w->now.data[fr->first + i] = (Slot){NULL, NULL};
    for (uint32_t i = 0; i < f->nparams; i++) {
        bool ref = f->locals.data[i]->kind == HL_REF;
        w->now.data[fr->first + i] = (Slot){ref ? NULL : args[i].value, ref ? args[i].place : NULL};
    }
    w->frame = fr;
    fr->before = ARENA_ARRAY(w->syms.arena, const SVal *, f->nparams);
    for (uint32_t i = 0; i < f->nparams && f->is_atomic; i++)
        if (f->locals.data[i]->kind == HL_REF)
            fr->before[i] = place_read(w, args[i].place);
}

/* The postconditions of a call hold even if its body is not followed. They are tested at the end of
   the body, where the result has a name. Other locals in them are unknown. */
static void assume_postconditions(SymExec *w, HFunc *f, const Arg *args, Span at,
                                  const SVal *result)
{
    uint32_t n = f->body.stmts.len;
    const HStmt *last = n ? f->body.stmts.data[n - 1] : NULL;
    uint32_t depth = 0;
    if (!last || last->kind != HS_RETURN || !last->value || last->value->kind != HX_LOCAL ||
        running(w, f, &depth) > 1) /* a postcondition can call its own function */
        return;
    Activation fr = {.fn = f, .called_at = at};
    Slots before = slots_copy(w, &w->now);
    const Formula *all = f_bool(w->syms.f, true);
    enter(w, &fr, args);
    symex_set_local(w, last->value->local, result);
    w->silent++;
    for (uint32_t i = n - 1; i-- > 0 && f->body.stmts.data[i]->kind == HS_IF;) {
        const HStmt *s = f->body.stmts.data[i];
        const HStmt *first = s->if_.then.stmts.len ? s->if_.then.stmts.data[0] : NULL;
        if (!first || first->kind != HS_TRAP || first->trap.kind != HTRAP_ENSURES)
            break;
        w->now.when = f_bool(w->syms.f, true);
        const Formula *bad = symex_truth(w, s->if_.cond);
        all = f_and(w->syms.f, all, f_and(w->syms.f, w->now.when, f_not(w->syms.f, bad)));
    }
    w->silent--;
    w->frame = fr.outer;
    w->now = before;
    symex_assume(w, all);
}

/* The result of a call that is not followed. Equal arguments give an equal result, if the function
   depends on nothing else. */
static const SVal *unfollowed(SymExec *w, HFunc *f, const Arg *args, Span at)
{
    Formulas *fs = w->syms.f;
    bool pure = !(f->effects & HEFF_HOST) && !takes_places(f), valid = args_are_valid(w, f, args);
    FormulaVec parts = {0};
    Reads reads = {w, f, args, &parts};
    if (pure)
        add_reads(&reads, &f->body);
    if ((f->effects & HEFF_TRAPS) && !(is_subject(w->program, f) && is_trusted(w, f, args))) {
        const char *name = arena_printf(w->syms.arena, "%s%s traps", w->syms.version, f->name);
        symex_trap(w, HTRAP_DEPTH, at,
                   pure ? f_bool_var(fs, name, parts.data, parts.len) : f_fresh_bool(fs, name));
    }
    if (pure) {
        const char *name = arena_printf(w->syms.arena, "%s%s", w->syms.version, f->name);
        const SVal *result = sym_new(&w->syms, f->result, name, parts.data, parts.len, valid);
        assume_postconditions(w, f, args, at, result);
        return result;
    }
    for (uint32_t i = 0; i < f->nparams; i++) {
        if (f->locals.data[i]->kind != HL_REF)
            continue;
        const SVal *after = sym_any(&w->syms, f->locals.data[i]->type, f->name);
        place_write(w, args[i].place, valid ? sym_marked_valid(&w->syms, after) : after);
    }
    const SVal *any = sym_any(&w->syms, f->result, f->name);
    return valid ? sym_marked_valid(&w->syms, any) : any;
}

static void look_for_requires(void *user, HBlock *b)
{
    bool *found = user;
    for (uint32_t i = 0; i < b->stmts.len && !*found; i++) {
        const HStmt *s = b->stmts.data[i];
        *found = s->kind == HS_TRAP && s->trap.kind == HTRAP_REQUIRES;
        if (!*found)
            hir_stmt_blocks(b->stmts.data[i], look_for_requires, found);
    }
}

/* How many statements of the body test the preconditions. */
static uint32_t preconditions(HFunc *f)
{
    uint32_t n = 0;
    for (uint32_t i = 0; i < f->body.stmts.len; i++) {
        bool found = false;
        HBlock one = {{&f->body.stmts.data[i], 1}};
        look_for_requires(&found, &one);
        n = found ? i + 1 : n;
    }
    return n;
}

static void test_preconditions(SymExec *w, HFunc *f, const Arg *args, Span at)
{
    HBlock first = {{f->body.stmts.data, preconditions(f)}};
    if (!first.stmts.len)
        return;
    Activation fr = {.fn = f, .called_at = at};
    enter(w, &fr, args);
    symex_block(w, &first);
    w->frame = fr.outer;
    w->now.len = fr.first;
}

static const SVal *join_returns(SymExec *w, Activation *fr)
{
    const SVal *result = NULL;
    Slots all = {.when = f_bool(w->syms.f, false)};
    for (uint32_t i = 0; i < fr->returns.len; i++) {
        const Slots *one = &fr->returns.data[i];
        const SVal *value = fr->results.data[i];
        if (result)
            value = sym_if(&w->syms, f_apart(w->syms.f, all.when, one->when), result, value);
        all = result ? slots_join(w, &all, one) : *one;
        result = value;
    }
    if (result)
        w->now = slots_copy(w, &all);
    return result;
}

/* Whether a call is replaced by an unknown result. What can trap in there must then be told
   elsewhere. */
static bool is_followed(SymExec *w, HFunc *f, const Arg *args)
{
    uint32_t depth = 0, again = running(w, f, &depth);
    if (!w->frame && !w->silent)
        return true;
    if (depth >= MOST_CALLS || again > w->unroll)
        return false;
    if (w->unroll > 0 || takes_places(f) || !has_loop(w, f))
        return true;
    bool told = is_subject(w->program, f) && is_trusted(w, f, args);
    return (f->effects & HEFF_TRAPS) && !told && !w->silent;
}

/* A function that gets valid values checks what it changes and returns. The walk cannot always see
   that, for example after a loop. */
static const SVal *leave_valid(SymExec *w, const HFunc *f, const Arg *args, const SVal *result)
{
    for (uint32_t i = 0; i < f->nparams; i++) {
        const SVal *v = f->locals.data[i]->kind == HL_REF ? place_read(w, args[i].place) : NULL;
        if (v && !v->valid)
            place_write(w, args[i].place, sym_marked_valid(&w->syms, v));
    }
    return sym_marked_valid(&w->syms, result);
}

static const SVal *follow(SymExec *w, HFunc *f, const Arg *args, Span at)
{
    Activation fr = {.fn = f, .called_at = at};
    bool valid = w->frame && is_subject(w->program, f) && args_are_valid(w, f, args);
    enter(w, &fr, args);
    symex_block(w, &f->body);
    if (symex_is_followed(w)) { /* a function without result may end without `return` */
        vec_push(w->syms.arena, &fr.returns, slots_copy(w, &w->now));
        vec_push(w->syms.arena, &fr.results, sym_any(&w->syms, f->result, "nothing"));
    }
    const SVal *result = join_returns(w, &fr);
    w->frame = fr.outer;
    w->now.len = fr.first;
    return result && valid ? leave_valid(w, f, args, result) : result;
}

/* Follows a function whose loops compute sums. Returns NULL if they do more. */
static const SVal *summed(SymExec *w, HFunc *f, const Arg *args, Span at)
{
    uint32_t depth = 0;
    if (w->unroll || takes_places(f) || running(w, f, &depth) || depth >= MOST_CALLS ||
        map_get(&w->not_summed, map_key(f)))
        return NULL;
    const Slots before = slots_copy(w, &w->now);
    uint32_t jumps = w->jumps.len;
    Activation *frame = w->frame;
    bool lost = w->lost;
    w->lost = false;
    w->summing++;
    w->silent++;
    const SVal *v = follow(w, f, args, at);
    w->silent--;
    w->summing--;
    if (w->lost || !v) {
        map_put(w->syms.arena, &w->not_summed, map_key(f), f);
        w->now = before;
        w->frame = frame;
        w->jumps.len = jumps;
        v = NULL;
    }
    w->lost = lost;
    return v;
}

const SVal *symex_call(SymExec *w, HFunc *f, const Arg *args, Span at)
{
    if (is_followed(w, f, args))
        return follow(w, f, args, at);
    test_preconditions(w, f, args, at);
    const SVal *v = symex_is_followed(w) ? summed(w, f, args, at) : NULL;
    w->cut = w->cut || w->unroll > 0;
    return v ? v : unfollowed(w, f, args, at);
}
