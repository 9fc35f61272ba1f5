/* enr spirit build: compiles, proves and signs a Spirit. */
#include "enr/cli/spirit.h"
#include "enr/base/os/files.h"
#include "util/process.h"

#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

enum { MAX_REPORT_LINES = 40, MAX_REPORT_LINE_BYTES = 300, PROOF_TIMEOUT_MS = 120000 };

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

static bool compile_c(Arena *arena, const char *source, const char *output)
{
    return run_tool((const char *[]){"clang", "--target=wasm32", "-O2", "-Wall", "-nostdlib",
                                     "-ffreestanding", "-mbulk-memory",
                                     "-Wl,--no-entry,--stack-first,--strip-debug", "-I",
                                     find_data(arena, "enr"), source, "-o", output, NULL},
                    "clang and lld");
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

static bool compile(Arena *arena, const spirits_manifest_Manifest *manifest, const char *source,
                    node_Bytes *module)
{
    const char *temporary = getenv("TMPDIR");
    char *output =
        arena_printf(arena, "%s/enr-XXXXXX.wasm", temporary && *temporary ? temporary : "/tmp");
    if (has_suffix(source, ".wasm"))
        return read_module(source, module);
    if (!has_suffix(source, ".dol") && !has_suffix(source, ".c"))
        return enr_error("%s: the source must be a .dol, .c or .wasm file", source) == ENR_EXIT_OK;
    int fd = mkstemps(output, strlen(".wasm"));
    if (fd < 0)
        return enr_error("%s: %s", output, strerror(errno)) == ENR_EXIT_OK;
    close(fd);
    bool ok = (has_suffix(source, ".c") ? compile_c(arena, source, output)
                                        : compile_dol(arena, manifest, source, output)) &&
              read_module(output, module);
    unlink(output);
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
    if (package && sandbox_check(package, error))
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

static bool read_manifest(SpiritCommand *command, spirits_manifest_Manifest *manifest)
{
    const char *path = arena_printf(command->arena, "%s/spirit.toml", command->target);
    if (!node_read_toml(path, command->memory, &spirits_manifest_Manifest_type, manifest))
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
    if (compile(arena, manifest, source, &module) && spirit_read_key(command, true, &author)) {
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
