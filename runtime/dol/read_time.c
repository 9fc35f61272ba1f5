#include "read_time.h"

#include <string.h>

static bool is_next(const char **s, const char *end, char c)
{
    bool here = *s < end && **s == c;
    *s += here;
    return here;
}

/* Reads exactly n digits. */
static bool take_number(const char **s, const char *end, int n, int64_t *out)
{
    *out = 0;
    for (int i = 0; i < n; i++, (*s)++) {
        if (*s == end || **s < '0' || **s > '9')
            return false;
        *out = *out * 10 + (**s - '0');
    }
    return true;
}

/* Reads a date of the Gregorian calendar, and computes the days from 1970-01-01 to it. Returns
   false if there is no such day. */
static bool take_date(const char **s, const char *end, int64_t *days)
{
    static const int16_t before[13] = {0, 31, 59, 90, 120, 151, 181, 212, 243, 273, 304, 334, 365};
    int64_t year, month, day;
    if (!take_number(s, end, 4, &year) || !is_next(s, end, '-') ||
        !take_number(s, end, 2, &month) || !is_next(s, end, '-') || !take_number(s, end, 2, &day) ||
        month < 1 || month > 12)
        return false;
    bool leap = year % 4 == 0 && (year % 100 != 0 || year % 400 == 0);
    int64_t last = year - 1, leaps = last / 4 - last / 100 + last / 400 - 477; /* since 1970 */
    *days = (year - 1970) * 365 + leaps + before[month - 1] + (leap && month > 2) + day - 1;
    return day >= 1 && day <= before[month] - before[month - 1] + (leap && month == 2);
}

/* Reads a time such as "12:30" and converts it to minutes. */
static bool take_clock(const char **s, const char *end, int64_t *minutes)
{
    int64_t hour, minute;
    if (!take_number(s, end, 2, &hour) || !is_next(s, end, ':') || !take_number(s, end, 2, &minute))
        return false;
    *minutes = hour * 60 + minute;
    return hour < 24 && minute < 60;
}

/* Reads the fractional digits of a second and converts them to milliseconds. Clears *exact if a
   digit after the third is not 0. Returns false if there are no digits. */
static bool take_fraction(const char **s, const char *end, int64_t *ms, bool *exact)
{
    int64_t unit = 100, digit;
    const char *from = *s;
    for (*ms = 0; *s < end && **s >= '0' && **s <= '9'; unit /= 10) {
        take_number(s, end, 1, &digit);
        *ms += digit * unit;
        *exact &= unit != 0 || digit == 0;
    }
    return *s > from;
}

static bool take_offset(const char **s, const char *end, int64_t *minutes)
{
    *minutes = 0;
    if (is_next(s, end, 'Z'))
        return true;
    bool west = is_next(s, end, '-');
    if ((!west && !is_next(s, end, '+')) || !take_clock(s, end, minutes))
        return false;
    *minutes = west ? -*minutes : *minutes;
    return true;
}

static bool take_point(const char *s, size_t n, uint64_t *ms, bool *exact)
{
    const char *end = s + n;
    int64_t days, minutes, seconds, fraction = 0, offset;
    if (!take_date(&s, end, &days) || !is_next(&s, end, 'T') || !take_clock(&s, end, &minutes) ||
        !is_next(&s, end, ':') || !take_number(&s, end, 2, &seconds) || seconds > 59 ||
        (is_next(&s, end, '.') && !take_fraction(&s, end, &fraction, exact)) ||
        !take_offset(&s, end, &offset) || s != end)
        return false;
    int64_t since = ((days * 1440 + minutes - offset) * 60 + seconds) * 1000 + fraction;
    *ms = (uint64_t)since;
    return since >= 0;
}

bool dol_read_point(const char *s, size_t n, uint64_t *ms)
{
    bool exact = true;
    return take_point(s, n, ms, &exact) && exact;
}

bool dol_has_long_fraction(const char *s, size_t n)
{
    uint64_t ms;
    bool exact = true;
    return take_point(s, n, &ms, &exact) && !exact;
}

static uint64_t take_unit(const char **s, const char *end)
{
    static const struct {
        const char *text;
        uint64_t ms;
    } units[] = {{"ms", 1}, {"s", 1000}, {"m", 60000}, {"h", 3600000}, {"d", 86400000}};
    for (size_t i = 0; i < sizeof units / sizeof *units; i++) {
        size_t n = strlen(units[i].text);
        if ((size_t)(end - *s) >= n && memcmp(*s, units[i].text, n) == 0) {
            *s += n;
            return units[i].ms;
        }
    }
    return 0;
}

/* Computes *sum = a * b + c, or returns false on overflow. The overflow built-ins are not used,
   because this file must also compile with tcc. */
static bool fits(uint64_t a, uint64_t b, uint64_t c, uint64_t *sum)
{
    if (b && a > (UINT64_MAX - c) / b)
        return false;
    *sum = a * b + c;
    return true;
}

/* Reads the digits at *s. Returns false if there are none or the number does not fit. */
static bool take_count(const char **s, const char *end, uint64_t *count)
{
    const char *from = *s;
    for (*count = 0; *s < end && **s >= '0' && **s <= '9'; (*s)++)
        if (!fits(*count, 10, (uint64_t)(**s - '0'), count))
            return false;
    return *s > from;
}

bool dol_read_span(const char *s, size_t n, uint64_t *ms)
{
    const char *end = s + n;
    bool good = n > 0;
    for (*ms = 0; good && s < end;) {
        uint64_t count, unit = take_count(&s, end, &count) ? take_unit(&s, end) : 0;
        good = unit && fits(count, unit, *ms, ms);
    }
    return good;
}
