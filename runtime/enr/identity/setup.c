#include "enr/identity/setup.h"

#include "enr/config/config.h"
#include "enr/node/node.h"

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

enum { TOKEN = NODE_INVITATION + NODE_NAME / 2 };

static const char template[] =
    "# What a node of the network is told. All other keys have a default; they are in\n"
    "# docs/enr/how-to/operations.md, and a wrong one is refused with its line.\n"
    "\n"
    "[node]\n"
    "# The key is the node's name and its purse. Keep it secret, and keep a copy.\n"
    "key_file = \"node.key\"\n"
    "role = \"Leaf\"\n"
    "# Each region has its own books. Nodes that are near each other belong to the same region.\n"
    "region = %" PRIu64 "\n"
    "# Programs of this machine talk to the node here, and this is the address of its page.\n"
    "http_address = \"%s\"\n"
    "# How many megabytes books.sqlite may take. It forgets the oldest orders.\n"
    "history_mb = 500\n"
    "\n"
    "[gossip]\n"
    "# Other nodes reach this one here, by UDP and TCP.\n"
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
    if (mkdir(directory, 0700) != 0 && errno != EEXIST)
        return failed(directory);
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
    uint8_t token[TOKEN], hash[16];
    char name[2 * sizeof hash + 1], path[NODE_PATH], until[32];
    randombytes_buf(token, NODE_INVITATION);
    crypto_generichash(hash, sizeof hash, token, NODE_INVITATION, NULL, 0);
    node_from_hex(me->name, NODE_NAME, token + NODE_INVITATION, NODE_NAME / 2);
    sodium_bin2hex(name, sizeof name, hash, sizeof hash);
    snprintf(path, sizeof path, "%s/invitations/%s", directory, name);
    int len = snprintf(until, sizeof until, "%" PRIu64 "\n", (uint64_t)time(NULL) + seconds);
    if (!node_write_file(path, until, (size_t)len, 0600))
        return NULL;
    char *text = node_alloc(2 * TOKEN + 1, 1);
    return sodium_bin2hex(text, 2 * TOKEN + 1, token, TOKEN);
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

/* ---- joining ---- */

typedef struct Joining {
    const char *directory;
    const node_Identity *me;
    uint8_t token[TOKEN];
    uv_loop_t loop;
    node_Listener listener;
    bool founding, joined, told;
    uint64_t region;
} Joining;

static bool on_ready(void *user, node_Stream *stream)
{
    const Joining *joining = user;
    char name[NODE_NAME + 1];
    uint8_t message[1 + NODE_INVITATION + 8] = {NODE_JOIN}, inviting[NODE_NAME / 2];
    node_name(node_stream_peer_key(stream), name);
    node_from_hex(name, NODE_NAME, inviting, sizeof inviting);
    if (memcmp(inviting, joining->token + NODE_INVITATION, sizeof inviting) != 0) {
        fputs("enr: the node at this address is not the one that made the token\n", stderr);
        ((Joining *)user)->told = true;
        return false;
    }
    node_stream_set_member(stream);
    memcpy(message + 1, joining->token, NODE_INVITATION);
    node_store_le(message + 1 + NODE_INVITATION, joining->region, 8);
    return node_stream_send(stream, message, sizeof message - (joining->founding ? 0 : 8));
}

static bool write_admission(const Joining *joining, const node_Stream *stream, const uint8_t *data,
                            size_t len)
{
    uint8_t admission[NODE_KEY + NODE_SIGNATURE];
    char path[NODE_PATH];
    node_Network network;
    node_Bytes text = {0};
    unsigned line;
    if (len <= NODE_SIGNATURE)
        return false;
    node_bytes_append(&text, data + NODE_SIGNATURE, len - NODE_SIGNATURE);
    node_bytes_append(&text, "", 1);
    bool good = node_read_network((char *)text.data, &network, &line) &&
                node_write_founding(joining->directory, &network, joining->founding);
    memcpy(admission, node_stream_peer_key(stream), NODE_KEY);
    memcpy(admission + NODE_KEY, data, NODE_SIGNATURE);
    snprintf(path, sizeof path, "%s/admission", joining->directory);
    good = good && (node_write_file(path, admission, sizeof admission, 0600) || failed(path));
    node_bytes_free(&text);
    free(network.founders);
    return good;
}

static void on_message(void *user, node_Stream *stream, const uint8_t *data, size_t len)
{
    Joining *joining = user;
    if (len && data[0] == NODE_REFUSED) {
        fprintf(stderr, "enr: %.*s\n", (int)(len - 1), data + 1);
        joining->told = true;
    }
    if (len && data[0] == NODE_WELCOME)
        joining->joined = write_admission(joining, stream, data + 1, len - 1);
    if (len && (data[0] == NODE_REFUSED || data[0] == NODE_WELCOME))
        node_stream_close(stream);
}

static void on_closed(void *user, node_Stream *stream)
{
    (void)user;
    (void)stream;
}

bool node_join(const char *directory, const node_Identity *me, const char *address,
               const char *token, bool founding, uint64_t region)
{
    Joining joining = {.directory = directory, .me = me, .founding = founding, .region = region};
    struct sockaddr_in6 where;
    if (!node_read_address(address, &where) ||
        !node_from_hex(token, strlen(token), joining.token, TOKEN)) {
        fputs("enr: 'enr join ADDRESS TOKEN' wants both as 'enr invite' prints them\n", stderr);
        return false;
    }
    if (uv_loop_init(&joining.loop) < 0)
        return false;
    joining.listener = (node_Listener){
        &joining, &joining.loop, me, on_ready, on_message, on_closed, 0, NULL, NULL};
    node_stream_connect(&joining.listener, &where);
    uv_run(&joining.loop, UV_RUN_DEFAULT);
    uv_loop_close(&joining.loop);
    if (!joining.joined && !joining.told)
        fprintf(stderr, "enr: no node answers at %s, or one with another version of enr\n",
                address);
    return joining.joined;
}
