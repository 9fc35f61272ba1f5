#include "enr/platform/tlog/inclusion.h"

#include "util/json.h"
#include "util/num.h"

#include <inttypes.h>

#include "enr/base/common/text.h"

static void put_base64(node_Bytes *line, const char *name, const void *data, size_t len)
{
    node_appendf(line, ",\"%s\":\"", name);
    tlog_append_base64(line, data, len);
    node_appendf(line, "\"");
}

void tlog_write_inclusion(const tlog_Log *log, dol_String inviter, uint64_t index,
                          const uint8_t *entry, size_t len, node_Bytes *line)
{
    tlog_Proof proof;
    tlog_prove_inclusion(&log->tree, index, log->checkpoint.size, &proof);
    node_appendf(line, "{\"index\":%" PRIu64 ",\"inviter\":\"%.*s\"", index, (int)inviter.len,
                 inviter.data);
    put_base64(line, "entry", entry, len);
    put_base64(line, "path", proof.hashes, proof.count * sizeof *proof.hashes);
    put_base64(line, "checkpoint", log->note.data, log->note.len);
    put_base64(line, "key", &log->key, sizeof log->key);
    node_appendf(line, "}\n");
}

static bool get_base64(const JsonValue *object, const char *name, void *to, size_t size,
                       size_t *len)
{
    const JsonValue *text = json_get(object, name);
    return text && text->kind == JSON_STRING &&
           sodium_base642bin(to, size, text->text, text->len, NULL, len, NULL,
                             sodium_base64_VARIANT_ORIGINAL) == 0;
}

static bool is_first_key(const tlog_Inclusion *found, const JsonValue *inviter)
{
    char id[NODE_ID + 1];
    if (inviter && inviter->kind == JSON_STRING && inviter->len == NODE_ID)
        node_invitee_id(inviter->text, &found->key, id);
    else
        node_id_of(&found->key, id);
    return !strcmp(id, found->checkpoint.name.author);
}

static const char *verify(const JsonValue *object, tlog_Inclusion *found)
{
    uint8_t note[TLOG_MAX_NOTE_BYTES];
    size_t note_len, key_len, path_len;
    tlog_Proof proof;
    const JsonValue *index =
        object && object->kind == JSON_OBJECT ? json_get(object, "index") : NULL;
    if (!index || index->kind != JSON_NUMBER || !num_u64(index->text, index->len, &found->index) ||
        !get_base64(object, "entry", found->entry, sizeof found->entry, &found->entry_len) ||
        !get_base64(object, "path", proof.hashes, sizeof proof.hashes, &path_len) ||
        !get_base64(object, "checkpoint", note, sizeof note, &note_len) ||
        !get_base64(object, "key", &found->key, sizeof found->key, &key_len) ||
        key_len != sizeof found->key || path_len % sizeof *proof.hashes)
        return "this is not a proof from 'enr admin audit --proof'";
    proof.count = path_len / sizeof *proof.hashes;
    if (!tlog_open_note(note, note_len, &found->key, NULL, &found->checkpoint))
        return "the checkpoint's signature is invalid";
    found->is_first_key = is_first_key(found, json_get(object, "inviter"));
    return tlog_is_included(tlog_leaf_hash(found->entry, found->entry_len), found->index,
                            found->checkpoint.size, found->checkpoint.root, &proof)
               ? NULL
               : "the entry is not in the signed log";
}

const char *tlog_verify_inclusion(const char *line, size_t len, tlog_Inclusion *inclusion)
{
    enum { MAX_DEPTH = 4 };
    JsonError error;
    Arena *arena = arena_new(0, NULL, NULL);
    const char *defect = verify(json_parse(arena, line, len, MAX_DEPTH, &error), inclusion);
    arena_free(arena);
    return defect;
}
