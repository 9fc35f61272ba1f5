/* Payments in the ledger that dolc generates, in the way in which a host makes them. */
#include "books.h"
#include "bench/books.h"
#include "ledger/machine.h"

#include <stdio.h>
#include <stdlib.h>

typedef struct Books {
    dol_Context *ctx;
    ledger_machine_CreditLedger state; /* from which the system is made */
    dol_System *system;
    char (*names)[16];
    uint32_t accounts, reservations;
    bool open;
    uint64_t sequence;
    enr_commands_LedgerEntry entry;
    bool accepted;
    size_t most_copied;
} Books;

static void open_books(dol_Context *ctx, void *data)
{
    Books *b = data;
    uint32_t kept = b->open ? b->reservations : 0; /* the books do not keep completed
                                                      reservations */
    b->state = (ledger_machine_CreditLedger){bench_books_books(ctx, b->accounts, kept)};
}

static void *books_new(uint32_t accounts, uint32_t reservations, bool open)
{
    Books *b = calloc(1, sizeof *b);
    *b = (Books){.ctx = dol_context_new(NULL),
                 .accounts = accounts,
                 .reservations = reservations,
                 .open = open,
                 .names = calloc(accounts, sizeof *b->names)};
    for (uint32_t i = 0; i < accounts; i++)
        snprintf(b->names[i], sizeof b->names[i], "n%u", 10000000 + i);
    if (dol_call(b->ctx, NULL, open_books, b))
        b->system = dol_system_new(b->ctx, &ledger_machine_CreditLedger_type, &b->state);
    if (!b->system) {
        fprintf(stderr, "no books: %s\n", dol_error_json(b->ctx).data);
        exit(1);
    }
    dol_context_reset(b->ctx);
    return b;
}

static enr_types_NodeId node(const Books *b, uint32_t i)
{
    return (enr_types_NodeId){{b->names[i], 9}};
}

static void apply(dol_Context *ctx, void *data)
{
    Books *b = data;
    b->accepted = ledger_machine_CreditLedger_apply(ctx, dol_state(ctx), &b->entry).ok;
}

/* Applies the command in `entry` on behalf of account `owner`. */
static bool give(Books *b, uint32_t owner)
{
    b->entry.sequence = b->sequence;
    b->entry.at.ms = 1000;
    b->entry.authority.tag = enr_commands_Authority_Owner;
    b->entry.authority.as.Owner = node(b, owner);
    bool done = dol_call(b->ctx, b->system, apply, b);
    if (!done)
        fprintf(stderr, "%s\n", dol_error_json(b->ctx).data);
    size_t copied = dol_context_copied(b->ctx);
    b->most_copied = copied > b->most_copied ? copied : b->most_copied;
    dol_context_reset(b->ctx);
    b->sequence += done && b->accepted;
    return done && b->accepted;
}

static bool pay(void *books, uint64_t i)
{
    Books *b = books;
    Parties p = parties_of(i, b->accounts);
    enr_types_ReservationId id = {b->reservations + i};
    b->entry.command.tag = enr_commands_LedgerCommand_Reserve;
    b->entry.command.as.Reserve =
        (enr_accounts_ReservationRequest){id, node(b, p.from), node(b, p.to), {10}, {1}};
    if (!give(b, p.from))
        return false;
    b->entry.command.tag = enr_commands_LedgerCommand_Consume;
    b->entry.command.as.Consume._0 = id;
    b->entry.command.as.Consume._1 = (enr_core_Credits){10};
    return give(b, p.to);
}

static enr_core_AccountId wallet(const Books *b, uint32_t i)
{
    enr_core_AccountId id = {.tag = enr_core_AccountId_Wallet};
    id.as.Wallet = node(b, i);
    return id;
}

static bool transfer(void *books, uint64_t i)
{
    Books *b = books;
    Parties p = parties_of(i, b->accounts);
    b->entry.command.tag = enr_commands_LedgerCommand_Transfer;
    b->entry.command.as.Transfer =
        (enr_core_CreditTransfer){{i}, wallet(b, p.from), wallet(b, p.to), {10}, {1}, {1000}};
    return give(b, p.from);
}

static size_t most_copied(const void *books)
{
    return ((const Books *)books)->most_copied;
}

const Ledger shipped_ledger = {books_new, pay, transfer, most_copied};
