/* How the values of a program are laid out in memory, and what libdol calls their types. All back
   ends that use libdol share this, whatever the size of a pointer is. */
#ifndef DOLC_EMIT_LAYOUT_H
#define DOLC_EMIT_LAYOUT_H

#include "hir/hir.h"

/* The layout that C compilers give to the types of the C target. */
typedef struct Layout {
    uint32_t size, align;
    uint32_t *offsets;   /* RECORD: of each field */
    uint32_t **payloads; /* VARIANT: of each field of each case */
    uint32_t entry;      /* MAP: bytes of an entry */
    uint32_t value;      /* MAP: offset of the value in an entry */
    HTypeKind kind;      /* BOOL to F64: a number; UNIT: nothing; else in memory. A record of one
                            field that is a number is a number, too. */
    bool points;         /* holds a string, list, map, set or function */
} Layout;

typedef struct Layouts {
    const HProgram *hp;
    Arena *arena;
    uint32_t pointer; /* bytes of a pointer and of size_t: 4 or 8 */
    uint32_t wide;    /* alignment of 64-bit fields: 8, or 4 on i386 */
    Layout *of;       /* by HType.id */
} Layouts;

/* Computes the layouts of all types. The arrays are in the arena. */
void layouts_make(Layouts *all, const HProgram *p, Arena *a, uint32_t pointer, uint32_t wide);
static inline const Layout *layout_of(const Layouts *all, const HType *t)
{
    return &all->of[t->id];
}

/* Returns the offset of the next member of a structure, and increases *end and *align. */
uint32_t layout_place(const Layouts *all, const HType *t, uint32_t *end, uint32_t *align);
/* Returns the offsets of the first n variables in the structure that holds them, and its size. */
uint32_t *layout_locals(const Layouts *all, HLocal *const *locals, uint32_t n, uint32_t *size);
/* Returns the captures of a closure as fields. Sets *points as Layout.points of their record. */
HField *layout_captures(const Layouts *all, const HFunc *closure, bool *points);
/* Returns the offset of the member that a getter (HFunc.is_getter) returns. */
uint32_t layout_getter(const Layouts *all, const HFunc *getter);
uint32_t layout_tag_size(const HType *t);                  /* of a variant, in bytes */
uint32_t layout_tag_value(const HType *t, uint32_t case_); /* the tag that is stored for a case */

/* The flags and kinds of dol_Type in runtime/dol/dol.h. Smaller kinds equal HTypeKind. */
enum { DESC_POINTS = 1, DESC_VALIDATED = 2, DESC_ALIEN = 4 };
enum {
    DESC_STRING = 13,
    DESC_LIST,
    DESC_SET,
    DESC_MAP,
    DESC_RECORD,
    DESC_TUPLE,
    DESC_NAMED,
    DESC_ENUM,
    DESC_VARIANT,
    DESC_OPTION,
    DESC_RESULT,
    DESC_FUN
};
uint32_t layout_desc_kind(const Layouts *all, const HType *t);
uint32_t layout_desc_flags(const Layouts *all, const HType *t);
/* Returns the name of libdol's own descriptor for the type, or NULL. */
const char *layout_own_desc(const HProgram *p, const HType *t);

#endif
