#include "driver/linker.h"

#include "util/process.h"

bool link_shared(const char *object, const char *library, bool *missing)
{
    static const char *const linkers[] = {"ld.lld", "ld"}; /* lld can link for any target */
    ProcessEnd end = PROCESS_MISSING;
    for (size_t i = 0; i < sizeof linkers / sizeof *linkers && end == PROCESS_MISSING; i++) {
        const char *const argv[] = {linkers[i], "-shared", "-o", library, object, NULL};
        end = process_call((char *const *)(uintptr_t)argv); /* it does not modify argv */
    }
    *missing = end == PROCESS_MISSING;
    return end == PROCESS_FINE;
}
