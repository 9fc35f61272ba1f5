/* Serialises values to bytes. The format is smaller and faster than JSON. It is canonical: equal
   values have equal bytes, so a signature of the bytes is a signature of the value.
   docs/dol/reference/c.md describes it in "Binary encoding". The bytes to be read are not trusted:
   every length is compared with the number of remaining bytes before memory is allocated, and each
   value has only one valid encoding. */
#include "dol_inner.h"

enum {
    USUAL = 256, /* initial buffer size; enough for most values */
    /* maximum number of bytes allocated for a list before its items have been read */
    RESERVED = 1 << 12,
    LARGEST_NUMBER = 10 /* maximum encoded size of an integer */
};
#define NAN_32 UINT32_C(0x7fc00000)
#define NAN_64 UINT64_C(0x7ff8000000000000)

/* Returns the length of the longest prefix of bytes[0, n) in which every byte is below 0x80. */
static inline size_t count_low_bytes(const char *bytes, size_t n)
{
    size_t i = 0;
    while (n - i >= 8 && !(dol_word_at(bytes + i) & UINT64_C(0x8080808080808080)))
        i += 8;
    while (i < n && (unsigned char)bytes[i] < 0x80)
        i++;
    return i;
}

/* Returns the field table from which packing or unpacking of a top-level value starts. For a record
   with several fields and no constraints, this is the record's own table, which saves one level of
   recursion. For any other value, the table has one entry that covers the whole value. */
static inline const dol_Field *first_parts(const dol_Type *type, const void *value, dol_Parts *p)
{
    bool fields = dol_is_record(type) && type->count > 1 && !type->constraint_count;
    return fields ? dol_parts(type, value, p) : dol_whole(type, p);
}

/* ---- packing ----

   These functions write at `at` and return the address after the last byte written. The buffer's
   `len` is updated only when the buffer has to grow. */

static inline char *make_room(Text *t, char *at, size_t n)
{
    if (DOL_LIKELY((size_t)(t->data + t->cap - at) >= n))
        return at;
    t->len = (size_t)(at - t->data);
    return dol_text_grow(t, n);
}

/* Writes an unsigned LEB128 integer. The buffer must have space for LARGEST_NUMBER bytes. */
static inline char *pack_u64(char *at, uint64_t v)
{
    for (; v >= 0x80; v >>= 7)
        *at++ = (char)(v | 0x80);
    *at++ = (char)v;
    return at;
}

/* Writes a signed integer in zigzag encoding (0, -1, 1, -2, … become 0, 1, 2, 3, …), so that small
   numbers of either sign are short. */
static char *pack_i64(char *at, int64_t v)
{
    return pack_u64(at, ((uint64_t)v << 1) ^ (v < 0 ? UINT64_MAX : 0));
}

/* Writes four bytes in little-endian order. Compilers reduce this to one instruction. */
static inline char *pack_four(char *at, uint32_t bits)
{
    const unsigned char bytes[] = {(unsigned char)bits, (unsigned char)(bits >> 8),
                                   (unsigned char)(bits >> 16), (unsigned char)(bits >> 24)};
    memcpy(at, bytes, sizeof bytes);
    return at + sizeof bytes;
}

static inline char *pack_float(char *at, const dol_Type *type, const void *value)
{
    if (type->kind == DOL_KIND_F32)
        return pack_four(at, isnan(*(const float *)value) ? NAN_32 : dol_half_word_at(value));
    uint64_t bits = isnan(*(const double *)value) ? NAN_64 : dol_word_at(value);
    return pack_four(pack_four(at, (uint32_t)bits), (uint32_t)(bits >> 32));
}

static inline char *pack_string(Text *t, char *at, const dol_String *s)
{
    at = pack_u64(at, s->len);
    return s->len ? dol_copy_bytes(make_room(t, at, s->len), s->data, s->len) + s->len : at;
}

static char *pack(Text *t, char *at, const dol_Field *f, uint32_t count, const char *value);

/* The fast path for lists of UInt8, which are common because cryptographic signatures use them. */
static char *pack_bytes(Text *t, char *at, const char *bytes, size_t n)
{
    size_t low = count_low_bytes(bytes, n);
    at = (char *)memcpy(make_room(t, at, 2 * n - low), bytes, low) + low;
    for (size_t i = low; i < n; i++)
        at = pack_u64(at, (unsigned char)bytes[i]);
    return at;
}

static DOL_APART char *pack_items(Text *t, char *at, const dol_Type *type, dol_List l)
{
    dol_Parts p;
    const dol_Field *f = dol_item_parts(type, &p);
    size_t step = dol_step(type);
    for (uint64_t i = 0; i < l.len;) {
        dol_Run run = dol_run(l, i, step);
        size_t n = (size_t)(run.end - run.from);
        if (p.count == 1 && f->type->kind == DOL_KIND_U8)
            at = pack_bytes(t, at, run.items, n);
        else if (p.count == 1 && f->type->kind == DOL_KIND_U64)
            for (const uint64_t *v = run.items, *end = v + n; v != end; v++)
                at = pack_u64(make_room(t, at, LARGEST_NUMBER), *v);
        else
            for (size_t k = 0; k < n; k++)
                at = pack(t, at, f, p.count, dol_at(run.items, k, step));
        i = run.end;
    }
    return at;
}

/* Writes one value. The buffer must have space for LARGEST_NUMBER bytes at `at`. */
static inline char *pack_part(Text *t, char *at, const dol_Type *type, const void *value)
{
    switch (type->kind) {
    case DOL_KIND_UNIT: return pack_u64(at, 0);
    case DOL_KIND_BOOL: return pack_u64(at, *(const bool *)value);
    case DOL_KIND_I8: return pack_i64(at, *(const int8_t *)value);
    case DOL_KIND_I16: return pack_i64(at, *(const int16_t *)value);
    case DOL_KIND_I32: return pack_i64(at, *(const int32_t *)value);
    case DOL_KIND_I64: return pack_i64(at, *(const int64_t *)value);
    case DOL_KIND_U8: return pack_u64(at, *(const uint8_t *)value);
    case DOL_KIND_U16: return pack_u64(at, *(const uint16_t *)value);
    case DOL_KIND_CHAR:
    case DOL_KIND_U32: return pack_u64(at, *(const uint32_t *)value);
    case DOL_KIND_U64: return pack_u64(at, *(const uint64_t *)value);
    case DOL_KIND_F32:
    case DOL_KIND_F64: return pack_float(at, type, value);
    case DOL_KIND_STRING: return pack_string(t, at, value);
    case DOL_KIND_LIST:
    case DOL_KIND_SET:
    case DOL_KIND_MAP: {
        dol_List l = dol_list_load(value);
        at = pack_u64(at, l.len);
        return l.len ? pack_items(t, at, type, l) : at;
    }
    case DOL_KIND_FUN:
        dol_trap_text(t->ctx, DOL_TRAP_INPUT, "", dol_str("a function has no bytes"));
    case DOL_KIND_ENUM:
    case DOL_KIND_VARIANT:
    case DOL_KIND_OPTION:
    case DOL_KIND_RESULT: at = pack_u64(at, dol_tag_of(type, value)); break;
    case DOL_KIND_RECORD:
    case DOL_KIND_TUPLE:
    case DOL_KIND_NAMED:
        /* Encode an empty record as one byte. Every item then takes at least one byte, so the input
           size bounds the length of a list. */
        if (type->count == 0)
            return pack_u64(at, 0);
        break;
    }
    dol_Parts p;
    const dol_Field *f = dol_parts(type, value, &p);
    return p.count ? pack(t, at, f, p.count, value) : at;
}

static char *pack(Text *t, char *at, const dol_Field *f, uint32_t count, const char *value)
{
    for (; count; count--, f++)
        at = pack_part(t, make_room(t, at, LARGEST_NUMBER), dol_unwrap(f->type), value + f->offset);
    return at;
}

dol_String dol_pack(dol_Context *ctx, const dol_Type *type, const void *value)
{
    Text t = {ctx, dol_alloc(ctx, USUAL), 0, USUAL};
    dol_Parts p;
    const dol_Field *f = first_parts(type, value, &p);
    const char *end = pack(&t, t.data, f, p.count, value);
    return (dol_String){t.data, (size_t)(end - t.data)};
}

/* ---- unpacking ----

   These functions read at `at` and return the address after the last byte read. The memory at `out`
   must be zeroed beforehand. */

typedef struct Bytes {
    dol_Context *ctx;
    const char *start, *end;
    size_t budget; /* the bytes of memory that strings and items may still occupy */
    uint32_t depth;
    bool valid; /* all values so far satisfy their constraints */
} Bytes;

DOL_NORETURN DOL_COLD static void fail(const Bytes *b, const char *at, const char *why)
{
    Text t = {b->ctx, NULL, 0, 0};
    dol_text_str(&t, "byte ");
    dol_text_u64(&t, (uint64_t)(at - b->start));
    dol_text_str(&t, ": ");
    dol_text_str(&t, why);
    dol_trap_text(b->ctx, DOL_TRAP_INPUT, "", dol_text_end(&t));
}

static inline void need(const Bytes *b, const char *at, uint64_t n)
{
    if (n > (uint64_t)(b->end - at))
        fail(b, at, "the bytes end too early");
}

static inline void spend(Bytes *b, const char *at, uint64_t bytes)
{
    if (b->budget == SIZE_MAX)
        return;
    if (bytes > b->budget)
        fail(b, at, "the value exceeds the memory budget");
    b->budget -= (size_t)bytes;
}

typedef struct Number {
    const char *end;
    uint64_t value;
} Number;

static DOL_APART Number unpack_long(const Bytes *b, const char *at, uint64_t most)
{
    const char *first = at, *end = b->end - at > LARGEST_NUMBER ? at + LARGEST_NUMBER : b->end;
    uint64_t v = 0, byte = 0x80;
    for (unsigned shift = 0; byte >= 0x80 && at != end; shift += 7) {
        byte = (unsigned char)*at++;
        v |= (byte & 0x7fu) << shift;
    }
    if (at - first == LARGEST_NUMBER && byte > 1)
        fail(b, at, "a number of more than 64 bits");
    if (byte >= 0x80)
        fail(b, at, "the bytes end too early");
    if (byte == 0 && at - first > 1)
        fail(b, at, "a number with needless bytes");
    if (v > most)
        fail(b, at, "a number out of range");
    return (Number){at, v};
}

static inline Number unpack_u64(const Bytes *b, const char *at, uint64_t most)
{
    if (DOL_LIKELY(at != b->end && (unsigned char)*at < 0x80 && (unsigned char)*at <= most))
        return (Number){at + 1, (unsigned char)*at};
    return unpack_long(b, at, most);
}

static DOL_APART const char *unpack_integer(const Bytes *b, const char *at, const dol_Type *type,
                                            void *out)
{
    bool is_char = type->kind == DOL_KIND_CHAR;
    Number n = unpack_u64(b, at, is_char ? 0x10FFFF : UINT64_MAX >> (64 - 8 * type->size));
    uint64_t v = n.value;
    if (is_char && v >= 0xD800 && v <= 0xDFFF)
        fail(b, n.end, "half a character");
    if (type->kind >= DOL_KIND_I8 && type->kind <= DOL_KIND_I64)
        v = (v >> 1) ^ (v & 1 ? UINT64_MAX : 0);
    switch (type->size) {
    case 1: *(uint8_t *)out = (uint8_t)v; break;
    case 2: *(uint16_t *)out = (uint16_t)v; break;
    case 4: *(uint32_t *)out = (uint32_t)v; break;
    default: *(uint64_t *)out = v; break;
    }
    return n.end;
}

static inline uint32_t unpack_four(const char *at)
{
    const unsigned char *b = (const unsigned char *)at;
    return b[0] | (uint32_t)b[1] << 8 | (uint32_t)b[2] << 16 | (uint32_t)b[3] << 24;
}

static inline const char *unpack_float(const Bytes *b, const char *at, const dol_Type *type,
                                       void *out)
{
    need(b, at, type->size);
    uint32_t low = unpack_four(at);
    bool odd;
    if (type->kind == DOL_KIND_F32) {
        memcpy(out, &low, sizeof low);
        odd = isnan(*(float *)out) && low != NAN_32;
    } else {
        uint64_t bits = low | (uint64_t)unpack_four(at + 4) << 32;
        memcpy(out, &bits, sizeof bits);
        odd = isnan(*(double *)out) && bits != NAN_64;
    }
    if (odd)
        fail(b, at + type->size, "a NaN of another kind");
    return at + type->size;
}

static DOL_APART void check_text(const Bytes *b, const char *at, const char *end)
{
    for (size_t n; at != end; at += n) {
        dol_Char c;
        if (!(n = dol_utf8_decode(at, (size_t)(end - at), &c)))
            fail(b, end, "a text that is not UTF-8");
    }
}

static inline const char *unpack_string(Bytes *b, const char *at, dol_String *out)
{
    Number n = unpack_u64(b, at, SIZE_MAX / 2);
    need(b, n.end, n.value);
    spend(b, n.end, n.value);
    size_t len = (size_t)n.value, low = count_low_bytes(n.end, len);
    if (low < len)
        check_text(b, n.end + low, n.end + len);
    *out = (dol_String){len ? dol_copy_bytes(dol_alloc(b->ctx, len), n.end, len) : "", len};
    return n.end + len;
}

static const char *unpack(Bytes *b, const char *at, const dol_Field *f, uint32_t count, char *out);

/* Reads the items of a list of UInt8. */
static const char *unpack_bytes(const Bytes *b, const char *at, uint32_t count, void *out)
{
    size_t low = count_low_bytes(at, count);
    dol_list_of(b->ctx, out, at, count, 1);
    uint8_t *to = dol_list_load(out).data;
    at += low;
    for (size_t i = low; i < count; i++) {
        Number n = unpack_u64(b, at, UINT8_MAX);
        to[i] = (uint8_t)n.value;
        at = n.end;
    }
    return at;
}

static DOL_APART const char *unpack_items(Bytes *b, const char *at, const dol_Type *type,
                                          uint64_t count, void *out)
{
    const dol_Type *key = type->kind == DOL_KIND_SET ? type->elem : type->key;
    size_t step = dol_step(type);
    dol_Parts p;
    const dol_Field *f = dol_item_parts(type, &p);
    if (count > (uint64_t)(b->end - at))
        fail(b, at, "more items than bytes");
    spend(b, at, count * step);
    if (type->kind == DOL_KIND_LIST && type->elem->kind == DOL_KIND_U8)
        return unpack_bytes(b, at, (uint32_t)count, out);
    uint64_t room = count * step < RESERVED ? count : RESERVED / step;
    room += room <= DOL_TREE ? 2 : 0;
    dol_List l = {dol_block(b->ctx, room, step), 0, (uint32_t)room};
    bool numbers = type->kind == DOL_KIND_LIST && type->elem->kind == DOL_KIND_U64;
    for (uint64_t i = 0; i < count; i++) {
        char *item = dol_list_add(b->ctx, &l, step);
        if (numbers) {
            Number n = unpack_u64(b, at, UINT64_MAX);
            memcpy(item, &n.value, sizeof n.value);
            at = n.end;
            continue;
        }
        at = unpack(b, at, f, p.count, memset(item, 0, step));
        if (key && i && dol_compare(key, item - step, item) >= 0)
            fail(b, at, "keys that are not in order");
    }
    dol_list_store(out, l);
    return at;
}

static inline const char *unpack_tag(const Bytes *b, const char *at, const dol_Type *type,
                                     void *out)
{
    bool two = type->kind == DOL_KIND_OPTION || type->kind == DOL_KIND_RESULT;
    uint32_t count = two ? 2 : type->count;
    if (!count)
        fail(b, at, "a value of a type that has none");
    Number n = unpack_u64(b, at, count - 1u);
    dol_set_tag(type, out, (uint32_t)n.value);
    return n.end;
}

static inline const char *unpack_part(Bytes *b, const char *at, const dol_Type *type, void *out)
{
    Number n;
    switch (type->kind) {
    case DOL_KIND_UNIT: return unpack_u64(b, at, 0).end;
    case DOL_KIND_BOOL:
        n = unpack_u64(b, at, 1);
        *(bool *)out = n.value != 0;
        return n.end;
    case DOL_KIND_U64:
        n = unpack_u64(b, at, UINT64_MAX);
        *(uint64_t *)out = n.value;
        return n.end;
    case DOL_KIND_I8:
    case DOL_KIND_I16:
    case DOL_KIND_I32:
    case DOL_KIND_I64:
    case DOL_KIND_U8:
    case DOL_KIND_U16:
    case DOL_KIND_U32:
    case DOL_KIND_CHAR: return unpack_integer(b, at, type, out);
    case DOL_KIND_F32:
    case DOL_KIND_F64: return unpack_float(b, at, type, out);
    case DOL_KIND_STRING: return unpack_string(b, at, out);
    case DOL_KIND_LIST:
    case DOL_KIND_SET:
    case DOL_KIND_MAP:
        n = unpack_u64(b, at, UINT32_MAX);
        return n.value ? unpack_items(b, n.end, type, n.value, out) : n.end;
    case DOL_KIND_FUN: fail(b, at, "a function cannot come from outside");
    case DOL_KIND_ENUM:
    case DOL_KIND_VARIANT:
    case DOL_KIND_OPTION:
    case DOL_KIND_RESULT: at = unpack_tag(b, at, type, out); break;
    case DOL_KIND_RECORD:
    case DOL_KIND_TUPLE:
    case DOL_KIND_NAMED:
        if (type->count == 0)
            return unpack_u64(b, at, 0).end;
        break;
    }
    dol_Parts p;
    const dol_Field *f = dol_parts(type, out, &p);
    return p.count ? unpack(b, at, f, p.count, out) : at;
}

/* Reads the `count` fields `f` into `out`. The constraints of each field are checked as soon as it
   has been read, which avoids a second traversal. */
static const char *unpack(Bytes *b, const char *at, const dol_Field *f, uint32_t count, char *out)
{
    if (++b->depth > DOL_NESTING)
        fail(b, at, "nested too deeply");
    for (; count; count--, f++) {
        const dol_Type *type = f->type;
        while (dol_is_wrapper(type) && !type->fields->type->constraint_count)
            type = type->fields->type;
        at = unpack_part(b, at, type, out + f->offset);
        if (f->type->constraint_count && b->valid)
            b->valid = dol_meets(b->ctx, f->type, out + f->offset);
    }
    b->depth--;
    return at;
}

void dol_unpack_within(dol_Context *ctx, const dol_Type *type, dol_String bytes, size_t budget,
                       void *out)
{
    Bytes b = {ctx, bytes.data, dol_bytes_at(bytes.data, bytes.len), budget, 0, true};
    dol_Parts p;
    const dol_Field *f = first_parts(type, out, &p);
    /* If first_parts returned a record's fields, that record counts as one level of nesting. */
    b.depth = f != p.made;
    const char *end = unpack(&b, b.start, f, p.count, memset(out, 0, type->size));
    if (end != b.end)
        fail(&b, end, "more bytes than the value has");
    if (!b.valid)
        dol_trap_input(ctx, type, out);
}

void dol_unpack(dol_Context *ctx, const dol_Type *type, dol_String bytes, void *out)
{
    dol_unpack_within(ctx, type, bytes, SIZE_MAX, out);
}
