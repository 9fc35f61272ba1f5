/* The types that nodes store and send are as tests/runtime/enr/node/format.txt lists them for
   MESH_FORMAT. Values are packed by the position of fields and cases, so a version with other types
   would read something else in the books.

   tests/runtime/enr/node/format print >../tests/runtime/enr/node/format.txt writes the list for a
   new MESH_FORMAT. */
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

/* Lists all types of which frames, entries of the log and snapshots consist. */
static node_Bytes list_types(void)
{
    Types types = {
        {&mesh_wire_Frame_type, &mesh_wire_Batch_type, &ledger_replica_LedgerReplica_type}, 3};
    char first[40];
    node_Bytes text = {0};
    snprintf(first, sizeof first, "format %d\n", MESH_FORMAT);
    add(&text, first, "");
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
    return text;
}

static void test_types_have_their_format(void **state)
{
    char path[4096];
    const char *srcdir = getenv("srcdir");
    node_Bytes text = list_types(), known;
    (void)state;
    snprintf(path, sizeof path, "%s/tests/runtime/enr/node/format.txt", srcdir ? srcdir : ".");
    assert_true(node_read_file(path, MAX_BYTES, &known));
    bool same = text.len == known.len && !memcmp(text.data, known.data, text.len);
    node_bytes_free(&text);
    node_bytes_free(&known);
    if (!same)
        fail_msg("%s",
                 "Types have changed that nodes store or send. Raise MESH_FORMAT in "
                 "runtime/enr/core/core.h, unless no version with this number was released. Then "
                 "write format.txt again: see tests/runtime/enr/node/format.c.");
}

int main(int argc, char **argv)
{
    static const struct CMUnitTest tests[] = {cmocka_unit_test(test_types_have_their_format)};
    if (argc == 2 && !strcmp(argv[1], "print")) {
        node_Bytes text = list_types();
        fwrite(text.data, 1, text.len, stdout);
        node_bytes_free(&text);
        return 0;
    }
    return cmocka_run_group_tests(tests, NULL, NULL);
}
