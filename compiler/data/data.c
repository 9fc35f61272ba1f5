#include "data/data.h"

#include "util/toml.h"
#include "eval/json.h"
#include "jit/checker.h"

#include <string.h>

static const struct {
    const char *name, *suffixes;
    void (*check)(const DataCheck *c, const char *path);
} formats[] = {
#define DATA_FORMAT(id, name, suffixes, check) {name, suffixes, check},
#include "data/format.def"
#undef DATA_FORMAT
};

DataFormat data_format_named(const char *name)
{
    unsigned i = 0;
    while (i < DATA_FORMATS && strcmp(formats[i].name, name) != 0)
        i++;
    return (DataFormat)i;
}

static bool has_suffix(const char *path, const char *suffixes)
{
    size_t length = strlen(path);
    while (*suffixes) {
        size_t n = strcspn(suffixes, " ");
        if (length > n && memcmp(path + length - n, suffixes, n) == 0)
            return true;
        suffixes += n + (suffixes[n] == ' ');
    }
    return false;
}

DataFormat data_format_of_file(const char *path)
{
    unsigned i = 0;
    while (i < DATA_FORMATS && !has_suffix(path, formats[i].suffixes))
        i++;
    return (DataFormat)i;
}

void data_check_file(const DataCheck *c, const char *path, DataFormat format)
{
    formats[format].check(c, path);
}

typedef JsonValue *ParseFn(Arena *a, const char *text, size_t len, uint32_t nesting, JsonError *e);

static void check_document(const DataCheck *c, SourceFile *f, ParseFn *parse, const char *language)
{
    JsonError error;
    DataBatch b;
    DataText text = {.path = f->path, .text = f->text, .len = f->len, .source = f};
    data_batch_begin(&b, c);
    JsonValue *value = parse(b.arena, f->text, f->len, EVAL_JSON_NESTING, &error);
    if (value)
        data_check_value(&b, &text, value);
    else
        data_report_syntax(c, &text, language, &error);
    data_batch_end(&b);
}

static bool is_quickly_accepted(const DataCheck *c, const SourceFile *f)
{
    if (f->len <= JIT_MIN_INPUT_BYTES)
        return false;
    JitChecker *quick = jit_checker_new(c->program, c->type, f->len);
    bool valid = jit_accepts(quick, f->text, f->len);
    jit_checker_free(quick);
    return valid;
}

void data_check_json(const DataCheck *c, const char *path)
{
    SourceFile *f = session_load(c->session, path, (Span){0, 0});
    if (f && !is_quickly_accepted(c, f))
        check_document(c, f, json_parse, "JSON");
}

void data_check_text(const DataCheck *c, const char *path, const char *text, size_t len)
{
    Session *s = c->session;
    SourceFile *f = len <= s->limits.file_size
                        ? sources_add(&s->sources, path, arena_strndup(s->arena, text, len), len)
                        : NULL;
    if (f)
        check_document(c, f, json_parse, "JSON");
    else
        diag_add(s->diags, DIAG_IO_TOO_LARGE, (Span){0, 0}, path, s->limits.file_size >> 20);
}

void data_check_toml(const DataCheck *c, const char *path)
{
    SourceFile *f = session_load(c->session, path, (Span){0, 0});
    if (f)
        check_document(c, f, toml_parse, "TOML");
}

/* ---- batches ---- */

enum { BATCH_BYTES = 4 << 20 };

void data_batch_begin(DataBatch *b, const DataCheck *c)
{
    EvalOptions options = {0};
    *b = (DataBatch){
        .check = c, .eval = eval_new(c->program, &options), .arena = arena_new(0, NULL, NULL)};
}

void data_batch_end(DataBatch *b)
{
    eval_free(b->eval);
    arena_free(b->arena);
}

void data_batch_take(DataBatch *b, size_t bytes)
{
    if (b->bytes && b->bytes + bytes > BATCH_BYTES) {
        data_batch_end(b);
        data_batch_begin(b, b->check);
    }
    b->bytes += bytes;
}
