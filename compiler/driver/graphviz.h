/* Runs Graphviz as an external program. */
#ifndef DOLC_DRIVER_GRAPHVIZ_H
#define DOLC_DRIVER_GRAPHVIZ_H

#include "util/out.h"

/* Runs `dot -Tsvg`, found through PATH, on the text. Returns false with an empty *svg if it is
   missing or fails. */
bool graphviz_svg(const Out *text, Out *svg);

#endif
