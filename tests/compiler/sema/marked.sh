# RUN
# CHECKS: 17
# Tests names, types and declarations with files in which the expected diagnostics are marked.
set -u
. "$srcdir/tests/harness/marked.inc"
check_marked sema
