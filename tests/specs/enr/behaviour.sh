#!/bin/sh
# RUN
# CHECKS: 99
# Tests the ENR specifications with the fixtures of cases.dol. The expected results are calculated
# by hand.
set -u
. "$srcdir/tests/harness/enr.inc"
. "$srcdir/tests/harness/values.sh"
values "$srcdir/tests/specs/enr/behaviour.tsv" enr $enr_corpus "$srcdir/tests/specs/enr/cases.dol"
