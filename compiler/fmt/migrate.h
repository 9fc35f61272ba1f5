/* Translates between the classic and the modern spelling of DOL (see spelling.def). Only keywords
   and type names are replaced; whitespace, comments and strings are preserved. */
#ifndef DOLC_FMT_MIGRATE_H
#define DOLC_FMT_MIGRATE_H

#include "source/session.h"

typedef enum Spelling { SPELLING_CLASSIC, SPELLING_MODERN } Spelling;

/* Appends `f`, translated to the spelling `to`, to `out`. Sets *kept to the number of words left
   untranslated because replacing them could change the meaning. If the file has syntax errors,
   reports them in the session, appends nothing and returns false. */
bool migrate_source(Session *s, SourceFile *f, Spelling to, Out *out, uint32_t *kept);

#endif
