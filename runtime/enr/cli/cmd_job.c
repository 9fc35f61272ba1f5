/* enr job: runs commands on the nodes that allow them, and manages the dead-letter list. */
#include "enr/cli/cli.h"
#include "enr/cli/node_commands.h"
#include "enr/core/json.h"
#include "util/out.h"
#include "util/utf8.h"

#include <jobs/record.h>
#include <jobs/status.h>

#include <errno.h>
#include <limits.h>
#include <inttypes.h>
#include <string.h>
#include <unistd.h>

static const char usage[] =
    "usage: enr job run NAME [OPTION]... [-- ARGUMENT...]\n"
    "       enr job list [--dead]\n"
    "       enr job show ID\n"
    "       enr job cancel ID\n"
    "       enr job retry ID [--detach]\n"
    "\n"
    "'run' starts the job NAME on one of the nodes that have it in the [[jobs]] of their\n"
    "enr.toml, waits, and prints the end of its output. The job continues if you press Ctrl-C.\n"
    "A job that fails or loses its node is retried, so it may run more than once. After its last\n"
    "attempt it goes to the dead-letter list, where it stays until 'retry' or 'cancel'.\n"
    "\n"
    "options of 'run':\n"
    "      --attempts N   start the command at most N times (1 to 5; default: 3)\n"
    "      --max-price N  accept a price of up to N credits, or bid N in an auction (default: 0)\n"
    "      --on NODE      use only this node; may be repeated\n"
    "  -i, --stdin        pass standard input to the job (text of up to 32 KiB)\n"
    "  -d, --detach       print the job's ID and do not wait\n"
    "\n"
    "options:\n"
    "  -c, --config FILE  configuration (default: $ENR_CONFIG or ~/.enr/enr.toml)\n"
    "  -j, --json         print the result as JSON\n"
    "  -h, --help         show this help\n"
    "\n"
    "Exit status: 0 on success, 2 on an error, 3 if the node has not responded. 'run' and 'retry'\n"
    "exit with the status of the job's last attempt, or with 125 if there is none.\n";

enum { EXIT_NO_STATUS = 125, DEFAULT_ATTEMPTS = 3, MAX_ATTEMPTS = 5 };
enum { FIRST_POLL_MS = 50, MAX_POLL_MS = 500 };

typedef struct Command {
    enr_Request request;
    Arena *arena;
    char **args; /* those after the subcommand, NULL-terminated */
    jobs_record_Submission submission;
} Command;

/* ---- printing ---- */

/* Another node has written the text, so a terminal must not interpret its control characters. */
static void write_stream(Command *command, const JsonValue *text, FILE *to)
{
    if (!text || text->kind != JSON_STRING)
        return;
    if (!isatty(fileno(to))) {
        fwrite(text->text, 1, text->len, to);
        return;
    }
    for (size_t at = 0, len; at < text->len; at += len) {
        uint32_t code;
        Out escaped = {.arena = command->arena};
        len = utf8_decode(text->text + at, text->len - at, &code);
        if (code == '\n' || code == '\t' || !utf8_is_control(code)) {
            fwrite(text->text + at, 1, len, to);
        } else {
            out_escaped(&escaped, text->text + at, len, OUT_ESCAPE_LINE);
            fputs(escaped.data, to);
        }
    }
}

static void print_output(Command *command, FILE *errors)
{
    JsonError error;
    const char *body = command->request.response.body; /* its strings are not escaped */
    const JsonValue *output = client_member(
        json_parse(command->arena, body, strlen(body), CLIENT_MAX_JSON_DEPTH, &error), "output");
    if (client_u64(output, "omitted_bytes"))
        fprintf(stderr,
                "enr: the start of the job's output is missing (bytes omitted: %" PRIu64 ")\n",
                client_u64(output, "omitted_bytes"));
    write_stream(command, client_member(output, "out"), stdout);
    fflush(stdout);
    write_stream(command, client_member(output, "err"), errors);
}

static const JsonValue *job_of(const Command *command)
{
    return client_member(command->request.response.json, "job");
}

static bool has_state(const JsonValue *job, const char *state)
{
    return !strcmp(client_string(job, "state"), state);
}

/* ---- waiting ---- */

static int ask(Command *command, const char *method, const char *verb, const char *id)
{
    return enr_request(&command->request, method,
                       arena_printf(command->arena, "/v1/jobs/%s?%s", verb,
                                    enr_parameter(command->arena, "id", id)));
}

static int report_end(Command *command)
{
    const JsonValue *job = job_of(command);
    const char *id = client_string(job, "id");
    uint64_t code = client_u64(job, "exit_code");
    if (!enr_print_json(&command->request))
        print_output(command, stderr);
    if (has_state(job, "succeeded") && client_u64(job, "price"))
        fprintf(stderr, "enr: job %s costs %s credits, plus surcharge and tax\n", id,
                client_string(job, "price"));
    if (has_state(job, "succeeded") &&
        client_is_true(client_member(command->request.response.json, "output"), "is_binary"))
        return enr_error("job %s has succeeded, but its output is not UTF-8 and is damaged; "
                         "make the program encode it, as with base64",
                         id);
    if (has_state(job, "succeeded"))
        return ENR_EXIT_OK;
    if (has_state(job, "dead"))
        enr_error("job %s has failed: %s. It is in the dead-letter list; see 'enr job --help'", id,
                  client_string(job, "reason"));
    else
        enr_error("job %s was cancelled", id);
    return code && has_state(job, "dead") ? (int)code : EXIT_NO_STATUS;
}

/* Follows the job of the latest response. It reads the JSON, which --json prints without decoding
   it. */
static int await_job(Command *command)
{
    const char *id = arena_printf(command->arena, "%s", client_string(job_of(command), "id"));
    const char *shown = "";
    if (enr_option(&command->request.args, "detach")) {
        if (!enr_print_json(&command->request))
            puts(id);
        return ENR_EXIT_OK;
    }
    for (unsigned ms = FIRST_POLL_MS;; ms = ms < MAX_POLL_MS ? ms + FIRST_POLL_MS : ms) {
        const JsonValue *job = job_of(command);
        const char *reason = client_string(job, "reason");
        if (has_state(job, "succeeded") || has_state(job, "dead") || has_state(job, "cancelled"))
            return report_end(command);
        if (*reason && strcmp(reason, shown) != 0) {
            shown = arena_printf(command->arena, "%s", reason);
            fprintf(stderr, "enr: job %s is queued: %s\n", id, shown);
        }
        usleep(ms * 1000);
        if (ask(command, "GET", "show", id)) {
            enr_error("job %s may still run; see 'enr job show %s'", id, id);
            return ENR_EXIT_UNKNOWN;
        }
    }
}

/* ---- subcommands ---- */

static int read_input(Command *command)
{
    char *text = arena_alloc(command->arena, jobs_protocol_MAX_STDIN_BYTES + 1);
    size_t len = fread(text, 1, jobs_protocol_MAX_STDIN_BYTES + 1, stdin);
    if (ferror(stdin))
        return enr_error("cannot read standard input: %s", strerror(errno));
    if (len > jobs_protocol_MAX_STDIN_BYTES || !utf8_is_valid(text, len))
        return enr_error("a job's standard input must be UTF-8 text of at most %d bytes",
                         (int)jobs_protocol_MAX_STDIN_BYTES);
    command->submission.input = (dol_String){text, len};
    return ENR_EXIT_OK;
}

static int run(Command *command)
{
    jobs_record_Submission *submission = &command->submission;
    submission->name = dol_str(command->args[0]);
    for (char **argument = command->args + 1; *argument; argument++)
        submission->arguments.data[submission->arguments.len++] = dol_str(*argument);
    if (enr_option(&command->request.args, "stdin") && read_input(command))
        return ENR_EXIT_ERROR;
    node_Bytes json = {0};
    dol_Context *memory = core_new_memory();
    int code =
        core_append_json(memory, &jobs_record_Submission_type, submission, &json)
            ? enr_request_with_body(&command->request, "POST", "/v1/jobs/run", json.data, json.len)
            : enr_error("out of memory");
    node_bytes_free(&json);
    dol_context_free(memory);
    return code ? code : await_job(command);
}

static int retry(Command *command)
{
    int code = ask(command, "POST", "retry", command->args[0]);
    return code ? code : await_job(command);
}

static int cancel(Command *command)
{
    jobs_status_JobDetails details;
    int code = ask(command, "POST", "cancel", command->args[0]);
    if (!code && !enr_print_json(&command->request) &&
        !(code = enr_decode(&command->request, &jobs_status_JobDetails_type, &details)))
        printf("Cancelled job %" PRIu64 ".\n", details.job.id);
    return code;
}

static int list(Command *command)
{
    jobs_status_JobList list;
    bool only_dead = enr_option(&command->request.args, "dead");
    int code =
        enr_request(&command->request, "GET", only_dead ? "/v1/jobs?state=dead" : "/v1/jobs");
    if (code || enr_print_json(&command->request) ||
        (code = enr_decode(&command->request, &jobs_status_JobList_type, &list)))
        return code;
    enr_Table table = enr_table(">ID|NAME|STATE|NODE|>ATTEMPTS|>PRICE|REASON?");
    if (!list.jobs.len)
        puts(only_dead ? "The dead-letter list is empty."
                       : "This node has no jobs. 'enr job run NAME' starts one.");
    ENR_EACH (jobs_status_JobSummary, job, list.jobs) {
        enr_number_cell(&table, true, job->id);
        enr_text_cell(&table, job->name);
        enr_text_cell(&table, job->state);
        enr_text_cell(&table, job->node);
        enr_cellf(&table, "%" PRIu64 " of %" PRIu32, job->attempts, job->max_attempts);
        enr_number_cell(&table, true, job->price);
        enr_text_cell(&table, job->reason);
    }
    enr_print_table(&table);
    return ENR_EXIT_OK;
}

static int show(Command *command)
{
    jobs_status_JobDetails details;
    const jobs_status_JobSummary *job = &details.job;
    int code = ask(command, "GET", "show", command->args[0]);
    if (code || enr_print_json(&command->request) ||
        (code = enr_decode(&command->request, &jobs_status_JobDetails_type, &details)))
        return code;
    printf("job:        %.*s", ENR_TEXT(job->name));
    ENR_EACH (dol_String, argument, details.arguments)
        printf(" %.*s%s", ENR_TEXT(*argument), argument->len ? "" : "''");
    printf("\nstate:      %.*s%s%.*s\n", ENR_TEXT(job->state), job->reason.len ? ": " : "",
           ENR_TEXT(job->reason));
    if (job->price)
        printf("price:      %" PRIu64 " credits\n", job->price);
    for (uint32_t i = 0; i < details.history.len; i++) {
        const jobs_status_AttemptStatus *attempt = &details.history.data[i];
        printf("attempt %u:  on %.*s%s%.*s\n", i + 1, ENR_TEXT(attempt->node),
               attempt->outcome.len ? ", " : "", ENR_TEXT(attempt->outcome));
    }
    if (details.output.out.len || details.output.err.len)
        putchar('\n');
    print_output(command, stdout);
    return ENR_EXIT_OK;
}

/* ---- the command line ---- */

static bool read_submission(Command *command)
{
    const enr_Args *args = &command->request.args;
    jobs_record_Submission *submission = &command->submission;
    uint64_t attempts = DEFAULT_ATTEMPTS;
    *submission = (jobs_record_Submission){
        .arguments.data = ARENA_ARRAY(command->arena, dol_String, args->count + 1),
        .input = dol_str(""),
        .nodes.data = ARENA_ARRAY(command->arena, dol_String, ENR_MAX_OPTIONS)};
    for (size_t i = 0; i < args->option_count; i++)
        if (!strcmp(args->options[i].name, "on"))
            submission->nodes.data[submission->nodes.len++] = dol_str(args->options[i].value);
    bool ok =
        enr_number_option(args, "attempts", 1, MAX_ATTEMPTS, &attempts) &&
        enr_number_option(args, "max-price", 0, jobs_config_MAX_PRICE, &submission->max_price);
    submission->max_attempts = (uint32_t)attempts;
    return ok;
}

static int parse_and_run(Command *command, int argc, char **argv)
{
    static const struct {
        enr_Syntax syntax;
        int (*run)(Command *command);
    } subcommands[] = {{{"run", 1, INT_MAX, " attempts max-price on stdin detach "}, run},
                       {{"list", 0, 0, " dead "}, list},
                       {{"show", 1, 1, ""}, show},
                       {{"cancel", 1, 1, ""}, cancel},
                       {{"retry", 1, 1, " detach "}, retry}};
    enr_Args *args = &command->request.args;
    if (!enr_are_utf8(argc, argv))
        return ENR_EXIT_ERROR;
    if (!enr_parse_request(argc, argv, usage, 0, INT_MAX, &command->request))
        return args->code;
    int i = ENR_SUBCOMMAND(args, subcommands);
    if (i < 0 || !read_submission(command) || !enr_read_config(args, &command->request.config))
        return ENR_EXIT_ERROR;
    command->args = args->words;
    return subcommands[i].run(command);
}

int cmd_job(int argc, char **argv)
{
    Command command = {.arena = arena_new(0, NULL, NULL)};
    if (!command.arena)
        return enr_error("out of memory");
    int code = parse_and_run(&command, argc, argv);
    enr_end(&command.request);
    arena_free(command.arena);
    return code;
}
