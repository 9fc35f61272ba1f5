# RUN
# CHECKS: 1
# docs/enr/reference/log-events.md lists exactly the events that the code logs, with their levels.
# An event is found by its two adjacent arguments: LOG_LEVEL_WARN, "member.suspect".
set -u
root=$(cd "$(dirname "$0")/../../../.." && pwd)
find "$root/runtime/enr" -name '*.c' -exec cat {} + | tr '\n' ' ' |
    grep -oE 'LOG_LEVEL_[A-Z]+, +"[a-z_]+\.[a-z_.]+"' |
    sed -E 's/LOG_LEVEL_([A-Z]+), +"(.*)"/\2 \1/' | tr 'A-Z' 'a-z' | sort -u >"$scratch/logged"
sed -nE 's/^\| `([a-z_.]+)` \| ([a-z]+) \|.*/\1 \2/p' "$root/docs/enr/reference/log-events.md" |
    sort >"$scratch/documented"
if [ -s "$scratch/logged" ] && diff "$scratch/documented" "$scratch/logged"; then
    echo "ok every log event is documented"
else
    echo "not ok every log event is documented (<: only in the docs, >: only in the code)"
fi
