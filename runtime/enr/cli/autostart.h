/* Installs the node as a service that starts with the machine. */
#ifndef ENR_CLI_AUTOSTART_H
#define ENR_CLI_AUTOSTART_H

#include "util/arena.h"

#include <stdbool.h>
#include <sys/types.h>

/* Returns why the caller cannot install a service, or NULL. */
const char *enr_service_obstacle(void);
/* These report what they have done or why they failed, and return the exit status. Installing waits
   until the node responds. */
int enr_install_service(const char *config_path);
int enr_uninstall_service(const char *config_path);

/* ---- for the service managers ---- */

#define ENR_SERVICE_MARK "Written by 'enr node install'. 'enr node uninstall' removes it."

typedef struct enr_Service {
    Arena *arena;
    const char *program, *config_path; /* absolute, and without characters that need quoting */
    uid_t owner;                       /* of the node, who runs it even if root installs it */
    const char *file;                  /* that defines the service */
} enr_Service;

typedef struct enr_ServiceManager {
    const char *(*obstacle)(void);
    const char *(*file)(Arena *arena);
    /* Returns the file's text, with the mark and the path of the configuration; or NULL after
       reporting an error. */
    const char *(*definition)(const enr_Service *service);
    bool (*is_active)(void);
    bool (*start)(const enr_Service *service); /* now and at every boot */
    bool (*stop)(void);                        /* the same */
    /* Returns how the user can see why the service has failed. */
    const char *(*diagnosis)(const enr_Service *service);
    bool (*survives_logout)(void); /* or NULL if it always does */
} enr_ServiceManager;

extern const enr_ServiceManager enr_launchd, enr_systemd;

#endif
