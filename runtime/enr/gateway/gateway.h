/* The inference gateway: one HTTP endpoint for the language models of all members. The policy is in
   specs/gateway. A node runs the gateway as a subsystem; see driver.c. */
#ifndef ENR_GATEWAY_GATEWAY_H
#define ENR_GATEWAY_GATEWAY_H

/* Runs a gateway without a node until SIGTERM or SIGINT. Returns the process's exit status: 0, or 2
   after reporting an error on standard error. */
int gateway_run(const char *config_path);

#endif
