/* Measures the free resources of the machine. */
#ifndef ENR_OS_RESOURCES_H
#define ENR_OS_RESOURCES_H

#include "enr/base/os/machine.h"

#include <node/entropy.h>

#include <stdio.h>
#include <uv.h>

enum { OS_MAX_METERED_INTERFACES = 16 };

typedef struct os_Traffic {
    char interface[16];
    double bytes[2]; /* received and sent */
} os_Traffic;

/* The free part of a GPU is the lesser of its idle time and its free memory. Each of the last three
   fields is the largest value of any GPU. */
typedef struct os_Gpus {
    unsigned count;
    double free_part;
    uint64_t free_mb, total_mb;
} os_Gpus;

/* What one measurement leaves for the next. Start with all zeros. */
typedef struct os_Resources {
    os_Traffic traffic[OS_MAX_METERED_INTERFACES];
    uint64_t traffic_ms;
    uv_work_t query; /* nvidia-smi can take seconds */
    bool is_querying;
    uint64_t next_query_ms;
    os_Gpus nvidia, queried;
    os_Gpus gpus;      /* the latest measurement */
    bool follows_gpus; /* a service needs a GPU, so nvidia-smi runs at every measurement */
    node_entropy_ProcessUsage totals;  /* since the process started */
    node_entropy_ProcessUsage process; /* between the latest two measurements */
} os_Resources;

/* Returns the free fractions of all resources. Disk space is measured on the file system that
   contains `directory`. The caller fills in the credit balance. Also updates resources->process. */
enr_core_ResourceGradient os_measure(os_Resources *resources, uv_loop_t *loop,
                                     const char *directory);

/* Both functions add GPUs to `gpus`. The first reads a directory such as /sys/class/drm, and the
   second the output of nvidia-smi for utilization.gpu, memory.used and memory.total. */
void os_read_gpus(os_Gpus *gpus, const char *directory);
void os_read_nvidia_gpus(os_Gpus *gpus, FILE *output);
/* Returns the unused part of the busiest physical interface in a directory such as /sys/class/net,
   since the previous call. An interface that reports no speed is taken to have 100 Mbit/s. */
double os_free_bandwidth(os_Resources *resources, const char *directory, uint64_t now_ms);

uint64_t os_available_memory_bytes(void); /* without swapping */
/* Returns the installed main memory, or the limit of the process's container if that is lower. */
uint64_t os_usable_memory_bytes(void);

#endif
