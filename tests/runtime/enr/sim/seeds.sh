# RUN
# CHECKS: 3
# LONG
# NEEDS: enr:consensus clang make
# A seed gives the same state twice in one process, and the same state as in this build if clang
# compiles the node, libdol and the simulator without optimisation. $SEEDS is the number of seeds.
set -u
. harness/make.inc
count=${SEEDS:-10}
[ "$DOLC_TEST_SLOW" = yes ] || count=${SEEDS:-3}
verdict() { # name, exit status
    if [ "$2" = 0 ]; then echo "ok $1"; else echo "not ok $1"; fi
}

"$builddir/tests/runtime/enr/sim/seeds" "$count" >"$scratch/expected"
verdict "a seed gives the same state twice" $?
[ "$(cut -d' ' -f2 "$scratch/expected" | sort -u | wc -l)" -eq "$count" ]
verdict "other seeds give other states" $?

cd "$srcdir" || exit 2
# shellcheck disable=SC2046
clang -O0 -std=c11 -D_GNU_SOURCE -DSIM_CONSENSUS -w -ffp-contract=off -I"$builddir/enr.gen" \
    -Iruntime tests/runtime/enr/sim/seeds.c runtime/dol/*.c \
    $(make_variable libsim_a_SOURCES | grep '\.c$') \
    $(make_variable libenr_os_la_SOURCES | grep '\.c$') \
    $(make_variable enr_generated | sed -n "s|.*\.c\$|$builddir/&|p") \
    "$builddir/runtime/enr/base/engines/libengines.a" -lm -lpthread -ldl -o "$scratch/seeds" &&
    "$scratch/seeds" "$count" | diff "$scratch/expected" -
verdict "clang -O0 gives the same states" $?
