/* Runs the statements of a constraint on symbolic values. Each branch runs to the end of the
   function, so the result is a decision tree. A loop over a constant range is unrolled. A loop over
   a collection runs once, on any element, and becomes a quantifier. At a statement that cannot be
   followed, the result of that branch is unknown. */
#include "emit/schema/symbolic.h"

#include "hir/walk.h"

enum { MAX_STEPS = 4000, MAX_CALL_DEPTH = 16 };

/* A block that is being run, and through `outer` what remains to be run after it. */
typedef struct Frame {
    const struct Frame *outer;
    const HBlock *block;
    uint32_t next;        /* index of the next statement */
    const HStmt *owner;   /* the BLOCK or RANGE statement whose body it is, or NULL */
    bool is_quantifier;   /* `owner` is a loop over a collection */
    const Binding *entry; /* quantifiers: the variables before the loop */
    uint64_t index,
        end; /* unrolled loops: the variable's value, and the first one past the range */
} Frame;

static const Symbolic *run(Execution *x, Frame frame, const Binding *bindings);

bool execution_step(Execution *x)
{
    if (!x->steps)
        return false;
    x->steps--;
    return true;
}

static const Binding *bind(Execution *x, const Binding *earlier, const HLocal *l,
                           const Symbolic *value)
{
    Binding *b = ARENA_NEW(x->arena, Binding);
    *b = (Binding){earlier, l, value};
    return b;
}

static const Symbolic *exit_with(Execution *x, const Symbolic *result)
{
    return symbolic_new(x, (Symbolic){.kind = SYMBOLIC_EXIT, .first = result});
}

/* Returns `result` from the function. A result that depends on the element of a loop means nothing
   outside of that loop. */
static const Symbolic *finish(Execution *x, const Frame *frame, const Symbolic *result)
{
    const Symbolic *outside = symbolic_is_constant(result) ? result : symbolic_unknown();
    for (; frame; frame = frame->outer)
        if (frame->is_quantifier)
            result = outside = exit_with(x, outside);
    return result;
}

static const Symbolic *give_up(Execution *x, const Frame *frame)
{
    return finish(x, frame, symbolic_unknown());
}

/* ---- loops ----------------------------------------------------------------------------------- */

/* Runs the iteration `frame.index` of an unrolled loop, or what follows the loop. */
static const Symbolic *iterate(Execution *x, Frame frame, const Binding *bindings)
{
    if (frame.index >= frame.end)
        return run(x, *frame.outer, bindings);
    const HLocal *counter = frame.owner->range.local;
    frame.next = 0;
    return run(x, frame,
               bind(x, bindings, counter, symbolic_number(x, counter->type, frame.index)));
}

static const Symbolic *end_of_block(Execution *x, Frame frame, const Binding *bindings)
{
    if (frame.is_quantifier) {
        for (const Binding *b = bindings; b != frame.entry; b = b->earlier)
            if (symbolic_of_local(frame.entry, b->local))
                return give_up(x, &frame);
        return symbolic_new(x, (Symbolic){.kind = SYMBOLIC_CONTINUE});
    }
    if (frame.owner && frame.owner->kind == HS_RANGE) {
        frame.index++;
        return iterate(x, frame, bindings);
    }
    return frame.outer ? run(x, *frame.outer, bindings) : symbolic_unknown();
}

/* Returns the variables after a loop is left: only constants are taken out of it. */
static const Binding *after_loop(Execution *x, const Binding *inside, const Binding *entry)
{
    if (inside == entry)
        return entry;
    const Symbolic *value =
        symbolic_is_constant(inside->value) ? inside->value : symbolic_unknown();
    return bind(x, after_loop(x, inside->earlier, entry), inside->local, value);
}

static bool has_label(const Frame *frame, uint32_t label)
{
    const HStmt *s = frame->owner;
    return s && (s->kind == HS_RANGE ? s->range.label : s->loop.label) == label;
}

static const Symbolic *jump(Execution *x, const Frame *frame, const Binding *bindings,
                            const HStmt *s)
{
    bool is_target = has_label(frame, s->jump.label);
    if (is_target && s->kind == HS_CONTINUE)
        return end_of_block(x, *frame, bindings);
    if (frame->is_quantifier)
        bindings = after_loop(x, bindings, frame->entry);
    const Symbolic *result =
        is_target ? run(x, *frame->outer, bindings) : jump(x, frame->outer, bindings, s);
    return frame->is_quantifier ? exit_with(x, result) : result;
}

static bool is_same_outcome(const Symbolic *a, const Symbolic *b)
{
    if (a->kind != b->kind)
        return false;
    if (a->kind == SYMBOLIC_EXIT)
        return is_same_outcome(a->first, b->first);
    return a->kind == SYMBOLIC_CONTINUE || (a->kind == SYMBOLIC_TEST && a->cond == b->cond);
}

/* Returns the condition under which an iteration goes on to the next element. Merges the results of
   its exits into *result, which starts as NULL. */
static const Cond *continues(Execution *x, const Symbolic *outcome, const Symbolic **result)
{
    if (outcome->kind == SYMBOLIC_CHOICE) {
        const Cond *first = continues(x, outcome->first, result);
        return symbolic_either(x, outcome->cond, first, continues(x, outcome->second, result));
    }
    if (outcome->kind == SYMBOLIC_CONTINUE)
        return cond_bool(true);
    if (!*result)
        *result = outcome->first;
    else if (!is_same_outcome(*result, outcome->first))
        *result = symbolic_choice(x, symbolic_unknown_cond(x), *result, outcome->first);
    return cond_bool(false);
}

/* If the loop `s` only inserts each element into an empty set, as `to_set()` does, returns the
   variable of that set. */
static const HLocal *collected_set(Execution *x, const HStmt *s, const Binding *inside, Part *list)
{
    const HStmt *only = s->range.body.stmts.len == 1 ? s->range.body.stmts.data[0] : NULL;
    const HExpr *e = only && only->kind == HS_EXPR ? only->expr : NULL;
    if (!e || e->kind != HX_PRIM || e->prim.op != HP_SET_INSERT || list->type->kind != HT_LIST)
        return NULL;
    const HExpr *place = e->prim.args.data[0];
    const Symbolic *set = symbolic_of(x, inside, place),
                   *item = symbolic_of(x, inside, e->prim.args.data[1]);
    bool collects = place->kind == HX_LOCAL && place->local->kind == HL_VAR &&
                    set->kind == SYMBOLIC_MAKE && !set->constant->make.args.len &&
                    item->kind == SYMBOLIC_PART && item->part->parent == list;
    return collects ? place->local : NULL;
}

static const Symbolic *quantify(Execution *x, Frame body, const Symbolic *collection)
{
    Part *part = collection->part;
    const Symbolic *index = symbolic_new(x, (Symbolic){.kind = SYMBOLIC_INDEX, .part = part}),
                   *on_exit = NULL;
    const Binding *inside = bind(x, body.entry, body.owner->range.local, index);
    const HLocal *set = collected_set(x, body.owner, inside, part);
    if (set) {
        const Symbolic *distinct =
            symbolic_new(x, (Symbolic){.kind = SYMBOLIC_DISTINCT, .part = part});
        return run(x, *body.outer, bind(x, body.entry, set, distinct));
    }
    body.is_quantifier = true;
    Cond all = {.kind = COND_ALL, .left = continues(x, run(x, body, inside), &on_exit)};
    if (all.left->kind == COND_FALSE)
        all = (Cond){.kind = COND_LENGTH, .op = HB_EQ, .number = 0};
    const Symbolic *on_end = run(x, *body.outer, body.entry);
    return on_exit ? symbolic_choice(x, symbolic_satisfies(x, collection, all), on_end, on_exit)
                   : on_end;
}

static bool is_count(const Symbolic *t)
{
    return t->kind == SYMBOLIC_CONSTANT && t->constant->bits <= MAX_STEPS;
}

static const Symbolic *run_range(Execution *x, const Frame *rest, const Binding *b, const HStmt *s)
{
    const Symbolic *low = symbolic_of(x, b, s->range.lo), *high = symbolic_of(x, b, s->range.hi);
    Frame body = {.outer = rest, .block = &s->range.body, .owner = s, .entry = b};
    if (is_count(low) && is_count(high)) {
        body.index = low->constant->bits;
        body.end = high->constant->bits + s->range.inclusive;
        return iterate(x, body, b);
    }
    bool is_over_collection = is_count(low) && low->constant->bits == 0 && !s->range.inclusive &&
                              high->kind == SYMBOLIC_LENGTH && high->first->kind == SYMBOLIC_PART &&
                              high->first->part->type->kind != HT_STRING;
    return is_over_collection ? quantify(x, body, high->first) : give_up(x, rest);
}

/* ---- branches -------------------------------------------------------------------------------- */

static const Symbolic *run_block(Execution *x, const Frame *rest, const Binding *b,
                                 const HBlock *block)
{
    return run(x, (Frame){.outer = rest, .block = block}, b);
}

static const Symbolic *run_if(Execution *x, const Frame *rest, const Binding *b, const HStmt *s)
{
    const Cond *cond = symbolic_truth(x, symbolic_of(x, b, s->if_.cond));
    const Symbolic *first = cond->kind == COND_FALSE ? NULL : run_block(x, rest, b, &s->if_.then);
    const Symbolic *second = cond->kind == COND_TRUE ? NULL : run_block(x, rest, b, &s->if_.else_);
    return symbolic_choice(x, cond, first, second);
}

static const Cond *selects(Execution *x, const Symbolic *subject, HType *type, const HSwitchCase *c)
{
    const Cond *any = cond_bool(false);
    for (uint32_t i = 0; i < c->values.len; i++) {
        uint64_t value = c->values.data[i];
        const Cond *one =
            type->kind == HT_VARIANT
                ? symbolic_satisfies(x, subject, (Cond){.kind = COND_CASE, .number = value})
                : symbolic_compare(x, subject, HB_EQ,
                                   type->kind == HT_BOOL ? symbolic_test(x, cond_bool(value))
                                                         : symbolic_number(x, type, value));
        any = symbolic_either(x, any, cond_bool(true), one);
    }
    return any;
}

static const Symbolic *run_switch(Execution *x, const Frame *rest, const Binding *b, const HStmt *s)
{
    const Symbolic *subject = symbolic_of(x, b, s->switch_.subject);
    const Symbolic *result =
        s->switch_.has_default ? run_block(x, rest, b, &s->switch_.default_) : NULL;
    for (uint32_t i = s->switch_.cases.len; i-- > 0;) {
        const HSwitchCase *c = &s->switch_.cases.data[i];
        const Symbolic *branch = run_block(x, rest, b, &c->body);
        const Cond *cond = result ? selects(x, subject, s->switch_.subject->type, c) : NULL;
        result = cond ? symbolic_choice(x, cond, branch, result) : branch;
    }
    return result ? result : give_up(x, rest);
}

/* ---- statements ------------------------------------------------------------------------------ */

static void note_change(void *changes, HExpr **e)
{
    *(bool *)changes |= (hir_effects_of(*e) & HE_CHANGE) != 0;
}

static bool changes_operands(HStmt *s)
{
    bool changes = false;
    hir_stmt_exprs(s, note_change, &changes);
    return changes;
}

static const Symbolic *initial_value(Execution *x, const Binding *b, const HStmt *s)
{
    /* An alias would follow later assignments to its root. */
    const HLocal *root = s->kind == HS_ALIAS ? hir_place_root(s->let.init) : NULL;
    return !s->let.init || (root && root->mutable_) ? symbolic_unknown()
                                                    : symbolic_of(x, b, s->let.init);
}

static const Symbolic *run_statement(Execution *x, const Frame *rest, const Binding *b,
                                     const HStmt *s)
{
    switch ((int)s->kind) {
    case HS_LET:
    case HS_ALIAS: return run(x, *rest, bind(x, b, s->let.local, initial_value(x, b, s)));
    case HS_SET:
        if (s->set.place->kind != HX_LOCAL || s->set.place->local->kind != HL_VAR)
            return give_up(x, rest);
        return run(x, *rest, bind(x, b, s->set.place->local, symbolic_of(x, b, s->set.value)));
    case HS_IF: return run_if(x, rest, b, s);
    case HS_SWITCH: return run_switch(x, rest, b, s);
    case HS_RANGE: return run_range(x, rest, b, s);
    case HS_BLOCK: return run(x, (Frame){.outer = rest, .block = &s->loop.body, .owner = s}, b);
    case HS_BREAK:
    case HS_CONTINUE: return jump(x, rest, b, s);
    case HS_RETURN:
        return s->value ? finish(x, rest, symbolic_of(x, b, s->value)) : give_up(x, rest);
    case HS_CHECK:
        return symbolic_is_constant(symbolic_of(x, b, s->check.value)) ? run(x, *rest, b)
                                                                       : give_up(x, rest);
    case HS_TRAP:
        /* A trap rejects the value. In a callee, `false` might be negated by the caller. */
        return x->depth == 1 ? finish(x, rest, symbolic_test(x, cond_bool(false)))
                             : give_up(x, rest);
    default: return give_up(x, rest);
    }
}

static const Symbolic *run(Execution *x, Frame frame, const Binding *bindings)
{
    if (!execution_step(x))
        return give_up(x, &frame);
    if (frame.next == frame.block->stmts.len)
        return end_of_block(x, frame, bindings);
    HStmt *s = frame.block->stmts.data[frame.next++];
    return changes_operands(s) ? give_up(x, &frame) : run_statement(x, &frame, bindings, s);
}

const Symbolic *execute_call(Execution *x, const HFunc *f, const Symbolic **args)
{
    if (x->depth == MAX_CALL_DEPTH || hir_works_in_parts(f))
        return symbolic_unknown();
    const Binding *bindings = NULL;
    for (uint32_t i = 0; i < f->nparams; i++)
        bindings = bind(x, bindings, f->locals.data[i], args[i]);
    x->depth++;
    const Symbolic *result = run_block(x, NULL, bindings, &f->body);
    x->depth--;
    return result;
}

const Cond *cond_of_rule(HProgram *p, Rule *rule, Part *subject)
{
    Execution x = {.program = p, .arena = p->arena, .rule = rule, .steps = MAX_STEPS};
    const Symbolic *this = symbolic_new(&x, (Symbolic){.kind = SYMBOLIC_PART, .part = subject});
    const Symbolic *result = execute_call(&x, rule->conjunct->holds, &this);
    x.steps = MAX_STEPS;
    return symbolic_truth(&x, result);
}
