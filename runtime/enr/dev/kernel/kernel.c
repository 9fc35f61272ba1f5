/* The scheduler, which passes the turn to one task after another, and advances the clock when all
   of them wait. */
#include "enr/dev/kernel/inner.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <time.h>

enum {
    MAX_TURN_US = 40, /* the virtual time that a task's work takes */
    POLL_DELAY_DIVISOR = 8,
    MAX_POLL_DELAY_US = 200 * KERNEL_MS,
    WRITEBACK_US = 30 * KERNEL_SECOND, /* like Linux's vm.dirty_expire_centisecs */
    /* In real time: how often to check whether the running task has died. */
    CHECK_INTERVAL_NS = 5000000,
    /* A turn fails after so many checks in a row without CPU time, or after so much CPU time.
       Neither depends on the load of the real machine. */
    MAX_IDLE_CHECKS = 12000,
    MAX_TURN_CPU_MS = 120000
};

/* Hides the instruction RNDR or RDRAND from AWS-LC, which would mix its results into every key and
   signature; see OPENSSL_ia32cap(3ssl). */
#ifdef __aarch64__
#define NO_HARDWARE_RANDOMNESS "OPENSSL_armcap=~0x20000"
#else
#define NO_HARDWARE_RANDOMNESS "OPENSSL_ia32cap=~0x4000000000000000:~0"
#endif

typedef struct Kernel {
    kernel_Run *run;
    kernel_World *world;
    kernel_Network network;
    kernel_Disk disks[KERNEL_MAX_MACHINES];
    uint64_t writeback_at;
    pid_t first_guest;
    bool is_over;
} Kernel;

#define EACH_TASK(task, world)                                                                    \
    for (kernel_Task *task = (world)->tasks; task < (world)->tasks + (world)->task_count; task++) \
        if (task->is_used)

__attribute__((format(printf, 2, 3))) static bool fail(Kernel *kernel, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    if (!*kernel->run->error)
        vsnprintf(kernel->run->error, sizeof kernel->run->error, format, args);
    va_end(args);
    kernel->is_over = true;
    return false;
}

void kernel_wake_pollers(kernel_World *world, uint32_t machine)
{
    EACH_TASK(task, world)
    if (task->request == KERNEL_POLL && task->deadline > task->next_poll &&
        (task->network == machine || task->network == KERNEL_HOME || machine == KERNEL_HOME))
        task->deadline = task->next_poll;
}

/* ---- turns ---- */

/* Whether all threads have ended, and so all descriptors are closed. */
static bool has_exited(pid_t pid)
{
    int fd = (int)syscall(SYS_pidfd_open, pid, 0);
    if (fd < 0)
        return errno == ESRCH;
    bool is_readable = poll(&(struct pollfd){fd, POLLIN, 0}, 1, 0) > 0;
    close(fd);
    return is_readable;
}

static uint64_t cpu_ms_of(pid_t pid)
{
    clockid_t clock;
    struct timespec used = {0};
    if (clock_getcpuclockid(pid, &clock) == 0)
        clock_gettime(clock, &used);
    return (uint64_t)used.tv_sec * 1000 + (uint64_t)used.tv_nsec / 1000000;
}

typedef struct Watchdog {
    uint64_t first_ms, latest_ms; /* CPU time */
    unsigned idle_checks;
} Watchdog;

static bool is_stuck(Watchdog *watchdog, pid_t pid)
{
    enum { PROGRESS_MS = 200 }; /* waiting threads also use a little */
    uint64_t used_ms = cpu_ms_of(pid);
    if (!watchdog->idle_checks)
        watchdog->first_ms = watchdog->latest_ms = used_ms;
    else if (used_ms > watchdog->latest_ms + PROGRESS_MS)
        *watchdog = (Watchdog){watchdog->first_ms, used_ms, 0};
    return ++watchdog->idle_checks > MAX_IDLE_CHECKS ||
           used_ms > watchdog->first_ms + MAX_TURN_CPU_MS;
}

/* Lets a task run until it passes the turn back. Returns false if its process dies instead. */
static bool give_turn(Kernel *kernel, kernel_Task *task)
{
    kernel_World *world = kernel->world;
    pid_t pid = task->pid;
    world->current = (uint32_t)(task - world->tasks);
    kernel_pass_turn(&world->turn, &task->turn);
    Watchdog watchdog = {0};
    do {
        if (kernel_await_turn(&world->turn, &(struct timespec){0, CHECK_INTERVAL_NS}))
            return true;
        if (has_exited(pid)) {
            EACH_TASK(other, world)
            other->is_used = other->pid != pid;
            kernel->is_over |= pid == kernel->first_guest;
            return false;
        }
    } while (!is_stuck(&watchdog, pid));
    char link[40], program[PATH_MAX] = "";
    snprintf(link, sizeof link, "/proc/%d/exe", (int)pid);
    return fail(kernel, "%s spins, or blocks in a call that is not simulated",
                readlink(link, program, sizeof program - 1) > 0 ? program : "a process");
}

/* A process dies of SIGKILL without having the turn. This waits for all such deaths, so that no
   task can see half of one, and then lets every task take its signals. */
static void settle_signals(Kernel *kernel)
{
    kernel->world->is_probe = true;
    for (bool has_deaths = true; has_deaths && !kernel->is_over;) {
        has_deaths = false;
        EACH_TASK(task, kernel->world)
        {
            task->is_runnable = true;
            has_deaths |= !give_turn(kernel, task);
        }
    }
    kernel->world->is_probe = false;
}

/* Returns whether the task goes on at once. */
static bool serve(Kernel *kernel, kernel_Task *task)
{
    kernel_World *world = kernel->world;
    const char *disk = world->machines[task->machine].disk;
    switch (task->request) {
    case KERNEL_SEND: kernel_network_send(&kernel->network); return true;
    case KERNEL_SIGNAL: settle_signals(kernel); return task->is_used;
    case KERNEL_SYNC:
        if (*disk)
            kernel_disk_sync(&kernel->disks[task->machine], *world->path ? world->path : disk);
        return true;
    case KERNEL_EXIT: task->is_used = false; return false;
    case KERNEL_SLEEP:
    case KERNEL_POLL:
    case KERNEL_LOCK: break;
    }
    return false;
}

/* Most events of a machine do not concern an idle task. So after a poll in vain, its next poll is
   delayed by a fraction of the time that it has already waited. */
static void back_off(kernel_Task *task, uint64_t now)
{
    uint64_t delay_us = (now - task->worked_at) / POLL_DELAY_DIVISOR;
    task->next_poll = now + (delay_us < MAX_POLL_DELAY_US ? delay_us : MAX_POLL_DELAY_US);
}

/* Returns whether the task has done more than find that it must go on waiting. */
static bool run_task(Kernel *kernel, kernel_Task *task)
{
    kernel_World *world = kernel->world;
    bool is_alive;
    task->has_worked = false;
    while ((is_alive = give_turn(kernel, task)) && serve(kernel, task))
        continue;
    if (!is_alive)
        settle_signals(kernel);
    task->is_runnable = false;
    if (is_alive && !task->has_worked) {
        back_off(task, world->now);
        return false;
    }
    uint64_t deadline = task->deadline;
    kernel_wake_pollers(world, task->network);
    EACH_TASK(other, world)
    other->is_runnable |= other->request == KERNEL_LOCK && other->pid == task->pid && other != task;
    task->deadline = deadline; /* it has just polled */
    task->worked_at = task->next_poll = world->now;
    return true;
}

static bool may_run(const kernel_World *world, const kernel_Task *task)
{
    const kernel_Faults *faults = &world->machines[task->machine].faults;
    return !task->is_stopped && !faults->is_suspended && !faults->is_off;
}

/* Returns a random task that can run now. If there is none, lowers *next to the first deadline. */
static kernel_Task *choose_task(kernel_World *world, uint64_t *next)
{
    kernel_Task *ready[KERNEL_MAX_TASKS];
    size_t count = 0;
    EACH_TASK(task, world)
    {
        if (!may_run(world, task))
            continue;
        if (task->is_runnable || task->deadline <= world->now)
            ready[count++] = task;
        else if (task->deadline < *next)
            *next = task->deadline;
    }
    return count ? ready[sim_below(&world->random, count)] : NULL;
}

/* ---- machines ---- */

static void cut_power(Kernel *kernel, uint32_t index)
{
    kernel_World *world = kernel->world;
    kernel_Machine *machine = &world->machines[index];
    EACH_TASK(task, world)
    if (task->machine == index)
        kill(task->pid, SIGKILL);
    settle_signals(kernel);
    if (*machine->disk)
        kernel_disk_tear(&kernel->disks[index], machine->disk, &world->random);
}

static void follow_machines(Kernel *kernel)
{
    for (uint32_t i = 0; i < KERNEL_MAX_MACHINES; i++) {
        kernel_Machine *machine = &kernel->world->machines[i];
        if (*machine->disk && !machine->had_disk)
            kernel_disk_sync(&kernel->disks[i], machine->disk);
        if (*machine->directory_to_tear)
            kernel_disk_tear(&kernel->disks[i], machine->directory_to_tear, &kernel->world->random);
        *machine->directory_to_tear = 0;
        if (machine->faults.is_off && !machine->was_off) {
            cut_power(kernel, i);
        } else if (!machine->faults.is_off && machine->was_off) {
            machine->boots++;
            machine->booted_at = kernel->world->now;
            machine->suspended_us = 0;
        }
        machine->was_off = machine->faults.is_off;
        machine->had_disk = *machine->disk;
    }
}

static void advance(Kernel *kernel, uint64_t us)
{
    kernel_World *world = kernel->world;
    bool writes_back = (world->now += us) >= kernel->writeback_at;
    if (writes_back)
        kernel->writeback_at = world->now + WRITEBACK_US;
    for (uint32_t i = 0; i < KERNEL_MAX_MACHINES; i++) {
        kernel_Machine *machine = &world->machines[i];
        machine->suspended_us += machine->faults.is_suspended ? us : 0;
        if (writes_back && *machine->disk)
            kernel_disk_sync(&kernel->disks[i], machine->disk);
    }
}

static void step(Kernel *kernel)
{
    kernel_World *world = kernel->world;
    if (kernel->network.due <= world->now)
        kernel_network_deliver(&kernel->network);
    uint64_t next = kernel->network.due;
    kernel_Task *task = choose_task(world, &next);
    if (!task && next == KERNEL_NEVER) {
        fail(kernel, "all processes wait for each other");
    } else if (!task) {
        advance(kernel, next - world->now);
    } else if (run_task(kernel, task)) {
        sim_Random mixer = {kernel->run->hash ^ world->now ^ (uint64_t)(task - world->tasks) << 48};
        kernel->run->hash = sim_draw(&mixer);
        kernel_network_send(&kernel->network);
        follow_machines(kernel);
        kernel_network_collect(&kernel->network);
        advance(kernel, 1 + sim_below(&world->random, MAX_TURN_US));
    }
}

/* ---- start and end ---- */

static kernel_World *map_world(int fd)
{
    void *world = mmap(NULL, sizeof(kernel_World), PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
    return world == MAP_FAILED ? NULL : world;
}

kernel_World *kernel_attach(void)
{
    const char *path = getenv(KERNEL_VARIABLE);
    int fd = path ? open(path, O_RDWR | O_CLOEXEC) : -1;
    if (fd < 0)
        return NULL;
    kernel_World *world = map_world(fd);
    close(fd);
    return world;
}

/* The file has no name, so it cannot outlive the kernel. */
static bool create_world(Kernel *kernel, int fd)
{
    const kernel_Run *run = kernel->run;
    if (fd < 0 || ftruncate(fd, sizeof(kernel_World)) != 0 || !(kernel->world = map_world(fd)))
        return false;
    kernel_World *world = kernel->world;
    world->pid = getpid();
    world->random.state = run->seed;
    for (uint32_t i = 0; i < KERNEL_MAX_MACHINES; i++)
        world->machines[i].ip = KERNEL_SUBNET + i;
    const size_t size = sizeof *world->variables;
    snprintf(world->variables[0], size, "LD_PRELOAD=%s", run->shim);
    snprintf(world->variables[1], size, KERNEL_VARIABLE "=/proc/%d/fd/%d", (int)world->pid, fd);
    snprintf(world->variables[2], size, NO_HARDWARE_RANDOMNESS);
    if (run->mailbox)
        memcpy(world->mailbox, run->mailbox, run->mailbox_bytes);
    return getentropy(&world->id, sizeof world->id) == 0;
}

/* Only one process runs at a time, and a switch is several times faster on one processor. */
static void stay_on_processor(void)
{
    cpu_set_t set;
    CPU_ZERO(&set);
    CPU_SET((size_t)sched_getcpu(), &set);
    sched_setaffinity(0, sizeof set, &set);
}

static bool start_first_guest(Kernel *kernel)
{
    kernel_World *world = kernel->world;
    fflush(NULL);
    /* Otherwise a quick child would find no task for itself, and would run in real time. */
    atomic_store(&world->is_spawning, true);
    if ((kernel->first_guest = fork()) == 0) {
        for (size_t i = 0; i < KERNEL_VARIABLES; i++)
            putenv(world->variables[i]);
        setenv("TZ", "UTC0", 1);
        execvp(kernel->run->argv[0], kernel->run->argv);
        perror(kernel->run->argv[0]);
        _exit(127);
    }
    world->tasks[0] =
        (kernel_Task){.is_used = true, .is_runnable = true, .pid = kernel->first_guest};
    world->task_count = 1;
    atomic_store(&world->is_spawning, false);
    return kernel->first_guest > 0;
}

static void end_guests(Kernel *kernel)
{
    int status;
    EACH_TASK(task, kernel->world)
    kill(task->pid, SIGKILL);
    /* After a failure, there may be children that are not guests, and that never exit. */
    pid_t awaited = *kernel->run->error ? kernel->first_guest : -1;
    for (pid_t pid; (pid = waitpid(awaited, &status, 0)) > 0;)
        if (pid == kernel->first_guest)
            kernel->run->status = status;
}

bool kernel_run(kernel_Run *run)
{
    assert(run->mailbox_bytes <= KERNEL_MAILBOX_BYTES);
    Kernel kernel = {.run = run};
    cpu_set_t processors;
    int fd = memfd_create("enr-simulation", MFD_CLOEXEC),
        self = (int)syscall(SYS_pidfd_open, getpid(), 0);
    run->hash = 0;
    *run->error = 0;
    sched_getaffinity(0, sizeof processors, &processors);
    stay_on_processor();
    prctl(PR_SET_CHILD_SUBREAPER, 1); /* so that end_guests can wait for orphans */
    if (self < 0 || !create_world(&kernel, fd) ||
        !kernel_network_open(&kernel.network, kernel.world) || !start_first_guest(&kernel))
        fail(&kernel, "cannot start the simulated kernel, which needs Linux 5.3: %s",
             strerror(errno));
    while (!kernel.is_over)
        step(&kernel);
    if (kernel.world) {
        end_guests(&kernel);
        kernel_network_close(&kernel.network);
        if (run->mailbox)
            memcpy(run->mailbox, kernel.world->mailbox, run->mailbox_bytes);
        munmap(kernel.world, sizeof *kernel.world);
    }
    for (uint32_t i = 0; i < KERNEL_MAX_MACHINES; i++)
        kernel_disk_free(&kernel.disks[i]);
    sched_setaffinity(0, sizeof processors, &processors);
    close(fd);
    close(self);
    return !*run->error;
}
