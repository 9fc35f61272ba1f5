/* enr spirit build: compiles, proves and signs a Spirit. */
#include "enr/cli/spirit.h"
#include "enr/base/os/files.h"
#include "enr/base/os/process.h"
#include "util/process.h"

#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

enum { MAX_REPORT_LINES = 40, MAX_REPORT_LINE_BYTES = 300, PROOF_TIMEOUT_MS = 120000 };

#define OUTPUT "module.wasm"

/* ---- tools ---- */

static char *find_dolc(Arena *arena)
{
    char path[PATH_MAX];
    return arena_printf(arena, "%s", sandbox_find_program("dolc", path) ? path : "dolc");
}

/* Returns the path of a file beside the standard library, in the build directory or as installed.
 */
static char *find_data(Arena *arena, const char *name)
{
    char path[PATH_MAX];
    bool is_near =
        sandbox_find_program("stdlib", path) || sandbox_find_program("../share/dolc/stdlib", path);
    return arena_printf(arena, "%s/%s", is_near ? path : ENR_DATADIR "/stdlib", name);
}

/* The tool prints its own errors. */
static bool run_tool(const char *const argv[], const char *packages)
{
    pid_t pid;
    int status, error = posix_spawnp(&pid, *argv, NULL, NULL, (char *const *)argv, environ);
    if (error)
        return enr_error("cannot run %s: %s; install %s", *argv, strerror(error), packages) ==
               ENR_EXIT_OK;
    return waitpid(pid, &status, 0) == pid && status == 0;
}

static bool compile_dol(Arena *arena, const spirits_manifest_Manifest *manifest, const char *source,
                        const char *output)
{
    const char *exports =
        manifest->json
            ? "--with-main"
            : arena_printf(arena, "--export=%.*s", (int)manifest->entry.len, manifest->entry.data);
    return run_tool((const char *[]){find_dolc(arena), "compile", source, "-I",
                                     find_data(arena, "../specs"), "--target", "wasm", "-Oz",
                                     exports, "-o", output, NULL},
                    "dolc");
}

/* A source could otherwise embed any file of the user, with .incbin or #embed. */
static bool run_confined(const char *const argv[], dol_List_String readable, const char *directory)
{
    os_Sandbox sandbox;
    char error[OS_ERROR_BYTES], temporary[PATH_MAX + 10], path[PATH_MAX];
    int status;
    pid_t pid = 0;
    snprintf(temporary, sizeof temporary, "TMPDIR=%s", directory);
    snprintf(path, sizeof path, "PATH=%s", getenv("PATH") ? getenv("PATH") : "/usr/bin");
    if (os_sandbox_init(&sandbox,
                        &(os_SandboxOptions){.isolate = true,
                                             .grants = {.read = readable, .hides_system = true},
                                             .program = dol_str(*argv)},
                        error)) {
        sandbox.own_directory = directory;
        pid = os_spawn(
            (char *const *)argv, &sandbox,
            &(os_Inheritance){{-1, -1, -1}, .environment = (char *[]){temporary, path, NULL}},
            error);
    }
    if (!pid)
        return enr_error("%.*s; install clang and lld, or compile the source "
                         "yourself and name the .wasm file",
                         (int)strcspn(error, ";"), error) == ENR_EXIT_OK;
    return waitpid(pid, &status, 0) == pid && status == 0;
}

static bool compile_c(Arena *arena, const SpiritCommand *command, const char *source,
                      const char *directory)
{
    char project[PATH_MAX], headers[PATH_MAX];
    const char *missing = !realpath(command->target, project)           ? command->target
                          : !realpath(find_data(arena, "enr"), headers) ? find_data(arena, "enr")
                                                                        : NULL;
    if (missing)
        return enr_error("%s: %s", missing, strerror(errno)) == ENR_EXIT_OK;
    if (!os_can_isolate())
        return !enr_error(
            "this system cannot isolate the compiler; compile %s yourself, and name the .wasm file",
            source);
    dol_String readable[] = {dol_str(project), dol_str(headers)};
    return run_confined(
        (const char *[]){"clang", "--target=wasm32", "-O2", "-Wall", "-nostdlib", "-ffreestanding",
                         "-mbulk-memory", "-Wl,--no-entry,--stack-first,--strip-debug", "-I",
                         headers,
                         arena_printf(arena, "%s%s", project, source + strlen(command->target)),
                         "-o", OUTPUT, NULL},
        (dol_List_String){readable, DOL_COUNT(readable), 0}, directory);
}

static bool has_suffix(const char *path, const char *suffix)
{
    const char *dot = strrchr(path, '.');
    return dot && !strcmp(dot, suffix);
}

static bool read_module(const char *path, node_Bytes *module)
{
    return os_read_file(path, SANDBOX_MAX_PACKAGE_BYTES, module) ||
           enr_error("%s: %s", path, strerror(errno)) == ENR_EXIT_OK;
}

static bool compile(const SpiritCommand *command, const spirits_manifest_Manifest *manifest,
                    const char *source, node_Bytes *module)
{
    Arena *arena = command->arena;
    const char *temporary = getenv("TMPDIR");
    char *directory =
        arena_printf(arena, "%s/enr-XXXXXX", temporary && *temporary == '/' ? temporary : "/tmp");
    if (has_suffix(source, ".wasm"))
        return read_module(source, module);
    if (!has_suffix(source, ".dol") && !has_suffix(source, ".c"))
        return enr_error("%s: the source must be a .dol, .c or .wasm file", source) == ENR_EXIT_OK;
    if (!mkdtemp(directory))
        return enr_error("%s: %s", directory, strerror(errno)) == ENR_EXIT_OK;
    const char *output = arena_printf(arena, "%s/" OUTPUT, directory);
    bool ok = (has_suffix(source, ".c") ? compile_c(arena, command, source, directory)
                                        : compile_dol(arena, manifest, source, output)) &&
              read_module(output, module);
    os_remove_tree(directory);
    return ok;
}

/* ---- proofs ---- */

/* Counts the lines "PLACE: VERDICT: ..." with or without the verdict "proved", and lists the first.
 */
static uint64_t collect(const char *report, bool wants_proved, dol_List_String *lines)
{
    uint64_t count = 0;
    for (const char *line = report, *end; (end = strchr(line, '\n')); line = end + 1) {
        const char *verdict = memmem(line, (size_t)(end - line), ": ", 2);
        if (!verdict || !strncmp(verdict, ": proved: ", strlen(": proved: ")) != wants_proved)
            continue;
        const char *start = verdict;
        while (start > line && start[-1] != '/')
            start--;
        count++;
        if (lines->len < MAX_REPORT_LINES && end - start <= MAX_REPORT_LINE_BYTES)
            lines->data[lines->len++] = (dol_String){start, (size_t)(end - start)};
    }
    return count;
}

/* All modules in the directory are proved, because a proof may rely on their contracts. */
static dol_Option_spirits_manifest_Proof prove(Arena *arena, const char *directory,
                                               const char *source)
{
    Out report = {.arena = arena};
    spirits_manifest_Proof proof = {.report.data =
                                        arena_alloc(arena, MAX_REPORT_LINES * sizeof(dol_String))};
    const char *const argv[] = {find_dolc(arena),
                                "prove",
                                "--all",
                                source,
                                directory,
                                "-I",
                                find_data(arena, "../specs"),
                                NULL};
    out_str(&report, "");
    ProcessEnd end = process_run((char *const *)argv, &(Out){0}, &report, PROOF_TIMEOUT_MS);
    proof.unproved = collect(report.data, false, &proof.report);
    proof.proved = collect(report.data, true, &proof.report);
    return (dol_Option_spirits_manifest_Proof){
        end == PROCESS_FINE || (end == PROCESS_FAILED && proof.unproved), proof};
}

/* ---- packages ---- */

bool spirit_read_key(SpiritCommand *command, bool may_create, node_Identity *author)
{
    const char *base = getenv("XDG_CONFIG_HOME"), *home = getenv("HOME");
    const char *directory = base && *base
                                ? arena_printf(command->arena, "%s/enr", base)
                                : arena_printf(command->arena, "%s/.config/enr", home ? home : ".");
    const char *path =
        command->key ? command->key : arena_printf(command->arena, "%s/author.key", directory);
    if (node_read_key(path, author))
        return true;
    if (!may_create)
        return false;
    if (errno == ENOENT && !command->key && fs_mkdirs(directory) == 0 &&
        node_new_key(path, author)) {
        fprintf(stderr, "Created your author key in %s.\n", path);
        return true;
    }
    return enr_error("%s: %s", path, errno == EINVAL ? "not a valid key file" : strerror(errno)) ==
           ENR_EXIT_OK;
}

/* `error` says why `package` is NULL. */
static sandbox_Package *checked(sandbox_Package *package, const char *place,
                                char error[SANDBOX_ERROR_BYTES])
{
    /* Without a sandbox, the check is left to the member that executes it. */
    if (package && (!os_can_isolate() || sandbox_check(package, error)))
        return package;
    enr_error("%s%s%s", place, *place ? ": " : "", error);
    sandbox_release_package(package);
    return NULL;
}

sandbox_Package *spirit_sign(const node_Identity *author,
                             const spirits_manifest_Statement *statement, dol_String module)
{
    char error[SANDBOX_ERROR_BYTES];
    node_Bytes bytes = {0};
    sandbox_write_package(author, statement, module, &bytes);
    return checked(sandbox_open_package(&bytes, error), "", error);
}

static bool save(SpiritCommand *command, const sandbox_Package *package)
{
    const dol_Option_spirits_manifest_Proof *proof = &package->statement.proof;
    dol_String name = package->statement.manifest.name;
    const char *path = command->output ? command->output
                                       : arena_printf(command->arena, "%s/%.*s.spirit",
                                                      command->target, (int)name.len, name.data);
    if (!os_write_file(path, package->bytes.data, package->bytes.len, 0666))
        return enr_error("cannot write %s: %s", path, strerror(errno)) == ENR_EXIT_OK;
    fprintf(stderr, "Built %s with a module of %zu bytes.\n", path, package->module.len);
    if (proof->some && proof->value.unproved)
        fprintf(stderr,
                "It may trap: %" PRIu64
                " of its checks are not proved; see 'enr spirit inspect'.\n",
                proof->value.unproved);
    return true;
}

/* Appends the rule of the schedule's time zone, which is the last line of the zone's file. */
static bool resolve_zone(Arena *arena, const char *manifest, dol_String *schedule)
{
    char name[201], rest[2];
    node_Bytes file;
    const char *text = arena_printf(arena, "%.*s", (int)schedule->len, schedule->data),
               *directory = getenv("TZDIR");
    if (sscanf(text, "%*s %*s %*s %*s %*s %200s %1s", name, rest) != 1)
        return true;
    const char *path =
        arena_printf(arena, "%s/%s", directory ? directory : "/usr/share/zoneinfo", name);
    if (!os_read_file(path, 1 << 20, &file))
        return enr_error("%s: triggers.schedule: %s is no time zone (%s: %s); write a name "
                         "such as Europe/Berlin, and install tzdata",
                         manifest, name, path, strerror(errno)) == ENR_EXIT_OK;
    const char *data = (const char *)file.data;
    const char *rule = NULL; /* the last line */
    for (size_t i = 4; i + 1 < file.len && !memcmp(data, "TZif", 4); i++)
        rule = data[i] == '\n' ? data + i : rule;
    if (rule)
        *schedule = dol_str(
            arena_printf(arena, "%s %.*s", text, (int)(data + file.len - rule - 2), rule + 1));
    node_bytes_free(&file);
    return true;
}

static bool read_manifest(SpiritCommand *command, spirits_manifest_Manifest *manifest)
{
    const char *path = arena_printf(command->arena, "%s/spirit.toml", command->target);
    if (!node_read_toml(path, command->memory, &spirits_manifest_Manifest_type, manifest) ||
        !resolve_zone(command->arena, path, &manifest->triggers.schedule))
        return false;
    dol_String problem = sandbox_manifest_problem(command->memory, manifest);
    return !problem.len ||
           enr_error("%s: %.*s", path, (int)problem.len, problem.data) == ENR_EXIT_OK;
}

sandbox_Package *spirit_build(SpiritCommand *command)
{
    Arena *arena = command->arena;
    spirits_manifest_Statement statement = {0};
    spirits_manifest_Manifest *manifest = &statement.manifest;
    node_Identity author = {0};
    node_Bytes module = {0};
    sandbox_Package *package = NULL;
    if (!read_manifest(command, manifest))
        return NULL;
    const char *source = arena_printf(arena, "%s/%.*s", command->target, (int)manifest->source.len,
                                      manifest->source.data);
    if (compile(command, manifest, source, &module) && spirit_read_key(command, true, &author)) {
        if (has_suffix(source, ".dol"))
            statement.proof = prove(arena, command->target, source);
        package = spirit_sign(&author, &statement, sandbox_string(&module));
    }
    node_identity_end(&author);
    node_bytes_free(&module);
    if (!package || save(command, package))
        return package;
    sandbox_release_package(package);
    return NULL;
}

sandbox_Package *spirit_open(SpiritCommand *command)
{
    char error[SANDBOX_ERROR_BYTES];
    return fs_is_dir(command->target)
               ? spirit_build(command)
               : checked(sandbox_read_package(command->target, error), command->target, error);
}
