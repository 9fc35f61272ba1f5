# RUN
# LONG
# WAITS
# NEEDS: python3
# The fleet's models survive frozen and killed processes, and refuse other members.
. runtime/enr/security/lab.inc
enr run --help >/dev/null 2>&1 || { echo "enr run is not in this build"; exit 77; }
PYTHONPATH=runtime/enr/security python3 -B runtime/enr/inference/faults.py
