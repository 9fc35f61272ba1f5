/* Writes src/dol/host.rs: the trait with the host functions, and the function that calls them by
   their HHost.id. */
#include "emit/rust/rust.h"

#include <string.h>

static const char *short_name(const HHost *h)
{
    const char *dot = strrchr(h->name, '.');
    return dot ? dot + 1 : h->name;
}

/* Functions of the same name in several modules keep the names of their modules. */
static const char *method_name(Rust *r, RustScope *scope, const HHost *h)
{
    bool shared = false;
    for (uint32_t i = 0; i < r->hp->hosts.len; i++)
        shared |= i != h->id && strcmp(short_name(r->hp->hosts.data[i]), short_name(h)) == 0;
    return rust_claim(r, scope, shared ? h->name : short_name(h), RUST_SNAKE);
}

static void method(Rust *r, const HHost *h, const char *name)
{
    const char **list = ARENA_ARRAY(r->arena, const char *, h->params.len + 1);
    RustScope scope = {0};
    list[0] = "&mut self";
    for (uint32_t i = 0; i < h->params.len; i++) {
        const HField *p = &h->params.data[i];
        list[i + 1] = arena_printf(r->arena, "%s: %s", rust_claim(r, &scope, p->name, RUST_SNAKE),
                                   rust_type(r, p->type));
    }
    rust_doc(r, "    ///", h->doc);
    rust_put(r, "    fn %s", name);
    rust_parameters(r, list, h->params.len + 1, "    ");
    if (!h->is_effect)
        rust_put(r, " -> Result<%s, super::HostError>", rust_type(r, h->result));
    rust_put(r, ";\n");
}

static void arm(Rust *r, const HHost *h, const char *name)
{
    bool value = h->result->kind != HT_UNIT;
    rust_put(r, "        %u => %sHost::%s(host", h->id, value ? "frame.give(" : "", name);
    for (uint32_t i = 0; i < h->params.len; i++)
        rust_put(r, ", frame.arg(%u)", i);
    rust_put(r, ")%s%s,\n", h->is_effect ? "" : "?", value ? ")" : "");
}

void rust_host_file(Rust *r, EmitFiles *files)
{
    uint32_t count = r->hp->hosts.len;
    const char **names = ARENA_ARRAY(r->arena, const char *, count + 1);
    RustScope scope = {0};
    rust_begin_file(r, NULL);
    rust_put(r, "\n#![allow(unreachable_code, unused_variables, clippy::match_single_binding)]\n\n"
                "/// The `extern` functions of the program.\n///\n"
                "/// A function that returns a `Result` is called at once, and its error ends the\n"
                "/// call with the trap `host`. The others are effects, which are delivered after\n"
                "/// the call has succeeded.\npub trait Host {\n");
    for (uint32_t i = 0; i < count; i++) {
        const HHost *h = r->hp->hosts.data[i];
        names[i] = rust_offers_host(h) ? method_name(r, &scope, h) : NULL;
        if (names[i])
            method(r, h, names[i]);
    }
    rust_put(r, "}\n\npub(super) unsafe fn dispatch(\n    host: &mut dyn Host,\n    index: u32,\n"
                "    frame: &super::call::Frame,\n) -> Result<(), super::HostError> {\n"
                "    match index {\n");
    for (uint32_t i = 0; i < count; i++)
        if (names[i])
            arm(r, r->hp->hosts.data[i], names[i]);
    rust_put(r,
             "        _ => return Err(\"a function value cannot pass to or from Rust\".into()),\n"
             "    }\n    Ok(())\n}\n");
    rust_end_file(r, "src/dol/host.rs", files);
}
