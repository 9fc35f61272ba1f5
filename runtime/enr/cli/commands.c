#include "enr/cli/commands.h"

#include "enr/cli/cli.h"
#include "enr/cli/options.h"
#include "util/spelling.h"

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
    const char *group; /* "" at the top level */
    const char *name;  /* NULL for a section heading */
    const char *full_name, *summary;
    const char *examples;              /* NULL for a word that only groups commands */
    int (*run)(int argc, char **argv); /* NULL if the command is not in this build */
    bool is_private; /* the command handles a node's data, so only the user may read its files */
} Command;

static const Command commands[] = {
#define SECTION(heading) {"", NULL, NULL, heading, NULL, NULL, false},
#define GROUP(name, summary) {"", name, name, summary, NULL, NULL, false},
#define COMMAND(group, name, requires, summary, examples) \
    {group,                                               \
     #name,                                               \
     sizeof group > 1 ? group " " #name : #name,          \
     summary,                                             \
     examples,                                            \
     IF_##requires(cmd_##name),                           \
     PRIVATE_##requires},
#include "enr/cli/commands.def"
#undef COMMAND
#undef GROUP
#undef SECTION
};
#define EACH_COMMAND(c) for (const Command *c = commands; c < commands + DOL_COUNT(commands); c++)

/* Words that are no commands, but that people know from earlier versions or from other tools. */
static const struct {
    const char *word, *command;
} synonyms[] = {{"plan", "apply --dry-run"}, {"recall", "market cancel"},
                {"gateway", "node"},         {"ls", "models"},
                {"list", "models"},          {"ps", "status top"},
                {"pull", "run --detach"},    {"chat", "run"},
                {"pair", "invite"},          {"stop", "node --help"},
                {"notes", "memory"}};

/* Former option names, which are rejected with a message that names the replacement. */
static const struct {
    const char *command, *old_name, *new_name;
} renamed_options[] = {
    {"init", "--folder", "--data-dir"},         {"join", "--folder", "--data-dir"},
    {"join", "--found", "--new-region"},        {"sim", "--part", "--partition"},
    {"sim", "--deaf", "--partition-in"},        {"sim", "--mute", "--partition-out"},
    {"sim", "--damage", "--corrupt-log"},       {"sim", "--one-writer", "--no-consensus"},
    {"chaos", "--one-writer", "--no-consensus"}};

/* `group` is NULL for any group. */
static const Command *find(const char *group, const char *name)
{
    EACH_COMMAND(c)
    if (c->name && !strcmp(c->name, name) && (!group || !strcmp(c->group, group)))
        return c;
    return NULL;
}

const char *enr_full_name(const char *name)
{
    const Command *c = find(NULL, name);
    return c ? c->full_name : name;
}

/* Searches `group`, or all commands if that is NULL. */
static const Command *similar(const char *group, const char *word)
{
    const char *names[DOL_COUNT(commands)];
    uint32_t count = 0;
    EACH_COMMAND(c)
    if (c->name && (!group || !strcmp(c->group, group)))
        names[count++] = c->name;
    const char *near = did_you_mean(word, names, count);
    return near ? find(NULL, near) : NULL;
}

const char *enr_similar_command(const char *name, const char *word)
{
    const Command *c = similar(name, word);
    return c ? c->name : NULL;
}

/* ---- help ---- */

static void print_row(FILE *out, const Command *c)
{
    fprintf(out, "  %-9s %s%s\n", c->name, c->summary,
            c->run || !c->examples ? "" : " (not in this build)");
}

static void print_usage(FILE *out, bool shows_all)
{
    fputs(
        "usage: enr COMMAND [OPTION]...\n\n"
        "Joins your machines into a network, so that each can use the language models, notes and\n"
        "programs of the others.\n",
        out);
    unsigned sections = 0;
    EACH_COMMAND(c)
    {
        sections += !c->name;
        if (!c->name && (shows_all || sections == 1))
            fprintf(out, "\n%s:\n", c->summary);
        else if (!c->name && sections == 2)
            fputs("\nmore:", out);
        else if (c->name && !*c->group && (shows_all || sections == 1))
            print_row(out, c);
        else if (c->name && !*c->group)
            fprintf(out, " %s", c->name);
    }
    fputs(shows_all ? "\nSee 'enr COMMAND --help' and enr(1).\n"
                    : "\n\nSee 'enr COMMAND --help', 'enr help --all' and enr(1).\n",
          out);
}

void enr_print_help_end(FILE *out, const char *name)
{
    const Command *own = find(NULL, name), *first = NULL;
    EACH_COMMAND(c)
    {
        if (strcmp(c->group, name) != 0)
            continue;
        if (!first)
            fprintf(out, "\ncommands, as in 'enr %s':\n", (first = c)->full_name);
        print_row(out, c);
    }
    fputs("\nexamples:\n", out);
    for (const char *line = own->examples ? own->examples : first->examples; *line;) {
        size_t len = strcspn(line, "\n");
        fprintf(out, "  %.*s\n", (int)len, line);
        line += len + (line[len] != 0);
    }
}

/* ---- running ---- */

static int unknown(const char *group, const char *word)
{
    for (size_t i = 0; !group && i < DOL_COUNT(synonyms); i++)
        if (!strcmp(word, synonyms[i].word))
            return enr_error("unknown command '%s'; use 'enr %s'", word, synonyms[i].command);
    const Command *near = find(NULL, word) ? find(NULL, word) : similar(group, word);
    if (near)
        return enr_error("unknown command '%s'; did you mean 'enr %s'?", word, near->full_name);
    return enr_error("unknown command '%s'; see 'enr %s%s--help'", word, group ? group : "",
                     group ? " " : "");
}

static bool is_help(const char *word)
{
    return !strcmp(word, "--help") || !strcmp(word, "-h");
}

static bool is_option(const char *arg, const char *name)
{
    size_t len = strlen(name);
    return !strncmp(arg, name, len) && (!arg[len] || arg[len] == '=');
}

/* argv[0] is the name of the group, and argv[1] none of its commands. */
static int run_group(const Command *group, int argc, char **argv)
{
    if (argc > 1 && !strcmp(argv[1], ENR_LIST_OPTIONS))
        return ENR_EXIT_OK;
    if (argc > 1 && *argv[1] == '-' && !is_help(argv[1]))
        return enr_error("put the options after the command; see 'enr %s --help'", group->name);
    if (argc > 1 && !is_help(argv[1]))
        return unknown(group->name, argv[1]);
    FILE *out = argc > 1 ? stdout : stderr;
    fprintf(out, "usage: enr %s COMMAND [OPTION]...\n", group->name);
    enr_print_help_end(out, group->name);
    return argc > 1 ? ENR_EXIT_OK : ENR_EXIT_ERROR;
}

static int run_command(const Command *command, int argc, char **argv)
{
    const Command *inner = argc > 1 ? find(command->name, argv[1]) : NULL;
    if (inner)
        return run_command(inner, argc - 1, argv + 1);
    if (!command->examples)
        return run_group(command, argc, argv);
    if (!command->run)
        return enr_error("'%s' is not in this build; configure lists the missing libraries",
                         command->full_name);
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

/* Prints what can follow the `count` words, one candidate in each line. The scripts in
   docs/completions call this, and the shell selects those that match. */
static int complete(char **words, int count)
{
    const Command *command = count ? find("", words[0]) : NULL;
    const Command *inner = command && count > 1 ? find(command->name, words[1]) : NULL;
    EACH_COMMAND(c)
    if (c->name && count <= 1 && !strcmp(c->group, count ? words[0] : ""))
        puts(c->name);
    if (!command || !(command = inner ? inner : command)->run)
        return ENR_EXIT_OK;
    char name[32], option[] = ENR_LIST_OPTIONS;
    snprintf(name, sizeof name, "%s", command->name);
    char *argv[] = {name, option, count > 1 + !!inner ? option : NULL, NULL};
    return command->run(argv[2] ? 3 : 2, argv);
}

static int help(int argc, char **argv)
{
    char option[] = "--help";
    bool shows_all = argc > 1 && !strcmp(argv[1], "--all");
    if (argc > 1 && !shows_all)
        return enr_dispatch(argc > 2 ? 4 : 3,
                            (char *[]){argv[0], argv[1], argc > 2 ? argv[2] : option,
                                       argc > 2 ? option : NULL, NULL});
    print_usage(stdout, shows_all);
    return ENR_EXIT_OK;
}

int enr_dispatch(int argc, char **argv)
{
    if (argc < 2) {
        print_usage(stderr, false);
        return ENR_EXIT_ERROR;
    }
    const char *word = argv[1];
    if (is_help(word) || !strcmp(word, "help"))
        return help(is_help(word) ? 1 : argc - 1, argv + 1);
    if (!strcmp(word, "--version") || !strcmp(word, "-V")) {
        puts("enr " ENR_VERSION);
        return ENR_EXIT_OK;
    }
    if (!strcmp(word, "--complete"))
        return complete(argv + 2, argc - 2);
    const Command *command = find(NULL, word);
    if (!command)
        return unknown(NULL, word);
    if (*command->group) /* scripts from before the groups keep working */
        enr_error("'enr %s' is now 'enr %s'; running that", word, command->full_name);
    return run_command(command, argc - 1, argv + 1);
}
