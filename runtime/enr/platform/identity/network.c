#include "enr/platform/identity/network.h"

#include "enr/platform/config/config.h"
#include "enr/base/os/files.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { MAX_FILE_BYTES = 1 << 20 };

static const char header[] = "enr network 2\n", purpose[] = "enr: network",
                  founder_purpose[] = "enr: generation";

static void write_hex(node_Bytes *text, const char *name, const void *data, size_t size)
{
    char *hex = node_to_hex(data, size);
    node_bytes_append(text, name, strlen(name));
    node_bytes_append(text, hex, 2 * size);
    node_bytes_append(text, "\n", 1);
    free(hex);
}

static void write_generation(const node_Network *network, node_Bytes *text)
{
    char line[128];
    write_hex(text, "origin ", network->origin, sizeof network->origin);
    int len = snprintf(line, sizeof line, "generation %" PRIu64 "\nfounder-id %s\n",
                       network->recoveries + 1, network->founder_id);
    node_bytes_append(text, line, (size_t)len);
    for (size_t i = 0; i < network->successor_count; i++) {
        const node_Successor *node = &network->successors[i];
        len = snprintf(line, sizeof line, "successor %s %s %" PRIu64 "\n", node->id, node->key,
                       node->credits);
        node_bytes_append(text, line, (size_t)len);
    }
}

static void write_sizes(const node_RegionSizes *sizes, node_Bytes *text)
{
    char line[64];
    int len = snprintf(line, sizeof line, "sizes %" PRIu32 " %" PRIu32 " %" PRIu32 "\n",
                       sizes->min_leaves, sizes->max_leaves, sizes->merge_delay_s);
    if (sizes->max_leaves)
        node_bytes_append(text, line, (size_t)len);
}

static void write_signed_part(const node_Network *network, node_Bytes *text)
{
    char lines[300];
    int len = snprintf(lines, sizeof lines,
                       "%sname %s\nregion %" PRIu64 "\ncreated %" PRIu64 "\nbalance %" PRIu64
                       "\nreserve %" PRIu64 "\n",
                       header, network->founder_name, network->region, network->created_ms,
                       network->balance, network->reserve);
    node_bytes_append(text, lines, (size_t)len);
    write_sizes(&network->sizes, text);
    write_hex(text, "root ", &network->root, sizeof network->root);
    write_hex(text, "founder ", &network->founder, sizeof network->founder);
    if (network->recoveries)
        write_generation(network, text);
}

void node_write_network(const node_Network *network, node_Bytes *text)
{
    write_signed_part(network, text);
    if (network->recoveries)
        write_hex(text, "founder-signature ", network->founder_signature, NODE_HYBRID_SIGNATURE);
    write_hex(text, "signature ", network->signature, sizeof network->signature);
}

static void derive_fields(node_Network *network)
{
    node_Bytes text = {0};
    node_write_network(network, &text);
    crypto_generichash(network->id, sizeof network->id, text.data, text.len, NULL, 0);
    node_bytes_free(&text);
    if (!network->recoveries) {
        memcpy(network->origin, network->id, NODE_NETWORK);
        node_id_of(&network->founder, network->founder_id);
    }
}

void node_sign_network(node_Network *network, const node_Identity *root,
                       const node_Identity *founder)
{
    node_Bytes text = {0};
    network->root = root->key;
    write_signed_part(network, &text);
    node_sign_hybrid(root, purpose, text.data, text.len, network->signature);
    if (network->recoveries)
        node_sign_hybrid(founder, founder_purpose, text.data, text.len, network->founder_signature);
    node_bytes_free(&text);
    derive_fields(network);
}

/* Reads a line that consists of `name` and hexadecimal digits, and advances *text past it. */
static bool read_hex(const char **text, const char *name, void *data, size_t size)
{
    if (strncmp(*text, name, strlen(name)) != 0)
        return false;
    const char *hex = *text + strlen(name);
    size_t len = strcspn(hex, "\n");
    *text = hex + len + (hex[len] == '\n');
    return node_from_hex(hex, len, data, size);
}

/* Reads the lines that only a recovered network has, and advances *text past them. */
static bool read_generation(const char **text, node_Network *network)
{
    uint64_t generation = 0, left = network->balance;
    int len = 0;
    if (strncmp(*text, "origin ", 7) != 0)
        return true;
    if (!read_hex(text, "origin ", network->origin, sizeof network->origin))
        return false;
    sscanf(*text, "generation %" SCNu64 " founder-id %32[0-9a-f] %n", &generation,
           network->founder_id, &len);
    if (!len || generation < 2 || strlen(network->founder_id) != NODE_ID)
        return false;
    network->recoveries = generation - 1;
    for (*text += len; !strncmp(*text, "successor ", 10); *text += len) {
        if (network->successor_count == NODE_MAX_SUCCESSORS)
            return false;
        node_Successor *node = &network->successors[network->successor_count++];
        len = 0;
        sscanf(*text, "successor %32[0-9a-f] %32[0-9a-f] %" SCNu64 " %n", node->id, node->key,
               &node->credits, &len);
        if (!len || strlen(node->id) != NODE_ID || node->credits > left)
            return false;
        left -= node->credits;
    }
    return left == 0 &&
           read_hex(text, "founder-signature ", network->founder_signature, NODE_HYBRID_SIGNATURE);
}

const node_Successor *node_successor_of(const node_Network *network, const node_PublicKey *key)
{
    char fingerprint[NODE_ID + 1];
    node_id_of(key, fingerprint);
    for (size_t i = 0; i < network->successor_count; i++)
        if (!strcmp(network->successors[i].key, fingerprint))
            return &network->successors[i];
    return NULL;
}

bool node_certified_id(const node_Network *network, const char inviter[NODE_ID],
                       const node_PublicKey *key, char id[NODE_ID + 1])
{
    const node_Successor *successor = node_successor_of(network, key);
    if (successor)
        memcpy(id, successor->id, sizeof successor->id);
    else
        node_invitee_id(inviter, key, id);
    return successor != NULL;
}

/* Reads the optional line `sizes`, and advances *text past it. */
static void read_sizes(const char **text, node_RegionSizes *sizes)
{
    int len = 0;
    sscanf(*text, "sizes %" SCNu32 " %" SCNu32 " %" SCNu32 " %n", &sizes->min_leaves,
           &sizes->max_leaves, &sizes->merge_delay_s, &len);
    *text += len;
}

static const char *check_signatures(const node_Network *network)
{
    const char *error = NULL;
    node_Bytes part = {0};
    write_signed_part(network, &part);
    if (!node_signed_hybrid(&network->root, purpose, part.data, part.len, network->signature))
        error = "the root's signature is invalid";
    else if (network->recoveries &&
             !node_signed_hybrid(&network->founder, founder_purpose, part.data, part.len,
                                 network->founder_signature))
        error = "the founder's signature is invalid";
    node_bytes_free(&part);
    return error;
}

const char *node_read_network(const char *text, node_Network *network)
{
    const uint64_t max_credits = UINT64_C(4000000000000000000); /* as in specs/enr/core.dol */
    int len = 0;
    *network = (node_Network){0};
    if (strncmp(text, header, strlen(header)) != 0)
        return "not a network file of this version of enr";
    text += strlen(header);
    sscanf(text,
           "name %63[a-z0-9-] region %" SCNu64 " created %" SCNu64 " balance %" SCNu64
           " reserve %" SCNu64 " %n",
           network->founder_name, &network->region, &network->created_ms, &network->balance,
           &network->reserve, &len);
    text += len;
    read_sizes(&text, &network->sizes);
    if (!len || !read_hex(&text, "root ", &network->root, sizeof network->root) ||
        !read_hex(&text, "founder ", &network->founder, sizeof network->founder) ||
        !read_generation(&text, network) ||
        !read_hex(&text, "signature ", network->signature, sizeof network->signature) || *text)
        return "a line is missing or malformed";
    if (network->reserve > max_credits || network->balance > max_credits - network->reserve)
        return "the initial credits exceed the maximum supply";
    derive_fields(network);
    return check_signatures(network);
}

const char *node_load_network(const char *directory, node_Network *network)
{
    char path[NODE_PATH];
    node_Bytes text;
    snprintf(path, sizeof path, "%s/network", directory);
    if (!os_read_file(path, MAX_FILE_BYTES, &text))
        return strerror(errno);
    const char *error = node_read_network((char *)text.data, network);
    node_bytes_free(&text);
    return error;
}
