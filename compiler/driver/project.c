#include "driver/project.h"

#include "util/fs.h"
#include "util/toml.h"
#include "source/confine.h"

#include <errno.h>
#include <string.h>

enum { NESTING = 100 };

typedef struct Reader {
    Session *session;
    SourceFile *file;
    const char *dir;
    Project *project;
    const char *table; /* "project" or "warnings" */
} Reader;

const char *path_join(Arena *a, const char *dir, const char *name)
{
    if (fs_root_len(name) || strcmp(dir, ".") == 0)
        return name;
    if (strcmp(name, ".") == 0)
        return dir;
    size_t n = strlen(dir);
    return arena_printf(a, "%s%s%s", dir, n && dir[n - 1] == '/' ? "" : "/", name);
}

/* Returns the span of a key or value in the file. */
static Span span_of(const Reader *r, const JsonValue *v)
{
    const char *text = r->file->text;
    uint32_t at = v->offset, end = r->file->len, lo = r->file->base;
    bool quoted = at < end && (text[at] == '"' || text[at] == '\'');
    if (at < end)
        at++;
    while (at < end && text[at] != '\n' &&
           (quoted ? text[at] != text[v->offset] : !strchr(" \t\r=].,#", text[at])))
        at++;
    return (Span){lo + v->offset, lo + at + (quoted && at < end)};
}

static Diag *wrong(const Reader *r, const JsonValue *at, const char *what)
{
    return diag_add(r->session->diags, DIAG_PROJECT_SYNTAX, span_of(r, at), what);
}

static void expected(const Reader *r, const JsonValue *key, const JsonValue *v, const char *what)
{
    diag_add(r->session->diags, DIAG_PROJECT_TYPE, span_of(r, v), key->text, what);
}

static bool is_word(const JsonValue *v, const char *word)
{
    return v->len == strlen(word) && memcmp(v->text, word, v->len) == 0;
}

static bool is_string(const JsonValue *v)
{
    return v->kind == JSON_STRING && strlen(v->text) == v->len;
}

static void take_string(const Reader *r, const JsonValue *key, const JsonValue *v, const char **to)
{
    if (is_string(v))
        *to = v->text;
    else
        expected(r, key, v, "a string");
}

/* Returns the path named by the string `v`. If the path is outside the project, reports an error
   and returns NULL.

   Any `..` in `v` is resolved here. Otherwise the language server would remove it textually, and if
   the `..` follows a symbolic link, the result would be a different file from the one checked
   here. */
static const char *confined_path(const Reader *r, const JsonValue *v)
{
    Arena *a = r->session->arena;
    const char *given = fs_adopt(a, v->text), *path = path_join(a, r->dir, given);
    const char *real = confine_relative(a, r->dir, path);
    bool descends = !fs_root_len(given) && !strstr(arena_printf(a, "/%s/", given), "/../");
    if (descends && (real || !fs_exists(path)))
        return path;
    if (real)
        return path_join(a, r->dir, real);
    confine_report(r->session, v->text, span_of(r, v));
    return NULL;
}

/* Checks that `path` is a directory or a DOL file, and reports an error if it is not. `v` is the
   entry of `sources` in dol.toml that the path came from. */
static bool check_source(const Reader *r, const JsonValue *v, const char *path)
{
    const char *dot = strrchr(path, '.');
    bool exists = session_file_exists(r->session, path);
    if (exists && fs_is_dir(path))
        return true;
    if (exists && dot && strcmp(dot, ".dol") == 0)
        return confine_file(r->session, r->dir, path, span_of(r, v));
    diag_add(r->session->diags, DIAG_IO_READ, span_of(r, v), path,
             exists ? "it is neither a directory nor a .dol file" : strerror(ENOENT));
    return false;
}

static void take_paths(const Reader *r, const JsonValue *key, const JsonValue *v, Strings *to)
{
    bool good = v->kind == JSON_ARRAY;
    for (uint32_t i = 0; good && i < v->len; i++)
        good = is_string(&v->items[i]);
    for (uint32_t i = 0; good && i < v->len; i++) {
        const char *path = confined_path(r, &v->items[i]);
        if (path && (to != &r->project->sources || check_source(r, &v->items[i], path)))
            vec_push(r->session->arena, to, path);
    }
    if (!good)
        expected(r, key, v, "an array of strings");
}

static void unknown_key(const Reader *r, const JsonValue *key, const char *const *known, uint32_t n)
{
    DiagBag *b = r->session->diags;
    Diag *d = diag_add(b, DIAG_PROJECT_KEY, span_of(r, key), key->text, r->table);
    const char *near = did_you_mean(key->text, known, n);
    if (near)
        diag_fix(b, d, FIX_MAYBE, span_of(r, key), near, "did you mean '%s'?", near);
}

static void set_project(const Reader *r, const JsonValue *key, const JsonValue *v)
{
    static const char *const known[] = {"name", "version", "sources", "include"};
    Project *p = r->project;
    if (is_word(key, "name"))
        take_string(r, key, v, &p->name);
    else if (is_word(key, "version"))
        take_string(r, key, v, &p->version);
    else if (is_word(key, "sources"))
        take_paths(r, key, v, &p->sources);
    else if (is_word(key, "include"))
        take_paths(r, key, v, &p->include);
    else
        unknown_key(r, key, known, sizeof known / sizeof *known);
}

/* Converts an entry of [warnings] in dol.toml to a flag for diags_set_warning. The entry is either
   `deny` with a Boolean, or a warning group with "off", "warn" or "error". Returns NULL after
   reporting an invalid entry. */
static const char *warning_flag(const Reader *r, const JsonValue *key, const JsonValue *v)
{
    Arena *a = r->session->arena;
    bool deny = is_word(key, "deny");
    if (deny && (v->kind == JSON_TRUE || v->kind == JSON_FALSE))
        return v->kind == JSON_TRUE ? "error" : "no-error";
    if (!deny && v->kind == JSON_STRING && is_word(v, "off"))
        return arena_printf(a, "no-%s", key->text);
    if (!deny && v->kind == JSON_STRING && is_word(v, "warn"))
        return key->text;
    if (!deny && v->kind == JSON_STRING && is_word(v, "error"))
        return arena_printf(a, "error=%s", key->text);
    expected(r, key, v, deny ? "true or false" : "\"off\", \"warn\" or \"error\"");
    return NULL;
}

static void set_warning(const Reader *r, const JsonValue *key, const JsonValue *v)
{
    const char *known[64], *flag = warning_flag(r, key, v);
    uint32_t n = 0;
    bool exists = is_word(key, "deny") || is_word(key, "all");
    for (; n < 64 && (known[n] = diag_group(n)); n++)
        exists = exists || is_word(key, known[n]);
    if (flag && exists)
        vec_push(r->session->arena, &r->project->warnings, flag);
    else if (flag)
        unknown_key(r, key, known, n);
}

static void read_table(Reader *r, const JsonValue *name, const JsonValue *table)
{
    static const char *const known[] = {"project", "warnings"};
    bool project = is_word(name, "project");
    if (table->kind != JSON_OBJECT) {
        wrong(r, name, "a table ([project]) must come first");
        return;
    }
    if (!project && !is_word(name, "warnings")) {
        DiagBag *b = r->session->diags;
        Diag *d = wrong(r, name, "unknown table");
        const char *near = did_you_mean(name->text, known, 2);
        diag_note(b, d, "the tables are [project] and [warnings]");
        if (near)
            diag_fix(b, d, FIX_MAYBE, span_of(r, name), near, "did you mean '%s'?", near);
        return;
    }
    r->table = project ? "project" : "warnings";
    for (uint32_t i = 0; i < table->len; i++) {
        const JsonValue *key = &table->items[2 * (size_t)i];
        if (project)
            set_project(r, key, key + 1);
        else
            set_warning(r, key, key + 1);
    }
}

bool project_load(Session *s, const char *dir, Project *p)
{
    Span none = {0, 0};
    uint32_t errors = diags_errors(s->diags);
    const char *path = path_join(s->arena, dir, PROJECT_FILE);
    SourceFile *f = confine_file(s, dir, path, none) ? session_load(s, path, none) : NULL;
    memset(p, 0, sizeof *p);
    if (!f)
        return false;
    JsonError error;
    JsonValue *all = toml_parse(s->arena, f->text, f->len, NESTING, &error);
    Reader r = {.session = s, .file = f, .dir = dir, .project = p};
    if (!all)
        wrong(&r, &(JsonValue){.offset = error.offset}, error.message);
    for (uint32_t i = 0; all && i < all->len; i++)
        read_table(&r, &all->items[2 * (size_t)i], &all->items[2 * (size_t)i + 1]);
    if (!p->sources.len)
        vec_push(s->arena, &p->sources, dir);
    return diags_errors(s->diags) == errors;
}
