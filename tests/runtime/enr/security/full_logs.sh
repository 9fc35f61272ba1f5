# RUN
# WAITS
# SLOW
# NEEDS: python3
. runtime/enr/security/lab.inc
run_checks full_logs
