# RUN
# CHECKS: 58
# Calls that change lists of a system in place: cases that random calls seldom meet.
set -u
here=$srcdir/tests/compiler/emit/c
dolc compile "$here/in_place.dol" --target c -o "$scratch/c" || exit 1
# shellcheck disable=SC2086
${CC:-cc} -std=c11 -g -O1 -I"$scratch/c" -I"$srcdir/runtime" "$here/in_place.c" \
    "$scratch/c/boxes.c" "$builddir/.libs/libdol.a" -lm -o "$scratch/in_place" || exit 1
"$scratch/in_place" || echo "not ok in place: the program ends with $?"
