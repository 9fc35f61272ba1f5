/* Emits the operations on generic types such as lists and maps, as thin typed wrappers around
   libdol's functions. */
#include "emit/c/c.h"

#include <assert.h>
#include <string.h>

static const char *const verbs[COP_COUNT] = {
#define OP(kind, verb) verb,
#include "emit/c/ops.def"
#undef OP
};

static const char *op_name(Cg *g, const COp *op)
{
    const CType *c = c_info(g, op->type);
    if (op->kind == COP_APPLY)
        return arena_printf(g->arena, "dol_%s_apply", c->arg);
    if (op->kind == COP_LIST_SORT_KEYS)
        return arena_printf(g->arena, "%s_sort_by_%s", c->name, c_info(g, op->other->elem)->arg);
    return c_derived(g, c->name, verbs[op->kind]);
}

static bool is_checker(COpKind k)
{
    return k == COP_CHK_ADD || k == COP_CHK_SUB || k == COP_CHK_MUL || k == COP_CHK_DIV;
}

static bool is_by_parts(const Cg *g, const COp *op)
{
    return (op->kind == COP_COPY || op->kind == COP_EQUAL) && c_has_parts(g, op->type);
}

const char *c_op(Cg *g, CUnit *u, COpKind kind, HType *type, HType *other)
{
    /* Store `other` only for the kinds of operation that use it. */
    COp op = {kind, type,
              kind == COP_LIST_SORT_KEYS || is_checker(kind) || kind == COP_LIST_POP ||
                      kind == COP_MAP_INSERT || kind == COP_MAP_REMOVE
                  ? other
                  : NULL};
    const char *name = op_name(g, &op);
    for (uint32_t i = 0; i < u->ops.len; i++)
        if (u->ops.data[i].kind == kind && u->ops.data[i].type == type &&
            (kind != COP_LIST_SORT_KEYS || u->ops.data[i].other == other))
            return name;
    if (is_by_parts(g, &op)) /* queue the fields' operations first, so they are defined first */
        c_need_parts(g, u, kind, type);
    vec_push(g->arena, &u->ops, op);
    c_need_type(g, u, type);
    if (op.other)
        c_need_type(g, u, op.other);
    return name;
}

typedef struct Writer {
    Cg *g;
    CUnit *u;
    CText *o;
    const char *fn, *type, *elem; /* C names of the function, the type, and the type's elements */
    const COp *op;
} Writer;

/* Writes the code template `text`, replacing placeholders with C names.

   %T is the type, and %D is its descriptor. %E is the element or value type, and %I is the element
   type's descriptor. %K is the key type. %R is the type of a stored item: the entry type for a map,
   otherwise the same as %E. %O is the type op->other. */
static void write(const Writer *w, const char *text)
{
    while (*(text = c_code_before_percent(w->o, text))) {
        switch (text[1]) {
        case 'T': c_put(w->o, w->type); break;
        case 'R':
            c_put(w->o, w->op->type->kind == HT_MAP ? w->type : w->elem);
            c_put(w->o, w->op->type->kind == HT_MAP ? "_entry" : "");
            break;
        case 'E': c_put(w->o, w->elem); break;
        case 'K': c_put(w->o, c_info(w->g, w->op->type->key)->name); break;
        case 'O': c_put(w->o, c_info(w->g, w->op->other)->name); break;
        case 'D': c_put(w->o, c_desc(w->g, w->u, w->op->type)); break;
        case 'I': c_put(w->o, c_desc(w->g, w->u, w->op->type->elem)); break;
        default: assert(false && "a name that the tables do not have");
        }
        text += 2;
    }
}

/* Writes the signature of the operation's function. `result` is the C return type, and must end
   with a space or '*'. */
static void open_op(const Writer *w, const char *result, const char *params)
{
    c_code(w->o, "\nstatic inline ");
    write(w, result);
    c_printf(w->o, "%s(", w->fn);
    c_align(w->o);
    write(w, params);
    c_code(w->o, ")\n{\n");
}

typedef struct OpText {
    COpKind kind;
    const char *result, *params, *body;
} OpText;

#define BY_VALUE "    %T result;\n"
static const OpText texts[] = {
    {COP_LIST_AT, "const %E *", "dol_Context *ctx, %T list, uint64_t index, const char *at",
     "    return (const %E *)dol_get(dol_list_load(&list), dol_index(ctx, index, list.len, at), "
     "sizeof(%E));\n"},
    {COP_LIST_GET, "const %E *", "%T list, uint64_t index",
     "    return (const %E *)dol_get(dol_list_load(&list), index, sizeof(%E));\n"},
    {COP_LIST_ITEM, "%E *", "dol_Context *ctx, %T *list, uint64_t index, const char *at",
     "    return (%E *)dol_list_item(ctx, list, index, sizeof(%E), at);\n"},
    {COP_LIST_CHANGE, "%E *", "dol_Context *ctx, %T *list, uint64_t index",
     "    return (%E *)dol_list_change(ctx, list, index, sizeof(%E));\n"},
    {COP_RUN, "const %R *", "%T list, uint64_t from, uint64_t *end",
     "    return (const %R *)dol_run_from(dol_list_load(&list), from, end, sizeof(%R));\n"},
    {COP_LIST_OF, "%T ", "dol_Context *ctx, const %E *items, uint32_t count",
     BY_VALUE "    dol_list_of(ctx, &result, items, count, sizeof(%E));\n    return result;\n"},
    {COP_LIST_PUSH, "void ", "dol_Context *ctx, %T *list, %E item",
     "    *(%E *)dol_list_add(ctx, list, sizeof(%E)) = item;\n"},
    {COP_LIST_POP, "%O ", "dol_Context *ctx, %T *list",
     "    %O result = {0};\n    result.some = dol_list_pop(ctx, list, &result.value, sizeof(%E));\n"
     "    return result;\n"},
    {COP_LIST_INSERT, "void ",
     "dol_Context *ctx, %T *list, uint64_t index, %E item, const char *at",
     "    dol_list_insert(ctx, list, index, &item, sizeof(%E), at);\n"},
    {COP_LIST_REMOVE, "%E ", "dol_Context *ctx, %T *list, uint64_t index, const char *at",
     "    %E item;\n    dol_list_remove(ctx, list, index, &item, sizeof(%E), at);\n"
     "    return item;\n"},
    {COP_LIST_SLICE, "%T ", "dol_Context *ctx, %T list, uint64_t from, uint64_t to",
     BY_VALUE "    dol_list_slice(ctx, &list, from, to, sizeof(%E), &result);\n"
              "    return result;\n"},
    {COP_LIST_CONCAT, "%T ", "dol_Context *ctx, %T a, %T b",
     BY_VALUE "    dol_list_concat(ctx, &a, &b, sizeof(%E), &result);\n    return result;\n"},
    {COP_LIST_REVERSE, "%T ", "dol_Context *ctx, %T list",
     BY_VALUE "    dol_list_reverse(ctx, &list, sizeof(%E), &result);\n    return result;\n"},
    {COP_LIST_SORT, "%T ", "dol_Context *ctx, %T list",
     BY_VALUE "    dol_list_sort(ctx, &%I, &list, &result);\n    return result;\n"},
    {COP_LIST_DEDUP, "%T ", "dol_Context *ctx, %T list",
     BY_VALUE "    dol_list_dedup(ctx, &%I, &list, &result);\n    return result;\n"},
    {COP_MAP_OF, "%T ", "dol_Context *ctx, const %T_entry *entries, uint32_t count, const char *at",
     BY_VALUE "    dol_map_of(ctx, &%D, &result, entries, count, at);\n    return result;\n"},
    {COP_MAP_ENTRY, "const %T_entry *", "%T map, uint64_t index",
     "    return (const %T_entry *)dol_get(dol_list_load(&map), index, sizeof(%T_entry));\n"},
    {COP_MAP_VALUE, "%E *", "dol_Context *ctx, %T *map, uint64_t index",
     "    return &((%T_entry *)dol_list_change(ctx, map, index, sizeof(%T_entry)))->value;\n"},
    {COP_MAP_INSERT, "%O ", "dol_Context *ctx, %T *map, %K key, %E value",
     "    %O old = {0};\n    old.some = dol_map_insert(ctx, &%D, map, &key, &value, &old.value);\n"
     "    return old;\n"},
    {COP_MAP_REMOVE, "%O ", "dol_Context *ctx, %T *map, %K key",
     "    %O old = {0};\n    old.some = dol_map_remove(ctx, &%D, map, &key, &old.value);\n"
     "    return old;\n"},
    {COP_SET_UNION, "%T ", "dol_Context *ctx, %T a, %T b",
     BY_VALUE "    dol_set_union(ctx, &%D, &a, &b, &result);\n    return result;\n"},
    {COP_SET_INTERSECT, "%T ", "dol_Context *ctx, %T a, %T b",
     BY_VALUE "    dol_set_intersect(ctx, &%D, &a, &b, &result);\n    return result;\n"},
    {COP_SET_DIFF, "%T ", "dol_Context *ctx, %T a, %T b",
     BY_VALUE "    dol_set_diff(ctx, &%D, &a, &b, &result);\n    return result;\n"},
    {COP_STR_CHARS, "%T ", "dol_Context *ctx, dol_String s",
     BY_VALUE "    dol_string_chars(ctx, s, &result);\n    return result;\n"},
    {COP_STR_BYTES, "%T ", "dol_Context *ctx, dol_String s",
     BY_VALUE "    dol_string_bytes(ctx, s, &result);\n    return result;\n"},
    {COP_COPY, "%T ", "dol_Context *ctx, const %T *value",
     BY_VALUE "    dol_copy(ctx, &%D, value, &result);\n    return result;\n"},
};

static void write_table_op(const Writer *w, const OpText *t)
{
    open_op(w, t->result, t->params);
    write(w, t->body);
    c_code(w->o, "}\n");
}

static void write_sort_by(const Writer *w)
{
    open_op(w, "%T ", "dol_Context *ctx, %T list, %O keys");
    write(w, "    %T result;\n    dol_list_sort_keys(ctx, sizeof(%E), &list, &");
    c_printf(w->o, "%s, &keys, &result);\n    return result;\n}\n",
             c_desc(w->g, w->u, w->op->other->elem));
}

static void write_checked(const Writer *w)
{
    static const char *const names[] = {"add", "sub", "mul", "div"};
    open_op(w, "%T ", "%O a, %O b");
    c_printf(w->o,
             "    %s result = {0};\n    result.some = dol_chk_%s_%s(a, b, &result.value);\n"
             "    return result;\n}\n",
             w->type, names[w->op->kind - COP_CHK_ADD], c_num(w->op->other));
}

static void write_parse(const Writer *w)
{
    HType *value = w->op->type->cases.data[1].fields.data[0].type;
    open_op(w, "%T ", "dol_String text");
    c_printf(w->o,
             "    %s result = {0};\n    result.some = dol_parse(&%s, text, &result.value);\n"
             "    return result;\n}\n",
             w->type, c_desc(w->g, w->u, value));
}

static void write_check(const Writer *w)
{
    HType *t = w->op->type;
    const char *desc = c_desc(w->g, w->u, t);
    open_op(w, "void ", "dol_Context *ctx, const %T *value, const char *at");
    if (c_info(w->g, t)->unit != NO_UNIT && c_has_parts(w->g, t)) {
        c_printf(w->o, "    if (!%s(ctx, value))\n", c_derived(w->g, w->type, "valid"));
    } else {
        c_printf(w->o, "    if (!dol_valid(ctx, &%s, value))\n", desc);
    }
    c_printf(w->o, "        dol_trap_invalid(ctx, &%s, value, at);\n}\n", desc);
}

static void write_by_parts(const Writer *w)
{
    if (w->op->kind == COP_COPY) {
        open_op(w, "%T ", "dol_Context *ctx, const %T *value");
        c_copy_parts(w->g, w->u, w->o, w->op->type);
    } else {
        open_op(w, "bool ", "const %T *a, const %T *b");
        c_equal_parts(w->g, w->u, w->o, w->op->type);
    }
    c_code(w->o, "}\n");
}

/* Writes the parameter types of a function type. If `named` is true, also names the parameters a0,
   a1 and so on. */
static void write_params(const Writer *w, bool named)
{
    const HType *t = w->op->type;
    for (uint32_t i = 0; i < t->params.len; i++) {
        c_code(w->o, ", ");
        c_param_type(w->g, w->u, w->o, t->params.data[i], hir_takes_ref(t, i));
        if (named)
            c_printf(w->o, "a%u", i);
    }
}

static void write_apply(const Writer *w)
{
    HType *t = w->op->type;
    bool value = t->result->kind != HT_UNIT;
    const char *result = value ? c_type(w->g, w->u, t->result) : "void";
    c_printf(w->o, "\nstatic inline %s %s(", result, w->fn);
    c_align(w->o);
    c_code(w->o, "dol_Context *ctx, dol_Fun f");
    write_params(w, true);
    c_code(w->o, value ? ")\n{\n    return " : ")\n{\n    ");
    c_printf(w->o, "((%s (*)(dol_Context *, const void *", result);
    write_params(w, false);
    c_code(w->o, "))f.code->call)(ctx, f.env");
    for (uint32_t i = 0; i < t->params.len; i++)
        c_printf(w->o, ", a%u", i);
    c_code(w->o, ");\n}\n");
}

void c_emit_op(Cg *g, CUnit *u, CText *o, const COp *op)
{
    HType *t = op->type;
    Writer w = {g, u, o, op_name(g, op), c_info(g, t)->name, NULL, op};
    w.elem = t->elem ? c_info(g, t->elem)->name : NULL;
    if (op->kind == COP_APPLY) {
        write_apply(&w);
    } else if (op->kind == COP_LIST_SORT_KEYS) {
        write_sort_by(&w);
    } else if (op->kind == COP_PARSE) {
        write_parse(&w);
    } else if (op->kind == COP_CHECK) {
        write_check(&w);
    } else if (is_by_parts(g, op)) {
        write_by_parts(&w);
    } else if (is_checker(op->kind)) {
        write_checked(&w);
    } else {
        for (size_t i = 0; i < sizeof texts / sizeof *texts; i++)
            if (texts[i].kind == op->kind)
                write_table_op(&w, &texts[i]);
    }
}
