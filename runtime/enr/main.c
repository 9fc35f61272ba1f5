/* The entry point of enr. cli/commands.def lists the commands. */
#include "enr/cli/cli.h"
#include "enr/cli/commands.h"

#include <errno.h>

int main(int argc, char **argv)
{
    int code = enr_dispatch(argc, argv);
    if (fflush(stdout) != 0 || ferror(stdout))
        return enr_error("cannot write the output: %s", strerror(errno));
    return code;
}
