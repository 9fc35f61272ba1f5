/* Checks the laws of a system. A check runs when a mutating method returns to code outside the
   system, when a constructor returns, and when the host passes in a system.

   A law's parameter ranges over the values of its type that occur in the state before or after the
   call (domain.c). If the previous state is known to satisfy the law, only the values that the call
   changed are checked.

   A check allocates the old state, the parameter values and the law's temporaries in a separate
   region, which is freed afterwards. */
#include "dol_law.h"
#include "dol_verify.h"

void dol_context_set_laws(dol_Context *ctx, bool checked)
{
    ctx->inner->no_laws = !checked;
}

/* Returns a frame that makes checking `state` unnecessary, or NULL if there is none. There are two
   cases. An enclosing method is running on the same state and will check it on return. Or the same
   laws are being checked right now: a law may create and modify instances of its own system, and
   checking those would recurse forever. */
static const dol_LawFrame *active(const dol_Inner *inner, const dol_Laws *laws, const void *state)
{
    const dol_LawFrame *f = inner->law_frames;
    while (f && (f->laws != laws || (f->state && f->state != state)))
        f = f->outer;
    return f;
}

/* How much of the old state (the state before the call) is needed to check the laws. */
typedef enum Need {
    NOTHING,   /* no law has parameters or uses `old` */
    SHALLOW,   /* the state struct, with the lengths of its collections but not their items */
    DOMAINS,   /* the items too, but only as values for law parameters (domain.c) */
    EVERYTHING /* also their items, for `old` */
} Need;

static Need need_of(const dol_Laws *laws)
{
    Need need = NOTHING;
    for (const dol_Law *l = laws->laws, *end = l + laws->count; l != end; l++) {
        if (!l->two_state && !l->count)
            continue;
        if (!l->no_old_lists)
            return EVERYTHING;
        need = l->count || need == DOMAINS ? DOMAINS : SHALLOW;
    }
    return need;
}

/* Whether some law can be checked for only the changed values of its parameter. */
static bool has_reads(const dol_Laws *laws)
{
    uint32_t i = 0;
    while (i < laws->count && !laws->laws[i].reads)
        i++;
    return i < laws->count;
}

static dol_Region *enter(dol_Context *ctx)
{
    dol_Region *before = ctx->inner->region;
    dol_region_enter(ctx, &ctx->inner->law_memory);
    return before;
}

/* Returns the allocation position in the law memory, for free_checks. */
static Position position(const dol_Inner *inner)
{
    dol_Chunk *c = inner->law_memory.chunks;
    return (Position){c, c ? c->next : NULL};
}

/* Frees everything allocated in dol_Inner.law_memory since position `start`. Does nothing while a
   law is being evaluated, because the law may have created or modified a system whose state is in
   that memory too. */
static inline void free_checks(dol_Inner *inner, Position start)
{
    if (inner->region == &inner->law_memory)
        return;
    if (start.chunk && inner->law_frames) {
        dol_region_cut(&inner->memory, &inner->law_memory, start.chunk);
        start.chunk->next = start.next;
    } else {
        dol_region_empty(&inner->memory, &inner->law_memory);
    }
    dol_forget_all_finds(inner); /* cached key lookups may point into the freed memory */
}

void dol_instead(dol_Context *ctx)
{
    const Instead *i = ctx->inner->instead;
    if (!i)
        return;
    ctx->inner->instead = i->outer;
    i->run(ctx, i->data);
}

/* Stores in *offset the position of `state` within the state of the running call: 0 for the whole
   state, or the offset of a nested system. Returns false if `state` lies elsewhere. */
static bool offset_of(const dol_Inner *inner, const dol_Type *type, const void *state,
                      size_t *offset)
{
    const Call *call = inner->call;
    if (!call || !call->system || !call->state)
        return false;
    uintptr_t from = (uintptr_t)call->state, at = (uintptr_t)state;
    if (at < from || at - from + type->size > call->system->type->size)
        return false;
    *offset = at - from;
    return true;
}

/* Whether the call has edited, in place, any list that is a member of the value. */
static bool has_edits(const dol_Context *ctx, const dol_Type *t, const char *value)
{
    if (!(t->flags & DOL_POINTS) || ctx->inner->last_edit == SIZE_MAX)
        return false;
    if (dol_has_items(t)) {
        dol_List l = dol_list_load(value);
        return l.cap == DOL_TREE && dol_has_edits(ctx, dol_head(l.data));
    }
    dol_Parts p;
    const dol_Field *f = dol_parts(t, value, &p);
    for (uint32_t i = 0; i < p.count; i++)
        if (has_edits(ctx, f[i].type, value + f[i].offset))
            return true;
    return false;
}

/* Looks for an existing copy of `state` that law checks can use as the old state, so that none has
   to be made. If the call has not changed `state` yet, returns the corresponding part of the stored
   state; otherwise returns NULL. The result remains usable even if its lists are later edited in
   place, because domain.c recovers their old items from the undo log. */
static void *stored_before(const dol_Context *ctx, const dol_Laws *laws, const void *state)
{
    size_t offset = 0;
    if (!offset_of(ctx->inner, laws->state, state, &offset))
        return NULL;
    char *stored = (char *)dol_running(ctx)->state + offset;
    bool edited = ctx->inner->last_edit != SIZE_MAX && has_edits(ctx, laws->state, state);
    return !edited && memcmp(stored, state, laws->state->size) == 0 ? stored : NULL;
}

/* Whether `state` is the whole state of the running system. */
static bool is_running(const dol_Inner *inner, const dol_Laws *laws, const void *state)
{
    return inner->call && inner->call->state == state && inner->system->type == laws->state;
}

/* Copies as much of the state as the laws need to frame->before. */
static DOL_APART void save_before(dol_Context *ctx, dol_LawFrame *frame, Need need)
{
    dol_Inner *inner = ctx->inner;
    const dol_Laws *laws = frame->laws;
    Position start = position(inner);
    dol_Region *region = enter(ctx);
    OldState *old = dol_alloc(ctx, sizeof *old);
    *old = (OldState){.outer = inner->old_states, .frame = frame, .start = start};
    frame->before = memcpy(dol_alloc(ctx, laws->state->size), frame->state, laws->state->size);
    if (need != SHALLOW) {
        old->lawful = has_reads(laws) && !is_running(inner, laws, frame->state) &&
                      dol_is_lawful(ctx, laws, frame->state);
        dol_share_old(ctx, old, laws->state, frame->before);
#ifdef DOL_VERIFY
        old->hash = dol_hash(laws->state, frame->state);
#endif
    }
    inner->old_states = old;
    dol_region_enter(ctx, region);
}

void dol_laws_begin(dol_Context *ctx, dol_LawFrame *frame, const dol_Laws *laws, const void *state)
{
    dol_Inner *inner = ctx->inner;
    const dol_LawFrame *running = active(inner, laws, state);
    frame->laws = NULL;
    if (inner->no_laws || running) {
        if (inner->call && !running)
            inner->call->unchecked = true;
        return;
    }
    frame->laws = laws;
    frame->state = state;
    frame->before = NULL;
    frame->outer = inner->law_frames;
    inner->law_frames = frame;
    Need need = need_of(laws);
    if (need == SHALLOW || need == DOMAINS)
        frame->before = stored_before(ctx, laws, state);
    if (need != NOTHING && !frame->before)
        save_before(ctx, frame, need);
}

/* ---- laws that are known to hold for the stored state ---- */

static bool is_known(const dol_System *system, const dol_Law *law, size_t offset)
{
    const Known *k = system->known;
    while (k && (k->law != law || k->offset != offset))
        k = k->next;
    return k != NULL;
}

/* Records that `law` holds for all parameter values. `offset` is the byte offset, within the
   running system's state, of the system that was checked. The record is dropped if the call traps.

   Nothing is recorded for a nested system (nonzero `offset`) once any call has run with law checks
   disabled, because such a call may have overwritten the nested system with an unchecked copy. */
static void learn(dol_Context *ctx, const dol_Law *law, size_t offset)
{
    dol_System *system = dol_running(ctx);
    if (is_known(system, law, offset) || (system->doubtful && offset))
        return;
    Known *k = dol_heap_take(&system->heap, sizeof *k);
    if (!k) /* out of memory is harmless here: the next check just tries all values again */
        return;
    *k = (Known){system->known, law, offset};
    system->known = k;
}

DOL_OPTIONAL void dol_forget_known(dol_System *system, const Known *until)
{
    while (system->known != until) {
        Known *k = system->known;
        system->known = k->next;
        dol_heap_give(&system->heap, k, sizeof *k);
    }
}

static bool is_unchanged(const dol_Context *ctx, const dol_Type *t, const char *was,
                         const char *is);

static bool are_unchanged(const dol_Context *ctx, const dol_Field *f, uint32_t count,
                          const char *was, const char *is)
{
    for (uint32_t i = 0; i < count; i++)
        if (!is_unchanged(ctx, f[i].type, was + f[i].offset, is + f[i].offset))
            return false;
    return true;
}

/* Whether a value is certainly the same as before. Flat lists are compared item by item, because
   the old state has its own copies of them. Trees and strings are compared by address. */
static bool is_unchanged(const dol_Context *ctx, const dol_Type *t, const char *was, const char *is)
{
    if (dol_same_bytes(was, is, t->size))
        return !has_edits(ctx, t, is);
    if (t->kind <= DOL_KIND_STRING || t->kind == DOL_KIND_FUN)
        return false;
    dol_Parts p;
    if (!dol_has_items(t)) {
        const dol_Field *f = dol_parts(t, is, &p);
        return (dol_is_record(t) || dol_tag_of(t, was) == dol_tag_of(t, is)) &&
               are_unchanged(ctx, f, p.count, was, is);
    }
    dol_List a = dol_list_load(was), b = dol_list_load(is);
    const dol_Field *f = dol_item_parts(t, &p);
    bool same = a.len == b.len && a.cap != DOL_TREE && b.cap != DOL_TREE;
    for (uint32_t i = 0; i < a.len && same; i++)
        same = are_unchanged(ctx, f, p.count, dol_at(a.data, i, dol_step(t)),
                             dol_at(b.data, i, dol_step(t)));
    return same;
}

/* Whether the states `was` and `is` differ in any field listed in `reads` (see dol_Law.reads). */
static bool has_changed(const dol_Context *ctx, const dol_Type *state, const uint32_t *reads,
                        const char *was, const char *is)
{
    while (*reads) {
        const dol_Type *t = state;
        size_t at = 0;
        for (uint32_t n = *reads++; n; n--) {
            const dol_Field *f = &t->fields[*reads++];
            at += f->offset;
            t = f->type;
        }
        if (!is_unchanged(ctx, t, was + at, is + at))
            return true;
    }
    return false;
}

/* ---- one law ---- */

/* Selects the next combination of arguments; the last parameter changes fastest. Returns false
   after the last combination. */
static bool advance(const Domain *domains, uint32_t n, uint32_t *at, const void **args)
{
    for (uint32_t i = n; i-- > 0;) {
        at[i] = at[i] + 1 < domains[i].values.len ? at[i] + 1 : 0;
        args[i] = dol_get(domains[i].values, at[i], domains[i].type->size);
        if (at[i])
            return true;
    }
    return false;
}

/* Returns the first arguments that violate the law, or NULL if it holds. */
static const void **find_breach(dol_Context *ctx, const dol_Law *law, const Domain *domains,
                                const void *before, const void *after)
{
    uint32_t n = law->count, given = n;
    uint32_t *at = dol_alloc(ctx, (n + 1u) * sizeof *at);
    const void **args = dol_alloc(ctx, (n + 2u) * sizeof *args);
    for (uint32_t i = 0; i < n; i++) {
        if (domains[i].values.len == 0)
            return NULL;
        at[i] = 0;
        args[i] = dol_get(domains[i].values, 0, domains[i].type->size);
    }
    if (law->two_state)
        args[given++] = before;
    args[given] = after;
    do {
        if (!law->holds(ctx, args))
            return args;
    } while (advance(domains, n, at, args));
    return NULL;
}

static Domain *all_values(dol_Context *ctx, const dol_Type *state, const dol_Law *law,
                          const void *before, const void *after)
{
    Domain *domains = dol_alloc(ctx, (law->count + 1u) * sizeof *domains);
    for (uint32_t i = 0; i < law->count; i++)
        domains[i] = dol_domain(ctx, law->params[i], state, before, after);
    return domains;
}

/* The context for checking a law that has parameters. With a single parameter, the values are first
   tried unsorted. If one fails, they are sorted and tried again, so that the error reports the
   smallest failing value. */
typedef struct Trial {
    dol_Context *ctx;
    const dol_Type *state;
    const dol_Law *law;
    const void *before, *after;
    Domain *changed; /* the values to try, or NULL for all values of the state */
} Trial;

static bool holds_for(void *user, const void *value)
{
    const Trial *t = user;
    const void *args[3] = {value, t->after, t->after};
    if (t->law->two_state)
        args[1] = t->before;
    return t->law->holds(t->ctx, args);
}

static const void **in_order(const Trial *t)
{
    Domain *values = t->changed;
    if (values)
        dol_sort_domain(values);
    else
        values = all_values(t->ctx, t->state, t->law, t->before, t->after);
    return find_breach(t->ctx, t->law, values, t->before, t->after);
}

/* Reports the smallest value for which the law is false or traps. */
static void trap_in_order(dol_Context *ctx, const void *trial)
{
    const Trial *t = trial;
    const void **breach = in_order(t);
    if (breach)
        dol_trap_law(ctx, t->law, breach);
}

static bool holds_for_each(Trial *t, const dol_Type *type)
{
    if (!t->changed)
        return dol_each(t->ctx, type, t->state, t->after, holds_for, t) &&
               (!t->before || dol_each(t->ctx, type, t->state, t->before, holds_for, t));
    for (uint32_t i = 0; i < t->changed->values.len; i++)
        if (!holds_for(t, dol_get(t->changed->values, i, type->size)))
            return false;
    return true;
}

static const void **try_law(Trial *t)
{
    const dol_Type *type = t->law->count == 1 ? t->law->params[0] : NULL;
    if (!type || type->kind == DOL_KIND_BOOL || type->kind == DOL_KIND_ENUM)
        return in_order(t);
    dol_Inner *inner = t->ctx->inner;
    Instead ordered = {inner->instead, trap_in_order, t};
    inner->instead = &ordered;
    bool good = holds_for_each(t, type);
    inner->instead = ordered.outer;
    return good ? NULL : in_order(t);
}

/* Checks one law that has parameters against the state `after`. Set `from_lawful` if the state
   `before` is known to satisfy the law. */
static DOL_APART void check_law(dol_Context *ctx, const dol_Type *state, const dol_Law *law,
                                const void *before, const void *after, bool from_lawful)
{
    size_t offset = 0;
    bool in_place = law->reads && offset_of(ctx->inner, state, after, &offset);
    const dol_System *system = dol_running(ctx);
    const char *lawful = law->reads && from_lawful ? before : NULL;
    if (!lawful && in_place && before && is_known(system, law, offset))
        lawful = (const char *)system->state + offset;
    Trial trial = {ctx, state, law, before, after, NULL};
    Domain changed;
    if (lawful && !has_changed(ctx, state, law->reads, lawful, after)) {
        changed = dol_difference(ctx, law->params[0], state, lawful, before, after);
        trial.changed = &changed;
    }
    const void **breach = try_law(&trial);
    dol_verify(breach || !trial.changed ||
                   !in_order(&(Trial){ctx, state, law, before, after, NULL}),
               "a law was not tried for all it must be");
    if (breach)
        dol_trap_law(ctx, law, breach);
    if (in_place)
        learn(ctx, law, offset);
}

/* Empties the cache of law results for region-allocated nodes when it has grown much larger than
   the call's region. This is the only way that the entries of unreachable nodes get freed during a
   call. */
static inline void limit_cache(dol_Inner *inner)
{
    enum { MAX_RATIO = 4 };
    if (inner->cache.used && inner->cache.used / MAX_RATIO > inner->call->region->used + DOL_CHUNK)
        dol_empty_cache(inner);
}

/* Checks the laws of the state `after`. `before` is NULL for a new state. `old` describes `before`
   if that is a copy, and is NULL otherwise. */
static inline void check_laws(dol_Context *ctx, const dol_Laws *laws, const void *before,
                              const OldState *old, const void *after)
{
    const void *const states[] = {before, after};
    dol_Region *region = enter(ctx);
    bool within = ctx->inner->in_laws;
    if (!within)
        limit_cache(ctx->inner);
    dol_watch_blocks(ctx);
    ctx->inner->in_laws = true;
    for (uint32_t i = 0; i < laws->count; i++) {
        const dol_Law *law = &laws->laws[i];
        if (!before && law->two_state)
            continue;
        if (law->count)
            check_law(ctx, laws->state, law, before, after, old && old->lawful);
        else if (!law->holds(ctx, law->two_state ? states : states + 1))
            dol_trap_law(ctx, law, states);
    }
    if ((old || !before) && has_reads(laws) && !is_running(ctx->inner, laws, after))
        dol_note_lawful(ctx, laws, after);
    ctx->inner->in_laws = within;
    ctx->inner->finds.changed.root = NULL;
    dol_region_enter(ctx, region);
}

void dol_laws_end(dol_Context *ctx, dol_LawFrame *frame, void *state)
{
    dol_Inner *inner = ctx->inner;
    const dol_Laws *laws = frame->laws;
    if (!laws)
        return;
    frame->state = NULL;
    OldState *old =
        inner->old_states && inner->old_states->frame == frame ? inner->old_states : NULL;
    uint64_t since = old ? old->serial : 0;
    /* Skip the running system's own state, because dol_store converts its lists to trees. */
    if (!is_running(inner, laws, state))
        dol_make_trees(ctx, laws->state, state, since != 0, since);
    Position start = old && !old->pinned ? old->start : position(inner);
    if (old)
        dol_finish_old(old, laws->state, frame->before);
    dol_verify(!since || old->hash == dol_hash(laws->state, frame->before),
               "the saved state differs from the state before the method");
    check_laws(ctx, laws, frame->before, old, state);
    if (old)
        dol_drop_old(inner);
    inner->law_frames = frame->outer;
    free_checks(inner, start);
}

static bool is_checked(const dol_Inner *inner, const dol_Laws *laws)
{
    return !inner->no_laws && !active(inner, laws, NULL);
}

static void check_new(dol_Context *ctx, const dol_Laws *laws, const void *state)
{
    dol_Inner *inner = ctx->inner;
    Position start = position(inner);
    dol_LawFrame frame = {.laws = laws, .outer = inner->law_frames};
    bool no_caching = inner->no_caching;
    /* Disable caching if a method is running on this state. The method may still write through a
       pointer into the state, which would leave cached results stale. */
    for (const dol_LawFrame *f = frame.outer; f; f = f->outer)
        inner->no_caching |= f->state == state;
    inner->law_frames = &frame;
    check_laws(ctx, laws, NULL, NULL, state);
    inner->law_frames = frame.outer;
    inner->no_caching = no_caching;
    free_checks(inner, start);
}

static void check_fields(dol_Context *ctx, const dol_Field *f, uint32_t count, const char *value)
{
    for (uint32_t i = 0; i < count; i++)
        dol_check_laws(ctx, f[i].type, value + f[i].offset);
}

DOL_OPTIONAL void dol_check_laws(dol_Context *ctx, const dol_Type *type, const void *value)
{
    if (!(type->flags & DOL_HAS_LAWS) || ctx->inner->no_laws)
        return;
    dol_Parts p;
    if (dol_has_items(type)) {
        const dol_Field *f = dol_item_parts(type, &p);
        dol_List l = dol_list_load(value);
        dol_Run run = {NULL, 0, 0};
        for (uint32_t i = 0; i < l.len; i++)
            check_fields(ctx, f, p.count, dol_walk(&run, l, i, dol_step(type)));
        return;
    }
    const dol_Field *f = dol_parts(type, value, &p);
    check_fields(ctx, f, p.count, value);
    if (type->laws && is_checked(ctx->inner, type->laws))
        check_new(ctx, type->laws, value);
}

void dol_laws_made(dol_Context *ctx, const dol_Laws *laws, void *state)
{
    if (!is_checked(ctx->inner, laws))
        return;
    dol_make_trees(ctx, laws->state, state, need_of(laws) >= DOMAINS, 0);
    check_new(ctx, laws, state);
}
