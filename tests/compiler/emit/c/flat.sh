# RUN
# CHECKS: 1
# Calls that copy much and keep little do not make the memory of a system grow.
set -u
here=$srcdir/tests/compiler/emit/c
dolc compile "$here/flat.dol" --target c -o "$scratch/c" || exit 1
# shellcheck disable=SC2046
${CC:-cc} -O1 -I"$scratch/c" -I"$srcdir/runtime" "$here/flat.c" $(find "$scratch/c" -name '*.c') \
    "$builddir/.libs/libdol.a" -lm -o "$scratch/flat" && "$scratch/flat"
