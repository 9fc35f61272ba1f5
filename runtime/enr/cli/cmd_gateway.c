/* enr gateway: runs the model gateway without a node. */
#include "enr/cli/cli.h"
#include "enr/cli/node_commands.h"
#include "enr/gateway/gateway.h"

#include <getopt.h>

static const char usage[] =
    "usage: enr gateway [--config FILE]\n"
    "\n"
    "Runs the gateway without a node until it receives SIGTERM or SIGINT. It serves the model\n"
    "servers on this machine and the providers in the [gateway] section of the configuration.\n"
    "To use the models of other members too, run 'enr node' instead.\n"
    "\n"
    "options:\n"
    "  -c, --config FILE   configuration (default: $ENR_CONFIG or ~/.enr/enr.toml)\n"
    "  -h, --help          show this help\n";

int cmd_gateway(int argc, char **argv)
{
    char path[NODE_PATH];
    int arg_count = enr_read_config_option(argc, argv, usage, path, NULL);
    if (arg_count > 0)
        return enr_error("unexpected argument '%s'; see 'enr gateway --help'", argv[optind]);
    return arg_count ? (arg_count == -1 ? ENR_EXIT_OK : ENR_EXIT_ERROR) : gateway_run(path);
}
