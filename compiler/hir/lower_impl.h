/* Internal to lowering: the state of one run and of one function, and the functions shared between
   the lower_*.c files. See lower.h for the public interface. */
#ifndef DOLC_HIR_LOWER_IMPL_H
#define DOLC_HIR_LOWER_IMPL_H

#include "hir/lower.h"
#include "hir/walk.h"
#include "sema/flow_order.h"

/* A substitution of concrete types for the current type parameters. */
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
    void (*run)(Lower *lw, Job *job); /* lowers the body */
    void *data;                       /* argument for `run` */
    uint32_t weight; /* total size of the function's type arguments, in type nodes */
    /* Counts how often `weight` increased along the call chain that led to this job. A high count
       indicates endless generic instantiation. */
    uint32_t growth;
};

struct Lower {
    Session *s;
    Arena *a;
    Program *p;
    HProgram *hp;
    Map types; /* closed Type -> HType */
    /* The declarations lowered so far. They are keyed by HIR name (Sym), so that the maps can be
       rebuilt when a function is added to a finished program. */
    Map funcs, consts, hosts, systems;
    /* lower only what `dolc check` evaluates, which excludes field defaults that cannot trap */
    bool only_checks;
    bool for_prover; /* see lower_for_prover */
    bool later;      /* function bodies are lowered on demand */
    Map waiting;     /* maps an HFunc to the Job that will lower its body on demand */
    VEC(Job *) jobs; /* the worklist, in order of discovery */
    uint32_t next_job;
    uint32_t first_func;    /* index of the first function created by this run */
    Job *job;               /* the running job, or NULL */
    VEC(Type *) new_states; /* the system types that lower_new_systems has not processed yet */
    /* predicates that may recurse into themselves and still await lower_reentry */
    VEC(HFunc *) reentrant;
    /* number of generic instances whose Job.growth exceeds MUCH_GROWTH (lower_fun.c) */
    uint32_t grown;
    bool endless; /* unbounded instantiation was reported; no more jobs run */
};

/* Describes how lowering represents the value of a name or of a sequence element. A tuple or Option
   that is destructured immediately is represented by its separate parts, and is never built at run
   time. */
typedef enum ValueKind {
    /* a single expression, `e`: a place, a constant or anything else that is safe to re-evaluate */
    V_EXPR,
    V_TUPLE, /* a tuple whose elements are in `parts` */
    /* An Option or Result represented by its parts: `e` is true for Some or Ok, parts[0] is the
       payload, and parts[1] is the error of a Result. */
    V_OPT
} ValueKind;
typedef struct Value {
    ValueKind kind;
    HType *type;
    /* the value for V_EXPR; for V_OPT, a condition that is true if the value is Some or Ok */
    HExpr *e;
    struct Value *parts;
    uint32_t n;
} Value;

/* The destination of an expression's value. */
typedef enum DestKind {
    DEST_DROP,  /* discarded */
    DEST_SET,   /* assigned to a variable */
    DEST_RETURN /* returned from the innermost frame */
} DestKind;
typedef struct Dest {
    DestKind kind;
    HLocal *local; /* DEST_SET */
} Dest;

/* A function or an inlined closure: the target of `return` and `?`. */
typedef struct Frame {
    struct Frame *outer;
    HType *type; /* type of the result */
    /* Whether `return` is lowered to a break out of a block. This is the case in an inlined
       closure, and in a function with `ensures`. */
    bool inlined;
    uint32_t label; /* label of the block that `return` breaks out of; 0 until needed */
    /* The variable that receives the result of an inlined closure. It is created on first use, and
       stays NULL if the result has the unit type. */
    HLocal *result;
    /* The loops that enclose this frame. They are saved here while the frame is active, because a
       `break` inside the frame cannot target them. */
    struct LoopTarget *loops;
} Frame;
typedef struct LoopTarget {
    struct LoopTarget *outer;
    Sym name;             /* the loop's label, or NULL */
    uint32_t next, leave; /* the labels that `continue` and `break` jump to, respectively */
    Dest dest;            /* destination of the value of `break e` */
} LoopTarget;

/* One function under construction. */
typedef struct Fn {
    Lower *lw;
    HProgram *hp;
    Arena *a;
    HFunc *f;
    FunInfo *info; /* NULL for derived functions */
    Subst subst;
    HBlock *block; /* the block that statements are appended to */
    bool dead;     /* the current point is unreachable: new statements are dropped */
    Frame own;     /* the outermost frame: the function itself */
    Frame *frame;
    LoopTarget *loops;
    Map bound; /* Def -> Value */
    /* Maps each Expr that lw_early has evaluated ahead of time to the saved value. lw_value removes
       the entry when it uses the value. */
    Map early;
    Map names;    /* Sym -> use count, for generating unique names */
    Value *this_; /* NULL outside methods */
    /* when lowering a law: the system's state before the call, which `old(…)` refers to */
    Value *old_this;
    HExpr *result;      /* value of `result` in `ensures` */
    VEC(HLocal *) olds; /* the variables that save the values of old(e), parallel to `old_exprs` */
    VEC(Expr *) old_exprs;
    uint32_t closures; /* number of closures so far, used to name them */
    uint32_t temps;
    bool old_state;              /* lowering the operand of old(…) in a law */
    const Expr *compared;        /* the operand that lw_compared is lowering */
    bool has_foreign_this;       /* `this_` is a projection or a variant; see lw_rule_field */
    const char *base_name;       /* prefix for closure names: "module.fun" */
    const struct Demand *demand; /* set while a temporal law is lowered; see lower_temporal.c */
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
/* Lowers the default of a field of `t` to a constant. `subst` contains the record's type
   arguments. */
void lower_default(Lower *lw, HType *t, uint32_t field, const FieldInfo *info, Subst subst);
HHost *lower_host(Lower *lw, Def *d);
const char *def_path(Lower *lw, const Def *d); /* "enr.core.Credits.plus" */
const char *doc_text(Lower *lw, const Doc *d); /* NULL if there is no documentation */
/* Returns the source text of a span with comments removed and whitespace collapsed. */
const char *span_text(Lower *lw, Span at);
void lower_unsupported(Lower *lw, Span at, const char *what);

/* ---- lower_types.c --------------------------------------------------------------------------- */
HType *lower_type(Lower *lw, Type *closed);
Subst subst_of(Lower *lw, const TypeInfo *info, const Type *closed); /* type arguments of
                                                                        `closed` */
Type *fn_type_of(Fn *fn, Type *t); /* substitutes type parameters */
HType *fn_type(Fn *fn, Type *t);
bool is_plain(const HType *t);          /* number, Bool, Char, String, unit */
bool holds_heap(Lower *lw, HType *t);   /* HType.has_heap, but valid before hir_finish_types */
bool has_checks(Lower *lw, HType *t);   /* whether `t` or a type nested in it has constraints */
bool has_system(Lower *lw, HType *t);   /* whether `t` is or contains the state of a system */
bool has_function(Lower *lw, HType *t); /* whether `t` is or contains a function type */
/* whether `t` is or contains the type `part` */
bool has_part(Lower *lw, HType *t, const HType *part);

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
HExpr *hx_swap_flag(Fn *fn, HFlag flag, uint8_t value, Span at);
HExpr *hx_is(Fn *fn, HExpr *e, uint32_t case_, Span at);
HExpr *hx_clone(Fn *fn, const HExpr *e);
HExpr *hx_and(Fn *fn, HExpr *l, HExpr *r); /* NULL means true */
/* Returns whether `value` satisfies all constraints of its named type, or NULL if it has none. The
   constraints of the underlying type are tested first. */
HExpr *hx_holds_all(Fn *fn, HExpr *value, Span at);
/* Whether `e` can be duplicated and reordered freely: a constant, a parameter, a variable that is
   no longer mutated, or a part of one of these. */
bool hx_is_cheap(const HExpr *e);
bool hx_is_const(const HExpr *e);
/* Whether `e` is small and cannot trap, have side effects or allocate. */
bool hx_is_simple(const HExpr *e);
/* Wraps `e` in a COPY so that it shares no storage. Returns `e` unchanged if it yields a newly
   created value, or if its type contains no list, map or set. */
HExpr *hx_own(Fn *fn, HExpr *e);

void fn_emit(Fn *fn, HStmt *s);
HLocal *fn_local(Fn *fn, HLocalKind kind, const char *name, HType *t, Span at);
HLocal *fn_let(Fn *fn, const char *name, HType *t, HExpr *init, Span at); /* init may be NULL */
HLocal *fn_alias(Fn *fn, const char *name, HExpr *place, Span at);
/* Stores a value in a temporary, which is never assigned again. */
HExpr *fn_temp(Fn *fn, HExpr *e);
/* Returns an expression for the current value of `e` that later mutations do not affect: `e` itself
   if hx_is_cheap(e), otherwise a new temporary. */
HExpr *fn_settled(Fn *fn, HExpr *e);
void fn_set(Fn *fn, HExpr *place, HExpr *value, Span at);
void fn_set_local(Fn *fn, HLocal *l, HExpr *value, Span at);
void fn_do(Fn *fn, HExpr *e, Span at);
void fn_return(Fn *fn, HExpr *e, Span at);
void fn_trap(Fn *fn, HTrap kind, HExpr *message, Span at);
void fn_jump(Fn *fn, HStmtKind kind, uint32_t label, Span at);
uint32_t fn_label(Fn *fn);

/* The saved state of the enclosing block. fn_enter returns it, and fn_leave restores it. */
typedef struct Scope {
    HBlock *block;
    bool dead;
} Scope;
Scope fn_enter(Fn *fn, HBlock *b);
/* Ends a nested block. Returns true if the end of the block is unreachable. */
bool fn_leave(Fn *fn, Scope outer);
/* Emits `for i in 0..len` over a list, set or map, and enters its body. Returns i. */
HExpr *fn_enter_items(Fn *fn, const HExpr *items, Scope *outer);
void fn_splice(Fn *fn, HBlock *b);          /* appends the statements of b */
HStmt *fn_if(Fn *fn, HExpr *cond, Span at); /* appends an `if` with empty branches */
/* One branch of a conditional value: the statements that must run first, and the value. */
typedef struct Side {
    HBlock block;
    Scope outer;
    HExpr *value;
    bool dead;
} Side;
void side_open(Fn *fn, Side *s);
void side_close(Fn *fn, Side *s, HExpr *value);
/* Builds the expression `cond ? a : b`. If either branch has statements or is long, emits an `if`
   that assigns the result to a variable instead. */
HExpr *fn_choose(Fn *fn, HExpr *cond, Side *a, Side *b, Span at);
void fn_trap_unless(Fn *fn, HExpr *cond, HTrap kind, HExpr *message, Span at);

/* ---- lower_place.c --------------------------------------------------------------------------- */
Value *value_of(Fn *fn, HExpr *e);
Value *value_tuple(Fn *fn, HType *t, Value *const *parts, uint32_t n);
Value *value_opt(Fn *fn, HType *t, HExpr *has, Value *some, Value *error);
HExpr *value_expr(Fn *fn, const Value *v, Span at); /* materializes a tuple or Option if needed */
/* Returns field number `index` of the tuple or record `v`. */
Value *value_part(Fn *fn, Value *v, uint32_t index, Span at);
/* Lowers `e` as an lvalue. If `e` is not an lvalue, returns NULL and emits nothing. */
HExpr *lw_place(Fn *fn, Expr *e);
bool is_place_expr(Fn *fn, Expr *e);
/* Returns `this`. Inside a law's `old(…)`, returns the state before the call instead. */
HExpr *lw_this(Fn *fn, Span at);
/* Lowers `e` to an expression that is safe to evaluate more than once. */
HExpr *lw_stable(Fn *fn, Expr *e);
/* Like lw_value and lw_stable, for the receiver of a list method. A map or set is converted to a
   list of its entries. */
HExpr *lw_as_list(Fn *fn, Expr *e);
HExpr *lw_stable_list(Fn *fn, Expr *e);
/* Evaluates and saves the indexes, keys and other arguments within the lvalue `place`, without
   lowering the lvalue itself. For `a[i].x`, for example, it saves `i`. The lvalue can then be
   lowered later, even after code that changes `i` or `a`. */
void lw_keys(Fn *fn, Expr *place);
/* Lowers the receiver of a mutating method as an lvalue. A receiver that is not an lvalue is stored
   in a mutable temporary. */
HExpr *lw_changed(Fn *fn, Expr *e);
void bind(Fn *fn, const Def *d, Value *v);
Value *bound(Fn *fn, const Def *d);

/* ---- lower_expr.c ---------------------------------------------------------------------------- */
HExpr *lw_value(Fn *fn, Expr *e);
/* Evaluates `e` now and saves the result. The next call of lw_value or lw_callable for `e` returns
   the saved value instead of evaluating `e` again. */
void lw_early(Fn *fn, Expr *e);
/* Like lw_value, but the result shares no storage with other values. */
HExpr *lw_owned(Fn *fn, Expr *e);
/* Like lw_value, but returns a tuple or Option as separate parts instead of constructing it. Use it
   for values that are destructured immediately. */
Value *lw_virtual(Fn *fn, Expr *e);
/* Lowers operands from left to right. If evaluating a later operand may mutate an earlier one, the
   earlier value is first saved in a temporary. An earlier operand that is used as an lvalue is
   instead resolved after the later operand. */
void lw_operands(Fn *fn, Expr *const *es, uint32_t n, HExpr **out);
typedef HExpr *OperandFn(Fn *fn, Expr *e);
void lw_operands_by(Fn *fn, Expr *const *es, uint32_t n, HExpr **out, OperandFn *const *how);
HExpr *lw_cond(Fn *fn, Expr *e);
void lw_into(Fn *fn, Expr *e, Dest d);
void deliver(Fn *fn, HExpr *value, Dest d, Span at);
/* Emits a return of `value` from the current function or inlined closure. */
void lw_leave(Fn *fn, HExpr *value, Span at);
HExpr *lw_literal(Fn *fn, Expr *e);
/* Like lw_value, for an operand of a comparison. If the operand names an enumeration case without
   payload, its constraints are not checked. This keeps `x != Case` valid even if a constraint
   forbids that case. */
HExpr *lw_compared(Fn *fn, Expr *e);
/* Emits checks of the constraints and laws of the newly built record or variant `made`, and returns
   the checked value. */
HExpr *lw_checked(Fn *fn, HExpr *made, Span at);

/* ---- lower_stmt.c ---------------------------------------------------------------------------- */
/* Lowers `e` if it is a statement. Returns false if it is not. */
bool lw_statement(Fn *fn, Expr *e);
/* Emits a check of the condition `e` that traps with its source text as the message. */
void lw_condition(Fn *fn, Expr *e, HTrap kind);
void lw_loop(Fn *fn, Expr *e, Dest d);
/* Declares a local and binds its value: for `x = e`, a name in a pattern, or a parameter of an
   inlined closure. */
void bind_value(Fn *fn, Def *d, Value *v, Span at);

/* ---- lower_op.c ------------------------------------------------------------------------------ */
HExpr *lw_binary(Fn *fn, Expr *e);
HExpr *lw_unary(Fn *fn, Expr *e);
/* Builds `left and right` or `left or right`. The right operand is evaluated only if needed. If it
   has statements, the result is stored in a variable. */
HExpr *lw_logic(Fn *fn, HExprKind kind, HExpr *left, Side *right, Span at);
/* Applies an arithmetic or comparison operator to two lowered operands. The operands may also be
   genes that wrap a number. */
HExpr *lw_arith(Fn *fn, BinaryOp op, HExpr *l, HExpr *r, Span at);
HExpr *lw_cast(Fn *fn, Expr *e);

/* ---- lower_call.c ---------------------------------------------------------------------------- */
HExpr *lw_call(Fn *fn, Expr *e);
HExpr *lw_closure(Fn *fn, Expr *e);
HExpr *lw_fun_value(Fn *fn, Def *fun, Type *const *targs, uint32_t n, HType *type, Span at);
/* A callee that can be called without building a new closure: a closure literal, a function, a host
   function, an existing function value or a variant constructor. Exactly one of the pointers is
   set. */
typedef struct Callable {
    Expr *closure;
    HFunc *fn;
    HHost *host;
    HExpr *value;
    HType *variant; /* the call constructs the case `case_` of this type */
    uint32_t case_;
} Callable;
Callable lw_callable(Fn *fn, Expr *e);
/* Emits the call. The body of a closure literal is inlined. */
HExpr *lw_apply(Fn *fn, const Callable *c, Value *const *args, uint32_t n, Span at);
Value *lw_apply_virtual(Fn *fn, const Callable *c, Value *const *args, uint32_t n, Span at);
/* Builds a closure that wraps `c`, for use as a value. */
HExpr *lw_callable_value(Fn *fn, const Callable *c, HType *type, Span at);
/* Returns the name of the i-th parameter, or NULL. */
const char *callable_param(const Callable *c, uint32_t i);
/* Resolves the callee of a CALL_FUN, CALL_METHOD or CALL_TRAIT, using the type arguments of the
   function being lowered. Stores the callee's declaration in *info and its type arguments in
   *subst; either pointer may be NULL. */
HFunc *lw_resolve(Fn *fn, CallTarget *t, Type *receiver, FunInfo **info, Subst *subst);

/* ---- lower_builtin.c ------------------------------------------------------------------------- */
HExpr *lw_builtin(Fn *fn, Expr *e);

/* ---- lower_option.c -------------------------------------------------------------------------- */
/* Lowers a call of a built-in such as get() or ok_or() to a V_OPT, without materializing the Option
   or Result. Returns NULL for any other expression. */
Value *lw_option(Fn *fn, Expr *e);
Value *value_as_option(Fn *fn, Value *v, Span at);
HExpr *lw_option_builtin(Fn *fn, Expr *e, Builtin b);
HExpr *lw_text(Fn *fn, HExpr *v, Span at); /* the result of to_string() */
/* Lowers e?, e.unwrap() or e.expect(): emits the early return or trap for None and Err, and returns
   the payload. */
Value *lw_unwrapped(Fn *fn, Expr *e);
bool option_has_place(Fn *fn, Expr *e);

/* ---- lower_iter.c, lower_sink.c -------------------------------------------------------------- */
typedef struct Seq Seq;
/* Splits an iterator chain into its source and its stages (map, filter, …). Returns NULL if e is
   not a sequence. */
Seq *seq_of(Fn *fn, Expr *e);
/* Like seq_of, for the receiver of a method call or the sequence of a `for` loop. The stages (map,
   filter, …) see the values that variables had before the call or loop, even if the call's
   arguments or the loop body mutate those variables. */
Seq *seq_of_receiver(Fn *fn, Expr *call);
Seq *seq_of_loop(Fn *fn, Expr *loop);
bool seq_is_chain(Expr *e); /* whether `e` is an iterator chain or a range */
typedef void SeqBody(Fn *fn, Value *elem, void *data);
/* Emits the loop over a sequence. `body` is called once to emit the statements inside the loop. */
void seq_run(Fn *fn, Seq *s, const char *name, SeqBody *body, void *data, Span at);
/* Makes seq_run call `head` at the start of each iteration, before the element is read. Its `elem`
   argument is the loop counter. */
void seq_on_head(Seq *s, SeqBody *head, void *data);
/* For a half-open range without stages, returns the value of the counter after the last iteration:
   max(lo, hi). Must be called before seq_run, because it stores the bounds in variables. */
HExpr *seq_range_end(Fn *fn, Seq *s);
/* Returns a sequence over `list`, which must be safe to evaluate more than once. */
Seq *seq_of_list(Fn *fn, HExpr *list);
/* Returns a new sequence that iterates over the same source as `s`, without its stages (such as map
   and filter). */
Seq *seq_again(Fn *fn, const Seq *s);
HType *seq_elem(const Seq *s); /* the element type of the source */
/* Lowers `m.keys()[i]` and similar expressions to a direct access to the element, without building
   the list of keys. Returns NULL if `list` is not such a view of a map or set. */
Value *seq_indexed(Fn *fn, Expr *list, Expr *index, Span at);
/* seq_keeps returns whether the sequence yields unmodified elements of a list. For example, this is
   true after `filter` but not after `map`. The next two functions require such a sequence. Inside
   the loop, seq_position returns the list index of the current element. After the loop, seq_at
   returns the element at a saved index. */
bool seq_keeps(const Seq *s);
HExpr *seq_position(Fn *fn, Seq *s);
HExpr *seq_at(Fn *fn, const Seq *s, HExpr *position);
/* Increments a loop counter. The addition is unchecked because it cannot overflow. */
void fn_count_up(Fn *fn, HLocal *counter, Span at);
/* Returns the zero-based position of the current element. It may be used only if seq_length is not
   NULL for this sequence. */
HExpr *seq_ordinal(Fn *fn, const Seq *s);
uint32_t seq_leave_label(Fn *fn, Seq *s);
uint32_t seq_next_label(Fn *fn, Seq *s);
/* Like seq_of, but the elements are lvalues that the loop may mutate. */
Seq *seq_of_mut(Fn *fn, Expr *e);
/* Returns the number of elements, or NULL if it is not known before the loop runs. */
HExpr *seq_length(Fn *fn, Seq *s);
/* Lowers a built-in that consumes a sequence, such as sum, fold or any. Returns NULL for other
   built-ins. */
HExpr *lw_sink(Fn *fn, Expr *e, Builtin b);
HExpr *lw_collect(Fn *fn, Expr *e); /* builds a list from an iterator chain */
HExpr *lw_quantifier(Fn *fn, Expr *e);

/* ---- lower_match.c --------------------------------------------------------------------------- */
void lw_match(Fn *fn, Expr *e, Dest d);
void lw_if(Fn *fn, Expr *e, Dest d);
/* Returns the condition under which p matches v, or NULL if it always does. */
HExpr *pat_test(Fn *fn, Pat *p, Value *v);
void pat_bind(Fn *fn, Pat *p, Value *v);

/* ---- lower_constraint.c ---------------------------------------------------------------------- */
/* Lowers the constraints of the source type `closed`, whose HIR type is `t`. */
void lower_constraints(Lower *lw, HType *t, Type *closed);

/* ---- lower_json.c ---------------------------------------------------------------------------- */
typedef VEC(HConstraint) Constraints;
/* Adds the constraints that keep the declared keys and the tag out of the `@json(rest)` maps of
   `t`, so that no writer emits a key twice. */
void lower_rest_constraints(Lower *lw, Constraints *all, HType *t, Type *closed);
/* Reports the untagged enumerations whose reading could take exponential time. */
void lower_check_untagged(Lower *lw);

/* ---- lower_law.c ----------------------------------------------------------------------------- */
/* A law, with the type arguments under which it applies to one gene or system. */
typedef struct AppliedLaw {
    LawInfo *law;
    Subst subst;
} AppliedLaw;
typedef VEC(AppliedLaw) AppliedLaws;
/* Returns the laws that a gene or system declares, followed by those of its traits. */
AppliedLaws laws_of(Lower *lw, Type *closed);
const char *law_name(const LawInfo *law);
/* Queues the body of `f` for lowering as the predicate of a law. The parameters of `f` are the
   quantified variables, then the previous state if the law uses `old`, then the current state.
   `state` is the type of the state, or NULL for a law that belongs to no type. */
void lower_predicate(Lower *lw, HFunc *f, AppliedLaw law, HType *state);
/* Opens the job of a function that lower_predicate has declared, and binds its parameters. */
void open_predicate(Fn *fn, Lower *lw, Job *job, const LawInfo *law);
/* Declares the parameters of `f`, as lower_predicate does. */
void declare_predicate(Lower *lw, HFunc *f, AppliedLaw law, HType *state);
/* Returns a new function that belongs to a law of `sys`. */
HFunc *law_function(Lower *lw, HSystem *sys, const char *name);
/* Returns a copy of `law` with another body. */
LawInfo *law_with_body(Lower *lw, const LawInfo *law, Expr *body);
bool has_few_values(const HType *t); /* whether `t` is Bool or an enumeration without payloads */
/* Lowers the laws of the system `closed` and of its traits. */
void lower_laws(Lower *lw, HSystem *sys, Type *closed);
/* Adds to `sys` the laws of top-level constraints that apply to it, because the types of their
   parameters occur in its state. All types in that state must be complete. */
void lower_loose_laws_of(Lower *lw, HSystem *sys);
/* Lowers those laws of a top-level constraint that are checked without a system. */
void lower_loose_laws(Lower *lw, const Def *constraint);

/* ---- lower_temporal.c ------------------------------------------------------------------------ */
/* Fills out->eventualities for a temporal law of `sys`. `name` is the prefix of the functions. */
void lower_eventualities(Lower *lw, HSystem *sys, AppliedLaw law, const char *name, HLaw *out);
HExpr *lw_eventually(Fn *fn, Expr *e);

/* ---- lower_gene_law.c ------------------------------------------------------------------------ */
/* Emits the body of a function that returns whether a gene's law holds for all values of the law's
   parameters. `before` is NULL unless the law uses `old`. */
void lw_gene_law(Fn *fn, AppliedLaw law, HExpr *before, HExpr *self);
/* lower_constraint.c: converts `self` to `base`, which is its type or a type that it extends, by
   building a value from the leading fields. */
HExpr *as_base(Fn *fn, HExpr *self, HType *base);
/* Saves `this` for the laws that use `old`, and returns the copy. Returns NULL unless `fn` is a
   mutating method of the gene `closed` and the gene has or inherits such a law. */
HExpr *lw_save_for_laws(Fn *fn, Type *closed);
/* Emits checks of the laws that use `old`, at the end of a method of the gene `closed`. */
void lw_two_state_laws(Fn *fn, Type *closed, const HExpr *before);

/* ---- lower_law_checks.c ---------------------------------------------------------------------- */
/* Emits a check of the laws of all systems in `value`, and returns the checked value. */
HExpr *lw_lawful(Fn *fn, HExpr *value, Span at);
/* Whether a closure created by `f` may outlive the call by escaping through the result or a `mut`
   parameter. */
bool may_export_closure(Lower *lw, const HFunc *f);
/* Enters a block that is skipped at run time if the function's changes are rolled back. That
   happens when the function is atomic and `result` is an Err. `result` may be NULL. */
Scope enter_unless_rolled_back(Fn *fn, const HExpr *result);
/* Inserts a law check wherever a system that `f` builds or modifies may escape from `f`. */
void lower_law_checks(Lower *lw, HFunc *f);

/* ---- lower_reentry.c ------------------------------------------------------------------------- */
/* Prevents unbounded recursion in the functions of lw->reentrant, and empties that list. Unless
   lowering is lazy, all bodies and types must be finished. */
void lower_reentry(Lower *lw);

/* ---- lower_system.c -------------------------------------------------------------------------- */
/* Each instance of a generic system is a separate HSystem. */
HSystem *lower_system(Lower *lw, Type *closed);
/* Completes the systems of lw->new_states, and empties that list. Returns false if it was empty. */
bool lower_new_systems(Lower *lw);
void lower_module(Lower *lw, Module *m);

/* ---- lower_derive.c -------------------------------------------------------------------------- */
HExpr *lw_default(Fn *fn, Type *t, Span at);
HExpr *lw_zero(Fn *fn, Type *t, Span at);

/* ---- lower_checks.c -------------------------------------------------------------------------- */
/* Adds a CHECK wherever a partially mutated value is stored, returned or passed to the host, and
   wherever a mutated place goes out of scope. The callees of `f` should already have bodies;
   otherwise the analysis is conservative. */
void lower_change_checks(Lower *lw, HFunc *f);

/* ---- lower_fun.c ----------------------------------------------------------------------------- */
void lower_fun_body(Lower *lw, Job *job);
void fn_open(Fn *fn, Lower *lw, HFunc *f, FunInfo *info, Subst subst);
void fn_close(Fn *fn);
HLocal *fn_param(Fn *fn, const Def *d, const char *name, HType *t, bool by_ref, Span at);
/* Rebinds a by-value parameter to a copy if the body mutates part of it. All parameters must
   already be declared. */
void fn_own_param(Fn *fn, Def *d);

/* ---- lower_message.c ---- */
/* Sets out->message and out->limit if `condition` is a simple test of the field at out->path.
   Records safe bounds in `field`, which may be NULL. */
void lower_message(Lower *lw, const Expr *condition, HField *field, HConjunct *out);

/* ---- lower_rule_fields.c ---- */
/* Returns the field that `e` names in a constraint, as `x` or `this.x`, or NULL. */
const Def *rule_field_of(const FunInfo *rule, const Expr *e);
/* Whether the projection has all that the constraint reads. */
bool projection_has_rule(Lower *lw, const TypeInfo *projection, const FunInfo *rule);
/* Emits code that returns true unless all fields of the constraint are present. */
void lw_require_rule_fields(Fn *fn, Span at);
HExpr *lw_rule_field(Fn *fn, const Def *field, Span at);

/* ---- lower_fun.c ---- */
/* Returns the method `d` of a gene that `heir` extends, as a method of `heir`. */
HFunc *lower_inherited(Lower *lw, Def *d, Type *const *targs, uint32_t n, Type *heir);

#endif
