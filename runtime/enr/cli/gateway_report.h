/* Prints the field `gateway` of a /v1/status response, in colour on a terminal. */
#ifndef ENR_CLI_GATEWAY_REPORT_H
#define ENR_CLI_GATEWAY_REPORT_H

#include <gateway/status.h>

/* The strings must have been escaped by enr_decode. `gateway` may be all zeros. */
void enr_print_models(
    const gateway_status_GatewayStatus *gateway); /* with the base URL and the providers */
void enr_print_recent(const gateway_status_GatewayStatus *gateway, uint32_t max_count);
/* Prints the models, the model servers that fail, and the queued requests. */
void enr_print_model_summary(const gateway_status_GatewayStatus *gateway);

#endif
