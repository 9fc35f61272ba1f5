# RUN
# LONG
# WAITS
# NEEDS: enr:gateway python3
# The fleet's models survive frozen and killed processes, and refuse other members.
. runtime/enr/security/lab.inc
PYTHONPATH=runtime/enr/security python3 -B runtime/enr/inference/faults.py
