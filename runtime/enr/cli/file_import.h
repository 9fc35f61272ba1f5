/* The state of enr_add_file, which the files for the kinds of source share.

   The command reads the source, not the node. So the node needs neither the user's tokens nor
   access to the user's files, and never opens a path or a URL that a request names. */
#ifndef ENR_CLI_FILE_IMPORT_H
#define ENR_CLI_FILE_IMPORT_H

#include "enr/cli/cli.h"
#include "enr/cli/file.h"
#include "enr/cli/progress.h"
#include "enr/files/store.h"

typedef struct enr_Import {
    enr_Request *request;
    Arena *arena;
    const char *source, *name;
    const char *public_source; /* for messages and the logs; see enr_public_source */
    blobs_Name expected;       /* the hash that the source promises, or "" */
    blobs_Name id;             /* names the incoming file */
    int incoming;              /* its locked descriptor, or -1 */
} enr_Import;

/* The functions report their errors, and return the exit status. */

/* file.c: waits until the node has room for `size` more bytes. */
int enr_make_room(enr_Import *import, uint64_t size);
/* file.c: reports a failed write to the incoming file. */
int enr_fail_write(const enr_Import *import, int error);
/* file.c: copies `size` bytes to the start of another file. Returns 0 or an errno value. */
int enr_copy_file(int from, int to, uint64_t size, bool is_quiet);

/* file_ollama.c: finds the weights of a model in Ollama's store, and sets `expected`. */
int enr_find_in_ollama(enr_Import *import, const char *model, const char **path);

/* file_url.c: completes the incoming file from a URL or from Hugging Face. May set `expected`.
   After a failure, *can_resume tells whether the incoming file is worth keeping. */
int enr_download(enr_Import *import, bool *can_resume);

#endif
