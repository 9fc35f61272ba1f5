#!/bin/sh
# Measures how the cost of a call grows with the state, in the evaluator and in WebAssembly. state.sh
# does that for C. The steps are counted, so they are the same on every machine. They may grow at
# most fivefold; a `*` marks a row that exceeds this.
#   BENCH_SIZES="1000 100000"  elements         BENCH_CALLS=20000  for each number
# usage: growth.sh BUILDDIR SRCDIR
set -eu
. "$2/tests/bench/size.inc"
build=$(cd "$1" && pwd) src=$(cd "$2" && pwd)
here=$src/tests/bench/growth
sizes=${BENCH_SIZES:-$(pick "1000 100000 1000000" "1000 2000")} calls=${BENCH_CALLS:-$(pick 20000 50)}
work=$(mktemp -d "${TMPDIR:-/tmp}/dolc-bench.XXXXXX")
trap 'rm -rf "$work"' EXIT
export DOLC_STDLIB="$src/stdlib"
set -- "$here/rows.dol" "$src/tests/bench/state" -I "$src/specs"
"$build/dolc" run "$@" --call bench.rows.names >"$work/names"

# Prints the figures in the file $2 as a table with the title $1.
table() {
    awk -v title="$1" -v sizes="$sizes" '
        NR == 1 { split($0, quoted, "\""); next }
        !($1 in first) { first[$1] = $3; order[rows++] = $1 }
        { cells[$1] = cells[$1] sprintf(" %7d %7d", $3, $4); last[$1] = $3 }
        END {
            printf "%-25s", title
            for (i = 1; i <= split(sizes, size); i++) printf " %15s", size[i]
            printf "\n%25s", ""
            for (i = 1; i <= split(sizes, size); i++) printf " %7s %7s", "steps", "ns"
            print "  growth"
            for (i = 0; i < rows; i++) {
                growth = last[order[i]] / first[order[i]]
                printf "%-25s%s %6.1fx%s\n", quoted[2 * order[i] + 2], cells[order[i]], growth,
                    (growth > 5 ? "*" : "")
            }
        }' "$work/names" "$2"
}

# shellcheck disable=SC2086
"$build/tests/bench/evaluated" "$src" "$calls" $sizes >"$work/evaluated"
table "evaluator" "$work/evaluated"

if ! command -v node >/dev/null || ! command -v wasm-opt >/dev/null ||
    ! "$build/dolc" compile "$@" --target wasm --emit js -o "$work/rows.wasm"; then
    echo "WebAssembly: skipped, it needs node, wasm-opt (binaryen) and a dolc with this target"
    exit 0
fi
wasm-opt --all-features --log-execution "$work/rows.wasm" -o "$work/counting.wasm"
# shellcheck disable=SC2086
node "$here/compiled.mjs" "$work" "$calls" $sizes >"$work/compiled"
table "WebAssembly" "$work/compiled"
