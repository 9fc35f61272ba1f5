#include "driver/output.h"

#include "data/data.h"
#include "fmt/fmt.h"
#include "import/import.h"

enum { MAX_NESTING = 2000 };

/* Returns the name of a file without its directory and extensions. */
static const char *stem(Arena *a, const char *path)
{
    const char *slash = strrchr(path, '/'), *name = slash ? slash + 1 : path;
    return strcmp(path, "-") == 0 ? "schema" : arena_strndup(a, name, strcspn(name, "."));
}

static int refuse(Driver *d, SourceFile *f, const JsonError *e)
{
    LineCol at = source_linecol(f, f->base + e->offset);
    const char *line =
        arena_printf(d->arena, "%s:%u:%u: error: %s", f->path, at.line, at.column, e->message);
    out_escaped(&d->err, line, strlen(line), OUT_ESCAPE_LINE);
    out_char(&d->err, '\n');
    return EXIT_INPUT;
}

static int write_module(Driver *d, const char *source, const char *output)
{
    Session *s = d->session;
    Out text = {.arena = s->arena};
    SourceFile *f = sources_add(&s->sources, "<imported>", source, strlen(source));
    if (!f)
        return driver_error(d, "the module is too large");
    if (!fmt_source(s, f, &text))
        return driver_report(d);
    if (strcmp(output, "-") != 0)
        return output_file(d, output, &(EmitFile){output, text.data, text.len});
    out_bytes(&d->out, text.data, text.len);
    return EXIT_FINE;
}

int cmd_IMPORT(Driver *d)
{
    Arena *a = d->session->arena;
    if (d->options.args.len != 1)
        return driver_error(d, "'import' takes one file");
    const char *path = d->options.args.data[0], *output = opt_value(&d->options, OPT_OUTPUT, "-");
    SourceFile *f = session_load(d->session, path, (Span){0, 0});
    if (!f)
        return driver_report(d);
    ImportResult r;
    bool is_yaml = data_format_of_file(path) == DATA_YAML;
    const JsonValue *document = is_yaml ? data_read_yaml(d->session, f)
                                        : json_parse(a, f->text, f->len, MAX_NESTING, &r.error);
    if (!document)
        return is_yaml ? driver_report(d) : refuse(d, f, &r.error);
    import_schema(a, document, stem(a, strcmp(output, "-") ? output : path), stem(a, path), &r);
    if (!r.source)
        return refuse(d, f, &r.error);
    int code = write_module(d, r.source, output);
    if (code == EXIT_FINE && r.marks)
        out_printf(&d->err, "dolc: %u keyword%s not imported; see the comments `// not imported`\n",
                   r.marks, r.marks == 1 ? " was" : "s were");
    return code;
}
