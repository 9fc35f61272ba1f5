/* Runs a program of llama.cpp. Its output goes to the debug log, and explains an exit. */
#include "enr/inference/inner.h"

#include "enr/os/sockets.h"

#include <inference/commands.h>
#include <inference/supervision.h>

#include <fcntl.h>
#include <signal.h>
#include <sys/wait.h>

enum { READ_BYTES = 64 << 10 /* the capacity of a pipe */ };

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

static void read_output(void *user)
{
    Program *program = user;
    char chunk[READ_BYTES];
    ssize_t len = read(program->output->fd, chunk, sizeof chunk);
    if (len == 0)
        watch_set(program->output, 0);
    for (ssize_t i = 0; i < len; i++)
        if (chunk[i] == '\n')
            end_line(program);
        else if (program->line_len < LINE_BYTES - 1)
            program->line[program->line_len++] = chunk[i];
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
    int ends[2];
    assert(!program->pid);
    *program = (Program){.inference = inference};
    dol_context_reset(inference->scratch);
    bool has_arguments = dol_call(inference->scratch, NULL, build_arguments, &arguments);
    if (!has_arguments || !os_pipe(ends)) {
        node_format(error, OS_ERROR_BYTES, "cannot start a process: %s",
                    has_arguments ? strerror(errno) : "its arguments are invalid");
        return false;
    }
    const os_Inheritance inheritance = {.environment = arguments.environment,
                                        .streams = {input_fd, ends[1], ends[1]},
                                        .ignores_sigpipe = true};
    program->pid = os_spawn(arguments.argv, &inference->sandbox, &inheritance, error);
    close(ends[1]);
    if (program->pid)
        program->output = watch_new(inference->host->loop, ends[0], read_output, program);
    else
        close(ends[0]);
    return program->pid != 0;
}

static void forget(Program *program)
{
    watch_free(program->output);
    program->output = NULL;
    program->pid = 0;
}

bool program_has_exited(Program *program, char how[INFERENCE_MESSAGE_BYTES])
{
    if (!program->pid || !os_reap(program->pid, &program->status))
        return false;
    read_output(program);
    end_line(program);
    forget(program);
    bool is_exit = WIFEXITED(program->status);
    bool has_cause = *program->cause && (is_exit || program->has_error);
    node_format(how, INFERENCE_MESSAGE_BYTES, "exited (%s %d)%s%s", is_exit ? "status" : "signal",
                is_exit ? WEXITSTATUS(program->status) : WTERMSIG(program->status),
                has_cause ? ": " : "", has_cause ? program->cause : "");
    return true;
}

bool program_is_busy(Program *program)
{
    uint64_t before = program->cpu_ms;
    program->cpu_ms = os_cpu_time_ms(program->pid);
    return program->cpu_ms >= before + inference_supervision_BUSY_MS_PER_S;
}

/* The programs have no state to save, and a frozen one would not handle SIGTERM. Waiting would
   block the node while the kernel frees gigabytes. */
void program_stop(Program *program)
{
    if (!program->pid)
        return;
    kill(-program->pid, SIGKILL);
    node_bytes_append(&program->inference->killed, &program->pid, sizeof program->pid);
    forget(program);
}

bool programs_reap(inference_Inference *inference)
{
    pid_t *pids = (pid_t *)inference->killed.data;
    size_t kept = 0;
    for (size_t i = 0; i < inference->killed.len / sizeof *pids; i++)
        if (waitpid(pids[i], NULL, WNOHANG) == 0)
            pids[kept++] = pids[i];
    inference->killed.len = kept * sizeof *pids;
    return !kept;
}
