/* Structured logging. Each line has a timestamp, a level, an event name and a message:

       2027-01-05T09:30:00.250Z warn  3fa9c2d1 member.suspect: Node 77b01e4a is suspect: ...
       {"time":"2027-01-05T09:30:00.250Z","level":"warn","node":"3fa9c2d1",
        "event":"member.suspect","message":"Node 77b01e4a is suspect: ..."}

   Event names are stable, and docs/enr/reference/log-events.md lists them; messages may change.
   A line is written with one call to fwrite, so several threads can share a logger. */
#ifndef ENR_COMMON_LOG_H
#define ENR_COMMON_LOG_H

#include <stdbool.h>
#include <stdio.h>

typedef enum log_Level {
    LOG_LEVEL_DEBUG = -1,
    LOG_LEVEL_INFO,
    LOG_LEVEL_WARN,
    LOG_LEVEL_ERROR
} log_Level;

typedef enum log_Format { LOG_FORMAT_TEXT, LOG_FORMAT_JSON } log_Format;

/* A logger is a plain value and may be copied. A zero-initialised logger writes text to standard
   error, at level info and above. */
typedef struct log_Logger {
    log_Format format;
    log_Level min_level;
    FILE *stream; /* NULL for standard error; not owned */
    /* The node's name, of which the first 8 characters are logged. May be NULL or empty. */
    const char *node;
} log_Logger;

/* Writes one line, unless `level` is below the logger's minimum. `event` is a dotted name such as
   "wal.write_failed". The message may contain any bytes: control characters are escaped, and
   invalid UTF-8 becomes U+FFFD. Preserves errno. */
__attribute__((format(printf, 4, 5))) void log_write(const log_Logger *logger, log_Level level,
                                                     const char *event, const char *format, ...);

/* Prints a message and a newline to standard output, escaped as by log_write. Use it for strings
   that come from a peer, a client or a configuration file. */
__attribute__((format(printf, 1, 2))) void log_print_line(const char *format, ...);

/* Returns "debug", "info", "warn" or "error". */
const char *log_level_name(log_Level level);
/* Parses a name that log_level_name returns. Returns false for any other string. */
bool log_parse_level(const char *name, log_Level *level);
/* Parses "text" or "json". Returns false for any other string. */
bool log_parse_format(const char *name, log_Format *format);

#endif
