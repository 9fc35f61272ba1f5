/* Compares the places that expressions mutate and read: see flow_order.h. */
#include "sema/flow_order.h"
#include "sema/flow_graph.h"

/* An expression that reads more places than this is assumed to read everything, which keeps the
   analysis linear. */
enum { MAX_READS = 32 };

/* ---- mutations ------------------------------------------------------------------------------ */

/* Callback for a mutated place. `fields` is the mask of the fields that may be mutated, as in
   FunInfo.writes. */
typedef void ChangeFn(void *user, const Expr *place, uint64_t fields);

/* Calls `f` for the places that `e` itself mutates, excluding those that its operands mutate. */
static void own_changes(const Expr *e, ChangeFn *f, void *user)
{
    if (e->kind == EX_ASSIGN && !e->assign.declares)
        f(user, e->assign.place, UINT64_MAX);
    if (e->kind != EX_CALL || !e->call.target)
        return;
    if (call_changes_receiver(e)) {
        const FunInfo *fun = flow_callee(e->call.target);
        bool known = e->call.target->kind == CALL_METHOD && fun && fun->writes;
        f(user, e->call.receiver, known ? fun->writes : UINT64_MAX);
    }
    for (uint32_t i = 0; i < e->call.args.len; i++)
        if (call_changes_argument(e, i))
            f(user, e->call.args.data[i], UINT64_MAX);
}

static void note_change(void *found, const Expr *place, uint64_t fields)
{
    (void)place, (void)fields;
    *(bool *)found = true;
}

static void note_child(void *found, Expr *child)
{
    *(bool *)found |= flow_changes(child);
}

bool flow_changes(Expr *e)
{
    /* skip closures: creating one mutates nothing, and its body mutates only its own locals */
    if (!e->changes_known && e->kind != EX_CLOSURE) {
        bool found = false;
        own_changes(e, note_change, &found);
        flow_children(e, note_child, &found);
        e->changes = found;
        e->changes_known = true;
    }
    return e->changes;
}

/* ---- reads ---------------------------------------------------------------------------------- */

typedef struct Reads {
    Place places[MAX_READS];
    uint32_t count;
    bool disturbed;
} Reads;

static void add_reads(void *user, Expr *e)
{
    Reads *r = user;
    const Expr *root = e;
    while (root->kind == EX_FIELD || root->kind == EX_TUPLE_INDEX)
        root = root->kind == EX_FIELD ? root->field.base : root->tuple_index.base;
    /* For a method call, visit the receiver instead of the callee, which has the form of a field
       access but is not one. */
    if (e->kind == EX_CALL && e->call.receiver) {
        add_reads(r, e->call.receiver);
        for (uint32_t i = 0; i < e->call.args.len; i++)
            add_reads(r, e->call.args.data[i]);
    } else if (root->kind != EX_NAME && root->kind != EX_THIS) {
        flow_children(e, add_reads, r);
    } else if (r->count == MAX_READS) {
        r->disturbed = true;
    } else {
        r->places[r->count] = place_of(e);
        r->count += r->places[r->count].root != PLACE_NONE;
    }
}

static void compare_change(void *user, const Expr *target, uint64_t fields)
{
    Reads *r = user;
    Place changed = place_of(target);
    for (uint32_t i = 0; i < r->count; i++) {
        const Place *read = &r->places[i];
        uint32_t step = read->len > changed.len ? read->steps[changed.len] : STEP_ELEMENT;
        r->disturbed |= place_overlaps(&changed, read) &&
                        (step < STEP_FIELD || fields & state_bit(step - STEP_FIELD));
    }
}

static void compare_changes(void *user, Expr *e)
{
    const Reads *r = user;
    if (r->disturbed || !flow_changes(e))
        return;
    own_changes(e, compare_change, user);
    flow_children(e, compare_changes, user);
}

bool flow_disturbs(Expr *later, Expr *earlier)
{
    if (!flow_changes(later))
        return false;
    Reads reads = {.count = 0};
    add_reads(&reads, earlier);
    compare_changes(&reads, later);
    return reads.disturbed;
}

bool flow_disturbs_receiver(Expr *call)
{
    for (uint32_t i = 0; i < call->call.args.len; i++)
        if (flow_disturbs(call->call.args.data[i], call->call.receiver))
            return true;
    return false;
}

/* Whether `guard` may mutate something that the matched expression `subject` depends on. If the
   subject is a storage location such as `xs[i]`, only a mutation of that location matters. A change
   to `i` does not, because indices and keys are evaluated before any guard. */
static bool disturbs_subject(Expr *guard, Expr *subject)
{
    Reads reads = {.places = {place_of(subject)}, .count = 1};
    if (reads.places[0].root == PLACE_NONE)
        return flow_disturbs(guard, subject);
    compare_changes(&reads, guard);
    return reads.disturbed;
}

Expr *flow_disturbing_guard(Expr *match)
{
    for (uint32_t i = 0; i < match->match.arms.len; i++) {
        Expr *guard = match->match.arms.data[i].guard;
        if (guard && disturbs_subject(guard, match->match.subject))
            return guard;
    }
    return NULL;
}
