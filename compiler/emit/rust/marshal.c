/* Writes src/dol/program.rs, which converts the values of each declared type to and from a mirror
   of its C type. A `#[repr(C)]` enum with fields has the layout of a C struct with a tag and a
   union (The Rust Reference, "Type layout"). */
#include "emit/rust/rust.h"

typedef struct Mirror {
    const char *type; /* the path of the Rust type */
    const char *raw;  /* the name of its mirror */
    const RustShape *shapes;
    uint32_t count;
} Mirror;

/* The C struct of a record without fields has one unused byte. */
static bool is_empty_record(const RustShape *s)
{
    return !s->name && !s->count;
}

/* Writes "(item, …)". Each item is `before`, the position of a field, and `after`. */
static void each_field(Rust *r, const RustShape *s, const char *before, const char *after)
{
    for (uint32_t i = 0; i < s->count; i++)
        rust_put(r, "%s%s%u%s", i ? ", " : "(", before, i, after);
    rust_put(r, "%s", s->count ? ")" : "");
}

static void raw_path(Rust *r, const Mirror *m, uint32_t shape)
{
    rust_put(r, "%s", m->raw);
    if (m->shapes[shape].name)
        rust_put(r, "::Case%u", shape);
}

static void raw_fields(Rust *r, const RustShape *s)
{
    for (uint32_t i = 0; i < s->count; i++)
        rust_put(r, "%sRaw<%s>", i ? ", " : "(", rust_type(r, s->fields[i].type));
    rust_put(r, "%s", s->count ? ")" : is_empty_record(s) ? "(u8)" : "");
}

static void declare(Rust *r, const Mirror *m, const HType *t)
{
    rust_put(r, "\n#[repr(C)]\n");
    if (t->kind == HT_RECORD) {
        rust_put(r, "pub struct %s", m->raw);
        raw_fields(r, m->shapes);
        rust_put(r, ";\n");
        return;
    }
    rust_put(r, "pub enum %s {\n", m->raw);
    for (uint32_t i = 0; i < m->count; i++) {
        rust_put(r, "    Case%u", i);
        raw_fields(r, &m->shapes[i]);
        rust_put(r, ",\n");
    }
    rust_put(r, "}\n");
}

static void store(Rust *r, const Mirror *m)
{
    rust_put(r,
             "\nimpl Store for %s {\n    type Raw = %s;\n"
             "    fn store(&self, arena: &mut Arena) -> %s {\n        match self {\n",
             m->type, m->raw, m->raw);
    for (uint32_t i = 0; i < m->count; i++) {
        rust_put(r, "            ");
        rust_pattern(r, "Self", &m->shapes[i], false);
        rust_put(r, " => ");
        raw_path(r, m, i);
        each_field(r, &m->shapes[i], "Store::store(f", ", arena)");
        rust_put(r, "%s,\n", is_empty_record(&m->shapes[i]) ? "(0)" : "");
    }
    rust_put(r, "        }\n    }\n}\n");
}

static void load(Rust *r, const Mirror *m)
{
    rust_put(r,
             "\nimpl Load for %s {\n    #[inline]\n"
             "    unsafe fn load(raw: &%s) -> Self {\n        match raw {\n",
             m->type, m->raw);
    for (uint32_t i = 0; i < m->count; i++) {
        const RustShape *s = &m->shapes[i];
        rust_put(r, "            ");
        raw_path(r, m, i);
        each_field(r, s, "f", "");
        rust_put(r, "%s => Self%s%s {\n", is_empty_record(s) ? "(_)" : "", s->name ? "::" : "",
                 s->name ? s->name : "");
        for (uint32_t j = 0; j < s->count; j++)
            rust_put(r, "                %s: Load::load(f%u),\n", s->names[j], j);
        rust_put(r, "            },\n");
    }
    rust_put(r, "        }\n    }\n}\n");
}

static void marshal(Rust *r, const HType *t)
{
    const RustType *info = rust_info(r, t);
    const char *type = rust_type(r, t);
    if (info->contents) {
        Mirror m = {.type = rust_path(r, info->module, info->contents),
                    .raw = arena_printf(r->arena, "Raw%u", info->index)};
        m.shapes = rust_shapes(r, t, &m.count);
        declare(r, &m, t);
        store(r, &m);
        load(r, &m);
    }
    rust_put(r, "\nimpl Data for %s {\n    const INDEX: usize = %u;\n}\n", type, info->index);
    /* The C header asserts the same size. */
    rust_put(r, "const _: () = assert!(size_of::<usize>() != 8 || size_of::<Raw<%s>>() == %u);\n",
             type, c_info(&r->c, t)->size);
}

void rust_marshal_file(Rust *r, EmitFiles *files)
{
    rust_begin_file(r, NULL);
    rust_put(r,
             "\n#![allow(unused_variables, clippy::init_numbered_fields, "
             "clippy::match_single_binding)]\n\n"
             "use super::{Arena, Data, Load, Store};\n\n"
             "macro_rules! runtime_symbol {\n"
             "    ($name:ident) => {\n        concat!(\"%s\", stringify!($name))\n    };\n}\n"
             "macro_rules! exports_symbol {\n    () => {\n        \"%sdol_exports\"\n    };\n}\n"
             "pub(super) use {exports_symbol, runtime_symbol};\n\n"
             "type Raw<T> = <T as Store>::Raw;\n",
             r->runtime_prefix, r->program_prefix);
    for (uint32_t i = 0; i < r->used_types.len; i++)
        marshal(r, r->used_types.data[i]);
    rust_end_file(r, "src/dol/program.rs", files);
}
