/* The systems of state.dol, written by hand. They make each check before the change if possible. */
#include "hand.h"

#include <stdlib.h>
#include <string.h>

static const uint64_t CAP = 1000000000000;

void text_of(char *text, uint64_t n)
{
    n += 10000000;
    for (int i = TEXT; i-- > 1; n /= 10)
        text[i] = (char)('0' + n % 10);
    text[0] = 'k';
}

/* ---- an element with a constraint ---- */

static void *elements_new(uint64_t n)
{
    Item *items = xalloc(n, sizeof *items);
    for (uint64_t i = 0; i < n; i++)
        items[i] = (Item){i, CAP};
    return items;
}

static bool elements_count(void *self, const Args *args)
{
    Item *item = (Item *)self + args->numbers[0];
    if (item->n + 1 > item->cap)
        return false;
    item->n++;
    return true;
}

/* ---- a law about a sum: the sum is updated with each change ---- */

typedef struct Sums {
    Table items;
    uint64_t sum, total;
} Sums;

static void *sums_new(uint64_t n)
{
    Sums *s = xalloc(1, sizeof *s);
    table_new(&s->items);
    for (uint64_t i = 0; i < n; i++)
        table_put(&s->items, key_of_number(2 * i), (Item){1, CAP});
    s->sum = s->total = n;
    return s;
}

static bool sums_count(void *self, const Args *args)
{
    Sums *s = self;
    Item *item = table_find(&s->items, key_of_number(args->numbers[0]));
    if (!item || item->n + 1 > item->cap)
        return false;
    item->n++;
    s->sum++;
    s->total++;
    if (s->sum == s->total)
        return true;
    item->n--;
    s->sum--;
    s->total--;
    return false;
}

/* ---- a law about the length before the call ---- */

typedef struct Lengths {
    uint64_t *items, len, calls;
} Lengths;

static void *lengths_new(uint64_t n)
{
    Lengths *l = xalloc(1, sizeof *l);
    *l = (Lengths){xalloc(n, sizeof(uint64_t)), n, 0};
    return l;
}

static bool lengths_set(void *self, const Args *args)
{
    Lengths *l = self;
    uint64_t before = l->len, old = l->items[args->numbers[0]];
    l->items[args->numbers[0]] = 7;
    l->calls++;
    if (before <= l->len)
        return true;
    l->items[args->numbers[0]] = old;
    l->calls--;
    return false;
}

/* ---- a law about every member: only the changed member is checked ---- */

static void *members_new(uint64_t n)
{
    Table *t = xalloc(1, sizeof *t);
    table_new(t);
    for (uint64_t i = 0; i < n; i++)
        table_put(t, key_of_number(2 * i), (Item){i, CAP});
    return t;
}

static bool members_count(void *self, const Args *args)
{
    Item *member = table_find(self, key_of_number(args->numbers[0]));
    if (!member || member->n + 1 > member->cap || member->n + 1 >= 1000000000)
        return false;
    member->n++;
    return true;
}

/* ---- keys that are inserted and removed ---- */

static bool numbers_turn(void *self, const Args *args)
{
    table_put(self, key_of_number(args->numbers[0]), (Item){1, 0});
    table_remove(self, key_of_number(args->numbers[1]));
    return true;
}

static void *texts_new(uint64_t n)
{
    Table *t = xalloc(1, sizeof *t);
    table_new(t);
    for (uint64_t i = 0; i < n; i++) {
        char text[TEXT];
        text_of(text, 2 * i);
        table_put(t, key_of_text(text, TEXT), (Item){i, 0});
    }
    return t;
}

static bool texts_turn(void *self, const Args *args)
{
    table_put(self, key_of_text(args->texts[0], TEXT), (Item){1, 0});
    table_remove(self, key_of_text(args->texts[1], TEXT));
    return true;
}

/* ---- lists ---- */

typedef struct Ends {
    uint64_t *items, len, cap;
} Ends;

static void *ends_new(uint64_t n)
{
    Ends *e = xalloc(1, sizeof *e);
    *e = (Ends){xalloc(n, sizeof(uint64_t)), n, n};
    return e;
}

static bool ends_push(void *self, const Args *args)
{
    Ends *e = self;
    if (e->len == e->cap) {
        e->items = realloc(e->items, (e->cap *= 2) * sizeof *e->items);
        if (!e->items)
            abort();
    }
    e->items[e->len++] = args->numbers[0];
    return true;
}

static bool ends_pop(void *self, const Args *args)
{
    (void)args;
    Ends *e = self;
    e->len -= e->len > 0;
    return true;
}

static void *middle_new(uint64_t n)
{
    return blocks_new(n);
}

static bool middle_turn(void *self, const Args *args)
{
    blocks_insert(self, args->numbers[0], 7);
    blocks_remove(self, args->numbers[1]);
    return true;
}

/* ---- a map that is copied, and one that is read by position ---- */

static volatile uint64_t seen;

static void *copied_new(uint64_t n)
{
    Tree *t = xalloc(1, sizeof *t);
    *t = tree_new(n);
    return t;
}

static bool copied_change(void *self, const Args *args)
{
    Tree copy = tree_with(*(Tree *)self, args->numbers[0], 1);
    seen = copy.len;
    tree_drop(copy, args->numbers[0]);
    return true;
}

static void *sorted_new(uint64_t n)
{
    return elements_new(n);
}

static bool sorted_at(void *self, const Args *args)
{
    seen = ((Item *)self)[args->numbers[0]].n;
    return true;
}

const ByHand hand_elements = {elements_new, {elements_count}}, hand_sums = {sums_new, {sums_count}},
             hand_lengths = {lengths_new, {lengths_set}},
             hand_members = {members_new, {members_count}},
             hand_numbers = {members_new, {numbers_turn}}, hand_texts = {texts_new, {texts_turn}},
             hand_ends = {ends_new, {ends_push, ends_pop}},
             hand_middle = {middle_new, {middle_turn}}, hand_copied = {copied_new, {copied_change}},
             hand_at = {sorted_new, {sorted_at}};
