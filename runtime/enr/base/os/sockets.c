#include "enr/base/os/sockets.h"

#include "enr/base/os/system.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/resource.h>

bool os_short_socket_path(int directory, const char *name, char *path, size_t size)
{
    if (!os_path_of_descriptor(directory, path, size))
        return false;
    size_t len = strlen(path);
    errno = ENAMETOOLONG;
    return (size_t)snprintf(path + len, size - len, "/%s", name) < size - len;
}

unsigned os_raise_descriptor_limit(unsigned wanted)
{
    struct rlimit files;
    if (getrlimit(RLIMIT_NOFILE, &files) != 0)
        return 0;
    rlim_t usable = files.rlim_max < wanted ? files.rlim_max : wanted;
    if (files.rlim_cur < usable &&
        setrlimit(RLIMIT_NOFILE, &(struct rlimit){usable, files.rlim_max}) != 0)
        usable = files.rlim_cur;
    return (unsigned)usable;
}
