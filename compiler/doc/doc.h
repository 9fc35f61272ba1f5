/* Generates the documentation of a checked program: a page for each module, an index and a search
   index. It does not write files. */
#ifndef DOLC_DOC_DOC_H
#define DOLC_DOC_DOC_H

#include "sema/sema.h"

typedef enum DocPages { DOC_HTML, DOC_MARKDOWN } DocPages;

/* Draws `count` graphs. `text` contains them in the language of Graphviz, one after the other, and
   `svg` gets their drawings in the same order. Returns false if that fails; pages then list the
   edges. */
typedef bool DocDraw(const Out *text, Out *svg);

/* Returns a sentence that tells what is proved about the function at a place, or NULL. */
typedef const char *DocProof(void *user, Span function);

typedef struct DocOptions {
    DocPages pages;
    bool private_too;  /* whether to document declarations that are not exported */
    bool imports_too;  /* whether to document imported modules, too (also of the library) */
    const char *title; /* NULL for a title made from the names of the modules */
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
    bool undrawn; /* there are graphs, but `draw` failed */
} DocFiles;

/* Generates the pages. The program must have been checked with want_refs and without errors. Wrong
   links and examples are reported as diagnostics, and the pages are generated anyway. `search` must
   be the same as for sema_check. */
void doc_make(Session *s, Program *p, const char *const *search, const DocOptions *options,
              DocFiles *files);

/* Called for a name in documentation that refers to `d`, in a link, in back quotes or in an
   example. `at` is the place of the name alone. `is_short`: it is in `T { x }`, where it names both
   a field and a variable. */
typedef void DocMentionFn(void *user, Span at, Def *d, bool is_short);
/* Calls f for all such names in the requested modules. The program may have errors. `search` has
   the same meaning as for doc_make. */
void doc_mentions(Session *s, Program *p, const char *const *search, DocMentionFn *f, void *user);

/* An example in the documentation that can be called. */
typedef struct DocExample {
    const char *module; /* that it documents */
    Span place;         /* of its fence, in the documentation */
    Def *run;           /* a function without parameters, of the program in DocExamples */
    const void *text;   /* private */
} DocExample;
typedef struct DocExamples {
    Session *session; /* of the examples; the caller frees it */
    Program *program; /* without errors; NULL if there are no examples */
    VEC(DocExample) all;
    uint32_t broken; /* examples that have errors and were left out */
} DocExamples;
/* Makes a program of all examples that consist of statements. `p` must have no errors. */
DocExamples doc_examples(Session *s, Program *p, const char *const *search);
/* Returns the place in the documentation of a place in the program of the examples. */
Span doc_example_place(const DocExample *x, Span at);

#endif
