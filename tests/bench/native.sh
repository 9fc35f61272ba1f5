#!/bin/sh
# Compares functions of ENR as native code from dolc with the generated C compiled by clang -O2. The
# two programs run by turns. BENCH_CLANG names another clang.
# usage: native.sh BUILDDIR SRCDIR
set -eu
. "$2/tests/bench/size.inc"
build=$1 src=$(cd "$2" && pwd)
clang=${BENCH_CLANG:-clang}
. "$src/tests/harness/native.sh"
reason=$(builddir=$build srcdir=$src native_missing)
[ -z "$reason" ] || { echo "native: skipped, $reason"; exit 0; }
command -v "$clang" >/dev/null || { echo "native: skipped, no $clang"; exit 0; }
work=$(mktemp -d "${TMPDIR:-/tmp}/dolc-bench.XXXXXX")
trap 'rm -rf "$work"' EXIT
export DOLC_STDLIB="$src/stdlib"

set -- "$src/specs/enr" "$src/tests/bench/wasm.dol" --with-main
"$build/dolc" compile "$@" --target native -o "$work/native.o"
"$build/dolc" compile "$@" --target c -o "$work/c"
mkdir "$work/lib"
for file in "$src"/runtime/dol/*.c "$src/tests/bench/native.c"; do
    case $file in */dol/run.c) continue ;; esac
    gcc -std=gnu11 -O2 -ffp-contract=off -I"$src/runtime" -c "$file" \
        -o "$work/lib/$(basename "$file" .c).o"
done
gcc -o "$work/native" "$work/native.o" "$work/lib"/*.o -lm
# shellcheck disable=SC2046
"$clang" -std=c11 -w -O2 -ffp-contract=off -I"$src/runtime" -I"$work/c" -o "$work/clang" \
    $(find "$work/c" -name '*.c') "$work/lib"/*.o -lm

names="network compute multiplier composite tax dynamic median ledger gradient"
for round in $(seq "$(pick 20 1)"); do # the time of some functions depends on where a process lies in memory
    for program in native clang; do
        # shellcheck disable=SC2086
        "$work/$program" 5 "$(pick 200000 2000)" $names | sed "s/^/$program /"
    done
done | awk -v clang="$("$clang" --version | sed -n '1s/.*version \([0-9]*\).*/\1/p')" '
    !(($1, $2) in best) || $4 < best[$1, $2] { best[$1, $2] = $4 }
    !($2 in result) { result[$2] = $3; names[++n] = $2 }
    result[$2] != $3 { print "native: " $2 " has different results"; failed = 1; exit 1 }
    END {
        if (failed) exit 1
        for (i = 1; i <= n; i++) {
            a = best["native", names[i]]; b = best["clang", names[i]]; sum += log(a / b)
            printf "native: %-12s %7.2f ns, clang-%s -O2 %7.2f ns, ratio %.2f (at most 1.05)\n",
                names[i], a, clang, b, a / b
        }
        printf "native: geometric mean of the ratios %.3f\n", exp(sum / n)
    }'
