/* The graphs that appear on documentation pages, and their rendering as SVG. */
#ifndef DOLC_DOC_GRAPH_H
#define DOLC_DOC_GRAPH_H

#include "doc/site.h"

enum { MAX_NODES = 150 }; /* larger graphs are not drawn */

typedef struct GraphNode {
    const char *label;
    const char *href; /* NULL if there is none */
    const char *cls;  /* "self", "start", or NULL */
} GraphNode;

typedef struct GraphEdge {
    uint32_t from, to; /* indices of the nodes */
    const char *label; /* may be ""; '\n' separates lines */
} GraphEdge;

struct Graph {
    const char *id;    /* unique on its page */
    const char *name;  /* unique on the site, used as a file name */
    const char *title; /* description for screen readers */
    bool downwards;    /* drawn from top to bottom, otherwise from left to right */
    VEC(GraphNode) nodes;
    VEC(GraphEdge) edges;
    const char *note; /* explanation of the drawing, or NULL */
    const char *svg;  /* the drawing; NULL before graphs_draw or if it failed */
};

/* Creates an empty graph on page `p` and appends a block that displays it to `to`. The graph's id
   is "graph-<what>", made unique on the page. */
Graph *graph_new(Site *s, Page *p /* NULL: the index */, const char *what, const char *title,
                 Blocks *to);
uint32_t graph_node(Site *s, Graph *g, const char *label, const char *href, const char *cls);
void graph_edge(Site *s, Graph *g, uint32_t from, uint32_t to, const char *label);
/* Draws all graphs of the site. Returns false if the drawing program failed. */
bool graphs_draw(Site *s);

/* imports.c: draws import graphs. imports_blocks shows what one module imports and which modules
   import it. imports_overview shows the imports between all modules. */
void imports_blocks(Site *s, Page *p, Blocks *to);
void imports_overview(Site *s, Blocks *to);

/* states.c: draws the state machine of an enumeration, if its transitions can be found in the
   code. */
void states_blocks(Site *s, Page *p, const EnumInfo *e, const char *id, uint32_t level, Blocks *to);

#endif
