/* Runs a program of llama.cpp. Its output goes to the debug log, and explains an exit. */
#include "enr/workloads/inference/inner.h"

#include <inference/commands.h>
#include <inference/supervision.h>

#include <sys/wait.h>

/* ---- output ---- */

static void end_line(Program *program)
{
    const char *line = program->line;
    program->line[program->line_len] = 0;
    program->line_len = 0;
    if (!*line)
        return;
    log_write(program->inference->host->logger, LOG_LEVEL_DEBUG, "inference.output", "%d: %s",
              (int)program->pid, line);
    program->mentions_rpc |= strstr(line, "--rpc") != NULL;
    if (program->has_error)
        return;
    node_format(program->cause, sizeof program->cause, "%s", line);
    program->has_error = strstr(line, "error") || strstr(line, "crashed");
}

static void on_output(void *user, int stream, const char *data, size_t len)
{
    Program *program = user;
    (void)stream;
    for (size_t i = 0; i < len; i++)
        if (data[i] == '\n')
            end_line(program);
        else if (program->line_len < LINE_BYTES - 1)
            program->line[program->line_len++] = data[i];
}

static void on_program_exit(void *user, dol_Context *ctx, int status)
{
    Program *program = user;
    (void)ctx;
    end_line(program);
    program->process = NULL;
    program->has_exited = true;
    program->status = status;
}

/* ---- the process ---- */

typedef struct Arguments {
    ProgramCommand *command;
    const void *user;
    char **argv, **environment; /* in the memory of the context */
} Arguments;

static char **inherited_variables(dol_Context *ctx)
{
    size_t count = 0;
    while (environ[count])
        count++;
    char **variables = dol_alloc(ctx, (count + 1) * sizeof *variables), **end = variables;
    for (size_t i = 0; i < count; i++)
        if (inference_commands_is_inherited(ctx,
                                            (dol_String){environ[i], strcspn(environ[i], "=")}))
            *end++ = environ[i];
    *end = NULL;
    return variables;
}

static void build_arguments(dol_Context *ctx, void *data)
{
    Arguments *arguments = data;
    dol_List_String words = arguments->command(ctx, arguments->user);
    arguments->argv = dol_alloc(ctx, (words.len + 1) * sizeof *arguments->argv);
    arguments->argv[words.len] = NULL;
    arguments->environment = inherited_variables(ctx);
    for (uint32_t i = 0; i < words.len; i++) {
        const dol_String *word = NODE_ITEM(words, i);
        char *copy = arguments->argv[i] = dol_alloc(ctx, word->len + 1);
        if (word->len)
            memcpy(copy, word->data, word->len);
        copy[word->len] = 0;
    }
}

/* rpc-server would die of SIGPIPE when it answers a connection that its caller has given up. */
bool program_start(Program *program, inference_Inference *inference, ProgramCommand *command,
                   const void *user, int input_fd, char error[OS_ERROR_BYTES])
{
    Arguments arguments = {.command = command, .user = user};
    assert(!program->process);
    *program = (Program){.inference = inference};
    dol_context_reset(inference->scratch);
    if (!dol_call(inference->scratch, NULL, build_arguments, &arguments)) {
        node_format(error, OS_ERROR_BYTES, "cannot start a process: its arguments are invalid");
        return false;
    }
    program->process = host_process_start(inference->host,
                                          &(host_Command){.argv = arguments.argv,
                                                          .environment = arguments.environment,
                                                          .sandbox = &inference->sandbox,
                                                          .input = input_fd < 0 ? NULL : &input_fd,
                                                          .ignores_sigpipe = true,
                                                          .on_output = on_output,
                                                          .merges_output = true,
                                                          .on_exit = on_program_exit,
                                                          .user = program},
                                          error);
    program->pid = program->process ? host_process_id(program->process) : 0;
    return program->process != NULL;
}

bool program_has_exited(Program *program, char how[INFERENCE_MESSAGE_BYTES])
{
    char status[HOST_EXIT_BYTES];
    if (!program->has_exited)
        return false;
    program->has_exited = false;
    bool has_cause = *program->cause && (WIFEXITED(program->status) || program->has_error);
    node_format(how, INFERENCE_MESSAGE_BYTES, "exited (%s)%s%s",
                host_describe_exit(program->status, status), has_cause ? ": " : "",
                has_cause ? program->cause : "");
    return true;
}

bool program_is_busy(Program *program)
{
    uint64_t before = program->cpu_ms;
    program->cpu_ms = os_cpu_time_ms(program->pid);
    return program->cpu_ms >= before + inference_supervision_BUSY_MS_PER_S;
}

/* The programs have no state to save, and a frozen one would not handle SIGTERM. */
void program_stop(Program *program)
{
    if (program->process)
        host_process_abandon(program->process);
    program->process = NULL;
    program->has_exited = false;
}
