# RUN
# LONG
# WAITS
# NEEDS: python3
# Situations that operators of other gateways have reported.
set -u
enr gateway --help >/dev/null 2>&1 || { echo "enr gateway is not in this build"; exit 77; }
TMPDIR=$scratch python3 -B "$srcdir/tests/runtime/enr/gateway/cases.py"
