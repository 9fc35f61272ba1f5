/* Tests the two log formats, the level filter and the escaping of hostile messages. */
#include "enr/base/common/log.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <stdlib.h>
#include <string.h>

enum { TIMESTAMP_LEN = sizeof "2027-01-05T09:30:00.250Z" - 1 };

static const char hostile[] = "a\"\\\n\x1b[2J\x9b%s";

/* Returns what the logger writes for one event. The caller frees the string. */
static char *logged(log_Logger logger, log_Level level, const char *message)
{
    char *output;
    size_t len;
    logger.stream = open_memstream(&output, &len);
    assert_non_null(logger.stream);
    log_write(&logger, level, "test.event", "%s", message);
    fclose(logger.stream);
    return output;
}

static void text_is_one_line_without_control_characters(void **state)
{
    (void)state;
    char *line = logged((log_Logger){.node = "0123456789"}, LOG_LEVEL_WARN, hostile);
    assert_string_equal(line + TIMESTAMP_LEN - 1,
                        "Z warn  01234567 test.event: a\"\\\\u{a}\\u{1b}[2J\xef\xbf\xbd%s\n");
    free(line);
}

static void json_escapes_the_message(void **state)
{
    (void)state;
    char *line = logged((log_Logger){.format = LOG_FORMAT_JSON}, LOG_LEVEL_ERROR, hostile);
    assert_memory_equal(line, "{\"time\":\"", 9);
    assert_string_equal(line + 9 + TIMESTAMP_LEN,
                        "\",\"level\":\"error\",\"event\":\"test.event\","
                        "\"message\":\"a\\\"\\\\\\n\\u001b[2J\xef\xbf\xbd%s\"}\n");
    free(line);
}

static void c1_and_bidirectional_controls_are_escaped(void **state)
{
    (void)state;
    /* CSI, a right-to-left override, a right-to-left mark, DEL and an overlong ESC */
    static const char message[] = "\xc2\x9b\xe2\x80\xae\xe2\x80\x8f\x7f\xc0\x9b";
    char *text = logged((log_Logger){0}, LOG_LEVEL_WARN, message);
    char *json = logged((log_Logger){.format = LOG_FORMAT_JSON}, LOG_LEVEL_WARN, message);
    assert_non_null(strstr(text, "\\u{9b}\\u{202e}\\u{200f}\\u{7f}\xef\xbf\xbd\xef\xbf\xbd\n"));
    assert_non_null(strstr(json, "\\u009b\\u202e\\u200f\\u007f\xef\xbf\xbd\xef\xbf\xbd\""));
    free(text);
    free(json);
}

static void levels_below_the_minimum_are_dropped(void **state)
{
    (void)state;
    log_Logger logger = {0};
    assert_false(log_parse_level("warning", &logger.min_level));
    assert_true(log_parse_level("warn", &logger.min_level));
    for (log_Level level = LOG_LEVEL_DEBUG; level <= LOG_LEVEL_ERROR; level++) {
        char *line = logged(logger, level, "message");
        assert_int_equal(*line != 0, level >= LOG_LEVEL_WARN);
        free(line);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(text_is_one_line_without_control_characters),
        cmocka_unit_test(json_escapes_the_message),
        cmocka_unit_test(c1_and_bidirectional_controls_are_escaped),
        cmocka_unit_test(levels_below_the_minimum_are_dropped)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
