#include "enr/base/os/resources.h"

#include "enr/base/os/system.h"

#include <dirent.h>
#include <math.h>
#include <stdlib.h>
#include <sys/statvfs.h>
#include <unistd.h>

enum { ASSUMED_MBIT_PER_S = 100, NVIDIA_INTERVAL_MS = 30000, MEGABYTE = 1 << 20 };

static double fraction(double free, double total)
{
    return total <= 0 || free <= 0 ? 0 : free >= total ? 1 : free / total;
}

static double free_memory(void)
{
    uint64_t total, available;
    os_read_memory(&total, &available);
    return fraction((double)available, (double)total);
}

uint64_t os_available_memory_bytes(void)
{
    uint64_t total, available;
    os_read_memory(&total, &available);
    return available;
}

/* Returns -1 if the device lacks the attribute. */
static double read_attribute(const char *directory, const char *device, const char *name)
{
    char path[PATH_MAX];
    double value;
    snprintf(path, sizeof path, "%s/%s/%s", directory, device, name);
    FILE *file = fopen(path, "re");
    if (!file || fscanf(file, "%lf", &value) != 1)
        value = -1;
    if (file)
        fclose(file);
    return value;
}

/* ---- GPUs ---- */

/* A GPU with unified memory reports no size. */
static void add_gpu(os_Gpus *gpus, double busy_percent, double used_mb, double total_mb)
{
    double free_mb = total_mb - used_mb;
    gpus->count++;
    gpus->free_part = fmax(gpus->free_part, fmin(fraction(100 - busy_percent, 100),
                                                 total_mb > 0 ? fraction(free_mb, total_mb) : 1));
    gpus->free_mb = (uint64_t)fmax((double)gpus->free_mb, free_mb);
    gpus->total_mb = (uint64_t)fmax((double)gpus->total_mb, total_mb);
}

void os_read_gpus(os_Gpus *gpus, const char *directory)
{
    DIR *cards = opendir(directory);
    for (const struct dirent *card; cards && (card = readdir(cards));) {
        double busy = read_attribute(directory, card->d_name, "device/gpu_busy_percent");
        if (busy >= 0)
            add_gpu(gpus, busy,
                    read_attribute(directory, card->d_name, "device/mem_info_vram_used") / MEGABYTE,
                    read_attribute(directory, card->d_name, "device/mem_info_vram_total") /
                        MEGABYTE);
    }
    if (cards)
        closedir(cards);
}

void os_read_nvidia_gpus(os_Gpus *gpus, FILE *output)
{
    for (char line[200]; fgets(line, sizeof line, output);) {
        unsigned busy, used = 0, total = 0;
        if (sscanf(line, "%u, %u, %u", &busy, &used, &total) > 0)
            add_gpu(gpus, busy, used, total);
    }
}

static void query_nvidia(uv_work_t *work)
{
    os_Resources *resources = work->data;
    FILE *output =
        popen("timeout 5 nvidia-smi --query-gpu=utilization.gpu,memory.used,memory.total "
              "--format=csv,noheader,nounits 2>/dev/null",
              "re");
    resources->queried = (os_Gpus){0};
    if (output) {
        os_read_nvidia_gpus(&resources->queried, output);
        pclose(output);
    }
}

static void collect_gpus(os_Resources *resources)
{
    resources->gpus = resources->nvidia;
    os_read_gpus(&resources->gpus, "/sys/class/drm");
}

static void on_queried(uv_work_t *work, int status)
{
    os_Resources *resources = work->data;
    (void)status;
    resources->nvidia = resources->queried;
    resources->is_querying = false;
    collect_gpus(resources);
}

static double free_gpu(os_Resources *resources, uv_loop_t *loop)
{
    bool is_due = uv_now(loop) >= resources->next_query_ms && access("/dev/nvidiactl", F_OK) == 0;
    if (!resources->is_querying && (is_due || resources->follows_gpus)) {
        resources->next_query_ms = uv_now(loop) + NVIDIA_INTERVAL_MS;
        resources->query.data = resources;
        resources->is_querying = !uv_queue_work(loop, &resources->query, query_nvidia, on_queried);
    }
    collect_gpus(resources);
    return resources->gpus.free_part;
}

/* ---- bandwidth ---- */

static double free_of_interface(os_Traffic *traffic, const char *directory, const char *name,
                                uint64_t elapsed_ms)
{
    static const char *const counters[] = {"statistics/rx_bytes", "statistics/tx_bytes"};
    double speed = read_attribute(directory, name, "speed"), least = 1;
    double capacity = (speed > 0 ? speed : ASSUMED_MBIT_PER_S) * 1000 / 8 * (double)elapsed_ms;
    for (int i = 0; i < 2; i++) {
        double bytes = read_attribute(directory, name, counters[i]);
        if (elapsed_ms && !strcmp(traffic->interface, name))
            least = fmin(least, fraction(capacity - (bytes - traffic->bytes[i]), capacity));
        traffic->bytes[i] = bytes;
    }
    snprintf(traffic->interface, sizeof traffic->interface, "%.15s", name);
    return least;
}

double os_free_bandwidth(os_Resources *resources, const char *directory, uint64_t now_ms)
{
    double least = 1;
    size_t count = 0;
    DIR *interfaces = opendir(directory);
    for (const struct dirent *one;
         interfaces && count < OS_MAX_METERED_INTERFACES && (one = readdir(interfaces));) {
        char device[PATH_MAX];
        snprintf(device, sizeof device, "%s/%s/device", directory, one->d_name);
        if (access(device, F_OK) == 0)
            least = fmin(least, free_of_interface(&resources->traffic[count++], directory,
                                                  one->d_name, now_ms - resources->traffic_ms));
    }
    if (interfaces)
        closedir(interfaces);
    resources->traffic_ms = now_ms;
    return least;
}

/* ---- this process ---- */

static uint64_t nanoseconds(uv_timeval_t time)
{
    return (uint64_t)time.tv_sec * 1000000000 + (uint64_t)time.tv_usec * 1000;
}

static void measure_process(os_Resources *resources, uint64_t now_ms)
{
    uv_rusage_t used;
    size_t resident;
    if (uv_getrusage(&used) || uv_resident_set_memory(&resident))
        return;
    const node_entropy_ProcessUsage before = resources->totals;
    const node_entropy_ProcessUsage now = {.interval_ms = now_ms,
                                           .cpu_ns = nanoseconds(used.ru_utime) +
                                                     nanoseconds(used.ru_stime),
                                           .waits = used.ru_nvcsw,
                                           .preemptions = used.ru_nivcsw,
                                           .minor_faults = used.ru_minflt,
                                           .major_faults = used.ru_majflt};
    resources->totals = now;
    if (before.interval_ms) /* the cost of starting is not typical */
        resources->process =
            (node_entropy_ProcessUsage){.interval_ms = now.interval_ms - before.interval_ms,
                                        .cpu_ns = now.cpu_ns - before.cpu_ns,
                                        .waits = now.waits - before.waits,
                                        .preemptions = now.preemptions - before.preemptions,
                                        .minor_faults = now.minor_faults - before.minor_faults,
                                        .major_faults = now.major_faults - before.major_faults};
    resources->process.resident_bytes = resident;
}

enr_core_ResourceGradient os_measure(os_Resources *resources, uv_loop_t *loop,
                                     const char *directory)
{
    enr_core_ResourceGradient gradient = {
        .gpu_available = free_gpu(resources, loop),
        .bandwidth_available = os_free_bandwidth(resources, "/sys/class/net", uv_now(loop))};
    double load, processors = (double)sysconf(_SC_NPROCESSORS_ONLN);
    struct statvfs disk;
    if (getloadavg(&load, 1) == 1)
        gradient.cpu_available = fraction(processors - load, processors);
    if (statvfs(directory, &disk) == 0)
        gradient.storage_available = fraction((double)disk.f_bavail, (double)disk.f_blocks);
    gradient.memory_available = free_memory();
    measure_process(resources, uv_now(loop));
    return gradient;
}

uint64_t os_usable_memory_bytes(void)
{
    uint64_t installed = uv_get_total_memory(), limit = uv_get_constrained_memory();
    return limit && limit < installed ? limit : installed;
}
