/* Switches a data directory to another generation of its network, atomically. The caller must have
   locked the directory. The functions that return false print an error first.

   The files of the next generation are prepared in a staging directory, and one rename commits
   them. The remaining steps are idempotent, so a crash is repaired by repeating them. */
#ifndef ENR_IDENTITY_GENERATION_H
#define ENR_IDENTITY_GENERATION_H

#include "enr/platform/config/config.h"

/* Creates an empty staging directory, and stores its path. */
bool node_stage_generation(const node_Config *config, char staging[NODE_PATH]);
/* Removes the staging directory, if there is one. */
void node_discard_staging(const node_Config *config);
/* Commits the staged files, and calls node_finish_switch. */
bool node_switch_generation(const node_Config *config, char archive[NODE_PATH]);

/* Whether a switch was committed and has not been finished. */
bool node_is_switch_pending(const node_Config *config);
/* Moves the files of the old generation to a new subdirectory, and the staged files into place.
   Stores the path of that subdirectory, or "" if an earlier attempt has already created it. */
bool node_finish_switch(const node_Config *config, char archive[NODE_PATH]);

#endif
