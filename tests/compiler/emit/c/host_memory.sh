# RUN
# CHECKS: 10
# A host may use the memory of its arguments for something else after each function of a call.
set -u
here=$srcdir/tests/compiler/emit/c
dolc compile "$here/host_memory.dol" --target c -o "$scratch/c" || exit 1
# shellcheck disable=SC2086
${CC:-cc} -std=c11 -g -O1 -I"$scratch/c" -I"$srcdir/runtime" "$here/host_memory.c" \
    "$scratch/c/shelf.c" "$builddir/.libs/libdol.a" -lm -o "$scratch/host_memory" || exit 1
"$scratch/host_memory" || echo "not ok host memory: the program ends with $?"
