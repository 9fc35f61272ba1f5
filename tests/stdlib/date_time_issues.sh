# RUN
# CHECKS: 4
# A DateTime gets one issue: about its syntax, or else about a leap second.
cd "$scratch" || exit 2
printf 'use formats.{ DateTime }\ngene Event { has at: DateTime }\n' >event.dol
only() { # time, rule
    echo "{\"at\": \"2026-01-30T$1\"}" >event.json
    dolc check event.dol --data event.json --as Event >out 2>&1
    [ "$(grep -c 'error\[' out)" = 1 ] && grep -q "$2" out && echo "ok $1" || echo "not ok $1"
}
only 12:60:00Z is_date_time
only 12:00:00+01:60 is_date_time
only 12:00:60 is_date_time
only 12:00:60Z leap_second
