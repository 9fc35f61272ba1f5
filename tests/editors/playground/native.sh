# RUN
# CHECKS: 8
# LONG
# NEEDS: node
# The playground's dolc must give the output of the native dolc.
set -u
[ -f "$builddir/playground/dolc.wasm" ] || { echo "run make playground first"; exit 77; }
node "$srcdir/tests/editors/playground/native.mjs" "$builddir" "$srcdir" "$scratch"
