# RUN
# CHECKS: 4
# SLOW
# NEEDS: node npm
# The output of --emit dts must compile with `tsc --strict`, and wrong uses of it must be errors
# (declarations/use.ts).
set -u
. "$srcdir/tests/harness/enr.inc"
. "$srcdir/tests/harness/wasm.sh"
reason=$(wasm_missing)
[ -z "$reason" ] || { echo "$reason"; exit 77; }
cp -r "$srcdir/tests/compiler/emit/wasm/declarations" "$scratch/ts" && cd "$scratch/ts" || exit 2
export HOME="$scratch/user"
mkdir -p "$HOME"
npm ci --no-audit --no-fund --ignore-scripts >npm.log 2>&1 || { echo "npm cannot install typescript"; exit 77; }

strictly() { # FILE...
    node_modules/.bin/tsc --strict --noUncheckedIndexedAccess --exactOptionalPropertyTypes --noEmit \
        --target es2022 --module nodenext --moduleResolution nodenext --lib es2022,dom "$@"
}
dolc compile "$srcdir/tests/compiler/emit/wasm/shop.dol" --target wasm -O0 --emit js,dts -o shop.wasm || exit 1
dolc compile $enr_corpus --target wasm -O0 --emit js,dts -o enr/enr.wasm || exit 1
dolc compile "$srcdir/tests/compiler/emit/wasm/odd.dol" "$srcdir/tests/compiler/emit/wasm/odd_free.dol" --target wasm -O0 \
    --emit js,dts -o odd/odd.wasm || exit 1
sed -i 's/"private"/"type": "module", "private"/' package.json
strictly use.ts && echo "ok uses of shop.d.ts" || echo "not ok uses of shop.d.ts"
strictly enr/enr.d.ts && echo "ok enr.d.ts" || echo "not ok enr.d.ts"
strictly odd/odd.d.ts && echo "ok odd.d.ts" || echo "not ok odd.d.ts"

# The test must be able to fail: the type of results has no numbers for unbounded 64-bit integers.
sed 's/counts: { x: 1n }/counts: { x: 1 }/' use.ts >wrong.ts
strictly wrong.ts >out && echo "not ok a number for a BigInt" || {
    grep -q "TS2322" out && echo "ok a number for a BigInt" || { cat out; echo "not ok a number for a BigInt"; }
}
