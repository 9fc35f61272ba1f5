# RUN
# CHECKS: 1
# SLOW-CHECKS: 2
# LONG
# Calls that change lists, maps and sets of a system in place must do the same as on a plain value.
set -u
here=$srcdir/tests/compiler/emit/c
dolc compile "$here/edits.dol" --target c -o "$scratch/c" || exit 1

# Builds the test and runs it. Arguments: name, seeds, calls, compiler and options.
try() {
    name=$1 seeds=$2 calls=$3
    shift 3
    "$@" -I"$scratch/c" -I"$srcdir/runtime" "$here/edits.c" "$scratch/c/stock.c" \
        "$srcdir"/runtime/dol/*.c -lm -o "$scratch/$name" >"$scratch/log" 2>&1 || {
        head -n 20 "$scratch/log"
        echo "not ok edits: $name does not build"
        return
    }
    if "$scratch/$name" "$seeds" "$calls" >"$scratch/got" 2>&1; then
        echo "ok edits: $name: $(cat "$scratch/got")"
    else
        head -n 30 "$scratch/got"
        echo "not ok edits: $name"
    fi
}

cc="${CC:-cc} -std=c11 -g -O1"
# shellcheck disable=SC2086
try small 12 200 $cc -DDOL_SMALL_NODES -DDOL_VERIFY
[ "${DOLC_TEST_SLOW:-no}" = yes ] || exit 0
# shellcheck disable=SC2086
try plain 100 1000 $cc
if have gcc; then
    try asan 100 300 gcc -std=c11 -g -O1 -DDOL_CHUNK=0 -DDOL_SMALL_NODES \
        -fsanitize=address,undefined -fno-sanitize-recover=all
fi
