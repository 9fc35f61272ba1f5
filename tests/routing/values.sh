# RUN
# The rules of specs/routing in the situations of cases.dol. The answers are worked out by hand, or taken
# from the documents ("doc").
set -u
. "$srcdir/tests/harness/values.sh"
values "$srcdir/tests/routing/values.tsv" routing "$srcdir/specs/enr/gateway.dol" "$srcdir/specs/enr/service.dol" \
    "$srcdir/specs/routing" "$srcdir/tests/routing/cases.dol"
