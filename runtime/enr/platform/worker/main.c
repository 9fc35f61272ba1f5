#include "enr/base/os/confine.h"
#include "enr/platform/worker/inner.h"

#include <errno.h>
#include <stdarg.h>
#include <unistd.h>

bool worker_fail(Worker *worker, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    vsnprintf(worker->error, sizeof worker->error, format, args);
    va_end(args);
    return false;
}

void worker_send(Worker *worker, const sandbox_Frame *frame)
{
    node_Bytes *output = &worker->output;
    output->len = 0;
    sandbox_append_frame(output, frame);
    for (size_t sent = 0; sent < output->len;) {
        ssize_t len = write(STDOUT_FILENO, output->data + sent, output->len - sent);
        if (len <= 0)
            _exit(0);
        sent += (size_t)len;
    }
}

sandbox_Frame worker_receive(Worker *worker, sandbox_Kind expected)
{
    sandbox_Frame frame;
    while (!sandbox_take_frame(&worker->input, &worker->frame, &frame)) {
        char part[1 << 16];
        ssize_t len = read(STDIN_FILENO, part, sizeof part);
        if (len <= 0)
            _exit(0);
        node_bytes_append(&worker->input, part, (size_t)len);
    }
    if (frame.kind != expected)
        _exit(2);
    return frame;
}

/* The process is confined before it reads the first byte of the module. */
static bool start(Worker *worker)
{
    if (!os_confine())
        return worker_fail(worker, "cannot install the sandbox, which needs seccomp: %s",
                           strerror(errno));
    sandbox_Frame load = worker_receive(worker, SANDBOX_LOAD);
    return worker_load(worker, &load);
}

static void on_panic(const char *why)
{
    Worker worker = {0};
    worker_fail(&worker, "internal error in the engine: %s", why);
    worker_send(&worker,
                &(sandbox_Frame){.kind = SANDBOX_FAILED, .strings = {dol_str(worker.error)}});
    _exit(2);
}

int main(int argc, char **argv)
{
    (void)argv;
    if (argc > 1 || isatty(STDIN_FILENO)) {
        fputs("enr-worker runs WebAssembly modules for a node; see 'enr spirit --help'\n", stderr);
        return 2;
    }
    Worker worker = {.engine = engine_new(on_panic)};
    bool is_loaded = start(&worker);
    sandbox_Frame frame =
        sandbox_message(is_loaded ? SANDBOX_LOADED : SANDBOX_FAILED, worker.error);
    worker_send(&worker, &frame);
    while (is_loaded) {
        frame = worker_receive(&worker, SANDBOX_RUN);
        worker_run(&worker, &frame);
    }
    _exit(0);
}
