/* Converts packed bytes between formats, guided by the type's descriptor and the history. libdol
   packs and unpacks only the newest format, and does all validation beyond the lengths and tags. */
#include "enr/core/format.h"

#include <assert.h>

enum { MARKER_BYTES = 3, MAX_DEPTH = 256, MAX_INTEGER_BYTES = 10 };

static const char marker[] = {(char)0x80, 0};

/* ---- the history ---- */

static bool is_named(const char *name, const dol_Case *of_case, const dol_Field *field)
{
    if (!name || (!of_case && !field))
        return !name && !of_case && !field;
    if (!of_case || !field)
        return !strcmp(name, of_case ? of_case->name : field->name);
    size_t len = strlen(of_case->name);
    return !strncmp(name, of_case->name, len) && name[len] == '.' &&
           !strcmp(name + len + 1, field->name);
}

const core_Change *core_find_change(const dol_Type *type, const dol_Case *of_case,
                                    const dol_Field *field)
{
    for (const core_Change *change = core_history().changes; change->type; change++)
        if (change->type == type && is_named(change->name, of_case, field))
            return change;
    return NULL;
}

static bool has_changed(const dol_Type *type)
{
    const core_Change *change = core_history().changes;
    while (change->type && change->type != type)
        change++;
    return change->type != NULL;
}

dol_String core_default_of(dol_Context *ctx, const dol_Field *field)
{
    const dol_Type *type = field->type;
    return dol_pack(ctx, type,
                    field->absent ? field->absent
                                  : memset(dol_alloc(ctx, type->size + 1), 0, type->size));
}

/* ---- conversion ---- */

typedef struct Needs {
    uint8_t mandatory, all; /* the latest formats whose additions the value uses */
} Needs;

/* One pass over packed bytes. Either `from` or `to` is the newest format. */
typedef struct Pass {
    dol_Context *ctx;
    const char *at, *end;
    uint8_t from, to;
    bool is_writing;
    bool keeps_cases; /* optional cases count as mandatory */
    char *output;
    size_t len, capacity;
    unsigned depth;
    Needs needs;
    bool has_new_fields; /* whether the bytes depend on the format, even with default values */
} Pass;

static void convert(Pass *pass, const dol_Type *type);

static void require(const Pass *pass, bool condition)
{
    if (!condition)
        dol_trap_text(pass->ctx, DOL_TRAP_INPUT, "",
                      dol_str("the bytes do not match their format"));
}

static void write_bytes(Pass *pass, const char *bytes, size_t len)
{
    if (!pass->is_writing || !len)
        return;
    if (len > pass->capacity - pass->len) {
        pass->capacity = 2 * (pass->len + len);
        char *larger = dol_alloc(pass->ctx, pass->capacity);
        pass->output = pass->len ? memcpy(larger, pass->output, pass->len) : larger;
    }
    memcpy(pass->output + pass->len, bytes, len);
    pass->len += len;
}

static void copy_bytes(Pass *pass, uint64_t len)
{
    require(pass, len <= (uint64_t)(pass->end - pass->at));
    write_bytes(pass, pass->at, (size_t)len);
    pass->at += len;
}

/* Copies an LEB128 integer unchanged, and returns its value. */
static uint64_t copy_integer(Pass *pass)
{
    uint64_t value = 0;
    for (unsigned i = 0;; i++) {
        require(pass, i < MAX_INTEGER_BYTES && i < (size_t)(pass->end - pass->at));
        uint8_t byte = (uint8_t)pass->at[i];
        value |= (uint64_t)(byte & 0x7f) << 7 * i;
        if (byte < 0x80) {
            copy_bytes(pass, i + 1);
            return value;
        }
    }
}

static void note_use(Pass *pass, const core_Change *change)
{
    Needs *needs = &pass->needs;
    bool is_mandatory = !change->is_optional || (change->substitute && pass->keeps_cases);
    if (change->format > needs->all)
        needs->all = change->format;
    if (is_mandatory && change->format > needs->mandatory)
        needs->mandatory = change->format;
}

static void convert_new_field(Pass *pass, const dol_Field *field, const core_Change *change)
{
    const dol_String absent = core_default_of(pass->ctx, field);
    pass->has_new_fields = true;
    if (change->format > pass->from) {
        write_bytes(pass, absent.data, absent.len);
        return;
    }
    const Pass before = *pass;
    pass->is_writing &= change->format <= pass->to;
    convert(pass, field->type);
    pass->is_writing = before.is_writing;
    if (dol_string_equal(absent, (dol_String){before.at, (size_t)(pass->at - before.at)}))
        pass->needs = before.needs;
    else
        note_use(pass, change);
}

static void convert_fields(Pass *pass, const dol_Type *type, const dol_Case *of_case)
{
    const dol_Field *fields = of_case ? of_case->fields : type->fields;
    const uint32_t count = of_case ? of_case->count : type->count;
    const bool is_changed = count && has_changed(type);
    for (uint32_t i = 0; i < count; i++) {
        const core_Change *change = is_changed ? core_find_change(type, of_case, &fields[i]) : NULL;
        if (change)
            convert_new_field(pass, &fields[i], change);
        else
            convert(pass, fields[i].type);
    }
}

static bool has_fields(const dol_Type *type, uint8_t format)
{
    for (uint32_t i = 0; i < type->count; i++) {
        const core_Change *change = core_find_change(type, NULL, &type->fields[i]);
        if (!change || change->format <= format)
            return true;
    }
    return false;
}

/* A record without fields is packed as a zero byte. */
static void convert_record(Pass *pass, const dol_Type *type)
{
    if (type->count && !has_changed(type)) {
        for (uint32_t i = 0; i < type->count; i++)
            convert(pass, type->fields[i].type);
        return;
    }
    if (!has_fields(type, pass->from))
        require(pass, pass->at < pass->end && !*pass->at++);
    convert_fields(pass, type, NULL);
    if (!has_fields(type, pass->to))
        write_bytes(pass, "", 1);
}

static void write_substitute(Pass *pass, const core_Change *change)
{
    uint32_t tag = 0;
    assert(change->substitute);
    while (strcmp(change->type->cases[tag].name, change->substitute) != 0)
        tag++;
    assert(tag < 0x80);
    write_bytes(pass, &(char){(char)tag}, 1);
}

static void convert_case(Pass *pass, const dol_Type *type)
{
    const Pass before = *pass;
    uint64_t tag = copy_integer(pass);
    require(pass, tag < type->count);
    const core_Change *change = core_find_change(type, &type->cases[tag], NULL);
    if (change) {
        require(pass, change->format <= pass->from);
        note_use(pass, change);
    }
    if (change && change->format > pass->to && pass->is_writing) {
        pass->len = before.len;
        write_substitute(pass, change);
        pass->is_writing = false;
    }
    convert_fields(pass, type, &type->cases[tag]);
    pass->is_writing = before.is_writing;
}

/* Copies LEB128 integers at once. Keys and signatures are lists of them, and are most of the
   traffic. */
static void copy_integers(Pass *pass, uint64_t count)
{
    const char *end = pass->at;
    while (count && end < pass->end)
        count -= (uint8_t)*end++ < 0x80;
    require(pass, !count);
    copy_bytes(pass, (uint64_t)(end - pass->at));
}

/* Every item takes at least one byte, so the input's size bounds the loop. */
static void convert_items(Pass *pass, const dol_Type *type)
{
    uint64_t count = copy_integer(pass);
    if (type->kind == DOL_KIND_LIST && type->elem->kind == DOL_KIND_U8) {
        copy_integers(pass, count);
        return;
    }
    for (; count; count--) {
        if (type->kind == DOL_KIND_MAP)
            convert(pass, type->key);
        convert(pass, type->elem);
    }
}

static void convert(Pass *pass, const dol_Type *type)
{
    require(pass, ++pass->depth <= MAX_DEPTH);
    switch (type->kind) {
    case DOL_KIND_F32:
    case DOL_KIND_F64: copy_bytes(pass, type->size); break;
    case DOL_KIND_STRING: copy_bytes(pass, copy_integer(pass)); break;
    case DOL_KIND_LIST:
    case DOL_KIND_SET:
    case DOL_KIND_MAP: convert_items(pass, type); break;
    case DOL_KIND_RECORD:
    case DOL_KIND_TUPLE:
    case DOL_KIND_NAMED: convert_record(pass, type); break;
    case DOL_KIND_ENUM:
    case DOL_KIND_VARIANT: convert_case(pass, type); break;
    case DOL_KIND_OPTION:
        if (copy_integer(pass))
            convert(pass, type->elem);
        break;
    case DOL_KIND_RESULT: convert(pass, copy_integer(pass) ? type->key : type->elem); break;
    default: copy_integer(pass); break;
    }
    pass->depth--;
}

static Pass run(Pass pass, const dol_Type *type, dol_String bytes)
{
    const core_Change *change = core_find_change(type, NULL, NULL);
    require(&pass, bytes.len > 0);
    pass.at = bytes.data;
    pass.end = bytes.data + bytes.len;
    pass.needs = (Needs){MESH_FORMAT, MESH_FORMAT};
    if (change)
        note_use(&pass, change);
    convert(&pass, type);
    require(&pass, pass.at == pass.end);
    return pass;
}

static dol_String convert_bytes(dol_Context *ctx, const dol_Type *type, core_Packed packed,
                                uint8_t to)
{
    if (packed.format == to)
        return packed.bytes;
    Pass pass = {.ctx = ctx, .from = packed.format, .to = to, .is_writing = true};
    pass = run(pass, type, packed.bytes);
    return (dol_String){pass.output, pass.len};
}

/* ---- packed values ---- */

static core_Packed pack(dol_Context *ctx, const dol_Type *type, const void *value, uint8_t reader,
                        bool keeps_cases)
{
    const core_History history = core_history();
    const core_Packed newest = {dol_pack(ctx, type, value), history.newest};
    if (!history.changes->type)
        return (core_Packed){newest.bytes, MESH_FORMAT};
    Pass survey = {
        .ctx = ctx, .from = newest.format, .to = newest.format, .keeps_cases = keeps_cases};
    survey = run(survey, type, newest.bytes);
    const Needs needs = survey.needs;
    uint8_t format = needs.all < reader ? needs.all : reader;
    if (format < needs.mandatory)
        format = needs.mandatory;
    if (!survey.has_new_fields && format >= needs.all)
        return (core_Packed){newest.bytes, format};
    return (core_Packed){convert_bytes(ctx, type, newest, format), format};
}

core_Packed core_pack_for(dol_Context *ctx, const dol_Type *type, const void *value, uint8_t reader)
{
    return pack(ctx, type, value, reader, false);
}

void core_unpack(dol_Context *ctx, const dol_Type *type, core_Packed packed, size_t budget,
                 void *out)
{
    const uint8_t newest = core_history().newest;
    if (packed.format < MESH_FORMAT || packed.format > newest)
        dol_trap_text(ctx, DOL_TRAP_INPUT, "", dol_str("this version of enr lacks the format"));
    dol_unpack_within(ctx, type, convert_bytes(ctx, type, packed, newest), budget, out);
}

/* ---- encoded values ---- */

static dol_String with_marker(dol_Context *ctx, core_Packed packed)
{
    if (packed.format == MESH_FORMAT)
        return packed.bytes;
    char *bytes = memcpy(dol_alloc(ctx, MARKER_BYTES + packed.bytes.len), marker, sizeof marker);
    bytes[sizeof marker] = (char)packed.format;
    memcpy(bytes + MARKER_BYTES, packed.bytes.data, packed.bytes.len);
    return (dol_String){bytes, MARKER_BYTES + packed.bytes.len};
}

dol_String core_encode(dol_Context *ctx, const dol_Type *type, const void *value)
{
    return core_encode_for(ctx, type, value, UINT8_MAX);
}

dol_String core_encode_for(dol_Context *ctx, const dol_Type *type, const void *value,
                           uint8_t reader)
{
    return with_marker(ctx, pack(ctx, type, value, reader, false));
}

dol_String core_signed_bytes(dol_Context *ctx, const dol_Type *type, const void *value)
{
    return with_marker(ctx, pack(ctx, type, value, MESH_FORMAT, true));
}

uint8_t core_format_of(dol_String encoded)
{
    bool is_marked = encoded.len >= MARKER_BYTES && !memcmp(encoded.data, marker, sizeof marker) &&
                     (uint8_t)encoded.data[sizeof marker] > MESH_FORMAT;
    return is_marked ? (uint8_t)encoded.data[sizeof marker] : MESH_FORMAT;
}

core_Packed core_packed_of(dol_String encoded)
{
    core_Packed packed = {encoded, core_format_of(encoded)};
    if (packed.format != MESH_FORMAT)
        packed.bytes = (dol_String){encoded.data + MARKER_BYTES, encoded.len - MARKER_BYTES};
    return packed;
}

void core_decode(dol_Context *ctx, const dol_Type *type, dol_String bytes, void *out)
{
    core_unpack(ctx, type, core_packed_of(bytes), SIZE_MAX, out);
}
