# RUN
# WAITS
# LONG
# NEEDS: python3
# Requests between nodes are reserved and settled in the ledger.
. runtime/enr/security/lab.inc
enr gateway --help >/dev/null 2>&1 || { echo "enr gateway is not in this build"; exit 77; }
PYTHONPATH=runtime/enr/security python3 -B runtime/enr/gateway/paid.py
