#include "driver/check_data.h"

#include "util/fs.h"
#include "data/data.h"

#include <errno.h>
#include <string.h>

static DataFormat format_of(Driver *d, const char *path)
{
    const char *name = opt_value(&d->options, OPT_DATA_FORMAT, NULL);
    if (name)
        return data_format_named(name);
    if (strcmp(path, "-") == 0)
        return DATA_JSON;
    DataFormat f = data_format_of_file(path);
    if (f == DATA_FORMATS)
        driver_error(d, "'%s': its name does not show the format; use --data-format", path);
    return f;
}

static bool is_data_file(const char *path)
{
    return data_format_of_file(path) != DATA_FORMATS && strcmp(fs_name(path), PROJECT_FILE) != 0;
}

/* Adds the files that an argument of --data stands for: the matches of a glob pattern, the data
   files below a directory, or else the argument itself. */
static void add_matches(Driver *d, Strings *files, const char *argument)
{
    bool is_tree = !strpbrk(argument, "*?") && strcmp(argument, "-") && fs_is_dir(argument);
    if (!is_tree && !strpbrk(argument, "*?[")) {
        vec_push(d->arena, files, argument);
        return;
    }
    char **paths;
    uint32_t count = 0, before = files->len;
    const char *pattern = is_tree ? path_join(d->arena, argument, "**") : argument;
    int err = is_tree ? fs_find(d->arena, argument, "", &paths, &count)
                      : fs_glob(d->arena, pattern, &paths, &count);
    for (uint32_t i = 0; i < count; i++) {
        /* Any other directory among the matches is an error, so that its files are not overlooked.
         */
        if (is_tree ? !is_data_file(paths[i])
                    : fs_is_dir(paths[i]) && data_format_of_file(paths[i]) != DATA_FORMATS)
            continue;
        vec_push(d->arena, files, paths[i]);
        vec_push(d->arena, &d->options.matches, ((PathMatch){pattern, paths[i]}));
    }
    if (err == -EINVAL)
        driver_error(d, "--data '%s': ** must be a whole component, as in 'a/**/*.json'", argument);
    else if (err)
        driver_error(d, "--data '%s': cannot search a directory: %s", argument, strerror(-err));
    else if (files->len == before)
        driver_error(d, "--data '%s': %s", argument,
                     is_tree ? "it contains no JSON, YAML or TOML file" : "there is no such file");
}

/* Moves data files that were mistaken for sources to the list of data files. That happens when the
 * shell expands a pattern, as in `--data orders/a.json orders/b.json`: only the first file belongs
 * to --data, and the others look like source arguments. */
static void take_data_from_sources(Driver *d, Strings *files)
{
    Options *o = &d->options;
    uint32_t kept = 0;
    for (uint32_t i = 0; i < o->args.len; i++) {
        if (data_format_of_file(o->args.data[i]) == DATA_FORMATS)
            o->args.data[kept++] = o->args.data[i];
        else
            vec_push(d->arena, files, o->args.data[i]);
    }
    o->args.len = kept;
}

void check_data_collect(Driver *d)
{
    Options *o = &d->options;
    Strings files = {0};
    if (!opt_given(o, OPT_DATA))
        return;
    for (uint32_t i = 0; i < o->given[OPT_DATA].values.len; i++)
        add_matches(d, &files, o->given[OPT_DATA].values.data[i]);
    take_data_from_sources(d, &files);
    o->given[OPT_DATA].values.data = files.data;
    o->given[OPT_DATA].values.len = files.len;
    o->given[OPT_DATA].values.cap = files.cap;
}

bool check_data_asked(Driver *d)
{
    const Options *o = &d->options;
    uint32_t files = o->given[OPT_DATA].values.len, types = o->given[OPT_AS].values.len;
    if (opt_given(o, OPT_LOG) && (files || opt_given(o, OPT_DATA_FORMAT)))
        driver_error(d, "--log does not go with --data or --data-format");
    else if (opt_given(o, OPT_LOG))
        return true;
    else if (!files && (types || opt_given(o, OPT_DATA_FORMAT)))
        driver_error(d, "--%s has no effect without --data", types ? "as" : "data-format");
    else if (files && !types)
        driver_error(d, "--data needs --as TYPE: the type of the data");
    else if (types > 1 && types != files)
        driver_error(d, "--as is given %u times for %u files: once, or once for each --data",
                     (unsigned)types, (unsigned)files);
    for (uint32_t i = 0; i < files && !d->misused; i++)
        format_of(d, o->given[OPT_DATA].values.data[i]);
    return !d->misused;
}

HType *option_type(Driver *d, HProgram *hir, const char *option, const char *name)
{
    const char *near = NULL;
    HType *t = data_type_named(hir, name, &near);
    if (t)
        return t;
    if (near)
        driver_error(d, "%s: there is no one gene '%s'; did you mean '%s'?", option, name, near);
    else
        driver_error(d, "%s: there is no type '%s'; genes are written module.Gene", option, name);
    return NULL;
}

void check_data(Driver *d, HProgram *hir)
{
    const Options *o = &d->options;
    DataCheck c = {.session = d->session, .program = hir};
    session_stage(d->session, "data");
    for (uint32_t i = 0; i < o->given[OPT_DATA].values.len; i++) {
        const char *path = o->given[OPT_DATA].values.data[i];
        uint32_t types = o->given[OPT_AS].values.len;
        c.type = option_type(d, hir, "--as", o->given[OPT_AS].values.data[types > 1 ? i : 0]);
        if (!c.type)
            return;
        data_check_file(&c, path, format_of(d, path));
    }
}
