# RUN
# CHECKS: 8
# Tests when effects are sent, and with which values.
set -u
here=$srcdir/tests/compiler/emit/c
dolc compile "$here/effects.dol" --target c -o "$scratch/c" || exit 1
${CC:-cc} -std=c11 -g -O1 -I"$scratch/c" -I"$srcdir/runtime" "$here/effects.c" "$scratch"/c/*.c \
    "$builddir/.libs/libdol.a" -lm -o "$scratch/effects" || exit 1
"$scratch/effects" || exit 1

. "$srcdir/tests/harness/native.sh"
[ -z "$(native_missing)" ] || exit 77
dolc compile "$here/effects.dol" --target native -o "$scratch/effects.o" || exit 1
${CC:-cc} -std=c11 -g -O1 -I"$scratch/c" -I"$srcdir/runtime" "$here/effects.c" "$scratch/effects.o" \
    "$builddir/.libs/libdol.a" -lm -o "$scratch/effects" && "$scratch/effects"
