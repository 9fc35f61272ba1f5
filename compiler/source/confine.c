#include "source/confine.h"

#include "util/fs.h"

#include <string.h>

const char *confine_relative(Arena *a, const char *dir, const char *path)
{
    char root[FS_PATH_BYTES], real[FS_PATH_BYTES];
    if (!fs_real(dir, root) || !fs_real(path, real) || !fs_is_below(real, root))
        return NULL;
    const char *rest = real + strlen(root);
    rest += *rest == '/';
    return *rest ? arena_strndup(a, rest, strlen(rest)) : ".";
}

void confine_report(Session *s, const char *path, Span from)
{
    Diag *d = diag_add(s->diags, DIAG_OUTSIDE_PROJECT, from, path);
    diag_note(s->diags, d,
              "absolute paths, `..` and symbolic links must not lead out of the project directory");
    diag_note(s->diags, d,
              "copy the files into the project, or name them on the command line or with `-I DIR`");
}

static const char *extension(const char *path)
{
    const char *dot = strrchr(fs_name(path), '.');
    return dot ? dot : "";
}

bool confine_file(Session *s, const char *dir, const char *path, Span from)
{
    if (!fs_exists(path))
        return true;
    const char *real = confine_relative(s->arena, dir, path);
    if (!real) {
        confine_report(s, path, from);
        return false;
    }
    /* A symbolic link must point to a file with the same extension. Otherwise a link could expose
       secrets inside the project directory, such as .env or the access token in .git/config. */
    if (strcmp(extension(real), extension(path)) != 0) {
        diag_add(s->diags, DIAG_IO_READ, from, path,
                 arena_printf(s->arena, "it is a symbolic link to '%s', which is not a %s file",
                              real, extension(path)));
        return false;
    }
    return true;
}

bool confine_import(Session *s, const char *dir, const char *path, Span from)
{
    for (uint32_t i = 0; i < s->roots.len && !confine_relative(s->arena, dir, path); i++)
        dir = s->roots.data[i];
    return confine_file(s, dir, path, from);
}

static const char *root_around(const Session *s, const char *dir)
{
    for (uint32_t i = 0; i < s->roots.len; i++)
        if (confine_relative(s->arena, s->roots.data[i], dir))
            return s->roots.data[i];
    return NULL;
}

bool confine_match(Session *s, const char *pattern, const char *path)
{
    bool is_local = !fs_root_len(pattern);
    const char *dir = ".", *root = is_local ? root_around(s, dir) : NULL;
    const char *wildcard = pattern + strcspn(pattern, "*?[");
    for (const char *at = pattern, *end; (end = strchr(at, '/')) && end < wildcard; at = end + 1) {
        bool ascends = strncmp(at, "../", 3) == 0;
        dir = arena_strndup(s->arena, pattern, (size_t)(end + 1 - pattern));
        root = root && !ascends ? root : root_around(s, dir);
        is_local = (is_local && !ascends) || confine_relative(s->arena, ".", dir);
    }
    return confine_file(s, root ? root : is_local ? "." : dir, path, (Span){0, 0});
}
