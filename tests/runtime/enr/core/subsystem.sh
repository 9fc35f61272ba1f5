# RUN
# CHECKS: 4
# LONG
# NEEDS: enr:node make tcc
# Follows "a subsystem of enr" in CONTRIBUTING.md on a copy of the sources: adds the example's files
# and one row to each table, and runs the result in the simulator.
set -u
. harness/make.inc
verdict() { # name, exit code
    if [ "$2" = 0 ]; then echo "ok $1"; else echo "not ok $1"; exit 1; fi
}
cd "$scratch" || exit 2
mkdir -p enr/dev && cp -R "$srcdir/specs" specs || exit 2
for directory in core dev/sim; do cp -R "$srcdir/runtime/enr/$directory" "enr/$directory"; done
chmod -R u+w .

mkdir specs/greeter && cp "$srcdir/docs/examples/greeter/subsystem.dol" specs/greeter/
line() { grep -F "$1" "$srcdir/CONTRIBUTING.md" | sed 's/^ *//'; }
sed -i -e "/^use scheduler/i $(line 'use greeter.subsystem')" -e "\$i $(line 'has greeter:')" \
    specs/node/subsystems.dol
line 'SUBSYSTEM(greeter' >>enr/core/subsystems.def
newest=$(($("$builddir/tests/runtime/enr/upgrade/list_types" newest) + 1))
sed -i "/^const NEWEST_FORMAT/s/[0-9]*\$/$newest/" specs/mesh/formats.dol
line '   NEW_TYPE(11, greeter' | sed "s/11/$newest/" >>enr/core/history.def

# shellcheck disable=SC2046
dolc compile $(make_variable enr_modules | sed 's|.*|specs/&.dol|') specs/*/subsystem.dol -I specs \
    --target c -o gen
verdict "the specifications compile" $?

cc="${CC:-cc} -std=c11 -O0 -D_GNU_SOURCE -I. -Igen -I$srcdir/runtime"
# The single-writer mode needs no consensus engine and no disk.
rm enr/core/restart.c enr/core/voter.c enr/dev/sim/group.c enr/dev/sim/disk.c
# tcc compiles the generated code much faster than gcc does, but the code needs its library.
libraries="$builddir/.libs/libdol.a $(tcc -print-search-dirs | grep libtcc1.a) -lm"
# shellcheck disable=SC2046,SC2086
tcc -w -r -o specs.o -Igen -I"$srcdir/runtime" $(find gen -name '*.c') &&
    $cc -w -c enr/core/*.c "$srcdir"/runtime/enr/base/common/bytes.c \
        "$srcdir"/runtime/enr/base/common/rate_limit.c &&
    $cc -w -o greeter "$srcdir/tests/runtime/enr/core/greeter.c" enr/dev/sim/*.c ./*.o $libraries &&
    [ "$(./greeter)" = "4 3" ]
verdict "a node is greeted by its four peers, and forgets the peer that dies" $?

$cc -Wall -Werror -fsyntax-only "$srcdir/docs/examples/greeter/driver.c" \
    "$srcdir/runtime/enr/node/host.c"
verdict "the driver compiles" $?

upgrade=$srcdir/tests/runtime/enr/upgrade
echo 'const char *node_message_name(unsigned type) { return 0; }' >no_daemon.c
$cc -w -o list_types "$upgrade/list_types.c" no_daemon.c ./*.o $libraries &&
    ./list_types layout $((newest - 1)) | cmp - "$upgrade/formats/$((newest - 1))/layout.txt" &&
    ./list_types layout $newest | grep -q '^channel [0-9]*: greeter'
verdict "the previous format is unchanged" $?
