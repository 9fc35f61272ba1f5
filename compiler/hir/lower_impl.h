/* Private to lowering: the state of one run and of one function, and the functions that the files
   of lowering share. lower.h says what lowering is. */
#ifndef DOLC_HIR_LOWER_IMPL_H
#define DOLC_HIR_LOWER_IMPL_H

#include "hir/lower.h"
#include "hir/walk.h"
#include "sema/flow_order.h"

/* The types that replace the current type parameters. */
typedef struct Subst {
    Def *const *params; /* DEF_TYPARAM */
    Type *const *args;  /* closed types */
    uint32_t n;
} Subst;

/* A function whose body has not been lowered yet. */
typedef struct Job Job;
struct Job {
    HFunc *fn;
    FunInfo *info;
    Subst subst;
    void (*run)(Lower *lw, Job *job); /* makes the body */
    void *data;                       /* for `run` */
    uint32_t weight;                  /* number of types that its type arguments consist of */
    uint32_t growth; /* how often the weight has grown along the chain of calls to it */
};

struct Lower {
    Session *s;
    Arena *a;
    Program *p;
    HProgram *hp;
    Map types; /* closed Type -> HType */
    /* Maps from the name in HIR (Sym), so that functions can be added to a finished program. */
    Map funcs, consts, hosts, systems;
    bool only_checks; /* lower only what `check` computes, without defaults that cannot trap */
    bool later;       /* function bodies are made on demand */
    Map waiting;      /* HFunc -> the Job that makes its body on demand */
    VEC(Job *) jobs;  /* in order of discovery: the worklist */
    uint32_t next_job;
    uint32_t first_func; /* the first function of this run; earlier runs made those before it */
    Job *job;            /* the running job, or NULL */
    uint32_t grown;      /* functions whose type arguments have grown a lot */
    bool endless;        /* such growth has no end; this was reported, and no more jobs run */
};

/* What a name or an element of a sequence stands for. A tuple or an Option that is taken apart at
   once is never built. */
typedef enum ValueKind {
    V_EXPR,  /* e: a place, a constant or a value that may be evaluated again */
    V_TUPLE, /* parts */
    V_OPT    /* `has` tells whether there is a value; parts[0] is the value, parts[1] the error of a
                Result */
} ValueKind;
typedef struct Value {
    ValueKind kind;
    HType *type;
    HExpr *e; /* V_EXPR; V_OPT: `has` */
    struct Value *parts;
    uint32_t n;
} Value;

/* Where the value of an expression goes. */
typedef enum DestKind {
    DEST_DROP,  /* nowhere */
    DEST_SET,   /* into a variable */
    DEST_RETURN /* out of the innermost frame */
} DestKind;
typedef struct Dest {
    DestKind kind;
    HLocal *local; /* DEST_SET */
} Dest;

/* A function or an inlined closure: what `return` and `?` leave. */
typedef struct Frame {
    struct Frame *outer;
    HType *type;              /* type of the result */
    bool inlined;             /* `return` breaks out of a block: an inlined closure, or `ensures` */
    uint32_t label;           /* 0 until used */
    HLocal *result;           /* if inlined: receives the result; NULL until used, and for unit */
    struct LoopTarget *loops; /* the loops around it, which `break` in it cannot leave */
} Frame;
typedef struct LoopTarget {
    struct LoopTarget *outer;
    Sym name;             /* or NULL */
    uint32_t next, leave; /* labels of CONTINUE, BREAK */
    Dest dest;            /* where the value of `break e` goes */
} LoopTarget;

/* One function under construction. */
typedef struct Fn {
    Lower *lw;
    HProgram *hp;
    Arena *a;
    HFunc *f;
    FunInfo *info; /* NULL for derived functions */
    Subst subst;
    HBlock *block; /* where statements go */
    bool dead;     /* the block has been left: what follows is dropped */
    Frame own;     /* the outermost */
    Frame *frame;
    LoopTarget *loops;
    Map bound;          /* Def -> Value */
    Map early;          /* Expr -> HExpr: what lw_early has evaluated, until lw_value takes it */
    Map names;          /* Sym -> how often used */
    Value *this_;       /* NULL outside of methods */
    Value *old_this;    /* the state before the call, in a law */
    HExpr *result;      /* value of `result` in `ensures` */
    VEC(HLocal *) olds; /* values of old(e), in order of their expressions */
    VEC(Expr *) old_exprs;
    uint32_t closures; /* number of closures made so far, for their names */
    uint32_t temps;
    bool old_state;        /* lowering the operand of old(…) in a law */
    const char *base_name; /* the start of the names of closures: "module.fun" */
} Fn;

/* ---- lower.c: instances of declarations ------------------------------------------------------ */
Job *lower_job(Lower *lw, HFunc *fn, FunInfo *info, Subst subst, void (*run)(Lower *, Job *),
               void *data);
/* Returns the instance of a function for these type arguments. A new instance is queued for
   lowering. */
HFunc *lower_fun(Lower *lw, Def *fun, Type *const *targs, uint32_t n);
HFunc *lower_named_fun(Lower *lw, HFuncKind kind, const char *name, const char *module,
                       bool *is_new);
HConst *lower_const(Lower *lw, Def *d);
/* Makes the default of a field of `t` a constant. `subst` contains the type arguments of the
   record. */
void lower_default(Lower *lw, HType *t, uint32_t field, const FieldInfo *info, Subst subst);
HHost *lower_host(Lower *lw, Def *d);
const char *def_path(Lower *lw, const Def *d); /* "enr.core.Credits.plus" */
const char *doc_text(Lower *lw, const Doc *d); /* or NULL */
/* Returns the source text of a span without comments, and with a single space for all white
   space. */
const char *span_text(Lower *lw, Span at);
void lower_unsupported(Lower *lw, Span at, const char *what);

/* ---- lower_types.c --------------------------------------------------------------------------- */
HType *lower_type(Lower *lw, Type *closed);
Subst subst_of(Lower *lw, const TypeInfo *info, const Type *closed); /* type arguments of
                                                                        `closed` */
Type *fn_type_of(Fn *fn, Type *t);                                   /* replaces type parameters */
HType *fn_type(Fn *fn, Type *t);
bool is_plain(const HType *t);        /* number, Bool, Char, String, unit */
bool holds_heap(const HType *t);      /* also correct before hir_finish_types */
bool has_checks(Lower *lw, HType *t); /* it or a part of it has constraints */

/* ---- lower_build.c: expressions and statements ----------------------------------------------- */
HExpr *hx_const(Fn *fn, HType *t, uint64_t bits, Span at);
HExpr *hx_bool(Fn *fn, bool v, Span at);
HExpr *hx_u64(Fn *fn, uint64_t v, Span at);
HExpr *hx_i64(Fn *fn, int64_t v, Span at);
HExpr *hx_f64(Fn *fn, HType *t, double v, Span at);
HExpr *hx_unit(Fn *fn, Span at);
HExpr *hx_str(Fn *fn, const char *text, uint32_t len, Span at);
HExpr *hx_local(Fn *fn, HLocal *l, Span at);
HExpr *hx_field(Fn *fn, HExpr *base, uint32_t index, Span at);
HExpr *hx_payload(Fn *fn, HExpr *base, uint32_t case_, uint32_t index, Span at);
HExpr *hx_elem(Fn *fn, HExpr *list, HExpr *index, bool unchecked, Span at);
HExpr *hx_slot(Fn *fn, HExpr *map, HExpr *index, Span at);
HExpr *hx_unary(Fn *fn, HUnary op, HExpr *e, Span at);
HExpr *hx_not(Fn *fn, HExpr *e, Span at);
HExpr *hx_binary(Fn *fn, HBinary op, HExpr *l, HExpr *r, Span at);
HExpr *hx_logic(Fn *fn, HExprKind kind, HExpr *l, HExpr *r, Span at);
HExpr *hx_convert(Fn *fn, HType *t, HExpr *e, Span at);
HExpr *hx_select(Fn *fn, HExpr *c, HExpr *a, HExpr *b, Span at);
HExpr *hx_call(Fn *fn, HFunc *f, HExpr *const *args, uint32_t n, Span at);
HExpr *hx_prim(Fn *fn, HPrim op, HType *t, HExpr *const *args, uint32_t n, Span at);
HExpr *hx_prim1(Fn *fn, HPrim op, HType *t, HExpr *a, Span at);
HExpr *hx_prim2(Fn *fn, HPrim op, HType *t, HExpr *a, HExpr *b, Span at);
HExpr *hx_make(Fn *fn, HType *t, HExpr *const *args, uint32_t n, Span at); /* RECORD, LIST, MAP */
HExpr *hx_case(Fn *fn, HType *t, uint32_t case_, HExpr *const *args, uint32_t n, Span at);
HExpr *hx_some(Fn *fn, HType *option, HExpr *e, Span at);
HExpr *hx_none(Fn *fn, HType *option, Span at);
HExpr *hx_is(Fn *fn, HExpr *e, uint32_t case_, Span at);
HExpr *hx_clone(Fn *fn, const HExpr *e);
HExpr *hx_and(Fn *fn, HExpr *l, HExpr *r); /* NULL stands for true */
/* Whether e may be evaluated twice and out of order. That is so for constants, parameters,
   variables that do not change any more, and parts of them. */
bool hx_is_cheap(const HExpr *e);
bool hx_is_const(const HExpr *e);
/* Whether e is small, and cannot trap, have an effect or allocate memory. */
bool hx_is_simple(const HExpr *e);
/* Wraps e in a COPY, unless its value is new or contains no list, map or set. */
HExpr *hx_own(Fn *fn, HExpr *e);

void fn_emit(Fn *fn, HStmt *s);
HLocal *fn_local(Fn *fn, HLocalKind kind, const char *name, HType *t, Span at);
HLocal *fn_let(Fn *fn, const char *name, HType *t, HExpr *init, Span at); /* init may be NULL */
HLocal *fn_alias(Fn *fn, const char *name, HExpr *place, Span at);
/* Stores a value in a temporary, which is never assigned again. */
HExpr *fn_temp(Fn *fn, HExpr *e);
/* The same, unless it is cheap: later changes of places do not affect the result. */
HExpr *fn_settled(Fn *fn, HExpr *e);
void fn_set(Fn *fn, HExpr *place, HExpr *value, Span at);
void fn_set_local(Fn *fn, HLocal *l, HExpr *value, Span at);
void fn_do(Fn *fn, HExpr *e, Span at);
void fn_return(Fn *fn, HExpr *e, Span at);
void fn_trap(Fn *fn, HTrap kind, HExpr *message, Span at);
void fn_jump(Fn *fn, HStmtKind kind, uint32_t label, Span at);
uint32_t fn_label(Fn *fn);

/* The enclosing block, to which fn_leave returns when a nested block is complete. */
typedef struct Scope {
    HBlock *block;
    bool dead;
} Scope;
Scope fn_enter(Fn *fn, HBlock *b);
/* Ends a nested block. Returns true if the end of the block cannot be reached. */
bool fn_leave(Fn *fn, Scope outer);
void fn_splice(Fn *fn, HBlock *b);          /* appends the statements of b */
HStmt *fn_if(Fn *fn, HExpr *cond, Span at); /* Appends an `if`. The caller fills in its branches. */
/* One branch of a choice between two values: the statements that must run first, and the value. */
typedef struct Side {
    HBlock block;
    Scope outer;
    HExpr *value;
    bool dead;
} Side;
void side_open(Fn *fn, Side *s);
void side_close(Fn *fn, Side *s, HExpr *value);
/* Makes `cond ? a : b`, or an `if` that sets a variable when a branch has statements or is long. */
HExpr *fn_choose(Fn *fn, HExpr *cond, Side *a, Side *b, Span at);
void fn_trap_unless(Fn *fn, HExpr *cond, HTrap kind, HExpr *message, Span at);

/* ---- lower_place.c --------------------------------------------------------------------------- */
Value *value_of(Fn *fn, HExpr *e);
Value *value_tuple(Fn *fn, HType *t, Value *const *parts, uint32_t n);
Value *value_opt(Fn *fn, HType *t, HExpr *has, Value *some, Value *error);
HExpr *value_expr(Fn *fn, const Value *v, Span at); /* builds the tuple or Option if necessary */
Value *value_part(Fn *fn, Value *v, uint32_t index, Span at); /* a part of a tuple or record */
/* Returns the place that e denotes. If e is not a place, returns NULL and emits nothing. */
HExpr *lw_place(Fn *fn, Expr *e);
bool is_place_expr(Fn *fn, Expr *e);
HExpr *lw_this(Fn *fn, Span at); /* inside old(…) in a law, this is the state before the call */
/* Lowers e to an expression that can be evaluated more than once. */
HExpr *lw_stable(Fn *fn, Expr *e);
/* Evaluates the indexes, keys and other arguments in a place now. The place itself can then be
   lowered after code that changes them or its containers. */
void lw_keys(Fn *fn, Expr *place);
/* Lowers the receiver of a method that changes it: a place, or a temporary value. */
HExpr *lw_changed(Fn *fn, Expr *e);
void bind(Fn *fn, const Def *d, Value *v);
Value *bound(Fn *fn, const Def *d);

/* ---- lower_expr.c ---------------------------------------------------------------------------- */
HExpr *lw_value(Fn *fn, Expr *e);
/* Evaluates e now. The next lw_value or lw_callable of e returns this value. */
void lw_early(Fn *fn, Expr *e);
/* Does the same as lw_value, but the result shares no storage with other values. */
HExpr *lw_owned(Fn *fn, Expr *e);
/* Lowers a value that is taken apart at once, so that tuples and Options need not be built. */
Value *lw_virtual(Fn *fn, Expr *e);
/* Lowers operands from left to right. If a later operand might change an earlier one, the earlier
   one is stored in a temporary; if it is a place, it is looked up afterwards. */
void lw_operands(Fn *fn, Expr *const *es, uint32_t n, HExpr **out);
typedef HExpr *OperandFn(Fn *fn, Expr *e);
void lw_operands_by(Fn *fn, Expr *const *es, uint32_t n, HExpr **out, OperandFn *const *how);
HExpr *lw_cond(Fn *fn, Expr *e);
void lw_into(Fn *fn, Expr *e, Dest d);
void deliver(Fn *fn, HExpr *value, Dest d, Span at);
void lw_leave(Fn *fn, HExpr *value, Span at); /* return from the innermost frame */
HExpr *lw_literal(Fn *fn, Expr *e);
HExpr *lw_checked(Fn *fn, HExpr *made, Span at); /* CHECK of a fresh record with constraints */

/* ---- lower_stmt.c ---------------------------------------------------------------------------- */
bool lw_statement(Fn *fn, Expr *e); /* returns false if e is not a statement */
void lw_loop(Fn *fn, Expr *e, Dest d);
/* Declares a local with its value: for `x = e`, a name in a pattern, or a parameter of an inlined
   closure. */
void bind_value(Fn *fn, Def *d, Value *v, Span at);

/* ---- lower_op.c ------------------------------------------------------------------------------ */
HExpr *lw_binary(Fn *fn, Expr *e);
HExpr *lw_unary(Fn *fn, Expr *e);
HExpr *lw_arith(Fn *fn, BinaryOp op, HExpr *l, HExpr *r, Span at); /* also for lifted operators */
HExpr *lw_cast(Fn *fn, Expr *e);

/* ---- lower_call.c ---------------------------------------------------------------------------- */
HExpr *lw_call(Fn *fn, Expr *e);
HExpr *lw_closure(Fn *fn, Expr *e);
HExpr *lw_fun_value(Fn *fn, Def *fun, Type *const *targs, uint32_t n, HType *type, Span at);
/* A function value that is called directly, so that no closure need be built. Exactly one of the
   pointers is set. */
typedef struct Callable {
    Expr *closure;
    HFunc *fn;
    HHost *host;
    HExpr *value;
    HType *variant; /* the call makes the case `case_` of this type */
    uint32_t case_;
} Callable;
Callable lw_callable(Fn *fn, Expr *e);
/* Emits the call. The body of a closure literal is inlined. */
HExpr *lw_apply(Fn *fn, const Callable *c, Value *const *args, uint32_t n, Span at);
Value *lw_apply_virtual(Fn *fn, const Callable *c, Value *const *args, uint32_t n, Span at);
/* Builds a closure that calls it, for use as a value. */
HExpr *lw_callable_value(Fn *fn, const Callable *c, HType *type, Span at);
/* Returns the name of the i-th parameter, or NULL. */
const char *callable_param(const Callable *c, uint32_t i);
/* Returns the function that CALL_FUN, CALL_METHOD or CALL_TRAIT calls in this instance. */
HFunc *lw_resolve(Fn *fn, CallTarget *t, Type *receiver, FunInfo **info, Subst *subst);

/* ---- lower_builtin.c ------------------------------------------------------------------------- */
HExpr *lw_builtin(Fn *fn, Expr *e);

/* ---- lower_option.c -------------------------------------------------------------------------- */
/* Lowers expressions whose Option or Result need not be built. Returns NULL for all others. */
Value *lw_option(Fn *fn, Expr *e);
Value *value_as_option(Fn *fn, Value *v, Span at);
HExpr *lw_option_builtin(Fn *fn, Expr *e, Builtin b);
HExpr *lw_text(Fn *fn, HExpr *v, Span at); /* the result of to_string() */
/* Emits the test of e?, e.unwrap() or e.expect(), and returns the payload. */
Value *lw_unwrapped(Fn *fn, Expr *e);
bool option_has_place(Fn *fn, Expr *e);

/* ---- lower_iter.c, lower_sink.c -------------------------------------------------------------- */
typedef struct Seq Seq;
/* Splits an iterator chain into its source and its stages (map, filter, …). Returns NULL if e is
   not a sequence. */
Seq *seq_of(Fn *fn, Expr *e);
/* The same for the receiver of a method, and for the head of a `for`. The stages do not see what
   the arguments, or the body, change. */
Seq *seq_of_receiver(Fn *fn, Expr *call);
Seq *seq_of_loop(Fn *fn, Expr *loop);
bool seq_is_chain(Expr *e); /* whether it has stages, and is not just a list */
typedef void SeqBody(Fn *fn, Value *elem, void *data);
/* Emits the loop over a sequence. `body` is called once to emit the statements inside the loop. */
void seq_run(Fn *fn, Seq *s, const char *name, SeqBody *body, void *data, Span at);
Seq *seq_of_list(Fn *fn, HExpr *list); /* `list` must allow being evaluated more than once */
Seq *seq_again(Fn *fn, const Seq *s);  /* the same source, without stages */
HType *seq_elem(const Seq *s);         /* the element type of the source */
/* For m.keys()[i] and the like, returns the element without building the list. Returns NULL if
   `list` is no such view of a map or set. */
Value *seq_indexed(Fn *fn, Expr *list, Expr *index, Span at);
/* Whether the elements of the sequence are unchanged elements of a list, perhaps not all of them.
   Then seq_position gives, inside the loop, the position of the current element in that list, and
   seq_at gives, after the loop, the element at such a position. */
bool seq_keeps(const Seq *s);
HExpr *seq_position(Fn *fn, Seq *s);
HExpr *seq_at(Fn *fn, const Seq *s, HExpr *position);
/* Adds 1 to a counter in a loop. It needs no check, since it cannot overflow. */
void fn_count_up(Fn *fn, HLocal *counter, Span at);
HExpr *seq_ordinal(Fn *fn, const Seq *s); /* index of the element, if seq_length is known */
uint32_t seq_leave_label(Fn *fn, Seq *s);
uint32_t seq_next_label(Fn *fn, Seq *s);
Seq *seq_of_mut(Fn *fn, Expr *e);  /* its elements are places, which the loop may change */
HExpr *seq_length(Fn *fn, Seq *s); /* the greatest possible length, if known before the loop */
HExpr *lw_sink(Fn *fn, Expr *e, Builtin b); /* lowers sum, fold, any, …; NULL for other calls */
HExpr *lw_collect(Fn *fn, Expr *e);         /* builds a list from an iterator chain */
HExpr *lw_quantifier(Fn *fn, Expr *e);

/* ---- lower_match.c --------------------------------------------------------------------------- */
void lw_match(Fn *fn, Expr *e, Dest d);
void lw_if(Fn *fn, Expr *e, Dest d);
/* Returns the condition under which p matches v, or NULL if it always does. */
HExpr *pat_test(Fn *fn, Pat *p, Value *v);
void pat_bind(Fn *fn, Pat *p, Value *v);

/* ---- lower_constraint.c ---------------------------------------------------------------------- */
void lower_constraints(Lower *lw, HType *t, TypeInfo *info, Subst subst);
void lower_laws(Lower *lw, HSystem *sys, TypeInfo *info);
/* Lowers the laws of a top-level constraint. All systems must have been lowered before. */
void lower_loose_laws(Lower *lw, const Def *constraint);

/* ---- lower_system.c -------------------------------------------------------------------------- */
HSystem *lower_system(Lower *lw, Def *d);
void lower_module(Lower *lw, Module *m);

/* ---- lower_derive.c -------------------------------------------------------------------------- */
HExpr *lw_default(Fn *fn, Type *t, Span at);
HExpr *lw_zero(Fn *fn, Type *t, Span at);

/* ---- lower_checks.c -------------------------------------------------------------------------- */
/* Adds a CHECK wherever a value whose parts have changed is stored, returned or sent to the host,
   and where a changed place goes out of scope. The functions that f calls should have their
   bodies. */
void lower_change_checks(Lower *lw, HFunc *f);

/* ---- lower_fun.c ----------------------------------------------------------------------------- */
void lower_fun_body(Lower *lw, Job *job);
void fn_open(Fn *fn, Lower *lw, HFunc *f, FunInfo *info, Subst subst);
void fn_close(Fn *fn);
HLocal *fn_param(Fn *fn, const Def *d, const char *name, HType *t, bool by_ref, Span at);
/* If the body changes a part of a by-value parameter, lets its name stand for a copy. All
   parameters must have been declared. */
void fn_own_param(Fn *fn, Def *d);

#endif
