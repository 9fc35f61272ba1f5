#!/bin/sh
# RUN
# Tests the ENR specifications in the situations of cases.dol. The expected results were worked out
# by hand.
set -u
. "$srcdir/tests/harness/enr.inc"
. "$srcdir/tests/harness/values.sh"
values "$srcdir/tests/specs/enr/behaviour.tsv" enr $enr_corpus "$srcdir/tests/specs/enr/cases.dol"
