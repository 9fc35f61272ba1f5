#include "emit/package/package.h"

#include "emit/package/libdol_files.h"

bool package_open(Cg *g, HProgram *p, const EmitOptions *options)
{
    EmitOptions *single = ARENA_NEW(p->arena, EmitOptions);
    *single = (EmitOptions){
        .single_file = true, .debug = options->debug, .name = options->name, .file = "program"};
    return c_open(g, p, single);
}

void package_add_embedded(Arena *a, const EmitFile *table, const char *prefix, EmitFiles *files)
{
    for (const EmitFile *f = table; f->path; f++)
        vec_push(a, files,
                 ((EmitFile){arena_printf(a, "%s%s", prefix, f->path), f->bytes, f->len}));
}

void package_add_c(Cg *g, const char *prefix, EmitFiles *files)
{
    uint32_t first = files->len;
    c_headers(g, files);
    c_emit_unit(g, &g->units[0], files);
    for (uint32_t i = first; i < files->len; i++)
        files->data[i].path = arena_printf(g->arena, "%s%s", prefix, files->data[i].path);
    package_add_embedded(g->arena, libdol_files, arena_printf(g->arena, "%sdol/", prefix), files);
}
