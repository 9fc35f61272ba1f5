/* Holds for metered work: a hold reserves the most that the work can cost, and settles the
   reservation afterwards. It retries with one idempotency key, and outlives its owner until the
   ledger has reported its outcome. The daemon and the simulator share this code. */
#ifndef ENR_CORE_HOLDS_H
#define ENR_CORE_HOLDS_H

#include "enr/core/core.h"

enum { CORE_HOLDS_INTERVAL_MS = 200 };

typedef struct core_Hold core_Hold;

typedef enum core_HoldEvent {
    CORE_HOLD_RESERVED,
    CORE_HOLD_EXPIRING, /* repeated during the last minute of the reservation */
    /* After either of these two events, the handler must close the hold. */
    CORE_HOLD_UNAFFORDABLE,
    CORE_HOLD_FAILED
} core_HoldEvent;

/* Called by core_holds_run, so it may call the core. `why` describes a failure. */
typedef void core_HoldHandler(void *owner, core_HoldEvent event, const char *why);

typedef struct core_HoldsDriver {
    bool (*call)(void *user, core_ChannelId channel, const void *call);
    void (*wake)(void *user); /* asks for a call of core_holds_run */
    uint64_t (*now)(void *user);
    uint64_t (*random)(void *user);
} core_HoldsDriver;

typedef struct core_Holds {
    const core_HoldsDriver *driver;
    void *user;
    const core_Node *node;
    const char *name;      /* of the node, for error messages */
    double max_multiplier; /* see EconomyCall::Buy */
    dol_Context *memory;   /* created on first use */
    core_Hold *first;
    uint64_t requests;
} core_Holds;

/* `payee` is a node id. The owner must close the result. */
core_Hold *core_hold_open(core_Holds *holds, dol_String payee, uint64_t credits,
                          core_HoldHandler *handler, void *owner);
/* Valid from CORE_HOLD_RESERVED on. */
enr_types_ReservationId core_hold_reservation(const core_Hold *hold);
/* Makes the hold report its payment to the price oracle, once that payment is settled. */
void core_hold_set_price(core_Hold *hold, const char *model, uint64_t price_per_1k_tokens);
/* Pays `credits`, releases the rest, and ends the owner's use of the hold. */
void core_hold_close(core_Hold *hold, uint64_t credits);
/* Releases a reservation from before a restart. It may have expired, so `credits`, which may be 0,
   are paid from a new one. */
void core_holds_settle_orphan(core_Holds *holds, dol_String payee,
                              enr_types_ReservationId reservation, uint64_t credits);
/* Takes the result of a call to the economy. Returns false if no hold has made that call. */
bool core_holds_on_result(core_Holds *holds, uint64_t request,
                          const economy_calls_PaymentResult *result);

/* Makes the calls that are due. Call it every CORE_HOLDS_INTERVAL_MS while `first` is set. */
void core_holds_run(core_Holds *holds);
void core_holds_free(core_Holds *holds); /* the ledger releases open reservations by itself */

#endif
