/* The Spirits driver in a build without the WebAssembly engine. */
#include "enr/host/driver.h"

const host_Driver spirits_driver = {0};
