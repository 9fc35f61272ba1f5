/* Carries the operations on shared memory spaces. The notes stay in the lender's network. */
#include "enr/federation/inner.h"

#include "enr/common/span.h"

enum { OPERATION_TIMEOUT_MS = 45000 };

/* ---- the borrower ---- */

const char *federation_foreign_tier(const Federation *federation, dol_String partner)
{
    const Lender *lender = borrower_find(federation, partner);
    return lender ? lender->foreign_tier : NULL;
}

static bool is_acceptable(unsigned status, dol_String body)
{
    JsonError error;
    return (status == 200 || (status >= 400 && status < 600 && status != 401)) &&
           span_starts_with(span_scan(body.data, body.len, &error), '{');
}

static void on_response(void *user, const federation_protocol_Response *response,
                        dol_Context **memory, const char *error)
{
    const Call *call = user;
    federation_Result result = {502, false,
                                dol_str(response ? "its response is malformed" : error)};
    if (response && response->tag == federation_protocol_Response_Refused) {
        result.status = 403;
        result.body = federation_protocol_quoted(*memory, response->as.Refused);
    } else if (response && response->tag == federation_protocol_Response_Answered &&
               is_acceptable(response->as.Answered.status, response->as.Answered.body)) {
        result =
            (federation_Result){response->as.Answered.status, true, response->as.Answered.body};
    }
    call->on_result(call->asker, &result);
}

federation_Call *federation_ask(Federation *federation, dol_String partner,
                                const federation_protocol_MemoryRequest *request,
                                federation_ResultHandler *handler, void *user)
{
    const Lender *lender = borrower_find(federation, partner);
    const federation_protocol_Request wrapped = {.share = dol_str(lender->share),
                                                 .memory = {true, *request}};
    /* Without a link, the call fails at the next tick instead of waiting for a connection. */
    Call *call = call_start(lender->remote, &wrapped,
                            node_is_connected(&lender->remote->peer) ? OPERATION_TIMEOUT_MS : 0,
                            on_response, NULL);
    call->user = call;
    call->on_result = handler;
    call->asker = user;
    return call;
}

void federation_cancel(federation_Call *call)
{
    call_free(call);
}

/* ---- the lender ---- */

void federation_set_spaces(Federation *federation, federation_Spaces spaces)
{
    federation->spaces = spaces;
}

bool spaces_serve(Call *call, const keys_Credential *credential,
                  const federation_protocol_MemoryRequest *request, char why[KEYS_ERROR_BYTES])
{
    const federation_Spaces *spaces = &call->remote->federation->spaces;
    snprintf(why, KEYS_ERROR_BYTES, "the lender's node is stopping");
    call->job = spaces->start ? spaces->start(spaces->user, call, credential, request, why) : NULL;
    return call->job != NULL;
}

void federation_answer(federation_Call *call, unsigned status, dol_String json)
{
    call->job = NULL;
    call_send_response(call,
                       &(federation_protocol_Response){.tag = federation_protocol_Response_Answered,
                                                       .as.Answered = {(uint16_t)status, json}});
}
