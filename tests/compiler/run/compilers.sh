# RUN
# SLOW
# Compiles tests/compiler/run/*.dol to C and makes their calls, with every installed compiler, and
# with sanitizers. Values, traps and violations must be those of the
# evaluator.
set -u
. "$srcdir/tests/harness/targets.sh"
run_tests
