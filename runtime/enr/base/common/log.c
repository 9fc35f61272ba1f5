#include "enr/base/common/log.h"

#include "util/out.h"

#include <assert.h>
#include <errno.h>
#include <stdarg.h>
#include <stdlib.h>
#include <time.h>

enum { SHORT_NAME_BYTES = 8, TIMESTAMP_BYTES = 48 };

typedef struct Line {
    char time[TIMESTAMP_BYTES], node[SHORT_NAME_BYTES + 1];
    const char *level, *event, *message;
} Line;

const char *log_level_name(log_Level level)
{
    static const char *const names[] = {"debug", "info", "warn", "error"};
    assert(level >= LOG_LEVEL_DEBUG && level <= LOG_LEVEL_ERROR);
    return names[level - LOG_LEVEL_DEBUG];
}

bool log_parse_level(const char *name, log_Level *level)
{
    for (log_Level candidate = LOG_LEVEL_DEBUG; candidate <= LOG_LEVEL_ERROR; candidate++) {
        if (!strcmp(name, log_level_name(candidate))) {
            *level = candidate;
            return true;
        }
    }
    return false;
}

bool log_parse_format(const char *name, log_Format *format)
{
    bool json = !strcmp(name, "json");
    if (!json && strcmp(name, "text") != 0)
        return false;
    *format = json ? LOG_FORMAT_JSON : LOG_FORMAT_TEXT;
    return true;
}

/* Stores the system time in the format of RFC 3339, in UTC and with milliseconds. */
static void format_now(char timestamp[TIMESTAMP_BYTES])
{
    struct timespec now;
    struct tm utc;
    clock_gettime(CLOCK_REALTIME, &now);
    gmtime_r(&now.tv_sec, &utc);
    size_t len = strftime(timestamp, TIMESTAMP_BYTES, "%Y-%m-%dT%H:%M:%S", &utc);
    snprintf(timestamp + len, TIMESTAMP_BYTES - len, ".%03dZ", (int)(now.tv_nsec / 1000000));
}

static void write_text(Out *out, const Line *line)
{
    out_printf(out, "%s %-5s %s %s: ", line->time, line->level, *line->node ? line->node : "-",
               line->event);
    out_escaped(out, line->message, strlen(line->message), OUT_ESCAPE_LINE);
}

static void write_member(Out *out, const char *key, const char *value)
{
    out_char(out, out->len ? ',' : '{');
    out_json_string(out, key, strlen(key));
    out_char(out, ':');
    Out quoted = {0};
    out_json_string(&quoted, value, strlen(value));
    out_escaped(out, quoted.data, quoted.len, OUT_ESCAPE_JSON);
    out_free(&quoted);
}

static void write_json(Out *out, const Line *line)
{
    write_member(out, "time", line->time);
    write_member(out, "level", line->level);
    if (*line->node)
        write_member(out, "node", line->node);
    write_member(out, "event", line->event);
    write_member(out, "message", line->message);
    out_char(out, '}');
}

/* Returns a string that the caller must free, or NULL if memory is exhausted. */
__attribute__((format(printf, 1, 0))) static char *format_message(const char *format, va_list args)
{
    char *message;
    return vasprintf(&message, format, args) < 0 ? NULL : message;
}

void log_print_line(const char *format, ...)
{
    va_list args;
    va_start(args, format);
    char *message = format_message(format, args);
    va_end(args);

    Out out = {0};
    const char *line = message ? message : format;
    out_escaped(&out, line, strlen(line), OUT_ESCAPE_LINE);
    out_char(&out, '\n');
    fwrite(out.data, 1, out.len, stdout);
    out_free(&out);
    free(message);
}

void log_write(const log_Logger *logger, log_Level level, const char *event, const char *format,
               ...)
{
    assert(logger && strchr(event, '.'));
    if (level < logger->min_level)
        return;
    int saved_errno = errno;
    va_list args;
    va_start(args, format);
    char *message = format_message(format, args);
    va_end(args);

    Line line = {
        .level = log_level_name(level), .event = event, .message = message ? message : format};
    format_now(line.time);
    snprintf(line.node, sizeof line.node, "%.8s", logger->node ? logger->node : "");
    Out out = {0};
    if (logger->format == LOG_FORMAT_JSON)
        write_json(&out, &line);
    else
        write_text(&out, &line);
    out_char(&out, '\n');

    FILE *stream = logger->stream ? logger->stream : stderr;
    fwrite(out.data, 1, out.len, stream);
    fflush(stream);
    out_free(&out);
    free(message);
    errno = saved_errno;
}
