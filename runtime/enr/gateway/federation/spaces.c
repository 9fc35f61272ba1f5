/* Carries the operations on shared memory spaces. The notes stay in the lender's network. */
#include "enr/gateway/federation/inner.h"

#include "enr/base/common/span.h"

struct federation_Question {
    host_Rpc *call;
    federation_ResultHandler *on_result;
    void *user;
};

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

static void on_response(void *user, dol_Context *ctx, const void *value, const char *error)
{
    federation_Question *question = user;
    const federation_protocol_Response *response = value;
    federation_Result result = {502, false,
                                dol_str(response ? "its response is malformed" : error)};
    if (response && response->tag == federation_protocol_Response_Refused) {
        result.status = 403;
        result.body = federation_protocol_quoted(ctx, response->as.Refused);
    } else if (response && response->tag == federation_protocol_Response_Answered &&
               is_acceptable(response->as.Answered.status, response->as.Answered.body)) {
        result =
            (federation_Result){response->as.Answered.status, true, response->as.Answered.body};
    }
    question->on_result(question->user, &result);
    free(question);
}

federation_Question *federation_ask(Federation *federation, dol_String partner,
                                    const federation_protocol_MemoryRequest *request,
                                    federation_ResultHandler *handler, void *user)
{
    const Lender *lender = borrower_find(federation, partner);
    const federation_protocol_Request wrapped = {.share = dol_str(lender->share),
                                                 .memory = {true, *request}};
    federation_Question *question = node_alloc(1, sizeof *question);
    *question = (federation_Question){
        host_rpc_start(federation->calls, &lender->remote->peer, &wrapped, on_response, question),
        handler, user};
    return question;
}

void federation_cancel(federation_Question *question)
{
    host_rpc_cancel(question->call);
    free(question);
}

/* ---- the lender ---- */

void federation_set_spaces(Federation *federation, federation_Spaces spaces)
{
    federation->spaces = spaces;
}

bool spaces_serve(Federation *federation, host_Rpc *call, const keys_Credential *credential,
                  const federation_protocol_MemoryRequest *request, char why[KEYS_ERROR_BYTES])
{
    const federation_Spaces *spaces = &federation->spaces;
    snprintf(why, KEYS_ERROR_BYTES, "the lender's node is stopping");
    void *job = spaces->start ? spaces->start(spaces->user, call, credential, request, why) : NULL;
    if (job)
        host_rpc_on_abandon(call, spaces->cancel, job);
    return job != NULL;
}

void federation_answer(host_Rpc *call, unsigned status, dol_String json)
{
    host_rpc_respond(call,
                     &(federation_protocol_Response){.tag = federation_protocol_Response_Answered,
                                                     .as.Answered = {(uint16_t)status, json}});
}
