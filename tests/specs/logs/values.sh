# RUN
# CHECKS: 6
# Tests the policy of the signed logs. The expected values are calculated by hand.
set -u
. "$srcdir/tests/harness/values.sh"
values "$srcdir/tests/specs/logs/values.tsv" logs -I "$srcdir/specs" "$srcdir/specs/logs"
