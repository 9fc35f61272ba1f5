/* The inference gateway: an OpenAI-compatible HTTP endpoint that balances requests across many
   inference servers. The routing policy is in specs/gateway. */
#ifndef ENR_GATEWAY_GATEWAY_H
#define ENR_GATEWAY_GATEWAY_H

#include "enr/gateway/rule.h"
#include "enr/common/bytes.h"
#include "enr/common/log.h"

typedef struct gateway_Gateway gateway_Gateway;

/* Runs the configured gateway until SIGTERM or SIGINT. `load` is called if the configuration
   sets rule_file. Returns the process's exit status: 0, or 2 after reporting an error on
   standard error. */
int gateway_run(const char *config_path, gateway_Load *load);

/* Starts the gateway in a new thread. Sets *gateway to NULL if the configuration has no
   [gateway] section. `logger` is copied and may be NULL. Returns false after reporting an error. */
bool gateway_start(const char *config_path, gateway_Load *load, const log_Logger *logger,
                   gateway_Gateway **gateway);
/* Appends the latest status as JSON (gateway.status.GatewayStatus). Thread-safe. Appends nothing
   before the first snapshot. `gateway` is a gateway_Gateway. */
void gateway_show(void *gateway, node_Bytes *text);
/* Stops and frees a gateway, which may be NULL. Requests in flight get 30 seconds to finish. */
void gateway_stop(gateway_Gateway *gateway);

#endif
