/* The C calling conventions of the supported architectures. By-value arguments are structs of at
   most two scalars; results can have any size. On i386, all arguments are passed on the stack.
   Sources:

     - System V Application Binary Interface, AMD64 Architecture Processor Supplement, 3.2.3
     - System V Application Binary Interface, Intel386 Architecture Processor Supplement, 2.2
     - Procedure Call Standard for the Arm 64-bit Architecture, 6.8
     - RISC-V Calling Conventions: integer and hardware floating-point conventions, LP64D */
#include "emit/llvm/llvm.h"

enum { WORD = 8, MAX_LEAVES = 4, MAX_BYTES = WORD * MAX_LEAVES };

/* A value flattened into its scalar fields, which determine its register classes. */
typedef struct Leaves {
    struct {
        char kind; /* see LPart.kind */
        uint32_t offset, bytes;
    } items[MAX_LEAVES];
    uint32_t n;
    uint32_t integers; /* bit i is set if word i contains an integer */
    bool many;         /* the value has more than MAX_LEAVES scalars */
    bool overlaps;     /* some scalars are members of a union */
} Leaves;

static void add_leaf(Leaves *l, char kind, uint32_t offset, uint32_t bytes)
{
    if (kind == 'i')
        l->integers |= 1u << offset / WORD;
    if (l->n == MAX_LEAVES) {
        l->many = true;
        return;
    }
    l->items[l->n].kind = kind;
    l->items[l->n].offset = offset;
    l->items[l->n++].bytes = bytes;
}

static void add_leaves(const LGen *g, Leaves *l, const HType *t, uint32_t offset)
{
    const Layout *lay = ll_layout(g, t);
    if (t->kind == HT_RECORD) {
        for (uint32_t i = 0; i < t->fields.len; i++)
            add_leaves(g, l, t->fields.data[i].type, offset + lay->offsets[i]);
        if (!t->fields.len)
            add_leaf(l, 'i', offset, 1);
    } else if (t->kind == HT_VARIANT) {
        add_leaf(l, 'i', offset, layout_tag_size(t));
        l->overlaps |= t->variant_origin != HV_OPTION && lay->kind > HT_F64;
        for (uint32_t i = 0; i < t->cases.len; i++)
            for (uint32_t j = 0; j < t->cases.data[i].fields.len; j++)
                add_leaves(g, l, t->cases.data[i].fields.data[j].type,
                           offset + lay->payloads[i][j]);
        /* A string, function or collection: treat it as two integer words. */
    } else if (t->kind > HT_F64) {
        add_leaf(l, 'i', offset, WORD);
        add_leaf(l, 'i', offset + WORD, WORD);
    } else {
        char kind = t->kind == HT_F32 ? 'f' : t->kind == HT_F64 ? 'd' : 'i';
        add_leaf(l, kind, offset, lay->size);
    }
}

static void add_part(LPass *p, char kind, uint32_t offset, uint32_t bytes, uint32_t align)
{
    p->parts[p->n++] = (LPart){kind, (uint8_t)offset, (uint8_t)bytes, (uint8_t)align, 64};
}

/* Splits a value into machine words. Each word is passed in an integer register, except on x86-64,
   where a word that contains only floats is passed in an SSE register. */
static void by_words(const LGen *g, LPass *p, const Leaves *l, const Layout *lay)
{
    for (uint32_t at = 0; at < lay->size; at += WORD) {
        uint32_t bytes = lay->size - at < WORD ? lay->size - at : WORD;
        bool integer = g->arch != L_X86_64 || l->integers >> at / WORD & 1;
        add_part(p, integer ? 'i' : bytes == WORD ? 'd' : 'f', at, bytes, lay->align);
    }
}

/* AArch64: whether the value is a homogeneous floating-point aggregate, that is, up to four floats
   of the same type. Each float is then passed in its own register. */
static bool only_floats(const Leaves *l)
{
    for (uint32_t i = 0; i < l->n; i++)
        if (l->items[i].kind == 'i' || l->items[i].kind != l->items[0].kind)
            return false;
    return l->n && !l->many && !l->overlaps;
}

/* RISC-V: whether the value consists of one or two scalars, at least one of which is a float. The
   scalars of such a value are passed as if they were separate arguments. */
static bool like_scalars(const Leaves *l)
{
    bool floats = false;
    for (uint32_t i = 0; i < l->n; i++)
        floats |= l->items[i].kind != 'i';
    return floats && l->n <= 2 && !l->many && !l->overlaps;
}

static void by_leaves(LPass *p, const Leaves *l)
{
    for (uint32_t i = 0; i < l->n; i++)
        add_part(p, l->items[i].kind, l->items[i].offset, l->items[i].bytes, l->items[i].bytes);
}

static uint32_t count(const LPass *p, bool integers)
{
    uint32_t n = 0;
    for (uint32_t i = 0; i < p->n; i++)
        n += (p->parts[i].kind == 'i') == integers;
    return n;
}

static bool is_scalar(const LGen *g, const HType *t)
{
    return t->kind <= HT_F64 || (t->kind == HT_VARIANT && ll_is_scalar(g, t));
}

static LPass classify(const LGen *g, const HType *t)
{
    const Layout *lay = ll_layout(g, t);
    LPass p = {.how = L_PARTS};
    Leaves l = {.n = 0};
    if (is_scalar(g, t)) {
        char kind = t->kind == HT_F32 ? 'f' : t->kind == HT_F64 ? 'd' : 'i';
        p.how = L_SCALAR;
        add_part(&p, kind, 0, lay->size, lay->size);
        return p;
    }
    if (g->arch == L_I386 && ll_is_scalar(g, t)) {
        add_part(&p, 'i', 0, lay->size, lay->align);
        p.parts[0].wide = lay->size == WORD ? 64 : 32;
        return p;
    }
    if (g->arch == L_I386)
        return (LPass){.how = L_COPY};
    if (lay->size > MAX_BYTES) {
        p.how = L_POINTER;
        return p;
    }
    add_leaves(g, &l, t, 0);
    if (g->arch == L_AARCH64 && only_floats(&l))
        by_leaves(&p, &l);
    else if (lay->size > 2 * WORD)
        p.how = L_POINTER;
    else if (g->arch == L_RISCV64 && like_scalars(&l))
        by_leaves(&p, &l);
    else
        by_words(g, &p, &l, lay);
    if (g->arch == L_AARCH64 && p.how == L_PARTS && p.n > 1)
        p.how = L_ARRAY;
    return p;
}

LRegs ll_registers(const LGen *g)
{
    return (LRegs){g->arch == L_X86_64 ? 6 : 8, 8};
}

LPass ll_pass(const LGen *g, const HType *t, LRegs *left)
{
    LPass p = classify(g, t);
    int integers = (int)count(&p, true), floats = (int)count(&p, false);
    bool fits = (!integers || integers <= left->integers) && (!floats || floats <= left->floats);
    if (p.how == L_POINTER) {
        left->integers--;
        return p;
    }
    if (g->arch == L_I386)
        return p;
    if (p.how == L_PARTS && p.n > 1 && !fits && g->arch == L_X86_64)
        return (LPass){.how = L_COPY};
    if (p.how == L_PARTS && !fits && g->arch == L_RISCV64 && floats) {
        p.n = 0; /* out of registers: fall back to the integer convention */
        by_words(g, &p, &(Leaves){.n = 0}, ll_layout(g, t));
        integers = p.n;
        floats = 0;
    }
    left->integers -= integers;
    left->floats -= floats;
    return p;
}

LPass ll_result(const LGen *g, const HType *t)
{
    if (t->kind == HT_UNIT)
        return (LPass){.how = L_NOTHING};
    LPass p = classify(g, t);
    if (p.how == L_ARRAY)
        p.how = L_PARTS;
    if (p.how != L_SCALAR && g->arch == L_I386)
        p.how = L_POINTER;
    return p;
}

const char *ll_copy_type(const LGen *g, uint32_t size)
{
    return arena_printf(g->arena, "ptr byval([%u x i8]) align %u", size, g->word);
}

const char *ll_result_type(const LGen *g, const LPass *p, const HType *t)
{
    Out o = {.arena = g->arena};
    if (p->how == L_NOTHING || p->how == L_POINTER)
        return "void";
    if (p->how == L_SCALAR)
        return ll_scalar_type(ll_kind(g, t));
    for (uint32_t i = 0; i < p->n; i++)
        out_printf(&o, "%s%s", i ? ", " : p->n > 1 ? "{ " : "", ll_part_type(&p->parts[i]));
    out_str(&o, p->n > 1 ? " }" : "");
    return o.data;
}

const char *ll_part_type(const LPart *p)
{
    return p->kind == 'f' ? "float" : p->kind == 'd' ? "double" : p->wide == 64 ? "i64" : "i32";
}

const char *ll_extension(const LGen *g, const HType *t)
{
    HTypeKind k = ll_kind(g, t);
    if (g->arch == L_AARCH64 || !is_scalar(g, t))
        return "";    /* on AArch64, the callee extends */
    switch ((int)k) { /* the cast silences -Wswitch; other kinds need no extension */
    case HT_UNIT:
    case HT_BOOL:
    case HT_U8:
    case HT_U16: return "zeroext";
    case HT_I8:
    case HT_I16: return "signext";
    case HT_CHAR:
    case HT_I32:
    case HT_U32: return g->arch == L_RISCV64 ? "signext" : "";
    default: return "";
    }
}
