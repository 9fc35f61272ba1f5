/* Prevents a project from making dolc read files outside the project directory. The project may be
   untrusted, and diagnostics quote the files that dolc reads. The restriction applies only to files
   that dolc discovers itself, not to files that the user names on the command line. */
#ifndef DOLC_SOURCE_CONFINE_H
#define DOLC_SOURCE_CONFINE_H

#include "source/session.h"

/* Returns the location of `path` relative to `dir`, with all symbolic links and `..` resolved ("."
   for `dir` itself). Returns NULL if `path` is outside `dir` or does not exist. */
const char *confine_relative(Arena *a, const char *dir, const char *path);
/* Reports that `path` lies outside the allowed directory (error E0007). `from` is the location of
   the error. */
void confine_report(Session *s, const char *path, Span from);
/* Whether dolc may read `path`, a file that it found under `dir`. After symbolic links are
   resolved, the file must still be inside `dir` and have the same extension. Otherwise an error is
   reported at `from`. A nonexistent file is accepted: reading it will either fail or return an
   editor's in-memory overlay. */
bool confine_file(Session *s, const char *dir, const char *path, Span from);
/* Like confine_file, but the file may also resolve to a file inside any of Session.roots. */
bool confine_import(Session *s, const char *dir, const char *path, Span from);
/* Like confine_file, for a match of a glob pattern. It must stay inside the first of Session.roots
   that the pattern enters, or else inside the working directory. For a pattern that points to
   another place, the limit is the directory before its first wildcard. */
bool confine_match(Session *s, const char *pattern, const char *path);

#endif
