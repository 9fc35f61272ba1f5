/* Tuning of the C library's allocator. */
#ifndef ENR_OS_MEMORY_H
#define ENR_OS_MEMORY_H

#include <stddef.h>

/* Asks for huge pages for the next `size` bytes that malloc hands out, and makes malloc keep freed
   memory. It has no effect where that is not possible. */
void os_prefer_huge_pages(size_t size);

#endif
