# RUN
# LONG
# WAITS
# NEEDS: enr:node python3
. runtime/enr/security/lab.inc
PYTHONPATH=runtime/enr/security python3 -B runtime/enr/scheduler/primary.py
