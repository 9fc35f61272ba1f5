# RUN
# WAITS
# SLOW
# NEEDS: enr:node python3
. runtime/enr/security/lab.inc
run_checks full_logs
