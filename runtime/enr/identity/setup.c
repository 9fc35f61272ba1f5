#include "enr/identity/setup.h"

#include "enr/common/private.h"
#include "enr/config/config.h"

#include <arpa/inet.h>
#include <errno.h>
#include <ifaddrs.h>
#include <inttypes.h>
#include <net/if.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>

static const char template[] =
    "# The configuration of an enr node. All other settings have defaults, which are listed in\n"
    "# docs/enr/reference/settings.md.\n"
    "\n"
    "[node]\n"
    "# The key is the node's identity and owns its wallet. Keep it secret and back it up.\n"
    "key_file = \"node.key\"\n"
    "role = \"Leaf\"\n"
    "# Each region has its own ledger. Put nodes that are close together in the same region.\n"
    "region = %" PRIu64 "\n"
    "# The address of the status page and the metrics. It must be a loopback address.\n"
    "http_address = \"%s\"\n"
    "# The maximum size of ledger.sqlite in megabytes. The oldest requests are deleted first.\n"
    "history_mb = 500\n"
    "\n"
    "[gossip]\n"
    "# The UDP and TCP address for traffic from other nodes.\n"
    "listen_address = \"%s\"\n";

static bool failed(const char *path)
{
    fprintf(stderr, "enr: %s: %s\n", path, strerror(errno));
    return false;
}

bool node_write_directory(const char *directory, const char *address, const char *http,
                          uint64_t region, node_Identity *identity)
{
    char path[NODE_PATH], text[2000];
    struct stat info;
    if (!node_make_private_directory(directory))
        return false;
    snprintf(path, sizeof path, "%s/enr.toml", directory);
    if (stat(path, &info) == 0) {
        errno = EEXIST;
        return failed(path);
    }
    int len = snprintf(text, sizeof text, template, region, http, address);
    if (!node_write_file(path, text, (size_t)len, 0644))
        return failed(path);
    snprintf(path, sizeof path, "%s/node.key", directory);
    if (!node_new_key(path, identity))
        return failed(path);
    snprintf(path, sizeof path, "%s/invitations", directory);
    return mkdir(path, 0700) == 0 || errno == EEXIST || failed(path);
}

bool node_write_founding(const char *directory, const node_Network *network, bool founding)
{
    char path[NODE_PATH];
    node_Bytes text = {0};
    node_write_network(network, &text);
    snprintf(path, sizeof path, "%s/network", directory);
    bool good = node_write_file(path, text.data, text.len, 0644);
    node_bytes_free(&text);
    snprintf(path, sizeof path, "%s/founding", directory);
    return (good && (!founding || node_write_file(path, "", 0, 0600))) || failed(path);
}

char *node_invite(const char *directory, const node_Identity *me, uint64_t seconds)
{
    uint8_t token[NODE_TOKEN_BYTES], hash[16];
    char name[2 * sizeof hash + 1], path[NODE_PATH], until[32];
    randombytes_buf(token, NODE_INVITATION);
    crypto_generichash(hash, sizeof hash, token, NODE_INVITATION, NULL, 0);
    node_from_hex(me->id, NODE_ID, token + NODE_INVITATION, NODE_ID / 2);
    sodium_bin2hex(name, sizeof name, hash, sizeof hash);
    snprintf(path, sizeof path, "%s/invitations/%s", directory, name);
    int len = snprintf(until, sizeof until, "%" PRIu64 "\n", (uint64_t)time(NULL) + seconds);
    if (!node_write_file(path, until, (size_t)len, 0600))
        return NULL;
    char *text = node_alloc(2 * NODE_TOKEN_BYTES + 1, 1);
    return sodium_bin2hex(text, 2 * NODE_TOKEN_BYTES + 1, token, NODE_TOKEN_BYTES);
}

void node_own_host(char host[80])
{
    struct ifaddrs *all = NULL;
    strcpy(host, "127.0.0.1");
    if (getifaddrs(&all) != 0)
        return;
    for (const struct ifaddrs *one = all; one; one = one->ifa_next)
        if (one->ifa_addr && one->ifa_addr->sa_family == AF_INET &&
            !(one->ifa_flags & IFF_LOOPBACK)) {
            const struct sockaddr_in *address = (const void *)one->ifa_addr;
            inet_ntop(AF_INET, &address->sin_addr, host, 80);
            break;
        }
    freeifaddrs(all);
}
