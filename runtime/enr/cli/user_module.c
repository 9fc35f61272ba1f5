/* Loads user-supplied DOL files. Each file is compiled, together with one of enr's specifications,
   into a shared library. dolc builds the library directly if LLVM is available; otherwise it
   generates C for the C compiler. The library's types match those in enr because both are generated
   from the same specifications. */
#include "enr/cli/cli.h"

#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

enum { MAX_PATH_BYTES = 4096 };

static const char *env_or(const char *name, const char *fallback)
{
    const char *value = getenv(name);
    return value && *value ? value : fallback;
}

/* Runs a shell command. Arguments are passed in environment variables to avoid quoting. */
static bool run(const char *command)
{
    fflush(stdout);
    int status = system(command);
    return status == 0;
}

static bool compile(const char *path, const char *directory, const enr_ModuleSpec *spec)
{
    if (access(path, R_OK) != 0) {
        enr_error("cannot read %s: %s", path, strerror(errno));
        return false;
    }
    if (setenv("ENR_FILE", path, 1) || setenv("ENR_OUT", directory, 1) ||
        setenv("ENR_BESIDE", spec->specification, 1) || setenv("ENR_NAME", spec->name, 1) ||
        setenv("ENR_SPECS", env_or("ENR_SPECS", ENR_DATADIR "/specs"), 1) ||
        setenv("ENR_INCLUDE", env_or("ENR_INCLUDE", ENR_INCLUDEDIR), 1))
        return enr_error("out of memory") == ENR_EXIT_OK;
    /* Suppress the error messages of the native build. If the DOL file has errors, the fallback
     * through C reports them again. */
    if (run("dolc compile \"$ENR_SPECS/$ENR_BESIDE\" \"$ENR_FILE\" -I \"$ENR_SPECS\" -O1 "
            "--target native --single-file -e \"$ENR_NAME\" -o \"$ENR_OUT/user.so\" "
            "2>\"$ENR_OUT/stderr\" && cat \"$ENR_OUT/stderr\" >&2"))
        return true;
    if (!run("dolc compile \"$ENR_SPECS/$ENR_BESIDE\" \"$ENR_FILE\" -I \"$ENR_SPECS\" "
             "--target c --single-file -e \"$ENR_NAME\" -o \"$ENR_OUT\"")) {
        enr_error("%s does not contain '%s'", path, spec->declaration);
        return false;
    }
    /* The generated C file is named after one of the modules, so locate it with find. */
    if (!run("find \"$ENR_OUT\" -name '*.c' -exec ${CC:-cc} -std=c11 -O1 -w -fPIC -shared "
             "-ffp-contract=off -I\"$ENR_OUT\" -I\"$ENR_INCLUDE\" "
             "-o \"$ENR_OUT/user.so\" {} +")) {
        enr_error(
            "cannot compile %s: a working C compiler is required when dolc is built without LLVM",
            path);
        return false;
    }
    return true;
}

void *enr_load(const char *path, const enr_ModuleSpec *spec, int *fd)
{
    char directory[MAX_PATH_BYTES], file[MAX_PATH_BYTES + 20];
    void *library = NULL;
    snprintf(directory, sizeof directory, "%s/enr-XXXXXX", env_or("TMPDIR", "/tmp"));
    if (!mkdtemp(directory)) {
        enr_error("cannot create %s: %s", directory, strerror(errno));
        return NULL;
    }
    if (compile(path, directory, spec)) {
        snprintf(file, sizeof file, "%s/user.so", directory);
        library = dlopen(file, RTLD_NOW | RTLD_LOCAL);
        if (library && fd)
            *fd = open(file, O_RDONLY | O_CLOEXEC);
        if (!library)
            enr_error("cannot load the library compiled from %s: %s", path, dlerror());
    }
    run("rm -rf \"$ENR_OUT\"");
    return library;
}
