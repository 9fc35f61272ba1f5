#include "enr/node/resources.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/statvfs.h>
#include <unistd.h>

static double fraction(double free, double total)
{
    return total <= 0 || free <= 0 ? 0 : free >= total ? 1 : free / total;
}

static double free_memory(void)
{
    char line[200];
    uint64_t total = 0, available = 0;
    FILE *file = fopen("/proc/meminfo", "r");
    while (file && fgets(line, sizeof line, file))
        if (sscanf(line, "MemTotal: %" SCNu64, &total) != 1)
            sscanf(line, "MemAvailable: %" SCNu64, &available);
    if (file)
        fclose(file);
    return fraction((double)available, (double)total);
}

enr_core_ResourceGradient node_measure(const char *directory)
{
    enr_core_ResourceGradient gradient = {.bandwidth_available = 1};
    double load, processors = (double)sysconf(_SC_NPROCESSORS_ONLN);
    struct statvfs disk;
    if (getloadavg(&load, 1) == 1)
        gradient.cpu_available = fraction(processors - load, processors);
    if (statvfs(directory, &disk) == 0)
        gradient.storage_available = fraction((double)disk.f_bavail, (double)disk.f_blocks);
    gradient.memory_available = free_memory();
    return gradient;
}
