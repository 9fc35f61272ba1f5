#!/bin/sh
# RUN
# CHECKS: 260
# Tests the numbers of the ENR specifications. Every expression of vectors.tsv must evaluate to
# its expected value. The "document" column has the wrong value from the architecture document.
set -u
. "$srcdir/tests/harness/enr.inc"
. "$srcdir/tests/harness/values.sh"
values "$srcdir/tests/specs/enr/vectors.tsv" enr $enr_corpus
