/* Region allocator: all memory of a compilation comes from arenas and is freed with them. */
#ifndef DOLC_BASE_ARENA_H
#define DOLC_BASE_ARENA_H

#include <stdarg.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

typedef struct Arena Arena;

/* Called when the system is out of memory or the arena would exceed `limit` bytes. Must not return
   (use longjmp or exit). */
typedef void ArenaOomFn(void *user, size_t wanted);

/* Returns a new, empty arena. `limit` is in bytes, 0 for none. If `oom` is NULL, abort() is called
   instead. */
Arena *arena_new(size_t limit, ArenaOomFn *oom, void *user);
void arena_free(Arena *a); /* `a` may be NULL */

/* Returns zeroed memory, aligned to 8 bytes and valid until arena_free. Never returns NULL. */
void *arena_alloc(Arena *a, size_t size);
/* Grows a block in place and zeroes the added bytes. Returns false if the block is not the arena's
   most recent allocation, or if there is not enough space after it. */
bool arena_extend(Arena *a, void *block, size_t old_size, size_t new_size);
/* Copies n bytes and adds a NUL. */
char *arena_strndup(Arena *a, const char *s, size_t n);
char *arena_printf(Arena *a, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
char *arena_vprintf(Arena *a, const char *fmt, va_list ap) __attribute__((format(printf, 2, 0)));
/* Whether `p` points into memory owned by the arena. */
bool arena_has(const Arena *a, const void *p);
/* Returns the number of bytes allocated so far (for --time-passes and tests). */
size_t arena_used(const Arena *a);

#define ARENA_NEW(a, T) ((T *)arena_alloc((a), sizeof(T)))
#define ARENA_ARRAY(a, T, n) ((T *)arena_alloc((a), sizeof(T) * (size_t)(n)))

#endif
