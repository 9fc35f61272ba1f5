# RUN
# WAITS
# LONG
# NEEDS: enr:gateway python3
# Requests between nodes are reserved and settled in the ledger.
. runtime/enr/security/lab.inc
PYTHONPATH=runtime/enr/security python3 -B runtime/enr/gateway/paid.py
