# RUN
# NEEDS: node
# Tests the loader with names and values that are meant to mislead it (odd.mjs).
set -u
. "$srcdir/tests/harness/wasm.sh"
reason=$(wasm_missing)
[ -z "$reason" ] || { echo "$reason"; exit 77; }
here=$srcdir/tests/compiler/emit/wasm
dolc compile "$here/odd.dol" "$here/odd_free.dol" --target wasm -O0 --emit js -o "$scratch/odd.wasm" || exit 1
node "$here/odd.mjs" "$scratch/odd.js" || echo "not ok the loader"
