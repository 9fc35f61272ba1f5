/* Loads the scenarios of a user's DOL file. */
#include "enr/dev/chaos/runner.h"
#include "enr/cli/cli.h"

#include <dlfcn.h>

/* Resolves the checker's functions and types in the library. Returns false if any is missing. */
static bool resolve_symbols(void *library, scenario_Checker *checker)
{
    struct {
        const char *name;
        void *to;
    } symbols[] = {{"chaos_runner_ScenarioRun_type", &checker->type},
                   {"chaos_checker_Finding_type", &checker->finding},
                   {"chaos_runner_ScenarioRun_with", &checker->with},
                   {"chaos_runner_ScenarioRun_step", &checker->step},
                   {"chaos_runner_ScenarioRun_sights", &checker->expectations},
                   {"chaos_runner_ScenarioRun_findings", &checker->findings},
                   {"expressions_e1", &checker->scenarios}};
    for (size_t i = 0; i < DOL_COUNT(symbols); i++) {
        void *symbol = dlsym(library, symbols[i].name);
        if (!symbol)
            return false;
        memcpy(symbols[i].to, &symbol, sizeof symbol);
    }
    return true;
}

bool scenario_load(const char *path, scenario_Checker *checker)
{
    static const enr_ModuleSpec spec = {"chaos/runner.dol", "SCENARIOS",
                                        "const SCENARIOS: List<ChaosScenario>"};
    void *library = enr_load(path, &spec, &checker->library_fd);
    bool ok = library && resolve_symbols(library, checker);
    if (library && !ok)
        enr_error("the library compiled from %s lacks a symbol: %s", path, dlerror());
    return ok;
}

bool scenario_load_library(const char *path, scenario_Checker *checker)
{
    void *library = dlopen(path, RTLD_NOW | RTLD_LOCAL);
    return (library && resolve_symbols(library, checker)) ||
           enr_error("cannot load the compiled scenarios: %s", dlerror()) == ENR_EXIT_OK;
}
