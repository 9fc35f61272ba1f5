#include "enr/dev/sim/household.h"

#include "enr/dev/sim/inner.h"

#include <node/node.h>

#include <inttypes.h>
#include <stdarg.h>
#include <stdlib.h>

#define MINUTE (60 * (sim_Time)SIM_SECOND)
#define HOUR (60 * MINUTE)
#define DAY (24 * HOUR)
#define YEAR_MS (365 * (int64_t)(DAY / SIM_MS))

enum {
    MACHINES = SIM_HOUSEHOLD_MACHINES,
    /* Machine 0 is a desktop computer, and the last machine is a small server that never sleeps.
       The machines in between are laptops. */
    DESKTOP = 0,
    SERVER = MACHINES - 1,
    STEP_US = 250 * SIM_MS,
    RETRY_US = SIM_SECOND,
    MIN_TRACED_WAIT_US = 10 * SIM_SECOND,
    OPENING_CREDITS = 1000000,
    PAYMENT_CREDITS = 100,
    TAX_PERCENT = 2,
    MAX_EVENTS_PER_DAY = 16
};

typedef enum EventKind { SUSPEND, SHUT_DOWN, CHANGE_ADDRESS, CUT_POWER } EventKind;

typedef struct Event {
    EventKind kind;
    uint32_t machine;
    sim_Time at, duration; /* `at` is SIM_NEVER once the event has happened */
} Event;

typedef struct Machine {
    sim_Node *node;
    bool was_awake;
    sim_Time awake_since;
    sim_Time boots_at, power_returns_at; /* SIM_NEVER if not scheduled */
    sim_Time waiting_since;              /* for a payment that must succeed, or SIM_NEVER */
    /* The payment whose outcome is not known yet, if `key` is not 0. */
    uint64_t key, request; /* `request` is 0 between two attempts */
    uint64_t starts;       /* the node's sim_Node.starts when `request` was made */
    uint32_t payee;
    sim_Time retries_at;
    /* The balance at the latest audit, and the confirmed payments since then. */
    uint64_t balance, spent, earned;
} Machine;

typedef struct Household {
    sim_World *world;
    FILE *trace;
    sim_Random schedule, customers;
    Machine machines[MACHINES];
    Event events[MAX_EVENTS_PER_DAY];
    uint32_t event_count;
    uint64_t serial; /* the latest idempotency key or request id */
    sim_Time next_payment;
    bool is_audit_due;
    sim_HouseholdResult result;
} Household;

/* ---- output ---- */

static void format_time(char out[40], sim_Time at)
{
    uint64_t s = (at + 12 * HOUR) / SIM_SECOND;
    snprintf(out, 40, "day %" PRIu64 " %02u:%02u:%02u", s / 86400 + 1, (unsigned)(s / 3600 % 24),
             (unsigned)(s / 60 % 60), (unsigned)(s % 60));
}

__attribute__((format(printf, 2, 3))) static void trace(const Household *home, const char *format,
                                                        ...)
{
    char when[40];
    va_list args;
    if (!home->trace || !home->world)
        return;
    format_time(when, sim_now(home->world));
    fprintf(home->trace, "%s  ", when);
    va_start(args, format);
    vfprintf(home->trace, format, args);
    va_end(args);
    fputc('\n', home->trace);
}

/* Records a failed check, unless there is one already. */
__attribute__((format(printf, 2, 3))) static void fail(Household *home, const char *format, ...)
{
    char when[40], message[200];
    va_list args;
    if (*home->result.violation)
        return;
    format_time(when, home->world ? sim_now(home->world) : 0);
    va_start(args, format);
    vsnprintf(message, sizeof message, format, args);
    va_end(args);
    snprintf(home->result.violation, sizeof home->result.violation, "%s: %s", when, message);
}

static void on_leader(void *user, sim_World *world, uint32_t region, uint32_t node, uint64_t term)
{
    (void)region;
    trace(user, "%s is elected nexus (term %" PRIu64 ")", sim_node(world, node)->name, term);
}

static void on_fault(void *user, sim_World *world, uint32_t node, dol_String why)
{
    fail(user, "internal error in %s: %.*s", sim_node(world, node)->name, (int)why.len, why.data);
}

/* ---- the daily routine ---- */

static sim_Time between(Household *home, sim_Time min, sim_Time max)
{
    return min + sim_below(&home->schedule, max - min);
}

static bool one_in(Household *home, uint64_t count)
{
    return !sim_below(&home->schedule, count);
}

static void plan(Household *home, EventKind kind, uint32_t machine, sim_Time at, sim_Time duration)
{
    assert(home->event_count < MAX_EVENTS_PER_DAY);
    home->events[home->event_count++] = (Event){kind, machine, at, duration};
}

/* Plans the 24 hours from noon on. By 11:00, everything is running again. */
static void plan_day(Household *home, sim_Time noon)
{
    home->event_count = 0;
    for (uint32_t i = 0; i < SERVER; i++) {
        sim_Time evening = between(home, 9 * HOUR, 13 * HOUR);
        sim_Time morning = between(home, 18 * HOUR, 22 * HOUR);
        if (!one_in(home, 8))
            plan(home, one_in(home, i == DESKTOP ? 2 : 8) ? SHUT_DOWN : SUSPEND, i, noon + evening,
                 morning - evening);
        sim_Time afternoon = noon + between(home, MINUTE, 7 * HOUR);
        if (i != DESKTOP)
            plan(home, SUSPEND, i, afternoon,
                 between(home, SIM_SECOND, one_in(home, 2) ? 2 * MINUTE : 2 * HOUR));
    }
    /* If three machines moved while they were apart, none could find the others. */
    for (int i = 0; i < 2; i++) {
        uint32_t machine = (uint32_t)sim_below(&home->schedule, MACHINES);
        plan(home, CHANGE_ADDRESS, machine, noon + between(home, MINUTE, 22 * HOUR), 0);
    }
    if (!noon || one_in(home, 3)) {
        sim_Time at = noon + between(home, MINUTE, 21 * HOUR);
        plan(home, CUT_POWER, 0, at, between(home, SIM_SECOND, HOUR));
    }
}

static bool is_awake(const Household *home, const Machine *machine)
{
    return sim_is_alive(machine->node) && machine->node->suspended_until <= sim_now(home->world);
}

static void cut_power(Household *home, sim_Time until)
{
    bool has_batteries = one_in(home, 2);
    trace(home, "the power fails%s", has_batteries ? "; the laptops run on batteries" : "");
    home->result.power_cuts++;
    for (uint32_t i = 0; i < MACHINES; i++) {
        Machine *machine = &home->machines[i];
        if (has_batteries && i != DESKTOP && i != SERVER)
            continue;
        sim_kill(home->world, machine->node);
        machine->boots_at = SIM_NEVER;
        machine->power_returns_at = until;
    }
}

static void perform(Household *home, const Event *event)
{
    Machine *machine = &home->machines[event->machine];
    sim_Node *node = machine->node;
    sim_Time until = sim_now(home->world) + event->duration;
    if (event->kind == CUT_POWER) {
        cut_power(home, until);
    } else if (event->kind == CHANGE_ADDRESS) {
        trace(home, "%s gets a new address", node->name);
        home->result.address_changes++;
        home->next_payment = 0;
        sim_change_address(home->world, node);
    } else if (is_awake(home, machine) && event->kind == SUSPEND) {
        trace(home, "%s is suspended", node->name);
        home->result.suspends++;
        sim_suspend(home->world, node, until);
    } else if (is_awake(home, machine)) {
        trace(home, "%s is switched off", node->name);
        home->result.shutdowns++;
        sim_kill(home->world, node);
        machine->boots_at = until;
    }
}

/* Two boots in three have a wrong clock, for up to an hour. */
static void boot(Household *home, sim_Node *node)
{
    sim_World *world = home->world;
    if (!one_in(home, 3)) {
        bool is_ahead = one_in(home, 2);
        trace(home, "%s boots with its clock %s", node->name,
              is_ahead ? "a year ahead" : "in 1970");
        home->result.wrong_clocks++;
        sim_set_clock(world, node, is_ahead ? YEAR_MS : INT64_MIN);
        sim_schedule(world, sim_now(world) + between(home, SIM_SECOND, HOUR), SIM_SYNC_CLOCK, node);
    }
    sim_start(world, node);
}

static void run_routine(Household *home)
{
    sim_Time now = sim_now(home->world);
    for (Event *event = home->events; event < home->events + home->event_count; event++)
        if (event->at <= now) {
            event->at = SIM_NEVER;
            perform(home, event);
        }
    for (Machine *machine = home->machines; machine < home->machines + MACHINES; machine++) {
        if (machine->boots_at <= now) {
            machine->boots_at = SIM_NEVER;
            boot(home, machine->node);
        }
        if (machine->power_returns_at <= now) {
            machine->power_returns_at = SIM_NEVER;
            home->result.wrong_clocks++;
            sim_restore_power(home->world, machine->node);
        }
    }
}

/* ---- payments ---- */

static void on_ended(void *user, sim_World *world, uint32_t node, uint64_t request,
                     const economy_calls_PaymentResult *result)
{
    Household *home = user;
    Machine *machine = &home->machines[node];
    if (!request || request != machine->request)
        return;
    machine->request = 0;
    machine->retries_at = sim_now(world) + RETRY_US;
    if (result->tag == economy_calls_PaymentResult_Unknown)
        return;
    machine->key = 0;
    home->is_audit_due = true;
    if (result->tag == economy_calls_PaymentResult_Refused)
        return;
    if (result->tag != economy_calls_PaymentResult_Paid)
        fail(home, "the outcome of a payment by %s is lost", machine->node->name);
    machine->spent += PAYMENT_CREDITS;
    home->machines[machine->payee].earned += PAYMENT_CREDITS;
    home->result.payments++;
    sim_Time wait =
        machine->waiting_since == SIM_NEVER ? 0 : sim_now(world) - machine->waiting_since;
    if (wait > home->result.longest_wait)
        home->result.longest_wait = wait;
    if (wait >= MIN_TRACED_WAIT_US)
        trace(home, "%s pays after %.1f s", machine->node->name, (double)wait / SIM_SECOND);
    machine->waiting_since = SIM_NEVER;
}

/* Starts a payment to the next machine that is awake after a random one, or to the server. */
static void open_payment(Household *home, Machine *machine)
{
    uint64_t first = sim_below(&home->customers, MACHINES);
    machine->key = ++home->serial;
    machine->payee = machine->node->index == SERVER ? DESKTOP : SERVER;
    for (uint64_t i = first; i < first + MACHINES; i++) {
        const Machine *other = &home->machines[i % MACHINES];
        if (other != machine && is_awake(home, other)) {
            machine->payee = other->node->index;
            return;
        }
    }
}

/* Sends the open payment, or sends it again with the same key if its outcome is unknown. */
static void attempt_payment(Household *home, Machine *machine)
{
    if (machine->starts != machine->node->starts)
        machine->request = 0;
    if (machine->request || sim_now(home->world) < machine->retries_at)
        return;
    if (!machine->key && machine->waiting_since != SIM_NEVER)
        open_payment(home, machine);
    if (!machine->key)
        return;
    enr_accounts_Payment payment = {.to = {dol_str(home->machines[machine->payee].node->name)},
                                    .amount = {PAYMENT_CREDITS}};
    economy_calls_EconomyCall call = {.tag = economy_calls_EconomyCall_PayOut};
    call.as.PayOut.request = machine->request = ++home->serial;
    call.as.PayOut.key.some = true;
    call.as.PayOut.key.value.id.high = machine->key;
    call.as.PayOut.payments = (dol_List_enr_accounts_Payment){&payment, 1, 0};
    machine->starts = machine->node->starts;
    sim_call(home->world, machine->node, CORE_CHANNEL_economy, &call);
}

/* Notes which machines are awake, and returns whether that has changed. */
static bool count_awake(Household *home, uint32_t *count)
{
    bool has_changed = false;
    *count = 0;
    for (Machine *machine = home->machines; machine < home->machines + MACHINES; machine++) {
        bool awake = is_awake(home, machine);
        if (awake && !machine->was_awake) {
            trace(home, "%s is up", machine->node->name);
            machine->awake_since = sim_now(home->world);
        }
        has_changed |= awake != machine->was_awake;
        machine->was_awake = awake;
        *count += awake;
    }
    return has_changed;
}

/* After every change, each awake machine must pay. In between, a random machine pays about once a
   minute, even without a majority. */
static void run_payments(Household *home)
{
    sim_Time now = sim_now(home->world);
    uint32_t awake;
    bool all_pay = count_awake(home, &awake) || !home->next_payment;
    const Machine *chosen = NULL;
    if (home->next_payment <= now) {
        home->next_payment = now + 1 + sim_below(&home->customers, 2 * MINUTE);
        chosen = &home->machines[sim_below(&home->customers, MACHINES)];
    }
    for (Machine *machine = home->machines; machine < home->machines + MACHINES; machine++) {
        bool must_succeed = machine->was_awake && 2 * awake > MACHINES;
        if (!must_succeed)
            machine->waiting_since = SIM_NEVER;
        else if (machine->waiting_since == SIM_NEVER && (all_pay || machine == chosen))
            machine->waiting_since = now;
        if (machine->waiting_since != SIM_NEVER &&
            now - machine->waiting_since > SIM_HOUSEHOLD_DEADLINE_S * SIM_SECOND)
            fail(home, "%s could not pay for %d s although %u machines were awake",
                 machine->node->name, SIM_HOUSEHOLD_DEADLINE_S, awake);
        if (machine == chosen && machine->was_awake && !must_succeed && !machine->key)
            open_payment(home, machine);
        if (must_succeed || (machine == chosen && machine->was_awake))
            attempt_payment(home, machine);
    }
}

/* ---- checks ---- */

static bool has_open_payment(const Household *home, uint32_t index)
{
    for (uint32_t i = 0; i < MACHINES; i++)
        if (home->machines[i].key && (i == index || home->machines[i].payee == index))
            return true;
    return false;
}

/* Apart from its confirmed payments, a wallet loses credits only to tax. As the supply is constant,
   a payment that was lost or made twice leaves one wallet short by far more than that. */
static void check_balance(Household *home, Machine *machine)
{
    uint64_t balance = 0, expected = machine->balance + machine->earned - machine->spent;
    uint64_t max_tax = (machine->spent + machine->earned) * TAX_PERCENT / 100;
    if (!sim_owned(home->world, machine->node, &balance) || balance + max_tax < expected)
        fail(home, "%s has %" PRIu64 " credits instead of %" PRIu64, machine->node->name, balance,
             expected);
    machine->balance = balance;
    machine->spent = machine->earned = 0;
}

static bool is_settled(const Household *home, const Machine *machine)
{
    return machine->was_awake && sim_now(home->world) - machine->awake_since > MINUTE;
}

/* No machine may lose its vote, or be considered dead while it runs, however slow it is. */
static void check_membership(Household *home, const Machine *machine)
{
    const sim_Node *node = machine->node;
    uint32_t voters = core_state(node->mesh)->mesh.leadership.voters.len;
    if (voters != MACHINES)
        fail(home, "%s counts %u voters", node->name, voters);
    for (const Machine *other = home->machines; other < home->machines + MACHINES; other++) {
        mesh_messages_MemberState state;
        if (is_settled(home, other) &&
            core_member_state(node->mesh, dol_str(other->node->name), &state) &&
            state == mesh_messages_MemberState_Dead)
            fail(home, "%s considers %s dead", node->name, other->node->name);
    }
}

static void audit(Household *home)
{
    sim_World *world = home->world;
    uint64_t found = sim_circulating(world);
    home->is_audit_due = false;
    home->result.audits++;
    if (found != sim_supply(world))
        fail(home, "the ledger has %" PRIu64 " credits instead of %" PRIu64, found,
             sim_supply(world));
    if (sim_contradictions(world))
        fail(home, "two voters have applied different entries");
    if (sim_counts(world)->quarantined)
        fail(home, "a write-ahead log was damaged");
    for (uint32_t i = 0; i < MACHINES; i++) {
        if (!has_open_payment(home, i))
            check_balance(home, &home->machines[i]);
        if (is_settled(home, &home->machines[i]))
            check_membership(home, &home->machines[i]);
    }
}

/* ---- the run ---- */

static bool begin(Household *home, uint64_t seed)
{
    sim_Config config = sim_default_config(MACHINES, 1);
    sim_Listener listener = {
        .user = home, .leader = on_leader, .fault = on_fault, .ended = on_ended};
    char *why;
    config.leaves += config.poteau_mitans;
    config.poteau_mitans = 0;
    config.seed = seed;
    config.balance = OPENING_CREDITS;
    config.pay_every = 0;
    config.networks = 1;
    config.speed_spread = SIM_HOUSEHOLD_SPEED_SPREAD;
    home->world = sim_new(&config, &listener, &why);
    if (!home->world)
        fail(home, "cannot create the network: %s", why ? why : "out of memory");
    free(why);
    for (uint32_t i = 0; home->world && i < MACHINES; i++)
        home->machines[i] = (Machine){.node = sim_node(home->world, i),
                                      .boots_at = SIM_NEVER,
                                      .power_returns_at = SIM_NEVER,
                                      .waiting_since = SIM_NEVER,
                                      .balance = OPENING_CREDITS};
    return home->world != NULL;
}

sim_HouseholdResult sim_run_household(uint64_t seed, uint64_t days, FILE *trace_file)
{
    Household home = {.trace = trace_file, .schedule = {~seed}};
    home.customers.state = sim_draw(&home.schedule);
    if (!begin(&home, seed))
        return home.result;
    for (sim_Time now = 0; now < days * DAY && !*home.result.violation; now += STEP_US) {
        if (now % DAY == 0)
            plan_day(&home, now);
        sim_run(home.world, now + STEP_US);
        run_routine(&home);
        run_payments(&home);
        if (home.is_audit_due)
            audit(&home);
    }
    audit(&home);
    sim_free(home.world);
    return home.result;
}
