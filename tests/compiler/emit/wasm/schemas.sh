# RUN
# CHECKS: 15
# NEEDS: node
# Tests parse, check, stringify and Standard Schema of the JavaScript package, and that it gives the
# verdicts of data/wanted.tsv.
set -u
. "$srcdir/tests/harness/wasm.sh"
reason=$(wasm_missing)
[ -z "$reason" ] || { echo "$reason"; exit 77; }
here=$srcdir/tests/compiler/emit/wasm data=$srcdir/tests/compiler/data
dolc compile "$here/forms.dol" "$data/wanted.dol" --target wasm -O0 --emit js \
    -o "$scratch/forms.wasm" || exit 1
node "$here/schemas.mjs" "$scratch" "$data/wanted.tsv" || echo "not ok the package"
