/* usage: simulate SHIM SEED PROGRAM [ARGUMENT]...

   Runs a program as the first guest of the simulated kernel, and exits with its status. */
#include "enr/dev/kernel/kernel.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>

int main(int argc, char **argv)
{
    if (argc < 4)
        return 2;
    kernel_Run run = {.shim = argv[1], .seed = strtoull(argv[2], NULL, 10), .argv = argv + 3};
    if (!kernel_run(&run)) {
        fprintf(stderr, "simulate: %s\n", run.error);
        return 2;
    }
    printf("# schedule %016" PRIx64 "\n", run.hash);
    return WIFEXITED(run.status) ? WEXITSTATUS(run.status) : 2;
}
