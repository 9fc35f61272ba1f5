/* The versioned encoding of every DOL value that a node stores, sends or signs.

   A format is an integer that identifies the layout of all such types, and the rules of the ledger.
   Each format adds types, fields or cases to the previous one, as listed in history.def. A build
   reads and writes every format from MESH_FORMAT to its newest one.

   A value is always written in the oldest format that can represent it. Old nodes can therefore
   read everything that uses no new feature, and a signature stays valid in later formats.

   The functions that take a dol_Context must run inside a call of it. The context owns the results,
   and errors are traps. docs/enr/design/lifecycle.md#formats-and-upgrades explains the design. */
#ifndef ENR_CORE_FORMAT_H
#define ENR_CORE_FORMAT_H

#include <dol/dol.h>

/* The first format. It never changes: it also identifies the layouts that enclose encoded values,
   such as the headers of datagrams and of log records. */
enum { MESH_FORMAT = 10 };

typedef struct core_Change {
    uint8_t format; /* the first format that has the addition */
    const dol_Type *type;
    /* "field", "Case" or "Case.field", or NULL if the whole type is new. In older formats, a field
       has its default value, or else zero, false, None or an empty collection. */
    const char *name;
    /* Whether an older reader gets the value without the addition. Otherwise it cannot read a value
       that uses the addition. A signature need not cover an optional field. */
    bool is_optional;
    const char *substitute; /* for an optional case: an older case without a payload */
} core_Change;

typedef struct core_History {
    uint8_t newest;
    const core_Change *changes; /* ends with an element whose `type` is NULL */
} core_History;

core_History core_history(void);
/* Returns the change that added a type, a case or a field, or NULL if there is none. `of_case` and
   `field` may be NULL. */
const core_Change *core_find_change(const dol_Type *type, const dol_Case *of_case,
                                    const dol_Field *field);
/* Returns the packed value that a field has in the formats that lack it. */
dol_String core_default_of(dol_Context *ctx, const dol_Field *field);

/* ---- Values whose format is stored beside them, as in a frame ---- */

typedef struct core_Packed {
    dol_String bytes;
    uint8_t format;
} core_Packed;

/* Packs a value for a node whose newest format is `reader`, without the optional additions of later
   formats. The result's format exceeds `reader` if the value uses a later mandatory addition. */
core_Packed core_pack_for(dol_Context *ctx, const dol_Type *type, const void *value,
                          uint8_t reader);
/* Reads untrusted bytes into *out. `budget` is as for dol_unpack_within. */
void core_unpack(dol_Context *ctx, const dol_Type *type, core_Packed packed, size_t budget,
                 void *out);

/* ---- Encoded values, which state their own format ----

   In MESH_FORMAT, an encoded value is just the packed value. In later formats, the bytes 0x80 and 0
   and the format precede it. No packed integer, length or tag starts with those two bytes. */

dol_String core_encode(dol_Context *ctx, const dol_Type *type, const void *value);
/* Like core_encode, but omits optional additions as core_pack_for does. */
dol_String core_encode_for(dol_Context *ctx, const dol_Type *type, const void *value,
                           uint8_t reader);
/* Returns the bytes to sign or hash, which are the same in every build that can read the value. */
dol_String core_signed_bytes(dol_Context *ctx, const dol_Type *type, const void *value);
/* Reads untrusted bytes into *out. */
void core_decode(dol_Context *ctx, const dol_Type *type, dol_String bytes, void *out);
uint8_t core_format_of(dol_String encoded);
/* Separates an encoded value into its format and its packed bytes. */
core_Packed core_packed_of(dol_String encoded);

#endif
