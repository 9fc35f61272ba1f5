/* The network's files, for other drivers. See docs/enr/design/fleet.md#files.

   The state is host_state_of(host, &files_driver). No function waits for
   the disk or the network, and none calls the core. */
#ifndef ENR_FILES_FILES_H
#define ENR_FILES_FILES_H

#include "enr/platform/blobs/store.h"
#include "enr/platform/config/config.h"
#include "enr/host/driver.h"

extern const host_Driver files_driver;

enum { FILES_ERROR_BYTES = 256 };

typedef struct files_Files files_Files;

typedef struct files_Info {
    blobs_Name hash;         /* the SHA-256 hash of the content */
    uint64_t size;           /* in bytes */
    uint64_t received_bytes; /* how much of it this node has */
    /* The read-only local copy, or "" until it is complete and verified. Only the node's user can
       open this path; pass a descriptor to a process of another user. */
    char path[NODE_PATH];
    char error[FILES_ERROR_BYTES]; /* why the download makes no progress, or "" */
} files_Info;

/* Looks a file up by its name or by "sha256:HEX". Returns false if the network has no such file. */
bool files_find(dol_Context *ctx, files_Files *files, const char *reference, files_Info *info);

bool files_find_hash(dol_Context *ctx, files_Files *files, dol_String hex, files_Info *info);
/* Returns how much the node may store. It is 0 during the first moments. */
uint64_t files_budget_bytes(const files_Files *files);

/* Replaces the set of files that the fleet needs on this node. The node fetches them, retries after
   every error, and keeps them for as long as they are in the set. The set is not stored, and may
   name files that the node does not know yet. The array is copied. */
void files_set_pins(files_Files *files, const blobs_Name *hashes, size_t count);
/* Whether a peer may not store the file with this SHA-256 hash. Must be called inside dol_call. */
bool files_is_kept_from(dol_Context *ctx, files_Files *files, dol_String hash,
                        const node_Peer *peer);

#endif
