/* The driver of federation in a build without the gateway. */
#include "enr/host/driver.h"

const host_Driver federation_driver = {0};
