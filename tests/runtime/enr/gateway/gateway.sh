# RUN
# WAITS
# NEEDS: enr:gateway python3
# Tests the gateway with slow, failing, unresponsive and crashing providers, and hostile clients.
set -u
PYTHONDONTWRITEBYTECODE=1 python3 "$srcdir/tests/runtime/enr/gateway/gateway.py" "$scratch/work"
