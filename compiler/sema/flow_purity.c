/* Checks that constraints, laws and similar bodies are pure, and validates the effects that host
   functions declare. */
#include "sema/flow_graph.h"
#include "sema/flow_topics.h"

typedef struct Pass {
    DiagBag *diags;
    const FlowRoot *root;
    uint32_t forbidden; /* set of Effect */
    uint32_t closures;  /* closure nesting depth of the current expression */
} Pass;

static const char *root_text(FlowRootKind k)
{
    switch (k) {
    case ROOT_CONST: return "a constant";
    case ROOT_CONSTRAINT:
    case ROOT_WHERE: return "a constraint";
    case ROOT_LAW: return "a law";
    case ROOT_REQUIRES:
    case ROOT_ENSURES: return "a contract";
    case ROOT_INVARIANT: return "a loop invariant";
    case ROOT_DEFAULT: return "a default value";
    case ROOT_FUN:
    case ROOT_MIGRATE: break;
    }
    return "this";
}

/* Returns a verb that describes the first effect in `effects`, and sets *bit to its bit index. */
static const char *effect_verb(uint32_t effects, uint32_t *bit)
{
    static const struct {
        uint32_t effect, bit;
        const char *text;
    } verbs[] = {{EFF_EMITS, 3, "has an effect outside"},
                 {EFF_WRITES, 1, "changes state"},
                 {EFF_HOST, 2, "calls the host"},
                 {EFF_READS, 0, "reads state"}};
    for (uint32_t i = 0; i < sizeof verbs / sizeof verbs[0]; i++) {
        if (effects & verbs[i].effect) {
            *bit = verbs[i].bit;
            return verbs[i].text;
        }
    }
    *bit = 0;
    return "";
}

static const char *fun_name(const FlowFun *f)
{
    return f->fun && f->fun->decl && f->fun->decl->name.sym ? f->fun->decl->name.sym->text
                                                            : "a function value";
}

enum { CHAIN = 4 };

/* Adds secondary locations to the diagnostic `d`. They show the chain of calls from `f` to the
   operation that causes the effect with index `bit`. */
static void explain(Pass *p, Diag *d, const FlowFun *f, uint32_t bit)
{
    for (uint32_t i = 0; i < CHAIN && f && f->causes; i++) {
        const Cause *c = &f->causes[bit];
        if (!c->at.lo) {
            return;
        }
        if (c->via) {
            diag_peer(p->diags, d, c->at, "`%s` calls `%s`", fun_name(f), fun_name(c->via));
        } else if (f->fun && f->fun->decl && (f->fun->decl->flags & FUN_EXTERN)) {
            diag_peer(p->diags, d, c->at, "`%s` is a function of the host", fun_name(f));
        } else {
            diag_peer(p->diags, d, c->at, "`%s` does it here", fun_name(f));
        }
        f = c->via;
    }
}

static Diag *report(Pass *p, Span at, const char *verb)
{
    const char *what = root_text(p->root->kind);
    Diag *d = diag_add(p->diags, DIAG_IMPURE, at, what, verb);
    if (p->root->kind == ROOT_CONST) {
        diag_note(p->diags, d, "constants are computed when the program is compiled");
    }
    return d;
}

/* Reports the mutation of `place` at `at` as impure. Mutating a temporary, or a local declared
   inside the body being checked, is allowed. */
static void check_change(Pass *p, const Expr *place, Span at)
{
    Place changed = place_of(place);
    bool outer_local = changed.root == PLACE_LOCAL && p->root->kind == ROOT_INVARIANT &&
                       changed.def->span.lo < p->root->body->span.lo;
    if (changed.root == PLACE_THIS || changed.root == PLACE_GLOBAL) {
        report(p, at, "changes its record");
    } else if (outer_local) {
        report(p, at, "changes a variable");
    }
}

/* Reports a forbidden effect of calling `fun`. Returns true if there is none. */
static bool check_effects(Pass *p, const FunInfo *fun, Span at)
{
    uint32_t bad = fun->flow->effects & p->forbidden;
    if (bad) {
        uint32_t bit;
        const char *verb = effect_verb(bad, &bit);
        explain(p, report(p, at, verb), fun->flow, bit);
    }
    return !bad;
}

/* If an operand of a built-in method or an operator names a function, checks a call of it. */
static void check_operand(Pass *p, const Expr *f)
{
    const Def *d = f ? flow_named(f) : NULL;
    if (d && d->kind == DEF_FUN && d->fun->flow) {
        check_effects(p, d->fun, f->span);
    }
}

static void check_call(Pass *p, const CallTarget *t, const Expr *receiver, Span at)
{
    FunInfo *fun = flow_callee(t);
    if (t && t->kind == CALL_BUILTIN && builtin_changes_receiver(t->builtin) && receiver) {
        check_change(p, receiver, at);
    }
    if (!fun || !fun->flow) {
        return;
    }
    if (check_effects(p, fun, at) && fun->self == SELF_MUT && receiver) {
        check_change(p, receiver, at);
    }
}

static void visit(void *user, Expr *e)
{
    Pass *p = user;
    const ClosureInfo *info;
    switch ((int)e->kind) {
    case EX_CALL:
        check_call(p, e->call.target, e->call.receiver, e->span);
        for (uint32_t i = 0; e->call.target && i < e->call.args.len; i++) {
            if (e->call.target->kind == CALL_BUILTIN) {
                check_operand(p, e->call.args.data[i]);
            }
            if (call_changes_argument(e, i)) {
                check_change(p, e->call.args.data[i], e->span);
            }
        }
        break;
    case EX_RETURN:
    case EX_TRY:
        if (p->root->kind == ROOT_INVARIANT && !p->closures) {
            report(p, e->span, "can return from the function");
        }
        break;
    case EX_BINARY:
        check_operand(p, flow_applied(e));
        check_call(p, e->binary.target, e->binary.left, e->span);
        break;
    case EX_UNARY: check_call(p, e->unary.target, e->unary.operand, e->span); break;
    case EX_ASSIGN:
        if (!e->assign.declares) {
            check_change(p, e->assign.place, e->span);
        }
        break;
    case EX_CLOSURE:
        info = e->closure.info;
        if (info && info->escapes) {
            /* an escaping closure runs later; its effects belong to the code that calls it */
            return;
        }
        p->closures++;
        flow_children(e, visit, p);
        p->closures--;
        return;
    default: break;
    }
    flow_children(e, visit, p);
}

void purity_root(Program *program, const FlowRoot *root)
{
    if (root->kind == ROOT_FUN || root->kind == ROOT_MIGRATE) {
        return;
    }
    Pass p = {.diags = program->session->diags, .root = root};
    p.forbidden = EFF_WRITES | EFF_HOST | EFF_EMITS;
    if (root->kind == ROOT_CONST || root->kind == ROOT_DEFAULT) {
        p.forbidden |= EFF_READS;
    }
    bool own = root->kind != ROOT_REQUIRES && root->kind != ROOT_ENSURES && root->fun;
    if (own && !(root->fun->effects & p.forbidden) && root->fun->self != SELF_MUT) {
        return;
    }
    visit(&p, root->body);
}

/* ---- host functions, atomic ------------------------------------------------------------- */

static void check_extern(Pass *p, const FunInfo *fun)
{
    const FunDecl *decl = fun->decl;
    if (!(decl->flags & FUN_EXTERN) || !(decl->flags & FUN_EFFECT)) {
        return;
    }
    if (decl->result && fun->result && type_resolve(fun->result)->kind != TY_UNIT &&
        type_resolve(fun->result)->kind != TY_ERROR) {
        Diag *d = diag_add(p->diags, DIAG_EFFECT_RESULT, decl->result->span, decl->name.sym->text);
        diag_note(p->diags, d,
                  "effects are sent after the outermost call has succeeded, so there "
                  "is no result yet");
        diag_note(p->diags, d,
                  "for a host function that acts at once and returns a value, use `extern fun`");
    }
    for (uint32_t i = 0; i < decl->params.len; i++) {
        if (decl->params.data[i].is_mut) {
            diag_add(p->diags, DIAG_EFFECT_MUT, decl->params.data[i].name.span,
                     decl->name.sym->text);
        }
    }
}

static void check_atomic(Pass *p, const FunInfo *fun)
{
    const Type *result = fun->result ? type_resolve(fun->result) : NULL;
    if ((fun->decl->flags & FUN_ATOMIC) && result && result->kind != TY_RESULT &&
        result->kind != TY_ERROR) {
        Diag *d = diag_add(p->diags, DIAG_ATOMIC_NO_RESULT, fun->decl->name.span,
                           fun->decl->name.sym->text);
        diag_note(p->diags, d,
                  "`atomic` undoes all changes when an `Err` is returned; a trap "
                  "always undoes them");
    }
}

/* Reports an overloaded operator that mutates an operand. That is not allowed, because operands are
 * passed by value. */
static void check_operands(Pass *p, const FunInfo *fun)
{
    const FunDecl *decl = fun->decl;
    bool changes = fun->self == SELF_MUT || (decl->params.len && decl->params.data[0].is_mut);
    if ((decl->flags & FUN_OPERATOR) && changes) {
        Diag *d = diag_add(p->diags, DIAG_MUT_OPERATOR, decl->name.span);
        diag_note(p->diags, d, "return a new value, or write a method with a name");
    }
}

static void check_decl(Pass *p, Def *d)
{
    if (d->kind == DEF_FUN && d->fun->decl && d->fun->decl->name.sym) {
        check_extern(p, d->fun);
        check_atomic(p, d->fun);
        check_operands(p, d->fun);
    }
}

void purity_decls(Program *p)
{
    Pass pass = {.diags = p->session->diags};
    for (uint32_t i = 0; i < p->modules.len; i++) {
        Module *m = p->modules.data[i];
        for (uint32_t k = 0; k < m->defs.len && (!m->is_std || m->requested); k++) {
            Def *d = m->defs.data[k];
            check_decl(&pass, d);
            bool type = d->kind == DEF_GENE || d->kind == DEF_SYSTEM;
            for (uint32_t j = 0; type && j < d->info->methods.len; j++) {
                check_decl(&pass, d->info->methods.data[j]);
            }
        }
    }
}
