/* Checks that only mutable places are mutated, and that each mutation has an effect. See
   docs/dol/reference/language.md, "Values, places, mutation". */
#include "sema/flow_bind.h"
#include "sema/flow_graph.h"
#include "sema/flow_live.h"
#include "sema/flow_order.h"
#include "sema/flow_topics.h"

#include <stdlib.h>
#include <string.h>

enum { SCRATCH_KEPT = 1 << 20 };

/* Facts about a local of the current body. */
typedef struct Local {
    /* the value of Places.body when this entry was written; the entry is stale if they differ */
    uint32_t body;
    /* the expression that binds the local: EX_LET, EX_ASSIGN, EX_FOR, EX_MATCH, EX_IF or
       EX_CLOSURE; NULL for a parameter */
    Expr *binder;
    Pat *pat; /* the PAT_NAME, or NULL */
    bool tracked;
} Local;

struct Places {
    Program *program;
    DiagBag *diags;
    Arena *scratch;
    FunInfo *fun;   /* NULL outside of functions */
    uint32_t level; /* closure nesting depth of the current expression */
    uint32_t body;
    VEC(Local) locals; /* indexed by LocalInfo.index */
    VEC(Def *) seen;   /* locals of the body, in order */
    VEC(Def *) tracked;
    Expr *binder; /* the expression whose pattern is currently being visited */
};

static Local *local_of(Places *p, const Def *d)
{
    uint32_t index = d->local->index;
    while (p->locals.len <= index) {
        Local none = {0};
        vec_push(p->program->session->arena, &p->locals, none);
    }
    Local *l = &p->locals.data[index];
    if (l->body != p->body) {
        *l = (Local){.body = p->body};
    }
    return l;
}

static void enter_local(Places *p, Def *d, Expr *binder, Pat *pat)
{
    if (!d || d->kind != DEF_LOCAL) {
        return;
    }
    Local *l = local_of(p, d);
    l->binder = binder;
    l->pat = pat;
    vec_push(p->scratch, &p->seen, d);
    if (d->local->is_alias && d->local->place && !l->tracked) {
        l->tracked = true;
        vec_push(p->scratch, &p->tracked, d);
    }
}

static bool has_error_type(const Expr *e)
{
    return !e->type || type_resolve(e->type)->kind == TY_ERROR;
}

/* ---- fix-its: alias the place, or take a copy ------------------------------------------- */

static void fix_insert(Places *p, Diag *d, uint32_t at, const char *text, const char *label)
{
    Span place = {at, at};
    diag_fix(p->diags, d, FIX_MAYBE, place, text, "%s", label);
}

/* Whether values of the type have the method `copy`. Systems do not. */
static bool has_copy(Type *t)
{
    const Def *d = t ? type_resolve(t)->def : NULL;
    return !d || d->kind != DEF_SYSTEM;
}

static void fix_copy_in_body(Places *p, Diag *d, const Def *local, const Expr *body)
{
    if (!body || body->kind != EX_BLOCK || !body->block.stmts.len || !has_copy(local->type)) {
        return;
    }
    uint32_t at = body->block.stmts.data[0]->span.lo;
    const char *indent = flow_indent(p->program, at);
    const char *name = local->name->text;
    fix_insert(
        p, d, at,
        arena_printf(p->program->session->arena, "let mut %s = %s.copy()\n%s", name, name, indent),
        "change a copy");
}

/* Whether `.copy()` can be appended without parentheses. */
static bool is_postfix(const Expr *e)
{
    return e->parens || e->kind == EX_NAME || e->kind == EX_FIELD || e->kind == EX_TUPLE_INDEX ||
           e->kind == EX_INDEX || e->kind == EX_CALL || e->kind == EX_TRY || e->kind == EX_THIS;
}

/* Adds a note to `d` that explains how to mutate the elements that a loop iterates over. The note
   is needed when the loop's pattern destructures each element, because the names in such a pattern
   are only copies. */
static void note_loop_part(Places *p, Diag *d, const Expr *loop)
{
    if (type_resolve(loop->for_.seq->type)->kind == TY_MAP)
        diag_note(p->diags, d, "`for mut value in m.values_mut()` changes the values of a map");
    else
        diag_note(p->diags, d, "to change the elements, write `for mut x in xs`");
}

static void fix_view(Places *p, Diag *d, const Def *local)
{
    static const char name_place[] = "change the original";
    const Local *l = local_of(p, local);
    const Expr *b = l->binder;
    uint32_t name = local->span.lo;
    if (!b) {
        fix_insert(p, d, name, "mut ", "change the value of the caller");
        fix_copy_in_body(p, d, local, p->fun ? p->fun->body : NULL);
        return;
    }
    const Expr *init = b->kind == EX_LET      ? b->let.init
                       : b->kind == EX_ASSIGN ? b->assign.value
                       : b->kind == EX_FOR    ? b->for_.seq
                       : b->kind == EX_MATCH  ? b->match.subject
                       : b->kind == EX_IF     ? b->if_.cond
                                              : NULL;
    Place from = init ? place_of(init) : (Place){.root = PLACE_NONE};
    if (b->kind == EX_FOR && l->pat && l->pat != b->for_.pat) {
        note_loop_part(p, d, b);
    } else if (place_changeable(&from)) {
        if (b->kind == EX_LET && !b->let.pat) {
            Span head = {b->span.lo, name};
            diag_fix(p->diags, d, FIX_MAYBE, head, "mut ", "%s", name_place);
        } else {
            fix_insert(p, d, name, "mut ", name_place);
        }
    }
    bool element = b->kind == EX_FOR || b->kind == EX_CLOSURE;
    if (element && type_is_plain(type_resolve(local->type))) {
        diag_note(p->diags, d, "a list with changed elements is made with `xs.map(|x| x + 1)`");
    } else if (element) {
        fix_copy_in_body(p, d, local, b->kind == EX_FOR ? b->for_.body : b->closure.body);
    } else if (init && gives_copy(init) && !l->pat && is_postfix(init) && has_copy(local->type)) {
        fix_insert(p, d, init->span.hi, ".copy()", "change a copy");
    }
}

static const char *view_text(Places *p, const Def *local)
{
    const Expr *b = local_of(p, local)->binder;
    if (!b) {
        return "the value that was passed";
    }
    return b->kind == EX_FOR ? "the value of one element" : "a copy of what it was taken from";
}

/* ---- mutations -------------------------------------------------------------------------- */

static void report_captured(Places *p, Span at, const char *name, const Def *local)
{
    Diag *d = diag_add(p->diags, DIAG_ASSIGN_CAPTURED, at, name);
    if (local) {
        diag_peer(p->diags, d, local->span, "`%s` belongs to the function around the closure",
                  name);
    }
    diag_note(p->diags, d,
              "a closure only has copies of the variables around it; return the result instead");
}

static void report_const(Places *p, Span at, const Def *constant)
{
    Diag *d = diag_add(p->diags, DIAG_ASSIGN_CONST, at, constant->name->text);
    diag_peer(p->diags, d, constant->span, "declared here");
}

/* Returns a law of the system, or of a trait that it implements, that uses `old`, or NULL. */
static const LawInfo *two_state_law(const TypeInfo *system)
{
    for (uint32_t i = 0; i < system->laws.len; i++) {
        if (system->laws.data[i]->two_state && !system->laws.data[i]->temporal) {
            return system->laws.data[i];
        }
    }
    for (uint32_t i = 0; i < system->traits.len; i++) {
        const Def *t = system->traits.data[i]->def;
        for (uint32_t k = 0; t->kind == DEF_TRAIT && k < t->trait->laws.len; k++) {
            if (t->trait->laws.data[k]->two_state && !t->trait->laws.data[k]->temporal) {
                return t->trait->laws.data[k];
            }
        }
    }
    return NULL;
}

/* Reports a `provides` function that mutates the fields of its caller's system through a `mut`
   parameter, if a law uses `old`. Such a law is checked only when a method returns. */
static void check_callers_state(Places *p, const Expr *place)
{
    const Def *system = place_foreign_system(place, NULL);
    const LawInfo *law = system ? two_state_law(system->info) : NULL;
    Place root = place_of(place);
    if (!law || root.root != PLACE_LOCAL || !root.def->local->is_param ||
        !root.def->local->is_mut) {
        return;
    }
    Diag *d = diag_add(p->diags, DIAG_FOREIGN_STATE, place->span, system->name->text);
    diag_peer(p->diags, d, law->decl->span, "this law uses `old`");
    diag_note(p->diags, d,
              "a law that uses `old` is checked after methods, not after `provides` functions: "
              "write a method for this change");
}

/* Reports a mutation of a system's state from outside the system. Only the system's own methods may
   mutate the state, because the laws are checked when a method returns. The exception is a
   `provides` function of the system, which may mutate the state that it is constructing. */
static void check_state(Places *p, const Expr *place)
{
    const Def *own = p->fun && p->fun->self == SELF_NONE ? p->fun->owner : NULL;
    const Def *system = place_foreign_system(place, own);
    if (!system) {
        check_callers_state(p, place);
        return;
    }
    Diag *d = diag_add(p->diags, DIAG_FOREIGN_STATE, place->span, system->name->text);
    diag_peer(p->diags, d, system->span, "declared here");
    diag_note(p->diags, d,
              "its laws are checked after its methods: write a method for this change");
}

/* Registers the local `copy` for the lost-update check that runs at the end of the body. */
static void track(Places *p, Def *copy)
{
    Local *l = local_of(p, copy);
    if (!l->tracked) {
        l->tracked = true;
        vec_push(p->scratch, &p->tracked, copy);
    }
}

/* Checks an in-place mutation of `target` at `at`: an assignment to a field or element, or a call
   of a mutating method. */
static void part_change(Places *p, const Expr *target, Span at)
{
    const Expr *base = place_base(target);
    Def *local = place_base_local(target);
    Place place = place_of(target);
    check_state(p, target);
    if (local) {
        local->local->is_changed = true;
        if (local->local->level < p->level) {
            report_captured(p, at, local->name->text, local);
            return;
        }
    }
    switch (place.root) {
    case PLACE_NONE:
        if (!has_error_type(base) && !has_error_type(target) && base->kind != EX_ERROR) {
            Diag *d = diag_add(p->diags, DIAG_NOT_A_PLACE, target->span);
            bool star = base->kind == EX_UNARY && base->unary.op == OP_DEREF;
            diag_note(p->diags, d,
                      star ? "there are no references: declare the parameter as "
                             "`mut n: T`, and write `n = …`"
                           : "it is a temporary value, so the change would be lost; "
                             "assign it to a variable first");
        }
        break;
    case PLACE_CONST: report_const(p, at, place.def); break;
    case PLACE_THIS:
        if (p->level > 0 && base->kind == EX_THIS) {
            report_captured(p, at, "this", NULL);
        }
        break;
    case PLACE_LOCAL:
        if (local && !local->local->is_fresh && !local->local->is_alias && local->type &&
            type_resolve(local->type)->kind != TY_ERROR) {
            track(p, local);
        }
        break;
    case PLACE_GLOBAL: break;
    }
}

static void whole_change(Places *p, const Expr *e)
{
    const Expr *target = e->assign.place;
    Def *d = target->name.def;
    if (!d || d->kind != DEF_LOCAL) {
        part_change(p, target, target->span);
        return;
    }
    Local *l = local_of(p, d);
    d->local->is_changed = true;
    if (l->pat && !d->local->is_alias && !d->local->is_mut && !d->local->is_param) {
        track(p, d);
    }
    if (d->local->level < p->level) {
        report_captured(p, target->span, d->name->text, d);
    } else if (d->local->is_param && !d->local->is_mut) {
        Diag *diag = diag_add(p->diags, DIAG_ASSIGN_PARAM, target->span, d->name->text);
        diag_peer(p->diags, diag, d->span, "the parameter");
        diag_note(p->diags, diag,
                  "use another name for the new value; `mut %s` would change the "
                  "value of the caller",
                  d->name->text);
    } else if (l->binder && l->binder->kind == EX_LET && l->binder->let.is_const) {
        report_const(p, target->span, d);
    }
}

static void check_assign(Places *p, Expr *e)
{
    if (e->assign.declares) {
        if (e->assign.declares->kind == DEF_LOCAL) {
            enter_local(p, e->assign.declares, e, NULL);
        }
        return;
    }
    if (e->assign.place->kind == EX_NAME) {
        whole_change(p, e);
    } else {
        part_change(p, e->assign.place, e->span);
    }
}

/* ---- `mut` needs a place ---------------------------------------------------------------- */

static void report_no_place(Places *p, DiagCode code, Span at, const char *name, const Expr *from)
{
    Diag *d = name ? diag_add_any(p->diags, code, at, name) : diag_add_any(p->diags, code, at);
    Def *local = place_base_local(from);
    if (copies_place(from) || wraps_place(from)) {
        diag_peer(p->diags, d, from->span, "this gives a copy");
        if (is_postfix(from) && has_copy(from->type)) {
            fix_insert(p, d, from->span.hi, ".copy()", "change a copy");
        }
    } else if (local) {
        diag_peer(p->diags, d, local->span, "`%s` holds %s", local->name->text,
                  view_text(p, local));
        fix_view(p, d, local);
    } else {
        diag_note(p->diags, d,
                  "a place is a variable that holds a value of its own, a `mut` name, "
                  "a part of `this`, or an element of one of these");
    }
}

static void check_mut_arg(Places *p, const Expr *arg, const Def *param)
{
    Place place = place_of(arg);
    Def *local = place_base_local(arg);
    check_state(p, arg);
    if (local) {
        local->local->is_changed = true;
        if (local->local->level < p->level) {
            report_captured(p, arg->span, local->name->text, local);
            return;
        }
    } else if (place.root == PLACE_THIS && p->level > 0) {
        report_captured(p, arg->span, "this", NULL);
        return;
    }
    if (place_changeable(&place) || has_error_type(arg)) {
        return;
    }
    report_no_place(p, DIAG_MUT_ARG, arg->span, param ? param->name->text : "the parameter", arg);
}

/* Reports an error if the places `a` and `b` overlap. Both are mutated by the same call. If `a` is
   `this`, only the state fields in the mask `fields` are considered. */
static void check_overlap(Places *p, const Expr *a, const Expr *b, uint64_t fields)
{
    Place x = place_of(a);
    Place y = place_of(b);
    bool of_this = x.root == PLACE_THIS && x.len == 0 && y.len && y.steps[0] >= STEP_FIELD;
    if (of_this && !(fields & state_bit(y.steps[0] - STEP_FIELD))) {
        return;
    }
    if (place_overlaps(&x, &y)) {
        Diag *d = diag_add(p->diags, DIAG_MUT_ARGS_OVERLAP, b->span);
        diag_peer(p->diags, d, a->span, "with this one");
    }
}

static void check_call(Places *p, Expr *e)
{
    const CallTarget *t = e->call.target;
    if (!t) {
        return;
    }
    const FunInfo *fun = flow_callee(t);
    Expr *receiver = e->call.receiver;
    bool changes = call_changes_receiver(e);
    if (changes) {
        part_change(p, receiver, e->span);
    }
    VEC(const Expr *) changed = {0};
    for (uint32_t i = 0; i < e->call.args.len; i++) {
        if (!call_changes_argument(e, i)) {
            continue;
        }
        Expr *arg = e->call.args.data[i];
        check_mut_arg(p, arg, fun ? fun->params.data[i] : NULL);
        if (changes && fun) {
            check_overlap(p, receiver, arg, fun->writes);
        }
        for (uint32_t k = 0; k < changed.len; k++) {
            check_overlap(p, changed.data[k], arg, UINT64_MAX);
        }
        vec_push(p->scratch, &changed, arg);
    }
}

/* Reports a `mut` name inside a loop's pattern, as in `for (a, mut b) in pairs`. The name is then
   treated as an independent variable, so that mutating it causes no further errors. */
static void report_loop_part(Places *p, Def *local)
{
    Diag *d = diag_add(p->diags, DIAG_MUT_NO_PLACE, local->span, local->name->text);
    note_loop_part(p, d, p->binder);
    local->local->is_fresh = true;
}

static void pattern_name(void *user, Def *local, Pat *pat)
{
    Places *p = user;
    enter_local(p, local, p->binder, pat->kind == PAT_NAME ? pat : NULL);
    bool wants = pat->kind == PAT_NAME && pat->is_mut && !local->local->is_alias;
    const Expr *from = p->binder->kind == EX_MATCH ? p->binder->match.subject
                       : p->binder->kind == EX_FOR ? p->binder->for_.seq
                       : p->binder->kind == EX_IF  ? p->binder->if_.cond
                                                   : NULL;
    Def *source = local->local->is_alias && from ? place_base_local(from) : NULL;
    if (source) {
        source->local->is_changed = true;
    }
    if (local->local->is_alias && from && p->binder->kind != EX_FOR) {
        check_state(p, from);
    }
    if (!wants || !from || !gives_copy(from) || has_error_type(from)) {
        return;
    }
    if (p->binder->kind == EX_FOR && pat != p->binder->for_.pat) {
        report_loop_part(p, local);
    } else if (p->binder->kind != EX_FOR) { /* check_for() reports loops */
        report_no_place(p, DIAG_MUT_NO_PLACE, local->span, local->name->text, from);
    }
}

static void enter_pattern(Places *p, Pat *pat, Expr *binder)
{
    if (!pat) {
        return;
    }
    Expr *outer = p->binder;
    p->binder = binder;
    flow_pattern_names(pat, pattern_name, p);
    p->binder = outer;
}

static void check_let(Places *p, Expr *e)
{
    enter_pattern(p, e->let.pat, e);
    Def *d = e->let.def;
    if (!d || d->kind != DEF_LOCAL) {
        return;
    }
    enter_local(p, d, e, NULL);
    if (e->let.is_mut && !e->let.keyword && e->let.init && !d->local->is_alias &&
        !type_is_plain(type_resolve(d->type)) && !has_error_type(e->let.init) &&
        gives_copy(e->let.init)) {
        report_no_place(p, DIAG_MUT_NO_PLACE, d->span, d->name->text, e->let.init);
    }
    Def *source = d->local->is_alias && e->let.init ? place_base_local(e->let.init) : NULL;
    if (d->local->is_alias && e->let.init) {
        check_state(p, e->let.init);
    }
    if (source) {
        source->local->is_changed = true;
    }
}

static void check_for(Places *p, Expr *e)
{
    Place seq = place_of(e->for_.seq);
    Def *source = place_base_local(e->for_.seq);
    if (for_names_elements(e)) {
        check_state(p, e->for_.seq);
    }
    if (for_names_elements(e) && source) {
        source->local->is_changed = true;
    }
    enter_pattern(p, e->for_.pat, e);
    if (for_names_elements(e) && !place_changeable(&seq) && !has_error_type(e->for_.seq)) {
        report_no_place(p, DIAG_FOR_NO_PLACE, e->for_.seq->span, NULL, e->for_.seq);
    }
}

/* ---- the walk --------------------------------------------------------------------------- */

static void visit(void *user, Expr *e);

static void visit_closure(Places *p, Expr *e)
{
    p->level++;
    for (uint32_t i = 0; i < e->closure.params.len; i++) {
        Param *param = &e->closure.params.data[i];
        enter_pattern(p, param->pat, e);
        enter_local(p, param->def, e, NULL);
    }
    flow_children(e, visit, p);
    p->level--;
}

static void find_alias(void *found, Def *local, Pat *pat)
{
    (void)pat;
    if (local->local->is_alias) {
        *(Def **)found = local;
    }
}

/* Reports a guard that mutates the matched value, if the match also has `mut` bindings. The two
   cannot be combined: such a guard forces the match to work on a copy, but a `mut` binding must
   alias the original. */
static void check_guards(Places *p, Expr *match)
{
    const Expr *guard = flow_disturbing_guard(match);
    Def *alias = NULL;
    for (uint32_t i = 0; guard && !alias && i < match->match.arms.len; i++) {
        if (match->match.arms.data[i].pat) {
            flow_pattern_names(match->match.arms.data[i].pat, find_alias, &alias);
        }
    }
    if (alias) {
        Diag *d = diag_add(p->diags, DIAG_MUT_GUARD, guard->span);
        diag_peer(p->diags, d, alias->span, "`%s` names a place in it", alias->name->text);
        diag_note(p->diags, d, "make the change before the `match`, or in the body of an arm");
    }
}

static void visit_match(Places *p, Expr *e)
{
    check_guards(p, e);
    visit(p, e->match.subject);
    for (uint32_t i = 0; i < e->match.arms.len; i++) {
        Arm *arm = &e->match.arms.data[i];
        enter_pattern(p, arm->pat, e);
        if (arm->guard) {
            visit(p, arm->guard);
        }
        if (arm->body) {
            visit(p, arm->body);
        }
    }
}

static void visit(void *user, Expr *e)
{
    Places *p = user;
    switch ((int)e->kind) {
    case EX_CLOSURE: visit_closure(p, e); return;
    case EX_MATCH: visit_match(p, e); return;
    case EX_FOR:
        visit(p, e->for_.seq);
        check_for(p, e);
        for (uint32_t i = 0; i < e->for_.invariants.len; i++) {
            visit(p, e->for_.invariants.data[i]);
        }
        visit(p, e->for_.body);
        return;
    case EX_IF:
        visit(p, e->if_.cond);
        enter_pattern(p, e->if_.pat, e);
        visit(p, e->if_.then);
        if (e->if_.else_) {
            visit(p, e->if_.else_);
        }
        return;
    case EX_LET:
        flow_children(e, visit, p);
        check_let(p, e);
        return;
    case EX_ASSIGN:
        flow_children(e, visit, p);
        check_assign(p, e);
        return;
    case EX_CALL:
        flow_children(e, visit, p);
        check_call(p, e);
        return;
    case EX_INT:
    case EX_FLOAT:
    case EX_STRING:
    case EX_NAME: return;
    default: flow_children(e, visit, p); return;
    }
}

/* ---- after the walk --------------------------------------------------------------------- */

static int compare_lost(const void *a, const void *b)
{
    const LostUpdate *x = a;
    const LostUpdate *y = b;
    if (x->local->span.lo != y->local->span.lo) {
        return x->local->span.lo < y->local->span.lo ? -1 : 1;
    }
    return (x->at.lo > y->at.lo) - (x->at.lo < y->at.lo);
}

enum { LOST_PEERS = 3 };

static void report_lost(Places *p, LiveCheck *c)
{
    if (c->lost.len) {
        qsort(c->lost.data, c->lost.len, sizeof *c->lost.data, compare_lost);
    }
    for (uint32_t i = 0; i < c->lost.len;) {
        const Def *local = c->lost.data[i].local;
        const char *name = local->name->text;
        Diag *d = diag_add(p->diags, DIAG_LOST_UPDATE, c->lost.data[i].at, name);
        diag_peer(p->diags, d, local->span, "`%s` holds %s", name, view_text(p, local));
        uint32_t peers = 0;
        for (i++; i < c->lost.len && c->lost.data[i].local == local; i++) {
            if (peers++ < LOST_PEERS && c->lost.data[i].at.lo != c->lost.data[i - 1].at.lo) {
                diag_peer(p->diags, d, c->lost.data[i].at, "so is this change");
            }
        }
        fix_view(p, d, local);
    }
}

static void check_uses(Places *p, Expr *body)
{
    if (p->tracked.len) {
        LiveCheck c = {.program = p->program,
                       .scratch = p->scratch,
                       .tracked = p->tracked.data,
                       .count = p->tracked.len};
        live_check(&c, body);
        report_lost(p, &c);
    }
}

/* Returns the span of the `mut` before a name, including trailing whitespace. The span is empty if
   there is no `mut`. */
static Span mut_before(Places *p, Span name)
{
    SourceFile *f = sources_find(&p->program->session->sources, name.lo);
    Span none = {name.lo, name.lo};
    if (!f) {
        return none;
    }
    uint32_t at = name.lo - f->base;
    while (at > 0 && f->text[at - 1] == ' ') {
        at--;
    }
    if (at < 3 || memcmp(f->text + at - 3, "mut", 3) != 0) {
        return none;
    }
    return (Span){f->base + at - 3, name.lo};
}

static void check_unused_mut(Places *p)
{
    if (!p->fun || !p->fun->checked) {
        return;
    }
    for (uint32_t i = 0; i < p->seen.len; i++) {
        const Def *d = p->seen.data[i];
        const Local *l = local_of(p, d);
        if (!d->local->is_mut || d->local->is_changed || d->name->text[0] == '_' ||
            (d->local->is_param && p->fun->trait_method)) {
            continue;
        }
        Diag *diag = diag_add(p->diags, DIAG_UNUSED_MUT, d->span, d->name->text);
        Span mut = mut_before(p, d->span);
        bool bare = l->binder && l->binder->kind == EX_LET && !l->binder->let.keyword;
        if (mut.lo < mut.hi && !bare) {
            diag_fix(p->diags, diag, FIX_CERTAIN, mut, "", "remove `mut`");
        }
    }
}

void places_root(Places *p, const FlowRoot *root)
{
    if (arena_used(p->scratch) > SCRATCH_KEPT) {
        arena_free(p->scratch);
        p->scratch = arena_new(0, NULL, NULL);
        p->seen.data = NULL;
        p->seen.cap = 0;
        p->tracked.data = NULL;
        p->tracked.cap = 0;
    }
    p->body++;
    p->level = 0;
    p->seen.len = 0;
    p->tracked.len = 0;
    bool clause = root->kind == ROOT_REQUIRES || root->kind == ROOT_ENSURES;
    p->fun = root->fun;
    for (uint32_t i = 0; root->fun && !clause && i < root->fun->params.len; i++) {
        enter_local(p, root->fun->params.data[i], NULL, NULL);
    }
    uint32_t errors = diags_errors(p->diags);
    visit(p, root->body);
    check_uses(p, root->body);
    /* Report an unneeded `mut` only if the body had no errors. An erroneous expression may have
       been meant to mutate the variable. */
    if (diags_errors(p->diags) == errors) {
        check_unused_mut(p);
    }
}

Places *places_begin(Program *p, Arena *a)
{
    Places *places = ARENA_NEW(a, Places);
    places->program = p;
    places->diags = p->session->diags;
    places->scratch = arena_new(0, NULL, NULL);
    return places;
}

void places_end(Places *p)
{
    arena_free(p->scratch);
}
