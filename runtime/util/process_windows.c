/* process.h and pages.h for Windows. There are no workers, because Windows cannot fork. */
#include "util/process.h"

#include "util/pages.h"

#include <assert.h>
#include <fcntl.h>
#include <io.h>
#include <string.h>
#include <windows.h>

void *pages_map(size_t *size)
{
    return VirtualAlloc(NULL, *size, MEM_RESERVE | MEM_COMMIT, PAGE_READWRITE);
}

void pages_unmap(void *p, size_t size)
{
    (void)size;
    VirtualFree(p, 0, MEM_RELEASE);
}

/* ---- children ---- */

/* Appends an argument so that CommandLineToArgv restores it: backslashes count only before a quote.
 */
static void append_argument(Out *line, const char *argument)
{
    out_str(line, line->len ? " \"" : "\"");
    for (;; argument++) {
        size_t backslashes = strspn(argument, "\\");
        argument += backslashes;
        out_repeat(line, '\\',
                   *argument == '"' ? 2 * backslashes + 1
                   : *argument      ? backslashes
                                    : 2 * backslashes);
        if (!*argument)
            break;
        out_char(line, *argument);
    }
    out_char(line, '"');
}

/* Returns NULL on failure. CreateProcess alone would also run a program of the current directory.
 */
static HANDLE start(char *const argv[], STARTUPINFOA *streams)
{
    char program[MAX_PATH];
    const char *path = getenv("PATH");
    Out line = {0};
    PROCESS_INFORMATION child = {0};
    if (!SearchPathA(strpbrk(argv[0], "/\\") ? "."
                     : path                  ? path
                                             : "C:\\Windows",
                     argv[0], ".exe", sizeof program, program, NULL))
        return NULL;
    for (; *argv; argv++)
        append_argument(&line, *argv);
    streams->cb = sizeof *streams;
    if (CreateProcessA(program, line.data, NULL, NULL, TRUE, 0, NULL, NULL, streams, &child))
        CloseHandle(child.hThread);
    out_free(&line);
    return child.hProcess;
}

static ProcessEnd finish(HANDLE child)
{
    DWORD code = 1;
    WaitForSingleObject(child, INFINITE);
    GetExitCodeProcess(child, &code);
    CloseHandle(child);
    return code ? PROCESS_FAILED : PROCESS_FINE;
}

/* Opens a file that a child inherits, and that disappears when it is closed. */
static HANDLE open_scratch(void)
{
    char directory[MAX_PATH + 1], path[MAX_PATH];
    SECURITY_ATTRIBUTES inherited = {sizeof inherited, NULL, TRUE};
    if (!GetTempPathA(sizeof directory, directory) || !GetTempFileNameA(directory, "dol", 0, path))
        return INVALID_HANDLE_VALUE;
    return CreateFileA(path, GENERIC_READ | GENERIC_WRITE,
                       FILE_SHARE_READ | FILE_SHARE_WRITE | FILE_SHARE_DELETE, &inherited,
                       CREATE_ALWAYS, FILE_ATTRIBUTE_TEMPORARY | FILE_FLAG_DELETE_ON_CLOSE, NULL);
}

static ProcessEnd await_answer(HANDLE child, HANDLE output, Out *answer, int idle_timeout_ms)
{
    bool is_silent = false;
    char part[65536];
    for (DWORD size = 0;
         !is_silent && WaitForSingleObject(child, (DWORD)idle_timeout_ms) == WAIT_TIMEOUT;) {
        is_silent = GetFileSize(output, NULL) == size;
        size = GetFileSize(output, NULL);
    }
    if (is_silent)
        TerminateProcess(child, 1);
    ProcessEnd end = finish(child);
    SetFilePointer(output, 0, NULL, FILE_BEGIN);
    for (DWORD len; ReadFile(output, part, sizeof part, &len, NULL) && len;)
        for (DWORD i = 0; i < len; i++)
            if (part[i] != '\r') /* the output is text, with CRLF */
                out_char(answer, part[i]);
    return is_silent ? PROCESS_SILENT : end;
}

/* The streams are files, because Windows cannot wait for an anonymous pipe with a timeout. */
ProcessEnd process_run(char *const argv[], const Out *text, Out *answer, int idle_timeout_ms)
{
    STARTUPINFOA streams = {.dwFlags = STARTF_USESTDHANDLES,
                            .hStdInput = open_scratch(),
                            .hStdOutput = open_scratch(),
                            .hStdError = open_scratch()};
    DWORD written;
    bool is_ready = streams.hStdOutput != INVALID_HANDLE_VALUE &&
                    WriteFile(streams.hStdInput, text->len ? text->data : "", (DWORD)text->len,
                              &written, NULL) &&
                    written == text->len &&
                    SetFilePointer(streams.hStdInput, 0, NULL, FILE_BEGIN) == 0;
    HANDLE child = is_ready ? start(argv, &streams) : NULL;
    ProcessEnd end =
        child ? await_answer(child, streams.hStdOutput, answer, idle_timeout_ms) : PROCESS_MISSING;
    CloseHandle(streams.hStdInput);
    CloseHandle(streams.hStdOutput);
    CloseHandle(streams.hStdError);
    return end;
}

ProcessEnd process_call(char *const argv[])
{
    HANDLE child = start(argv, &(STARTUPINFOA){0});
    return child ? finish(child) : PROCESS_MISSING;
}

/* ---- this process ---- */

/* In text mode, the C runtime would rewrite the ends of lines, and stop reading at Ctrl-Z. */
bool process_begin(void)
{
    DWORD mode;
    _set_fmode(_O_BINARY);
    for (int fd = 0; fd <= 2; fd++)
        _setmode(fd, _O_BINARY);
    SetConsoleOutputCP(CP_UTF8);
    if (GetConsoleMode(GetStdHandle(STD_ERROR_HANDLE), &mode))
        SetConsoleMode(GetStdHandle(STD_ERROR_HANDLE), mode | ENABLE_VIRTUAL_TERMINAL_PROCESSING);
    return true;
}

void process_ignore_broken_pipes(void)
{
}

uint32_t process_cores(void)
{
    return 1;
}

uint64_t process_memory(void)
{
    MEMORYSTATUSEX memory = {.dwLength = sizeof memory};
    return GlobalMemoryStatusEx(&memory) ? memory.ullTotalPhys : UINT32_MAX;
}

/* ---- workers ---- */

bool process_fork(ProcessWorker *w, void (*run)(void *user, Out *answer), void *user)
{
    (void)w, (void)run, (void)user;
    return false;
}

void process_limit_time(unsigned seconds)
{
    (void)seconds;
    assert(PROCESS_CAN_FORK);
}

bool process_join(const ProcessWorker *workers, uint32_t count, uint32_t *which, Out *answer)
{
    (void)workers, (void)count, (void)which, (void)answer;
    assert(PROCESS_CAN_FORK);
    return false;
}
