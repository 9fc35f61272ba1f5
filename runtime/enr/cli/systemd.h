/* Installs the node as a service of systemd: of the system for root, and otherwise of the user. */
#ifndef ENR_CLI_SYSTEMD_H
#define ENR_CLI_SYSTEMD_H

#include <stdbool.h>

bool enr_has_systemd(void); /* whether the caller's instance of systemd responds */
/* These report what they have done or why they failed, and return the exit status. Installing waits
   until the node responds. */
int enr_install_service(const char *config_path);
int enr_uninstall_service(const char *config_path);

#endif
