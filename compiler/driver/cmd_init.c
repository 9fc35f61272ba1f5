/* Creates a project: dol.toml, and a first file that shows which commands to run next. */
#include "driver/driver.h"

#include "util/fs.h"
#include "driver/project.h"

#include <stdlib.h>
#include <string.h>

static const char first_file[] =
    "module shop @ 0.1.0\n"
    "\n"
    "// Run these commands in this directory:\n"
    "//\n"
    "//     dolc check\n"
    "//     dolc eval . -e 'Order { id: 1, price: 30, paid: 10 }.open()'\n"
    "//     dolc eval . -e 'Order { id: 1, price: 30, paid: 50 }'\n"
    "//\n"
    "// The first reports any errors, the second prints 20, and the third fails because the\n"
    "// order violates the constraint below.\n"
    "\n"
    "gene Order {\n"
    "    has id: UInt64\n"
    "    has price: UInt64\n"
    "    has paid: UInt64 = 0\n"
    "\n"
    "    constraint never_overpaid {\n"
    "        paid <= price\n"
    "    }\n"
    "\n"
    "    fun open() -> UInt64 {\n"
    "        this.price - this.paid\n"
    "    }\n"
    "}\n";

/* Returns the directory's name, with characters that TOML would have to escape replaced by '-'. */
static const char *project_name(Driver *d, const char *dir)
{
    char full[FS_PATH_BYTES];
    const char *path = fs_real(dir, full) ? full : dir;
    char *name = arena_strndup(d->arena, fs_name(path), strlen(fs_name(path)));
    for (char *c = name; *c; c++)
        if (*c == '"' || *c == '\\' || (unsigned char)*c < ' ')
            *c = '-';
    return *name ? name : "project";
}

static const char *settings(Driver *d, const char *name)
{
    return arena_printf(d->arena,
                        "# Project file for dolc. See docs/dol/reference/project.md for all keys.\n"
                        "[project]\n"
                        "name = \"%s\"\n"
                        "version = \"0.1.0\"\n"
                        "sources = [\".\"]\n"
                        "\n"
                        "[warnings]\n"
                        "deny = false\n",
                        name);
}

static bool create_file(Driver *d, const char *path, const char *text)
{
    bool changed;
    int err = fs_write_atomic(path, text, strlen(text), &changed);
    if (err)
        driver_error(d, "cannot write '%s': %s", path, strerror(-err));
    else
        out_printf(&d->out, "wrote %s\n", path);
    return !err;
}

int cmd_INIT(Driver *d)
{
    const char *dir = d->options.args.len ? d->options.args.data[0] : ".";
    const char *toml = path_join(d->arena, dir, PROJECT_FILE);
    const char *file = path_join(d->arena, dir, "shop.dol");
    if (d->options.args.len > 1)
        return driver_error(d, "init takes one directory");
    if (fs_exists(toml) || fs_exists(file))
        return driver_error(d, "'%s' exists already", fs_exists(toml) ? toml : file);
    int err = fs_mkdirs(dir);
    if (err)
        return driver_error(d, "cannot make '%s': %s", dir, strerror(-err));
    if (!create_file(d, toml, settings(d, project_name(d, dir))) ||
        !create_file(d, file, first_file))
        return EXIT_USAGE;
    out_printf(&d->out, "next: dolc check %s\n", dir);
    return EXIT_FINE;
}
