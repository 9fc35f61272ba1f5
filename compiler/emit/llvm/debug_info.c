/* DWARF debug information (-g): source locations, types and variables. */
#include "emit/llvm/llvm.h"

#include "config.h"

#include <string.h>

/* The module-level metadata nodes have fixed ids. All other ids are allocated starting at
   M_FIRST. */
enum { M_UNIT, M_DWARF, M_VERSION, M_TYPE, M_FIRST };

static uint32_t add(LGen *g, const char *text)
{
    out_printf(&g->debug_info, "!%u = %s\n", g->next_metadata, text);
    return g->next_metadata++;
}

static const char *quoted(LGen *g, const char *s)
{
    Out o = {.arena = g->arena};
    out_char(&o, '"');
    for (; *s; s++) {
        unsigned char c = (unsigned char)*s;
        if (c < 0x20 || c >= 0x7F || c == '"' || c == '\\')
            out_printf(&o, "\\%02X", c);
        else
            out_char(&o, (char)c);
    }
    out_char(&o, '"');
    return o.data;
}

static uint32_t file_of(LGen *g, const SourceFile *f)
{
    uintptr_t known = (uintptr_t)map_get(&g->files, map_key(f));
    if (!known) {
        known = add(g, arena_printf(g->arena, "!DIFile(filename: %s, directory: \"\")",
                                    quoted(g, f->path)));
        map_put(g->arena, &g->files, map_key(f), (void *)known);
    }
    return (uint32_t)known;
}

/* Emits the module-level metadata. `f` may be any source file of the program. */
static void open_debug_info(LGen *g, const SourceFile *f)
{
    g->next_metadata = M_FIRST;
    uint32_t file = file_of(g, f);
    out_printf(&g->debug_info,
               "!llvm.dbg.cu = !{!%d}\n!llvm.module.flags = !{!%d, !%d}\n"
               "!%d = distinct !DICompileUnit(language: DW_LANG_C11, file: !%u, "
               "producer: \"dolc " PACKAGE_VERSION "\", isOptimized: %s, emissionKind: FullDebug)\n"
               "!%d = !{i32 7, !\"Dwarf Version\", i32 4}\n"
               "!%d = !{i32 2, !\"Debug Info Version\", i32 3}\n"
               "!%d = !DISubroutineType(types: !{})\n",
               M_UNIT, M_DWARF, M_VERSION, M_UNIT, file, g->options->optimize ? "true" : "false",
               M_DWARF, M_VERSION, M_TYPE);
}

void ll_source(LFunc *f, Span at)
{
    LGen *g = f->g;
    SourceFile *file = NULL;
    if (g->options->debug && at.lo)
        file = sources_find(&g->hp->session->sources, at.lo);
    if (!file)
        return;
    if (!g->next_metadata)
        open_debug_info(g, file);
    LineCol lc = source_linecol(file, at.lo);
    if (!f->scope) {
        uint32_t in = file_of(g, file);
        f->scope = add(g, arena_printf(g->arena,
                                       "distinct !DISubprogram(name: \"%s\", scope: !%u, "
                                       "file: !%u, line: %u, type: !%d, scopeLine: %u, "
                                       "spFlags: DISPFlagDefinition, unit: !%d)",
                                       g->c.funcs[f->fn->id].name, in, in, lc.line, M_TYPE, lc.line,
                                       M_UNIT));
    }
    f->location = add(g, arena_printf(g->arena, "!DILocation(line: %u, column: %u, scope: !%u)",
                                      lc.line, lc.column, f->scope));
}

/* ---- types, described as C structs ---- */

static uint32_t di_type_of(LGen *g, const HType *t);

static void add_part(LGen *g, Out *parts, const char *name, uint32_t di_type, uint32_t offset,
                     uint32_t size)
{
    uint32_t n = add(g, arena_printf(g->arena,
                                     "!DIDerivedType(tag: DW_TAG_member, name: %s, baseType: !%u, "
                                     "size: %u, offset: %u)",
                                     quoted(g, name), di_type, size * 8, offset * 8));
    out_printf(parts, "%s!%u", parts->len ? ", " : "", n);
}

static void add_field(LGen *g, Out *parts, const char *name, const HType *t, uint32_t offset)
{
    add_part(g, parts, name, di_type_of(g, t), offset, ll_layout(g, t)->size);
}

static const char *structure(LGen *g, const char *name, uint32_t size, const Out *parts)
{
    uint32_t all = add(g, arena_printf(g->arena, "!{%s}", parts->len ? parts->data : ""));
    return arena_printf(g->arena,
                        "distinct !DICompositeType(tag: DW_TAG_structure_type, name: %s, size: %u, "
                        "elements: !%u)",
                        quoted(g, name), size * 8, all);
}

static const char *scalar_di_type(LGen *g, const HType *t)
{
    const char *coding = t->kind == HT_BOOL                       ? "boolean"
                         : t->kind == HT_CHAR                     ? "UTF"
                         : t->kind == HT_F32 || t->kind == HT_F64 ? "float"
                         : t->kind >= HT_I8 && t->kind <= HT_I64  ? "signed"
                                                                  : "unsigned";
    const char *name = quoted(g, hir_type_spelled(g->arena, t));
    return arena_printf(g->arena, "!DIBasicType(name: %s, size: %u, encoding: DW_ATE_%s)", name,
                        ll_layout(g, t)->size * 8, coding);
}

static uint32_t pointer_to(LGen *g, uint32_t di_type)
{
    return add(g, arena_printf(g->arena,
                               "!DIDerivedType(tag: DW_TAG_pointer_type, baseType: !%u, "
                               "size: %u)",
                               di_type, g->word * 8));
}

/* Describes a string or collection as a pointer to its items and a length. */
static void sequence_parts(LGen *g, const HType *t, Out *parts)
{
    const HType *length = t->kind == HT_STRING ? ll_address_type(g) : hir_type(g->hp, HT_U32);
    uint32_t item = di_type_of(g, t->kind == HT_STRING ? hir_type(g->hp, HT_U8) : t->elem);
    if (t->kind == HT_MAP) {
        const Layout *l = ll_layout(g, t);
        Out entry = {.arena = g->arena};
        add_field(g, &entry, "key", t->key, 0);
        add_field(g, &entry, "value", t->elem, l->value);
        item = add(g, structure(g, "entry", l->entry, &entry));
    }
    add_part(g, parts, "data", pointer_to(g, item), 0, g->word);
    add_field(g, parts, "len", length, g->word);
}

/* Describes the tag of a variant as an enumeration. */
static uint32_t tag_di_type(LGen *g, const HType *t)
{
    Out cases = {.arena = g->arena};
    for (uint32_t i = 0; i < t->cases.len; i++)
        out_printf(&cases, "%s!%u", i ? ", " : "",
                   add(g, arena_printf(g->arena, "!DIEnumerator(name: %s, value: %u)",
                                       quoted(g, t->cases.data[i].name), layout_tag_value(t, i))));
    uint32_t all = add(g, arena_printf(g->arena, "!{%s}", cases.len ? cases.data : ""));
    return add(g,
               arena_printf(g->arena,
                            "!DICompositeType(tag: DW_TAG_enumeration_type, name: %s, "
                            "size: %u, elements: !%u)",
                            quoted(g, hir_type_spelled(g->arena, t)), layout_tag_size(t) * 8, all));
}

/* Describes a variant as its tag and the overlapping payloads of all its cases. */
static void variant_parts(LGen *g, const HType *t, Out *parts)
{
    add_part(g, parts, "tag", tag_di_type(g, t), 0, layout_tag_size(t));
    for (uint32_t i = 0; i < t->cases.len; i++) {
        const HCase *c = &t->cases.data[i];
        for (uint32_t j = 0; j < c->fields.len; j++)
            add_field(g, parts,
                      c->fields.len == 1 && c->is_tuple
                          ? c->name
                          : arena_printf(g->arena, "%s_%s", c->name, c->fields.data[j].name),
                      c->fields.data[j].type, ll_layout(g, t)->payloads[i][j]);
    }
}

static uint32_t di_type_of(LGen *g, const HType *t)
{
    uintptr_t known = (uintptr_t)map_get(&g->di_types, map_key(t));
    if (known)
        return (uint32_t)known;
    /* reserve the id before visiting the members, because types can be recursive */
    uint32_t number = g->next_metadata++;
    map_put(g->arena, &g->di_types, map_key(t), (void *)(uintptr_t)number);
    Out parts = {.arena = g->arena};
    if (t->kind == HT_VARIANT)
        variant_parts(g, t, &parts);
    else if (t->kind >= HT_STRING && t->kind != HT_RECORD && t->kind != HT_FUN)
        sequence_parts(g, t, &parts);
    for (uint32_t i = 0; t->kind == HT_RECORD && i < t->fields.len; i++)
        add_field(g, &parts, t->fields.data[i].name, t->fields.data[i].type,
                  ll_layout(g, t)->offsets[i]);
    const char *text = t->kind <= HT_F64 ? scalar_di_type(g, t)
                                         : structure(g, hir_type_spelled(g->arena, t),
                                                     ll_layout(g, t)->size, &parts);
    out_printf(&g->debug_info, "!%u = %s\n", number, text);
    return number;
}

void ll_variable(LFunc *f, const HLocal *l, uint32_t argument)
{
    LGen *g = f->g;
    const LHome *h = &f->homes[l->index];
    HTypeKind k = ll_kind(g, l->type);
    SourceFile *file = l->span.lo ? sources_find(&g->hp->session->sources, l->span.lo) : NULL;
    if (!f->location || !file || l->made || k == HT_UNIT)
        return;
    uint32_t in = file_of(g, file), di_type = di_type_of(g, l->type);
    uint32_t v = add(g, arena_printf(g->arena,
                                     "!DILocalVariable(name: %s, arg: %u, scope: !%u, file: !%u, "
                                     "line: %u, type: !%u)",
                                     quoted(g, l->name), argument, f->scope, in,
                                     source_linecol(file, l->span.lo).line, di_type));
    const char *how = h->kind == HOME_VALUE ? "value" : "declare", *through = "";
    LVal at = h->at;
    /* store the pointer on the stack, so that the debugger can still find it later */
    if (h->kind == HOME_POINTER) {
        at = ll_alloca(f, 8, 8);
        ll_emit_void(f, "store ptr %s, ptr %s", h->at, at);
        through = "DW_OP_deref";
    }
    ll_declare(
        g, arena_printf(g->arena, "declare void @llvm.dbg.%s(metadata, metadata, metadata)", how));
    ll_emit_void(f,
                 "call void @llvm.dbg.%s(metadata %s %s, metadata !%u, metadata !DIExpression(%s))",
                 how, h->kind == HOME_VALUE ? ll_scalar_type(k) : "ptr", at, v, through);
}
