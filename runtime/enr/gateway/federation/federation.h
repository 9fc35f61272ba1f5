/* What federation offers to the memory: operations on the spaces that networks share. */
#ifndef ENR_FEDERATION_FEDERATION_H
#define ENR_FEDERATION_FEDERATION_H

#include "enr/gateway/keys/keys.h"
#include "enr/host/driver.h"
#include "enr/host/rpc.h"

#include <federation/protocol.h>

extern const host_Driver federation_driver;

typedef struct Federation Federation; /* the state of the driver of CORE_CHANNEL_federation */
typedef struct federation_Question federation_Question; /* an operation in progress at a lender */

/* ---- the borrower ---- */

/* Returns NULL if this node borrows nothing from such a partner, "" if the partner is in this
   network's tier, and otherwise its tier. The string is valid until the event loop continues. */
const char *federation_foreign_tier(const Federation *federation, dol_String partner);

typedef struct federation_Result {
    unsigned status; /* of HTTP */
    bool is_json; /* `body` is a JSON object from the lender, rather than the cause of a failure */
    dol_String body;
} federation_Result;
typedef void federation_ResultHandler(void *user, const federation_Result *result);

/* Sends an operation to a partner for which federation_foreign_tier has just succeeded. Calls the
   handler once, from the event loop, unless the question is cancelled. */
federation_Question *federation_ask(Federation *federation, dol_String partner,
                                    const federation_protocol_MemoryRequest *request,
                                    federation_ResultHandler *handler, void *user);
void federation_cancel(federation_Question *question);

/* ---- the lender ---- */

typedef struct federation_Spaces {
    /* Checks a partner's operation against its share. Returns a job that later leads to
       federation_answer unless it is cancelled; or NULL, after writing to `why`. */
    void *(*start)(void *user, host_Rpc *call, const keys_Credential *share,
                   const federation_protocol_MemoryRequest *request, char why[KEYS_ERROR_BYTES]);
    void (*cancel)(void *job);
    void *user;
} federation_Spaces;

void federation_set_spaces(Federation *federation,
                           federation_Spaces spaces); /* accepts all zeros */
void federation_answer(host_Rpc *call, unsigned status, dol_String json);

#endif
