#include "enr/identity/invitations.h"

#include "enr/config/config.h"

#include <dirent.h>
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

enum { INVITATION_TTL_S = 3600, MAX_FILE_BYTES = 100 };

static void path_of(const char *directory, dol_String secret, char path[NODE_PATH])
{
    uint8_t hash[16];
    char name[2 * sizeof hash + 1];
    crypto_generichash(hash, sizeof hash, (const uint8_t *)secret.data, secret.len, NULL, 0);
    sodium_bin2hex(name, sizeof name, hash, sizeof hash);
    snprintf(path, NODE_PATH, "%s/invitations/%s", directory, name);
}

char *node_invite(const char *directory, const node_Peers *peers, trust_actions_InvitationKind kind)
{
    node_Token token;
    char path[NODE_PATH], text[MAX_FILE_BYTES], key[NODE_ID + 1];
    snprintf(path, sizeof path, "%s/invitations", directory);
    if (mkdir(path, 0700) != 0 && errno != EEXIST)
        return NULL;
    randombytes_buf(token.secret, sizeof token.secret);
    node_id_of(&node_self(peers)->key, key);
    node_from_hex(key, NODE_ID, token.inviter_key, sizeof token.inviter_key);
    node_from_hex(peers->me->id, NODE_ID, token.inviter_id, sizeof token.inviter_id);
    memcpy(token.network, peers->network->id, NODE_NETWORK);
    char *hex = node_to_hex(&token, sizeof token);
    path_of(directory, (dol_String){hex, 2 * sizeof token.secret}, path);
    int len = snprintf(text, sizeof text, "%" PRIu64 " %u\n",
                       (uint64_t)time(NULL) + INVITATION_TTL_S, (unsigned)kind);
    if (node_write_file(path, text, (size_t)len, 0600))
        return hex;
    free(hex);
    return NULL;
}

const char *node_find_invitation(const char *directory, dol_String secret,
                                 trust_actions_InvitationKind *kind)
{
    char path[NODE_PATH];
    node_Bytes text;
    uint64_t until;
    unsigned number;
    path_of(directory, secret, path);
    if (!node_read_file(path, MAX_FILE_BYTES, &text))
        return errno == EACCES ? "the node cannot read the invitation; run 'enr invite' as the "
                                 "user that runs the node"
                               : "the token is invalid or was used already";
    bool good = sscanf((char *)text.data, "%" SCNu64 " %u", &until, &number) == 2 &&
                number < trust_actions_InvitationKind_case_count && until >= (uint64_t)time(NULL);
    node_bytes_free(&text);
    if (!good) {
        unlink(path);
        return "the token has expired; create another with 'enr invite'";
    }
    *kind = (trust_actions_InvitationKind)number;
    return NULL;
}

bool node_use_invitation(const char *directory, dol_String secret)
{
    char path[NODE_PATH];
    path_of(directory, secret, path);
    return unlink(path) == 0 && node_sync_directory(path);
}

void node_delete_invitations(const char *directory)
{
    char path[NODE_PATH];
    snprintf(path, sizeof path, "%s/invitations", directory);
    DIR *listing = opendir(path);
    if (!listing)
        return;
    for (const struct dirent *file; (file = readdir(listing));)
        if (file->d_name[0] != '.')
            unlinkat(dirfd(listing), file->d_name, 0);
    closedir(listing);
}
