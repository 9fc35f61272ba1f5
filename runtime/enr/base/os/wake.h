/* Broadcasts on the LAN: Wake-on-LAN, and a test whether the system allows them. */
#ifndef ENR_OS_WAKE_H
#define ENR_OS_WAKE_H

#include <stdbool.h>
#include <stdint.h>

enum { OS_MAC_BYTES = 6 };

/* Stores the address of the interface that is most likely to wake this machine, if there is one. */
bool os_wake_address(uint8_t mac[OS_MAC_BYTES]);
/* Broadcasts a magic packet (AMD publication 20213) on each IPv4 network of this machine. */
void os_wake(const uint8_t mac[OS_MAC_BYTES]);

/* Whether this process lacks the Local Network permission of macOS (Apple's technote TN3179). */
bool os_is_lan_denied(void);
#define OS_LAN_PROBLEM "macOS does not let enr use the local network."
#define OS_LAN_REMEDY                                                                         \
    "Allow the app that starts enr in System Settings > Privacy & Security > Local Network. " \
    "Apple's Terminal and the service of 'sudo enr node install' need no permission."

#endif
