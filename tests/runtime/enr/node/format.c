/* Compares the types that nodes store and send with format.txt. Values are packed by the position
   of their fields and cases, so a build with other types would misread them.

   `format print >format.txt` regenerates the list after a deliberate change. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "enr/core/core.h"
#include "enr/common/bytes.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { MAX_TYPES = 1000, MAX_BYTES = 1 << 20 };

typedef struct Types {
    const dol_Type *all[MAX_TYPES];
    size_t count;
} Types;

static void note(Types *types, const dol_Type *type)
{
    if (!type || type->kind <= DOL_KIND_STRING)
        return;
    for (size_t i = 0; i < types->count; i++)
        if (types->all[i] == type)
            return;
    assert_true(types->count < MAX_TYPES);
    types->all[types->count++] = type;
}

static void add(node_Bytes *text, const char *before, const char *word)
{
    node_bytes_append(text, before, strlen(before));
    node_bytes_append(text, word, strlen(word));
}

static void add_fields(node_Bytes *text, Types *types, const dol_Field *fields, uint32_t count,
                       const char *before)
{
    for (uint32_t i = 0; i < count; i++) {
        add(text, before, fields[i].name);
        add(text, ": ", fields[i].type->name);
        note(types, fields[i].type);
    }
}

/* Appends a section with the given types and every type that they contain. */
static void list_types(node_Bytes *list, const char *title, int version, Types types)
{
    char heading[80];
    node_Bytes text = *list;
    snprintf(heading, sizeof heading, "%s== %s, version %d\n", text.len ? "\n" : "", title,
             version);
    add(&text, heading, "");
    for (size_t i = 0; i < types.count; i++) {
        const dol_Type *type = types.all[i];
        note(&types, type->key);
        note(&types, type->elem);
        if (!type->fields && !type->cases)
            continue;
        add(&text, "\n", type->name);
        if (type->fields)
            add_fields(&text, &types, type->fields, type->count, "\n    ");
        for (uint32_t c = 0; type->cases && c < type->count; c++) {
            add(&text, "\n    | ", type->cases[c].name);
            add_fields(&text, &types, type->cases[c].fields, type->cases[c].count, "\n        ");
        }
        add(&text, "\n", "");
    }
    *list = text;
}

/* Each channel has its own section, so that a new subsystem only appends to the list. */
static node_Bytes list_formats(void)
{
    node_Bytes text = {0};
    list_types(&text, "frames, log entries and snapshots", MESH_FORMAT,
               (Types){{&mesh_channel_Frame_type, &ledger_messages_Batch_type,
                        &ledger_replica_LedgerReplica_type},
                       3});
    for (int i = 0; i < CORE_CHANNELS; i++) {
        char title[60];
        snprintf(title, sizeof title, "channel %d: %s", core_channels[i].id, core_channels[i].name);
        list_types(&text, title, MESH_FORMAT,
                   (Types){{core_channels[i].message_type}, 1});
    }
    return text;
}

static void test_types_have_their_format(void **state)
{
    char path[4096];
    const char *srcdir = getenv("srcdir");
    node_Bytes text = list_formats(), known;
    (void)state;
    snprintf(path, sizeof path, "%s/tests/runtime/enr/node/format.txt", srcdir ? srcdir : ".");
    assert_true(node_read_file(path, MAX_BYTES, &known));
    bool same = text.len == known.len && !memcmp(text.data, known.data, text.len);
    node_bytes_free(&text);
    node_bytes_free(&known);
    if (!same)
        fail_msg(
            "%s",
            "A stored or sent type has changed. Unless its version was never released, increment "
            "the channel's VERSION, or MESH_FORMAT in runtime/enr/core/core.h. Then regenerate "
            "format.txt: see tests/runtime/enr/node/format.c.");
}

int main(int argc, char **argv)
{
    static const struct CMUnitTest tests[] = {cmocka_unit_test(test_types_have_their_format)};
    if (argc == 2 && !strcmp(argv[1], "print")) {
        node_Bytes text = list_formats();
        fwrite(text.data, 1, text.len, stdout);
        node_bytes_free(&text);
        return 0;
    }
    return cmocka_run_group_tests(tests, NULL, NULL);
}
