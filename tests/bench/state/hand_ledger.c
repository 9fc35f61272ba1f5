/* The rules of specs/ledger/ledger.dol that apply to payments, written by hand. Accounts and
   reservations are found by hash tables, and the sums of the laws are updated with each change. If
   a command fails, the old values are restored. */
#include "books.h"
#include "hand.h"

#include <stdlib.h>
#include <string.h>

enum { MILLION = 1000000, TAX_RATE = 20000, TTL = 300000, LEAST = 10, FUNDS = 1000000000 };

typedef struct Account {
    uint64_t balance, reserved, carry;
} Account;

typedef struct Reservation {
    uint64_t id;
    uint32_t holder, payee; /* indexes of accounts */
    uint64_t amount, surcharge, tax, at;
    bool open;
} Reservation;

typedef struct Command {
    uint64_t sequence, at, id;
    const char *owner, *from, *to;
    uint64_t amount, surcharge;
} Command;

typedef struct Books {
    char (*names)[TEXT];
    uint32_t count;
    Table accounts, reservations, processed, isolated; /* the first two: array indexes */
    Account *account, pool;
    Reservation *reservation;
    size_t reservations_len, reservations_cap;
    uint64_t supply, total, reserved, held, sequence;
} Books;

static uint64_t scaled(uint64_t a, uint64_t b, uint64_t c)
{
    return (uint64_t)((unsigned __int128)a * b / c);
}

static uint64_t held(const Reservation *r)
{
    return r->amount + r->surcharge + r->tax;
}

static void keep(Books *b, Reservation r)
{
    if (b->reservations_len == b->reservations_cap) {
        b->reservations_cap = 2 * b->reservations_cap + 64;
        b->reservation = realloc(b->reservation, b->reservations_cap * sizeof r);
        if (!b->reservation)
            abort();
    }
    table_put(&b->reservations, key_of_number(r.id), (Item){b->reservations_len, 0});
    b->reservation[b->reservations_len++] = r;
}

static void *books_new(uint32_t accounts, uint32_t reservations, bool open)
{
    Books *b = xalloc(1, sizeof *b);
    b->names = xalloc(accounts, sizeof *b->names);
    b->account = xalloc(accounts, sizeof *b->account);
    b->count = accounts;
    table_new(&b->accounts);
    table_new(&b->reservations);
    table_new(&b->processed);
    table_new(&b->isolated);
    for (uint32_t i = 0; i < accounts; i++) {
        text_of(b->names[i], i);
        b->account[i].balance = FUNDS;
        table_put(&b->accounts, key_of_text(b->names[i], TEXT), (Item){i, 0});
    }
    b->supply = b->total = (uint64_t)accounts * FUNDS;
    for (uint32_t i = 0; i < reservations; i++) {
        Reservation r = {i, i % accounts, (i + 1) % accounts, 10, 1, 1, 1000, open};
        keep(b, r);
        if (open) {
            b->account[r.holder].reserved += held(&r);
            b->reserved += held(&r);
            b->held += held(&r);
        }
    }
    return b;
}

/* ---- the rules ---- */

static bool is_isolated(const Books *b, const char *node)
{
    return b->isolated.len && table_find(&b->isolated, key_of_text(node, TEXT));
}

static bool may_transact(const Books *b, const char *from, const char *to)
{
    return !is_isolated(b, from) && !is_isolated(b, to);
}

static Account *account_of(const Books *b, const char *node)
{
    Item *found = table_find(&b->accounts, key_of_text(node, TEXT));
    return found ? &b->account[found->n] : NULL;
}

static bool sound(const Account *a)
{
    return a->reserved <= a->balance && a->carry < MILLION;
}

static bool laws_hold(const Books *b)
{
    return b->total == b->supply && b->reserved == b->held;
}

static bool next_in_log(const Books *b, const Command *c, const char *authority)
{
    return c->sequence == b->sequence && memcmp(c->owner, authority, TEXT) == 0;
}

static uint64_t tax_of(uint64_t price, uint64_t carry, uint64_t *rest)
{
    uint64_t owed = price % MILLION * TAX_RATE % MILLION + carry;
    *rest = owed % MILLION;
    return scaled(price, TAX_RATE, MILLION) + owed / MILLION;
}

/* ---- commands ---- */

static bool reserve(Books *b, const Command *c)
{
    if (!next_in_log(b, c, c->from) || c->amount == 0 || memcmp(c->from, c->to, TEXT) == 0 ||
        table_find(&b->reservations, key_of_number(c->id)) || !may_transact(b, c->from, c->to))
        return false;
    Account *from = account_of(b, c->from), *to = account_of(b, c->to);
    uint64_t price = c->amount + c->surcharge;
    uint64_t tax = scaled(price, TAX_RATE, MILLION) + (price * TAX_RATE % MILLION != 0);
    Reservation r = {c->id,
                     (uint32_t)(from - b->account),
                     (uint32_t)(to - b->account),
                     c->amount,
                     c->surcharge,
                     tax,
                     c->at,
                     true};
    if (!from || !to || from->balance - from->reserved < held(&r) + LEAST)
        return false;
    from->reserved += held(&r);
    b->reserved += held(&r);
    b->held += held(&r);
    if (!sound(from) || !laws_hold(b)) {
        from->reserved -= held(&r);
        b->reserved -= held(&r);
        b->held -= held(&r);
        return false;
    }
    keep(b, r);
    b->sequence++;
    return true;
}

/* Pays the amount to `to`, and the surcharge and tax to the pool. Changes nothing if this fails. */
static bool settle(Books *b, Account *from, Account *to, uint64_t amount, uint64_t surcharge)
{
    const Account old_from = *from, old_to = *to, old_pool = b->pool;
    uint64_t cost = surcharge + tax_of(amount + surcharge, from->carry, &from->carry);
    if (from->balance - from->reserved >= amount + cost) {
        from->balance -= amount + cost;
        to->balance += amount;
        b->pool.balance += cost;
        uint64_t after = from->balance + to->balance + cost;
        if (sound(from) && sound(to) && old_from.balance + old_to.balance == after && laws_hold(b))
            return true;
    }
    *from = old_from;
    *to = old_to;
    b->pool = old_pool;
    return false;
}

static bool consume(Books *b, const Command *c)
{
    Item *found = table_find(&b->reservations, key_of_number(c->id));
    if (!found)
        return false;
    Reservation *r = &b->reservation[found->n];
    const char *from = b->names[r->holder], *to = b->names[r->payee];
    if (!next_in_log(b, c, to) || !r->open || c->at - r->at > TTL || c->amount > r->amount ||
        !may_transact(b, from, to))
        return false;
    Account *holder = &b->account[r->holder];
    r->open = false;
    holder->reserved -= held(r);
    b->reserved -= held(r);
    b->held -= held(r);
    if (settle(b, holder, &b->account[r->payee], c->amount,
               scaled(r->surcharge, c->amount, r->amount))) {
        b->sequence++;
        return true;
    }
    r->open = true;
    holder->reserved += held(r);
    b->reserved += held(r);
    b->held += held(r);
    return false;
}

static bool move(Books *b, const Command *c)
{
    if (!next_in_log(b, c, c->from) || c->amount == 0 ||
        table_find(&b->processed, key_of_number(c->id)) || !may_transact(b, c->from, c->to))
        return false;
    Account *from = account_of(b, c->from), *to = account_of(b, c->to);
    if (!from || !to || !settle(b, from, to, c->amount, c->surcharge))
        return false;
    table_put(&b->processed, key_of_number(c->id), (Item){0, 0});
    b->sequence++;
    return true;
}

/* ---- the driver ---- */

static bool pay(void *books, uint64_t i)
{
    Books *b = books;
    Parties p = parties_of(i, b->count);
    const char *from = b->names[p.from], *to = b->names[p.to];
    uint64_t id = UINT32_MAX + i;
    Command first = {b->sequence, 1000, id, from, from, to, 10, 1};
    if (!reserve(b, &first))
        return false;
    Command second = {b->sequence, 1000, id, to, NULL, NULL, 10, 0};
    return consume(b, &second);
}

static bool transfer(void *books, uint64_t i)
{
    Books *b = books;
    Parties p = parties_of(i, b->count);
    const char *from = b->names[p.from];
    Command c = {b->sequence, 1000, i, from, from, b->names[p.to], 10, 1};
    return move(b, &c);
}

const Ledger hand_ledger = {books_new, pay, transfer};
