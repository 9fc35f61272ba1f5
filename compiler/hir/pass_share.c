/* Finds the COPYs whose result can share storage with the operand, because neither is mutated.

   The pass `copies` handles a variable that is a copy of one place. This pass tracks values into
   Options, records and lists, so that `let all = this.accounts.values()` does not copy every
   account.

   A variable is a view if the function only reads it, assigns it as a whole or appends to it, and
   everything that it contains is steady. A value is steady if nothing mutates its storage before
   the function returns: it is fresh, or part of a constant, a by-value parameter or a view. The
   analysis is optimistic: it assumes that all variables are views and iterates to a fixpoint.

   The COPYs are marked rather than removed, because other passes rely on variables owning their
   contents. */
#include "hir/passes.h"
#include "hir/walk.h"

/* Maximum number of fixpoint iterations; two or three are typical. If the limit is reached, the
 * pass gives up and treats every variable as an OWNER. That keeps its time linear even for long
 * chains of variables. */
enum { MAX_ROUNDS = 16 };

/* How the function uses a variable, ordered from the most to the least sharing of storage
   allowed. */
typedef enum Role {
    VIEW,
    GROWING, /* like VIEW, but the list is appended to, so only its items may share storage */
    OWNER    /* mutated in place, moved from, or holds a value whose storage may be mutated later */
} Role;

typedef struct Share {
    HExpr *const *alias_of;
    Role *role;   /* indexed by HLocal.index */
    bool changed; /* a role has changed in this iteration */
    bool steady;  /* the result of note_steady */
} Share;

static void raise_role(Share *s, const HLocal *local, Role role)
{
    if (!local || local->kind != HL_VAR || !local->type->has_heap || s->role[local->index] >= role)
        return;
    s->role[local->index] = role;
    s->changed = true;
}

/* ---- steady values --------------------------------------------------------------------------- */

static bool is_steady_place(const Share *s, const HExpr *e)
{
    bool in_item = false;
    for (const HExpr *next = e; next;) {
        e = next;
        in_item |= hir_is_element(e);
        next = e->kind == HX_LOCAL ? s->alias_of[e->local->index] : hir_base(e);
    }
    if (e->kind != HX_LOCAL)
        return e->kind == HX_GLOBAL;
    if (e->local->kind != HL_VAR)
        return e->local->kind == HL_PARAM;
    return s->role[e->local->index] <= (in_item ? GROWING : VIEW);
}

static void note_steady(void *user, HExpr **slot)
{
    Share *s = user;
    HExpr *e = *slot;
    /* These values are safe to share, because nothing else can mutate their storage. A value
       without collections has no storage to share. A call's result belongs to the caller. A COPY is
       elided only if its operand is never mutated. */
    if (!e->type->has_heap || e->kind == HX_COPY || e->kind == HX_CALL || e->kind == HX_CALL_VALUE)
        return;
    if (hir_is_place(e))
        s->steady &= is_steady_place(s, e);
    else
        hir_operands(e, note_steady, s);
}

static bool is_steady(Share *s, HExpr *e)
{
    s->steady = true;
    note_steady(s, &e);
    return s->steady;
}

/* ---- value flow ------------------------------------------------------------------------------ */

static HExprFn read_value, take_value;

static void change_place(void *user, HExpr **place)
{
    Share *s = user;
    raise_role(s, hir_true_root(*place, s->alias_of), OWNER);
}

/* Tracks the value `e` to its consumer. `taken` is true if the consumer may mutate the value or
   retain it after the function returns. */
static void follow(Share *s, HExpr *e, bool taken)
{
    taken &= e->type->has_heap;
    hir_changed_operands(e, change_place, s);
    switch (e->kind) {
    case HX_LOCAL:
        if (taken)
            change_place(s, &e);
        break;
    case HX_COPY:
        e->copy.shares = !taken && is_steady(s, e->copy.operand);
        taken = false;
        break;
    case HX_CALL:
    case HX_CALL_VALUE: /* a callee copies any argument that it retains */ taken = false; break;
    case HX_CALL_HOST:
    case HX_CLOSURE: taken = true; break;
    case HX_PRIM: taken |= hir_prim(e->prim.op)->mutates; break;
    case HX_CONST:
    case HX_STRING:
    case HX_GLOBAL:
    case HX_FIELD:
    case HX_PAYLOAD:
    case HX_ELEM:
    case HX_SLOT:
    case HX_UNARY:
    case HX_BINARY:
    case HX_CONVERT:
    case HX_AND:
    case HX_OR:
    case HX_SELECT:
    case HX_RECORD:
    case HX_VARIANT:
    case HX_LIST:
    case HX_MAP:
    case HX_IS_CASE:
    case HX_COUNT: break;
    }
    hir_operands(e, taken ? take_value : read_value, s);
}

static void read_value(void *user, HExpr **e)
{
    follow(user, *e, false);
}
static void take_value(void *user, HExpr **e)
{
    follow(user, *e, true);
}

/* Tracks `value` as it is stored in `variable`. If the variable's role is at least `takes`, the
   variable takes ownership of the value, so the value cannot be shared. */
static void put(Share *s, const HLocal *variable, HExpr *value, Role takes)
{
    if (!is_steady(s, value))
        raise_role(s, variable, OWNER);
    follow(s, value, s->role[variable->index] >= takes);
}

static bool is_variable(const HExpr *e)
{
    return e->kind == HX_LOCAL && e->local->kind == HL_VAR;
}

static bool adds_to_variable(const HExpr *e)
{
    return e->kind == HX_PRIM &&
           (e->prim.op == HP_LIST_RESERVE || e->prim.op == HP_LIST_PUSH ||
            e->prim.op == HP_MAP_INSERT || e->prim.op == HP_SET_INSERT) &&
           is_variable(e->prim.args.data[0]);
}

static void follow_stmt(Share *s, HStmt *st)
{
    if (st->kind == HS_LET && st->let.init) {
        put(s, st->let.local, st->let.init, GROWING);
    } else if (st->kind == HS_SET && is_variable(st->set.place)) {
        put(s, st->set.place->local, st->set.value, GROWING);
    } else if (st->kind == HS_SET) {
        change_place(s, &st->set.place);
        hir_stmt_exprs(st, take_value, s);
    } else if (st->kind == HS_EXPR && adds_to_variable(st->expr)) {
        HExpr **args = st->expr->prim.args.data;
        raise_role(s, args[0]->local, GROWING);
        for (uint32_t i = 1; i < st->expr->prim.args.len; i++)
            put(s, args[0]->local, args[i], OWNER);
    } else {
        bool takes = st->kind == HS_RETURN || (st->kind == HS_ALIAS && !hir_is_place(st->let.init));
        hir_stmt_exprs(st, takes ? take_value : read_value, s);
    }
}

static void follow_block(void *user, HBlock *b)
{
    for (uint32_t i = 0; i < b->stmts.len; i++) {
        follow_stmt(user, b->stmts.data[i]);
        hir_stmt_blocks(b->stmts.data[i], follow_block, user);
    }
}

bool pass_share(HProgram *p)
{
    for (uint32_t i = 0; i < p->funcs.len; i++) {
        HFunc *f = p->funcs.data[i];
        if (!(f->effects & HEFF_ALLOCS))
            continue;
        Share s = {.alias_of = hir_aliases(p, f),
                   .role = ARENA_ARRAY(p->arena, Role, f->locals.len + 1),
                   .changed = true};
        for (uint32_t round = 1; s.changed; round++) {
            for (uint32_t k = 0; round == MAX_ROUNDS && k < f->locals.len; k++)
                s.role[k] = OWNER;
            s.changed = false;
            follow_block(&s, &f->body);
        }
    }
    return true;
}
