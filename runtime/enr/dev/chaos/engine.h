/* What the household's clients know about enr-engine. See also specs/chaos/engine.dol. */
#ifndef ENR_CHAOS_ENGINE_H
#define ENR_CHAOS_ENGINE_H

#include <chaos/engine.h>

/* The sizes of these files, in the directory of the option --in, count the starts of a model, and
   the processes that have found their memory in use. */
#define ENGINE_STARTS "starts"
#define ENGINE_OVERCOMMITS "overcommits"

#endif
