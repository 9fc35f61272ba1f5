# RUN
# WAITS
# LONG
# NEEDS: python3
# Jobs on real nodes. specs/jobs/protocol.dol has lost messages and hostile members.
. runtime/enr/security/lab.inc
PYTHONPATH=runtime/enr/security python3 -B runtime/enr/jobs/jobs.py
