/* The gateway of a node: one address for the language models of many machines. It speaks the HTTP
   interface of OpenAI, and lets the compiled specs/routing decide who answers. */
#ifndef ENR_GATEWAY_GATEWAY_H
#define ENR_GATEWAY_GATEWAY_H

#include "enr/gateway/rule.h"
#include "enr/common/bytes.h"
#include "enr/common/log.h"

typedef struct gateway_Gateway gateway_Gateway;

/* Runs the gateway that a configuration describes until it gets SIGTERM or SIGINT. `load` is called
   if the configuration names a rule of the user. Returns the exit status of the program: 0, or 2
   after an error, which is reported on standard error. */
int gateway_run(const char *config_path, gateway_Load *load);

/* Runs the gateway in a new thread. *gateway is NULL if the configuration describes none. Returns
   false after reporting an error. */
bool gateway_start(const char *config_path, gateway_Load *load, const log_Logger *logger,
                   gateway_Gateway **gateway);
/* Appends the status of the gateway as JSON. Any thread may call this. `gateway` is a
   gateway_Gateway. */
void gateway_show(void *gateway, node_Bytes *text);
/* Ends and frees a gateway. Requests that are running get half a minute to end. `gateway` may be
   NULL. */
void gateway_stop(gateway_Gateway *gateway);

#endif
