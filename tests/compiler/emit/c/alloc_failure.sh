# RUN
# CHECKS: 46
# SLOW
# Lets the allocations of every run test fail, one at a time: see failing_main.c.
set -u
. "$srcdir/tests/harness/targets.sh"
tab=$(printf '\t')
cc="${CC:-cc} -std=c11 -g -O1 -DDOL_CHUNK=0"
have gcc &&
    cc="gcc -std=c11 -g -O1 -DDOL_CHUNK=0 -fsanitize=address,undefined -fno-sanitize-recover=all"
mkdir "$scratch/lib"
for file in "$srcdir"/runtime/dol/*.c "$srcdir/tests/compiler/emit/c/failing_main.c"; do
    $cc -I"$srcdir/runtime" -c "$file" -o "$scratch/lib/$(basename "$file" .c).o" || exit 1
done
for file in "$srcdir"/tests/compiler/run/*.dol; do
    name=$(basename "$file" .dol)
    calls_in "$file" >"$scratch/calls"
    [ -s "$scratch/calls" ] || continue
    set --
    while IFS=$tab read -r function arguments; do
        set -- "$@" "$function" "$arguments"
    done <"$scratch/calls"
    dolc compile "$file" --target c --with-main -o "$scratch/$name" 2>"$scratch/errors" &&
        $cc -Ddol_main=failing_main -I"$scratch/$name" -I"$srcdir/runtime" -o "$scratch/$name/program" \
            $(find "$scratch/$name" -name '*.c') "$scratch"/lib/*.o -lm >"$scratch/log" 2>&1 || {
        head -n 20 "$scratch/log"
        echo "not ok $name builds"
        continue
    }
    if "$scratch/$name/program" "$@" >"$scratch/got" 2>&1; then
        echo "ok $name: $(cat "$scratch/got")"
    else
        head -n 30 "$scratch/got"
        echo "not ok $name"
    fi
done
