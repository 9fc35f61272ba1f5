/* What the household's clients know about enr-engine. */
#ifndef ENR_CHAOS_ENGINE_H
#define ENR_CHAOS_ENGINE_H

#define ENGINE_MODEL "model"
#define ENGINE_TOKEN "#%u;" /* an answer has the tokens 0 to ENGINE_TOKENS - 1 */
enum { ENGINE_TOKENS = 10 };

/* The sizes of these files, in the directory of the option --in, count the starts of a model, and
   the processes that have found their memory in use. */
#define ENGINE_STARTS "starts"
#define ENGINE_OVERCOMMITS "overcommits"

#endif
