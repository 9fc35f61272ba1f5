# RUN
# CHECKS: 2
# SLOW-CHECKS: 8
# LONG
# NEEDS: python3 gcc
# Checks that native code follows the C calling convention. Of two modules with random signatures,
# one is compiled natively and the other through C, then vice versa; results must match the
# evaluator's. --slow adds each architecture whose compiler and emulator are installed.
set -u
. "$srcdir/tests/harness/native.sh"
reason=$(native_missing)
[ -z "$reason" ] || { echo "$reason"; exit 77; }

# mixed NAME OBJECT COMMAND...: links the C objects with the native code. Of each function that both
# have, the linker takes the first.
mixed() {
    name=$1 object=$2
    shift 2
    if "$@" -z muldefs -o "$name" main.o "$object" native.o lib/*.o -lm 2>errors &&
        ${emulator:-} "./$name" $calls >got 2>>errors && diff wanted got >difference; then
        echo "ok $machine: $name"
    else
        head -n 10 errors difference
        echo "not ok $machine: $name"
    fi
}

try() { # machine, triple, number of functions, seed, C compiler...
    machine=$1 triple=$2 count=$3 seed=$4
    shift 4
    rm -rf "$scratch/$machine" && mkdir -p "$scratch/$machine/lib" && cd "$scratch/$machine" || exit 2
    python3 "$srcdir/tests/compiler/emit/llvm/signatures.py" . "$count" "$seed"
    calls=$(awk -v n="$count" 'BEGIN { while (i < n) printf "caller.call%d [] ", i++ }')
    expressions=$(awk -v n="$count" 'BEGIN { while (i < n) printf "-e call%d() ", i++ }')
    # shellcheck disable=SC2086
    dolc eval -W no-all caller.dol callee.dol $expressions >wanted
    dolc compile -W no-all caller.dol callee.dol --target c --with-main -o c &&
        dolc compile -W no-all caller.dol callee.dol --target native $triple -O0 -o native.o || exit 1
    for file in c/main.c c/caller.c c/callee.c c/prelude.c; do
        "$@" -std=c11 -w -O1 -ffp-contract=off -Ic -I"$srcdir/runtime" -c "$file" || exit 1
    done
    for file in "$srcdir"/runtime/dol/*.c; do
        "$@" -std=c11 -O1 -ffp-contract=off -c "$file" -o "lib/$(basename "$file" .c).o" || exit 1
    done
    mixed c_calls_native caller.o "$@"
    mixed native_calls_c callee.o "$@"
}

emulator=
try host "" 60 1 gcc
[ "${DOLC_TEST_SLOW:-no}" = yes ] || exit 0
try host "" 300 2 gcc
emulated() { # machine, C compiler...
    machine=$1
    shift
    if have "$1" && have "qemu-$machine"; then
        emulator=qemu-$machine
        try "$machine" "--triple $machine-linux-gnu" 300 3 "$@" -static
    fi
}
emulated aarch64 aarch64-linux-gnu-gcc
emulated riscv64 riscv64-linux-gnu-gcc
emulated i386 i686-linux-gnu-gcc -msse2 -mfpmath=sse
