# RUN
# WAITS
# LONG
# NEEDS: enr:node python3
# Tests the signed logs of real nodes, and the commands enr audit and enr backup.
. runtime/enr/security/lab.inc
export ENR_APPEND_NOTE="$builddir/tests/runtime/enr/tlog/append_note"
PYTHONPATH=runtime/enr/security python3 -B runtime/enr/tlog/audit.py
