/* Runs Graphviz as an external program. */
#ifndef DOLC_DRIVER_GRAPHVIZ_H
#define DOLC_DRIVER_GRAPHVIZ_H

#include "util/out.h"

/* Pipes `text` through `dot -Tsvg`, looking up `dot` in PATH. If `dot` is missing or fails, returns
   false and leaves *svg empty. */
bool graphviz_svg(const Out *text, Out *svg);

#endif
