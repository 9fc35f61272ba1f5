/* The rules of the ledger in SQLite, in memory, with one transaction for each command and prepared
   statements. There are two versions:

   - `triggers` has the same rules as specs/ledger/ledger.dol. Accounts are found by text. Triggers
     maintain the sums that the laws compare, and each transaction compares them before it ends.
   - `numbers` is the fastest that we could write. Keys are numbers. The program adds what it holds
     to both sums of one law, and the other law is only a CHECK of two sums that never change. */
#include "books.h"

#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>

enum { MILLION = 1000000, TAX_RATE = 20000, TTL = 300000, LEAST = 10 };

static const char settings[] =
    "PRAGMA journal_mode = MEMORY; PRAGMA synchronous = OFF; PRAGMA locking_mode = EXCLUSIVE;"
    "PRAGMA temp_store = MEMORY; PRAGMA cache_size = -262144;";

typedef enum Sql {
    BEGIN,
    COMMIT,
    ROLLBACK,
    ISOLATED,
    HOLD,
    KEEP,
    RESERVED,
    CLOSE,
    PAYER,
    PAY,
    RECEIVE,
    NEXT,
    LAWS,
    SQLS
} Sql;

/* `fill` makes the accounts and reservations. Its parameters are the number of accounts, that of
   reservations, and whether they are open. */
typedef struct Version {
    const char *schema, *fill, *sql[SQLS];
    bool text_keys;
} Version;

#define RESERVATIONS(key)                                                         \
    "CREATE TABLE reservations (id INTEGER PRIMARY KEY, holder " key " NOT NULL," \
    "    payee " key " NOT NULL, amount INT NOT NULL, surcharge INT NOT NULL,"    \
    "    tax INT NOT NULL, at INT NOT NULL, CHECK (amount > 0 AND holder <> payee));"
#define NUMBER_RESERVATIONS RESERVATIONS("INT")
#define TEXT_RESERVATIONS RESERVATIONS("TEXT")
#define COMMANDS                                                                       \
    [BEGIN] = "BEGIN", [COMMIT] = "COMMIT", [ROLLBACK] = "ROLLBACK",                   \
    [ISOLATED] = "SELECT 1 FROM isolated WHERE node IN (?1, ?2)",                      \
    [KEEP] = "INSERT INTO reservations VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7)",           \
    [RESERVED] = "SELECT holder, payee, amount, surcharge, tax, at FROM reservations " \
                 "WHERE id = ?1",                                                      \
    [CLOSE] = "DELETE FROM reservations WHERE id = ?1",                                \
    [PAYER] = "SELECT carry FROM accounts WHERE id = ?1",                              \
    [HOLD] = "UPDATE accounts SET reserved = reserved + ?2 "                           \
             "WHERE id = ?1 AND balance - reserved >= ?3",                             \
    [RECEIVE] = "UPDATE accounts SET balance = balance + ?2 WHERE id = ?1"

static const Version numbers = {
    .schema =
        "CREATE TABLE accounts (id INTEGER PRIMARY KEY, balance INT NOT NULL,"
        "    reserved INT NOT NULL, carry INT NOT NULL,"
        "    CHECK (reserved BETWEEN 0 AND balance), CHECK (carry < 1000000));" NUMBER_RESERVATIONS
        "CREATE TABLE isolated (node INTEGER PRIMARY KEY);"
        "CREATE TABLE books (sequence INT NOT NULL, supply INT NOT NULL, total INT NOT NULL,"
        "    reserved INT NOT NULL, held INT NOT NULL,"
        "    CHECK (supply = total AND reserved = held));",
    .fill = "WITH RECURSIVE n(i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM n WHERE i < ?1 - 1)"
            "    INSERT INTO accounts"
            "    SELECT i, 1000000000, ?3 * 12 * (?2 / ?1 + (i < ?2 % ?1)), 0 FROM n;"
            "INSERT INTO accounts VALUES (-1, 0, 0, 0);"
            "WITH RECURSIVE n(i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM n WHERE i < ?2 - 1)"
            "    INSERT INTO reservations SELECT i, i % ?1, (i + 1) % ?1, 10, 1, 1, 1000 FROM n"
            "    WHERE ?3;"
            "INSERT INTO books SELECT 0, sum(balance), sum(balance), sum(reserved), sum(reserved)"
            "    FROM accounts;",
    .sql =
        {
            COMMANDS,
            [PAY] =
                "UPDATE accounts SET balance = balance - ?2, reserved = reserved - ?3, carry = ?4 "
                "WHERE id = ?1",
            [NEXT] = "UPDATE books SET sequence = sequence + 1, reserved = reserved + ?2, "
                     "held = held + ?2 WHERE sequence = ?1",
            [LAWS] = NULL,
        },
};

static const Version triggers = {
    .schema =
        "CREATE TABLE accounts (id TEXT PRIMARY KEY, balance INT NOT NULL, reserved INT NOT NULL,"
        "    carry INT NOT NULL, contributed INT NOT NULL DEFAULT 0,"
        "    CHECK (reserved BETWEEN 0 AND balance), CHECK (carry < 1000000))"
        "    WITHOUT ROWID;" TEXT_RESERVATIONS
        "CREATE TABLE isolated (node TEXT PRIMARY KEY) WITHOUT ROWID;"
        "CREATE TABLE books (sequence INT NOT NULL, latest INT NOT NULL, supply INT NOT NULL,"
        "    total INT NOT NULL, reserved INT NOT NULL, held INT NOT NULL);"
        "INSERT INTO books VALUES (0, 0, 0, 0, 0, 0);"
        "CREATE TRIGGER opened AFTER INSERT ON accounts BEGIN"
        "    UPDATE books SET total = total + new.balance,"
        "        reserved = reserved + new.reserved; END;"
        "CREATE TRIGGER moved AFTER UPDATE OF balance, reserved ON accounts BEGIN"
        "    UPDATE books SET total = total + new.balance - old.balance,"
        "        reserved = reserved + new.reserved - old.reserved; END;"
        "CREATE TRIGGER frozen AFTER UPDATE OF balance, reserved ON accounts"
        "    WHEN new.balance > new.reserved AND EXISTS"
        "        (SELECT 1 FROM isolated WHERE node = new.id)"
        "    BEGIN SELECT RAISE(ABORT, 'gate_safety'); END;"
        "CREATE TRIGGER promised AFTER INSERT ON reservations BEGIN"
        "    UPDATE books SET held = held + new.amount + new.surcharge + new.tax; END;"
        "CREATE TRIGGER ended AFTER DELETE ON reservations BEGIN"
        "    UPDATE books SET held = held - old.amount - old.surcharge - old.tax; END;",
    .fill = "WITH RECURSIVE n(i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM n WHERE i < ?1 - 1)"
            "    INSERT INTO accounts (id, balance, reserved, carry)"
            "    SELECT 'n' || (10000000 + i), 1000000000,"
            "    ?3 * 12 * (?2 / ?1 + (i < ?2 % ?1)), 0 FROM n;"
            "INSERT INTO accounts (id, balance, reserved, carry) VALUES ('pool', 0, 0, 0);"
            "WITH RECURSIVE n(i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM n WHERE i < ?2 - 1)"
            "    INSERT INTO reservations SELECT i, 'n' || (10000000 + i % ?1),"
            "    'n' || (10000000 + (i + 1) % ?1), 10, 1, 1, 1000 FROM n WHERE ?3;"
            "UPDATE books SET supply = total;",
    .sql =
        {
            COMMANDS,
            [PAY] =
                "UPDATE accounts SET balance = balance - ?2, reserved = reserved - ?3, carry = ?4, "
                "contributed = contributed + ?5 WHERE id = ?1",
            [NEXT] = "UPDATE books SET sequence = sequence + 1, latest = ?3 "
                     "WHERE sequence = ?1 AND latest <= ?3",
            [LAWS] = "SELECT 1 FROM books WHERE total = supply AND reserved = held",
        },
    .text_keys = true,
};

/* The parameters of each statement that name an account, as bits. */
static const unsigned accounts_in[SQLS] = {
    [ISOLATED] = 3, [HOLD] = 1, [KEEP] = 6, [PAYER] = 1, [PAY] = 1, [RECEIVE] = 1,
};
enum { POOL = -1, FIRST_NAME = 10000000 }; /* account i is 'n10000000' + i */

typedef struct Books {
    const Version *version;
    sqlite3 *db;
    sqlite3_stmt *sql[SQLS];
    char (*names)[16];
    uint32_t accounts, reservations;
    int64_t sequence;
} Books;

static void check(const Books *b, int status)
{
    if (status == SQLITE_OK || status == SQLITE_DONE || status == SQLITE_ROW)
        return;
    fprintf(stderr, "sqlite: %s\n", sqlite3_errmsg(b->db));
    exit(1);
}

/* Runs all statements of a text. Their parameters are the size of the books. */
static void execute(const Books *b, const char *sql, bool open)
{
    while (*sql) {
        sqlite3_stmt *s;
        check(b, sqlite3_prepare_v2(b->db, sql, -1, &s, &sql));
        int64_t given[] = {b->accounts, b->reservations, open};
        for (int i = 0; i < sqlite3_bind_parameter_count(s); i++)
            sqlite3_bind_int64(s, i + 1, given[i]);
        check(b, sqlite3_step(s));
        sqlite3_finalize(s);
    }
}

static void bind(const Books *b, Sql which, int i, int64_t value)
{
    if (!b->version->text_keys || !(accounts_in[which] >> i & 1))
        sqlite3_bind_int64(b->sql[which], i + 1, value);
    else if (value == POOL)
        sqlite3_bind_text(b->sql[which], i + 1, "pool", 4, SQLITE_STATIC);
    else
        sqlite3_bind_text(b->sql[which], i + 1, b->names[value], 9, SQLITE_STATIC);
}

/* Runs a statement with these values; it ignores those that it has no parameters for. Returns true
   if it has found a row or changed any. */
static bool run(const Books *b, Sql which, int count, const int64_t *args)
{
    sqlite3_stmt *s = b->sql[which];
    sqlite3_reset(s);
    for (int i = 0; i < count && i < sqlite3_bind_parameter_count(s); i++)
        bind(b, which, i, args[i]);
    int status = sqlite3_step(s);
    if (status == SQLITE_ROW)
        return true;
    sqlite3_reset(s);
    return status == SQLITE_DONE && !sqlite3_stmt_readonly(s) && sqlite3_changes(b->db) == 1;
}
#define RUN(b, which, ...) \
    run(b, which, sizeof(int64_t[]){__VA_ARGS__} / sizeof(int64_t), (int64_t[]){__VA_ARGS__})

static int64_t column(const Books *b, Sql which, int i)
{
    return sqlite3_column_int64(b->sql[which], i);
}

static int64_t account_in(const Books *b, Sql which, int i)
{
    if (!b->version->text_keys)
        return column(b, which, i);
    return atoi((const char *)sqlite3_column_text(b->sql[which], i) + 1) - FIRST_NAME;
}

static void *books_new(const Version *version, uint32_t accounts, uint32_t reservations, bool open)
{
    Books *b = calloc(1, sizeof *b);
    if (!b || !(b->names = calloc(accounts, sizeof *b->names)) ||
        sqlite3_open(":memory:", &b->db) != SQLITE_OK)
        exit(1);
    b->version = version;
    b->accounts = accounts;
    b->reservations = reservations;
    for (uint32_t i = 0; i < accounts; i++)
        snprintf(b->names[i], sizeof b->names[i], "n%u", FIRST_NAME + i);
    execute(b, settings, open);
    execute(b, version->schema, open);
    execute(b, "BEGIN", open);
    execute(b, version->fill, open);
    execute(b, "COMMIT", open);
    for (int i = 0; i < SQLS; i++)
        if (version->sql[i])
            check(b, sqlite3_prepare_v3(b->db, version->sql[i], -1, SQLITE_PREPARE_PERSISTENT,
                                        &b->sql[i], NULL));
    return b;
}

static void *triggers_new(uint32_t accounts, uint32_t reservations, bool open)
{
    return books_new(&triggers, accounts, reservations, open);
}

static void *numbers_new(uint32_t accounts, uint32_t reservations, bool open)
{
    return books_new(&numbers, accounts, reservations, open);
}

/* ---- commands ---- */

static bool reserve(const Books *b, int64_t id, int64_t from, int64_t to, int64_t amount,
                    int64_t surcharge, int64_t at)
{
    int64_t price = amount + surcharge;
    int64_t tax = (price * TAX_RATE + MILLION - 1) / MILLION, held = price + tax;
    return !RUN(b, ISOLATED, from, to) && RUN(b, HOLD, from, held, held + LEAST) &&
           RUN(b, KEEP, id, from, to, amount, surcharge, tax, at) &&
           RUN(b, NEXT, b->sequence, held, at);
}

static bool consume(const Books *b, int64_t id, int64_t owner, int64_t used, int64_t at)
{
    if (!RUN(b, RESERVED, id))
        return false;
    int64_t from = account_in(b, RESERVED, 0), to = account_in(b, RESERVED, 1);
    int64_t amount = column(b, RESERVED, 2), surcharge = column(b, RESERVED, 3);
    int64_t held = amount + surcharge + column(b, RESERVED, 4);
    bool expired = at - column(b, RESERVED, 5) > TTL;
    sqlite3_reset(b->sql[RESERVED]);
    if (owner != to || expired || used > amount || RUN(b, ISOLATED, from, to) ||
        !RUN(b, CLOSE, id) || !RUN(b, PAYER, from))
        return false;
    surcharge = surcharge * used / amount;
    int64_t owed = (used + surcharge) * TAX_RATE + column(b, PAYER, 0);
    sqlite3_reset(b->sql[PAYER]);
    int64_t cost = surcharge + owed / MILLION;
    return RUN(b, PAY, from, used + cost, held, owed % MILLION, cost) &&
           RUN(b, RECEIVE, to, used) && RUN(b, RECEIVE, POOL, cost) &&
           RUN(b, NEXT, b->sequence, -held, at);
}

/* Ends a transaction. It is undone if a rule or a law is broken. */
static bool ended(Books *b, bool good)
{
    if (good && b->sql[LAWS]) {
        good = run(b, LAWS, 0, NULL);
        sqlite3_reset(b->sql[LAWS]);
    }
    run(b, good ? COMMIT : ROLLBACK, 0, NULL);
    b->sequence += good;
    return good;
}

static bool pay(void *books, uint64_t i)
{
    Books *b = books;
    Parties p = parties_of(i, b->accounts);
    int64_t id = (int64_t)(b->reservations + i);
    run(b, BEGIN, 0, NULL);
    if (!ended(b, reserve(b, id, p.from, p.to, 10, 1, 1000)))
        return false;
    run(b, BEGIN, 0, NULL);
    return ended(b, consume(b, id, p.to, 10, 1000));
}

const Ledger sqlite_ledger = {triggers_new, pay, NULL};
const Ledger sqlite_numbers_ledger = {numbers_new, pay, NULL};
