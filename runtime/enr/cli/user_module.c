/* DOL files of a user. Such a file is compiled together with a specification and loaded as a
   library: dolc makes it if it has LLVM, otherwise the C compiler does. Its types are the same as
   in enr, because both are generated from the same specifications. */
#include "enr/cli/cli.h"
#include "enr/chaos/runner.h"

#include <dlfcn.h>
#include <errno.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

enum { PATH_ROOM = 4096 };

static const char *setting(const char *name, const char *standard)
{
    const char *value = getenv(name);
    return value && *value ? value : standard;
}

/* Runs a shell command. Its arguments are in environment variables, so that they need no
   quoting. */
static bool run(const char *command)
{
    fflush(stdout);
    int status = system(command);
    return status == 0;
}

static bool compile(const char *path, const char *directory, const enr_Wanted *wanted)
{
    if (access(path, R_OK) != 0) {
        enr_error("cannot read %s: %s", path, strerror(errno));
        return false;
    }
    if (setenv("ENR_FILE", path, 1) || setenv("ENR_OUT", directory, 1) ||
        setenv("ENR_BESIDE", wanted->specification, 1) || setenv("ENR_NAME", wanted->name, 1) ||
        setenv("ENR_SPECS", setting("ENR_SPECS", ENR_DATADIR "/specs"), 1) ||
        setenv("ENR_INCLUDE", setting("ENR_INCLUDE", ENR_INCLUDEDIR), 1))
        return enr_error("out of memory") == ENR_EXIT_OK;
    /* If this fails, nothing is printed: the C compiler may succeed, or the next call of dolc tells
       the reason. */
    if (run("dolc compile \"$ENR_SPECS/$ENR_BESIDE\" \"$ENR_FILE\" -I \"$ENR_SPECS\" -O1 "
            "--target native --single-file -e \"$ENR_NAME\" -o \"$ENR_OUT/user.so\" "
            "2>\"$ENR_OUT/said\" && cat \"$ENR_OUT/said\" >&2"))
        return true;
    if (!run("dolc compile \"$ENR_SPECS/$ENR_BESIDE\" \"$ENR_FILE\" -I \"$ENR_SPECS\" "
             "--target c --single-file -e \"$ENR_NAME\" -o \"$ENR_OUT\"")) {
        enr_error("%s does not contain '%s'", path, wanted->declaration);
        return false;
    }
    /* The name of the generated file is that of one of the modules, so it is searched for. */
    if (!run("find \"$ENR_OUT\" -name '*.c' -exec ${CC:-cc} -std=c11 -O1 -w -fPIC -shared "
             "-ffp-contract=off -I\"$ENR_OUT\" -I\"$ENR_INCLUDE\" "
             "-o \"$ENR_OUT/user.so\" {} +")) {
        enr_error("the C compiler could not compile %s; without LLVM, a file of your own "
                  "needs one",
                  path);
        return false;
    }
    return true;
}

/* Finds the functions and types of the library. Returns false if one is missing. */
static bool find(void *library, trial_Judge *judge)
{
    struct {
        const char *name;
        void *to;
    } symbols[] = {{"chaos_runner_ScenarioRun_type", &judge->type},
                   {"chaos_checker_Finding_type", &judge->finding},
                   {"chaos_runner_ScenarioRun_with", &judge->with},
                   {"chaos_runner_ScenarioRun_step", &judge->step},
                   {"chaos_runner_ScenarioRun_sights", &judge->sights},
                   {"chaos_runner_ScenarioRun_findings", &judge->findings},
                   {"expressions_e1", &judge->scenarios}};
    for (size_t i = 0; i < DOL_COUNT(symbols); i++) {
        void *symbol = dlsym(library, symbols[i].name);
        if (!symbol)
            return false;
        memcpy(symbols[i].to, &symbol, sizeof symbol);
    }
    return true;
}

void *enr_load(const char *path, const enr_Wanted *wanted)
{
    char directory[PATH_ROOM], file[PATH_ROOM + 20];
    void *library = NULL;
    snprintf(directory, sizeof directory, "%s/enr-XXXXXX", setting("TMPDIR", "/tmp"));
    if (!mkdtemp(directory)) {
        enr_error("cannot make %s: %s", directory, strerror(errno));
        return NULL;
    }
    if (compile(path, directory, wanted)) {
        snprintf(file, sizeof file, "%s/user.so", directory);
        library = dlopen(file, RTLD_NOW | RTLD_LOCAL);
        if (!library)
            enr_error("cannot load what %s was compiled to: %s", path, dlerror());
    }
    run("rm -rf \"$ENR_OUT\"");
    return library;
}

bool trial_load(const char *path, trial_Judge *judge)
{
    static const enr_Wanted wanted = {"chaos/runner.dol", "SCENARIOS",
                                      "const SCENARIOS: List<ChaosScenario>"};
    void *library = enr_load(path, &wanted);
    bool good = library && find(library, judge);
    if (library && !good)
        enr_error("the scenarios of %s are not complete: %s", path, dlerror());
    return good;
}
