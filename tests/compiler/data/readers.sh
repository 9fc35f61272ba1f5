# RUN
# CHECKS: 15
# LONG
# NEEDS: python3
# All readers of JSON must agree on the texts of readers.tsv: the evaluator, `dolc check --data`, C,
# WebAssembly, and its loader in JavaScript.
set -u
. "$srcdir/tests/compiler/data/decoders.inc"
decoder=$(c_decoder readers) && mv "$decoder" "$scratch/decoder" || exit 1
dolc compile "$here/readers.dol" --target c --with-main -o "$scratch/c" || exit 1
# shellcheck disable=SC2046
${CC:-cc} -std=c11 -w -O0 -ffp-contract=off -I"$scratch/c" -I"$srcdir/runtime" -o "$scratch/program" \
    $(find "$scratch/c" -name '*.c') "$builddir/.libs/libdol.a" -lm || exit 1
wasm=wasm reason=$(wasm_missing)
[ -z "$reason" ] || { echo "WebAssembly is left out: $reason"; wasm=; }
[ -z "$wasm" ] || dolc compile "$here/readers.dol" --target wasm -O0 --with-main --emit js \
    -o "$scratch/readers.wasm" || exit 1
python3 "$here/readers.py" "$here" "$scratch" $wasm
