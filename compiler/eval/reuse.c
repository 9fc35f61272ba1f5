/* Garbage collection in loops, as in libdol (runtime/dol/reuse.c). A call's values live in a stack
 * of heaps. A loop that allocates heavily pushes a new heap. Only the variables that the loop
 * mutates can point into that heap or any later one. When those heaps have grown, the loop copies
 * the values of these variables to a new heap and frees the old heaps. */
#include "eval/interp.h"
#include "hir/passes.h"

typedef struct Todo {
    /* If `items` is false, the type of the value at `at`. If `items` is true, `at` points to the
       item array of a sequence, and this is the type of the sequence. */
    const HType *type;
    Word *at;
    uint64_t count;
    bool items;
} Todo;

/* The new address of a moved item array, and how many items were copied. Two lists can share a
   prefix of one array, so the array is copied again if a longer list refers to it. */
typedef struct Block {
    Word *items;
    uint64_t count;
} Block;

typedef struct Moving {
    Eval *ev;
    uint32_t first; /* index of the oldest heap that is freed */
    Arena *to, *notes;
    Map moved; /* forwarding table: old address → new address (a Block for item arrays) */
    VEC(Todo) todo;
} Moving;

void *ev_alloc_lasting(Eval *ev, size_t bytes)
{
    return arena_alloc(ev->heaps.len ? ev->heaps.data[0] : ev->heap, bytes);
}

void ev_free_heaps(Eval *ev, uint32_t first)
{
    for (; ev->heaps.len > first; ev->heap = ev->heaps.data[--ev->heaps.len])
        arena_free(ev->heap);
    arena_free(ev->heap);
    ev->heap = NULL;
    ev->below = 0;
    for (uint32_t i = 0; i < ev->heaps.len; i++)
        ev->below += arena_used(ev->heaps.data[i]);
}

static bool will_be_freed(const Moving *m, const void *p)
{
    const Eval *ev = m->ev;
    bool found = arena_has(ev->heap, p);
    for (uint32_t i = ev->heaps.len; i > m->first && !found; i--)
        found = arena_has(ev->heaps.data[i - 1], p);
    return found;
}

static void *copy(Moving *m, const void *old, size_t size)
{
    void *new = arena_alloc(m->to, size);
    memcpy(new, old, size);
    map_put(m->notes, &m->moved, map_key(old), new);
    return new;
}

static void move_later(Moving *m, const HType *t, Word *at, uint64_t count, bool items)
{
    bool any = items ? hir_points(t->elem) || (t->key && hir_points(t->key)) : hir_points(t);
    if (count && any)
        vec_push(m->notes, &m->todo, ((Todo){t, at, count, items}));
}

static void move_items(Moving *m, const HType *t, Seq *s)
{
    uint32_t stride = layout_of(&m->ev->layouts, t)->stride;
    if (!s->items || !will_be_freed(m, s->items)) {
        move_later(m, t, s->items, s->len, true);
        return;
    }
    Block *known = map_get(&m->moved, map_key(s->items));
    if (!known || known->count < s->len) {
        Block *b = ARENA_NEW(m->notes, Block);
        b->count = s->len;
        /* Preserve the spare capacity; otherwise the next append would move all items again. */
        b->items = arena_alloc(m->to, (size_t)s->cap * stride * sizeof(Word));
        memcpy(b->items, s->items, (size_t)s->len * stride * sizeof(Word));
        map_put(m->notes, &m->moved, map_key(s->items), b);
        move_later(m, t, b->items, b->count, true);
        s->items = b->items;
        return;
    }
    s->items = known->items;
    s->cap = s->len;
}

static Seq *moved_seq(Moving *m, const HType *t, Seq *s)
{
    Seq *known = map_get(&m->moved, map_key(s));
    if (known)
        return known;
    if (will_be_freed(m, s)) {
        s = copy(m, s, sizeof *s);
        s->origin = NULL;
        s->kept = NULL;
    } else {
        map_put(m->notes, &m->moved, map_key(s), s);
    }
    if (!s->height) {
        move_items(m, t, s);
        return s;
    }
    if (will_be_freed(m, s->items))
        s->items = copy(m, s->items, ev_branch_size(m->ev));
    for (uint32_t i = 0; i < s->count; i++)
        seq_children(s)[i].node = moved_seq(m, t, seq_children(s)[i].node);
    return s;
}

static void move_closure(Moving *m, Word *v)
{
    Clo *c = clo_of(*v), *known = map_get(&m->moved, map_key(c));
    if (known || !will_be_freed(m, c)) {
        *v = word_of(known ? known : c);
        return;
    }
    const FuncInfo *info = ev_func(m->ev, c->fn);
    uint32_t words = 0;
    for (uint32_t i = 0; i < c->fn->ncaptures; i++)
        words += ev_words(m->ev, c->fn->locals.data[i]->type);
    c = copy(m, c, sizeof *c + words * sizeof(Word));
    for (uint32_t i = 0; i < c->fn->ncaptures; i++)
        move_later(m, c->fn->locals.data[i]->type, c->captures + info->offsets[i], 1, false);
    *v = word_of(c);
}

/* Copies the heap objects that `v` points to into the new heap and updates the pointers. An
   uninitialized variable is all zeros and is skipped. */
static void move_value(Moving *m, const HType *t, Word *v)
{
    if (!hir_points(t))
        return;
    if (t->kind == HT_RECORD || t->kind == HT_VARIANT) {
        Parts p = value_parts(&m->ev->layouts, t, v);
        for (uint32_t i = 0; i < p.count; i++)
            move_value(m, p.fields[i].type, v + p.offsets[i]);
    } else if (!*v) {
        return;
    } else if (is_seq(t)) {
        *v = word_of(moved_seq(m, t, seq_of(*v)));
    } else if (t->kind == HT_FUN) {
        move_closure(m, v);
    } else if (will_be_freed(m, str_of(*v))) {
        const Str *known = map_get(&m->moved, *v), *s = str_of(*v);
        *v = word_of(known ? known : copy(m, s, sizeof *s + (size_t)s->len + 1));
    }
}

static void move_all(Moving *m)
{
    while (m->todo.len) {
        Todo t = m->todo.data[--m->todo.len];
        const Layout *y = layout_of(&m->ev->layouts, t.type);
        for (uint64_t i = 0; i < t.count; i++) {
            Word *at = t.items ? t.at + i * y->stride : t.at;
            if (t.items && t.type->key)
                move_value(m, t.type->key, at);
            move_value(m, t.items ? t.type->elem : t.type, t.items ? at + y->key : at);
        }
    }
}

/* Updates the pointers in `v` to the addresses after the collection. Returns false if `v` refers to
   an object that the collection has not reached, which may be garbage. */
static bool forward(Moving *m, const HType *t, Word *v)
{
    if (t->kind == HT_RECORD || t->kind == HT_VARIANT) {
        Parts p = value_parts(&m->ev->layouts, t, v);
        for (uint32_t i = 0; i < p.count; i++)
            if (!forward(m, p.fields[i].type, v + p.offsets[i]))
                return false;
        return true;
    }
    if (!hir_points(t) || (!is_seq(t) && !will_be_freed(m, (const void *)(uintptr_t)*v)))
        return true;
    *v = word_of(map_get(&m->moved, *v));
    return *v != 0;
}

typedef VEC(Lawful *) Lawfuls;

/* Empties the cache ev->lawful, and returns copies of the cached states whose data survived the
   collection. The cache holds weak references: it keeps no value alive. */
static Lawfuls surviving_states(Moving *m)
{
    const Map *all = &m->ev->lawful;
    Lawfuls survivors = {0};
    for (uint32_t i = 0; i < all->len; i++) {
        const Lawful *was = all->entries[i].value;
        size_t size = sizeof *was + ev_words(m->ev, was->system->state) * sizeof(Word);
        Lawful *is = memcpy(arena_alloc(m->notes, size), was, size);
        if (forward(m, is->system->state, is->words))
            vec_push(m->notes, &survivors, is);
    }
    m->ev->lawful = (Map){0};
    return survivors;
}

static void begin_heap(Eval *ev, LoopMemory *l)
{
    vec_push(ev->tables, &ev->heaps, ev->heap);
    ev->below += arena_used(ev->heap);
    ev->heap = ev_new_heap(ev, ev->below);
    l->first = ev->heaps.len;
    l->pins = ev->pins;
}

/* Copies the live values of the variables that `loop` mutates to a new heap, and frees the heaps
   from index `first` on. Returns the bytes used in the new heap. */
static size_t move_values(Eval *ev, const Frame *fr, const HStmt *loop, uint32_t first)
{
    size_t older = 0;
    for (uint32_t i = 0; i < first; i++)
        older += arena_used(ev->heaps.data[i]);
    /* Free the arenas left over if an earlier collection trapped for lack of memory. */
    arena_free(ev->to);
    arena_free(ev->notes);
    ev->notes = NULL;
    ev->to = ev_new_heap(ev, older);
    ev->notes = arena_new(0, NULL, NULL);
    Moving m = {.ev = ev, .first = first, .to = ev->to, .notes = ev->notes};
    /* Recompute the loop's mutated variables each time. Functions are lowered lazily, so a cached
     * result could be out of date. */
    const HReuse *r = hir_loop_changes(ev->program, fr->fn, (HStmt *)(uintptr_t)loop);
    for (uint32_t i = 0; i < r->live.len; i++) {
        const HLocal *l = r->live.data[i]->local;
        Word *at = fr->words + fr->info->offsets[l->index];
        if (l->kind == HL_REF || l->kind == HL_ALIAS)
            at = (Word *)(uintptr_t)*at;
        move_value(&m, l->type, at);
    }
    move_all(&m);
    Lawfuls lawful = surviving_states(&m);
    ev_free_heaps(ev, first);
    ev->heap = ev->to;
    ev->to = NULL;
    ev->compared = (Compared){0}; /* The recorded comparison may point into the freed heaps. */
    for (uint32_t i = 0; i < lawful.len; i++)
        ev_remember_lawful(ev, lawful.data[i]->system, lawful.data[i]->words);
    return arena_used(ev->heap);
}

void ev_reuse(Eval *ev, const Frame *fr, const HStmt *loop, LoopMemory *l)
{
    size_t live = 0;
    if (!l->first || l->pins != ev->pins) {
        begin_heap(ev, l);
    } else {
        live = move_values(ev, fr, loop, l->first);
    }
    l->limit = ev->below + arena_used(ev->heap) +
               (live > ev->reuse_after_bytes ? live : ev->reuse_after_bytes);
}
