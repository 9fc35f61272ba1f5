/* The driver of the memory in a build without the gateway. */
#include "enr/host/driver.h"

const host_Driver memory_driver = {0};
