# RUN
# CHECKS: 48
# SLOW
# NEEDS: aarch64-linux-gnu-gcc qemu-aarch64
# Tests another architecture. The vectors of ENR, the values of the standard library and the run
# tests must cross-compile without a warning, and give the same results under emulation as the
# evaluator.
set -u
. "$srcdir/tests/harness/enr.inc"
. "$srcdir/tests/harness/targets.sh"
cross_compiler="aarch64 aarch64-linux-gnu-gcc" emulator="qemu-aarch64"
targets "$srcdir/tests/specs/enr/vectors.tsv" vectors $enr_corpus
targets "$srcdir/tests/stdlib/values.tsv" stdlib "$srcdir/stdlib"
run_tests
