/* The owner's reservations for priced jobs, and the worker's checks of them. */
#include "enr/workloads/jobs/inner.h"

typedef struct jobs_Payment {
    struct jobs_Payment *next;
    jobs_Jobs *jobs;
    uint64_t job, credits;
    char payee[NODE_ID + 1];
    host_Hold *hold; /* NULL if it has failed */
} Payment;

/* ---- the owner ---- */

static void on_hold_event(void *owner, host_HoldEvent event, const char *why);

static void open_hold(Payment *payment)
{
    payment->hold = host_hold_open(payment->jobs->host, dol_str(payment->payee), payment->credits,
                                   on_hold_event, payment);
}

static void on_hold_event(void *owner, host_HoldEvent event, const char *why)
{
    Payment *payment = owner;
    jobs_subsystem_Call call = {
        .tag = jobs_subsystem_Call_ReservationFailed,
        .as.ReservationFailed = {payment->job, event == HOST_HOLD_UNAFFORDABLE, dol_str(why)}};
    if (event == HOST_HOLD_RESERVED) {
        call = (jobs_subsystem_Call){
            .tag = jobs_subsystem_Call_Reserved,
            .as.Reserved = {payment->job, host_hold_reservation(payment->hold)}};
    } else {
        host_hold_close(payment->hold, 0);
        payment->hold = NULL;
    }
    if (event == HOST_HOLD_EXPIRING)
        open_hold(payment);
    else
        host_submit(payment->jobs->host, CORE_CHANNEL_jobs, &call);
}

void jobs_reserve(jobs_Jobs *jobs, uint64_t job, dol_String payee, uint64_t credits)
{
    Payment *payment = node_alloc(1, sizeof *payment);
    *payment = (Payment){.next = jobs->payments, .jobs = jobs, .job = job, .credits = credits};
    snprintf(payment->payee, sizeof payment->payee, "%.*s", STRING(payee));
    jobs->payments = payment;
    open_hold(payment);
}

static void close_payment(Payment **at, uint64_t credits)
{
    Payment *payment = *at;
    *at = payment->next;
    if (payment->hold)
        host_hold_close(payment->hold, credits);
    free(payment);
}

void jobs_settle(jobs_Jobs *jobs, uint64_t job, enr_types_NodeId payee,
                 dol_Option_enr_types_ReservationId reservation, uint64_t credits)
{
    Payment **at = &jobs->payments;
    while (*at && (*at)->job != job)
        at = &(*at)->next;
    if (*at)
        close_payment(at, credits);
    else if (reservation.some)
        host_holds_settle_orphan(jobs->host, payee.value, reservation.value, credits);
}

/* ---- the worker ---- */

static void on_read(void *user, dol_Context *ctx, uint64_t ticket,
                    const ledger_queries_ReadResult *result)
{
    const jobs_Jobs *jobs = user;
    const jobs_subsystem_Call call = {.tag = jobs_subsystem_Call_Verified,
                                      .as.Verified = {ticket, jobs_protocol_funds_of(ctx, result)}};
    host_defer(jobs->host, CORE_CHANNEL_jobs, &call);
}

void jobs_verify(jobs_Jobs *jobs, uint64_t ticket, enr_types_ReservationId reservation)
{
    const ledger_queries_Query query = {.tag = ledger_queries_Query_Reservation,
                                        .as.Reservation = reservation};
    host_read_ledger(jobs->host, &query, on_read, jobs, ticket);
}

/* The reservations stay open, so that the node can pay after a restart. The holds are not run
   again once the drivers stop. */
void jobs_end_billing(jobs_Jobs *jobs)
{
    for (Payment *payment; (payment = jobs->payments); free(payment))
        jobs->payments = payment->next;
}
