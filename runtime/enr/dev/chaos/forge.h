/* Misuses the key of a node, as its thief could. */
#ifndef ENR_CHAOS_FORGE_H
#define ENR_CHAOS_FORGE_H

#include <stdbool.h>

/* Appends an entry of the kind "note" to the current shared log of a stopped node. Unlike the
   daemon, it starts no new life, so it can fork the log. Returns false after printing an error. */
bool chaos_forge_entry(const char *directory, const char *json);

#endif
