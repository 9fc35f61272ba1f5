/* Generates the documentation of a checked program: a page for each module, an index and a search
   index. It does not write files. */
#ifndef DOLC_DOC_DOC_H
#define DOLC_DOC_DOC_H

#include "sema/sema.h"

typedef enum DocPages { DOC_HTML, DOC_MARKDOWN } DocPages;

/* Renders graphs. `text` contains one or more graphs in Graphviz's DOT language, and `svg` receives
   the SVG images in the same order. Returns false on failure; the pages then list the edges
   instead. */
typedef bool DocDraw(const Out *text, Out *svg);

/* Returns a sentence that describes the proof verdict for the function at this span, or NULL. */
typedef const char *DocProof(void *user, Span function);

typedef struct DocOptions {
    DocPages pages;
    bool private_too;  /* whether to document declarations that are not exported */
    bool imports_too;  /* whether to also document imported modules, including the stdlib */
    const char *title; /* NULL to derive the title from the module names */
    DocDraw *draw;     /* NULL: no graphs */
    DocProof *proof;   /* NULL: no proofs */
    void *proof_user;
} DocOptions;

typedef struct DocFile {
    const char *path; /* relative, with '/' */
    const char *bytes;
    size_t len;
} DocFile;

/* The generated files, in a fixed order. They are allocated in the session's arena. */
typedef struct DocFiles {
    VEC(DocFile) files;
    bool undrawn; /* the site has graphs, but DocOptions.draw failed to render them */
} DocFiles;

/* Generates the pages. The program must have been checked with want_refs and without errors. Broken
   links and examples are reported as diagnostics, and the pages are generated anyway. `search` must
   be the same as for sema_check. */
void doc_make(Session *s, Program *p, const char *const *search, const DocOptions *options,
              DocFiles *files);

/* Callback for a mention of the declaration `d` in documentation: in a link, in backticks or in an
   example. `at` is the span of the name. `is_short` is true for the shorthand `T { x }`, where `x`
   names both a field and a variable. */
typedef void DocMentionFn(void *user, Span at, Def *d, bool is_short);
/* Calls f for every mention of a declaration in the documentation of the requested modules. The
   program may have errors. `search` has the same meaning as for doc_make. */
void doc_mentions(Session *s, Program *p, const char *const *search, DocMentionFn *f, void *user);

/* A documentation example that can be run as a test. */
typedef struct DocExample {
    const char *module; /* the module whose documentation contains the example */
    Span place;         /* the location of the opening fence */
    Def *run;           /* the example as a parameterless function in DocExamples.program */
    const void *text;   /* opaque; used by doc_example_place */
} DocExample;
typedef struct DocExamples {
    Session *session; /* the session in which the examples were checked; the caller must free it */
    /* an error-free program built from the examples, or NULL if there are no examples */
    Program *program;
    VEC(DocExample) all;
    uint32_t broken; /* number of examples that were skipped because of errors */
} DocExamples;
/* Builds a program from the examples in the documentation of `p`. `p` must be free of errors. An
   example is listed as runnable if it consists of statements; examples that consist of declarations
   are not listed. */
DocExamples doc_examples(Session *s, Program *p, const char *const *search);
/* Maps a span in the compiled example back to its location in the documentation. */
Span doc_example_place(const DocExample *x, Span at);

#endif
