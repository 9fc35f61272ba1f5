# RUN
# CHECKS: 23
# Tests specs/scheduler with the fixtures of cases.dol. The expected values are calculated by hand or
# taken from the source documents ("doc").
set -u
. "$srcdir/tests/harness/values.sh"
here=$srcdir/tests/specs/scheduler
values "$here/values.tsv" scheduler -I "$srcdir/specs" "$srcdir/specs/scheduler" "$here/cases.dol" \
    "$here/primaries.dol"
