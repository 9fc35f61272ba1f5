# RUN
# CHECKS: 1
# LONG
# NEEDS: node
# Passes damaged JSON to the JavaScript package, which must neither crash nor grow.
set -u
. "$srcdir/tests/harness/wasm.sh"
reason=$(wasm_missing)
[ -z "$reason" ] || { echo "$reason"; exit 77; }
here=$srcdir/tests/compiler/emit/wasm data=$srcdir/tests/compiler/data
dolc compile "$here/forms.dol" "$data/wanted.dol" --target wasm -O0 --emit js \
    -o "$scratch/forms.wasm" || exit 1
node "$here/mutations.mjs" "$scratch/forms.js" "$data/wanted.tsv" 12000 || echo "not ok damaged JSON"
