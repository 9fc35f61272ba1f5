# RUN
# WAITS
# LONG
# NEEDS: enr:node python3
. runtime/enr/security/lab.inc
ENR_NEXT=$builddir/tests/runtime/enr/upgrade/next python3 -B runtime/enr/upgrade/rolling.py
