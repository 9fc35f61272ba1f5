/* enr gateway */
#include "enr/cli/cli.h"
#include "enr/cli/node_commands.h"
#include "enr/gateway/gateway.h"

#include <getopt.h>

static const char usage[] =
    "usage: enr gateway [--config FILE]\n"
    "\n"
    "Answers the requests of OpenAI's clients with the language models of many machines, until\n"
    "it gets SIGTERM or SIGINT. The part [gateway] of the configuration names the machines.\n"
    "\n"
    "options:\n"
    "  -c, --config FILE   enr.toml ($ENR_CONFIG, or ~/.enr/enr.toml)\n"
    "  -h, --help          print this\n"
    "\n"
    "The manual is docs/enr/how-to/gateway.md.\n";

int cmd_gateway(int argc, char **argv)
{
    char path[NODE_PATH];
    int words = enr_read_config_option(argc, argv, usage, path, NULL);
    if (words > 0)
        return enr_error("'%s' is no option; 'enr gateway --help' lists them", argv[optind]);
    return words ? (words == -1 ? ENR_EXIT_OK : ENR_EXIT_ERROR) : gateway_run(path, enr_load_rule);
}
