/* Translates between the two spellings of DOL. Only words are replaced; whitespace, comments and
   strings are preserved. */
#ifndef DOLC_FMT_MIGRATE_H
#define DOLC_FMT_MIGRATE_H

#include "source/session.h"

typedef enum Spelling { SPELLING_CLASSIC, SPELLING_MODERN } Spelling;

/* Appends the text of `f` in the other spelling to `out`. The meaning does not change. *kept counts
   the words that were kept because they have no equivalent in their place. If the file has syntax
   errors, it reports them in the session, appends nothing and returns false. */
bool migrate_source(Session *s, SourceFile *f, Spelling to, Out *out, uint32_t *kept);

#endif
