/* Internal declarations that the files of the evaluator share. */
#ifndef DOLC_EVAL_INTERP_H
#define DOLC_EVAL_INTERP_H

#include "eval/eval.h"
#include "hir/place.h"

#include <setjmp.h>

typedef struct FuncInfo {
    uint32_t *offsets; /* offsets of the locals in the frame, in words */
    uint32_t words;
    bool has_ref;    /* takes a REF parameter */
    bool counted;    /* calls count towards the depth limit (the function may be recursive) */
    bool personal;   /* handles a value that contains a `@personal` field */
    HSystem *lawful; /* the system whose laws are checked when the function returns, or NULL */
} FuncInfo;

typedef struct Frame {
    HFunc *fn;
    const FuncInfo *info;
    Word *words;
    Word *result;   /* where RETURN writes */
    uint32_t label; /* target of the pending BREAK or CONTINUE */
    const struct Frame *caller;
    Span from; /* location of the call */
} Frame;

/* A comparison is recorded only if its operands have at most this many words. */
enum { COMPARED_WORDS = 6 };
typedef struct Compared { /* the latest comparison, recorded for trap messages */
    Span span;
    const HType *type;
    Word left[COMPARED_WORDS], right[COMPARED_WORDS];
} Compared;

typedef struct Effect {
    HHost *host;
    EvalValue *args;
} Effect;

/* A state that satisfies the laws of its system. Its lists, sets and maps are marked as shared, so
   they never change. */
typedef struct Lawful {
    const HSystem *system;
    Word words[];
} Lawful;

typedef struct StackChunk {
    struct StackChunk *prev, *next;
    Word *end;
    Word words[];
} StackChunk;

/* The stack of frames and temporaries. It grows by chunks, so addresses stay valid. */
typedef struct WordStack {
    StackChunk *chunk;
    Word *at;
} WordStack;
typedef struct StackMark {
    StackChunk *chunk;
    Word *at;
} StackMark;

/* An entry in the stack of active operations on systems. The operation is either a call of a
   mutating method or a check of the system's laws. */
typedef struct LawFrame {
    const HSystem *system;
    const Word *state; /* the method's receiver, or NULL for a law check */
    const struct LawFrame *outer;
} LawFrame;

struct Eval {
    HProgram *program;
    Session *session;
    Arena *heap;        /* the current heap, where new values are allocated */
    VEC(Arena *) heaps; /* older heaps, oldest first (see reuse.c) */
    size_t below;       /* total size of `heaps` in bytes */
    /* how many bytes a loop may allocate before it starts collecting garbage */
    size_t reuse_after_bytes;
    /* Counts the allocations that the garbage collector must not move, such as queued effects and
       computed constants. A loop skips garbage collection if this count has changed since the loop
       created its heap. */
    uint32_t pins;
    Arena *to, *notes; /* to-space and scratch arena of the garbage collector (reuse.c) */
    Arena *tables;     /* layouts, function tables, the trap */
    EvalOptions options;
    EvalFast fast;
    Layouts layouts;
    Walker walker;
    Map funcs;       /* HFunc → FuncInfo */
    bool *recursive; /* result of hir_recursive; NULL until the first call */
    Map consts;      /* HConst → Word[] */
    Map strings;     /* HExpr of a STRING → Str */
    WordStack stack;
    Span span;          /* location of the current statement */
    const Frame *frame; /* the running function, for the trace of a trap */
    Compared compared;
    uint64_t steps, step_limit, call_steps;
    uint32_t calls;
    uint32_t nesting; /* depth of C calls, which is limited to protect the C stack */
    uint32_t nesting_limit;
    VEC(Effect) effects;
    const LawFrame *law_frames; /* the innermost first */
    uint8_t flags[HFLAG_COUNT]; /* see HP_SWAP_FLAG */
    bool in_constraint; /* an overflow makes the running constraint false (see HF_CONSTRAINT) */
    bool in_laws;       /* laws are being checked */
    bool asked_host;    /* the outermost call has called a host function */
    /* The outermost call has handled personal data. Any value may be derived from it, so a trap
       shows none. */
    bool saw_personal;
    Map law_reads; /* HLaw → HLawReads, computed on first use */
    /* Caches states that are known to satisfy their laws. Maps a hash of the addresses of a state's
       lists to a Lawful. Allocated in the evaluator's heaps. */
    Map lawful;
    VEC(Out *) texts; /* string buffers; the first `texts_open` are in use */
    uint32_t texts_open;
    EvalTrap trap;
    jmp_buf *escape; /* where a trap jumps to; NULL if no call is running */
};

/* ---- traps (trap.c) ---- */
_Noreturn void ev_trap(Eval *ev, HTrap kind, Span at);
_Noreturn void ev_trap_message(Eval *ev, HTrap kind, Span at, const char *text, size_t len);
/* Like ev_trap, but these also record operands and their types: one for ev_trap1, two for
   ev_trap2. */
_Noreturn void ev_trap1(Eval *ev, HTrap kind, Span at, const HType *t, const Word *a);
_Noreturn void ev_trap2(Eval *ev, HTrap kind, Span at, const HType *t, Word a, const HType *u,
                        Word b);
void ev_trap_begin(Eval *ev, HTrap kind, Span at);
/* Sets the message of the trap being built (see ev_trap_begin). Only the pointer is stored, so
 * `text` must stay valid for as long as the trap is used. */
void ev_trap_text(Eval *ev, const char *text);
void ev_trap_value(Eval *ev, const HType *t, const Word *v);
/* Calls fn(ev, arg). Returns false if ev_trap_throw ended the call. */
bool ev_try(Eval *ev, void (*fn)(Eval *ev, void *arg), void *arg);
/* Ends the innermost ev_try. */
_Noreturn void ev_trap_throw(Eval *ev);

/* Returns a new arena for use as a heap. Its size is limited to EvalOptions.memory minus `taken`,
 * the bytes that other heaps already use. An allocation beyond that limit traps. */
Arena *ev_new_heap(Eval *ev, size_t taken);

/* Runs fn as an outermost call and catches traps. Returns false if fn trapped (eval.c). */
bool ev_protect(Eval *ev, void (*fn)(Eval *ev, void *arg), void *arg);
/* Runs `fn` within the current call. If `fn` traps, returns false and the call continues;
   step-limit and memory-limit traps are rethrown. Side effects are not rolled back, so `fn` must be
   pure. Used for constraints. */
bool ev_attempt(Eval *ev, void (*fn)(Eval *ev, void *arg), void *arg);
/* Runs `fn` for an API function that the host may call either during a DOL call or outside one.
   During a call, a trap in `fn` aborts that call. Outside, the trap is caught and ev_leaf returns
   false. */
bool ev_leaf(Eval *ev, void (*fn)(Eval *ev, void *arg), void *arg);

/* ---- memory (memory.c) ---- */
void *ev_alloc(Eval *ev, size_t bytes);
/* allocates memory that the garbage collector never moves */
void *ev_alloc_lasting(Eval *ev, size_t bytes);
Word *ev_push(Eval *ev, uint32_t words); /* zeroed, on the stack */
StackMark ev_mark(const Eval *ev);
void ev_release(Eval *ev, StackMark m);
/* Returns an empty buffer, which is in use until ev_text_end. Several can be in use at once. A trap
   releases all of them, whereas a local Out would leak. */
Out *ev_text(Eval *ev);
void ev_text_end(Eval *ev);
Str *ev_str(Eval *ev, const char *s, uint64_t n);
Str *ev_str_room(Eval *ev, uint64_t n); /* allocates a string of n bytes for the caller to fill */

/* ---- garbage collection in loops (reuse.c) ---- */
typedef struct LoopMemory {
    size_t limit; /* ev_again reclaims memory once the heaps exceed this size */
    /* `first` is the index in ev->heaps of the heap that this loop created, or 0 if the loop has
       not created one yet. `pins` is the value of ev->pins when that heap was created. */
    uint32_t first, pins;
} LoopMemory;
static inline LoopMemory ev_loop(const Eval *ev)
{
    return (LoopMemory){ev->below + arena_used(ev->heap) + ev->reuse_after_bytes, 0, 0};
}
void ev_reuse(Eval *ev, const Frame *fr, const HStmt *loop, LoopMemory *l);
static inline void ev_again(Eval *ev, const Frame *fr, const HStmt *loop, LoopMemory *l)
{
    if (ev->below + arena_used(ev->heap) > l->limit)
        ev_reuse(ev, fr, loop, l);
}
/* Frees the current heap and all of ev->heaps from index `first` on. */
void ev_free_heaps(Eval *ev, uint32_t first);

/* ---- sequences (seq.c); t is the type of the list, set or map ---- */
Seq *ev_seq(Eval *ev, uint64_t cap, uint32_t stride); /* returns a new empty sequence */
void ev_seq_reserve(Eval *ev, const HType *t, Seq *s, uint64_t more); /* does nothing for a tree */
/* Makes room for one element; the caller fills it. The sequence must not be shared. */
Word *ev_seq_insert(Eval *ev, const HType *t, Seq *s, uint64_t at);
void ev_seq_remove(Eval *ev, const HType *t, Seq *s, uint64_t at);
void ev_seq_clear(Seq *s);
/* Returns a shallow copy: both sequences share what their elements point to. */
Seq *ev_seq_clone(Eval *ev, const HType *t, const Seq *s);
/* Returns a deep copy: later changes of the original do not affect it. */
Seq *ev_seq_copy(Eval *ev, const HType *t, Seq *s, Span at);
/* Copy on write: clones the sequence at `place` if it is shared, and returns the unshared
   sequence. */
Seq *ev_own(Eval *ev, const HType *t, Word *place);
/* Converts the long sequences in `v` to trees, so that laws can be checked on them incrementally.
   Sequences nested inside elements are not converted until they are first cloned. */
void ev_make_trees(Eval *ev, const HType *t, Word *v);
size_t ev_branch_size(const Eval *ev); /* size in bytes of a tree node's array of children */
/* Returns a writable pointer to an item. The sequence itself must not be shared. */
Word *ev_own_item(Eval *ev, const HType *t, Seq *s, uint64_t index);
/* Returns the items as one read-only array. If the sequence is a tree, the array is a copy. */
const Word *ev_flat(Eval *ev, const HType *t, const Seq *s);

/* Marks the lists, maps and sets in `v` as shared. Call it after copying `v` from another place. */
static inline void ev_share(Eval *ev, const HType *t, const Word *v)
{
    if (!ev->options.by_handle)
        value_share(&ev->layouts, t, v);
}
/* Replaces all sequences in v by deep copies. */
void ev_deep_copy(Eval *ev, const HType *t, Word *v, Span at);
/* Turns `v`, a word-for-word copy of another value, into a snapshot that later mutations of the
   original do not affect. */
void ev_snapshot(Eval *ev, const HType *t, Word *v, Span at);
static inline void ev_copy_words(Word *dst, const Word *src, uint32_t n)
{
    memmove(dst, src, n * sizeof *dst);
}
static inline uint32_t ev_words(Eval *ev, const HType *t)
{
    return layout_of(&ev->layouts, t)->words;
}

/* ---- running (interp.c) ---- */
void ev_charge(Eval *ev, uint64_t steps, Span at);
void ev_enter(Eval *ev, Span at);
static inline void ev_leave(Eval *ev)
{
    ev->nesting--;
}
/* Evaluates `e` into `dst`, which must be large enough for a value of its type. */
void ev_expr(Eval *ev, Frame *fr, const HExpr *e, Word *dst);
Word ev_word(Eval *ev, Frame *fr, const HExpr *e); /* for types of one word */
/* Returns the address of the lvalue `e`. If `write` is set, first clones every shared sequence that
   contains `e`, and `e` itself if it is a shared sequence (copy on write). */
Word *ev_place(Eval *ev, Frame *fr, const HExpr *e, bool write);
/* Evaluates `e` for reading, without copying it. The result points to the value's own storage or to
   a temporary, so use it immediately. */
const Word *ev_view(Eval *ev, Frame *fr, const HExpr *e);
const FuncInfo *ev_func(Eval *ev, HFunc *f);
/* Calls `f`. `words` is the callee's frame; the caller must already have stored the arguments in
   it. */
void ev_invoke(Eval *ev, HFunc *f, Word *words, Word *result, Span at);
/* Calls `f` in a new frame; args[i] points to the value of argument i. */
void ev_call(Eval *ev, HFunc *f, Word *const *args, Word *result, Span at);
const Word *ev_global(Eval *ev, HConst *c, Span at);

/* ---- arith.c ---- */
void ev_binary(Eval *ev, Frame *fr, const HExpr *e, Word *dst);
void ev_unary(Eval *ev, Frame *fr, const HExpr *e, Word *dst);
void ev_convert(Eval *ev, Frame *fr, const HExpr *e, Word *dst);
bool ev_fits(HTypeKind k, int64_t v, bool is_unsigned);
uint32_t ev_bits(HTypeKind k);
bool ev_is_signed(HTypeKind k);
/* Parses all of s[0, n) as a decimal integer of kind `k`. Returns false if it is invalid. Unsigned
   integers must have no sign. */
bool ev_parse_int(const char *s, size_t n, HTypeKind k, Word *out);
Word ev_float(HTypeKind k, double v); /* rounded to the type */

/* ---- prims.c and friends ---- */
void ev_prim(Eval *ev, Frame *fr, const HExpr *e, Word *dst);
typedef struct PrimCall {
    Eval *ev;
    Frame *fr;
    const HExpr *e;
    /* the operands; for a mutating primitive, args[0] points to the value to mutate */
    const Word *args[3];
    Word *dst;
} PrimCall;
void ev_prim_number(PrimCall *c);
void ev_prim_text(PrimCall *c);
void ev_prim_list(PrimCall *c);
void ev_prim_keyed(PrimCall *c); /* maps and sets */
/* Performs a stable sort of `n` values stored `stride` words apart, and returns their indexes in
   sorted order. */
const uint64_t *ev_sorted(Eval *ev, const HType *t, const Word *values, uint64_t n, uint32_t stride,
                          Span at);
void ev_none(PrimCall *c);
void ev_some(PrimCall *c, const Word *value);
/* Searches a sorted sequence for `key` and stores its position in *at. If the key is missing,
   returns false and stores the position at which it should be inserted. */
bool ev_find_key(Eval *ev, const HType *t, const Seq *s, const Word *key, uint64_t *at);

/* ---- check.c, laws.c ---- */
/* Checks the constraints of `v` and traps on a violation. If `parts` is not NULL, only the parts of
   `v` that it selects are checked. */
void ev_check(Eval *ev, const HType *t, const Word *v, const Seq *parts, Span at);
void ev_violations(Eval *ev, const HType *t, const Word *v, Span at, EvalViolations *out);
/* Checks the one constraint `k` of `v`; the paths of the violations start at `v`. If `good_parts`
   is false, a part of `v` is invalid, so a trap in `k` is not reported. If `personal` is set, `v`
   is inside a `@personal` field. */
void ev_constraint(Eval *ev, const HType *t, const HConstraint *k, const Word *v, bool good_parts,
                   bool personal, EvalViolations *out);
Word ev_violation_list(Eval *ev, const EvalViolations *all);
/* The set of values for which a law's parameter is checked (domain.c). */
typedef struct Domain {
    Word **values; /* sorted, without duplicates */
    uint64_t len;
} Domain;
/* Returns the values of type `t` that occur in the state `after` or the state `before`. `before`
   may be NULL. */
Domain ev_domain(Eval *ev, const HType *t, const HSystem *s, const Word *before, const Word *after,
                 Span at);
/* Like ev_domain, but skips values that cannot have started to violate a law. `lawful` is a state
   known to satisfy the laws. Only the parts of `before` and `after` that differ from `lawful` are
   searched for values. The key of a changed map entry is included. */
Domain ev_difference(Eval *ev, const HType *t, const HSystem *s, const Word *lawful,
                     const Word *before, const Word *after, Span at);
/* Evaluates the aggregate function `f` (a sum, minimum, quantifier …) over a list, reusing cached
 * results for unchanged segments of the list (parts.c). `given` points to the argument of `f`. */
void ev_in_parts(Eval *ev, HFunc *f, const Word *given, Span at, Word *result);
/* Whether a law check of `state` can be skipped, because a method is already running on that state
   or the laws of `s` are already being checked. Pass NULL as `state` for a newly constructed
   system. */
bool ev_laws_active(const Eval *ev, const HSystem *s, const Word *state);
/* Implements HP_CHECK_LAWS. */
void ev_check_laws(Eval *ev, const HType *t, const Word *v, Span at);
void ev_laws(Eval *ev, HSystem *s, const Word *before, const Word *after, Span at);
/* Records that `state` satisfies the laws of `s`, by adding a shallow copy of it to the cache
   ev->lawful. */
void ev_remember_lawful(Eval *ev, const HSystem *s, const Word *state);
void ev_law(Eval *ev, const HLaw *l); /* checks a law declared outside any system */

#endif
