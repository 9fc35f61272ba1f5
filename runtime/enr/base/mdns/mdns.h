/* Finds the service _enr._tcp on the local network (RFC 6762 and 6763), with the crate mdns-sd. It
   shares port 5353 with Avahi or Bonjour. Anybody can forge an answer. */
#ifndef ENR_MDNS_MDNS_H
#define ENR_MDNS_MDNS_H

#include <stdint.h>

typedef struct MdnsService MdnsService;

/* Announces `port` at all addresses of the machine, from a thread of its own. `instance` is a DNS
   label that no other machine uses. Returns NULL on failure. */
MdnsService *mdns_announce(const char *instance, uint16_t port);
void mdns_withdraw(MdnsService *service); /* does not block; accepts NULL */

/* Calls `found` with endpoints such as "10.0.0.1:7946". Blocks until shortly after the first
   answer, or for `timeout_ms`. */
void mdns_browse(uint32_t timeout_ms, void (*found)(void *user, const char *endpoint), void *user);

#endif
