/* Prints packages, Spirits and runs. All of their strings are untrusted. */
#include "enr/cli/spirit.h"

#include <time.h>
#include <unistd.h>

enum { TEXT_BYTES = 300 };

static const char *format_time(uint64_t ms, char text[TEXT_BYTES])
{
    struct tm parts;
    bool ok = ms && localtime_r(&(time_t){(time_t)(ms / 1000)}, &parts) &&
              strftime(text, TEXT_BYTES, "%F %T", &parts);
    return ok ? text : "-";
}

static const char *format_triggers(const JsonValue *triggers, char text[TEXT_BYTES])
{
    const char *schedule = client_string(triggers, "schedule"),
               *filter = client_string(triggers, "filter");
    snprintf(text, TEXT_BYTES, "%s%s%s%s%s", client_is_true(triggers, "http") ? ", http" : "",
             *filter ? ", filter " : "", filter, *schedule ? ", " : "", schedule);
    return *text ? text + strlen(", ") : "on demand";
}

static void print_lines(FILE *to, const char *prefix, const JsonValue *text)
{
    for (size_t at = 0; text && at < text->len;) {
        const char *start = text->text + at, *end = memchr(start, '\n', text->len - at);
        size_t len = end ? (size_t)(end - start) : text->len - at;
        Out line = {0};
        out_str(&line, prefix);
        out_escaped(&line, start, len, OUT_ESCAPE_LINE);
        fprintf(to, "%s\n", line.data);
        out_free(&line);
        at += len + 1;
    }
}

/* ---- packages ---- */

static void print_words(const JsonValue *manifest, const char *key)
{
    const JsonValue *words = client_array(manifest, key);
    Out line = {0};
    for (uint32_t i = 0; i < words->len; i++)
        out_printf(&line, "%s%s", i ? ", " : "", words->items[i].text);
    log_print_line("%-13s %s", key, words->len ? line.data : "none");
    out_free(&line);
}

static void print_proof(const JsonValue *proof)
{
    const JsonValue *report = client_array(proof, "report");
    uint64_t proved = client_u64(proof, "proved"), unproved = client_u64(proof, "unproved");
    if (!client_member(proof, "proved"))
        puts("proof         none");
    else if (unproved)
        printf("proof         it may trap: %" PRIu64 " of %" PRIu64 " checks are not proved\n",
               unproved, proved + unproved);
    else
        puts("proof         no check can fail, according to the author's dolc; that leaves\n"
             "              calls of trap, the entry's preconditions, host functions and limits");
    for (uint32_t i = 0; i < report->len; i++)
        log_print_line("  %s", report->items[i].text);
}

void spirit_print_package(const JsonValue *info)
{
    char text[TEXT_BYTES];
    const JsonValue *manifest = client_member(info, "manifest"),
                    *limits = client_member(manifest, "limits");
    const char *description = client_string(manifest, "description");
    log_print_line("%s %s%s%s", client_string(manifest, "name"), client_string(manifest, "version"),
                   *description ? ": " : "", description);
    log_print_line("author        %s (the signature is valid)", client_string(info, "author"));
    log_print_line("package       %s", client_string(info, "package"));
    log_print_line("entry         %s, in a module of %s bytes", client_string(manifest, "entry"),
                   client_string(info, "module_bytes"));
    log_print_line("triggers      %s", format_triggers(client_member(manifest, "triggers"), text));
    print_words(manifest, "capabilities");
    print_words(manifest, "models");
    print_words(manifest, "hosts");
    log_print_line("limits        %s fuel, %s MiB, %s ms, %s at a time",
                   client_string(limits, "fuel"), client_string(limits, "memory_mb"),
                   client_string(client_member(limits, "timeout"), "ms"),
                   client_string(limits, "concurrency"));
    log_print_line("budget        %s for a run, %s for a day",
                   client_string(limits, "credits_per_run"),
                   client_string(limits, "credits_per_day"));
    print_proof(client_member(info, "proof"));
}

/* ---- runs ---- */

static const JsonValue *outcome_of(const JsonValue *record)
{
    return client_member(client_member(record, "receipt"), "outcome");
}

bool spirit_has_succeeded(const JsonValue *record)
{
    return !strcmp(client_string(outcome_of(record), "ending"), "Succeeded");
}

static const char *format_usage(const JsonValue *record, char text[TEXT_BYTES])
{
    uint64_t cost = client_u64(client_member(record, "receipt"), "cost");
    snprintf(text, TEXT_BYTES, "%s on %s in %" PRIu64 " ms, fuel %" PRIu64 ", cost %" PRIu64,
             client_string(outcome_of(record), "ending"), client_string(record, "node"),
             client_u64(record, "duration_ms"), client_u64(outcome_of(record), "fuel"), cost);
    return text;
}

/* Only the output goes to standard output. It gets a final line feed. */
void spirit_print_result(const JsonValue *record)
{
    char text[TEXT_BYTES];
    const JsonValue *output = client_member(record, "output");
    print_lines(stderr, "log: ", client_member(record, "log"));
    if (isatty(STDOUT_FILENO))
        print_lines(stdout, "", output);
    else if (output && fwrite(output->text, 1, output->len, stdout) &&
             output->text[output->len - 1] != '\n')
        putchar('\n');
    fflush(stdout);
    if (!spirit_has_succeeded(record))
        enr_error("%s", client_string(outcome_of(record), "error"));
    fprintf(stderr, "%s\n", format_usage(record, text));
}

void spirit_print_runs(const JsonValue *list)
{
    char at[TEXT_BYTES], usage[TEXT_BYTES];
    const JsonValue *runs = client_array(list, "runs");
    if (!runs->len)
        puts("This node knows of no run yet.");
    for (uint32_t i = 0; i < runs->len; i++) {
        const JsonValue *record = &runs->items[i];
        log_print_line("%s  %s  %s: %s", format_time(client_u64(record, "at"), at),
                       client_string(record, "version"),
                       client_string(client_member(record, "receipt"), "trigger"),
                       format_usage(record, usage));
        print_lines(stdout, "  log:    ", client_member(record, "log"));
        print_lines(stdout, "  output: ", client_member(record, "output"));
        print_lines(stdout, "  error:  ", client_member(outcome_of(record), "error"));
    }
}

/* ---- the list ---- */

static void add_cell(enr_Table *table, const char *text)
{
    Out escaped = {0};
    out_escaped(&escaped, text, strlen(text), OUT_ESCAPE_LINE);
    enr_cell(table, escaped.data);
    out_free(&escaped);
}

static void print_problems(const JsonValue *row)
{
    uint64_t next_run = client_u64(row, "next_run");
    bool is_overdue = next_run && next_run / 1000 + 1 < (uint64_t)time(NULL);
    if (is_overdue || *client_string(row, "problem"))
        log_print_line("%s:", client_string(row, "name"));
    if (is_overdue)
        puts("  overdue: it still runs, or lacks a quorum or a right clock; see 'enr status'");
    print_lines(stdout, "  problem: ", client_member(row, "problem"));
}

void spirit_print_list(const JsonValue *list)
{
    char text[TEXT_BYTES];
    const JsonValue *rows = client_array(list, "spirits");
    enr_Table table = enr_table("NAME|VERSION|NODE|LAST RUN|NEXT RUN|TRIGGERS");
    if (!rows->len)
        puts("No Spirit is deployed. Start with 'enr spirit new NAME'.");
    for (uint32_t i = 0; i < rows->len; i++) {
        const JsonValue *row = &rows->items[i], *recent = client_array(row, "recent");
        add_cell(&table, client_string(row, "name"));
        add_cell(&table, client_string(row, "version"));
        add_cell(&table, client_string(row, "owner"));
        add_cell(&table, recent->len ? client_string(outcome_of(recent->items), "ending") : "");
        add_cell(&table, format_time(client_u64(row, "next_run"), text));
        add_cell(&table, format_triggers(client_member(row, "triggers"), text));
    }
    enr_print_table(&table);
    for (uint32_t i = 0; i < rows->len; i++)
        print_problems(&rows->items[i]);
}
