# RUN
# CHECKS: 9
# Tests the flow passes with files in which the expected diagnostics are marked on each line.
set -u
. "$srcdir/tests/harness/marked.inc"
check_marked sema/flow
