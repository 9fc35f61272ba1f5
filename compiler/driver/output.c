#include "driver/output.h"

#include "util/fs.h"

#include <string.h>

const char *output_suffix(const char *path)
{
    const char *slash = strrchr(path, '/'), *dot = strrchr(path, '.');
    return dot && (!slash || dot > slash + 1) ? dot : "";
}

const char *output_path(Arena *a, const char *output, const EmitFile *f, bool only)
{
    const char *end = output_suffix(output);
    bool is_file = only && !fs_is_dir(output) && *end && !strcmp(end, output_suffix(f->path));
    return is_file ? output : path_join(a, output, f->path);
}

int output_check_links(Driver *d, const char *path)
{
    const char *named = opt_value(&d->options, OPT_OUTPUT, ".");
    for (size_t n = 1; path[n - 1]; n++) {
        if (path[n] && path[n] != '/')
            continue;
        const char *prefix = arena_strndup(d->session->arena, path, n);
        if (!fs_is_below(named, prefix) && fs_is_link(prefix))
            return driver_error(d,
                                "cannot write '%s': '%s' is a symbolic link; remove it, or choose "
                                "another directory with -o",
                                path, prefix);
    }
    return EXIT_FINE;
}

int output_file(Driver *d, const char *path, const EmitFile *f)
{
    if (output_check_links(d, path) != EXIT_FINE)
        return EXIT_USAGE;
    const char *slash = strrchr(path, '/');
    int err = 0;
    if (slash && slash > path)
        err = fs_mkdirs(arena_strndup(d->session->arena, path, (size_t)(slash - path)));
    if (!err)
        err = fs_write_output(path, f->bytes, f->len);
    return err ? driver_error(d, "cannot write '%s': %s", path, strerror(-err)) : EXIT_FINE;
}

int output_files(Driver *d, const char *output, const EmitFiles *files)
{
    int code = EXIT_FINE;
    if (strcmp(output, "-") == 0) {
        for (uint32_t i = 0; i < files->len; i++)
            out_bytes(&d->out, files->data[i].bytes, files->data[i].len);
        return code;
    }
    for (uint32_t i = 0; i < files->len && code == EXIT_FINE; i++) {
        const EmitFile *f = &files->data[i];
        code = output_file(d, output_path(d->session->arena, output, f, files->len == 1), f);
    }
    return code;
}

void output_name(Build *b, const char *module, const char *prefix)
{
    Arena *a = b->session->arena;
    if (!b->expr_funs.len)
        return;
    HModule *m = ARENA_NEW(a, HModule);
    m->name = module;
    m->requested = true;
    vec_push(a, &b->hir->modules, m);
    for (uint32_t i = 0; i < b->expr_funs.len; i++) {
        b->expr_funs.data[i]->name = arena_printf(a, "%s.%s%u", module, prefix, i + 1);
        b->expr_funs.data[i]->module = m->name;
    }
}
