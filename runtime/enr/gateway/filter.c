/* Passes a request through the filters before it is routed, and before it goes to the cloud. A
   request whose filter fails is refused. */
#include "enr/gateway/inner.h"

void gateway_set_filters(Gateway *gateway, gateway_Filters filters)
{
    gateway->filters = filters;
}

bool filter_is_due(const Request *request, bool for_cloud)
{
    const gateway_Filters *filters = &request->gateway->filters;
    dol_List_String required = request->gateway->config->filters;
    if (request->is_filtered[for_cloud] || request->sender ||
        request->body.api == API_OLLAMA_SHOW || (request->client && request->client->is_filter))
        return false;
    return filters->exist ? filters->exist(filters->user, required, for_cloud) : required.len != 0;
}

void filter_start(Request *request, bool for_cloud)
{
    const Gateway *gateway = request->gateway;
    assert(!request->filter && !request->streaming);
    if (!gateway->filters.start) {
        request_fail(request, 503, "server_error",
                     "gateway.filters is set, but this gateway runs no Spirits; use 'enr node'");
        return;
    }
    request_set_stage(request, RECEIVED);
    request->is_filtered[for_cloud] = true;
    request->filter = gateway->filters.start(gateway->filters.user, gateway->config->filters,
                                             for_cloud, request, sandbox_string(&request->text));
}

void filter_cancel(Request *request)
{
    if (request->filter)
        request->gateway->filters.cancel(request->filter);
    request->filter = NULL;
}

void gateway_on_filtered(Request *request, unsigned status, dol_String text)
{
    request->filter = NULL;
    if (status != 200) {
        request_fail(request, status, status < 500 ? "invalid_request_error" : "server_error",
                     "%.*s", (int)text.len, text.data);
        return;
    }
    request->text.len = 0;
    node_bytes_append(&request->text, text.data, text.len);
    node_bytes_append(&request->text, "", 1);
    request->text.len--;
    request_begin(request);
}
