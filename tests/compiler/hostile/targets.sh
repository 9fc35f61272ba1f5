# RUN
# CHECKS: 126
# SLOW
# NEEDS: python3
# Tests sources that the checker accepts but that are difficult for the later stages (targets.py).
# The evaluator, C, and native code and WebAssembly at -O0 and -O2 must give the same results and
# traps, or refuse the source with the same code. Each step may take a minute on an idle machine, and
# dolc gets two gigabytes of address space.
set -u
. "$srcdir/tests/harness/wasm.sh"
. "$srcdir/tests/harness/native.sh"
no_wasm=$(wasm_missing) no_native=$(native_missing)
library=$builddir/.libs/libdol.a
tab=$(printf '\t')
cd "$scratch" || exit 2
python3 "$srcdir/tests/compiler/hostile/targets.py" . || exit 1
[ -f "$library" ] || skipping "no libdol.a"

bounded() {
    (
        [ "${DOLC_TEST_SANITIZED:-no}" = yes ] || ulimit -v 2097152 2>/dev/null || :
        timeout 300 dolc "$@" 2>errors
    )
}

in_evaluator() {
    while [ $# -gt 0 ]; do
        bounded run "$name.dol" --call "$1" --args "$2"
        shift 2
    done | without_paths
}

# This uses tcc, which has its own limits, because other compilers need minutes for some sources.
in_c() {
    bounded compile "$name.dol" --target c --with-main -o "$name-c" || return
    for compiler in tcc ${CC:-cc}; do
        timeout 300 $compiler -w -I"$name-c" -I"$srcdir/runtime" -o program "$name-c"/*.c "$library" \
            -lm 2>/dev/null && break
    done
    ./program "$@"
}

in_native() {
    level=$1
    shift
    bounded compile "$name.dol" --target native "$level" --with-main -o native.o || return
    ${CC:-cc} -o native native.o "$library" -lm && ./native "$@"
}

in_wasm() {
    level=$1
    shift
    bounded compile "$name.dol" --target wasm "$level" --with-main -o module.wasm || return
    in_node module.wasm "$@"
}

# verdict TARGET: `got` must be the expected output, or `errors` must contain the expected refusal.
verdict() {
    if [ "$refused" != - ]; then
        grep -q "error\[$refused\]" errors && [ ! -s got ] && echo "ok $name: $1 refuses it" && return
    elif cmp -s wanted got; then
        echo "ok $name: $1"
        return
    fi
    echo "not ok $name: $1"
    diff wanted got | head -n 6 | cut -c1-200
    grep -v warning errors | head -n 3 | cut -c1-200
}

while IFS= read -r line; do
    old=$IFS
    IFS=$tab
    # shellcheck disable=SC2086
    set -- $line
    IFS=$old
    name=$1 refused=$2
    shift 2
    in_evaluator "$@" >got
    cp got wanted
    if [ "$refused" != - ]; then
        verdict evaluator
    elif [ "$(wc -l <wanted)" -eq $(($# / 2)) ]; then
        echo "ok $name: evaluator"
    else
        echo "not ok $name: evaluator: $(wc -l <wanted) answers to $(($# / 2)) calls"
    fi
    if [ -f "$library" ]; then
        in_c "$@" >got 2>>errors
        verdict C
    fi
    for level in -O0 -O2; do
        [ -z "$no_native" ] || continue
        in_native "$level" "$@" >got 2>>errors
        verdict "native $level"
    done
    [ -z "$no_wasm" ] || continue
    for level in -O0 -O2; do
        in_wasm "$level" "$@" >got 2>>errors
        verdict "WASM $level"
    done
done <list
