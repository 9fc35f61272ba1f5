#!/bin/sh
# Measures a call that changes little of a large state, with constraints and laws switched on, and
# compares it with C written by hand. The limit is four times the time by hand, plus 200 ns; a `*`
# marks a row that exceeds it. "copied" is the most old state that one call has copied, in bytes.
#   BENCH_SIZES="1000 100000"  elements         BENCH_SECONDS=3    for each number
#   BENCH_ROWS="0 3"           only these rows  BENCH_COUNT=no     no instructions
# usage: state.sh BUILDDIR SRCDIR
set -eu
. "$2/tests/bench/size.inc"
build=$(cd "$1" && pwd) src=$(cd "$2" && pwd)
here=$src/tests/bench/state
sizes=${BENCH_SIZES:-$(pick "1000 100000 1000000" 1000)}
seconds=${BENCH_SECONDS:-$(pick 3 0.1)}
longest=60 # seconds for a number, with what it takes to make the state
work=$(mktemp -d "${TMPDIR:-/tmp}/dolc-bench.XXXXXX")
trap 'rm -rf "$work"' EXIT
. "$here/build.inc"
compile state.c containers.c hand.c hand_ledger.c books.c

# Prints the instructions of one call. Arguments: row, size, side, calls.
instructions() {
    timeout $longest valgrind --tool=callgrind --callgrind-out-file=/dev/null --collect-atstart=no \
        "$work/state" "$1" "$2" "$3" "$4" 2>&1 |
        awk -v n="$4" '/Collected/ { printf "%.0f", $NF / n }'
}

count=no
[ "${BENCH_COUNT:-$(pick yes no)}" = yes ] && command -v valgrind >/dev/null && count=yes
printf '%-25s %9s %7s %8s %7s  %12s %8s %8s %9s %7s\n' "a call" elements ns "by hand" limit \
    instructions "by hand" "> 1 ms" longest copied
"$work/state" rows >"$work/rows"
row=0
while read -r name; do
    case " ${BENCH_ROWS:-$row} " in
    *" $row "*) ;;
    *) row=$((row + 1)) && continue ;;
    esac
    first= first_many=
    for size in $sizes; do
        if ! figures=$(timeout $longest "$work/state" $row "$size" "$seconds"); then
            printf '%-25s %9s %s\n' "$name" "$size" "no result in $longest s"
            continue
        fi
        ns=${figures%% *}
        few=$(awk -v ns="$ns" 'BEGIN { n = int(1e8 / ns); print (n > 2000 ? 2000 : n) }')
        many= many_by_hand=
        if [ $count = yes ]; then
            [ "$few" -gt 5 ] && many=$(instructions $row "$size" dol "$few")
            many_by_hand=$(instructions $row "$size" hand 2000)
        fi
        echo "$figures" | awk -v name="$name" -v size="$size" -v a="${many:--}" \
            -v b="${many_by_hand:--}" '{
            limit = 4 * $2 + 200
            printf "%-25s %9d %7.0f %8.0f %7.0f%s %12s %8s %7.3f%% %6.1f ms %7d\n", name, size, $1, $2,
                limit, ($1 > limit ? "*" : " "), a, b, 100 * $4 / $3, $5, $6 }'
        first=${first:-$ns} first_many=${first_many:-$many}
        name=
    done
    awk -v a="$first" -v b="$ns" -v c="$first_many" -v d="$many" 'BEGIN {
        printf "%-25s %9s %6.1fx %17s ", "", "growth", b / a, ""
        if (c && d) printf "%11.1fx\n", d / c; else print "not measured" }'
    row=$((row + 1))
done <"$work/rows"
