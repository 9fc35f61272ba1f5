/* Replaces the parts of dolc that need threads, processes or mmap. */
#include "driver/driver.h"
#include "util/pages.h"
#include "util/process.h"
#include "util/stack.h"

#include <stdlib.h>

bool stack_is_large(void)
{
    return false;
}

void on_large_stack(void (*run)(void *user), void *user)
{
    run(user);
}

void *pages_map(size_t *size)
{
    return calloc(1, *size);
}

void pages_unmap(void *p, size_t size)
{
    free(p);
}

ProcessEnd process_run(char *const argv[], const Out *text, Out *answer, int idle_timeout_ms)
{
    return PROCESS_MISSING;
}

ProcessEnd process_call(char *const argv[])
{
    return PROCESS_MISSING;
}

bool process_begin(void)
{
    return true;
}

void process_limit_time(unsigned seconds)
{
}

uint32_t process_cores(void)
{
    return 1;
}

uint64_t process_memory(void)
{
    return UINT64_C(1) << 30;
}

bool process_fork(ProcessWorker *w, void (*run)(void *user, Out *answer), void *user)
{
    return false;
}

bool process_join(const ProcessWorker *workers, uint32_t count, uint32_t *which, Out *answer)
{
    return false;
}

int cmd_LSP(Driver *d)
{
    return driver_error(d, "the language server is not available in the playground");
}
