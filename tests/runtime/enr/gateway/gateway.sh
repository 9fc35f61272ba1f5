# RUN
# WAITS
# NEEDS: python3
# Tests the gateway with slow, failing, unresponsive and crashing providers, and hostile clients.
set -u
enr gateway --help >/dev/null 2>&1 || { echo "enr gateway is not in this build"; exit 77; }
PYTHONDONTWRITEBYTECODE=1 python3 "$srcdir/tests/runtime/enr/gateway/gateway.py" "$scratch/work"
