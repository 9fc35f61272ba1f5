/* Measures how much of its machine's capacity a node has free. */
#ifndef ENR_NODE_RESOURCES_H
#define ENR_NODE_RESOURCES_H

#include "enr/core/core.h"

/* `folder` selects the disk that is measured. The caller fills in the balance. Two things cannot be
   measured: graphics processors count as fully used, and the network connection as unused. */
enr_core_ResourceGradient node_measure(const char *directory);

#endif
