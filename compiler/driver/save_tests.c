#include "driver/save_tests.h"

#include "util/fs.h"
#include "driver/check_again.h"
#include "fmt/fmt.h"

/* Writes the test in the canonical format. The session is used only to format it. Lines at the
   start of `body` that are attributes go above the test. */
static void write_test(Session *s, const char *name, const char *body, Out *out)
{
    Out text = {.arena = s->arena};
    while (strncmp(body, "#[", 2) == 0) {
        size_t n = strcspn(body, "\n") + 1;
        out_bytes(&text, body, n);
        body += n;
    }
    out_str(&text, "test ");
    out_quoted(&text, name, '"');
    out_printf(&text, " {\n%s}\n", body);
    SourceFile *f = sources_add(&s->sources, "<test>", text.data, text.len);
    if (!f || !fmt_source(s, f, out))
        out_str(out, text.data);
}

static bool contains(const FixedFile *f, const char *part, size_t len)
{
    for (size_t i = 0; i + len <= f->len; i++)
        if (memcmp(f->text + i, part, len) == 0)
            return true;
    return false;
}

/* Appends the test to the file unless the file already contains it. If a different test has the
   same name, a number is appended to the new test's name. */
static void add_test(Session *s, const SavedTest *one, Arena *a, FixedFile *to)
{
    Out name = {.arena = a}, test;
    out_str(&name, one->name);
    for (uint32_t n = 2;; n++) {
        test = (Out){.arena = a};
        write_test(s, name.data, one->body, &test);
        if (contains(to, test.data, test.len))
            return;
        const char *head = *test.data == '#' ? strstr(test.data, "\ntest ") + 1 : test.data;
        if (!contains(to, head, (size_t)(strstr(head, " {\n") - head)))
            break;
        name = (Out){.arena = a};
        out_printf(&name, "%s (%u)", one->name, n);
    }
    Out out = {.arena = a};
    out_bytes(&out, to->text, to->len);
    out_char(&out, '\n');
    out_bytes(&out, test.data, test.len);
    to->text = out.data;
    to->len = out.len;
    to->fixes++;
}

static void add_tests(Session *s, const SavedTest *all, uint32_t n, Arena *a, FixedFiles *files)
{
    for (uint32_t i = 0; i < n; i++) {
        SourceFile *f = sources_find(&s->sources, all[i].of.lo);
        if (f && strcmp(f->path, "-") != 0)
            add_test(s, &all[i], a, fixed_file(a, files, f));
    }
}

int save_tests(Driver *d, const SavedTest *all, uint32_t n)
{
    Arena *a = arena_new(0, NULL, NULL);
    FixedFiles files = {0};
    Session *s;
    const Inputs *in;
    int code = EXIT_FINE;
    add_tests(d->session, all, n, a, &files);
    if (files.len && check_again(d, &files, &s, &in)) /* finds missing imports */
        fixes_settle(s, in, a, DIAG_NOT_IMPORTED, check_again, d, &files);
    for (uint32_t i = 0; i < files.len && code == EXIT_FINE; i++) {
        const FixedFile *f = &files.data[i];
        if (!f->fixes) {
            out_printf(&d->err, "%s: these tests are already saved\n", f->path);
            continue;
        }
        int err = fs_write_atomic(f->path, f->text, f->len, NULL);
        if (err)
            code = driver_error(d, "cannot write '%s': %s", f->path, strerror(-err));
        else
            out_printf(&d->err, "%s: tests were appended\n", f->path);
    }
    arena_free(a);
    return code;
}
