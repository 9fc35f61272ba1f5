# RUN
# CHECKS: 288
# SLOW
# NEEDS: aarch64-linux-gnu-gcc qemu-aarch64 riscv64-linux-gnu-gcc qemu-riscv64
# NEEDS: i686-linux-gnu-gcc qemu-i386
# Runs cross-compiled native code under emulation. The run tests, the ENR test vectors and the
# standard library's values must produce the same results as in the evaluator.
set -u
. "$srcdir/tests/harness/enr.inc"
. "$srcdir/tests/harness/targets.sh"
reason=$(native_missing)
[ -z "$reason" ] || { echo "$reason"; exit 77; }
tab=$(printf '\t')

# For each architecture: its name in the triple, its emulator and its C compiler.
cat >"$scratch/machines" <<'END'
aarch64 qemu-aarch64 aarch64-linux-gnu-gcc
riscv64 qemu-riscv64 riscv64-linux-gnu-gcc
i386 qemu-i386 i686-linux-gnu-gcc -msse2 -mfpmath=sse
END
while read -r machine _ compiler; do
    mkdir -p "$scratch/lib-$machine"
    for file in "$srcdir"/runtime/dol/*.c; do
        $compiler -std=c11 -O1 -ffp-contract=off -c "$file" \
            -o "$scratch/lib-$machine/$(basename "$file" .c).o" || exit 1
    done
done <"$scratch/machines"

# everywhere NAME CALLS ARGUMENT...: compiles with these arguments, and makes the calls. Their results
# must be those in `wanted`.
everywhere() {
    name=$1 calls=$2
    shift 2
    while read -r machine emulator compiler; do
        for level in 0 2; do
            if dolc compile "$@" --target native --triple "$machine-linux-gnu" "-O$level" \
                --with-main -o "$scratch/x.o" 2>"$scratch/errors" &&
                $compiler -static -o "$scratch/x" "$scratch/x.o" "$scratch/lib-$machine"/*.o -lm \
                    2>>"$scratch/errors" &&
                tr '\t\n' '\0\0' <"$calls" | xargs -0 "$emulator" "$scratch/x" \
                    >"$scratch/got" 2>>"$scratch/errors"
                diff "$scratch/wanted" "$scratch/got" >"$scratch/diff"; then
                echo "ok $name: $machine -O$level"
            else
                head -n 20 "$scratch/errors" "$scratch/diff"
                echo "not ok $name: $machine -O$level"
            fi
        done
    done <"$scratch/machines"
}

expressions() { # TABLE NAME FILE...: the expressions of a table (see values.sh)
    table=$1 name=$2
    shift 2
    files=$#
    while IFS=$tab read -r id _ _ _ _ expression; do
        case $id in '#'*) continue ;; esac
        set -- "$@" -e "$expression"
    done <"$table"
    dolc eval "$@" 2>/dev/null | without_paths >"$scratch/wanted"
    awk -v n=$((($# - files) / 2)) 'BEGIN { while (i < n) print "expressions.e" ++i "\t[]" }' \
        >"$scratch/calls"
    everywhere "$name" "$scratch/calls" "$@"
}

expressions "$srcdir/tests/specs/enr/vectors.tsv" vectors $enr_corpus
expressions "$srcdir/tests/stdlib/values.tsv" stdlib "$srcdir/stdlib"
for file in "$srcdir"/tests/compiler/run/*.dol; do
    calls_in "$file" >"$scratch/calls"
    [ -s "$scratch/calls" ] || continue
    while IFS=$tab read -r function arguments; do
        dolc run "$file" --call "$function" --args "$arguments"
    done <"$scratch/calls" 2>/dev/null | without_paths >"$scratch/wanted"
    everywhere "$(basename "$file" .dol)" "$scratch/calls" "$file"
done
