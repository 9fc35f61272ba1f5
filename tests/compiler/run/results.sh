#!/bin/sh
# RUN
# CHECKS: 890
# SLOW-CHECKS: 178
# LONG
# A line `// => RESULT` in tests/compiler/run/*.dol gives the result of the function below it: JSON, or `trap
# KIND`. The result must be the same in the evaluator and in every other target of this build.
set -u
work=$DOLC_TEST_WORK/run.$$
mkdir -p "$work"
library=$builddir/.libs/libdol.a
[ -f "$library" ] || skipping "no libdol.a"

check() { # target, function, what it must give; the result is in $work/got
    got=$(sed 's/^{"trap":{"kind":"\([a-z_]*\)".*/trap \1/' "$work/got")
    if [ "$got" = "$3" ]; then
        echo "ok $1 $name.$2"
    else
        echo "not ok $1 $name.$2"
        echo "# want $3"
        echo "# got  $got"
        head -n 5 "$work/errors"
    fi
}

build_c() {
    rm -rf "$work/c"
    dolc compile "$1" --target c --with-main -o "$work/c" 2>"$work/errors" &&
        ${CC:-cc} -std=c11 -w -O1 -ffp-contract=off -I"$work/c" -I"$srcdir/runtime" \
            -o "$work/program" $(find "$work/c" -name "*.c") "$library" -lm 2>>"$work/errors"
}

# COMMAND...: makes the calls of $work/cases in one process, because starting Node takes longer than
# a call.
call_all() {
    output=$1
    shift
    while IFS='	' read -r function want; do
        set -- "$@" "$module.$function" '[]'
    done <"$work/cases"
    "$@" >"$output" 2>"$work/errors"
}

. "$srcdir/tests/harness/native.sh"
no_native=$(native_missing)
. "$srcdir/tests/harness/wasm.sh"
no_wasm=$(wasm_missing)
for file in "$srcdir"/tests/compiler/run/*.dol; do
    name=$(basename "$file" .dol)
    module=$(sed -n 's/^module \([a-z_.0-9]*\).*/\1/p' "$file" | head -n 1)
    awk '/^\/\/ => / { want = substr($0, 7); next }
         want != "" && /^fun / { split($2, f, "("); print f[1] "\t" want; want = "" }' \
        "$file" >"$work/cases"
    [ -s "$work/cases" ] || continue
    targets=eval
    if [ -f "$library" ]; then
        if build_c "$file"; then
            targets="eval c"
        else
            echo "not ok c $name: does not build"
            head -n 20 "$work/errors"
        fi
    fi
    for level in 0 2; do
        [ -z "$no_native" ] || continue
        native_program "$work/by_llvm" $level "$file" 2>"$work/errors" &&
            targets="$targets native-O$level" && call_all "$work/native-O$level" "$work/by_llvm"
    done
    if [ -z "$no_wasm" ]; then
        dolc compile "$file" --target wasm -O2 --with-main -o "$work/module.wasm" &&
            targets="$targets wasm"
        call_all "$work/wasm" in_node "$work/module.wasm"
    fi
    if [ -z "$no_wasm" ] && [ "${DOLC_TEST_SLOW:-no}" = yes ] && have wasm2c; then
        targets="$targets wasm2c"
        wasm2c_program "$work/module.wasm" "$work/by_c" && call_all "$work/wasm2c" "$work/by_c"
    fi
    line=0
    while IFS='	' read -r function want; do
        line=$((line + 1))
        for target in $targets; do
            case $target in
            eval) dolc eval "$file" -e "$function()" >"$work/got" 2>"$work/errors" ;;
            wasm* | native*) sed -n "${line}p" "$work/$target" >"$work/got" ;;
            c) "$work/program" "$module.$function" '[]' >"$work/got" 2>"$work/errors" ;;
            esac
            check "$target" "$function" "$want"
        done
    done <"$work/cases"
done
