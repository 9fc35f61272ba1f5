/* Any bytes that dol_unpack accepts must be the canonical encoding of a value, so packing the value
   must give the same bytes again. */
#include "fuzz.h"

#include "../../runtime/dol/dol.h"

#include <stdlib.h>
#include <string.h>

typedef struct Cell {
    uint32_t tag; /* Empty, Text(String), Pair(Int8, Char) */
    union {
        dol_String text;
        struct {
            int8_t a;
            dol_Char b;
        } pair;
    } as;
} Cell;

typedef struct Entry {
    dol_String key;
    Cell value;
} Entry;

typedef struct Row {
    uint64_t big;
    int32_t small;
    bool yes;
    double ratio;
    float single;
    dol_Unit nothing;
    struct {
        bool some;
        uint16_t value;
    } maybe;
    dol_List cells, numbers, by_name, rows, bytes;
} Row;

#define LIST(name_, kind_, elem_, key_, entry_, offset_)                             \
    {                                                                                \
        .name = name_, .kind = kind_, .size = sizeof(dol_List), .flags = DOL_POINTS, \
        .entry = entry_, .offset = offset_, .elem = elem_, .key = key_               \
    }

extern const dol_Type row_type;
static const dol_Field text_fields[] = {DOL_FIELD_AS(Cell, as.text, "0", dol_String)};
static const dol_Field pair_fields[] = {DOL_FIELD_AS(Cell, as.pair.a, "0", dol_Int8),
                                        DOL_FIELD_AS(Cell, as.pair.b, "1", dol_Char)};
static const dol_Case cell_cases[] = {{"Empty", "Empty", 0, NULL, 0, false, 0, NULL},
                                      {"Text", "Text", 1, text_fields, 1, false, 0, NULL},
                                      {"Pair", "Pair", 2, pair_fields, 2, false, 0, NULL}};
static const dol_Type cell_type = {.name = "Cell",
                                   .kind = DOL_KIND_VARIANT,
                                   .size = sizeof(Cell),
                                   .flags = DOL_POINTS,
                                   .count = 3,
                                   .cases = cell_cases};
static const dol_Type maybe_type = {.name = "Option<u16>",
                                    .kind = DOL_KIND_OPTION,
                                    .size = sizeof(((Row *)NULL)->maybe),
                                    .offset = 2,
                                    .elem = &dol_UInt16_type};
static const dol_Type cells_type = LIST("List<Cell>", DOL_KIND_LIST, &cell_type, NULL, 0, 0);
static const dol_Type numbers_type = LIST("Set<u32>", DOL_KIND_SET, &dol_UInt32_type, NULL, 0, 0);
static const dol_Type names_type = LIST("Map<String, Cell>", DOL_KIND_MAP, &cell_type,
                                        &dol_String_type, sizeof(Entry), offsetof(Entry, value));
static const dol_Type bytes_type = LIST("List<u8>", DOL_KIND_LIST, &dol_UInt8_type, NULL, 0, 0);
static const dol_Type rows_type = LIST("List<Row>", DOL_KIND_LIST, &row_type, NULL, 0, 0);
static const dol_Field row_fields[] = {
    DOL_FIELD(Row, big, dol_UInt64),     DOL_FIELD(Row, small, dol_Int32),
    DOL_FIELD(Row, yes, dol_Bool),       DOL_FIELD(Row, ratio, dol_Float64),
    DOL_FIELD(Row, single, dol_Float32), DOL_FIELD(Row, nothing, dol_Unit),
    DOL_FIELD(Row, maybe, maybe),        DOL_FIELD(Row, cells, cells),
    DOL_FIELD(Row, numbers, numbers),    DOL_FIELD(Row, by_name, names),
    DOL_FIELD(Row, rows, rows),          DOL_FIELD(Row, bytes, bytes),
};
const dol_Type row_type = {.name = "Row",
                           .kind = DOL_KIND_RECORD,
                           .size = sizeof(Row),
                           .flags = DOL_POINTS,
                           .count = DOL_COUNT(row_fields),
                           .fields = row_fields};

typedef struct Input {
    dol_String bytes;
    bool accepted, same;
} Input;

static void read_and_write(dol_Context *ctx, void *data)
{
    Input *in = data;
    Row row;
    dol_unpack(ctx, &row_type, in->bytes, &row);
    in->accepted = true;
    in->same = dol_string_equal(dol_pack(ctx, &row_type, &row), in->bytes);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    dol_Context *ctx = dol_context_new(NULL);
    Input in = {{(const char *)data, size}, false, false};
    bool good = dol_call(ctx, NULL, read_and_write, &in);
    dol_TrapKind why = dol_error(ctx)->kind;
    if (good != in.accepted || (good && !in.same) ||
        (!good && why != DOL_TRAP_INPUT && why != DOL_TRAP_MEMORY))
        abort();
    dol_context_free(ctx);
    return 0;
}
