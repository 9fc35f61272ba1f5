# RUN
# CHECKS: 16
# BUILD: optimized
# OPTIONAL
# Compiles generated C with the flags of typical hosts. There must be no warning with -Wall -Wextra,
# and floats must have the same values without -ffp-contract=off, even if the machine has a fused
# multiply-add instruction.
set -u
here=$srcdir/tests/compiler/emit/c
compilers=
for cc in gcc clang; do
    have $cc && compilers="$compilers $cc"
done
[ -n "$compilers" ] || { echo "neither gcc nor clang"; exit 77; }

for file in "$here/flags.dol" "$srcdir/tests/compiler/run/bounds.dol" "$srcdir/tests/compiler/run/literals.dol"; do
    name=$(basename "$file" .dol)
    dolc compile "$file" --target c --with-main -o "$scratch/$name" || exit 1
    for cc in $compilers; do
        for level in -O0 -O2; do
            if $cc $level -Wall -Wextra -Werror -I"$scratch/$name" -I"$srcdir/runtime" \
                -c "$scratch/$name/$name.c" -o "$scratch/object.o" >"$scratch/log" 2>&1; then
                echo "ok $name: no warnings from $cc $level"
            else
                head -n 20 "$scratch/log"
                echo "not ok $name: no warnings from $cc $level"
            fi
        done
    done
done

[ "$(uname -m)" = x86_64 ] || { echo "the other checks are for x86-64"; exit 77; }
for cc in $compilers; do
    $cc -O2 -march=haswell -I"$scratch/flags" -I"$srcdir/runtime" -S "$scratch/flags/flags.c" \
        -o "$scratch/flags.s" || exit 1
    verdict=ok
    grep -E 'vfn?m(add|sub)' "$scratch/flags.s" && verdict="not ok"
    echo "$verdict products are rounded before they are added: $cc"
    grep -qw fma /proc/cpuinfo && grep -qw avx2 /proc/cpuinfo ||
        { echo "ok the same bits from $cc # SKIP this processor has no FMA"; continue; }
    $cc -O2 -march=haswell -I"$scratch/flags" -I"$srcdir/runtime" "$scratch"/flags/*.c \
        "$builddir/.libs/libdol.a" -lm -o "$scratch/program" || exit 1
    got=$("$scratch/program" flags.left '[0.1, 10]' flags.left_in_list '[[0.1], [10]]' \
        flags.left_of_single '[0.1, 10]' | tr '\n' ' ')
    if [ "$got" = "0.0 0.0 0.0 " ]; then
        echo "ok the same bits from $cc"
    else
        echo "not ok the same bits from $cc: $got"
    fi
done
