#include "enr/base/os/memory.h"

#include <stdlib.h>
#include <sys/mman.h>
#ifdef __GLIBC__
#include <malloc.h>
#endif

/* malloc does not request huge pages, so this allocates a large block, calls madvise on it, and
   frees it for malloc to reuse. */
void os_prefer_huge_pages(size_t size)
{
#if defined __GLIBC__ && defined MADV_HUGEPAGE
    enum { HUGE_PAGE_BYTES = 2 << 20 };
    void *block;
    if (size >= 2 * HUGE_PAGE_BYTES && mallopt(M_MMAP_MAX, 0) && mallopt(M_TRIM_THRESHOLD, -1) &&
        posix_memalign(&block, HUGE_PAGE_BYTES, size) == 0) {
        (void)madvise(block, size, MADV_HUGEPAGE);
        free(block);
    }
#else
    (void)size;
#endif
}
