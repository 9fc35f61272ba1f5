/* Sets up the household, and runs its clients. */
#include "enr/dev/chaos/household.h"

#include "enr/base/os/process.h"
#include "enr/cli/cli.h"
#include "enr/dev/chaos/engine.h"

#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

enum {
    MAX_WORDS = 20,
    COMMAND_TIMEOUT_MS = 150000,
    POLL_MS = 200,
    RETRY_MS = 2000,
    SETUP_TIMEOUT_MS = 120000,
    RECOVERY_TIMEOUT_MS = 180000,
    MAX_THREADS = 16,
    SERVICE_RANK = 1
};

/* ---- commands ---- */

static _Noreturn void exec_command(const Household *house, uint32_t node, char *command, int output)
{
    const char *argv[MAX_WORDS + 2] = {"enr"};
    char path[PATH_MAX];
    for (size_t i = 1; i <= MAX_WORDS && command; i++)
        argv[i] = strsep(&command, " ");
    snprintf(path, sizeof path, "%s/commands", house->real->up.directory);
    int log = open(path, O_WRONLY | O_APPEND | O_CREAT, 0600);
    setenv("ENR_CONFIG", house->real->up.nodes[node].config, 1);
    setenv("XDG_CONFIG_HOME", house->real->up.directory, 1);
    if (chdir(house->real->up.directory) == 0 && dup2(output, STDOUT_FILENO) >= 0 &&
        dup2(log, STDERR_FILENO) >= 0)
        os_exec_self(argv);
    _exit(127);
}

static void read_last_word(int fd, household_Output word)
{
    household_Output text;
    ssize_t len = read(fd, text, sizeof text - 1);
    text[len > 0 ? len : 0] = *word = 0;
    for (char *rest = text, *next; (next = strsep(&rest, " \n"));)
        if (*next)
            snprintf(word, sizeof text, "%s", next);
}

bool household_run(const Household *house, uint32_t node, household_Output output,
                   const char *format, ...)
{
    Real *real = house->real;
    char command[2 * HOUSEHOLD_OUTPUT_BYTES];
    int ends[2], status = -1;
    va_list args;
    va_start(args, format);
    vsnprintf(command, sizeof command, format, args);
    va_end(args);
    if (pipe2(ends, O_CLOEXEC) != 0)
        return false;
    real_enter(real, &real->machines[node]);
    pid_t pid = fork();
    if (pid == 0)
        exec_command(house, node, command, ends[1]);
    close(ends[1]);
    for (uint32_t ms = 0; pid > 0 && !waitpid(pid, &status, WNOHANG); ms += POLL_MS) {
        if (ms > COMMAND_TIMEOUT_MS)
            kill(pid, SIGKILL);
        usleep(POLL_MS * 1000);
    }
    if (output)
        read_last_word(ends[0], output);
    close(ends[0]);
    real_enter(real, NULL);
    return status == 0;
}

uint64_t household_count(const Household *house, const char *name)
{
    char path[PATH_MAX];
    struct stat info;
    snprintf(path, sizeof path, "%s/%s", house->real->up.directory, name);
    return stat(path, &info) == 0 ? (uint64_t)info.st_size : 0;
}

/* ---- the files of the household ---- */

static FILE *append_to(const Household *house, const char *name)
{
    char path[PATH_MAX];
    snprintf(path, sizeof path, "%s/%s", house->real->up.directory, name);
    FILE *file = fopen(*name == '/' ? name : path, "ae");
    if (!file)
        exit(enr_error("cannot write %s: %s", name, strerror(errno)));
    return file;
}

static void put_number(FILE *file, uint64_t number, unsigned size)
{
    uint8_t bytes[8];
    node_store_le(bytes, number, size);
    fwrite(bytes, 1, size, file);
}

static void put_name(FILE *file, const char *name)
{
    put_number(file, strlen(name), 8);
    fputs(name, file);
}

/* A GGUF file with six layers that have 16 MB of cache each, and almost no weights. The whole model
   needs 130 MB, and half of it 82 MB. */
static bool write_model(const Household *house)
{
    enum { VERSION = 3, UINT32 = 4 };
    static const struct {
        const char *key;
        uint32_t value;
    } settings[] = {{"llama.block_count", 6},
                    {"llama.context_length", 4096},
                    {"llama.embedding_length", 1024},
                    {"llama.attention.head_count", 8}};
    FILE *file = append_to(house, "model.gguf");
    fputs("GGUF", file);
    put_number(file, VERSION, 4);
    put_number(file, 1, 8); /* tensors */
    put_number(file, DOL_COUNT(settings), 8);
    for (size_t i = 0; i < DOL_COUNT(settings); i++) {
        put_name(file, settings[i].key);
        put_number(file, UINT32, 4);
        put_number(file, settings[i].value, 4);
    }
    put_name(file, "blk.0.ffn_up.weight");
    for (int i = 0; i < 100; i++) /* the rest of the tensor's description, and its data */
        put_number(file, 0, 8);
    return fclose(file) == 0;
}

static bool write_text(const Household *house, const char *name, const char *text, size_t len)
{
    FILE *file = append_to(house, name);
    fwrite(text, 1, len, file);
    return fclose(file) == 0;
}

static bool write_files(const Household *house)
{
    /* (module (memory (export "memory") 1)
         (func (export "dol_alloc") (param i32) (result i32) i32.const 1024)
         (func (export "run") (param i64) (result i64) local.get 0)) */
    static const char echo[] =
        "\0asm\1\0\0\0\1\13\2\140\1\177\1\177\140\1\176\1\176\3\3\2\0\1\5\3\1"
        "\0\1\7\34\3\6memory\2\0\11dol_alloc\0\0\3run\0\1\12\14\2\5\0\101\200"
        "\10\13\4\0\40\0\13";
    static const char spirit[] = "name = \"echo\"\nversion = \"1\"\nsource = \"echo.wasm\"\n"
                                 "entry = \"run\"\n[triggers]\nschedule = \"every 20s\"\n";
    static const char fleet[] =
        "[[models]]\nname = \"model\"\nfile = \"model.gguf\"\nreplicas = 2\n"
        "max_latency_ms = 3000\n";
    return write_model(house) && write_text(house, "echo.wasm", echo, sizeof echo - 1) &&
           write_text(house, "spirit.toml", spirit, strlen(spirit)) &&
           write_text(house, "fleet.toml", fleet, strlen(fleet));
}

/* Returns the position of a node in the order of the ids, as Target::Index counts them. */
static uint32_t rank_of(const Household *house, uint32_t node)
{
    const up_Process *nodes = house->real->up.nodes;
    uint32_t rank = 0;
    for (uint32_t other = 0; other < HOUSEHOLD_NODES; other++)
        rank += node == HOUSEHOLD_PARTNER || strcmp(nodes[other].id, nodes[node].id) < 0;
    return rank;
}

/* The first node is the fleet's controller, but has no memory for a model. The second has memory
   for its service or for its large job, but not for both. The next two must split the model, and
   the last can run it alone. */
static bool configure_node(const Household *house, uint32_t node)
{
    static const unsigned memory_mb[] = {1, 100, 90, 90, 200, 1};
    uint32_t rank = rank_of(house, node);
    const char *engine = house->engine, *directory = house->real->up.directory;
    FILE *file = append_to(house, house->real->up.nodes[node].config);
    fprintf(file,
            "\n[gateway]\ndiscover_ports = []\n[budget]\nmemory_mb = %u\n"
            "[[jobs]]\nname = \"small\"\ncommand = [\"sleep\", \"8\"]\nisolate = false\n",
            memory_mb[rank]);
    for (int is_job = 0; rank == SERVICE_RANK && is_job < 2; is_job++)
        fprintf(
            file,
            "[[%s]]\nname = \"large\"\ncommand = [\"%s\", \"--hold\", \"%d\", \"--in\", \"%s\"]\n"
            "memory_mb = 80\nisolate = false\n%s",
            is_job ? "jobs" : "services", engine, is_job ? 20 : 86400, directory,
            is_job ? "" : "port = 9000\n");
    if (rank != SERVICE_RANK && rank < HOUSEHOLD_NODES)
        fprintf(file,
                "[inference]\nserver = \"%s\"\nworker = \"%s\"\narguments = [\"--in\", \"%s\"]\n"
                "isolate = false\n",
                engine, engine, directory);
    return fclose(file) == 0;
}

/* ---- setting up ---- */

static bool found_partner(Household *house)
{
    Real *real = house->real;
    up_Process *node = real->machines[HOUSEHOLD_PARTNER].node = &real->up.nodes[HOUSEHOLD_PARTNER];
    snprintf(node->directory, sizeof node->directory, "%s/partner", real->up.directory);
    snprintf(node->config, sizeof node->config, "%s/partner/enr.toml", real->up.directory);
    return household_run(house, HOUSEHOLD_PARTNER, NULL, "init --name partner --data-dir %s",
                         node->directory);
}

bool household_configure(Household *house)
{
    assert(house->real->world && house->real->up.count == HOUSEHOLD_NODES);
    if (!real_find_file("enr-engine", house->engine))
        return false;
    bool ok = write_files(house) && found_partner(house);
    for (uint32_t node = 0; ok && node <= HOUSEHOLD_PARTNER; node++)
        ok = configure_node(house, node);
    return ok || enr_error("cannot configure the household") == ENR_EXIT_OK;
}

/* Repeats a command until it succeeds, because the nodes are still starting. */
static bool insist(Household *house, uint32_t node, household_Output output, const char *command,
                   const char *argument)
{
    for (uint32_t ms = 0; ms < SETUP_TIMEOUT_MS; ms += POLL_MS)
        if (household_run(house, node, output, "%s%s", command, argument))
            return true;
    return enr_error("'enr %s' fails on node%u", command, node + 1) == ENR_EXIT_OK;
}

static bool await_model(Household *house)
{
    bool is_complete = false;
    for (uint32_t ms = 0; !is_complete && ms < SETUP_TIMEOUT_MS; ms += RETRY_MS) {
        usleep(RETRY_MS * 1000);
        if (household_count(house, ENGINE_STARTS) >= 2)
            household_stream(house, HOUSEHOLD_PARTNER, &is_complete);
    }
    return is_complete || enr_error("the household's model does not start") == ENR_EXIT_OK;
}

/* The large job comes first, so that it arrives while the service is still being placed. */
bool household_set_up(Household *house)
{
    Real *real = house->real;
    household_Output invitation;
    uint32_t server = 0;
    while (rank_of(house, server) != SERVICE_RANK)
        server++;
    real_enter(real, &real->machines[HOUSEHOLD_PARTNER]);
    up_start(&real->up.nodes[HOUSEHOLD_PARTNER]);
    return insist(house, server, NULL, "job run large --detach --on ", real->up.nodes[server].id) &&
           insist(house, 0, NULL, "apply fleet.toml", "") &&
           insist(house, 0, NULL, "spirit deploy .", "") &&
           insist(house, 0, house->key, "key add household", "") &&
           insist(house, 1, invitation, "partner share partner --models model", "") &&
           insist(house, HOUSEHOLD_PARTNER, NULL, "partner federate --name household ",
                  invitation) &&
           insist(house, HOUSEHOLD_PARTNER, house->partner_key, "key add partner --partners ",
                  "household") &&
           await_model(house);
}

/* ---- the clients ---- */

typedef struct household_Thread {
    Household *house;
    const household_Client *client; /* NULL after the last thread */
    void *state;
    bool owns_state;
    uv_thread_t thread;
    const char *violation;
} Thread;

static void run_client(void *data)
{
    Thread *self = data;
    const household_Client *client = self->client;
    while (!self->violation && !atomic_load(&self->house->real->over)) {
        usleep((client->pause_ms / 2 + randombytes_uniform(client->pause_ms)) * 1000);
        self->violation =
            client->act(self->house, self->state, randombytes_uniform(HOUSEHOLD_NODES));
    }
    if (self->violation)
        real_trace(self->house->real, "%s: %s", client->name, self->violation);
}

void household_start(Household *house)
{
    static const household_Client *const clients[] = {&household_notes, &household_streams,
                                                      &household_keys,  &household_files,
                                                      &household_jobs,  &household_spirits};
    Thread *next = house->threads = node_alloc(MAX_THREADS + 1, sizeof *next);
    for (size_t i = 0; i < DOL_COUNT(clients); i++) {
        void *state = node_alloc(1, clients[i]->state_size);
        for (uint32_t k = 0; k < clients[i]->threads; k++, next++) {
            assert(next < house->threads + MAX_THREADS);
            *next =
                (Thread){.house = house, .client = clients[i], .state = state, .owns_state = !k};
            uv_thread_create(&next->thread, run_client, next);
        }
    }
}

static const char *await_recovery(const Thread *thread, uint64_t deadline_ms)
{
    const char *violation;
    while ((violation = thread->client->check(thread->house, thread->state)) &&
           real_now(thread->house->real) < deadline_ms && !up_interrupted)
        usleep(RETRY_MS * 1000);
    return violation;
}

void household_finish(Household *house, scenario_Result *result)
{
    for (Thread *thread = house->threads; thread->client; thread++)
        uv_thread_join(&thread->thread);
    uint64_t deadline_ms = real_now(house->real) + RECOVERY_TIMEOUT_MS;
    for (Thread *thread = house->threads; thread->client; thread++) {
        real_add_violation(result, thread->client->name, thread->violation);
        if (!thread->owns_state)
            continue;
        real_add_violation(result, thread->client->name, await_recovery(thread, deadline_ms));
        free(thread->state);
    }
    if (household_count(house, ENGINE_OVERCOMMITS))
        real_add_violation(result, "Budget", "two programs of 80 MB ran in a budget of 100 MB");
    if (real_run("cd %s && grep -E 'core.error|subsystem.failed|: too_large|: malformed' */journal",
                 house->real->up.directory))
        real_add_violation(result, "Nodes",
                           "a node has had an internal error, or refused a peer's message");
    free(house->threads);
}
