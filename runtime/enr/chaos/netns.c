/* The machines of enr chaos --real, which are network namespaces. Each has a switch of its own, and
   wirefilter connects that with a common one. So every line can be slow, full or damaged. */
#include "enr/cli/cli.h"
#include "enr/chaos/real.h"

#include <fcntl.h>
#include <stdarg.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

static bool build(const char *directory, uint32_t i)
{
    int id = getpid();
    return real_run("ip netns add enr%d-%u && ip netns exec enr%d-%u vde_switch -s %s/switch%u -t "
                    "eth0 -d -p %s/switch%u.pid </dev/null >/dev/null && wirefilter -v "
                    "%s/switch%u:%s/switch0 -M %s/wire%u --daemon --pidfile %s/wire%u.pid && ip "
                    "netns exec enr%d-%u sh -c 'ip address add 10.77.0.%u/24 dev eth0; ip link set "
                    "eth0 up; ip link set lo up; nft add table inet chaos'",
                    id, i, id, i, directory, i, directory, i, directory, i, directory, directory, i,
                    directory, i, id, i, i);
}

bool real_build_machines(Real *real)
{
    const char *directory = real->up.directory;
    bool good = real_run("vde_switch -s %s/switch0 -d -p %s/switch0.pid </dev/null >/dev/null",
                         directory, directory);
    for (uint32_t i = 1; good && i <= real->up.count; i++) {
        char path[60];
        good = build(directory, i);
        snprintf(path, sizeof path, "/run/netns/enr%d-%u", getpid(), i);
        real->machines[i - 1].space = good ? open(path, O_RDONLY | O_CLOEXEC) : -1;
        good = real->machines[i - 1].space >= 0;
    }
    if (!good)
        enr_error("the machines cannot be made; this needs root, ip, nft, vde_switch and "
                  "wirefilter");
    return good;
}

void real_remove_machines(const Real *real)
{
    for (uint32_t i = 1; i <= real->up.count; i++) {
        if (real->machines[i - 1].space >= 0)
            close(real->machines[i - 1].space);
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
    snprintf(address.sun_path, sizeof address.sun_path, "%.80s/wire%u", real->up.directory,
             node + 1);
    int wire = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (connect(wire, (struct sockaddr *)&address, sizeof address) == 0) {
        va_start(args, format);
        vdprintf(wire, format, args);
        va_end(args);
        /* After its prompt, it answers "1000 Success" or another number. */
        while (len < sizeof text - 1 && (n = read(wire, text + len, sizeof text - 1 - len)) > 0) {
            len += (size_t)n;
            text[len] = 0;
            if (strstr(text, "$ 1"))
                break;
        }
    }
    text[len] = 0;
    close(wire);
    return strstr(text, "1000 Success") != NULL;
}
