# RUN
# WAITS
# NEEDS: enr:node python3
. runtime/enr/security/lab.inc
python3 -B runtime/enr/upgrade/released.py
