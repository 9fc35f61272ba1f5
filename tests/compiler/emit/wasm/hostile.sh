# RUN
# CHECKS: 1
# NEEDS: node
# Passes random valid, invalid and hostile values through the loader, and compares the results with
# a model.
set -u
. "$srcdir/tests/harness/wasm.sh"
reason=$(wasm_missing)
[ -z "$reason" ] || { echo "$reason"; exit 77; }
dolc compile "$srcdir/tests/compiler/data/readers.dol" --target wasm -O0 --emit js -o "$scratch/readers.wasm" || exit 1
node "$srcdir/tests/compiler/emit/wasm/hostile.mjs" "$scratch/readers.js" 20000 1 || echo "not ok the loader"
