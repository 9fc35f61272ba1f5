# RUN
# CHECKS: 47
# SLOW
# NEEDS: i686-linux-gnu-gcc qemu-i386
# Tests 32-bit pointers. The values of the standard library and the run tests
# must cross-compile without a warning, and give the same results under emulation as the evaluator.
set -u
. "$srcdir/tests/harness/targets.sh"
cross_compiler="i386 i686-linux-gnu-gcc -msse2 -mfpmath=sse" emulator="qemu-i386"
targets "$srcdir/tests/stdlib/values.tsv" stdlib "$srcdir/stdlib"
run_tests
