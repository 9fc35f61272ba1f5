/* Taking turns, and the processes and threads that take them. */
#include "enr/dev/shim/shim.h"

#include <fcntl.h>
#include <semaphore.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/wait.h>

enum {
    MAX_VARIABLES = 1000,
    /* A task that never has to wait still passes the turn after this many calls. */
    MAX_CALLS_PER_TURN = 32
};

_Thread_local kernel_Task *shim_task;
kernel_World *shim_world;

#define EACH_TASK_OF(task, process)                                                                \
    for (kernel_Task *task = shim_world->tasks; task < shim_world->tasks + shim_world->task_count; \
         task++)                                                                                   \
        if (task->is_used && task->pid == (process))

/* ---- turns ---- */

/* A guest does not outlive its kernel. */
static void await_turn(void)
{
    for (;;) {
        while (!kernel_await_turn(&shim_task->turn, &(struct timespec){1, 0}))
            if (REAL(kill)(shim_world->pid, 0) != 0 && errno == ESRCH)
                REAL(kill)(getpid(), SIGKILL);
        if (!shim_world->is_probe)
            return;
        kernel_pass_turn(&shim_task->turn, &shim_world->turn);
    }
}

/* Signals stay pending until the task has the turn. */
static sigset_t block_signals(void)
{
    sigset_t all, old;
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &old);
    return old;
}

void shim_request(kernel_Request request)
{
    int error = errno;
    sigset_t mask = block_signals(), pending;
    shim_task->request = request;
    kernel_pass_turn(&shim_task->turn, &shim_world->turn);
    await_turn();
    shim_task->has_worked |= sigpending(&pending) == 0 && !sigisemptyset(&pending);
    pthread_sigmask(SIG_SETMASK, &mask, NULL);
    errno = error;
}

bool shim_wait(kernel_Request request, uint64_t deadline, bool (*is_ready)(void *), void *data)
{
    static _Thread_local unsigned calls;
    if (++calls % MAX_CALLS_PER_TURN == 0) {
        shim_task->deadline = shim_world->now;
        shim_request(KERNEL_SLEEP);
        shim_task->has_worked = true;
    }
    bool has_succeeded;
    for (;; calls = 0) {
        shim_task->deadline = deadline;
        if ((has_succeeded = is_ready && is_ready(data)) || shim_world->now >= deadline)
            break;
        shim_request(request);
    }
    shim_task->has_worked = true;
    return has_succeeded;
}

static kernel_Task *new_task(pid_t pid, uint32_t machine)
{
    kernel_Task *task = shim_world->tasks;
    while (task->is_used)
        if (++task == shim_world->tasks + KERNEL_MAX_TASKS)
            abort();
    *task = (kernel_Task){.is_used = true,
                          .is_runnable = true,
                          .pid = pid,
                          .machine = machine,
                          .network = shim_task->network};
    if (task == shim_world->tasks + shim_world->task_count)
        shim_world->task_count++;
    return task;
}

static void become(kernel_Task *task)
{
    sigset_t mask = block_signals();
    shim_task = task;
    await_turn();
    task->has_worked = true;
    pthread_sigmask(SIG_SETMASK, &mask, NULL);
}

/* The fork handlers of other libraries run in the child before it has the turn. */
static void forget_task(void)
{
    shim_task = NULL;
}

/* After exec, the process still has the turn. After posix_spawn, it has not had it yet, and its
   parent may not even have recorded its pid. A process that no replacement has started, such as a
   sanitizer's symbolizer, does not become a guest. */
__attribute__((constructor)) static void attach(void)
{
    const char *path = getenv(KERNEL_VARIABLE);
    int fd = path ? REAL(open)(path, O_RDWR | O_CLOEXEC) : -1;
    shim_world = mmap(NULL, sizeof *shim_world, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
    if (shim_world == MAP_FAILED) {
        perror("cannot reach the simulated kernel");
        _exit(127);
    }
    close(fd);
    kernel_Task *own = NULL;
    while (atomic_load(&shim_world->is_spawning) && REAL(kill)(shim_world->pid, 0) == 0)
        sched_yield();
    EACH_TASK_OF(task, getpid())
    own = !own || atomic_load(&task->turn) ? task : own;
    if (!own)
        return;
    pthread_atfork(NULL, NULL, forget_task);
    become(own);
    EACH_TASK_OF(task, getpid()) /* exec has ended the other threads */
    task->is_used = task == own;
    const char *machine = getenv(KERNEL_MACHINE_VARIABLE);
    if (machine)
        own->machine = own->network = (uint32_t)atoi(machine) % KERNEL_MAX_MACHINES;
}

/* ---- processes ---- */

REPLACE(pid_t, fork, void)
{
    if (!shim_task)
        return REAL(fork)();
    kernel_Task *child = new_task(0, shim_task->network);
    sigset_t mask = block_signals();
    pid_t pid = REAL(fork)();
    if (pid == 0) {
        become(child);
    } else {
        child->pid = pid;
        child->is_used = pid > 0;
    }
    pthread_sigmask(SIG_SETMASK, &mask, NULL);
    return pid;
}
ALIAS(vfork, fork);

typedef char *Environment[KERNEL_VARIABLES + MAX_VARIABLES + 1];

static bool is_set_by_kernel(const char *variable)
{
    for (size_t i = 0; i < KERNEL_VARIABLES; i++)
        if (!strncmp(variable, shim_world->variables[i], strcspn(variable, "=") + 1))
            return true;
    return false;
}

/* A program that starts with an environment of its own must still become a guest. */
static char *const *for_guest(char *const *variables, Environment environment)
{
    char **end = environment;
    if (!shim_task)
        return variables;
    for (size_t i = 0; i < KERNEL_VARIABLES; i++)
        *end++ = shim_world->variables[i];
    for (size_t i = 0; variables && variables[i] && i < MAX_VARIABLES; i++)
        if (!is_set_by_kernel(variables[i]))
            *end++ = variables[i];
    *end = NULL;
    return environment;
}

REPLACE(int, execve, const char *path, char *const *argv, char *const *variables)
{
    Environment environment;
    return REAL(execve)(path, argv, for_guest(variables, environment));
}

REPLACE(int, execvpe, const char *name, char *const *argv, char *const *variables)
{
    Environment environment;
    return REAL(execvpe)(name, argv, for_guest(variables, environment));
}

REPLACE(int, execv, const char *path, char *const *argv)
{
    return shim_execve(path, argv, environ);
}

REPLACE(int, execvp, const char *name, char *const *argv)
{
    return shim_execvpe(name, argv, environ);
}

static int spawn(__typeof__(posix_spawn) *real, pid_t *pid, const char *path,
                 const posix_spawn_file_actions_t *files, const posix_spawnattr_t *attributes,
                 char *const *argv, char *const *variables)
{
    Environment environment;
    if (!shim_task)
        return real(pid, path, files, attributes, argv, variables);
    atomic_store(&shim_world->is_spawning, true);
    int error = real(pid, path, files, attributes, argv, for_guest(variables, environment));
    if (!error)
        new_task(*pid, shim_task->network);
    atomic_store(&shim_world->is_spawning, false);
    /* Linux resumes the parent before exec has closed the child's descriptors. The kernel serves
       this request only when every task waits for its turn, the new one included. */
    if (!error)
        shim_request(KERNEL_SIGNAL);
    return error;
}

REPLACE(int, posix_spawn, pid_t *pid, const char *path, const posix_spawn_file_actions_t *files,
        const posix_spawnattr_t *attributes, char *const *argv, char *const *variables)
{
    return spawn(REAL(posix_spawn), pid, path, files, attributes, argv, variables);
}

REPLACE(int, posix_spawnp, pid_t *pid, const char *name, const posix_spawn_file_actions_t *files,
        const posix_spawnattr_t *attributes, char *const *argv, char *const *variables)
{
    return spawn(REAL(posix_spawnp), pid, name, files, attributes, argv, variables);
}

REPLACE(int, kill, pid_t pid, int number)
{
    if (shim_task && (number == SIGSTOP || number == SIGCONT)) {
        EACH_TASK_OF(task, pid)
        task->is_stopped = number == SIGSTOP;
        number = 0;
    }
    int result = REAL(kill)(pid, number);
    if (shim_task && number)
        shim_request(KERNEL_SIGNAL);
    return result;
}

REPLACE(int, killpg, pid_t group, int number)
{
    return shim_kill(-group, number);
}

typedef struct Child {
    idtype_t type;
    id_t id;
    int options;
} Child;

/* Also returns true after an error, which the real call then reports. */
static bool has_changed(void *data)
{
    const Child *child = data;
    siginfo_t info = {0};
    return REAL(waitid)(child->type, child->id, &info, child->options | WNOHANG | WNOWAIT) != 0 ||
           info.si_pid;
}

/* The kernel wakes all tasks when a process dies. */
static void await_child(Child child)
{
    if (shim_task && !(child.options & WNOHANG))
        shim_wait(KERNEL_SLEEP, KERNEL_NEVER, has_changed, &child);
}

REPLACE(int, waitid, idtype_t type, id_t id, siginfo_t *info, int options)
{
    await_child((Child){type, id, options});
    return REAL(waitid)(type, id, info, options);
}

REPLACE(pid_t, wait4, pid_t pid, int *status, int options, struct rusage *usage)
{
    await_child((Child){pid > 0     ? P_PID
                        : pid == -1 ? P_ALL
                                    : P_PGID,
                        (id_t)abs(pid), options | WEXITED});
    return REAL(wait4)(pid, status, options, usage);
}

REPLACE(pid_t, wait3, int *status, int options, struct rusage *usage)
{
    return shim_wait4(-1, status, options, usage);
}

REPLACE(pid_t, waitpid, pid_t pid, int *status, int options)
{
    return shim_wait4(pid, status, options, NULL);
}

/* REPLACE would name it shim_wait, which is taken. */
__attribute__((visibility("default"))) pid_t wait(int *status)
{
    return shim_wait4(-1, status, 0, NULL);
}

/* It may return without a signal, which its callers must expect anyway. */
REPLACE(int, sigsuspend, const sigset_t *mask)
{
    sigset_t old, pending;
    if (!shim_task)
        return REAL(sigsuspend)(mask);
    shim_task->deadline = KERNEL_NEVER;
    if (sigpending(&pending) == 0 && sigisemptyset(&pending))
        shim_request(KERNEL_SLEEP);
    shim_task->has_worked = true;
    pthread_sigmask(SIG_SETMASK, mask, &old);
    pthread_sigmask(SIG_SETMASK, &old, NULL);
    return shim_fail(EINTR);
}

typedef struct Awaited {
    const sigset_t *signals;
    int number;
} Awaited;

static bool takes_signal(void *data)
{
    Awaited *awaited = data;
    return (awaited->number = sigtimedwait(awaited->signals, NULL, &(struct timespec){0, 0})) > 0;
}

REPLACE(int, sigwait, const sigset_t *signals, int *number)
{
    Awaited awaited = {signals, 0};
    if (!shim_task)
        return REAL(sigwait)(signals, number);
    shim_wait(KERNEL_SLEEP, KERNEL_NEVER, takes_signal, &awaited);
    *number = awaited.number;
    return 0;
}

/* The C library's version calls none of the replacements. */
REPLACE(int, system, const char *command)
{
    int status;
    pid_t pid = shim_fork();
    if (pid == 0) {
        execl("/bin/sh", "sh", "-c", command, (char *)NULL);
        _exit(127);
    }
    return pid > 0 && shim_waitpid(pid, &status, 0) == pid ? status : -1;
}

/* ---- threads ---- */

static void end_thread(kernel_Task *task)
{
    block_signals();
    task->request = KERNEL_EXIT;
    shim_task = NULL;
    kernel_pass_turn(&task->turn, &shim_world->turn);
}

static void *run_thread(void *task)
{
    become(task);
    void *result = shim_task->start(shim_task->start_argument);
    end_thread(task);
    return result;
}

REPLACE(void, pthread_exit, void *result)
{
    void (*exit_thread)(void *) = REAL(pthread_exit);
    if (shim_task)
        end_thread(shim_task);
    exit_thread(result);
}

REPLACE(int, pthread_create, pthread_t *thread, const pthread_attr_t *attributes,
        void *(*start)(void *), void *argument)
{
    if (!shim_task)
        return REAL(pthread_create)(thread, attributes, start, argument);
    kernel_Task *task = new_task(shim_task->pid, shim_task->machine);
    task->start = start;
    task->start_argument = argument;
    int error = REAL(pthread_create)(thread, attributes, run_thread, task);
    task->thread = *thread;
    task->is_used = !error;
    return error;
}

static bool has_ended(void *thread)
{
    EACH_TASK_OF(task, shim_task->pid)
    if (task->start && pthread_equal(task->thread, *(pthread_t *)thread))
        return false;
    return true;
}

REPLACE(int, pthread_join, pthread_t thread, void **result)
{
    if (shim_task)
        shim_wait(KERNEL_LOCK, KERNEL_NEVER, has_ended, &thread);
    return REAL(pthread_join)(thread, result);
}

/* ---- locks ---- */

static bool takes_mutex(void *mutex)
{
    return pthread_mutex_trylock(mutex) != EBUSY;
}

/* Libraries lock mutexes while they hold locks that are not simulated, so the task keeps the turn
   unless the mutex is taken. */
REPLACE(int, pthread_mutex_lock, pthread_mutex_t *mutex)
{
    if (!shim_task)
        return REAL(pthread_mutex_lock)(mutex);
    if (!takes_mutex(mutex))
        shim_wait(KERNEL_LOCK, KERNEL_NEVER, takes_mutex, mutex);
    return 0;
}

static bool is_signaled(void *data)
{
    (void)data;
    return !shim_task->condition;
}

static int await_condition(pthread_cond_t *condition, pthread_mutex_t *mutex, uint64_t deadline)
{
    shim_task->condition = condition;
    pthread_mutex_unlock(mutex);
    bool has_signal = shim_wait(KERNEL_SLEEP, deadline, is_signaled, NULL);
    shim_task->condition = NULL;
    shim_pthread_mutex_lock(mutex);
    return has_signal ? 0 : ETIMEDOUT;
}

REPLACE(int, pthread_cond_wait, pthread_cond_t *condition, pthread_mutex_t *mutex)
{
    return shim_task ? await_condition(condition, mutex, KERNEL_NEVER)
                     : REAL(pthread_cond_wait)(condition, mutex);
}

/* A condition variable does not reveal its clock, but the two clocks are decades apart. */
REPLACE(int, pthread_cond_timedwait, pthread_cond_t *condition, pthread_mutex_t *mutex,
        const struct timespec *time)
{
    if (!shim_task)
        return REAL(pthread_cond_timedwait)(condition, mutex, time);
    clockid_t clock =
        (uint64_t)time->tv_sec > KERNEL_EPOCH_S / 2 ? CLOCK_REALTIME : CLOCK_MONOTONIC;
    return await_condition(condition, mutex, shim_at(clock, time));
}

static int wake_waiters(const pthread_cond_t *condition, unsigned count)
{
    EACH_TASK_OF(task, shim_task->pid)
    if (task->condition == condition && count) {
        task->condition = NULL;
        task->is_runnable = true;
        count--;
    }
    return 0;
}

REPLACE(int, pthread_cond_signal, pthread_cond_t *condition)
{
    return shim_task ? wake_waiters(condition, 1) : REAL(pthread_cond_signal)(condition);
}

REPLACE(int, pthread_cond_broadcast, pthread_cond_t *condition)
{
    return shim_task ? wake_waiters(condition, KERNEL_MAX_TASKS)
                     : REAL(pthread_cond_broadcast)(condition);
}

static bool takes_semaphore(void *semaphore)
{
    return sem_trywait(semaphore) == 0;
}

REPLACE(int, sem_clockwait, sem_t *semaphore, clockid_t clock, const struct timespec *time)
{
    if (!shim_task)
        return REAL(sem_clockwait)(semaphore, clock, time);
    return takes_semaphore(semaphore) ||
                   shim_wait(KERNEL_LOCK, shim_at(clock, time), takes_semaphore, semaphore)
               ? 0
               : shim_fail(ETIMEDOUT);
}

REPLACE(int, sem_timedwait, sem_t *semaphore, const struct timespec *time)
{
    return shim_sem_clockwait(semaphore, CLOCK_REALTIME, time);
}

REPLACE(int, sem_wait, sem_t *semaphore)
{
    return shim_task ? shim_sem_clockwait(semaphore, CLOCK_MONOTONIC, NULL)
                     : REAL(sem_wait)(semaphore);
}
