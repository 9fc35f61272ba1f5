/* enr dev chaos: runs scenarios with many seeds in parallel and prints a table of the results. */
#include "enr/cli/cli.h"
#include "enr/base/common/bytes.h"
#include "enr/dev/chaos/history.h"
#include "enr/dev/chaos/runner.h"
#ifdef ENR_MACHINES
#include "enr/dev/kernel/kernel.h"
#endif

#include <ctype.h>
#include <errno.h>
#include <limits.h>
#include <inttypes.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

static const char usage[] =
    "usage: enr dev chaos [OPTION]... [SCENARIO]...\n"
    "\n"
    "Runs the scenarios of specs/chaos/scenarios.dol in the simulator with many seeds, and checks\n"
    "the results. SCENARIO is a number, part of a name, or a .dol file that defines\n"
    "'const SCENARIOS'. By default all built-in scenarios run, except for 'household', which runs\n"
    "whole daemons on simulated machines and takes much longer.\n"
    "\n"
    "options:\n"
    "  -a, --all               also run 'household'\n"
    "  -s, --seeds N           runs per scenario (default: 10)\n"
    "      --seed N            run only this seed, and print a trace\n"
    "      --shrink            with --seed: reduce a failing run to the faults that it needs\n"
    "      --first N           first seed (default: 1)\n"
    "  -j, --jobs N            parallel runs (default: the number of processors)\n"
    "      --real              run each scenario once, with real processes in network\n"
    "                          namespaces; needs root, ip, nft, vde_switch and wirefilter\n"
    "      --nodes N           with --real: number of nodes (default: 7)\n"
    "      --history FILE      with --real and one scenario: make payments and reads, and record\n"
    "                          them for a linearizability checker\n"
    "      --regions N         with --history: number of regions (default: 1)\n"
    "      --no-consensus      use a single writer per region instead of a Raft group\n"
    "      --json FILE         write the results as JSON\n"
    "      --junit FILE        write the results as JUnit XML\n"
    "      --html FILE         write the results as an HTML page with plots\n"
    "  -l, --list              list the scenarios and their expectations\n"
    "  -h, --help              show this help\n"
    "\n"
    "Exit status: 0 if every run passed, 1 if a run failed, 2 on a usage error.\n";

enum { MAX_JOBS = 64, MAX_SHOWN_FAILURES = 3 };

typedef struct Options {
    uint64_t seeds, first, jobs, nodes, regions;
    bool all, single, shrink, real, no_consensus, list;
    const char *json, *junit, *html, *history; /* output paths, or NULL */
} Options;

/* A checker loaded from a user's file. It must outlive the scenarios that point to it. */
typedef struct Loaded {
    struct Loaded *next;
    scenario_Checker checker;
} Loaded;

typedef struct Chaos {
    Options options;
    Loaded *loaded;
    scenario_Info *scenarios; /* the built-in scenarios */
    uint32_t scenario_count;
    scenario_Info *chosen;
    uint32_t chosen_count;
    /* grouped by scenario, in the order of `chosen`, and then ordered by seed */
    scenario_Result *results;
} Chaos;

/* ---- the command line ---- */

/* Parses optarg as an integer in [min, max]. Returns false after reporting an error. */

static int read_options(const enr_Args *args, Options *o)
{
    long processors = sysconf(_SC_NPROCESSORS_ONLN);
    *o = (Options){.seeds = 10,
                   .first = 1,
                   .jobs = processors > 0 ? (uint64_t)processors : 1,
                   .nodes = 7,
                   .regions = 1,
                   .all = enr_option(args, "all"),
                   .single = enr_option(args, "seed"),
                   .no_consensus = enr_option(args, "no-consensus"),
                   .shrink = enr_option(args, "shrink"),
                   .real = enr_option(args, "real"),
                   .list = enr_option(args, "list"),
                   .history = enr_option(args, "history"),
                   .json = enr_option(args, "json"),
                   .junit = enr_option(args, "junit"),
                   .html = enr_option(args, "html")};
    if (!enr_number_option(args, "seeds", 1, 1000000, &o->seeds) ||
        !enr_number_option(args, "first", 0, UINT64_MAX / 2, &o->first) ||
        !enr_number_option(args, "seed", 0, UINT64_MAX, &o->first) ||
        !enr_number_option(args, "jobs", 1, MAX_JOBS, &o->jobs) ||
        !enr_number_option(args, "nodes", 3, 50, &o->nodes) ||
        !enr_number_option(args, "regions", 1, 25, &o->regions))
        return ENR_EXIT_ERROR;
    if (o->shrink && !o->single)
        return enr_error("--shrink requires the --seed of a failing run");
    if ((o->json || o->junit || o->html) && (o->single || o->real))
        return enr_error(
            "reports exclude --seed and --real; for one seed, use --first N --seeds 1");
    if (o->history && !o->real)
        return enr_error(
            "--history requires --real; for the simulator, use 'enr dev sim --history'");
    if (o->regions > 1 && (!o->history || o->nodes < 2 * o->regions))
        return enr_error("--regions requires --history, and two nodes for each region");
    if (o->single)
        o->seeds = 1;
    return ENR_EXIT_OK;
}

static bool contains(const char *text, const char *part)
{
    for (; *text; text++) {
        size_t i = 0;
        while (part[i] && tolower((unsigned char)text[i]) == tolower((unsigned char)part[i]))
            i++;
        if (!part[i])
            return true;
    }
    return false;
}

static bool add(Chaos *chaos, const scenario_Info *scenarios, uint32_t count)
{
    uint32_t old_count = chaos->chosen_count;
    scenario_Info *chosen = realloc(chaos->chosen, (old_count + count) * sizeof *chosen);
    if (!chosen)
        return false;
    chaos->chosen = chosen;
    memcpy(chosen + old_count, scenarios, count * sizeof *chosen);
    chaos->chosen_count += count;
    return true;
}

/* Adds all scenarios of a file. */
static int load(Chaos *chaos, const char *path)
{
    uint32_t count = 0;
    Loaded *loaded = calloc(1, sizeof *loaded);
    if (!loaded)
        return enr_error("out of memory");
    loaded->next = chaos->loaded;
    chaos->loaded = loaded;
    if (!scenario_load(path, &loaded->checker))
        return ENR_EXIT_ERROR;
    scenario_Info *scenarios = scenario_list(&loaded->checker, &count);
    bool fits = true;
    for (uint32_t i = 0; i < count; i++) {
        snprintf(scenarios[i].argument, sizeof scenarios[i].argument, "%s", path);
        fits &= scenarios[i].action_count <= SCENARIO_MAX_ACTIONS &&
                scenarios[i].expectation_count <= SCENARIO_MAX_EXPECTATIONS;
    }
    bool ok = scenarios && fits && add(chaos, scenarios, count);
    free(scenarios);
    if (!fits)
        return enr_error("%s: a scenario may have at most %d actions and %d expected behaviours",
                         path, SCENARIO_MAX_ACTIONS, SCENARIO_MAX_EXPECTATIONS);
    return ok ? ENR_EXIT_OK : enr_error("out of memory");
}

/* Adds the scenarios that an argument selects: a .dol file, a number or part of a name. */
static int choose(Chaos *chaos, const char *text)
{
    uint64_t number;
    uint32_t found = 0, index = 0;
    size_t len = strlen(text);
    if (len > 4 && !strcmp(text + len - 4, ".dol"))
        return load(chaos, text);
    if (enr_read_number(text, chaos->scenario_count, &number) && number)
        return add(chaos, &chaos->scenarios[number - 1], 1) ? ENR_EXIT_OK
                                                            : enr_error("out of memory");
    for (uint32_t i = 0; i < chaos->scenario_count; i++)
        if (contains(chaos->scenarios[i].name, text)) {
            index = i;
            found++;
        }
    if (found != 1)
        return enr_error("'%s' matches %s scenario; see 'enr dev chaos --list'", text,
                         found ? "more than one" : "no");
    return add(chaos, &chaos->scenarios[index], 1) ? ENR_EXIT_OK : enr_error("out of memory");
}

static void list(const Chaos *chaos)
{
    for (uint32_t i = 0; i < chaos->chosen_count; i++) {
        const scenario_Info *s = &chaos->chosen[i];
        printf("%s  %s (%" PRIu64 " s)\n", s->argument, s->name, s->seconds);
        for (uint32_t k = 0; k < s->expectation_count; k++)
            printf("     %s, within %" PRIu64 " s\n", s->expectations[k], s->within[k] / 1000);
    }
}

/* ---- many runs ---- */

/* The body of a worker process: executes runs `worker`, `worker + workers`, and so on, and writes
   each result to `pipe`. Does not return. */
static void run_worker(const Chaos *chaos, uint64_t worker, uint64_t workers, int pipe)
{
    const Options *o = &chaos->options;
    const scenario_Options options = {.no_consensus = o->no_consensus};
    uint64_t runs = o->seeds * chaos->chosen_count;
    for (uint64_t run = worker; run < runs; run += workers) {
        scenario_Result result;
        if (!scenario_run(&chaos->chosen[run / o->seeds], o->first + run % o->seeds, &options,
                          &result))
            _exit(1);
        const char *bytes = (const char *)&result;
        for (size_t written = 0; written < sizeof result;) {
            ssize_t n = write(pipe, bytes + written, sizeof result - written);
            if (n <= 0)
                _exit(1);
            written += (size_t)n;
        }
    }
    _exit(0);
}

static bool read_result(int pipe, scenario_Result *result)
{
    char *bytes = (char *)result;
    for (size_t got = 0; got < sizeof *result;) {
        ssize_t n = read(pipe, bytes + got, sizeof *result - got);
        if (n <= 0)
            return false;
        got += (size_t)n;
    }
    return true;
}

static void show_progress(uint64_t done, uint64_t runs)
{
    if (isatty(STDERR_FILENO)) {
        fprintf(stderr, "\r%" PRIu64 " of %" PRIu64 " runs%s", done, runs,
                done == runs ? "\r\033[K" : "");
        fflush(stderr);
    }
}

static int run_all(Chaos *chaos)
{
    uint64_t runs = chaos->options.seeds * chaos->chosen_count;
    uint64_t workers = chaos->options.jobs < runs ? chaos->options.jobs : runs;
    int pipes[MAX_JOBS], code = ENR_EXIT_OK;
    fflush(stdout);
    for (uint64_t i = 0; i < workers; i++) {
        int ends[2];
        if (pipe(ends) != 0)
            return enr_error("cannot start a worker process: %s", strerror(errno));
        pid_t child = fork();
        if (child < 0)
            return enr_error("cannot start a worker process: %s", strerror(errno));
        if (!child) {
            close(ends[0]);
            run_worker(chaos, i, workers, ends[1]);
        }
        close(ends[1]);
        pipes[i] = ends[0];
    }
    /* Reading the results in run order keeps the output independent of the workers' speed. */
    for (uint64_t run = 0; run < runs && !code; run++) {
        if (!read_result(pipes[run % workers], &chaos->results[run]))
            code = enr_error("the worker for 'enr dev chaos %s --seed %" PRIu64
                             "' exited without a result",
                             chaos->chosen[run / chaos->options.seeds].argument,
                             chaos->options.first + run % chaos->options.seeds);
        show_progress(run + 1, runs);
    }
    for (uint64_t i = 0; i < workers; i++)
        close(pipes[i]);
    while (wait(NULL) > 0)
        ;
    return code;
}

/* ---- the table ---- */

static int compare_int64(const void *a, const void *b)
{
    int64_t x = *(const int64_t *)a, y = *(const int64_t *)b;
    return (x > y) - (x < y);
}

static void print_expectation(const Chaos *chaos, uint32_t index, uint32_t expectation,
                              int64_t *taken)
{
    const scenario_Info *s = &chaos->chosen[index];
    uint64_t seeds = chaos->options.seeds, seen = 0;
    for (uint64_t i = 0; i < seeds; i++) {
        int64_t t = chaos->results[index * seeds + i].taken[expectation];
        if (t >= 0)
            taken[seen++] = t;
    }
    qsort(taken, seen, sizeof *taken, compare_int64);
    printf("  %-58s %6.0f", s->expectations[expectation], (double)s->within[expectation] / 1000);
    if (seen)
        printf(" %7.0f %7.0f", (double)taken[seen / 2] / 1000, (double)taken[seen - 1] / 1000);
    else
        printf(" %7s %7s", "-", "-");
    printf("  %" PRIu64 "/%" PRIu64 "\n", seen, seeds);
}

static void print_failures(const Chaos *chaos, uint32_t index)
{
    uint64_t seeds = chaos->options.seeds;
    uint32_t shown = 0;
    for (uint64_t i = 0; i < seeds && shown < MAX_SHOWN_FAILURES; i++) {
        const scenario_Result *result = &chaos->results[index * seeds + i];
        if (!result->findings)
            continue;
        shown++;
        printf("  enr dev chaos %s --seed %" PRIu64 "%s\n", chaos->chosen[index].argument,
               result->seed, chaos->options.no_consensus ? " --no-consensus" : "");
        for (const char *line = result->text; *line;) {
            size_t len = strcspn(line, "\n");
            printf("      %.*s\n", (int)len, line);
            line += len + (line[len] == '\n');
        }
    }
}

static bool print_table(const Chaos *chaos)
{
    uint64_t seeds = chaos->options.seeds;
    int64_t *taken = calloc(seeds, sizeof *taken);
    uint32_t passed = 0;
    if (!taken)
        return enr_error("out of memory") == ENR_EXIT_OK;
    printf("%-60s %6s %7s %7s  %s\n", "seconds", "limit", "median", "worst", "seen");
    for (uint32_t index = 0; index < chaos->chosen_count; index++) {
        const scenario_Info *s = &chaos->chosen[index];
        uint64_t ok = 0, lost_quorum = 0;
        for (uint64_t i = 0; i < seeds; i++) {
            ok += chaos->results[index * seeds + i].findings == 0;
            lost_quorum += chaos->results[index * seeds + i].lost_quorum;
        }
        passed += ok == seeds;
        printf("%s: %" PRIu64 " of %" PRIu64 " %s passed\n", s->name, ok, seeds,
               NODE_PLURAL(seeds, "run"));
        if (lost_quorum)
            printf("  in %" PRIu64 " %s a ledger temporarily lost its quorum\n", lost_quorum,
                   NODE_PLURAL(lost_quorum, "run"));
        for (uint32_t i = 0; i < s->expectation_count; i++)
            print_expectation(chaos, index, i, taken);
        print_failures(chaos, index);
    }
    printf("%u of %u %s passed\n", passed, chaos->chosen_count,
           NODE_PLURAL(chaos->chosen_count, "scenario"));
    free(taken);
    return passed == chaos->chosen_count;
}

static int write_report(const Chaos *chaos, const char *path, scenario_Report *report)
{
    FILE *out = path ? fopen(path, "w") : NULL;
    if (!path)
        return ENR_EXIT_OK;
    if (out)
        report(out, chaos->chosen, chaos->chosen_count, chaos->results, chaos->options.seeds);
    bool ok = out && !ferror(out);
    if (out && fclose(out) != 0)
        ok = false;
    return ok ? ENR_EXIT_OK : enr_error("cannot write %s: %s", path, strerror(errno));
}

/* Reduces a failing run to the faults that are needed to reproduce the failure. Each fault is left
   out in turn, and is put back if the run passes without it. */
static int shrink(const scenario_Info *scenario, uint64_t seed, scenario_Options options)
{
    scenario_Result result;
    uint32_t left = scenario->action_count;
    options.trace = false;
    for (uint32_t i = 0; i < scenario->action_count; i++) {
        options.without[i] = true;
        if (!scenario_run(scenario, seed, &options, &result))
            return ENR_EXIT_ERROR;
        if (result.findings)
            left--;
        else
            options.without[i] = false;
    }
    printf("%u of %u faults reproduce the failure:\n", left, scenario->action_count);
    for (uint32_t i = 0; i < scenario->action_count; i++)
        if (!options.without[i])
            printf("  %s\n", scenario->actions[i]);
    return ENR_EXIT_OK;
}

/* Runs each chosen scenario with one seed, and prints its events. */
static int run_single(const Chaos *chaos)
{
    const Options *o = &chaos->options;
    const scenario_Options options = {.no_consensus = o->no_consensus, .trace = true};
    int code = ENR_EXIT_OK;
    for (uint32_t i = 0; i < chaos->chosen_count; i++) {
        scenario_Result result;
        printf("%s, seed %" PRIu64 "\n", chaos->chosen[i].name, o->first);
        if (!scenario_run(&chaos->chosen[i], o->first, &options, &result))
            return ENR_EXIT_ERROR;
        fputs(result.text, stdout);
        printf("%s, state %016" PRIx64 "\n", result.findings ? "failed" : "passed", result.hash);
        code = result.findings ? ENR_EXIT_VIOLATION : code;
        if (o->shrink && result.findings && shrink(&chaos->chosen[i], o->first, options))
            return ENR_EXIT_ERROR;
    }
    return code;
}

/* Runs each chosen scenario once with real processes. */
static int run_real(const Chaos *chaos)
{
    int code = ENR_EXIT_OK;
#ifdef ENR_MACHINES
    const Options *o = &chaos->options;
    const scenario_RealOptions options = {
        .nodes = (uint32_t)o->nodes, .regions = (uint32_t)o->regions, .history = o->history};
    if (o->history && (chaos->chosen_count != 1 || chaos->chosen->seconds > HISTORY_MAX_SECONDS))
        return enr_error("--history requires exactly one scenario, of at most %d s",
                         HISTORY_MAX_SECONDS);
    for (uint32_t i = 0; i < chaos->chosen_count; i++) {
        const scenario_Info *s = &chaos->chosen[i];
        scenario_Result result;
        printf("%s, with %" PRIu64 " processes, %" PRIu64 " s\n", s->name, chaos->options.nodes,
               s->seconds);
        fflush(stdout);
        if (!scenario_run_real(s, chaos->options.first, &options, &result))
            return ENR_EXIT_ERROR;
        for (uint32_t k = 0; k < s->expectation_count; k++)
            if (result.taken[k] >= 0)
                printf("  %s: after %.0f s, within %.0f s\n", s->expectations[k],
                       (double)result.taken[k] / 1000, (double)s->within[k] / 1000);
        fputs(result.text, stdout);
        puts(result.findings ? "failed" : "passed");
        code = result.findings ? ENR_EXIT_VIOLATION : code;
    }
#else
    (void)chaos;
    code = enr_error(
        "--real is not in this build; it needs Linux, and the libraries that configure lists");
#endif
    return code;
}

int cmd_chaos(int argc, char **argv)
{
#ifdef ENR_MACHINES
    kernel_World *world = argc == 1 ? kernel_attach() : NULL;
    if (world)
        return scenario_direct(world);
#endif
    Chaos chaos = {0};
    enr_Args args;
    if (!enr_parse(argc, argv, usage, 0, INT_MAX, &args))
        return args.code;
    int code = read_options(&args, &chaos.options);
    if (code)
        return code;
    chaos.scenarios = scenario_list(&scenario_builtin_checker, &chaos.scenario_count);
    if (!chaos.scenarios)
        return enr_error("out of memory");
    for (int i = 0; i < args.count && !code; i++)
        code = choose(&chaos, args.words[i]);
    /* The household comes last. It and the two scenarios before it work only in the simulator. */
    uint32_t omitted = chaos.options.real ? 3 : chaos.options.all || chaos.options.list ? 0 : 1;
    if (!args.count && !add(&chaos, chaos.scenarios, chaos.scenario_count - omitted))
        code = enr_error("out of memory");
    if (!code && chaos.options.list) {
        list(&chaos);
    } else if (!code && chaos.options.real) {
        code = run_real(&chaos);
    } else if (!code && chaos.options.single) {
        code = run_single(&chaos);
    } else if (!code) {
        chaos.results = calloc(chaos.chosen_count * chaos.options.seeds, sizeof *chaos.results);
        code = chaos.results ? run_all(&chaos) : enr_error("out of memory");
        if (!code && !print_table(&chaos))
            code = ENR_EXIT_VIOLATION;
        if (code != ENR_EXIT_ERROR && (write_report(&chaos, chaos.options.json, report_json) ||
                                       write_report(&chaos, chaos.options.junit, report_junit) ||
                                       write_report(&chaos, chaos.options.html, report_html)))
            code = ENR_EXIT_ERROR;
    }
    free(chaos.results);
    free(chaos.chosen);
    free(chaos.scenarios);
    while (chaos.loaded) {
        Loaded *next = chaos.loaded->next;
        free(chaos.loaded);
        chaos.loaded = next;
    }
    return code;
}
