#!/bin/sh
# Measures how many valid random records a second `dolc test --emit random` makes in compiled C, beside
# fast-check and Hypothesis with the same rules. It prints processor time.
# usage: random.sh BUILDDIR SRCDIR
set -eu
. "$2/tests/bench/size.inc"
build=$(cd "$1" && pwd) src=$(cd "$2" && pwd)
here=$src/tests/bench/c
work=$(mktemp -d "${TMPDIR:-/tmp}/dolc-bench.XXXXXX")
trap 'rm -rf "$work"' EXIT
. "$here/peers.inc"

here=$src/tests/bench/random
"$build/dolc" test --emit random -o "$work/random_values.dol" "$here/orders.dol"
"$build/dolc" compile "$here/many.dol" "$here/orders.dol" "$work/random_values.dol" --target c \
    --single-file -o "$work"
gcc -std=c11 -O2 -ffp-contract=off -I"$work" -I"$src/runtime" "$here/main.c" "$work/many.c" \
    "$src"/runtime/dol/*.c -lm -o "$work/many"
best() { # COMMAND...: the greatest rate of three runs
    for round in 1 2 3; do "$@"; done | sort -n | tail -n 1 | cut -d ' ' -f 1
}
row() { # NAME RATE
    awk -v name="$1" -v rate="$2" -v ours="$ours" 'BEGIN {
        printf "random: %-12s %9d valid records a second, %6.0f times as many with dolc\n", name, rate,
            ours / rate }'
}
ours=$(best "$work/many" "$(pick 20000000 100000)")
echo "random: generated C  $ours valid records a second"
if [ -n "$no_peers" ]; then
    echo "random: fast-check: skipped, $no_peers"
else
    row fast-check "$(best node "$here/orders.mjs" "$peers" "$(pick 200000 1000)")"
fi
if python3 -c 'import hypothesis' 2>/dev/null; then
    row Hypothesis "$(best python3 "$here/orders.py" "$(pick 5000 20)")"
else
    echo "random: Hypothesis: skipped, it is not installed (pip install hypothesis)"
fi
