#!/bin/sh
# Measures how the cost of a call from DOL on a local system grows with its state, on every target.
# C and native code are measured in instructions, the evaluator and WebAssembly in steps, so the
# figures do not depend on the load of the machine. A `*` marks a row that grows more than fivefold.
#   BENCH_SIZES="1000 100000"  the two numbers of entries    BENCH_CALLS=5000  calls for each figure
# usage: local.sh BUILDDIR SRCDIR
set -eu
. "$2/tests/bench/size.inc"
builddir=$(cd "$1" && pwd) srcdir=$(cd "$2" && pwd)
source=$srcdir/tests/bench/local/local.dol
sizes=${BENCH_SIZES:-1000 $(pick 1000000 2000)} calls=${BENCH_CALLS:-$(pick 5000 50)}
work=$(mktemp -d "${TMPDIR:-/tmp}/dolc-bench.XXXXXX")
trap 'rm -rf "$work"' EXIT
export DOLC_STDLIB="$srcdir/stdlib" PATH="$builddir:$PATH"
. "$srcdir/tests/harness/native.sh"
. "$srcdir/tests/harness/wasm.sh"
dolc run "$source" --call bench.local.names --raw >"$work/names"

# Each row and size is run without calls and with calls. The difference is the cost of the calls.
set --
for row in $(seq 0 $(($(wc -l <"$work/names") - 1))); do
    for size in $sizes; do
        set -- "$@" bench.local.run "[$row,$size,0]" bench.local.run "[$row,$size,$calls]"
    done
done
runs=$(($# / 2))

# Prints a table with the title $1 from the file `counts`, which has the cost of each run.
table() {
    [ "$(wc -l <"$work/counts")" -eq $runs ] || { echo "$1: a run was not counted" >&2; exit 1; }
    # shellcheck disable=SC2086
    printf '%-28s %9s %9s  growth\n' "$1" $sizes
    paste - - - - <"$work/counts" | paste - "$work/names" | awk -F '\t' -v calls="$calls" '{
        small = ($2 - $1) / calls; large = ($4 - $3) / calls
        printf "  %-26s %9.0f %9.0f %6.1fx%s\n", $5, small, large, large / small,
            (large > 5 * small ? "*" : "") }'
}

# PROGRAM (FUNCTION ARGUMENTS)...: writes the instructions of each call to the file `counts`.
count_instructions() {
    program=$1
    shift
    # The first profile includes the start of the process, so it is of an extra call.
    valgrind -q --tool=callgrind --dump-after=dol_program_call \
        --callgrind-out-file="$work/profile" "$program" "$1" "$2" "$@" >"$work/results"
    for run in $(seq 2 $((runs + 1))); do
        sed -n 's/^totals: //p' "$work/profile.$run"
    done >"$work/counts"
}

"$builddir/tests/bench/counted" "$srcdir/stdlib" "$source" "$@" >"$work/counts"
table "evaluator, steps"

if [ -n "$(wasm_missing)" ] || ! command -v wasm-opt >/dev/null; then
    echo "skip WebAssembly: it needs node, wasm-opt (binaryen) and a dolc with this target"
else
    dolc compile "$source" --target wasm --with-main -o "$work/local.wasm"
    wasm-opt --all-features --log-execution "$work/local.wasm" -o "$work/counting.wasm"
    node "$srcdir/tests/bench/local/counted.mjs" "$work/counting.wasm" "$@" >"$work/counts"
    table "WebAssembly, steps"
fi

if ! command -v valgrind >/dev/null || [ "${DOLC_TEST_SANITIZED:-no}" != no ]; then
    echo "skip C and native code: they need valgrind and a build without sanitizers"
    exit 0
fi
dolc compile "$source" --target c --with-main -o "$work/c"
${CC:-cc} -std=c11 -O2 -I"$work/c" -I"$srcdir/runtime" -o "$work/program" "$work"/c/*.c \
    "$work"/c/bench/*.c "$builddir/.libs/libdol.a" -lm
count_instructions "$work/program" "$@"
table "C, instructions"

missing=$(native_missing)
[ -z "$missing" ] || { echo "skip native code: $missing"; exit 0; }
native_program "$work/native" 2 "$source"
count_instructions "$work/native" "$@"
table "native code, instructions"
