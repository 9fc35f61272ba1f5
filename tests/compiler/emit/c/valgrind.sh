# RUN
# CHECKS: 47
# SLOW
# NEEDS: gcc valgrind
# Runs tests under valgrind, which must find no invalid access, no use of uninitialised memory and
# no leak.
set -u
. "$srcdir/tests/harness/targets.sh"
tab=$(printf '\t')
cross_compiler="valgrind gcc -g"
emulator="valgrind -q --error-exitcode=99 --leak-check=full --show-leak-kinds=all"
static=
except="^numbers.single$tab" # valgrind rounds from 64 bits to a Float32 twice
targets "$srcdir/tests/stdlib/values.tsv" stdlib "$srcdir/stdlib"
run_tests
