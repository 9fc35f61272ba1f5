#include "enr/base/os/hardware.h"

#include "enr/base/common/text.h"
#include "enr/base/os/machine.h"

#include <glob.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/statvfs.h>
#include <unistd.h>

enum { LINE_BYTES = 256, VENDOR_AMD = 0x1002, VENDOR_NVIDIA = 0x10de, VENDOR_INTEL = 0x8086 };

static void add_gpu(Hardware *hardware, const char *name, uint64_t vram_bytes)
{
    if (hardware->gpu_count == HARDWARE_MAX_GPUS)
        return;
    node_format(hardware->gpus[hardware->gpu_count].name, sizeof hardware->gpus->name, "%s", name);
    hardware->gpus[hardware->gpu_count++].vram_bytes = vram_bytes;
}

/* The size is in MiB, or "[N/A]" for unified memory. Error messages also go to standard output. */
void hardware_read_nvidia_smi(Hardware *hardware, FILE *output)
{
    for (char line[LINE_BYTES], *end; fgets(line, sizeof line, output);) {
        char *comma = strrchr(line, ',');
        if (!comma)
            continue;
        *comma = 0;
        uint64_t mebibytes = strtoull(comma + 1, &end, 10);
        if ((mebibytes && strchr("\r\n", *end)) || strstr(end, "[N/A]"))
            add_gpu(hardware, line, mebibytes << 20);
    }
}

/* Returns `line`, which is empty if the device lacks the attribute. */
static const char *read_attribute(const char *card, const char *name, char line[LINE_BYTES])
{
    char path[PATH_MAX];
    snprintf(path, sizeof path, "%s/device/%s", card, name);
    FILE *file = fopen(path, "re");
    if (!file || !fgets(line, LINE_BYTES, file))
        *line = 0;
    if (file)
        fclose(file);
    line[strcspn(line, "\n")] = 0;
    return line;
}

/* Other vendors make the display adapters of servers and virtual machines. */
static void read_card(Hardware *hardware, const char *card, bool knows_nvidia)
{
    char line[LINE_BYTES];
    uint64_t vendor = strtoull(read_attribute(card, "vendor", line), NULL, 16);
    uint64_t vram_bytes = strtoull(read_attribute(card, "mem_info_vram_total", line), NULL, 10);
    /* An APU reserves little memory, and borrows the rest. Only a discrete card names a vendor of
     * its memory. */
    if (vram_bytes && !*read_attribute(card, "mem_info_vram_vendor", line))
        vram_bytes += strtoull(read_attribute(card, "mem_info_gtt_total", line), NULL, 10);
    const char *name = vendor == VENDOR_AMD                       ? "AMD GPU"
                       : vendor == VENDOR_INTEL                   ? "Intel GPU"
                       : vendor == VENDOR_NVIDIA && !knows_nvidia ? "NVIDIA GPU"
                                                                  : NULL;
    if (name)
        add_gpu(hardware, *read_attribute(card, "product_name", line) ? line : name, vram_bytes);
}

void hardware_read_sysfs(Hardware *hardware, const char *directory)
{
    char pattern[PATH_MAX];
    glob_t cards;
    bool knows_nvidia = hardware->gpu_count != 0;
    snprintf(pattern, sizeof pattern, "%s/card[0-9]*", directory);
    if (glob(pattern, 0, NULL, &cards) != 0)
        return;
    for (size_t i = 0; i < cards.gl_pathc; i++)
        if (!strchr(cards.gl_pathv[i] + strlen(directory), '-')) /* a connector: card0-DP-1 */
            read_card(hardware, cards.gl_pathv[i], knows_nvidia);
    globfree(&cards);
}

struct HardwareJob {
    uv_work_t work;
    char directory[PATH_MAX];
    Hardware hardware;
    void (*done)(void *user, const Hardware *hardware);
    void *user;
};

static void detect(uv_work_t *work)
{
    HardwareJob *job = work->data;
    Hardware *hardware = &job->hardware;
    struct statvfs disk;
    char name[sizeof hardware->gpus->name];
    hardware->processors = (uint64_t)sysconf(_SC_NPROCESSORS_ONLN);
    hardware->ram_bytes = uv_get_total_memory();
    if (statvfs(job->directory, &disk) == 0)
        hardware->disk_bytes = (uint64_t)disk.f_blocks * disk.f_frsize;
    FILE *output = popen("timeout 5 nvidia-smi --query-gpu=name,memory.total "
                         "--format=csv,noheader,nounits 2>/dev/null",
                         "re");
    if (output) {
        hardware_read_nvidia_smi(hardware, output);
        pclose(output);
    }
    hardware_read_sysfs(hardware, "/sys/class/drm");
    if (os_unified_gpu(name, sizeof name))
        add_gpu(hardware, name, 0); /* its memory is already counted */
}

static void on_detected(uv_work_t *work, int status)
{
    HardwareJob *job = work->data;
    (void)status;
    if (job->done)
        job->done(job->user, &job->hardware);
    free(job);
}

HardwareJob *hardware_detect(uv_loop_t *loop, const char *directory,
                             void (*done)(void *user, const Hardware *hardware), void *user)
{
    HardwareJob *job = node_alloc(1, sizeof *job);
    snprintf(job->directory, sizeof job->directory, "%s", directory);
    job->done = done;
    job->user = user;
    job->work.data = job;
    uv_queue_work(loop, &job->work, detect, on_detected);
    return job;
}

void hardware_cancel(HardwareJob *job)
{
    if (job)
        job->done = NULL;
}

gateway_catalog_Hardware hardware_describe(dol_Context *ctx, const Hardware *hardware)
{
    gateway_catalog_Gpu *gpus = dol_alloc(ctx, HARDWARE_MAX_GPUS * sizeof *gpus);
    for (uint32_t i = 0; i < hardware->gpu_count; i++)
        gpus[i] =
            (gateway_catalog_Gpu){dol_str(hardware->gpus[i].name), hardware->gpus[i].vram_bytes};
    return (gateway_catalog_Hardware){.processors = hardware->processors,
                                      .ram_bytes = hardware->ram_bytes,
                                      .disk_bytes = hardware->disk_bytes,
                                      .gpus = {gpus, hardware->gpu_count, 0}};
}
