/* enr spirit new: creates a directory with a manifest and a source file. */
#include "enr/cli/spirit.h"

#include "enr/base/os/files.h"

#include <sys/stat.h>

#define MANIFEST                                                          \
    "name = \"%s\"\n"                                                     \
    "version = \"0.1.0\"\n"                                               \
    "source = \"%s\"\n"                                                   \
    "entry = \"%s\"\n"                                                    \
    "capabilities = [\"log\"]  # or time, random, store, mesh, credits\n" \
    "# models = [\"*\"]\n"                                                \
    "# hosts = [\"https://example.org\"]\n"                               \
    "\n"                                                                  \
    "[limits]\n"                                                          \
    "timeout = \"30s\"\n"                                                 \
    "\n"                                                                  \
    "[triggers]\n"                                                        \
    "http = true\n"                                                       \
    "# schedule = \"30 6 * * *\"  # in UTC, or \"every 15m\"\n"

static const char dol_source[] = "module main @ 0.1.0\n"
                                 "\n"
                                 "use enr.spirit.log_line\n"
                                 "\n"
                                 "fun handle(input: String) -> String {\n"
                                 "    name = if input == \"\" { \"world\" } else { input }\n"
                                 "    log_line(\"Greeting \" + name)\n"
                                 "    \"Hello, \" + name + \"!\\n\"\n"
                                 "}\n";

static const char c_source[] =
    "#include <enr_spirit.h>\n"
    "\n"
    "ENR_ENTRY(handle)(enr_String *output, const enr_String *input)\n"
    "{\n"
    "    enr_String name = input->len ? *input : ENR_STRING(\"world\");\n"
    "    log_line(name.data, name.len);\n"
    "    *output = enr_concat(enr_concat(ENR_STRING(\"Hello, \"), name), ENR_STRING(\"!\\n\"));\n"
    "}\n";

static bool write_text(SpiritCommand *command, const char *name, const char *text)
{
    return os_write_file(arena_printf(command->arena, "%s/%s", command->target, name), text,
                         strlen(text), 0666);
}

int spirit_new(SpiritCommand *command)
{
    const char *directory = command->target, *name = fs_name(directory);
    bool is_c = command->language && !strcmp(command->language, "c");
    if (command->language && !is_c && strcmp(command->language, "dol") != 0)
        return enr_error("--language must be dol or c, not '%s'", command->language);
    bool is_name;
    if (!spirits_manifest_is_name_try(command->memory, dol_str(name), &is_name) || !is_name)
        return enr_error("'%s': a name has up to 40 lower-case letters, digits, - and _", name);
    const char *source = is_c ? "main.c" : "main.dol";
    if (mkdir(directory, 0777) != 0 || !write_text(command, source, is_c ? c_source : dol_source) ||
        !write_text(
            command, "spirit.toml",
            arena_printf(command->arena, MANIFEST, name, source, is_c ? "handle" : "main.handle")))
        return enr_error("cannot create %s: %s", directory, strerror(errno));
    log_print_line("Created %s with spirit.toml and %s. Try it: enr spirit run %s%s", directory,
                   source, strchr(directory, '/') ? "" : "./", directory);
    return ENR_EXIT_OK;
}
