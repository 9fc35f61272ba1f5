# RUN
# Tests specs/gateway and specs/scheduler with the fixtures of cases.dol. The expected values are
# calculated by hand or taken from the source documents ("doc").
set -u
. "$srcdir/tests/harness/values.sh"
values "$srcdir/tests/specs/routing/values.tsv" routing -I "$srcdir/specs" \
    "$srcdir/specs/gateway" "$srcdir/specs/scheduler" "$srcdir/tests/specs/routing/cases.dol"
