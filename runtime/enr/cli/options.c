#include "enr/cli/options.h"

#include "enr/cli/cli.h"
#include "enr/cli/commands.h"
#include "util/spelling.h"

#include <assert.h>
#include <errno.h>
#include <getopt.h>
#include <inttypes.h>
#include <pwd.h>
#include <stdlib.h>
#include <unistd.h>

#define NAME_CHARS "abcdefghijklmnopqrstuvwxyz0123456789-"

enum { MAX_DECLARED = 48, MAX_INDENT = 6, WITHOUT_LETTER = 256 };

/* ---- the options of a help text ---- */

typedef struct Declared {
    char names[MAX_DECLARED][ENR_OPTION_BYTES];
    struct option rows[MAX_DECLARED + 1];
    uint32_t count;
} Declared;

static bool is_declared(const Declared *d, const char *name)
{
    for (uint32_t i = 0; i < d->count; i++)
        if (!strcmp(d->names[i], name))
            return true;
    return false;
}

/* Declares the option whose name starts at `at`, and returns the end of that name. */
static const char *declare(Declared *d, const char *at, int letter)
{
    size_t len = strspn(at, NAME_CHARS);
    assert(d->count < MAX_DECLARED && len < ENR_OPTION_BYTES);
    char *name = d->names[d->count];
    snprintf(name, ENR_OPTION_BYTES, "%.*s", (int)len, at);
    bool has_value = at[len] == ' ' && !strchr(" |[", at[len + 1]);
    if (!strcmp(name, "config") || !strcmp(name, "help") || (!strcmp(name, "json") && !has_value))
        letter = *name;
    if (len && !is_declared(d, name)) {
        d->rows[d->count] = (struct option){name, has_value, NULL,
                                            letter ? letter : WITHOUT_LETTER + (int)d->count};
        d->count++;
    }
    return at + len;
}

static void read_help(const char *help, Declared *d)
{
    *d = (Declared){0};
    for (const char *line = help; (line = strchr(line, '\n'));) {
        size_t indent = strspn(++line, " ");
        const char *at = line + indent;
        if (!indent || indent > MAX_INDENT || *at != '-')
            continue;
        if (at[1] != '-')
            declare(d, at + strlen("-x, --"), at[1]);
        else if (!strncmp(at = declare(d, at + 2, 0), ", --", 4))
            declare(d, at + 4, 0);
    }
    for (const char *at = help; (at = strstr(at, "--")) && at < strstr(help, "\n\n");)
        at = declare(d, at + 2, 0);
    declare(d, "help", 0);
}

/* Lists the lowercase words after the command's name in the usage lines, such as "add". */
static void list_subcommands(const enr_Args *args)
{
    char start[64];
    size_t len = (size_t)snprintf(start, sizeof start, " enr %s ", enr_full_name(args->name));
    const char *end = strstr(args->help, "\n\n");
    for (const char *at = args->help; (at = strstr(at, start)) && at < end;) {
        at += len - 1;
        while (at[1] >= 'a' && at[1] <= 'z') {
            int n = (int)strspn(++at, NAME_CHARS);
            printf("%.*s\n", n, at);
            at += n;
            if (*at != '|')
                break;
        }
    }
}

/* ---- the configuration file ---- */

static bool has_node(char path[ENR_CONFIG_BYTES], const char *directory, const char *file)
{
    snprintf(path, ENR_CONFIG_BYTES, "%s/%s", directory, file);
    return access(path, F_OK) == 0 || errno == EACCES;
}

/* Looks for the node of the user, then of the user who has called sudo, then of the package. */
static void find_config(char path[ENR_CONFIG_BYTES])
{
    const char *chosen = getenv("ENR_CONFIG"), *home = getenv("HOME") ? getenv("HOME") : ".";
    const char *caller = geteuid() == 0 ? getenv("SUDO_USER") : NULL;
    const struct passwd *account = caller ? getpwnam(caller) : NULL;
    if (chosen && *chosen)
        snprintf(path, ENR_CONFIG_BYTES, "%s", chosen);
    else if (!has_node(path, home, ".enr/enr.toml") &&
             !(account && has_node(path, account->pw_dir, ".enr/enr.toml")) &&
             !has_node(path, ENR_PACKAGE_DIRECTORY, "enr.toml"))
        snprintf(path, ENR_CONFIG_BYTES, "%s/.enr/enr.toml", home);
}

/* ---- parsing ---- */

static bool report_unknown(const enr_Args *args, const Declared *d, const char *word)
{
    const char *names[MAX_DECLARED], *command = enr_full_name(args->name);
    char name[64];
    for (uint32_t i = 0; i < d->count; i++)
        names[i] = d->names[i];
    snprintf(name, sizeof name, "%.*s", (int)strcspn(word, "="), word);
    const char *bare = name + strspn(name, "-"), *near = did_you_mean(bare, names, d->count);
    if (*bare >= '0' && *bare <= '9')
        enr_error("'%s': an amount cannot be negative", word);
    else if (is_declared(d, bare))
        enr_error("%s takes no value", name);
    else if (near)
        enr_error("unknown option '%s'; did you mean '--%s'?", name, near);
    else
        enr_error("unknown option '%s'; see 'enr %s --help'%s", name, command,
                  strstr(args->help, "[-- ") ? ", or put it after --" : "");
    return false;
}

static bool read_options(int argc, char **argv, const Declared *d, enr_Args *args)
{
    char letters[2 * MAX_DECLARED + 2] = ":", *end = letters + 1;
    for (const struct option *row = d->rows; row->name; row++)
        if (row->val < WITHOUT_LETTER)
            end += snprintf(end, sizeof "x:", row->has_arg ? "%c:" : "%c", row->val);
    for (int c; (c = getopt_long(argc, argv, letters, d->rows, NULL)) != -1;) {
        const struct option *row = d->rows;
        while (row->name && row->val != (c == ':' || c == '?' ? optopt : c))
            row++;
        if (c == '?')
            return report_unknown(
                args, d, optopt && !row->name ? (char[]){'-', (char)optopt, 0} : argv[optind - 1]);
        if (c == ':')
            return !enr_error("--%s needs a value", row->name);
        if (args->option_count == ENR_MAX_OPTIONS)
            return !enr_error("there are more than %d options", ENR_MAX_OPTIONS);
        enr_Option *option = &args->options[args->option_count++];
        snprintf(option->name, sizeof option->name, "%s", row->name);
        option->value = optarg ? optarg : "";
    }
    args->words = argv + optind;
    args->count = argc - optind;
    return true;
}

static bool has_words(const enr_Args *args, int min, int max)
{
    const char *command = enr_full_name(args->name);
    const char *near = args->count > max ? enr_similar_command(args->name, args->words[max]) : NULL;
    if (near)
        enr_error("unexpected argument '%s'; did you mean 'enr %s %s'?", args->words[max], command,
                  near);
    else if (args->count > max)
        enr_error("unexpected argument '%s'%s; see 'enr %s --help'", args->words[max],
                  strstr(args->help, "'qwen*'") && args->option_count
                      ? " (put a pattern in quotes, as in 'qwen*')"
                      : "",
                  command);
    else if (args->count < min)
        enr_error("an argument is missing; see 'enr %s --help'", command);
    return min <= args->count && args->count <= max;
}

static void print_help(FILE *out, const enr_Args *args)
{
    fputs(args->help, out);
    enr_print_help_end(out, args->name);
}

bool enr_parse(int argc, char **argv, const char *help, int min_words, int max_words,
               enr_Args *args)
{
    assert(0 <= min_words && min_words <= max_words);
    Declared declared;
    read_help(help, &declared);
    *args = (enr_Args){.name = argv[0], .help = help, .code = ENR_EXIT_OK};
    if (argc > 1 && !strcmp(argv[1], ENR_LIST_OPTIONS)) {
        if (argc == 2)
            list_subcommands(args);
        for (uint32_t i = 0; i < declared.count; i++)
            printf("--%s\n", declared.names[i]);
        return false;
    }
    bool is_valid = read_options(argc, argv, &declared, args);
    if (is_valid && enr_option(args, "help")) {
        print_help(stdout, args);
        return false;
    }
    args->code = ENR_EXIT_ERROR;
    if (!is_valid)
        return false;
    if (enr_option(args, "config"))
        snprintf(args->config, sizeof args->config, "%s", enr_option(args, "config"));
    else
        find_config(args->config);
    return has_words(args, min_words, max_words);
}

/* ---- the result ---- */

const char *enr_option(const enr_Args *args, const char *name)
{
    return enr_option_or(args, name, NULL);
}

const char *enr_option_or(const enr_Args *args, const char *name, const char *otherwise)
{
    for (size_t i = args->option_count; i-- > 0;)
        if (!strcmp(args->options[i].name, name))
            return args->options[i].value;
    return otherwise;
}

bool enr_number_option(const enr_Args *args, const char *name, uint64_t min, uint64_t max,
                       uint64_t *number)
{
    const char *text = enr_option(args, name);
    if (!text || (enr_read_number(text, max, number) && *number >= min))
        return true;
    enr_error("--%s must be an integer from %" PRIu64 " to %" PRIu64 ", not '%s'", name, min, max,
              text);
    return false;
}

const char *enr_option_outside(const enr_Args *args, const char *names)
{
    for (const enr_Option *o = args->options; o < args->options + args->option_count; o++) {
        char spaced[ENR_OPTION_BYTES + 2];
        snprintf(spaced, sizeof spaced, " %.*s ", ENR_OPTION_BYTES - 1, o->name);
        if (!strstr(names, spaced) && !strstr(" config json ", spaced))
            return o->name;
    }
    return NULL;
}

static int select_row(enr_Args *args, const enr_Syntax *row, int index)
{
    const char *other = enr_option_outside(args, row->options);
    args->words++;
    args->count--;
    if (other)
        enr_error("'enr %s %s' has no option --%s", enr_full_name(args->name), row->name, other);
    return !other && has_words(args, row->min_words, row->max_words) ? index : -1;
}

int enr_subcommand(enr_Args *args, const enr_Syntax *first, size_t rows, size_t row_bytes)
{
    const char *names[MAX_DECLARED], *command = enr_full_name(args->name);
    assert(rows <= MAX_DECLARED);
    if (!args->count) {
        print_help(stderr, args);
        return -1;
    }
    for (size_t i = 0; i < rows; i++) {
        const enr_Syntax *row = (const void *)((const char *)first + i * row_bytes);
        if (!strcmp(names[i] = row->name, *args->words))
            return select_row(args, row, (int)i);
    }
    const char *near = did_you_mean(*args->words, names, (uint32_t)rows);
    near = near ? near : enr_similar_command(args->name, *args->words);
    if (near)
        enr_error("unknown command '%s %s'; did you mean '%s'?", command, *args->words, near);
    else
        enr_error("unknown command '%s %s'; see 'enr %s --help'", command, *args->words, command);
    return -1;
}
