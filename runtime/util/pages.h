/* Allocates large blocks of memory, using huge pages where available. With ordinary 4 KiB pages, a
   short compilation spends much of its time on page faults. */
#ifndef DOLC_BASE_PAGES_H
#define DOLC_BASE_PAGES_H

#include <stddef.h>

enum { PAGES_UNIT = 2 * 1024 * 1024 };

/* Returns zeroed memory of at least *size bytes and sets *size to the actual size, or returns NULL
   if out of memory. Physical memory is committed only when a page is first written. */
void *pages_map(size_t *size);
void pages_unmap(void *p, size_t size);

#endif
