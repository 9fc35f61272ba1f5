/* Holds for metered work: a hold reserves the most that the work can cost, and settles the
   reservation afterwards. It retries with one idempotency key, and outlives its owner until the
   ledger has reported its outcome. */
#ifndef ENR_HOST_HOLDS_H
#define ENR_HOST_HOLDS_H

#include "enr/host/host.h"

typedef struct host_Hold host_Hold;

typedef enum host_HoldEvent {
    HOST_HOLD_RESERVED,
    HOST_HOLD_EXPIRING, /* repeated during the last minute of the reservation */
    /* After either of these two events, the handler must close the hold. */
    HOST_HOLD_UNAFFORDABLE,
    HOST_HOLD_FAILED
} host_HoldEvent;

/* Called from a timer, so it may call the core. `why` describes a failure. */
typedef void host_HoldHandler(void *owner, host_HoldEvent event, const char *why);

/* `payee` is a node id. The owner must close the result. */
host_Hold *host_hold_open(Host *host, dol_String payee, uint64_t credits, host_HoldHandler *handler,
                          void *owner);
/* Valid from HOST_HOLD_RESERVED on. */
enr_types_ReservationId host_hold_reservation(const host_Hold *hold);
/* Makes the hold report its payment to the price oracle, once that payment is settled. */
void host_hold_set_price(host_Hold *hold, const char *model, uint64_t price_per_1k_tokens);
/* Pays `credits`, releases the rest, and ends the owner's use of the hold. */
void host_hold_close(host_Hold *hold, uint64_t credits);
/* Releases a reservation from before a restart. It may have expired, so `credits`, which may be 0,
   are paid from a new one. */
void host_holds_settle_orphan(Host *host, dol_String payee, enr_types_ReservationId reservation,
                              uint64_t credits);
bool host_has_holds(const Host *host); /* including closed ones that are still being settled */

/* ---- for the node ---- */

void host_holds_begin(Host *host);
/* Takes the result of a call to the economy. Returns false if no hold has made that call. */
bool host_holds_on_result(Host *host, uint64_t request, const economy_calls_PaymentResult *result);
void host_holds_end(Host *host); /* the ledger releases open reservations by itself */

#endif
