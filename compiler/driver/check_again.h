#ifndef DOLC_DRIVER_CHECK_AGAIN_H
#define DOLC_DRIVER_CHECK_AGAIN_H

#include "driver/driver.h"
#include "driver/fix.h"

/* A FixCheckFn whose `user` is a Driver. Rechecks the driver's inputs with the fixed sources in a
   new session, and frees the previous session. */
bool check_again(void *user, const FixedFiles *files, Session **s, const Inputs **in);

#endif
