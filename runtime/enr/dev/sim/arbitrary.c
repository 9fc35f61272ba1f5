/* Writes values directly in the encoding of dol_pack (docs/dol/reference/c.md). */
#include "enr/dev/sim/arbitrary.h"

#include <float.h>
#include <math.h>
#include <string.h>

enum { MAX_DEPTH = 8 /* deeper lists are empty */, MAX_ITEMS = 5 };

static uint64_t below(sim_Generator *g, uint64_t n)
{
    return sim_below(g->random, n);
}

static void put_byte(sim_Generator *g, uint64_t byte)
{
    if (g->len < sizeof g->bytes)
        g->bytes[g->len++] = (char)byte;
}

static void put_number(sim_Generator *g, uint64_t n)
{
    for (; n >= 0x80; n >>= 7)
        put_byte(g, n | 0x80);
    put_byte(g, n);
}

static uint64_t integer(sim_Generator *g)
{
    static const uint64_t extremes[] = {UINT32_MAX,        UINT64_C(1) << 32, UINT64_C(1) << 53,
                                        UINT64_C(1) << 62, INT64_MAX,         UINT64_C(1) << 63,
                                        UINT64_MAX - 1,    UINT64_MAX};
    switch (below(g, 8)) {
    case 0:
    case 1:
    case 2: return below(g, 4); /* region ids, terms and incarnations are small */
    case 3: return below(g, 2000);
    case 4: return g->now_ms - 1000 + below(g, 2000);
    case 5: {
        uint64_t bits = sim_draw(g->random);
        return bits >> below(g, 64);
    }
    default: return extremes[below(g, DOL_COUNT(extremes))];
    }
}

static void put_float(sim_Generator *g, const dol_Type *type)
{
    static const double usual[] = {0, 1, 1, 0.5};
    static const double extremes[] = {-1, DBL_MIN, DBL_MAX, -DBL_MAX, INFINITY, NAN};
    double value =
        below(g, 8) ? usual[below(g, DOL_COUNT(usual))] : extremes[below(g, DOL_COUNT(extremes))];
    uint64_t bits = sim_draw(g->random); /* any bits will do for a Float32 */
    if (type->kind == DOL_KIND_F64)
        memcpy(&bits, &value, sizeof bits);
    for (size_t i = 0; i < type->size; i++)
        put_byte(g, bits >> 8 * i);
}

static void put_string(sim_Generator *g, bool is_id)
{
    static const char *const invented[] = {"nobody", "\033[2J\n", "192.0.2.1:53", ""};
    uint64_t choice = below(g, 20);
    dol_String string = g->sender;
    if (!choice)
        string = dol_str(invented[below(g, DOL_COUNT(invented))]);
    else if (choice < 10 && !is_id)
        string = dol_str(SIM_SERVICE);
    else if (choice % 2)
        string = g->members[below(g, g->member_count)].id.value;
    put_number(g, string.len);
    for (size_t i = 0; i < string.len; i++)
        put_byte(g, (unsigned char)string.data[i]);
}

static void put_value(sim_Generator *g, const dol_Type *type, unsigned depth);

static void put_fields(sim_Generator *g, const dol_Field *fields, uint32_t count, unsigned depth)
{
    for (uint32_t i = 0; i < count; i++)
        put_value(g, fields[i].type, depth + 1);
}

static void put_case(sim_Generator *g, const dol_Type *type, uint64_t tag, unsigned depth)
{
    put_number(g, tag);
    put_fields(g, type->cases[tag].fields, type->cases[tag].count, depth);
}

static void put_items(sim_Generator *g, const dol_Type *type, unsigned depth)
{
    /* The keys of a set or map must be sorted, which random keys rarely are. */
    uint64_t limit = type->kind == DOL_KIND_LIST ? 1 + below(g, MAX_ITEMS) : 1;
    uint64_t count = depth < MAX_DEPTH ? below(g, limit + 1) : 0;
    put_number(g, count);
    for (uint64_t i = 0; i < count; i++) {
        if (type->kind == DOL_KIND_MAP)
            put_value(g, type->key, depth + 1);
        put_value(g, type->elem, depth + 1);
    }
}

static void put_value(sim_Generator *g, const dol_Type *type, unsigned depth)
{
    if (type == &enr_types_NodeId_type) {
        put_string(g, true);
        return;
    }
    switch (type->kind) {
    case DOL_KIND_UNIT:
    case DOL_KIND_FUN: put_number(g, 0); break;
    case DOL_KIND_BOOL: put_number(g, below(g, 2)); break;
    case DOL_KIND_CHAR: put_number(g, below(g, 0x80)); break;
    case DOL_KIND_F32:
    case DOL_KIND_F64: put_float(g, type); break;
    case DOL_KIND_STRING: put_string(g, false); break;
    case DOL_KIND_LIST:
    case DOL_KIND_SET:
    case DOL_KIND_MAP: put_items(g, type, depth); break;
    case DOL_KIND_RECORD:
    case DOL_KIND_TUPLE:
    case DOL_KIND_NAMED:
        if (!type->count)
            put_number(g, 0);
        put_fields(g, type->fields, type->count, depth);
        break;
    case DOL_KIND_ENUM: put_number(g, below(g, type->count)); break;
    case DOL_KIND_VARIANT: put_case(g, type, below(g, type->count), depth); break;
    case DOL_KIND_OPTION:
    case DOL_KIND_RESULT: {
        uint64_t has_value = below(g, 2);
        put_number(g, has_value);
        if (has_value || type->kind == DOL_KIND_RESULT)
            put_value(g, has_value ? type->elem : type->key, depth + 1);
        break;
    }
    default: put_number(g, integer(g) & UINT64_MAX >> (64 - 8 * type->size)); break;
    }
}

dol_String sim_arbitrary_message(sim_Generator *generator, const core_Channel *channel,
                                 uint32_t tag)
{
    const dol_Type *type = channel->message_type;
    generator->len = 0;
    if (type->kind == DOL_KIND_VARIANT)
        put_case(generator, type, tag, 0);
    else
        put_value(generator, type, 0);
    return (dol_String){generator->bytes, generator->len};
}
