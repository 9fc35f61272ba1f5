#!/bin/sh
# Compares the CRDTs of the standard library, compiled to C, with Automerge: the CPU time to decode
# and merge one delta and a whole state, and their encoded sizes. Automerge also keeps the history
# of a document, and compresses it.
#   BENCH_SIZES="10 10000"  the numbers of updates; the receiver lacks the last five
# usage: crdt.sh BUILDDIR SRCDIR
set -eu
. "$2/tests/bench/size.inc"
build=$(cd "$1" && pwd) src=$(cd "$2" && pwd)
here=$src/tests/bench/crdt peer=$build/tests/bench/automerge
work=$(mktemp -d "${TMPDIR:-/tmp}/dolc-bench.XXXXXX")
trap 'rm -rf "$work"' EXIT
"$build/dolc" compile "$here/store.dol" --target c -o "$work/c"
gcc -std=gnu11 -O2 -ffp-contract=off -I"$work/c" -I"$src/runtime" "$here/measure.c" "$work"/c/*.c \
    "$src"/runtime/dol/*.c -lm -o "$work/measure"

skipped=
mkdir -p "$peer"
cp "$here/package.json" "$here/package-lock.json" "$here/automerge.mjs" "$peer"
if ! command -v npm >/dev/null; then
    skipped="no npm"
elif ! (cd "$peer" && npm ci --ignore-scripts --no-audit --no-fund >"$work/npm.log" 2>&1); then
    skipped="npm ci failed: $(tail -n 1 "$work/npm.log")"
fi
[ -z "$skipped" ] || echo "Automerge: skipped, $skipped"

echo "CRDTs; in parentheses, Automerge's figure divided by ours:"
printf '%-8s %8s %21s %21s %21s %21s\n' "" updates "merge a delta, us" "merge a state, us" \
    "delta, bytes" "state, bytes"
for kind in map set counter; do
    for size in ${BENCH_SIZES:-10 $(pick 10000 20)}; do
        ours=$("$work/measure" $kind "$size")
        theirs=
        # With --no-liftoff, V8 does not recompile the code while it is being measured.
        [ -n "$skipped" ] || theirs=$(node --no-liftoff "$peer/automerge.mjs" $kind "$size")
        echo "$size $ours $theirs"
    done >"$work/rows"
    awk -v kind=$kind '{
        printf "%-8s %8d", NR == 1 ? kind : "", $1
        for (i = 2; i <= 5; i++) {
            ours = i <= 3 ? sprintf("%.1f", $i / 1000) : $i
            printf " %21s", (NF > 5 ? sprintf("%s (%.2fx)", ours, $(i + 4) / $i) : ours)
        }
        print ""
        for (i = 1; i <= 5; i++) {
            if (NR == 1)
                first[i] = $i
            growth[i] = $i / first[i]
        }
    } END {
        printf "%-8s %7dx", "  growth", growth[1]
        for (i = 2; i <= 5; i++)
            printf " %20.1fx", growth[i]
        print ""
    }' "$work/rows"
done
