#!/bin/sh
# Compares the C code that dolc generates with C written by hand (time, and instructions under
# callgrind), and with other tools that check the same rules and read the same JSON.
# usage: generated.sh BUILDDIR SRCDIR
set -eu
. "$2/tests/bench/size.inc"
build=$(cd "$1" && pwd) src=$(cd "$2" && pwd)
here=$src/tests/bench/c
. "$src/tests/harness/native.sh"
work=$(mktemp -d "${TMPDIR:-/tmp}/dolc-bench.XXXXXX")
trap 'rm -rf "$work"' EXIT
orders=$(pick 20000 100)
cc="gcc -std=c11 -O2 -ffp-contract=off -I$work -I$here -I$src/runtime"

"$build/dolc" compile "$here/measured.dol" "$here/order.dol" "$src/specs/enr" --target c \
    --single-file -o "$work/c"
cp "$work/c/bench/measured.h" "$work/generated.h"
sed 's|"bench/measured.h"|"generated.h"|' "$work/c/bench/measured.c" >"$work/generated.c"
python3 "$here/orders.py" $orders >"$work/orders.json"
for unit in "$work/generated.c" "$here/by_hand.c" "$here/bench.c" "$src"/runtime/dol/*.c; do
    $cc -c "$unit" -o "$work/$(basename "$unit" .c).o"
done
(cd "$work" && gcc *.o -lm -o bench)

echo "generated C, gcc -O2, CPU time, 512 measurements, 512 reports, $orders orders of $(
    wc -c <"$work/orders.json") bytes as JSON:"
"$work/bench" time "$work/orders.json"
if [ -z "$(builddir=$build srcdir=$src native_missing)" ]; then
    "$build/dolc" compile "$here/measured.dol" "$here/order.dol" "$src/specs/enr" --target native \
        --single-file -o "$work/native.code.o"
    rm -f "$work/generated.o"
    (cd "$work" && gcc *.o -lm -o bench-native)
    echo "the same as native code of dolc, -O2:"
    "$work/bench-native" time "$work/orders.json"
fi

if command -v valgrind >/dev/null; then
    instructions() { # case, inputs: per input, without the start
        for times in 2 22; do
            valgrind --tool=callgrind --callgrind-out-file=/dev/null \
                "$work/bench" once "$1" $times "$work/orders.json" 2>&1 |
                awk '/Collected/ { print $NF }'
        done | awk -v n="$2" 'NR == 1 { few = $1 } NR == 2 { printf "%.1f", ($1 - few) / 20 / n }'
    }
    echo "instructions (callgrind):"
    for pair in multiplier:512:call gradient:512:report checker:$orders:record; do
        name=${pair%%:*} rest=${pair#*:}
        a=$(instructions "$name" "${rest%:*}") b=$(instructions "$name-by-hand" "${rest%:*}")
        awk -v n="$name" -v u="${rest#*:}" -v a="$a" -v b="$b" 'BEGIN {
            printf "  %-12s %8.1f a %-6s  by hand %8.1f     ratio %.3f\n", n, a, u, b, a / b }'
    done
    printf '  %-12s %8.1f a record\n' json "$(instructions json $orders)"
else
    echo "instructions: skipped, no valgrind"
fi

"$build/dolc" compile "$here/long.dol" --target c --single-file -o "$work/long"
$cc -I"$work/long" -o "$work/long/long" "$here/long.c" "$work"/long/bench/*.c \
    "$src"/runtime/dol/*.c -lm
echo "a long call that makes new texts and lists in each round, CPU time and most memory:"
for rounds in $(pick "100000 1000000 10000000" 100000); do
    echo "$("$work/long/long" dol $rounds) $("$work/long/long" hand $rounds)" | awk -v n=$rounds '
        $3 != $6 { print "  the results differ"; exit }
        { printf "  %8d rounds %7.3f s %5.1f MiB   by hand %7.3f s %5.1f MiB   ratio %.2f\n",
            n, $1, $2, $4, $5, $1 / $4 }'
done

echo "the same rules, the same JSON, elsewhere:"
if command -v protoc-c >/dev/null; then
    protoc-c --proto_path="$here" --c_out="$work" "$here/order.proto"
    mv "$work/bench.o" "$work/bench.main"
    if (cd "$work" && $cc "$here/protobuf.c" order.pb-c.c *.o -lprotobuf-c -lm -o protobuf \
        2>"$work/protobuf.log"); then
        "$work/protobuf" "$work/orders.json"
    else
        echo "  protobuf-c: skipped, not built (libprotobuf-c-dev): $(tail -n 1 "$work/protobuf.log")"
    fi
else
    echo "  protobuf-c: skipped, no protoc-c (protobuf-c-compiler)"
fi
. "$here/peers.inc"
if [ -z "$no_peers" ]; then
    node "$here/peers.mjs" "$peers" "$work/orders.json"
else
    echo "  ajv, typebox, protovalidate-es: skipped, $no_peers"
fi
