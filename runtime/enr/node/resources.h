/* Measures the free resources of the machine. */
#ifndef ENR_NODE_RESOURCES_H
#define ENR_NODE_RESOURCES_H

#include "enr/core/core.h"

/* Returns the free fractions of CPU, memory and the file system that contains `directory`. GPUs and
   bandwidth are not measured: they are reported as 0 and 1. The caller fills in the balance. */
enr_core_ResourceGradient node_measure(const char *directory);

#endif
