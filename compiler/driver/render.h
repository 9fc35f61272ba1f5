/* Renders diagnostics in human-readable and machine-readable formats. All functions write to an
   Out. */
#ifndef DOLC_DRIVER_RENDER_H
#define DOLC_DRIVER_RENDER_H

#include "source/session.h"

typedef struct RenderOptions {
    bool color;
} RenderOptions;

/* Writes all diagnostics of the session in order, followed by the format's trailer. */
typedef void RenderFn(Out *out, Session *s, const RenderOptions *o);
RenderFn render_text, render_json, render_sarif, render_junit, render_github;

/* render_junit.c: write the text content or an attribute of an XML element. Characters that XML
   cannot contain become U+FFFD. */
void xml_text(Out *out, const char *s);
void xml_attribute(Out *out, const char *name, const char *value);

typedef struct Renderer {
    const char *name;
    RenderFn *render;
    bool to_stdout; /* machine-readable formats go to stdout, plain text to stderr */
} Renderer;
const Renderer *renderer_find(const char *name); /* NULL if unknown */

/* The file, lines and columns of a span. `file` is NULL if the span has no source location. */
typedef struct Place {
    SourceFile *file;
    LineCol from, to;
} Place;
Place render_place(Session *s, Span at);
const char *severity_word(Severity s);

/* render_snippet.c: writes the source lines of `p`, underlined with the character `mark` ('^' or
   '-') and followed by `label`, which may be NULL. `gutter` is the width of the line number
   column. */
void render_snippet(Out *out, const Place *p, char mark, unsigned gutter, const char *color,
                    const char *label);
typedef struct MarkedLine {
    const char *text;
    uint32_t len;
    uint32_t number;   /* line number shown before the text */
    uint32_t from, to; /* range of bytes that is marked */
} MarkedLine;
void render_line(Out *out, const MarkedLine *m, char mark, unsigned gutter, const char *color,
                 const char *label);

/* render_edit.c: shows the source lines as they would be after the fix, with '+' under the inserted
   text. If the fix only removes text, shows the original lines with '-' under that text. Writes
   nothing if the fix's label or the diagnostic's own snippet already shows the change. */
void render_edits(Out *out, Session *s, const Diag *d, const Fix *f, unsigned gutter,
                  const char *color);

#endif
