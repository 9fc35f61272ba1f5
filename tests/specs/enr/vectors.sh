#!/bin/sh
# RUN
# Tests the numbers of the ENR specifications. Every expression of vectors.tsv must have the value
# beside it. Where the listing in the architecture document gives another value, that one is wrong.
set -u
. "$srcdir/tests/harness/enr.inc"
. "$srcdir/tests/harness/values.sh"
values "$srcdir/tests/specs/enr/vectors.tsv" enr $enr_corpus
