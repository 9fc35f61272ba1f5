# RUN
# CHECKS: 4
# A state that passes between the host and a specification satisfies its constraints and laws. The
# state 1 is valid, 7 violates a constraint, and 10 violates a law.
set -u
. "$srcdir/tests/harness/native.sh"
. "$srcdir/tests/harness/wasm.sh"
base=$srcdir/tests/compiler/run/law_hosts

# expect TARGET WAY...: compares standard input with the outcomes of the three states for each way.
expect() {
    target=$1
    shift
    for outcome in '1 accepted' '7 constraint' '10 law'; do
        for way; do echo "$way $outcome"; done
    done >"$scratch/wanted"
    if diff "$scratch/wanted" -; then echo "ok $target"; else echo "not ok $target"; fi
}

# outcome WAY N COMMAND...: runs the command and prints why it rejected the state N, if it did.
outcome() {
    printf '%s %s ' "$1" "$2"
    shift 2
    if "$@" >"$scratch/out" 2>&1; then
        echo accepted
    elif grep -q 'Till.small' "$scratch/out"; then
        echo law
    elif grep -q 'n != 7' "$scratch/out"; then
        echo constraint
    else
        cat "$scratch/out"
    fi
}

run() {
    dolc run "$base.dol" --call "law_hosts.$@"
}

for n in 1 7 10; do
    echo "{\"tills\": [{\"n\": $n}]}" >"$scratch/data.json"
    outcome result $n run fetched --args "[$n]" --host "fetch={\"n\": $n}"
    outcome effect $n run published --args "[$n]"
    outcome argument $n run given --args "[{\"n\": $n}]"
    outcome state $n run Till.publish_at --args '[0]' --state "{\"n\": $n}"
    outcome data $n dolc check "$base.dol" --data "$scratch/data.json" --as 'Map<String, List<Till>>'
done | expect evaluator result effect argument state data

# linked TARGET FILE...: links the C host with the code of the target, and runs it.
linked() {
    target=$1
    shift
    ${CC:-cc} -std=c11 -I"$scratch/c" -I"$srcdir/runtime" -o "$scratch/$target" "$base.c" "$@" \
        "$builddir/.libs/libdol.a" -lm
    "$scratch/$target" | expect "$target" result effect argument state new inside
}

dolc compile "$base.dol" --target c -o "$scratch/c"
linked C "$scratch"/c/*.c
if [ -z "$(native_missing)" ]; then
    dolc compile "$base.dol" --target native -O0 -o "$scratch/native.o"
    linked native "$scratch/native.o"
fi
if [ -z "$(wasm_missing)" ]; then
    dolc compile "$base.dol" --target wasm -O0 --emit js -o "$scratch/module.wasm"
    node "$base.mjs" "$scratch/module.js" | expect WASM result effect argument state
fi
