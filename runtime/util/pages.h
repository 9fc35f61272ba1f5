/* Allocates large blocks of memory, on huge pages if the system has them: page faults for 4 KiB at
   a time take a large part of a short compilation. */
#ifndef DOLC_BASE_PAGES_H
#define DOLC_BASE_PAGES_H

#include <stddef.h>

enum { PAGES_UNIT = 2 * 1024 * 1024 };

/* Returns zeroed memory of at least *size bytes and sets *size to its actual size, or returns NULL
   if there is none. Physical memory is used only for the parts that are written, a unit at a
   time. */
void *pages_map(size_t *size);
void pages_unmap(void *p, size_t size);

#endif
