/* Measures the free resources of the machine. */
#ifndef ENR_NODE_RESOURCES_H
#define ENR_NODE_RESOURCES_H

#include "enr/core/core.h"

/* Returns the fractions of CPU, memory and disk space that are free. Disk space is measured on the
   file system that contains `directory`. GPUs and bandwidth are not measured; their fractions are
   always 0 and 1, respectively. The caller fills in the credit balance. */
enr_core_ResourceGradient node_measure(const char *directory);

#endif
