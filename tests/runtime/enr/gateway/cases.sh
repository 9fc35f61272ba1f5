# RUN
# LONG
# WAITS
# NEEDS: enr:gateway python3
# Situations that operators of other gateways have reported.
set -u
TMPDIR=$scratch python3 -B "$srcdir/tests/runtime/enr/gateway/cases.py"
