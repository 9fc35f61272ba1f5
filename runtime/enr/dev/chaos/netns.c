/* The network of enr dev chaos --real. Each machine is a network namespace with its own VDE switch,
   connected to a central switch through wirefilter, which can delay, throttle or corrupt the
   link. */
#include "enr/cli/cli.h"
#include "enr/dev/chaos/real.h"

#include <fcntl.h>
#include <stdarg.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

static bool create_namespace(const char *directory, uint32_t i)
{
    int id = getpid();
    return real_run("ip netns add enr%d-%u && ip netns exec enr%d-%u vde_switch -s %s/switch%u -t "
                    "eth0 -d -p %s/switch%u.pid </dev/null >/dev/null && wirefilter -v "
                    "%s/switch%u:%s/switch0 -M %s/link%u --daemon --pidfile %s/link%u.pid && ip "
                    "netns exec enr%d-%u sh -c 'ip address add 10.77.0.%u/24 dev eth0; ip link set "
                    "eth0 up; ip link set lo up; nft add table inet chaos'",
                    id, i, id, i, directory, i, directory, i, directory, i, directory, directory, i,
                    directory, i, id, i, i);
}

bool real_build_machines(Real *real)
{
    const char *directory = real->up.directory;
    bool ok = real_run("vde_switch -s %s/switch0 -d -p %s/switch0.pid </dev/null >/dev/null",
                       directory, directory);
    for (uint32_t i = 1; ok && i <= real->up.count; i++) {
        char path[60];
        ok = create_namespace(directory, i);
        snprintf(path, sizeof path, "/run/netns/enr%d-%u", getpid(), i);
        real->machines[i - 1].netns = ok ? open(path, O_RDONLY | O_CLOEXEC) : -1;
        ok = real->machines[i - 1].netns >= 0;
    }
    if (!ok)
        enr_error("cannot create the network namespaces; --real needs root, ip, nft, "
                  "vde_switch and wirefilter");
    return ok;
}

void real_remove_machines(const Real *real)
{
    for (uint32_t i = 1; i <= real->up.count; i++) {
        if (real->machines[i - 1].netns >= 0)
            close(real->machines[i - 1].netns);
        real_run("umount %s 2>/dev/null", real->up.nodes[i - 1].directory);
        real_run("ip netns del enr%d-%u 2>/dev/null", getpid(), i);
    }
    real_run("cat %s/*.pid 2>/dev/null | xargs -r kill", real->up.directory);
}

bool real_set_link(const Real *real, uint32_t node, const char *format, ...)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    char text[1000];
    size_t len = 0;
    ssize_t n = 0;
    va_list args;
    snprintf(address.sun_path, sizeof address.sun_path, "%.80s/link%u", real->up.directory,
             node + 1);
    int control = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (connect(control, (struct sockaddr *)&address, sizeof address) == 0) {
        va_start(args, format);
        vdprintf(control, format, args);
        va_end(args);
        /* wirefilter prints a prompt, then a status line such as "1000 Success". */
        while (len < sizeof text - 1 &&
               (n = read(control, text + len, sizeof text - 1 - len)) > 0) {
            len += (size_t)n;
            text[len] = 0;
            if (strstr(text, "$ 1"))
                break;
        }
    }
    text[len] = 0;
    close(control);
    return strstr(text, "1000 Success") != NULL;
}
