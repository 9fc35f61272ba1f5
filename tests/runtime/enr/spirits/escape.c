/* usage: escape CALL. Acts like a worker whose engine has been taken over. */
#include "enr/base/os/confine.h"

#include <fcntl.h>
#include <signal.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <unistd.h>

int main(int argc, char **argv)
{
    if (argc != 2 || !os_confine())
        return 2;
    if (!strcmp(argv[1], "open"))
        _exit(open("/dev/null", O_RDONLY) < 0);
    if (!strcmp(argv[1], "socket"))
        _exit(socket(AF_INET, SOCK_DGRAM, 0) < 0);
    if (!strcmp(argv[1], "kill"))
        _exit(kill(1, 0) < 0);
    if (!strcmp(argv[1], "exec"))
        _exit(execv("/bin/true", argv) < 0);
    int protection = strcmp(argv[1], "code") ? PROT_WRITE : PROT_EXEC;
    _exit(mmap(NULL, 4096, protection, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0) == MAP_FAILED);
}
