/* The entry point of enr: dispatches to the commands of commands.def. */
#include "enr/cli/cli.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/stat.h>

#define IF_CORE(function) function
#ifdef ENR_NODE
#define IF_NODE(function) function
#else
#define IF_NODE(function) NULL
#endif
#ifdef ENR_GATEWAY
#define IF_GATEWAY(function) function
#else
#define IF_GATEWAY(function) NULL
#endif
#ifdef ENR_SPIRITS
#define IF_SPIRITS(function) function
#else
#define IF_SPIRITS(function) NULL
#endif

enum { PRIVATE_CORE = false, PRIVATE_SPIRITS = false, PRIVATE_NODE = true, PRIVATE_GATEWAY = true };

typedef struct Command {
    const char *name; /* NULL for a section heading */
    const char *summary;
    int (*run)(int argc, char **argv); /* NULL if the command is not in this build */
    bool is_private; /* the command handles a node's data, so only the user may read its files */
} Command;

static const Command commands[] = {
#define SECTION(heading) {NULL, heading, NULL, false},
#define COMMAND(name, requires, summary) \
    {#name, summary, IF_##requires(cmd_##name), PRIVATE_##requires},
#include "enr/cli/commands.def"
#undef COMMAND
#undef SECTION
};

/* Former option names, which are rejected with a message that names the replacement. */
static const struct {
    const char *command, *old_name, *new_name;
} renamed_options[] = {
    {"init", "--folder", "--data-dir"},         {"join", "--folder", "--data-dir"},
    {"join", "--found", "--new-region"},        {"sim", "--part", "--partition"},
    {"sim", "--deaf", "--partition-in"},        {"sim", "--mute", "--partition-out"},
    {"sim", "--damage", "--corrupt-log"},       {"sim", "--one-writer", "--no-consensus"},
    {"chaos", "--one-writer", "--no-consensus"}};

static void print_usage(FILE *out)
{
    fputs(
        "usage: enr COMMAND [OPTION]...\n\n"
        "Runs and manages the nodes of an ENR (Entropy-Nexus-Revival) network, or simulates one.\n",
        out);
    for (const Command *c = commands; c < commands + DOL_COUNT(commands); c++) {
        if (c->name)
            fprintf(out, "  %-9s %s%s\n", c->name, c->summary,
                    c->run ? "" : " (not in this build)");
        else
            fprintf(out, "\n%s:\n", c->summary);
    }
    fputs("\nSee 'enr COMMAND --help', enr(1) and docs/enr/README.md for details.\n", out);
}

static bool is_option(const char *arg, const char *name)
{
    size_t len = strlen(name);
    return !strncmp(arg, name, len) && (!arg[len] || arg[len] == '=');
}

static int run_command(const Command *command, int argc, char **argv)
{
    if (!command->run)
        return enr_error("'%s' is not in this build; configure lists the missing libraries",
                         command->name);
    for (int i = 1; i < argc && strcmp(argv[i], "--") != 0; i++)
        for (size_t k = 0; k < DOL_COUNT(renamed_options); k++)
            if (!strcmp(command->name, renamed_options[k].command) &&
                is_option(argv[i], renamed_options[k].old_name))
                return enr_error("unknown option '%s'; use '%s'", renamed_options[k].old_name,
                                 renamed_options[k].new_name);
    if (command->is_private)
        umask(077);
    return command->run(argc, argv);
}

static int run(int argc, char **argv)
{
    const char *command = argc > 1 ? argv[1] : "";
    for (size_t i = 0; i < DOL_COUNT(commands); i++)
        if (commands[i].name && !strcmp(command, commands[i].name))
            return run_command(&commands[i], argc - 1, argv + 1);
    if (!strcmp(command, "--help") || !strcmp(command, "-h") || !strcmp(command, "help")) {
        print_usage(stdout);
        return ENR_EXIT_OK;
    }
    if (!strcmp(command, "--version") || !strcmp(command, "-V")) {
        puts("enr " ENR_VERSION);
        return ENR_EXIT_OK;
    }
    if (argc < 2) {
        print_usage(stderr);
        return ENR_EXIT_ERROR;
    }
    if (!strcmp(command, "recall"))
        return enr_error("unknown command 'recall'; use 'enr cancel'");
    return enr_error("unknown command '%s'; see 'enr --help'", command);
}

int main(int argc, char **argv)
{
    int code = run(argc, argv);
    if (fflush(stdout) != 0 || ferror(stdout))
        return enr_error("cannot write the output: %s", strerror(errno));
    return code;
}
