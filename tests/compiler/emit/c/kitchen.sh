# RUN
# CHECKS: 32
# SLOW-CHECKS: 4
# LONG
# Compiles every construct of HIR to C, from its text form. There must be no warning, the calls
# below must return the given values, and each run must end properly wherever memory runs out.
set -u
here=$srcdir/tests/compiler/emit/c
. "$srcdir/tests/harness/targets.sh"
dolc compile "$here/kitchen.hir" --target c --with-main -o "$scratch/c" || exit 1
dolc compile "$here/kitchen.hir" --target c --single-file -g -o "$scratch/single" || exit 1
work=$scratch prefix=kitchen

# compare NAME: the program $scratch/NAME must give the values of kitchen.values.
compare() {
    tab=$(printf '\t')
    while IFS= read -r line; do
        case $line in '#'* | '') continue ;; esac
        old=$IFS
        IFS=$tab
        # shellcheck disable=SC2086
        set -- "$1" $line
        IFS=$old
        program=$scratch/$1
        (shift && "$program" "$@")
    done <"$here/kitchen.calls" >"$scratch/$1.got" 2>&1
    if [ "${DOLC_TEST_BLESS:-no}" = yes ]; then
        cp "$scratch/$1.got" "$here/kitchen.values"
    fi
    if diff "$here/kitchen.values" "$scratch/$1.got" >"$scratch/diff"; then
        echo "ok kitchen: $1"
    else
        head -n 20 "$scratch/diff"
        echo "not ok kitchen: $1"
    fi
}

compilers >"$scratch/compilers"
while read -r name command; do
    # shellcheck disable=SC2086
    build "$name" $command && compare "$name"
done <"$scratch/compilers"
levels="0 2"
[ "$DOLC_TEST_SLOW" = no ] || levels="0 1 2 s"
for level in $levels; do
    [ -z "$(native_missing)" ] || continue
    build_native "native-O$level" $level "$here/kitchen.hir" && compare "native-O$level"
done

# The headers must also compile as C++, and #line must refer to the source.
if have g++; then
    # shellcheck disable=SC2086
    g++ -std=c++17 $warnings -I"$scratch/c" -I"$srcdir/runtime" -x c++ -fsyntax-only \
        "$scratch/c/kitchen.h" && echo "ok kitchen: C++" || echo "not ok kitchen: C++"
fi
grep -q '^#line 9[0-9] ".*kitchen.hir"' "$scratch/single/kitchen.c" && echo "ok kitchen: -g" ||
    echo "not ok kitchen: -g"

rm "$scratch/c/main.c"
sanitize=
have gcc && sanitize="-g -fsanitize=address,undefined -fno-sanitize-recover=all"
# shellcheck disable=SC2086
${CC:-cc} -std=c11 $sanitize -I"$scratch/c" -I"$srcdir/runtime" -o "$scratch/failing" \
    -DDOL_CHUNK=0 "$here/alloc_failure.c" "$scratch/c/kitchen.c" "$srcdir"/runtime/dol/*.c -lm &&
    "$scratch/failing" || echo "not ok kitchen: allocation failures"

# shellcheck disable=SC2086
${CC:-cc} -std=c11 $sanitize -I"$scratch/c" -I"$srcdir/runtime" -o "$scratch/api" \
    "$here/api.c" "$scratch/c/kitchen.c" "$srcdir"/runtime/dol/*.c -lm -pthread &&
    "$scratch/api" || echo "not ok kitchen: api"
if [ -z "$(native_missing)" ]; then
    dolc compile "$here/kitchen.hir" --target native -o "$scratch/code.o" &&
        ${CC:-cc} -std=c11 -I"$scratch/c" -I"$srcdir/runtime" -o "$scratch/api" "$here/api.c" \
            "$scratch/code.o" "$builddir/.libs/libdol.a" -lm -pthread &&
        "$scratch/api" || echo "not ok kitchen: api of native code"
fi
# There is no global state: the runtime and generated code must not have writable data.
if have objdump && [ -d "$scratch/lib-gcc-O2" ]; then
    gcc -std=c11 -O2 -I"$scratch/c" -I"$srcdir/runtime" -c "$scratch/c/kitchen.c" -o "$scratch/k.o"
    objdump -t "$scratch/k.o" "$scratch"/lib-gcc-O2/*.o |
        grep -E '[[:space:]]O \.(t?data|t?bss)[[:space:]]' >"$scratch/writable"
    [ ! -s "$scratch/writable" ] && echo "ok kitchen: no writable data" || {
        cat "$scratch/writable"
        echo "not ok kitchen: no writable data"
    }
fi
