/* Measures how much of its machine's capacity a node has free. */
#ifndef NODE_MACHINE_H
#define NODE_MACHINE_H

#include "mesh/mesh.h"

/* `folder` selects the disk that is measured. The caller fills in the balance. Two things cannot be
   measured: graphics processors count as fully used, and the network connection as unused. */
enr_core_ResourceGradient node_measure(const char *directory);

#endif
