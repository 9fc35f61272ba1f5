# RUN
# The rules of specs/routing in the situations of cases.dol. The answers are worked out by hand, or taken
# from the documents ("doc").
set -u
. "$srcdir/tests/harness/values.sh"
values "$srcdir/tests/specs/routing/values.tsv" routing "$srcdir/specs/gateway/config.dol" "$srcdir/specs/scheduler/config.dol" \
    "$srcdir/specs/routing" "$srcdir/tests/specs/routing/cases.dol"
