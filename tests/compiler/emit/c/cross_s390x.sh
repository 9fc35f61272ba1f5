# RUN
# CHECKS: 47
# SLOW
# NEEDS: s390x-linux-gnu-gcc qemu-s390x
# Tests a big-endian machine. The values of the standard library and the run
# tests must cross-compile without a warning, and give the same results under emulation as the
# evaluator.
set -u
. "$srcdir/tests/harness/targets.sh"
cross_compiler="s390x s390x-linux-gnu-gcc -fexcess-precision=fast" emulator="qemu-s390x"
targets "$srcdir/tests/stdlib/values.tsv" stdlib "$srcdir/stdlib"
run_tests
