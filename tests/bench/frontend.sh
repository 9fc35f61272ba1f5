#!/bin/sh
# Measures the front end: parsing and checking copies of specs/enr with 10,000, 100,000 and
# 1,000,000 lines in all, within one process and as a command. It compares this with tcc on the same
# declarations in C, and with tcc and flatc on as many lines of short declarations. Then it measures
# dolc fmt.
# usage: frontend.sh BUILDDIR SRCDIR
# LINES_OF="10000" in the environment selects sizes.
set -eu
. "$2/tests/bench/size.inc"
build=$1 src=$2
work=$(mktemp -d "${TMPDIR:-/tmp}/dolc-bench.XXXXXX")
trap 'rm -rf "$work"' EXIT

count() { # language
    echo "$counts" | awk -v l="$1" '$1 == l { print $2 }'
}

for lines in ${LINES_OF:-$(pick "10000 100000 1000000" 10000)}; do
    dir=$work/$lines
    counts=$(python3 "$src/tests/bench/gen_frontend.py" "$src/specs/enr" "$lines" "$dir" \
        "$build/dolc")
    rounds=$(pick $((lines < 1000000 ? 9 : 3)) 1)
    echo "front end, $lines lines (processor time, best of $rounds rounds by turns):"
    python3 "$src/tests/bench/frontend_rows.py" "$rounds" "$(count dol)" "$(count same)" \
        "$(count short)" "$(count fbs)" "$dir" "$build/tests/bench/bench_frontend" "$build/dolc" \
        "$src"
    rm -rf "$dir"
done
