# Read by tests that run native code, which dolc makes with LLVM.

# Prints why there can be no programs from native code, or nothing. The runner counts the
# checks that are left out for this reason as skipped.
native_missing() {
    if [ -n "${DOLC_TEST_BASIC:-}" ]; then
        echo "left to .ci/run"
    elif ! "${builddir:-.}/dolc" compile --target native -O0 -o - \
        "$srcdir/tests/compiler/run/skeleton.dol" >/dev/null 2>&1; then
        echo "no LLVM"
    elif [ ! -f "${builddir:-.}/.libs/libdol.a" ]; then
        echo "no libdol.a"
    fi | tee -a "${DOLC_TEST_SKIPS:-/dev/null}"
}

# native_program PROGRAM LEVEL FILE...: a program that calls the functions of the files by name.
native_program() {
    program=$1 level=$2
    shift 2
    dolc compile "$@" --target native "-O$level" --with-main -o "$program.o" &&
        ${CC:-cc} -o "$program" "$program.o" "${builddir:-.}/.libs/libdol.a" -lm
}
