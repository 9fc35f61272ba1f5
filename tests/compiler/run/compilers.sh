# RUN
# CHECKS: 46
# SLOW
# NEEDS: clang
# Compiles tests/compiler/run/*.dol with clang -O2, without a warning, and makes their calls. Values,
# traps and violations must be those of the evaluator. tests/compiler/emit/c/ does the same with gcc
# for other machines, and with sanitizers.
set -u
. "$srcdir/tests/harness/targets.sh"
cross_compiler="clang-O2 clang" static=
run_tests
