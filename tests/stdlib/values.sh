#!/bin/sh
# RUN
# CHECKS: 33
# Tests every function of the standard library.
set -u
. "$srcdir/tests/harness/values.sh"
values "$srcdir/tests/stdlib/values.tsv" stdlib "$srcdir/stdlib"
