# RUN
# CHECKS: 1
# NEEDS: node
# Tests effects that fail in JavaScript (effects.mjs).
set -u
. "$srcdir/tests/harness/wasm.sh"
reason=$(wasm_missing)
[ -z "$reason" ] || { echo "$reason"; exit 77; }
dolc compile "$srcdir/tests/compiler/emit/c/effects.dol" --target wasm -O0 --emit js -o "$scratch/effects.wasm" || exit 1
node "$srcdir/tests/compiler/emit/wasm/effects.mjs" "$scratch/effects.js" || echo "not ok effects in JavaScript"
