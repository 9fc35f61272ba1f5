/* What a program can find out about its machine. Nothing of the real machine may show, because it
   would differ from run to run. */
#include "enr/dev/shim/shim.h"

#include <dirent.h>
#include <fcntl.h>
#include <glob.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/random.h>

enum { TEXT_BYTES = 100 };

REPLACE(ssize_t, getrandom, void *buffer, size_t len, unsigned flags)
{
    if (!shim_task)
        return REAL(getrandom)(buffer, len, flags);
    for (size_t i = 0; i < len; i++)
        ((uint8_t *)buffer)[i] = (uint8_t)sim_draw(&shim_world->random);
    return (ssize_t)len;
}

REPLACE(int, getentropy, void *buffer, size_t len)
{
    return shim_getrandom(buffer, len, 0) < 0 ? -1 : 0;
}

/* AWS-LC, the TLS library, and Rust's getrandom crate bypass the C library's wrapper. */
REPLACE(long, syscall, long number, long a, long b, long c, long d, long e, long f)
{
    return shim_task && number == SYS_getrandom ? shim_getrandom((void *)a, (size_t)b, 0)
                                                : REAL(syscall)(number, a, b, c, d, e, f);
}

REPLACE(long, sysconf, int name)
{
    return shim_task && name == _SC_NPROCESSORS_ONLN ? KERNEL_PROCESSORS : REAL(sysconf)(name);
}

REPLACE(int, getloadavg, double *loads, int count)
{
    for (int i = 0; i < count; i++)
        loads[i] = 0;
    return count;
}

/* The daemon only runs nvidia-smi this way. */
REPLACE(FILE *, popen, void)
{
    errno = ENOSYS;
    return NULL;
}

/* The filter of the Spirits' worker would forbid the shim's own system calls. */
REPLACE(int, prctl, int option, unsigned long a, unsigned long b, unsigned long c, unsigned long d)
{
    return option == PR_SET_SECCOMP ? 0 : REAL(prctl)(option, a, b, c, d);
}

/* gcc's AddressSanitizer is a shared library, and would refuse to be loaded after the shim. */
REPLACE(const char *, __asan_default_options, void)
{
    return "verify_asan_link_order=0";
}

/* ---- /proc and /sys ---- */

static bool starts_with(const char *text, const char *prefix)
{
    return !strncmp(text, prefix, strlen(prefix));
}

/* Whether a file describes the hardware or the load. Sets errno if so. */
static bool is_hidden(const char *path)
{
    bool is_usage = starts_with(path, "/proc/") && starts_with(strrchr(path, '/'), "/stat");
    if (!shim_task || !(is_usage || starts_with(path, "/sys/")))
        return false;
    errno = ENOENT;
    return true;
}

/* Returns a descriptor of the machine's own version of a file, or -1 if there is none. */
static int open_substitute(const char *path)
{
    char text[TEXT_BYTES];
    if (shim_task && !strcmp(path, "/proc/meminfo"))
        snprintf(text, sizeof text, "MemTotal: %d kB\nMemAvailable: %d kB\n",
                 KERNEL_MEMORY_MB << 10, KERNEL_MEMORY_MB << 9);
    else if (shim_task && !strcmp(path, "/proc/sys/kernel/random/boot_id"))
        snprintf(text, sizeof text, "%" PRIu32 "-%" PRIu64 "\n", shim_task->machine,
                 shim_machine()->boots);
    else
        return -1;
    int fd = memfd_create("substitute", MFD_CLOEXEC);
    REAL(pwrite)(fd, text, strlen(text), 0);
    return fd;
}

REPLACE(int, open, const char *path, int flags, ...)
{
    va_list args;
    va_start(args, flags);
    mode_t mode = flags & O_CREAT || (flags & O_TMPFILE) == O_TMPFILE ? va_arg(args, mode_t) : 0;
    va_end(args);
    int fd = open_substitute(path);
    return fd >= 0 || is_hidden(path) ? fd : REAL(open)(path, flags, mode);
}
ALIAS(open64, open);
ALIAS(__open_2, open);
ALIAS(__open64_2, open);

REPLACE(FILE *, fopen, const char *path, const char *mode)
{
    int fd = open_substitute(path);
    return fd >= 0 ? fdopen(fd, mode) : is_hidden(path) ? NULL : REAL(fopen)(path, mode);
}
ALIAS(fopen64, fopen);

REPLACE(DIR *, opendir, const char *path)
{
    return is_hidden(path) ? NULL : REAL(opendir)(path);
}

REPLACE(int, glob, const char *pattern, int flags, int (*on_error)(const char *, int),
        glob_t *found)
{
    if (!is_hidden(pattern))
        return REAL(glob)(pattern, flags, on_error, found);
    *found = (glob_t){0};
    return GLOB_NOMATCH;
}
