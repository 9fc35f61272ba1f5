# calls.sh FILE.dol: makes the calls that are listed in the file, each on its own line:
#
#   // CALL function ["argument", …]
#
# It makes them in the evaluator and prints the results, and then in every other target of this
# build. If a target gives another result, this is printed, too, so the test fails.
set -u
file=$1
module=$(sed -n 's/^module \([a-z_.0-9]*\).*/\1/p' "$file" | head -n 1)
work=$(mktemp -d "${DOLC_TEST_WORK:-/tmp}/calls-XXXXXX") || exit 2
trap 'rm -rf "$work"' EXIT

sed -n 's|^// CALL ||p' "$file" >"$work/calls"
[ -s "$work/calls" ] || { echo "no calls in $file"; exit 2; }

# COMMAND...: makes all calls with this command, and prints lines "function arguments => result".
make_calls() {
    while read -r function arguments; do
        printf '%s %s => ' "$function" "$arguments"
        "$@" "$module.$function" "${arguments:-[]}" 2>&1
    done <"$work/calls" | sed "s|\"at\":\"[^\"]*/|\"at\":\"|"
}

# Removes the list of calls that led to a trap, because only the evaluator reports it.
in_eval() {
    dolc run "$file" --call "$1" --args "$2" 2>&1 | grep -v -e '^trap: ' -e '^  '
}

make_calls in_eval | tee "$work/eval"

library=${builddir:-.}/.libs/libdol.a
if [ -f "$library" ]; then
    dolc compile "$file" --target c --with-main -o "$work/c" &&
        ${CC:-cc} -std=c11 -w -O1 -ffp-contract=off -I"$work/c" -I"$srcdir/runtime" \
            -o "$work/program" "$work"/c/*.c "$library" -lm || echo "C: does not build"
    make_calls "$work/program" >"$work/c.out"
    diff "$work/eval" "$work/c.out" | sed 's/^/C: /'
else
    skipping "no libdol.a"
fi

. "$srcdir/tests/harness/native.sh"
if [ -z "$(native_missing)" ]; then
    for level in 0 2; do
        native_program "$work/native" $level "$file" || echo "native: does not build"
        make_calls "$work/native" >"$work/native.out"
        diff "$work/eval" "$work/native.out" | sed "s/^/native -O$level: /"
    done
fi

# All calls use one process, because starting Node takes longer than a call.
. "$srcdir/tests/harness/wasm.sh"
if [ -z "$(wasm_missing)" ]; then
    set --
    while read -r function arguments; do
        set -- "$@" "$module.$function" "${arguments:-[]}"
    done <"$work/calls"
    dolc compile "$file" --target wasm -O2 --with-main -o "$work/module.wasm" ||
        echo "WASM: is not made"
    in_node "$work/module.wasm" "$@" >"$work/wasm.out" 2>&1
    sed 's/^[^=]* => //' "$work/eval" | diff - "$work/wasm.out" | sed 's/^/WASM: /'
    if [ "${DOLC_TEST_SLOW:-no}" = yes ] && have wasm2c; then
        wasm2c_program "$work/module.wasm" "$work/wasm2c"
        "$work/wasm2c" "$@" >"$work/wasm2c.out" 2>&1
        sed 's/^[^=]* => //' "$work/eval" | diff - "$work/wasm2c.out" | sed 's/^/wasm2c: /'
    fi
fi
exit 0
