/* The functions that Debian 12's wasi-libc lacks; see include/missing.h. */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

/* The files in the page's memory have no permissions. */
unsigned umask(unsigned mask)
{
    return 0;
}

int fchmod(int fd, unsigned mode)
{
    return 0;
}

/* No other process exists, so the template itself is a unique name. */
int mkstemp(char *path)
{
    return open(path, O_RDWR | O_CREAT | O_EXCL);
}

/* The working directory is the root and there are no symbolic links, so this only removes "." and
   "..". As in POSIX, the result is allocated if `real` is NULL. */
char *realpath(const char *path, char *real)
{
    struct stat status;
    if (strlen(path) + 2 > PATH_MAX) {
        errno = ENAMETOOLONG;
        return NULL;
    }
    if (stat(path, &status) != 0 || (!real && !(real = malloc(PATH_MAX))))
        return NULL;
    size_t len = 0;
    for (size_t n; *path; path += n + (path[n] == '/')) {
        n = strcspn(path, "/");
        if (n == 2 && memcmp(path, "..", 2) == 0) {
            while (len && real[--len] != '/')
                ;
        } else if (n > 1 || (n == 1 && *path != '.')) {
            real[len++] = '/';
            memcpy(real + len, path, n);
            len += n;
        }
    }
    if (!len)
        real[len++] = '/';
    real[len] = '\0';
    return real;
}

/* Debian compiles the 128-bit division of compiler-rt with a stack protector. */
const unsigned long __stack_chk_guard = 0;

_Noreturn void __stack_chk_fail(void)
{
    abort();
}
