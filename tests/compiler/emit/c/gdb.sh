# RUN
# CHECKS: 9
# SLOW
# NEEDS: gcc gdb
# With -g, as C and as native code, a debugger must show the .dol file: it can stop at a line and step to the next one, and a
# backtrace contains positions in that file.
set -u
cat >"$scratch/steps.dol" <<'END'
module steps @ 1.0.0

fun twice(n: UInt64) -> UInt64 {
    mut sum = n
    sum += n
    sum
}

fun start(n: UInt64) -> UInt64 {
    first = twice(n)
    twice(first + 1)
}
END
. "$srcdir/tests/harness/native.sh"

expect() { # what, pattern
    if grep -qE "$2" "$scratch/out"; then echo "ok $target: $1"; else
        cat "$scratch/out"
        echo "not ok $target: $1"
    fi
}

# debug TARGET: looks at $scratch/program.
debug() {
    target=$1
    gdb -q -nx -batch -ex 'set startup-with-shell off' -ex 'set debuginfod enabled off' \
        -ex 'break steps.dol:5' -ex 'run steps.start [20]' -ex 'print n' -ex next -ex bt \
        "$scratch/program" >"$scratch/out" 2>&1 </dev/null
    if grep -q 'ptrace\|Could not trace' "$scratch/out"; then
        echo "gdb may not trace here"
        exit 77
    fi
    expect "stops at a line of the .dol" 'steps_twice .*steps\.dol:5'
    expect "shows the line" '^5[[:space:]]+sum \+= n'
    expect "steps to the next line" '^6[[:space:]]+sum'
    expect "a backtrace of .dol places" '#1 .* steps_start .*steps\.dol:10'
}

dolc compile "$scratch/steps.dol" --target c -g --with-main -o "$scratch/c" || exit 1
gcc -std=c11 -g -O0 -I"$scratch/c" -I"$srcdir/runtime" -o "$scratch/program" \
    "$scratch"/c/*.c "$builddir/.libs/libdol.a" -lm || exit 1
debug C
expect "shows a parameter" '^\$1 = 20'

[ -z "$(native_missing)" ] || exit 77
dolc compile "$scratch/steps.dol" --target native -g -O0 --with-main -o "$scratch/steps.o" || exit 1
gcc -o "$scratch/program" "$scratch/steps.o" "$builddir/.libs/libdol.a" -lm || exit 1
debug native
