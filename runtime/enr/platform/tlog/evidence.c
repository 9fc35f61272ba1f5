/* Evidence of a fork, which any node can verify without a copy of the log:

       key · smaller note · larger note · root · proof

   The proof shows that the larger checkpoint's tree has `root` at the size of the smaller
   checkpoint, which states another root. One piece of evidence is kept per author and key. */
#include "enr/base/os/files.h"
#include "enr/base/common/text.h"
#include "enr/platform/tlog/inner.h"
#include "enr/platform/tlog/wire.h"

#include <stdio.h>
#include <stdlib.h>

enum { MAX_EVIDENCE_BYTES = 4 * TLOG_MAX_NOTE_BYTES };

static bool verify(const tlog_Store *store, const uint8_t *data, size_t len,
                   tlog_Evidence *evidence)
{
    tlog_Reader reader = {data, len, false};
    tlog_Checkpoint small, large;
    tlog_Hash root;
    tlog_Proof proof;
    tlog_get_bytes(&reader, &evidence->key, sizeof evidence->key);
    tlog_Reader first = tlog_get_block(&reader), second = tlog_get_block(&reader);
    tlog_get_bytes(&reader, &root, sizeof root);
    tlog_get_proof(&reader, &proof);
    if (!tlog_is_complete(&reader) ||
        !tlog_open_note(first.data, first.len, &evidence->key, NULL, &small) ||
        !tlog_open_note(second.data, second.len, &evidence->key, NULL, &large))
        return false;
    evidence->name = small.name;
    return !tlog_name_compare(&small.name, &large.name) &&
           !memcmp(small.network, store->options.network, TLOG_NETWORK_BYTES) &&
           !memcmp(large.network, store->options.network, TLOG_NETWORK_BYTES) &&
           !tlog_hash_equal(root, small.root) &&
           tlog_is_consistent(small.size, root, large.size, large.root, &proof);
}

/* Adds verified evidence to the list. Returns false if its author and key are already listed. */
static bool insert(tlog_Store *store, const tlog_Evidence *evidence, const uint8_t *data,
                   size_t len)
{
    tlog_Evidence **at = &store->evidence;
    for (; *at && strcmp((*at)->name.author, evidence->name.author) <= 0; at = &(*at)->next)
        if (!strcmp((*at)->name.author, evidence->name.author) &&
            !memcmp(&(*at)->key, &evidence->key, sizeof evidence->key))
            return false;
    tlog_Evidence *added = node_alloc(1, sizeof *added);
    *added = *evidence;
    node_bytes_append(&added->encoded, data, len);
    added->next = *at;
    *at = added;
    return true;
}

bool tlog_load_evidence(tlog_Store *store)
{
    char directory[TLOG_PATH_BYTES], path[TLOG_PATH_BYTES];
    node_Bytes names, file;
    bool ok = tlog_list(tlog_path(directory, store->directory, "evidence"), &names) ||
              tlog_fail_io(store, "list", directory);
    TLOG_EACH_NAME(name, names)
    {
        tlog_Evidence evidence = {0};
        if (os_read_file(tlog_path(path, directory, name), MAX_EVIDENCE_BYTES, &file) &&
            verify(store, file.data, file.len, &evidence)) {
            insert(store, &evidence, file.data, file.len);
        } else {
            node_appendf(&store->damaged, "evidence/%.255s", name);
            node_bytes_append(&store->damaged, "", 1);
        }
        node_bytes_free(&file);
    }
    node_bytes_free(&names);
    return ok;
}

bool tlog_add_evidence(tlog_Store *store, const uint8_t *data, size_t len)
{
    char label[TLOG_LABEL_BYTES], directory[TLOG_PATH_BYTES], path[TLOG_PATH_BYTES];
    tlog_Evidence evidence = {0};
    if (!verify(store, data, len, &evidence))
        return false;
    if (tlog_limit_of(store, &evidence.name, &evidence.key).size != TLOG_UNLIMITED ||
        !insert(store, &evidence, data, len))
        return true;
    /* If the write fails, a peer sends the evidence again after the next start. */
    tlog_label(&evidence.name, label);
    tlog_write(tlog_path(path, tlog_path(directory, store->directory, "evidence"), label), data,
               len, true);
    tlog_refresh(store);
    return true;
}

void tlog_expose(tlog_Store *store, tlog_Log *log, const uint8_t *note, size_t len, uint64_t size)
{
    node_Bytes encoded = {0};
    tlog_Proof proof;
    tlog_Hash root = tlog_tree_root(&log->tree, size);
    tlog_prove_consistency(&log->tree, size, log->checkpoint.size, &proof);
    node_bytes_append(&encoded, &log->key, sizeof log->key);
    tlog_put_block(&encoded, note, len);
    tlog_put_block(&encoded, log->note.data, log->note.len);
    node_bytes_append(&encoded, &root, sizeof root);
    tlog_put_proof(&encoded, &proof);
    tlog_add_evidence(store, encoded.data, encoded.len);
    node_bytes_free(&encoded);
}

bool tlog_is_exposed(const tlog_Store *store, const char *author)
{
    for (const tlog_Evidence *evidence = store->evidence; evidence; evidence = evidence->next)
        if (evidence->is_active && !strcmp(evidence->name.author, author))
            return true;
    return false;
}

bool tlog_has_forked(const tlog_Store *store, const char *author, const node_PublicKey *key)
{
    for (const tlog_Evidence *evidence = store->evidence; evidence; evidence = evidence->next)
        if (!strcmp(evidence->name.author, author) && !memcmp(&evidence->key, key, sizeof *key))
            return true;
    return false;
}

bool tlog_is_frozen(const tlog_Store *store, const tlog_Name *name)
{
    for (const tlog_Evidence *evidence = store->evidence; evidence; evidence = evidence->next) {
        if (!evidence->is_active || strcmp(evidence->name.author, name->author) != 0)
            continue;
        const tlog_Log *forked = tlog_find(store, &evidence->name), *log = tlog_find(store, name);
        if ((forked && forked->checkpoint.size) || (log && log->checkpoint.size))
            return true;
    }
    return false;
}
