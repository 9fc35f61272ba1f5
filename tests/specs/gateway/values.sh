# RUN
# CHECKS: 35
# Tests specs/gateway with the fixtures of cases.dol. The expected values are calculated by hand or
# taken from the source documents ("doc").
set -u
. "$srcdir/tests/harness/values.sh"
here=$srcdir/tests/specs/gateway
values "$here/values.tsv" gateway -I "$srcdir/specs" "$srcdir/specs/gateway" "$here/cases.dol"
