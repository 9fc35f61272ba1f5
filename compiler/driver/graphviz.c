#include "driver/graphviz.h"

#include "util/process.h"

bool graphviz_svg(const Out *text, Out *svg)
{
    static char program[] = "dot", format[] = "-Tsvg";
    char *const argv[] = {program, format, NULL};
    if (text->len && process_run(argv, text, svg, -1) == PROCESS_FINE)
        return true;
    svg->len = 0;
    return false;
}
