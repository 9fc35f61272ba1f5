# RUN
# CHECKS: 1
# LONG
# Makes the calls of local_laws.dol with a libdol in which every list of three items is a tree,
# loops move all values in every iteration, and incremental results are compared with full ones.
set -u
here=$srcdir/tests/compiler/run
. "$srcdir/tests/harness/wasm.sh"
dolc compile "$here/local_laws.dol" --target c --with-main -o "$scratch/c" || exit 1
sed 's/^[^=]* => //' "$here/local_laws.out" >"$scratch/expected"
set --
sed -n 's|^// CALL ||p' "$here/local_laws.dol" >"$scratch/calls"
while read -r function arguments; do
    set -- "$@" "local_laws.$function" "$arguments"
done <"$scratch/calls"

options="-DDOL_SMALL_NODES -DDOL_VERIFY -DDOL_REUSE_AFTER=0"
[ "${DOLC_TEST_SLOW:-no}" = no ] || options="$options -DDOL_CHUNK=0 -g -fsanitize=address,undefined"
# shellcheck disable=SC2086
${CC:-cc} -std=c11 -w $options -I"$scratch/c" -I"$srcdir/runtime" -o "$scratch/program" \
    "$scratch"/c/*.c "$srcdir"/runtime/dol/*.c -lm || exit 1
if "$scratch/program" "$@" 2>&1 | without_paths | diff "$scratch/expected" -; then
    echo "ok local laws with tiny nodes"
else
    echo "not ok local laws with tiny nodes"
fi
