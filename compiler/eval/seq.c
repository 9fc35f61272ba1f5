/* The storage of lists, sets and maps. A short sequence is a flat array. A sequence too large for
   one leaf is converted to a B-tree when it is cloned, or when an insertion or removal would move
   many items. Leaves contain the items in order, and branches contain cumulative item counts.

   Copies of a tree share nodes. A node with more than one reference is marked `shared` and is
   cloned before it is mutated. Cloning a branch marks its children as shared. Mutating a copy of a
   large value therefore clones only the nodes on the path to the item. */
#include "eval/interp.h"

#include <assert.h>

enum { BLOCK_WORDS = 256, FAN = 16, MIN_CAPACITY = 4, MAX_MOVED = 4096 };

static uint64_t leaf_room(const Eval *ev, uint32_t stride)
{
    uint64_t n = BLOCK_WORDS / stride;
    if (ev->options.small_blocks)
        return 2;
    return n < MIN_CAPACITY ? MIN_CAPACITY : n;
}

static uint64_t fan(const Eval *ev)
{
    return ev->options.small_blocks ? 3 : FAN;
}

size_t ev_branch_size(const Eval *ev)
{
    return fan(ev) * sizeof(SeqChild);
}

/* Whether `s` is flat and too large for one leaf. Always false with EvalOptions.by_handle, because
   trees rely on copy on write. */
static bool may_be_tree(const Eval *ev, const Seq *s, uint32_t stride)
{
    return !s->height && !ev->options.by_handle && s->len > leaf_room(ev, stride);
}

/* ---- reading ---- */

static uint32_t child_at(const Seq *s, uint64_t index)
{
    const SeqChild *c = seq_children(s);
    uint32_t lo = 0, hi = s->count - 1;
    while (lo < hi) {
        uint32_t mid = lo + (hi - lo) / 2;
        if (index < c[mid].end)
            hi = mid;
        else
            lo = mid + 1;
    }
    return lo;
}

static uint64_t start_of(const Seq *s, uint32_t child)
{
    return child ? seq_children(s)[child - 1].end : 0;
}

Word *seq_item_below(const Seq *s, uint64_t index, uint32_t stride)
{
    while (s->height) {
        uint32_t k = child_at(s, index);
        index -= start_of(s, k);
        s = seq_children(s)[k].node;
    }
    return s->items + index * stride;
}

void seq_find_run(SeqRun *run, const Seq *s, uint64_t index)
{
    run->from = 0;
    while (s->height) {
        uint32_t k = child_at(s, index - run->from);
        run->from += start_of(s, k);
        s = seq_children(s)[k].node;
    }
    run->items = s->items;
    run->end = run->from + s->len;
}

/* ---- making ---- */

static Word *items_new(Eval *ev, uint64_t cap, uint32_t stride)
{
    if (cap > SIZE_MAX / 16 / stride)
        ev_trap(ev, HTRAP_MEMORY, ev->span);
    return ev_alloc(ev, (size_t)cap * stride * sizeof(Word));
}

Seq *ev_seq(Eval *ev, uint64_t cap, uint32_t stride)
{
    Seq *s = ev_alloc(ev, sizeof *s);
    s->cap = cap;
    s->items = cap ? items_new(ev, cap, stride) : NULL;
    return s;
}

static void reserve(Eval *ev, Seq *s, uint64_t more, uint32_t stride)
{
    assert(!s->height);
    if (more <= s->cap - s->len)
        return;
    if (more > UINT64_MAX / 4 - s->len)
        ev_trap(ev, HTRAP_MEMORY, ev->span);
    uint64_t cap = s->cap < 4 ? 4 : s->cap * 2;
    if (cap < s->len + more)
        cap = s->len + more;
    size_t old = (size_t)s->cap * stride * sizeof(Word);
    if (cap <= SIZE_MAX / 16 / stride &&
        arena_extend(ev->heap, s->items, old, (size_t)cap * stride * sizeof(Word))) {
        s->cap = cap;
        return;
    }
    Word *items = items_new(ev, cap, stride);
    if (s->len)
        memcpy(items, s->items, (size_t)s->len * stride * sizeof *items);
    s->items = items;
    s->cap = cap;
}

static Seq *new_branch(Eval *ev, uint32_t height)
{
    Seq *s = ev_alloc(ev, sizeof *s);
    s->height = height;
    s->items = ev_alloc(ev, ev_branch_size(ev));
    return s;
}

static void add_child(Seq *branch, Seq *node)
{
    SeqChild *c = seq_children(branch);
    branch->len += node->len;
    c[branch->count++] = (SeqChild){node, branch->len};
}

/* Converts the flat sequence `s` to a tree whose leaves point into the existing item array. Set
   `shared` if another sequence also uses that array. */
static void make_tree(Eval *ev, Seq *s, uint32_t stride, bool shared)
{
    /* Leave an eighth of each node empty, so that the first insertions do not cause splits. */
    uint64_t room = leaf_room(ev, stride) - leaf_room(ev, stride) / 8,
             n = (s->len + room - 1) / room;
    Seq **row = ev_alloc(ev, (size_t)n * sizeof *row);
    assert(!s->height && s->len > room);
    for (uint64_t i = 0; i < n; i++) {
        uint64_t from = i * room, len = s->len - from < room ? s->len - from : room;
        row[i] = ev_alloc(ev, sizeof **row);
        *row[i] =
            (Seq){.len = len, .cap = len, .shared = shared, .items = s->items + from * stride};
    }
    for (uint32_t height = 1; n > 1; height++) {
        uint64_t above = 0;
        for (uint64_t i = 0; i < n; above++) {
            Seq *b = new_branch(ev, height);
            while (i < n && b->count < fan(ev) - fan(ev) / 8)
                add_child(b, row[i++]);
            row[above] = b;
        }
        n = above;
    }
    bool was_shared = s->shared;
    *s = *row[0];
    s->shared = was_shared;
}

/* ---- copying ---- */

Seq *ev_seq_clone(Eval *ev, const HType *t, const Seq *s)
{
    const Layout *y = layout_of(&ev->layouts, t);
    Seq *c = ev_alloc(ev, sizeof *c);
    *c = (Seq){.len = s->len, .height = s->height, .count = s->count, .origin = s};
    if (s->height) {
        c->items = ev_alloc(ev, ev_branch_size(ev));
        memcpy(c->items, s->items, s->count * sizeof(SeqChild));
        for (uint32_t i = 0; i < c->count; i++)
            seq_children(c)[i].node->shared = true;
        return c;
    }
    if (may_be_tree(ev, s, y->stride)) {
        c->items = s->items;
        make_tree(ev, c, y->stride, true);
        c->origin = s;
        return c;
    }
    c->cap = s->len;
    c->items = s->len ? items_new(ev, s->len, y->stride) : NULL;
    if (s->len)
        memcpy(c->items, s->items, (size_t)s->len * y->stride * sizeof *c->items);
    for (uint64_t i = 0; t->elem->has_heap && i < s->len; i++)
        ev_share(ev, t->elem, c->items + i * y->stride + y->key);
    /* Keys are never mutated in place, so sequences in them need not be marked as shared. */
    return c;
}

void ev_make_trees(Eval *ev, const HType *t, Word *v)
{
    if (is_seq(t) && may_be_tree(ev, seq_of(*v), layout_of(&ev->layouts, t)->stride))
        *v = word_of(ev_seq_clone(ev, t, seq_of(*v)));
    Parts p = value_parts(&ev->layouts, t, v);
    for (uint32_t i = 0; i < p.count; i++)
        if (p.fields[i].type->has_heap)
            ev_make_trees(ev, p.fields[i].type, v + p.offsets[i]);
}

Seq *ev_seq_copy(Eval *ev, const HType *t, Seq *s, Span at)
{
    const Layout *y = layout_of(&ev->layouts, t);
    if (s->shared && !ev->options.by_handle)
        return s;
    Seq *c = ev_alloc(ev, sizeof *c);
    *c = (Seq){.len = s->len, .cap = s->len, .height = s->height, .count = s->count};
    if (s->height) {
        c->items = ev_alloc(ev, ev_branch_size(ev));
        memcpy(c->items, s->items, s->count * sizeof(SeqChild));
        for (uint32_t i = 0; i < c->count; i++)
            seq_children(c)[i].node = ev_seq_copy(ev, t, seq_children(s)[i].node, at);
        return c;
    }
    ev_charge(ev, s->len, at);
    c->items = s->len ? items_new(ev, s->len, y->stride) : NULL;
    if (s->len)
        memcpy(c->items, s->items, (size_t)s->len * y->stride * sizeof *c->items);
    for (uint64_t i = 0; t->elem->has_heap && i < s->len; i++)
        ev_deep_copy(ev, t->elem, c->items + i * y->stride + y->key, at);
    return c;
}

/* Makes sure that the node at *slot is not shared, and drops the results that are cached in it. */
static Seq *own_node(Eval *ev, const HType *t, Seq **slot)
{
    if ((*slot)->shared)
        *slot = ev_seq_clone(ev, t, *slot);
    (*slot)->kept = NULL;
    return *slot;
}

Seq *ev_own(Eval *ev, const HType *t, Word *place)
{
    Seq *s = seq_of(*place);
    own_node(ev, t, &s);
    *place = word_of(s);
    return s;
}

Word *ev_own_item(Eval *ev, const HType *t, Seq *s, uint64_t index)
{
    while (s->height) {
        uint32_t k = child_at(s, index);
        index -= start_of(s, k);
        s = own_node(ev, t, &seq_children(s)[k].node);
    }
    return s->items + index * layout_of(&ev->layouts, t)->stride;
}

const Word *ev_flat(Eval *ev, const HType *t, const Seq *s)
{
    if (!s->height)
        return s->items;
    uint32_t stride = layout_of(&ev->layouts, t)->stride;
    Word *items = items_new(ev, s->len, stride);
    SeqRun run = {0};
    for (uint64_t i = 0; i < s->len; i = run.end) {
        const Word *from = seq_walk(&run, s, i, stride);
        memcpy(items + i * stride, from, (size_t)(run.end - i) * stride * sizeof *items);
    }
    return items;
}

/* ---- inserting ---- */

typedef struct Change {
    Eval *ev;
    const HType *type;
    uint32_t stride;
    /* Whether the item is being appended at the end. If so, a split leaves the left node full or
       nearly full. */
    bool last;
    Word *item;
} Change;

static void open_gap(Seq *s, uint64_t at, uint32_t stride)
{
    Word *gap = s->items + at * stride;
    memmove(gap + stride, gap, (size_t)(s->len - at) * stride * sizeof *gap);
    s->len++;
}

static Seq *split_leaf(Change *c, Seq *s)
{
    uint64_t room = leaf_room(c->ev, c->stride), keep = c->last ? s->len : s->len / 2;
    Seq *right = ev_seq(c->ev, room, c->stride);
    right->len = s->len - keep;
    memcpy(right->items, s->items + keep * c->stride,
           (size_t)right->len * c->stride * sizeof(Word));
    s->len = keep;
    return right;
}

static Seq *open_in_leaf(Change *c, Seq *s, uint64_t at)
{
    Seq *right = s->len >= leaf_room(c->ev, c->stride) ? split_leaf(c, s) : NULL, *to = s;
    if (right && (at > s->len || (at == s->len && !right->len))) {
        at -= s->len;
        to = right;
    }
    reserve(c->ev, to, 1, c->stride);
    open_gap(to, at, c->stride);
    c->item = to->items + at * c->stride;
    return right;
}

static void recount(Seq *branch)
{
    SeqChild *c = seq_children(branch);
    branch->len = 0;
    for (uint32_t i = 0; i < branch->count; i++)
        c[i].end = branch->len += c[i].node->len;
}

/* Inserts `node` after child k. Returns the branch that was split off, or NULL. */
static Seq *put_behind(Change *c, Seq *branch, uint32_t k, Seq *node)
{
    Seq *right = NULL, *to = branch;
    if (branch->count == fan(c->ev)) {
        uint32_t keep = c->last ? branch->count - 1 : branch->count / 2;
        right = new_branch(c->ev, branch->height);
        right->count = branch->count - keep;
        memcpy(right->items, seq_children(branch) + keep, right->count * sizeof(SeqChild));
        branch->count = keep;
        if (k >= keep) {
            k -= keep;
            to = right;
        }
    }
    SeqChild *at = seq_children(to) + k + 1;
    memmove(at + 1, at, (to->count - k - 1) * sizeof *at);
    at->node = node;
    to->count++;
    if (right)
        recount(right);
    return right;
}

/* Makes room for one item at index `at` in the subtree `s`, which must not be shared. If `s` had to
   be split, returns the new right sibling; otherwise returns NULL. */
static Seq *open_below(Change *c, Seq *s, uint64_t at)
{
    if (!s->height)
        return open_in_leaf(c, s, at);
    uint32_t k = child_at(s, at);
    Seq *more =
        open_below(c, own_node(c->ev, c->type, &seq_children(s)[k].node), at - start_of(s, k));
    if (more) {
        Seq *right = put_behind(c, s, k, more);
        recount(s);
        return right;
    }
    s->len++;
    for (uint32_t i = k; i < s->count; i++)
        seq_children(s)[i].end++;
    return NULL;
}

static bool wants_tree(const Eval *ev, const Seq *s, uint64_t tail, uint32_t stride)
{
    uint64_t moved = ev->options.small_blocks ? 0 : MAX_MOVED;
    return may_be_tree(ev, s, stride) && tail * stride > moved;
}

Word *ev_seq_insert(Eval *ev, const HType *t, Seq *s, uint64_t at)
{
    uint32_t stride = layout_of(&ev->layouts, t)->stride;
    if (wants_tree(ev, s, s->len - at, stride))
        make_tree(ev, s, stride, false);
    if (!s->height) {
        reserve(ev, s, 1, stride);
        open_gap(s, at, stride);
        return s->items + at * stride;
    }
    Change c = {ev, t, stride, at == s->len, NULL};
    Seq *right = open_below(&c, s, at);
    if (right) { /* The root was split. Add a level in place, because `s` must remain the root. */
        Seq *left = ev_alloc(ev, sizeof *left);
        *left = *s;
        left->shared = false;
        *s = *new_branch(ev, s->height + 1);
        add_child(s, left);
        add_child(s, right);
    }
    return c.item;
}

void ev_seq_reserve(Eval *ev, const HType *t, Seq *s, uint64_t more)
{
    if (!s->height)
        reserve(ev, s, more, layout_of(&ev->layouts, t)->stride);
}

/* ---- removing ---- */

void ev_seq_clear(Seq *s)
{
    *s = s->height ? (Seq){0} : (Seq){.cap = s->cap, .items = s->items};
}

static void close_gap(Seq *s, uint64_t at, uint32_t stride)
{
    Word *gap = s->items + at * stride;
    s->len--;
    memmove(gap, gap + stride, (size_t)(s->len - at) * stride * sizeof *gap);
}

static void drop_child(Seq *branch, uint32_t k)
{
    SeqChild *c = seq_children(branch) + k;
    branch->count--;
    memmove(c, c + 1, (branch->count - k) * sizeof *c);
}

static uint64_t size_of(const Seq *node)
{
    return node->height ? node->count : node->len;
}

/* Merges child k + 1 into child k if both are small. */
static void merge(Change *c, Seq *branch, uint32_t k)
{
    SeqChild *pair = seq_children(branch) + k;
    uint64_t room = branch->height > 1 ? fan(c->ev) : leaf_room(c->ev, c->stride);
    if (k + 1 >= branch->count || size_of(pair[0].node) + size_of(pair[1].node) > room - room / 4)
        return;
    Seq *to = own_node(c->ev, c->type, &pair[0].node);
    Seq *from = own_node(c->ev, c->type, &pair[1].node);
    if (to->height) {
        memcpy(seq_children(to) + to->count, from->items, from->count * sizeof(SeqChild));
        to->count += from->count;
        recount(to);
    } else {
        reserve(c->ev, to, from->len, c->stride);
        memcpy(to->items + to->len * c->stride, from->items,
               (size_t)from->len * c->stride * sizeof(Word));
        to->len += from->len;
    }
    drop_child(branch, k + 1);
}

static void close_below(Change *c, Seq *s, uint64_t at)
{
    if (!s->height) {
        close_gap(s, at, c->stride);
        return;
    }
    uint32_t k = child_at(s, at);
    Seq *child = own_node(c->ev, c->type, &seq_children(s)[k].node);
    close_below(c, child, at - start_of(s, k));
    if (!child->len)
        drop_child(s, k);
    else
        merge(c, s, k);
    recount(s);
}

void ev_seq_remove(Eval *ev, const HType *t, Seq *s, uint64_t at)
{
    uint32_t stride = layout_of(&ev->layouts, t)->stride;
    if (wants_tree(ev, s, s->len - at, stride))
        make_tree(ev, s, stride, false);
    Change c = {ev, t, stride, false, NULL};
    close_below(&c, s, at);
    if (s->height && !s->len)
        *s = (Seq){0};
    while (s->height && s->count == 1) {
        Seq *only = own_node(ev, t, &seq_children(s)->node);
        *s = *only;
        s->shared = false;
    }
}
