# RUN
# CHECKS: 4
# LONG
# Loops that run long reuse their memory, in every target. The first calls are those of reuse.dol
# with more rounds; a model in Python gave the answers. Then the memory is limited. At last, libdol
# moves all values in every round and frees the old memory, so that each pointer to it is noticed.
set -u
here=$srcdir/tests/compiler/run
. "$srcdir/tests/harness/wasm.sh"
calls='spin [20000] => 277780
in_place [20000] => 60
out_of [20000, 19000] => "n19000n18n18999n18"
sizes [5000] => [2,2,2,2,2,2,2]
nested [200] => 9461'

# check NAME: standard input must be the answers.
check() {
    if diff "$scratch/answers" - >"$scratch/diff"; then
        echo "ok $1"
    else
        head -n 20 "$scratch/diff"
        echo "not ok $1"
    fi
}

echo "$calls" >"$scratch/answers"
{
    grep -v '^// CALL' "$here/reuse.dol"
    echo "$calls" | sed 's|^|// CALL |; s| => .*||'
} >"$scratch/reuse.dol"
sh "$here/calls.sh" "$scratch/reuse.dol" | check "every target"

# A million rounds make 100 MiB of texts and lists.
echo 16777780 >"$scratch/answers"
dolc compile "$here/reuse.dol" --target c --with-main -o "$scratch/c" || exit 1
cc="${CC:-cc} -std=c11 -w -O1 -ffp-contract=off -I$scratch/c -I$srcdir/runtime"
$cc -o "$scratch/limited" "$scratch"/c/*.c "$builddir/.libs/libdol.a" -lm || exit 1
if [ "${DOLC_TEST_SANITIZED:-no}" = no ]; then # sanitizers need unlimited address space
    (ulimit -v 16000 && "$scratch/limited" reuse.spin '[1000000]') 2>&1 | check "16 MB are enough for C"
fi

missing=$(wasm_missing)
if [ -z "$missing" ]; then
    dolc compile "$here/reuse.dol" --target wasm --with-main -o "$scratch/reuse.wasm"
    node "$here/reuse.mjs" "$scratch/reuse.wasm" spin 1000000 8 2>&1 |
        check "8 MB are enough for WebAssembly"
else
    echo "skip WebAssembly: $missing"
fi

"${CC:-cc}" -fsanitize=address -x c -o "$scratch/empty" - 2>"$scratch/log" <<'END' &&
int main(void) { return 0; }
END
    cc="$cc -g -fsanitize=address"
sed -n 's|^// CALL ||p' "$here/reuse.dol" >"$scratch/calls"
$cc -DDOL_CHUNK=0 -DDOL_REUSE_AFTER=0 -o "$scratch/always" "$scratch"/c/*.c \
    "$srcdir"/runtime/dol/*.c -lm || exit 1
sed 's/.* => //' "$here/reuse.out" >"$scratch/answers"
while read -r function arguments; do
    "$scratch/always" "reuse.$function" "$arguments" 2>&1
done <"$scratch/calls" | check "values move in every round"
