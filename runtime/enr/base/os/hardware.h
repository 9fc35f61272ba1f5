/* The hardware profile that a node announces with its models. */
#ifndef ENR_OS_HARDWARE_H
#define ENR_OS_HARDWARE_H

#include <gateway/catalog.h>

#include <stdio.h>
#include <uv.h>

enum { HARDWARE_MAX_GPUS = 16 };

typedef struct Hardware {
    uint64_t processors; /* 0 until the profile has been detected */
    uint64_t ram_bytes, disk_bytes;
    struct {
        char name[64];
        uint64_t vram_bytes; /* or 0 if the driver does not report it */
    } gpus[HARDWARE_MAX_GPUS];
    uint32_t gpu_count;
} Hardware;

/* Adds the GPUs in the output of
   nvidia-smi --query-gpu=name,memory.total --format=csv,noheader,nounits. */
void hardware_read_nvidia_smi(Hardware *hardware, FILE *output);
/* Adds the GPUs in a directory such as /sys/class/drm. Omits NVIDIA's if it already has GPUs. */
void hardware_read_sysfs(Hardware *hardware, const char *directory);

typedef struct HardwareJob HardwareJob;

/* Detects the hardware on a worker thread, because nvidia-smi can take seconds. `directory` selects
   the disk. The job is freed after `done` has been called. */
HardwareJob *hardware_detect(uv_loop_t *loop, const char *directory,
                             void (*done)(void *user, const Hardware *hardware), void *user);
void hardware_cancel(HardwareJob *job); /* `done` will not be called; accepts NULL */

/* Must be called inside dol_call. The result borrows the names. */
gateway_catalog_Hardware hardware_describe(dol_Context *ctx, const Hardware *hardware);

#endif
