# RUN
# CHECKS: 18
# SLOW
# Tests the ENR vectors and the values of the standard library with compiled C.
set -u
. "$srcdir/tests/harness/enr.inc"
. "$srcdir/tests/harness/targets.sh"
targets "$srcdir/tests/specs/enr/vectors.tsv" vectors $enr_corpus
targets "$srcdir/tests/stdlib/values.tsv" stdlib "$srcdir/stdlib"
