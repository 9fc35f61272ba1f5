/* Prints the field `gateway` of a /v1/status response, in colour on a terminal. */
#ifndef ENR_CLI_GATEWAY_REPORT_H
#define ENR_CLI_GATEWAY_REPORT_H

#include "util/json.h"

/* The strings must have been escaped by enr_request. `gateway` may be NULL. */
void enr_print_models(const JsonValue *gateway); /* with the base URL and the providers */
void enr_print_recent(const JsonValue *gateway, uint32_t max_count);
/* Prints the models, the model servers that fail, and the queued requests. */
void enr_print_model_summary(const JsonValue *gateway);

#endif
