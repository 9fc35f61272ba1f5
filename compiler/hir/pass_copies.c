/* Copy elision. Lowering inserts a COPY wherever a value that contains a list, map or set is read
   from a place and retained. This pass removes a COPY
   - if the place is an owned variable at its last use, which turns the copy into a move;
   - if it initialises a variable, and neither the variable nor the source is mutated while the
     variable is live.
   A large value that is only read becomes an ALIAS instead of a copy. */
#include "hir/passes.h"
#include "hir/usage.h"

typedef struct Copies {
    Usage use;
    HExpr **alias_of; /* the same as use.alias_of */
    bool *owned;      /* indexed by local: whether it is the sole owner of its storage */
    bool *moved;      /* indexed by local: whether its storage has been moved to another owner */
    /* For each local, the index (within its block) of the statement that moves its storage to
       another owner, or 0. */
    uint32_t *moved_at;
    /* For each local, the expression whose elements the local shares instead of copying them, or
       NULL. */
    HExpr **lender;
    uint32_t *seen; /* indexed by local: number of uses so far in the current statement */
    HStmt *stmt;    /* the current statement */
    HBlock *block;  /* the current statement is block->stmts.data[at] */
    uint32_t at;
    bool *has_let; /* indexed by local: whether a LET declares it */
} Copies;

/* ---- owned variables ------------------------------------------------------------------------- */

static void note_lets(void *user, HBlock *b)
{
    Copies *c = user;
    for (uint32_t i = 0; i < b->stmts.len; i++) {
        HStmt *s = b->stmts.data[i];
        if (s->kind == HS_LET) {
            uint32_t l = s->let.local->index;
            c->has_let[l] = true;
            c->owned[l] = !s->let.init || hir_is_fresh(s->let.init);
        }
        hir_stmt_blocks(s, note_lets, c);
    }
}

static void note_sets(void *user, HBlock *b)
{
    Copies *c = user;
    for (uint32_t i = 0; i < b->stmts.len; i++) {
        HStmt *s = b->stmts.data[i];
        if (s->kind == HS_SET && s->set.value->type->has_heap && !hir_is_fresh(s->set.value)) {
            HLocal *root = hir_true_root(s->set.place, c->alias_of);
            if (root)
                c->owned[root->index] = false;
        }
        hir_stmt_blocks(s, note_sets, c);
    }
}

/* ---- uses through aliases -------------------------------------------------------------------- */

typedef struct FamilyUse {
    Copies *c;
    const HLocal *root;
    uint32_t n;
} FamilyUse;

static void count_family(void *user, HExpr **e)
{
    FamilyUse *u = user;
    if ((*e)->kind != HX_LOCAL)
        return;
    HLocal *l = (*e)->local;
    if (l == u->root || hir_true_root(*e, u->c->alias_of) == u->root)
        u->n++;
}

static uint32_t family_uses(Copies *c, HStmt *s, const HLocal *root)
{
    FamilyUse u = {c, root, 0};
    HBlock one = {{&s, 1}};
    hir_block_exprs(&one, count_family, &u);
    return u.n;
}

/* ---- moves ----------------------------------------------------------------------------------- */

/* Whether this read of the place is the last use of its root variable. */
static bool is_last_use(Copies *c, const HExpr *place)
{
    HLocal *root = hir_true_root(place, c->alias_of);
    if (!root || root->kind != HL_VAR || !c->owned[root->index] || !c->has_let[root->index])
        return false;
    const LocalUse *u = &c->use.local[root->index];
    /* fast path: a single use needs no scan of the statement */
    bool only = u->count == 1 && !u->aliased;
    if (!only && (family_uses(c, c->stmt, root) != c->seen[root->index] + 1 ||
                  /* Do not move from a variable that the statement also mutates. For example, in
                     f(mut xs, [xs]), xs must still be copied. */
                  hir_stmt_changes(c->stmt, place, c->alias_of)))
        return false;
    if (c->stmt->kind == HS_RETURN)
        return true;
    return place->kind == HX_LOCAL && place->local == root && u->home == c->block &&
           u->last <= c->at;
}

static void forget_use(void *user, HExpr **slot)
{
    Copies *c = user;
    HLocal *root = (*slot)->kind == HX_LOCAL ? hir_true_root(*slot, c->alias_of) : NULL;
    if (root)
        c->seen[root->index] = 0;
}

static void forget_tree(void *user, HExpr **slot)
{
    hir_expr_tree(slot, forget_use, user);
}

/* Turns a COPY into a move if it is the last use of the copied variable. Expressions are visited in
   evaluation order, so that only the last of several uses moves the storage. */
static void move_in_expr(void *user, HExpr **slot)
{
    Copies *c = user;
    HExpr *e = *slot;
    HLocal *root = e->kind == HX_LOCAL ? hir_true_root(e, c->alias_of) : NULL;
    if (root)
        c->seen[root->index]++;
    if (e->kind == HX_COPY && is_last_use(c, e->copy.operand)) {
        *slot = e->copy.operand;
        root = hir_true_root(*slot, c->alias_of);
        c->moved[root->index] = true;
        if (c->stmt->kind != HS_RETURN)
            c->moved_at[root->index] = c->at;
        return;
    }
    hir_operands(e, move_in_expr, c);
}

static void moves_in(void *user, HBlock *b)
{
    Copies *c = user;
    for (uint32_t i = 0; i < b->stmts.len; i++) {
        HStmt *s = b->stmts.data[i];
        c->stmt = s;
        c->block = b;
        c->at = i;
        hir_stmt_exprs(s, forget_tree, c);
        hir_stmt_exprs(s, move_in_expr, c);
        hir_stmt_blocks(s, moves_in, c);
    }
}

/* ---- aliases for unmodified values ----------------------------------------------------------- */

/* A candidate borrow: a variable that would share storage instead of copying it. */
typedef struct Loan {
    Copies *c;
    HBlock *b;
    uint32_t at, last; /* indexes in `b` of the variable's declaration and of its last use */
    /* True while checking the second link in a chain of borrows. If x borrows from y and y borrows
       from z, this is set while z is checked. */
    bool indirect;
    bool changed;
} Loan;

static void check_loan(void *user, HExpr **e)
{
    Loan *l = user;
    const Copies *c = l->c;
    const HLocal *root = hir_true_root(*e, c->alias_of);
    if (!root) {
        hir_operands(*e, check_loan, l);
        return;
    }
    for (uint32_t i = l->at + 1; i <= l->last && i < l->b->stmts.len && !l->changed; i++)
        l->changed = hir_stmt_changes(l->b->stmts.data[i], *e, c->alias_of);
    if (c->use.local[root->index].home != l->b)
        /* The variable that is borrowed from (`root`) is declared outside `b`. It therefore cannot
           be moved within `b`, and whatever it borrows in turn stays valid throughout `b`. */
        return;
    uint32_t moved = c->moved_at[root->index];
    /* after a move, the new owner may mutate the storage */
    l->changed |= moved > l->at && moved <= l->last;
    if (!c->lender[root->index] || l->changed)
        return;
    Loan further = *l;
    further.indirect = true;
    if (!l->indirect)
        check_loan(&further, &c->lender[root->index]);
    /* Only one level of indirect borrowing is followed; for a longer chain, assume a mutation. */
    l->changed = l->indirect || further.changed;
}

/* Whether a statement after index `at` may mutate what `value` refers to while `x` is live. */
static bool changed_while_used(Copies *c, HBlock *b, uint32_t at, const HLocal *x, HExpr *value)
{
    Loan loan = {.c = c, .b = b, .at = at, .last = c->use.local[x->index].last};
    check_loan(&loan, &value);
    return loan.changed;
}

static uint32_t flat_size(const HType *t, uint32_t limit)
{
    uint32_t n = 0;
    if (t->kind == HT_VARIANT)
        n = 1;
    if (t->kind != HT_RECORD && t->kind != HT_VARIANT)
        return 1;
    for (uint32_t i = 0; i < t->fields.len && n < limit; i++)
        n += flat_size(t->fields.data[i].type, limit);
    for (uint32_t i = 0; i < t->cases.len && n < limit; i++)
        for (uint32_t j = 0; j < t->cases.data[i].fields.len && n < limit; j++)
            n += flat_size(t->cases.data[i].fields.data[j].type, limit);
    return n;
}

/* Whether a read-only variable of type `t` should become an alias instead of a shallow copy. A
   record or variant of at least three scalars becomes an alias because a pointer is cheaper. A type
   that contains a collection becomes an alias so that later passes know which variable owns the
   collection. */
static bool wants_alias(const HType *t)
{
    if (t->kind == HT_LIST || t->kind == HT_MAP || t->kind == HT_SET)
        return true;
    return (t->kind == HT_RECORD || t->kind == HT_VARIANT) && (t->has_heap || flat_size(t, 3) >= 3);
}

/* Removes the COPY in a statement such as `let x = copy(list_sort(xs))` if nothing mutates xs while
   x is live. The new list then shares its elements with xs. */
static void borrow_elements(Copies *c, HBlock *b, uint32_t i)
{
    HStmt *s = b->stmts.data[i];
    HExpr *made = s->let.init->copy.operand;
    if (changed_while_used(c, b, i, s->let.local, made))
        return;
    s->let.init = made;
    c->lender[s->let.local->index] = made;
}

/* Extends the live range of `root` to cover that of `x`, which has become an alias of a part of
   `root`. */
static void extend_use(Copies *c, const HLocal *root, const HLocal *x)
{
    LocalUse *r = &c->use.local[root->index], *u = &c->use.local[x->index];
    if (r->home == u->home && u->last > r->last)
        r->last = u->last;
}

static void borrow(Copies *c, HBlock *b, uint32_t i)
{
    HStmt *s = b->stmts.data[i];
    HLocal *x = s->let.local;
    HExpr *place = s->let.init;
    if (place->kind == HX_COPY)
        place = place->copy.operand;
    if (place->kind == HX_PRIM && s->let.init->kind == HX_COPY && !x->mutable_ &&
        !c->moved[x->index])
        borrow_elements(c, b, i);
    bool constant = place->kind == HX_GLOBAL;
    if (x->mutable_ || c->moved[x->index] || (!hir_is_place(place) && !constant))
        return;
    if (!constant && changed_while_used(c, b, i, x, place))
        return;
    s->let.init = place;
    if (!constant && wants_alias(x->type)) {
        s->kind = HS_ALIAS;
        x->kind = HL_ALIAS;
        c->alias_of[x->index] = place;
        extend_use(c, hir_true_root(place, c->alias_of), x);
    }
}

static void borrows_in(void *user, HBlock *b)
{
    Copies *c = user;
    for (uint32_t i = 0; i < b->stmts.len; i++) {
        HStmt *s = b->stmts.data[i];
        if (s->kind == HS_LET && s->let.init)
            borrow(c, b, i);
        hir_stmt_blocks(s, borrows_in, c);
    }
}

bool pass_copies(HProgram *p)
{
    for (uint32_t i = 0; i < p->funcs.len; i++) {
        HFunc *f = p->funcs.data[i];
        if (hir_is_one_return(f))
            continue;
        uint32_t n = f->locals.len + 1;
        Copies c = {.use = hir_usage(p, f)};
        c.alias_of = c.use.alias_of;
        c.owned = ARENA_ARRAY(p->arena, bool, n);
        c.seen = ARENA_ARRAY(p->arena, uint32_t, n);
        c.moved = ARENA_ARRAY(p->arena, bool, n);
        c.moved_at = ARENA_ARRAY(p->arena, uint32_t, n);
        c.lender = ARENA_ARRAY(p->arena, HExpr *, n);
        c.has_let = ARENA_ARRAY(p->arena, bool, n);
        hir_mark_mutable(f);
        note_lets(&c, &f->body);
        note_sets(&c, &f->body);
        moves_in(&c, &f->body);
        borrows_in(&c, &f->body);
        hir_mark_mutable(f);
    }
    return true;
}
