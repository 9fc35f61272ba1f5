# RUN
# CHECKS: 10
# NEEDS: node
# Tests the loader with names and values that are meant to mislead it (odd.mjs).
set -u
. "$srcdir/tests/harness/wasm.sh"
reason=$(wasm_missing)
[ -z "$reason" ] || { echo "$reason"; exit 77; }
here=$srcdir/tests/compiler/emit/wasm
dolc compile "$here/odd.dol" "$here/odd_free.dol" --target wasm -O0 --emit js -o "$scratch/odd.wasm" || exit 1
node "$here/odd.mjs" "$scratch/odd.js" || echo "not ok the loader"

# A module without a `module` line has the name of its file, which need not be an identifier.
cd "$scratch" || exit 2
printf 'extern fun new() -> UInt8\nfun one() -> UInt8 { new() }\n' >'2-a|b.dol'
dolc compile '2-a|b.dol' --target wasm -O0 --emit js,dts -o named/m.wasm || exit 1
node -e 'import("./named/m.js").then((m) => process.exit(m._2_a_b.one === m.one ? 0 : 1))' &&
    [ "$(grep -c -F -e '"2-a|b": {' -e '"2-a|b"?: {' -e '"new"()' named/m.d.ts)" = 3 ] &&
    echo "ok the name of a file" || echo "not ok the name of a file"
