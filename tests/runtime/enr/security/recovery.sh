# RUN
# WAITS
# LONG
# NEEDS: python3
. runtime/enr/security/lab.inc
run_checks recovery
