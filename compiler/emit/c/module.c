/* Writes the .c file of a unit. Function bodies are generated first, because generating them
   reveals which types, helpers and headers the file needs. */
#include "emit/c/c.h"

#include "hir/order.h"

#include <string.h>

static void section(CText *o, const char *title)
{
    c_printf(o, "\n/* ---- %s ", title);
    for (size_t n = strlen(title) + 9; n < 96; n++)
        c_code(o, "-");
    c_code(o, " */\n\n");
}

/* The sections, in their order in the file. */
typedef enum Section {
    S_HEAD,
    S_ENVS,
    S_PROTOTYPES,
    S_DECLARED,
    S_CODES,
    S_CONSTANTS,
    S_AUTOMATA,
    S_OPS,
    S_BODIES,
    S_CONDITIONS,
    S_CHECKERS,
    S_LAWS,
    S_TRAITS,
    S_HOSTS,
    S_DESCRIPTORS,
    S_INSTANCES,
    S_TABLES,
    S_COUNT
} Section;

static const char *const titles[S_COUNT] = {
    [S_ENVS] = "Captured values",
    [S_PROTOTYPES] = "Private functions",
    [S_DECLARED] = "Descriptors that are defined below",
    [S_CODES] = "Function values",
    [S_CONSTANTS] = "Constants",
    [S_AUTOMATA] = "Regular expressions",
    [S_OPS] = "Operations on instances",
    [S_BODIES] = "Functions",
    [S_CONDITIONS] = "Conditions",
    [S_CHECKERS] = "Constraints",
    [S_LAWS] = "Laws",
    [S_TRAITS] = "Traits",
    [S_HOSTS] = "Host",
    [S_DESCRIPTORS] = "Descriptors",
    [S_INSTANCES] = "Descriptors of instances",
    [S_TABLES] = "Functions by name",
};

/* A byte range of Parts.text. All code is appended to that buffer as it is generated, and the
   slices are sorted into sections at the end. */
typedef struct Slice {
    size_t at, len;
} Slice;
typedef struct Parts {
    CText text;
    VEC(Slice) slices[S_COUNT];
} Parts;

/* Adds to section `s` all text that has been written since this function was last called. */
static void add_slice(Cg *g, Parts *p, Section s)
{
    size_t at = p->text.start, len = p->text.out.len - at;
    if (len)
        vec_push(g->arena, &p->slices[s], ((Slice){at, len}));
    p->text.start = p->text.out.len;
}

static void write_public(Cg *g, CUnit *u, CText *o)
{
    for (uint32_t i = 0; i < g->hp->funcs.len; i++) {
        if (c_is_shown(g, u, i))
            c_emit_function(g, u, o, g->hp->funcs.data[i]);
    }
}

/* Whether `f` belongs to a constraint of one of this unit's types. Such a function is defined
   before the checkers and descriptors that refer to it, so it usually needs no prototype. */
static bool is_condition(const Cg *g, const CUnit *u, const HFunc *f)
{
    return f->kind == HF_CONSTRAINT && c_info(g, f->locals.data[0]->type)->unit == u->id;
}

/* Writes the private functions queued in u->todo, starting at index *done. Functions that are
   queued while this runs are written too. */
static void write_private(Cg *g, CUnit *u, Parts *p, uint32_t *done)
{
    while (*done < u->todo.len) {
        HFunc *f = u->todo.data[(*done)++];
        c_emit_function(g, u, &p->text, f);
        add_slice(g, p, is_condition(g, u, f) ? S_CONDITIONS : S_BODIES);
    }
}

static void write_constants(Cg *g, CUnit *u, CText *o)
{
    for (uint32_t i = 0; i < g->hp->consts.len; i++) {
        HConst *c = g->hp->consts.data[i];
        if (c->value && !c->owner && !c_const_in_header(c) && c_unit_of(g, c->module) == u->id)
            c_define_const(g, u, o, c);
    }
}

static void write_descriptors(Cg *g, CUnit *u, CText *o)
{
    for (uint32_t i = 0; i < g->hp->types.len; i++) {
        HType *t = g->hp->types.data[i];
        if (c_info(g, t)->unit == u->id) {
            c_code(o, "\n");
            c_emit_descriptor(g, u, o, t);
        }
    }
}

static void write_ops(Cg *g, CUnit *u, Parts *p, uint32_t *done)
{
    while (*done < u->ops.len) {
        COp op = u->ops.data[(*done)++]; /* a copy, because c_emit_op may reallocate u->ops */
        c_emit_op(g, u, &p->text, &op);
    }
    add_slice(g, p, S_OPS);
}

static bool seen_before(const CUnit *u, uint32_t index)
{
    for (uint32_t i = 0; i < index; i++)
        if (u->closures.data[i] == u->closures.data[index])
            return true;
    return false;
}

static void write_closures(Cg *g, CUnit *u, Parts *p, uint32_t *done)
{
    while (*done < u->closures.len) {
        uint32_t i = (*done)++;
        if (seen_before(u, i))
            continue;
        c_emit_env(g, u, &p->text, u->closures.data[i]);
        add_slice(g, p, S_ENVS);
        c_emit_code(g, u, &p->text, u->closures.data[i]);
        add_slice(g, p, S_CODES);
    }
}

/* For each generic instance whose descriptor the unit needs, writes a forward declaration and a
   definition of the descriptor. `done`, indexed by type id, records which descriptors have already
   been written. */
static void write_instances(Cg *g, CUnit *u, Parts *p, bool *done)
{
    for (uint32_t i = 0; i < g->hp->types.len; i++) {
        HType *t = g->hp->types.data[i];
        if (!u->descriptor[i] || done[i])
            continue;
        done[i] = true;
        c_printf(&p->text, "static const dol_Type %s;\n", c_info(g, t)->desc);
        add_slice(g, p, S_DECLARED);
        c_emit_descriptor(g, u, &p->text, t);
        add_slice(g, p, S_INSTANCES);
        const HSystem *lawful = hir_lawful_state(g->hp, t);
        if (!lawful)
            continue;
        c_printf(&p->text, "static const dol_Laws %s;\n", c_laws(g, u, lawful));
        add_slice(g, p, S_DECLARED);
        c_emit_law_table(g, u, &p->text, lawful);
        add_slice(g, p, S_LAWS);
    }
}

/* Writes the private functions, closures, operations and descriptors that the generated code refers
   to. These can have dependencies of their own, so it repeats until nothing is missing. For
   example, a function may need the descriptor of a generic instance, which in turn needs the
   functions of its constraints. */
static void write_needed(Cg *g, CUnit *u, Parts *p)
{
    uint32_t functions = 0, closures = 0, ops = 0;
    bool *instances = ARENA_ARRAY(g->arena, bool, g->hp->types.len + 1);
    for (;;) {
        size_t before = p->text.out.len;
        write_private(g, u, p, &functions);
        write_closures(g, u, p, &closures);
        write_ops(g, u, p, &ops);
        if (p->text.out.len == before)
            write_instances(g, u, p, instances);
        if (p->text.out.len == before)
            return;
    }
}

static void write_prototypes(Cg *g, CUnit *u, CText *o)
{
    for (uint32_t i = 0; i < g->hp->funcs.len; i++) {
        HFunc *f = u->private_[i] ? g->hp->funcs.data[i] : NULL;
        if (f && (g->funcs[i].called || !is_condition(g, u, f)))
            c_declare_function(g, u, o, f);
    }
}

static void write_includes(Cg *g, const CUnit *u, CText *o)
{
    c_printf(o, "#include \"%s.h\"\n", u->base);
    bool some = false;
    for (uint32_t i = 0; i < g->nunits; i++) {
        if (!u->includes[i] || i == u->id)
            continue;
        c_printf(o, "%s#include \"%s.h\"\n", some ? "" : "\n", g->units[i].base);
        some = true;
    }
}

static void write_types(Cg *g, const CUnit *u, CText *o)
{
    uint32_t n = g->hp->types.len;
    bool *wanted = ARENA_ARRAY(g->arena, bool, n + 1), some = false;
    for (uint32_t i = 0; i < n; i++) {
        wanted[i] = u->in_source[i] && !u->in_header[i];
        some |= wanted[i];
    }
    if (!some)
        return;
    section(o, "Types");
    c_emit_types(g, o, wanted);
}

typedef void Writer(Cg *g, CUnit *u, CText *o);

static void write_part(Cg *g, CUnit *u, Parts *p, Section s, Writer *write)
{
    write(g, u, &p->text);
    add_slice(g, p, s);
}

/* Pragmas for the top of each generated .c file. They come before the #include lines so that they
   also apply to inline functions in the headers; gcc does not inline a function that was compiled
   with different options. They also disable warnings about tautological comparisons, which come
   from the user's DOL source. */
static const char rules[] = "/* These settings give floats the same bits on every machine. */\n"
                            "#if defined __clang__\n"
                            "#pragma STDC FP_CONTRACT OFF\n"
                            "#elif defined __GNUC__ && !defined __TINYC__\n"
                            "#pragma GCC optimize(\"fp-contract=off\")\n"
                            "#endif\n"
                            "#if defined __GNUC__ && !defined __TINYC__\n"
                            "#pragma GCC diagnostic ignored \"-Wtautological-compare\"\n"
                            "#pragma GCC diagnostic ignored \"-Wtype-limits\"\n"
                            "#endif\n\n";

static void write_head(Cg *g, CUnit *u, CText *o)
{
    c_banner(g, u, o);
    c_add_lines(o, rules);
    write_includes(g, u, o);
    write_types(g, u, o);
}

static void gather(Cg *g, CUnit *u, Parts *p)
{
    write_part(g, u, p, S_BODIES, write_public);
    write_part(g, u, p, S_CONSTANTS, write_constants);
    write_part(g, u, p, S_DESCRIPTORS, write_descriptors);
    write_part(g, u, p, S_CHECKERS, c_emit_checkers);
    write_part(g, u, p, S_LAWS, c_emit_laws);
    write_part(g, u, p, S_TRAITS, c_emit_traits);
    write_part(g, u, p, S_HOSTS, c_emit_host_functions);
    write_part(g, u, p, S_TABLES, c_emit_function_table);
    write_needed(g, u, p);
    write_part(g, u, p, S_HEAD, write_head);
    write_part(g, u, p, S_AUTOMATA, c_emit_automata);
    write_part(g, u, p, S_PROTOTYPES, write_prototypes);
}

void c_emit_unit(Cg *g, CUnit *u, EmitFiles *files)
{
    Parts p = {.text = c_spare(g)};
    Out file = {.arena = g->arena};
    gather(g, u, &p);
    out_reserve(&file, p.text.out.len + p.text.out.len / 32);
    for (Section s = S_HEAD; s < S_COUNT; s++) {
        CText heading = {0};
        if (p.slices[s].len && titles[s])
            section(&heading, titles[s]);
        c_join(&file, heading.out.data, heading.out.len);
        c_free(&heading);
        for (uint32_t i = 0; i < p.slices[s].len; i++)
            c_join(&file, p.text.out.data + p.slices[s].data[i].at, p.slices[s].data[i].len);
    }
    c_give_back(g, &p.text);
    EmitFile source = {arena_printf(g->arena, "%s.c", u->base), file.data, file.len};
    vec_push(g->arena, files, source);
}
