/* Keeps a project from making dolc read files outside of it. A project may be untrusted, and
   diagnostics quote the files that dolc reads. Only the files that dolc finds by itself are
   confined: the user may name any file on the command line. */
#ifndef DOLC_SOURCE_CONFINE_H
#define DOLC_SOURCE_CONFINE_H

#include "source/session.h"

/* Returns the location of `path` relative to `dir`, with all symbolic links and `..` resolved ("."
   for `dir` itself). Returns NULL if `path` is outside `dir` or does not exist. */
const char *confine_relative(Arena *a, const char *dir, const char *path);
/* Reports E0007 for `path` at `from`. */
void confine_report(Session *s, const char *path, Span from);
/* Whether dolc may read the file `path`, which it found under `dir`. The file must resolve to a
   file inside `dir` with the same extension; otherwise an error is reported at `from`. A file that
   does not exist is accepted, because reading it fails or uses an overlay. */
bool confine_file(Session *s, const char *dir, const char *path, Span from);
/* Like confine_file, but the file may also resolve to a file inside any of Session.roots. */
bool confine_import(Session *s, const char *dir, const char *path, Span from);

#endif
