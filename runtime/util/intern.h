/* Interned strings (symbols): equal strings have the same address. Sort symbols with sym_cmp, never
   by address. */
#ifndef UTIL_INTERN_H
#define UTIL_INTERN_H

#include "util/arena.h"

typedef struct SymData {
    uint32_t id;  /* dense index in order of creation, so that arrays can be indexed by symbol */
    uint32_t len; /* in bytes, without the NUL */
    uint32_t hash;
    uint16_t keyword; /* token kind of a keyword (possibly contextual), or 0 */
    char text[];      /* NUL-terminated UTF-8 */
} SymData;
typedef const SymData *Sym;

typedef struct Interner Interner;

Interner *interner_new(Arena *a);
Sym intern(Interner *in, const char *text, size_t len);
Sym intern_z(Interner *in, const char *text);
void intern_keyword(Interner *in, const char *text, uint16_t keyword);
uint32_t interner_count(const Interner *in);
int sym_cmp(Sym a, Sym b); /* compares the strings bytewise */

#endif
