/* Keeps `@personal` data out of the traps of compiled code. Any value may be derived from such
   data, so once a call has handled some, libdol leaves all values out of its trap. */
#ifndef DOLC_EMIT_PERSONAL_H
#define DOLC_EMIT_PERSONAL_H

#include "hir/hir.h"

/* Returns the statements to emit for `f`: its body, preceded by a statement that sets
   HFLAG_PERSONAL if the body handles personal data. */
HBlock *emit_body(HProgram *p, HFunc *f);
/* Returns the name of the libdol function for a TRAP statement that has a message. */
const char *emit_trap_function(const HStmt *trap);

#endif
