/* What all commands share. */
#include "enr/cli/cli.h"

#include "util/out.h"
#include "util/utf8.h"

#include <errno.h>
#include <stdarg.h>
#include <stdlib.h>
#include <unistd.h>

int enr_error(const char *format, ...)
{
    va_list args;
    va_start(args, format);
    char *message;
    int len = vasprintf(&message, format, args);
    va_end(args);
    if (len < 0) {
        fputs("enr: out of memory\n", stderr);
        return ENR_EXIT_ERROR;
    }
    Out line = {0};
    out_escaped(&line, message, (size_t)len, OUT_ESCAPE_LINE);
    fprintf(stderr, "enr: %s\n", line.data);
    out_free(&line);
    free(message);
    return ENR_EXIT_ERROR;
}

bool enr_read_number(const char *text, uint64_t max, uint64_t *number)
{
    char *end;
    errno = 0;
    unsigned long long n = strtoull(text, &end, 10);
    if (*text < '0' || *text > '9' || *end || errno || n > max)
        return false;
    *number = n;
    return true;
}

bool enr_are_utf8(int argc, char **argv)
{
    for (int i = 1; i < argc; i++)
        if (!utf8_is_valid(argv[i], strlen(argv[i])))
            return !enr_error("argument %d is not valid UTF-8", i);
    return true;
}

bool enr_is_interactive(void)
{
    return isatty(STDIN_FILENO) && isatty(STDERR_FILENO);
}

bool enr_agrees(const char *question, bool by_default)
{
    char answer[80];
    fprintf(stderr, "%s [%s] ", question, by_default ? "Y/n" : "y/N");
    return fgets(answer, sizeof answer, stdin) &&
           (*answer == 'y' || *answer == 'Y' || (by_default && *answer == '\n'));
}
