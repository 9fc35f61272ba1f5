#include "driver/linker.h"

#include <errno.h>
#include <spawn.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/wait.h>

extern char **environ;

/* Returns the exit code of a program, or -1 if it cannot be run. */
static int run(char *const *argv)
{
    pid_t child;
    int status;
    if (posix_spawnp(&child, argv[0], NULL, NULL, argv, environ) != 0)
        return -1;
    while (waitpid(child, &status, 0) < 0)
        if (errno != EINTR)
            return -1;
    return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

bool link_shared(const char *object, const char *library, bool *missing)
{
    static const char *const linkers[] = {"ld.lld", "ld"}; /* lld can link for any target */
    int code = -1;
    for (size_t i = 0; i < sizeof linkers / sizeof *linkers && code < 0; i++) {
        const char *const argv[] = {linkers[i], "-shared", "-o", library, object, NULL};
        code = run((char *const *)(uintptr_t)argv); /* run() does not modify argv */
    }
    *missing = code < 0;
    return code == 0;
}
