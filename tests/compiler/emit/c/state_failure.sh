# RUN
# CHECKS: 4
# SLOW-CHECKS: 6
# LONG
# Whichever allocation fails in a call, the state must not change, and the system must still work.
set -u
here=$srcdir/tests/compiler/emit/c
dolc compile "$here/state_failure.dol" --target c -o "$scratch/c" || exit 1

# Builds the test and runs it. Arguments: name, step (see state_failure.c), compiler and options.
try() {
    name=$1 step=$2 before=
    shift 2
    [ "$name" = valgrind ] && before="valgrind -q --error-exitcode=99 --leak-check=full"
    # shellcheck disable=SC2046
    "$@" -I"$scratch/c" -I"$srcdir/runtime" "$here/state_failure.c" $(find "$scratch/c" -name '*.c') \
        "$srcdir"/runtime/dol/*.c -lm -o "$scratch/$name" >"$scratch/log" 2>&1 || {
        head -n 20 "$scratch/log"
        echo "not ok state_failure: $name does not build"
        return
    }
    for how in once on; do
        # shellcheck disable=SC2086
        if $before "$scratch/$name" $how "$step" >"$scratch/got" 2>&1; then
            echo "ok state_failure: $name, $how: $(cat "$scratch/got")"
        else
            head -n 30 "$scratch/got"
            echo "not ok state_failure: $name, $how"
        fi
    done
}

cc="${CC:-cc} -std=c11 -g -O1"
try small 7 $cc -DDOL_CHUNK=0 -DDOL_SMALL_NODES -DDOL_VERIFY
try plain 1 $cc
[ "${DOLC_TEST_SLOW:-no}" = yes ] || exit 0
try every 1 $cc -DDOL_CHUNK=0
if have gcc; then
    try asan 3 gcc -std=c11 -g -O1 -DDOL_CHUNK=0 -fsanitize=address,undefined \
        -fno-sanitize-recover=all
fi
have valgrind && try valgrind 97 $cc -DDOL_CHUNK=0
