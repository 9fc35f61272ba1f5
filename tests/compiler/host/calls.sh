# RUN
# CHECKS: 9
# LONG
# Every executor makes exactly the host calls that calls.txt lists for an expression, both when its
# value is used and when it is not.
set -u
. "$srcdir/tests/harness/native.sh"
. "$srcdir/tests/harness/wasm.sh"
here=$srcdir/tests/compiler/host
cd "$scratch" || exit 1

cat "$here/helpers.dol" >calls.dol
awk '/^#|^$/ { next } {
    at = index($0, " | "); calls = substr($0, 1, at - 1); e = substr($0, at + 3)
    printf "pub fun used%d() -> UInt64 {\n v = %s\n [v].to_string().len()\n}\n", NR, e
    printf "pub fun unused%d() -> UInt64 {\n _v = %s\n 0\n}\n", NR, e
    if (calls != "") calls = " " calls
    printf "calls.used%d:%s\ncalls.unused%d:%s\n", NR, calls, NR, calls >"wanted"
}' "$here/calls.txt" >>calls.dol
names=$(cut -d : -f 1 wanted)

# expect EXECUTOR COMMAND...: runs all functions with the command, and compares the calls.
expect() {
    executor=$1
    shift
    # shellcheck disable=SC2086
    if "$@" $names | diff wanted -; then echo "ok $executor"; else echo "not ok $executor"; fi
}

compile() {
    dolc compile calls.dol -W no-all "$@" || exit 1
}

link_host() {
    ${CC:-cc} -std=c11 -O2 -Ic -I"$srcdir/runtime" -o linked "$here/linked.c" "$@" \
        "$builddir/.libs/libdol.a" -lm || exit 1
}

compile --target c -o c
expect evaluator "$builddir/tests/compiler/host/evaluated" "$srcdir/stdlib" calls.dol
link_host c/*.c
expect C ./linked
[ -n "$(native_missing)" ] || for level in 0 2; do
    compile --target native -O$level -o native.o
    link_host native.o
    expect "native -O$level" ./linked
done
[ -n "$(wasm_missing)" ] || for level in 0 1 2 s z; do
    compile --target wasm -O$level -o calls.wasm
    expect "WASM -O$level" node "$here/instantiated.mjs" calls.wasm
done
