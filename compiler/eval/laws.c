/* Checks the laws of systems. A law's parameter ranges over the values of its type (see domain.c).
   If the state satisfied the laws before a call, it is usually enough to check the law for the
   values that the call modified. If the call also modified other state that the law reads (see
   hir/law_reads.c), the law is checked for all values. */
#include "eval/interp.h"
#include "hir/order.h"

/* maximum number of argument combinations to try for a law declared outside any system */
enum { MAX_COMBINATIONS = 100000 };

static _Noreturn void broken(Eval *ev, const HSystem *s, const HLaw *l, Word *const *args,
                             uint32_t n)
{
    ev_trap_begin(ev, HTRAP_LAW, l->span);
    ev_trap_text(ev, s ? arena_printf(ev->tables, "%s.%s", s->name, l->name) : l->name);
    for (uint32_t i = 0; i < n; i++)
        ev_trap_value(ev, l->holds->locals.data[i]->type, args[i]);
    ev_trap_throw(ev);
}

/* Advances `at` and `args` to the next combination of arguments, with the last parameter varying
   fastest. Returns false when all combinations have been visited. */
static bool advance(const Domain *domains, uint32_t n, uint64_t *at, Word **args)
{
    for (uint32_t i = n; i-- > 0;) {
        at[i] = at[i] + 1 < domains[i].len ? at[i] + 1 : 0;
        args[i] = domains[i].values[at[i]];
        if (at[i])
            return true;
    }
    return false;
}

static void try_law(Eval *ev, const HSystem *s, const HLaw *l, const Domain *domains, uint32_t n,
                    const Word *before, const Word *after)
{
    uint64_t *position = ev_alloc(ev, n * sizeof *position), tries = 0;
    Word **args = ev_alloc(ev, (n + 2) * sizeof *args);
    for (uint32_t i = 0; i < n; i++) {
        if (!domains[i].len)
            return;
        args[i] = domains[i].values[0];
    }
    if (l->two_state)
        args[n] = (Word *)before;
    args[l->two_state ? n + 1 : n] = (Word *)after;
    do {
        Word good = 0;
        ev_call(ev, l->holds, args, &good, l->span);
        if (!good)
            broken(ev, s, l, args, n);
    } while ((s || ++tries < MAX_COMBINATIONS) && advance(domains, n, position, args));
}

/* ---- states that are known to be lawful ---- */

/* Adds the addresses of the lists, sets and maps in a value to `hash`. */
static uint64_t hash_lists(Eval *ev, const HType *t, const Word *v, uint64_t hash)
{
    if (is_seq(t))
        return (hash ^ *v) * UINT64_C(0x9E3779B97F4A7C15);
    Parts p = value_parts(&ev->layouts, t, v);
    for (uint32_t i = 0; i < p.count; i++)
        if (p.fields[i].type->has_heap)
            hash = hash_lists(ev, p.fields[i].type, v + p.offsets[i], hash);
    return hash;
}

static uint64_t key_of(Eval *ev, const HSystem *s, const Word *state)
{
    return hash_lists(ev, s->state, state, map_key(s));
}

/* Looks up a cached state that is known to satisfy the laws of `s`, and returns NULL if there is
   none. The cached state normally shares its lists, sets and maps with `state`, so the two differ
   little. */
static const Word *similar_lawful(Eval *ev, const HSystem *s, const Word *state)
{
    const Lawful *l = map_get(&ev->lawful, key_of(ev, s, state));
    return l && l->system == s ? l->words : NULL;
}

void ev_remember_lawful(Eval *ev, const HSystem *s, const Word *state)
{
    uint32_t n = ev_words(ev, s->state);
    Lawful *l = ev_alloc(ev, sizeof *l + n * sizeof *l->words);
    l->system = s;
    ev_copy_words(l->words, state, n);
    /* Update a copy of the map, so that running out of memory leaves ev->lawful intact. */
    Map all = ev->lawful;
    map_put(ev->heap, &all, key_of(ev, s, state), l);
    ev->lawful = all;
}

/* ---- one law ---- */

static const HLawReads *reads_of(Eval *ev, const HSystem *s, const HLaw *l)
{
    HLawReads *reads = map_get(&ev->law_reads, map_key(l));
    if (reads)
        return reads->len ? reads : NULL;
    reads = ARENA_NEW(ev->tables, HLawReads);
    if (!hir_law_reads(ev->program, s, l, reads))
        reads->len = 0;
    map_put(ev->tables, &ev->law_reads, map_key(l), reads);
    return reads->len ? reads : NULL;
}

static bool has_changed(Eval *ev, const HSystem *s, const HLawReads *reads, const Word *was,
                        const Word *is)
{
    for (uint32_t i = 0; reads->data[i];) {
        const HType *t = s->state;
        uint32_t at = 0;
        for (uint32_t n = reads->data[i++]; n; n--) {
            uint32_t field = reads->data[i++];
            at += layout_of(&ev->layouts, t)->offsets[field];
            t = t->fields.data[field].type;
        }
        if (memcmp(was + at, is + at, ev_words(ev, t) * sizeof *was) != 0)
            return true;
    }
    return false;
}

/* Checks the law `l` on the states `before` and `after`. `lawful` is a state known to satisfy the
   law, or NULL. If it is given, values that have not changed since that state may be skipped. */
static void check_law(Eval *ev, const HSystem *s, const HLaw *l, const Word *before,
                      const Word *after, const Word *lawful, Span at)
{
    ev_func(ev, l->holds); /* lowers the law if necessary, which creates its parameters */
    uint32_t n = hir_law_quantified(s, l);
    Domain *domains = ev_alloc(ev, n * sizeof *domains);
    const HLawReads *reads = n == 1 && lawful ? reads_of(ev, s, l) : NULL;
    bool partly = reads && !has_changed(ev, s, reads, lawful, after);
    for (uint32_t i = 0; i < n; i++) {
        const HType *t = l->holds->locals.data[i]->type;
        domains[i] = partly ? ev_difference(ev, t, s, lawful, before, after, at)
                            : ev_domain(ev, t, s, before, after, at);
    }
    try_law(ev, s, l, domains, n, before, after);
}

static bool has_parameters(Eval *ev, const HSystem *s)
{
    for (uint32_t i = 0; i < s->laws.len; i++) {
        const HLaw *l = &s->laws.data[i];
        if (!hir_law_is_checked(l))
            continue;
        ev_func(ev, l->holds); /* lowers the law if necessary, which creates its parameters */
        if (hir_law_quantified(s, l))
            return true;
    }
    return false;
}

void ev_laws(Eval *ev, HSystem *s, const Word *before, const Word *after, Span at)
{
    bool cached = !ev->options.by_handle && has_parameters(ev, s);
    const Word *lawful = cached && before ? similar_lawful(ev, s, before) : NULL;
    bool in_laws = ev->in_laws, in_constraint = ev->in_constraint;
    LawFrame frame = {s, NULL, ev->law_frames};
    ev->law_frames = &frame;
    ev->in_laws = true;
    ev->in_constraint = false;
    for (uint32_t i = 0; i < s->laws.len; i++) {
        const HLaw *l = &s->laws.data[i];
        if (hir_law_is_checked(l) && (before || !l->two_state))
            check_law(ev, s, l, before, after, lawful, at);
    }
    ev->in_laws = in_laws;
    ev->in_constraint = in_constraint;
    ev->law_frames = frame.outer;
    /* Mark the state's collections as shared, so that copies of the state can reuse the aggregate
       results cached in them. */
    ev_share(ev, s->state, after);
    if (cached)
        ev_remember_lawful(ev, s, after);
}

bool ev_laws_active(const Eval *ev, const HSystem *s, const Word *state)
{
    const LawFrame *f = ev->law_frames;
    while (f && (f->system != s || (f->state && f->state != state)))
        f = f->outer;
    return f != NULL;
}

static void check_items(Eval *ev, const HType *t, const Seq *s, Span at)
{
    const Layout *y = layout_of(&ev->layouts, t);
    SeqRun run = {0};
    ev_charge(ev, s->len, at);
    for (uint64_t i = 0; i < s->len; i++) {
        const Word *item = seq_walk(&run, s, i, y->stride);
        if (t->key)
            ev_check_laws(ev, t->key, item, at);
        ev_check_laws(ev, t->elem, item + y->key, at);
    }
}

void ev_check_laws(Eval *ev, const HType *t, const Word *v, Span at)
{
    if (!t->has_laws)
        return;
    ev_enter(ev, at);
    if (is_seq(t))
        check_items(ev, t, seq_of(*v), at);
    Parts p = value_parts(&ev->layouts, t, v);
    for (uint32_t i = 0; i < p.count; i++)
        ev_check_laws(ev, p.fields[i].type, v + p.offsets[i], at);
    HSystem *s = hir_lawful_state(ev->program, t);
    if (s && !ev_laws_active(ev, s, NULL))
        ev_laws(ev, s, NULL, v, at);
    ev_leave(ev);
}

void ev_law(Eval *ev, const HLaw *l)
{
    check_law(ev, NULL, l, NULL, NULL, NULL, l->span);
}
