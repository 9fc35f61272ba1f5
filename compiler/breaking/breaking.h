/* Compares two versions of the same specifications. It finds the changes that break users of the
 * old version, and checks whether the version numbers announce them. Types and signatures are
 * compared by their structure, conditions and defaults by their meaning (meaning.h). A function
 * body is compared only where a condition or a default uses it. Versions follow semver.org: a break
 * needs a new major version; below 1.0.0 a new minor version is enough, and below 0.1.0 any new
 * version. An `evolves` from the old version to the new one also announces breaks. For the members
 * that it names, it announces breaks of sources, old readers and binaries. If it has a `migrate`,
 * it also announces all breaks of data. */
#ifndef DOLC_BREAKING_BREAKING_H
#define DOLC_BREAKING_BREAKING_H

#include "sema/sema.h"

/* The parties that a change can break, as the bits of a set. */
typedef enum Breakage {
    BREAKS_SOURCES = 1,     /* specifications and programs that use a declaration by name */
    BREAKS_OLD_WRITERS = 2, /* the new version refuses or misreads JSON that the old one accepted */
    BREAKS_OLD_READERS = 4, /* the old version refuses or misreads JSON that the new one writes */
    BREAKS_BINARIES = 8,    /* compiled code and hosts */
    BREAKS_ANYTHING = 15
} Breakage;

/* Returns the party with that name, such as "old-readers", or 0. */
Breakage breakage_named(const char *name);

/* Compares two programs and reports every unannounced break of a party in the set `checked` as a
   diagnostic (E0951, E0952, W0982). Also warns about each field that has lost `@personal` (W0983).
   Both programs must belong to session `s` and be free of errors.

   Only the requested modules are compared, and they are paired by name. If each program has exactly
   one requested module, those two are paired regardless of their names. */
void breaking_compare(Session *s, Program *before, Program *after, unsigned checked);

#endif
