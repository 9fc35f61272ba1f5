/* usage: simulate SHIM SEED PROGRAM [ARGUMENT]...
          simulate --layout

   The first form runs a program as the first guest of the simulated kernel, and exits with its
   status. The second prints the layout of the kernel's shared memory, for kernel.py. */
#include "enr/dev/kernel/kernel.h"

#include <inttypes.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>

#define FIELD(type, field)                                                \
    printf(#type " " #field " %zu %zu\n", offsetof(kernel_##type, field), \
           sizeof((kernel_##type *)0)->field)

/* A line has a struct, a field, its offset and its size. */
static int print_layout(void)
{
    FIELD(World, current);
    FIELD(World, task_count);
    FIELD(World, tasks[0]);
    FIELD(World, machines);
    FIELD(World, machines[0]);
    FIELD(Task, is_used);
    FIELD(Task, pid);
    FIELD(Task, machine);
    FIELD(Task, network);
    FIELD(Machine, faults);
    FIELD(Machine, ip);
    FIELD(Machine, disk);
    FIELD(Machine, directory_to_tear);
    FIELD(Machine, blocking_syncs);
    FIELD(Machine, booted_at);
    FIELD(Machine, suspended_us);
    FIELD(Faults, is_suspended);
    FIELD(Faults, clock_error_us);
    FIELD(Faults, is_unplugged);
    FIELD(Faults, drops_datagrams);
    FIELD(Faults, side);
    FIELD(Faults, is_mute);
    FIELD(Faults, incoming_bytes_per_s);
    FIELD(Faults, is_disk_full);
    FIELD(Faults, is_disk_broken);
    FIELD(Faults, sync_us);
    return 0;
}

int main(int argc, char **argv)
{
    if (argc == 2 && !strcmp(argv[1], "--layout"))
        return print_layout();
    if (argc < 4)
        return 2;
    kernel_Run run = {.shim = argv[1], .seed = strtoull(argv[2], NULL, 10), .argv = argv + 3};
    if (!kernel_run(&run)) {
        fprintf(stderr, "simulate: %s\n", run.error);
        return 2;
    }
    fprintf(stderr, "# schedule %016" PRIx64 "\n", run.hash);
    return WIFEXITED(run.status) ? WEXITSTATUS(run.status) : 2;
}
