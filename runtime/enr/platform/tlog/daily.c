#include "enr/platform/tlog/daily.h"

#include "enr/base/common/text.h"
#include "enr/base/os/files.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

enum { DATE_BYTES = 16, MAX_FILE_BYTES = 256 << 20 };

struct tlog_DailyRoot {
    node_Bytes checkpoints, text;
    uint8_t seed[CRYPTO_SLHDSA_SEED], key[CRYPTO_SLHDSA_KEY], signature[CRYPTO_SLHDSA_SIGNATURE];
    char directory[TLOG_PATH_BYTES];
    bool is_signed;
    int error; /* errno of a failed write, or 0 */
};

static char *root_path(char path[TLOG_PATH_BYTES], const tlog_Store *store, const char *date,
                       const char *file)
{
    char name[64];
    snprintf(name, sizeof name, "roots/%.16s/%s", date, file);
    return tlog_path(path, store->directory, name);
}

/* Appends the contents of the file `root`. Returns false if `checkpoints` is malformed. */
static bool format_root(const char *id, const char *date, const node_Bytes *checkpoints,
                        node_Bytes *text)
{
    tlog_Tree tree = {0};
    tlog_Checkpoint checkpoint;
    size_t at = 0, len;
    for (; at < checkpoints->len; at += len) {
        if (!(len = tlog_parse_checkpoint(checkpoints->data + at, checkpoints->len - at,
                                          &checkpoint)))
            break;
        tlog_tree_append(&tree, tlog_leaf_hash(checkpoints->data + at, len));
    }
    tlog_Hash hash = tlog_tree_root(&tree, tree.size);
    node_appendf(text, "enr daily root/v1\n%s\n%.16s\n%" PRIu64 "\n", id, date, tree.size);
    tlog_append_base64(text, &hash, sizeof hash);
    node_appendf(text, "\n");
    tlog_tree_free(&tree);
    return at == checkpoints->len;
}

static node_Bytes format_pem(const uint8_t key[CRYPTO_SLHDSA_KEY])
{
    /* The DER of a SubjectPublicKeyInfo up to the key, for id-slh-dsa-sha2-128s, which is the OID
       2.16.840.1.101.3.4.3.20. */
    static const uint8_t prefix[] = {0x30, 0x30, 0x30, 0x0b, 0x06, 0x09, 0x60, 0x86, 0x48,
                                     0x01, 0x65, 0x03, 0x04, 0x03, 0x14, 0x03, 0x21, 0x00};
    enum { BYTES_PER_LINE = 48 };
    uint8_t der[sizeof prefix + CRYPTO_SLHDSA_KEY];
    node_Bytes pem = {0};
    memcpy(der, prefix, sizeof prefix);
    memcpy(der + sizeof prefix, key, CRYPTO_SLHDSA_KEY);
    node_appendf(&pem, "-----BEGIN PUBLIC KEY-----\n");
    tlog_append_base64(&pem, der, BYTES_PER_LINE);
    node_appendf(&pem, "\n");
    tlog_append_base64(&pem, der + BYTES_PER_LINE, sizeof der - BYTES_PER_LINE);
    node_appendf(&pem, "\n-----END PUBLIC KEY-----\n");
    return pem;
}

/* ---- signing ---- */

tlog_DailyRoot *tlog_daily_begin(const tlog_Store *store, uint64_t now_ms)
{
    char date[DATE_BYTES], path[TLOG_PATH_BYTES];
    struct tm day;
    if (!gmtime_r(&(time_t){(time_t)(now_ms / 1000)}, &day) ||
        !strftime(date, sizeof date, "%Y-%m-%d", &day) ||
        access(root_path(path, store, date, "root"), F_OK) == 0)
        return NULL;
    tlog_DailyRoot *root = node_alloc(1, sizeof *root);
    root_path(root->directory, store, date, "");
    *strrchr(root->directory, '/') = '\0';
    memcpy(root->seed, store->options.me->slhdsa_seed, sizeof root->seed);
    memcpy(root->key, store->options.me->key.slhdsa, sizeof root->key);
    for (size_t i = 0; i < store->count; i++)
        if (store->logs[i]->checkpoint.size)
            tlog_checkpoint_body(&store->logs[i]->checkpoint, &root->checkpoints);
    format_root(store->id, date, &root->checkpoints, &root->text);
    return root;
}

static bool write_part(const tlog_DailyRoot *root, const char *file, const void *data, size_t len)
{
    char path[TLOG_PATH_BYTES];
    return tlog_write(tlog_path(path, root->directory, file), data, len, true);
}

void tlog_daily_sign(tlog_DailyRoot *root)
{
    root->is_signed =
        crypto_slhdsa_sign(root->seed, root->text.data, root->text.len, root->signature);
}

/* The file `root` is written last, and marks the directory as complete. */
void tlog_daily_write(tlog_DailyRoot *root)
{
    node_Bytes pem = format_pem(root->key);
    if (root->is_signed &&
        !(write_part(root, "checkpoints", root->checkpoints.data, root->checkpoints.len) &&
          write_part(root, "key.pem", pem.data, pem.len) &&
          write_part(root, "root.sig", root->signature, sizeof root->signature) &&
          write_part(root, "root", root->text.data, root->text.len)))
        root->error = errno;
    node_bytes_free(&pem);
}

bool tlog_daily_is_stored(tlog_Store *store, const tlog_DailyRoot *root)
{
    errno = root->error;
    return (root->is_signed || tlog_fail(store, "cannot sign the daily root")) &&
           (!root->error || tlog_fail_io(store, "write to", root->directory));
}

void tlog_daily_free(tlog_DailyRoot *root)
{
    node_bytes_free(&root->checkpoints);
    node_bytes_free(&root->text);
    sodium_memzero(root->seed, sizeof root->seed);
    free(root);
}

/* ---- verifying ---- */

typedef enum Part { ROOT, CHECKPOINTS, SIGNATURE, PEM, PARTS } Part;

static bool is_equal(const node_Bytes *a, const node_Bytes *b)
{
    return a->len == b->len && !memcmp(a->data, b->data, a->len);
}

/* Whether key.pem contains the key of one of the node's logs, and that key has signed the root. */
static bool is_signed_by_node(const tlog_Store *store, const node_Bytes parts[PARTS])
{
    for (size_t i = 0; i < store->count; i++) {
        const tlog_Log *log = store->logs[i];
        if (!log->checkpoint.size || strcmp(log->checkpoint.name.author, store->id) != 0)
            continue;
        node_Bytes pem = format_pem(log->key.slhdsa);
        bool is_its_key = is_equal(&pem, &parts[PEM]);
        node_bytes_free(&pem);
        if (is_its_key)
            return parts[SIGNATURE].len == CRYPTO_SLHDSA_SIGNATURE &&
                   crypto_slhdsa_verify(log->key.slhdsa, parts[ROOT].data, parts[ROOT].len,
                                        parts[SIGNATURE].data);
    }
    return false;
}

/* A log that was cut off or forked is skipped, because its copy may have been replaced. */
static bool logs_contain(tlog_Store *store, const node_Bytes *checkpoints)
{
    char label[TLOG_LABEL_BYTES];
    tlog_Checkpoint checkpoint;
    for (size_t at = 0; at < checkpoints->len;) {
        at += tlog_parse_checkpoint(checkpoints->data + at, checkpoints->len - at, &checkpoint);
        const tlog_Log *log = tlog_find(store, &checkpoint.name);
        if (log && checkpoint.size <= log->checkpoint.size &&
            tlog_hash_equal(tlog_tree_root(&log->tree, checkpoint.size), checkpoint.root))
            continue;
        if (log && checkpoint.name.type == TLOG_SHARED && log->limit.size != TLOG_UNLIMITED)
            continue;
        tlog_label(&checkpoint.name, label);
        return tlog_fail(store,
                         "the log %s no longer starts with the %" PRIu64
                         " entries that it had on that day",
                         label, checkpoint.size);
    }
    return true;
}

bool tlog_daily_verify(tlog_Store *store, const char *date)
{
    static const char *const files[PARTS] = {"root", "checkpoints", "root.sig", "key.pem"};
    char path[TLOG_PATH_BYTES];
    node_Bytes parts[PARTS] = {{0}}, expected = {0};
    bool ok = true;
    for (Part part = 0; ok && part < PARTS; part++)
        ok =
            os_read_file(root_path(path, store, date, files[part]), MAX_FILE_BYTES, &parts[part]) ||
            tlog_fail_io(store, "read", path);
    if (ok && !is_signed_by_node(store, parts))
        ok = tlog_fail(store, "the SLH-DSA signature is invalid, or is not this node's");
    if (ok && !(format_root(store->id, date, &parts[CHECKPOINTS], &expected) &&
                is_equal(&expected, &parts[ROOT])))
        ok = tlog_fail(store, "the file 'checkpoints' does not match the signed root");
    ok = ok && logs_contain(store, &parts[CHECKPOINTS]);
    for (Part part = 0; part < PARTS; part++)
        node_bytes_free(&parts[part]);
    node_bytes_free(&expected);
    return ok;
}
