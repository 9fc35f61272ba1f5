/* Compares two versions of the same specifications. It finds the changes that break users of the
 * old version, and checks whether the version numbers announce them. Types and signatures are
 * compared by their structure, conditions and defaults by their meaning (meaning.h). A function
 * body is compared only where a condition or a default uses it. Versions follow semver.org: a break
 * needs a new major version; below 1.0.0 a new minor version is enough, and below 0.1.0 any new
 * version. An `evolves` from the old version to the new one also announces breaks. For the members
 * that it names, it announces breaks of source and binary compatibility. If it has a `migrate`, it
 * also announces all breaks of stored data. */
#ifndef DOLC_BREAKING_BREAKING_H
#define DOLC_BREAKING_BREAKING_H

#include "sema/sema.h"

/* Compares two programs and reports every unannounced break as a diagnostic (E0951, E0952). Both
   programs must belong to session `s` and be free of errors.

   Only the requested modules are compared, and they are paired by name. If each program has exactly
   one requested module, those two are paired regardless of their names. */
void breaking_compare(Session *s, Program *before, Program *after);

#endif
