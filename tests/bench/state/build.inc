# Sourced by state.sh and ledger.sh: $src, $build, $work, $here. compile FILE.c…: a program of these
# with the ENR system and the modules beside this file, as $work/NAME of the first.
"$build/dolc" compile -I "$src/specs" "$src/specs/ledger/machine.dol" "$here" --target c -o "$work/c"

compile() {
    name=$(basename "$1" .c)
    (cd "$here" && gcc -std=gnu11 -O2 -ffp-contract=off -I"$here" -I"$work/c" -I"$src/runtime" "$@" \
        "$work"/c/*.c "$work"/c/*/*.c "$src"/runtime/dol/*.c ${libraries:-} \
        -lm -o "$work/$name")
}
