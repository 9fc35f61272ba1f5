#include "config.h"

#include "emit/targets.h"

#include "util/fs.h"

#include <string.h>

const EmitTarget emit_targets[] = {
    {"c", emit_c},
#ifdef HAVE_BINARYEN
    {"wasm", emit_wasm},
#endif
#ifdef HAVE_LLVM
    {"native", emit_native},
#endif
    {"json-schema", emit_json_schema},
    {"python", emit_python},
    {"rust", emit_rust},
    {NULL, NULL},
};

const char *emit_missing(const char *name)
{
#ifndef HAVE_BINARYEN
    if (strcmp(name, "wasm") == 0)
        return "this dolc was built without WebAssembly: install binaryen, clang and lld, "
               "then configure and build dolc again";
#endif
#ifndef HAVE_LLVM
    if (strcmp(name, "native") == 0)
        return "this dolc was built without LLVM: install llvm-19-dev (or 16 to 18), then "
               "configure and build dolc again";
#endif
    (void)name;
    return NULL;
}

const EmitTarget *emit_find(const char *name)
{
    for (const EmitTarget *t = emit_targets; t->name; t++)
        if (strcmp(t->name, name) == 0)
            return t;
    return NULL;
}

const char *emit_place(const HProgram *p, Span at)
{
    SourceFile *f = at.lo ? sources_find(&p->session->sources, at.lo) : NULL;
    if (!f)
        return "";
    LineCol lc = source_linecol(f, at.lo);
    return arena_printf(p->arena, "%s:%u:%u", fs_name(f->path), lc.line, lc.column);
}

const char *emit_name(const EmitOptions *options, const char *other)
{
    return options->name ? options->name : other;
}

bool emit_is_constant(const HExpr *e)
{
    switch ((int)e->kind) {
    case HX_CONST:
    case HX_STRING: return true;
    case HX_RECORD:
    case HX_VARIANT:
    case HX_LIST:
    case HX_MAP:
        for (uint32_t i = 0; i < e->make.args.len; i++)
            if (!emit_is_constant(e->make.args.data[i]))
                return false;
        return e->kind != HX_MAP;
    default: return false;
    }
}

bool emit_can_export(const HFunc *f)
{
    bool kind =
        f->kind == HF_FUN || f->kind == HF_METHOD || f->kind == HF_SYSTEM || f->kind == HF_MIGRATE;
    return kind && f->is_pub && !strchr(f->name, '<');
}
