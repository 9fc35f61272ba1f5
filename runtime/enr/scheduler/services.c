/* Programs that the nodes of a network keep running. specs/scheduler/agent.dol decides which node
   runs which program. This file starts the programs, measures them, and sends the messages of
   agent.dol to the other nodes. */
#include "enr/node/node.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

enum {
    MAX_WORDS = 100, /* most arguments of a command */
    SOON = 250       /* ms until offers are compared: PATIENCE in specs/scheduler/offer.dol */
};

typedef struct Service {
    const scheduler_config_ServiceConfig *config;
    pid_t pid;     /* 0 if it does not run here */
    pid_t changed; /* process of the command `changed`, or 0 */
    uint64_t used; /* processor time of the process in clock ticks */
} Service;

struct node_Services {
    node_Node *node;
    dol_Context *settings, *ctx;
    dol_System *agent;
    Service *list;
    uint32_t count;
    uv_timer_t soon;
};

static Service *find(const node_Services *services, dol_String name)
{
    for (uint32_t i = 0; i < services->count; i++)
        if (dol_string_equal(services->list[i].config->name, name))
            return &services->list[i];
    return NULL;
}

/* ---- programs ---- */

/* Starts a program that ends together with this process. Returns 0 if there can be no process. */
static pid_t run(dol_List_String command, dol_List_String more)
{
    char *words[2 * MAX_WORDS + 1] = {0};
    uint32_t count = 0;
    pid_t parent = getpid();
    for (uint32_t i = 0; i < command.len && count < MAX_WORDS; i++)
        words[count++] = strndup(command.data[i].data, command.data[i].len);
    for (uint32_t i = 0; i < more.len && count < 2 * MAX_WORDS; i++)
        words[count++] = strndup(more.data[i].data, more.data[i].len);
    pid_t pid = fork();
    if (pid == 0) {
        sigset_t none;
        sigemptyset(&none);
        sigprocmask(SIG_SETMASK, &none, NULL);
        signal(SIGPIPE, SIG_DFL);
        prctl(PR_SET_PDEATHSIG, SIGTERM);
        if (getppid() == parent)
            execvp(words[0], words);
        _exit(127);
    }
    for (uint32_t i = 0; i < count; i++)
        free(words[i]);
    return pid > 0 ? pid : 0;
}

/* Returns the processor time since the last call in thousandths. The last call was a second ago. */
static uint64_t measure(Service *service)
{
    char path[40], text[1000];
    uint64_t user = 0, system = 0, before = service->used;
    snprintf(path, sizeof path, "/proc/%d/stat", (int)service->pid);
    FILE *file = fopen(path, "r");
    size_t len = file ? fread(text, 1, sizeof text - 1, file) : 0;
    if (file)
        fclose(file);
    text[len] = 0;
    const char *rest = strrchr(text, ')'); /* the name may have blanks */
    if (!rest || sscanf(rest, ") %*c %*d %*d %*d %*d %*d %*u %*u %*u %*u %*u %" SCNu64 " %" SCNu64,
                        &user, &system) != 2)
        return 0;
    service->used = user + system;
    return before ? (service->used - before) * 1000 / (uint64_t)sysconf(_SC_CLK_TCK) : 0;
}

/* ---- actions of the agent ---- */

static void on_soon(uv_timer_t *timer);

/* An event that the agent is told. */
typedef struct Event {
    node_Services *services;
    enum { SECOND, HEAR, ENDED, MEASURED } what;
    dol_String from, word, service;
    uint64_t used;
} Event;

static void tell(node_Services *services, dol_Context *ctx, const dol_Option_String *to,
                 const scheduler_agent_AgentMessage *word)
{
    node_Node *node = services->node;
    dol_String bytes = dol_pack(ctx, &scheduler_agent_AgentMessage_type, word);
    for (size_t i = 0; i < node->peers.count; i++) {
        node_Peer *peer = node->peers.list[i];
        if (peer->stream && (!to->some || dol_string_equal(to->value, dol_str(peer->name))))
            node_send_stream(node, peer, NODE_SERVICE, bytes.data, bytes.len);
    }
}

static void start(node_Services *services, dol_Context *ctx, dol_String name)
{
    Service *service = find(services, name);
    if (!service || service->pid)
        return;
    service->used = 0;
    service->pid = run(service->config->command, (dol_List_String){0});
    if (service->pid)
        scheduler_agent_Agent_started(ctx, dol_state(ctx), name);
}

/* Writes the addresses of a service to its file, and passes them to the command `changed`. */
static void list(node_Services *services, dol_String name, dol_List_String addresses)
{
    char file[NODE_FILE], path[NODE_PATH];
    node_Bytes text = {0};
    Service *service = find(services, name);
    if (!service)
        return;
    for (uint32_t i = 0; i < addresses.len; i++) {
        node_bytes_append(&text, addresses.data[i].data, addresses.data[i].len);
        node_bytes_append(&text, "\n", 1);
    }
    snprintf(file, sizeof file, "%.*s.addresses", (int)name.len, name.data);
    node_data_path(&services->node->config, file, path);
    if (!node_write_file(path, text.data, text.len, 0644))
        node_log_event(services->node, LOG_LEVEL_ERROR, "storage.write_failed",
                       "Cannot write %s: %s", path, strerror(errno));
    node_bytes_free(&text);
    if (service->config->changed.len && !service->changed)
        service->changed = run(service->config->changed, addresses);
}

static void act(dol_Context *ctx, node_Services *services,
                dol_List_scheduler_agent_AgentAction acts)
{
    for (uint32_t i = 0; i < acts.len; i++) {
        const scheduler_agent_AgentAction *one =
            dol_get((dol_List){acts.data, acts.len, acts.cap}, i, sizeof *one);
        switch (one->tag) {
        case scheduler_agent_AgentAction_Tell:
            tell(services, ctx, &one->as.Tell.to, &one->as.Tell.word);
            if (one->as.Tell.word.tag == scheduler_agent_AgentMessage_WhoHasRoom)
                uv_timer_start(&services->soon, on_soon, SOON, 0);
            break;
        case scheduler_agent_AgentAction_Start: start(services, ctx, one->as.Start); break;
        case scheduler_agent_AgentAction_Listed:
            list(services, one->as.Listed.service, one->as.Listed.addresses);
            break;
        case scheduler_agent_AgentAction_Say:
            node_log_event(services->node, LOG_LEVEL_INFO, "service.scheduler", "%.*s",
                           (int)one->as.Say.len, one->as.Say.data);
            break;
        }
    }
}

static void happen(dol_Context *ctx, void *data)
{
    const Event *event = data;
    scheduler_agent_Agent *agent = dol_state(ctx);
    prelude_Timestamp now = {node_now(event->services->node)};
    dol_List_scheduler_agent_AgentAction acts = {0};
    scheduler_agent_AgentMessage word;
    switch (event->what) {
    case SECOND: acts = scheduler_agent_Agent_second(ctx, agent, &now); break;
    case HEAR:
        dol_unpack(ctx, &scheduler_agent_AgentMessage_type, event->word, &word);
        acts = scheduler_agent_Agent_hear(ctx, agent, event->from, &word, &now);
        break;
    case ENDED: scheduler_agent_Agent_ended(ctx, agent, event->service, &now); break;
    case MEASURED:
        acts = scheduler_agent_Agent_measured(ctx, agent, event->service, event->used);
        break;
    }
    act(ctx, event->services, acts);
}

static void inform(node_Services *services, Event event)
{
    event.services = services;
    dol_context_reset(services->ctx);
    if (dol_call(services->ctx, services->agent, happen, &event))
        return;
    dol_String why = dol_error_json(services->ctx);
    node_log_event(services->node, LOG_LEVEL_ERROR, "service.error",
                   "Internal error in the scheduler: %.*s", (int)why.len, why.data);
}

/* ---- events ---- */

static void on_soon(uv_timer_t *timer)
{
    inform(timer->data, (Event){.what = SECOND});
}

void node_services_message(node_Node *node, const node_Peer *from, const uint8_t *data, size_t len)
{
    if (node->services)
        inform(
            node->services,
            (Event){.what = HEAR, .from = dol_str(from->name), .word = {(const char *)data, len}});
}

static void look_after(node_Services *services, Service *service)
{
    int status;
    dol_String name = service->config->name;
    if (service->changed && waitpid(service->changed, &status, WNOHANG) != 0)
        service->changed = 0;
    if (!service->pid)
        return;
    if (waitpid(service->pid, &status, WNOHANG) == 0) {
        inform(services, (Event){.what = MEASURED, .service = name, .used = measure(service)});
        return;
    }
    service->pid = 0;
    if (WIFEXITED(status) && WEXITSTATUS(status) == 127)
        node_log_event(services->node, LOG_LEVEL_ERROR, "service.exec_failed",
                       "Cannot execute the command of service %.*s.", (int)name.len, name.data);
    else
        node_log_event(services->node, LOG_LEVEL_WARN, "service.exited",
                       "Service %.*s exited (%s %d).", (int)name.len, name.data,
                       WIFSIGNALED(status) ? "signal" : "status",
                       WIFSIGNALED(status) ? WTERMSIG(status) : WEXITSTATUS(status));
    inform(services, (Event){.what = ENDED, .service = name});
}

void node_services_second(node_Node *node)
{
    node_Services *services = node->services;
    if (!services)
        return;
    for (uint32_t i = 0; i < services->count; i++)
        look_after(services, &services->list[i]);
    inform(services, (Event){.what = SECOND});
}

/* ---- beginning and end ---- */

typedef struct Birth {
    const node_Node *node;
    const node_config_EnrConfig *settings;
    char host[80]; /* `state` points to this text */
    scheduler_agent_Agent state;
} Birth;

static void create_agent(dol_Context *ctx, void *data)
{
    Birth *birth = data;
    const node_Node *node = birth->node;
    char *host = birth->host;
    uint64_t seed;
    randombytes_buf(&seed, sizeof seed);
    node_show_address(&node_peer_with(&node->peers, node->me.key)->address, host,
                      sizeof birth->host);
    *strrchr(host, ':') = 0;
    scheduler_offer_Capacity room = {
        .cpu = (uint64_t)sysconf(_SC_NPROCESSORS_ONLN) * 1000,
        .memory = (uint64_t)sysconf(_SC_PHYS_PAGES) * (uint64_t)sysconf(_SC_PAGESIZE) >> 20};
    /* Job numbers count up from the seed, so that two nodes do not use the same ones. */
    birth->state = scheduler_agent_Agent_on(ctx, dol_str(node->me.name), dol_str(host),
                                            birth->settings->services, &room,
                                            &(prelude_Timestamp){node_now(node)}, seed >> 1);
}

bool node_services_begin(node_Node *node, const char *config_path)
{
    node_config_EnrConfig settings;
    node_Config config;
    Birth birth = {.node = node, .settings = &settings};
    node_Services *services = node_alloc(1, sizeof *services);
    services->node = node;
    services->settings = dol_context_new(NULL);
    services->ctx = dol_context_new(NULL);
    node->services = services;
    if (!services->settings || !services->ctx ||
        !node_read_settings(config_path, services->settings, &config, &settings))
        return false;
    services->count = settings.services.len;
    services->list = node_alloc(services->count + 1, sizeof *services->list);
    for (uint32_t i = 0; i < services->count; i++)
        services->list[i].config = &settings.services.data[i];
    if (!dol_call(services->ctx, NULL, create_agent, &birth) ||
        !(services->agent =
              dol_system_new(services->ctx, &scheduler_agent_Agent_type, &birth.state)))
        return false;
    uv_timer_init(&node->loop, &services->soon);
    services->soon.data = services;
    return true;
}

void node_services_end(node_Node *node)
{
    node_Services *services = node->services;
    if (!services)
        return;
    for (uint32_t i = 0; i < services->count; i++)
        if (services->list[i].pid) {
            kill(services->list[i].pid, SIGTERM);
            waitpid(services->list[i].pid, NULL, 0);
        }
    if (services->agent)
        dol_system_free(services->agent);
    dol_context_free(services->settings);
    dol_context_free(services->ctx);
    free(services->list);
}
